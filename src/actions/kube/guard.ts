import { isCustom } from '../../inventory/custom-kinds.ts';
import { z } from 'zod';
import { applicationOf } from '../../inventory/deployed.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isOfOnePod, isWorkClaim } from '../../inventory/work-claims.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { GUARDED, UNGUARD } from '../../model/hold-mark.ts';
import { type KubeObject, type KubeReader, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { createObject, patchObject } from '../../changes/index.ts';
import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { showLine } from '../next.ts';
import { onEitherCluster } from '../scopes.ts';
import { ADMISSION, isAsWanted, POLICY } from './guard-policy.ts';

const input = z.strictObject({
  namespace: z
    .string()
    .min(1)
    .describe('It, its claims and StatefulSets, and the Argo CD Applications of this cluster that deploy to it'),
});

type Input = z.infer<typeof input>;

interface Seen {
  /** Absent: the API server has no such policies. */
  readonly policy?: readonly (KubeObject | undefined)[];
  readonly marked: readonly KubeObject[];
  /** Applications that an ApplicationSet writes: it would try again and again to drop the label. */
  /** `Cluster db`: resources of operators that own claims or sets. */
  readonly operated: readonly string[];
  readonly written: readonly KubeObject[];
  /** Applications for a namespace of this name, of which nothing tells that it is on this cluster. */
  readonly unplaced: readonly KubeObject[];
  readonly only?: readonly string[];
  readonly now: number;
}

/**
 * Has the API server refuse their deletion. The outages of 2021 and 2022 began with one that nobody meant. Claims that are made later are
 * not guarded: so a recovery can swap those that were made too early.
 */
export const kubeGuard = defineAction<ReadWorld, Input, Seen>({
  name: 'kube/guard',
  summary: 'Have Kubernetes refuse to delete a namespace, its claims, its StatefulSets and its Argo CD Applications',
  kind: 'converge',
  input,
  touches: ({ namespace }) => [
    ...onEitherCluster({ verbs: ['create', 'patch'], kinds: POLICY.map(({ kind }) => kind), atMost: 2, worst: 'safe' }),
    ...onEitherCluster({ verbs: ['patch'], kinds: ['Namespace', 'Application'], worst: 'safe' }),
    ...onEitherCluster({
      verbs: ['patch'],
      kinds: ['PersistentVolumeClaim', 'StatefulSet'],
      namespaces: [namespace],
      worst: 'safe',
    }),
  ],
  observe: async ({ namespace }, world, { endpoint }, only) => {
    const kube = world.kube(endpoint);
    const found = await Promise.all([
      kube.get({ apiVersion: 'v1', kind: 'Namespace', name: namespace }),
      kube.list('v1', 'PersistentVolumeClaim', { namespace }),
      kube.list('apps/v1', 'StatefulSet', { namespace }),
      applicationsOf(namespace, kube),
      policyIn(kube),
    ]);
    const [home, all, sets, named, policy] = found;
    const marks = new Set([...(home ? [home] : []), ...all, ...sets].flatMap(deployersOf));
    const applications = named.filter((one) => !deploysElsewhere(one) || namesOf(one).some((name) => marks.has(name)));
    // a claim that lives with its pod must be able to go with it, and a backup that cannot clean up makes no next one
    const claims = all.filter((one) => !isWorkClaim(one) && !isOfOnePod(one));
    // an operator deletes its own sets, and makes them anew, when they cannot be changed otherwise
    const free = sets.filter(({ metadata }) => metadata.ownerReferences === undefined);
    const [own = [], written = []] = [false, true].map((isWritten) =>
      applications.filter(({ metadata }) => (metadata.ownerReferences !== undefined) === isWritten),
    );
    return {
      marked: [...(home ? [home] : []), ...claims, ...free, ...own, ...(await homesOf(applications, namespace, kube))],
      written,
      operated: operatorsOf([...claims, ...sets]),
      unplaced: named.filter((one) => !applications.includes(one)),
      now: targetTime(world),
      ...(policy && { policy }),
      ...(only && { only }),
    };
  },
  plan,
});

function operatorsOf(objects: readonly KubeObject[]): string[] {
  const owners = objects.flatMap(({ metadata }) => metadata.ownerReferences ?? []);
  const names = owners
    .filter(({ apiVersion, kind }) => isCustom(apiVersion, kind))
    .map(({ kind, name }) => `${kind} ${name}`);
  return [...new Set(names)].toSorted();
}

function notKept([first = '', ...more]: readonly string[]): string {
  return `Not guarded: ${first}${more.length > 0 ? ` and ${more.length} more` : ''}. If somebody deletes it, its pods stop. The guarded claims stay`;
}

/** Argo CD may know its own cluster by any name. Then only the marks on what it has deployed tell. */
function deployersOf(object: KubeObject): string[] {
  return [applicationOf(object), object.metadata.labels?.['argocd.argoproj.io/instance']].filter(
    (one) => one !== undefined,
  );
}

/** As its marks call it, inside the namespace of Argo CD and outside. */
function namesOf({ metadata: { name, namespace = '' } }: KubeObject): string[] {
  return [name, `${namespace}_${name}`];
}

/** Those for a namespace of this name, on whatever cluster. */
async function applicationsOf(namespace: string, kube: KubeReader): Promise<readonly KubeObject[]> {
  const api = 'argoproj.io/v1alpha1';
  if ((await kube.resource(api, 'Application')) === undefined) return [];
  return (await kube.list(api, 'Application')).filter((one) => {
    const destination = fieldOf(one, 'spec', 'destination');
    // the destination is only the namespace of what names none
    const written = listAt(one, 'status', 'resources').map((object) =>
      textAt(object, textAt(object, 'kind') === 'Namespace' ? 'name' : 'namespace'),
    );
    return [textAt(destination, 'namespace'), ...written].includes(namespace);
  });
}

/** With the namespace that they live in, guarded Applications would go all the same, and take along what they deployed. */
async function homesOf(
  applications: readonly KubeObject[],
  namespace: string,
  kube: KubeReader,
): Promise<readonly KubeObject[]> {
  const names = new Set(applications.flatMap(({ metadata }) => metadata.namespace ?? []));
  names.delete(namespace);
  const found = await Promise.all([...names].map((name) => kube.get({ apiVersion: 'v1', kind: 'Namespace', name })));
  return found.filter((one) => one !== undefined);
}

async function policyIn(kube: KubeReader): Promise<Seen['policy']> {
  const served = await Promise.all(POLICY.map(({ kind }) => kube.resource(ADMISSION, kind)));
  if (served.includes(undefined)) return undefined;
  return Promise.all(
    POLICY.map(({ kind, metadata }) => kube.get({ apiVersion: ADMISSION, kind, name: metadata.name })),
  );
}

/** An API server learns of a new policy by watching, and refuses nothing until then: some tenths of a second were seen. */
const LEARNT_MS = 5_000;

function plan(
  { namespace }: Input,
  { policy, marked, written, operated, unplaced, only, now }: Seen,
  situation: Situation,
): Planned {
  if (!policy)
    return {
      effect: 'blocked',
      because:
        'this API server has no ValidatingAdmissionPolicy: the sandbox has none, and Kubernetes none before 1.30',
      next: ['keep the disks at least, with the runbook keep-volumes in place of this one'],
      lasting: true,
    };
  if (!only && !marked.some(({ kind, metadata }) => kind === 'Namespace' && metadata.name === namespace))
    return {
      effect: 'blocked',
      because: `there is no namespace ${namespace}`,
      next: [showLine('namespaces')],
      lasting: true,
    };
  const other = policy.find((live, index) => live && !isAsWanted(live, POLICY[index]));
  if (other) {
    const label = `${other.kind} ${other.metadata.name}`;
    const because = `${label} is not as drctl makes it: somebody changed it, or another version made it`;
    return {
      effect: 'blocked',
      because,
      next: [
        `see what differs, and set it back: kubectl edit ${label.toLowerCase()}`,
        `or remove it, and run this again. It may hold deletions back that go on at once. ${REMOVAL}`,
      ],
    };
  }
  const rules = POLICY.filter((_, index) => !policy[index]).map((manifest): Item => ({
    key: `${manifest.kind} ${manifest.metadata.name}`,
    changes: [createObject({ endpoint: situation.endpoint, manifest })],
    ready: 1,
    because: 'refuses to delete what has the label, and to drop the label',
  }));
  const kept = marked.flatMap((one) => keepClaimsOf(one, situation) ?? []);
  const items = [...kept, ...rules, ...marked.flatMap((one) => markOf(one, situation) ?? [])];
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  if (wanted.length > 0)
    return {
      effect: 'changes',
      items: wanted,
      because: 'anybody with the right can delete them',
      ...(kept.length > 0 && {
        mind: `This also sets ${RETENTION} of ${counted(kept.length, 'StatefulSet')} from Delete to Retain. Set the same in Git, or the next deployment sets it back or fails with a conflict`,
      }),
    };
  const leaving = marked.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  if (leaving.length > 0 && !only) return tooLate(namespace, leaving);
  const youngest = Math.max(0, ...policy.map((one) => Date.parse(one?.metadata.creationTimestamp ?? '') || 0));
  if (now - youngest < LEARNT_MS) {
    const because = 'waits for the API servers to have learnt the new rule';
    return { effect: 'changes', items: [{ key: 'the new rule', changes: [], ready: 0, because }], because };
  }
  return {
    effect: 'satisfied',
    because: `Kubernetes refuses to delete ${marked.length} objects of ${namespace}. To allow it for the namespace, with all that is in it: kubectl label namespace ${namespace} ${UNGUARD}`,
    mind: [
      ...(written.length > 0 ? [notGuarded(written)] : []),
      ...(unplaced.length > 0 ? [notPlaced(unplaced)] : []),
      ...(operated.length > 0 ? [notKept(operated)] : []),
      IN_GIT,
      ...(marked.some((one) => one.kind === 'StatefulSet')
        ? [`If the manifest of a StatefulSet has Delete in ${RETENTION}, write Retain there`]
        : []),
      REMOVAL,
    ].join('. '),
  };
}

/** All else is guarded by now. A deletion that the API server has accepted is not refused afterwards. */
function tooLate(namespace: string, leaving: readonly KubeObject[]): Planned {
  const names = leaving.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
  return {
    effect: 'blocked',
    because: `being deleted already, and no guard stops that: ${names}. A claim goes when its pod ends. All else is guarded`,
    next: [`keep the disks at once: abort this run, then drctl run keep-volumes --param namespace=${namespace}`],
  };
}

/** Client-side apply removes all labels of an object when its manifest loses the last one, or says `labels: null`. */
const IN_GIT = `If these objects are in Git, put the label ${GUARDED}: "true" there too: Kubernetes now refuses a sync that would drop it`;

const REMOVAL = `To remove the guard, first keep the disks (drctl run keep-volumes), and mend what "drctl audit" calls postponed or orphan. drctl cannot tell what else the guard holds back, so this command stops, and says how to go on: kubectl delete ${POLICY.toReversed()
  .map(({ kind, metadata }) => `${kind.toLowerCase()}/${metadata.name}`)
  .join(' ')}`;

function notGuarded(written: readonly KubeObject[]): string {
  const names = written.map(({ metadata }) => metadata.name).join(', ');
  return `Kubernetes does not refuse to delete ${counted(written.length, 'Application')} that an ApplicationSet writes: ${names}. Put the label ${GUARDED}: "true" into its template`;
}

function notPlaced(unplaced: readonly KubeObject[]): string {
  const names = unplaced
    .slice(0, 3)
    .map(({ metadata }) => metadata.name)
    .join(', ');
  return `Not guarded: ${counted(unplaced.length, 'Application')} for a namespace of this name, perhaps on another cluster (${names}${unplaced.length > 3 ? ' and others' : ''}). If they are for this cluster, give each the label ${GUARDED}=true`;
}

const RETENTION = 'persistentVolumeClaimRetentionPolicy';

/**
 * A set that deletes its claims gives them an owner. Once that is gone, Kubernetes tries again and again to delete them. It
 * succeeds as soon as the guard is removed, even if pods use them again by then.
 */
function keepClaimsOf({ apiVersion, kind, metadata, ...set }: KubeObject, { endpoint }: Situation): Item | undefined {
  const { name, namespace, uid = '' } = metadata;
  const before = ['whenDeleted', 'whenScaled'].filter((when) => textAt(set, 'spec', RETENTION, when) === 'Delete');
  if (kind !== 'StatefulSet' || before.length === 0) return undefined;
  const policy = (value: string) => ({
    spec: { [RETENTION]: Object.fromEntries(before.map((when) => [when, value])) },
  });
  const change = patchObject({
    object: { endpoint, apiVersion, kind, name, uid, ...(namespace !== undefined && { namespace }) },
    type: 'merge',
    patch: { metadata: { uid }, ...policy('Retain') },
    before: policy('Delete'),
    after: policy('Retain'),
    risk: 'safe',
    because: 'its claims stay when it goes, or has fewer members. Set the same in Git',
  });
  return { key: `claims of ${name}`, changes: [change], ready: 1, because: 'it deletes its claims by itself' };
}

function markOf({ apiVersion, kind, metadata }: KubeObject, { endpoint }: Situation): Item | undefined {
  const { name, namespace, uid = '', labels = {} } = metadata;
  if (labels[GUARDED] === 'true') return undefined;
  const change = patchObject({
    object: { endpoint, apiVersion, kind, name, uid, ...(namespace !== undefined && { namespace }) },
    type: 'merge',
    patch: { metadata: { uid, labels: { [GUARDED]: 'true' } } },
    before: { metadata: { labels: { [GUARDED]: labels[GUARDED] ?? null } } },
    after: { metadata: { labels: { [GUARDED]: 'true' } } },
    risk: 'safe',
    because: 'from now on Kubernetes refuses to delete it, and any write that drops this label',
  });
  return { key: `${kind} ${name}`, changes: [change], ready: 1, because: 'not guarded yet' };
}
