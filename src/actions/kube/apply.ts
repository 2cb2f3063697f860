import { alongsideFlags } from '../../model/alongside.ts';
import { counted } from '../../model/counted.ts';
import { numberAt } from '../../inventory/fields.ts';
import { untriedText } from '../../inventory/operators/index.ts';
import { defineAction, type Guard, type Planned, type Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { isJsonObject, type JsonObject } from '../../model/json.ts';
import { NOT_BASE64, NOT_TEXT } from '../../model/unfit-secret.ts';
import { commandLine } from '../../model/quote.ts';
import type { Evidence } from '../../model/question.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { applyObject, createObject } from '../../changes/index.ts';
import { kubeApply as applyKind } from '../../changes/kube-apply.ts';
import { kubeCreate as createKind } from '../../changes/kube-create.ts';
import { orRefusal } from '../refusal.ts';
import { onEitherCluster } from '../scopes.ts';
import { addStepLine } from '../next.ts';
import { applyInput, type ApplyInput } from './apply-input.ts';
import { conflictGuard, observeApply, type ApplySeen, type Wanted } from './apply-observe.ts';
import { besides, holds, merged, partOf, sameForServer } from './compare.ts';
import { placeholderText } from './placeholders.ts';
import { type EmptyClaim, emptyGuard } from './empty-claims.ts';
import { unmatchedText } from './hooks.ts';
import { keptText } from './kept-claims.ts';
import { tierOf } from './order.ts';

/** A directory of manifests, stripped of its former life, in an order in which each finds what it needs. Never deletes. */
export const kubeApply = defineAction<ReadWorld, ApplyInput, ApplySeen>({
  name: 'kube/apply',
  summary: 'Bring back the objects of a directory of manifests',
  kind: 'converge',
  input: applyInput,
  touches: ({ namespace }) =>
    onEitherCluster({
      verbs: ['create', 'patch'],
      kinds: ['*'],
      worst: 'disruptive',
      ...(namespace !== undefined && { namespaces: [namespace] }),
    }),
  manifests: ({ path }) => [path],
  observe: observeApply,
  plan,
});

function plan(given: ApplyInput, seen: ApplySeen, situation: Situation): Planned {
  const open = seen.wanted.filter((one) => isOpen(one, given)).toSorted(byTier);
  const tried = open.map((one) => ({ one, change: orRefusal(() => changeOf(one, given, situation)) }));
  const refused = [
    ...refusals(given, seen, situation),
    ...tried.flatMap(({ one, change }) =>
      'refusal' in change ? [{ key: one.key, text: change.refusal, file: one.file }] : [],
    ),
  ];
  // no earlier step ends these, unless it makes the object anew
  const [never] = [
    ...tried.flatMap(({ change }) => ('refusal' in change ? change.refusal : [])),
    ...refused.flatMap(({ key, text }) =>
      IMMUTABLE.test(text) ? `${key} differs in a field that cannot be changed` : [],
    ),
  ];
  if (refused.length > 0)
    return {
      ...blocked(refused),
      ...((seen.twice.length > 0 ||
        isOfOthers(given, seen, situation.about) ||
        seen.wanted.some((one) => misfits(one, given).length > 0)) && {
        lasting: true as const,
      }),
      ...(never && { mind: `The run may stop at a manifest: ${never}` }),
      ...(seen.homeless !== undefined && {
        mind: `Namespace ${seen.homeless} does not exist, and no manifest makes it. Add one, or create it first: ${createLine(seen.homeless)}`,
      }),
      foreseen: open.map((one) => foreseenOf(one, given, situation)),
    };
  const isPart = [given.exclude ?? [], given.only ?? []].flat().length > 0;
  if (open.length === 0)
    return {
      effect: 'satisfied',
      because: `all ${seen.wanted.length} objects ${isPart ? 'that this step takes from' : 'of'} ${given.path} are there${hooksText(seen)}`,
      ...mindOf(seen, []),
    };
  const missing = open.filter(({ live }) => !live).length;
  return {
    effect: 'changes',
    ...mindOf(seen, open),
    ...(missing > 0 && {
      wrong: isPart
        ? `${missing} or more objects of the manifests are missing`
        : `${counted(missing, 'object')} of the manifests ${missing === 1 ? 'is' : 'are'} missing`,
    }),
    items: tried.flatMap(({ one, change }) => ('made' in change ? [itemOf(one, change.made, open, seen)] : [])),
    because: `${open.length} of ${seen.wanted.length} objects are missing or differ${hooksText(seen)}`,
    evidence: evidenceOf(seen, given),
  };
}

/** What was left out of the manifests, and which operator nobody has tried. */
function mindOf(seen: ApplySeen, open: readonly Wanted[]): { readonly mind?: string } {
  const { finished, installers, restores, wanted, unmet } = seen;
  const held = wanted.flatMap(({ key, isHeld }) => (isHeld ? [key] : []));
  const texts = [
    ...(open.length > 0 ? terminatingTexts(seen) : []),
    held.length > 0
      ? `Not applied, because drctl had switched ${held.length === 1 ? 'it' : 'them'} off: ${held.join(', ')}. After the recovery, drctl status says how to switch ${held.length === 1 ? 'it' : 'them'} on`
      : undefined,
    // what is there with another value, and stays so, was filled in
    placeholderText(wanted.filter((one) => open.includes(one) || !one.live || holds(one.live, one.object))),
    open.length > 0 ? unmet : undefined,
    untriedText(open.map(({ object }) => object)),
    open.length === 0 && finished.length > 0
      ? `drctl did not make these again, because they were carried out before: ${finished.join(', ')}`
      : undefined,
    installers.length > 0
      ? `drctl does not start ${installers.join(', ')}: a hook for the first install may write over the claim that it mounts. If you need it, apply it yourself`
      : undefined,
    restores.length > 0
      ? `drctl does not make ${restores.join(', ')} of the manifests: Velero could write an old backup over the data. To restore from a backup, use a step with velero/restore`
      : undefined,
    ...wanted.flatMap(keptText),
  ].filter((text) => text !== undefined);
  return texts.length === 0 ? {} : { mind: texts.join('. ') };
}

/** A finalizer whose operator has gone too keeps a namespace for ever (fact 14). */
function terminatingTexts({ namespaces }: ApplySeen): string[] {
  return Object.entries(namespaces)
    .filter(([, { terminating }]) => terminating)
    .map(
      ([name, { heldBy }]) =>
        `Namespace ${name} is still being deleted, and the run waits until it is gone${heldBy && ` (${heldBy})`}. If it stays, start the operator of the finalizer that holds it. If that is gone for good, keep all volumes first, then take the finalizer off its object`,
    );
}

function hooksText({ hooks, finished }: ApplySeen): string {
  const left = [...hooks, ...finished];
  return left.length === 0
    ? ''
    : `; left out, as they are for another moment or were carried out already: ${left.join(', ')}`;
}

interface Refusal {
  readonly key: string;
  readonly text: string;
  /** Absent: it lies in no file. */
  readonly file?: string;
  readonly next?: readonly string[];
  /** A person may say that the manifest is right. */
  readonly guard?: Guard;
}

type Found = Pick<Refusal, 'text' | 'next' | 'guard'>;
type Refused = Extract<NonNullable<Wanted['dryRun']>, { readonly refused: string }>;

function blocked(refused: readonly Refusal[]): Extract<Planned, { effect: 'blocked' }> {
  const [first] = refused;
  const more = refused.length > 1 ? ` (and ${refused.length - 1} more)` : '';
  const guards = refused.flatMap(({ guard }) => guard ?? []);
  const next = first?.next ?? [`mend that in ${first?.file ?? 'the file'}, or leave the object out ("exclude")`];
  return {
    effect: 'blocked',
    because: `${first?.text ?? ''}${more}`,
    next,
    ...(guards.length === refused.length && { guards }),
    evidence: [
      {
        title: 'What blocks it',
        columns: ['object', 'finding', 'file'],
        rows: refused.map(({ key, text, file = '-' }) => [key, text, file]),
      },
    ],
  };
}

/** The API tells of a conflict first. To force that would only lead to its second refusal. */
const IMMUTABLE =
  /updates to statefulset spec for fields other than|\.spec\.(?:volumeClaimTemplates|serviceName|podManagementPolicy)/;

/** Somebody else has set a field since: whether the file is right, or they are, a person knows. */
function conflictNext({ object, live }: Wanted, dryRun: Refused): string | undefined {
  const { name, namespace = '' } = object.metadata;
  if (object.kind === 'StatefulSet' && IMMUTABLE.test(dryRun.refused))
    return `correct the file; or, if it is right, first run protect-data, since Argo CD may DELETE claims that have no set. Then let the set be made anew while its pods run on: ${commandLine(['kubectl', '-n', namespace, 'delete', 'statefulset', name, '--cascade=orphan'])}`;
  if (dryRun.status === 403 && / cannot \w+ resource /.test(dryRun.refused))
    return 'ask for the rights that this prints: drctl target rbac --runbook RUNBOOK --target TARGET --missing';
  if (object.kind === 'StorageClass' && /updates to \w+ are forbidden|field is immutable/.test(dryRun.refused))
    return `a class cannot be changed, and old disks get their filesystem from it. If the file has the old class, and the fsType differs, give it another name, also in the claims. Otherwise take it out of the manifests. Compare: ${commandLine(['kubectl', 'get', 'storageclass', name, '-o', 'yaml'])}`;
  if (dryRun.status !== 409) return undefined;
  const replicas = numberAt(object, 'spec', 'replicas') ?? 1;
  if (!dryRun.refused.includes('.spec.replicas')) return 'if the cluster is right: correct the file';
  // fewer members may delete claims with their data
  const now = numberAt(live, 'spec', 'replicas') ?? 0;
  return replicas >= now
    ? `if the file is right: ${commandLine(['kubectl', '-n', namespace, 'scale', `${object.kind.toLowerCase()}/${name}`, `--replicas=${replicas}`])}`
    : `it runs ${now} members, and the file says ${replicas}: correct the file, or leave the object out ("exclude")`;
}

/** What the API said against it, and what a person can do or decide about that. */
function refusedByApi(one: Wanted, dryRun: Refused): Found {
  const next = conflictNext(one, dryRun);
  const isTaken =
    dryRun.status === 409 && !dryRun.refused.includes('.spec.replicas') && !IMMUTABLE.test(dryRun.refused);
  return {
    text: `the API refuses ${one.key} (${dryRun.status}): ${dryRun.refused}`,
    ...(next !== undefined && { next: [next] }),
    ...(isTaken && { guard: conflictGuard(one.key, dryRun.refused) }),
  };
}

/** No more of it than its permissions follow from: what it would write is not planned. */
function foreseenOf({ object, live }: Wanted, given: ApplyInput, { endpoint }: Situation): Change {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace } = metadata;
  return {
    kind: (given.mode === 'create' ? createKind : applyKind).kind,
    object: { endpoint, apiVersion, kind, name, ...(namespace !== undefined && { namespace }) },
    before: live ? {} : null,
    after: null,
    risk: 'safe',
    body: {},
  };
}

function isOpen({ live, dryRun }: Wanted, { mode }: ApplyInput): boolean {
  if (!live) return true;
  if (mode === 'create' || !dryRun) return false;
  return !('object' in dryRun) || !sameForServer(live, dryRun.object);
}

/** Everything that forbids it. */
function refusals(given: ApplyInput, seen: ApplySeen, situation: Situation): Refusal[] {
  const { about } = situation;
  const rows = seen.wanted.flatMap((one) =>
    findings(one, given, seen).map((found): Refusal => ({ key: one.key, file: one.file, ...found })),
  );
  if (seen.homeless !== undefined && rows.length === 0)
    rows.push({ key: `Namespace/${seen.homeless}`, ...withoutNamespace(seen.homeless) });
  const empty = seen.wouldBeEmpty.map((one) => emptyRefusal(one, given, situation));
  const unready = seen.unready.map(({ database, because, next }) => ({
    key: database,
    text: `${database} is not made yet: ${because}`,
    next,
  }));
  const unmatched = seen.unmatched.map((one) => ({
    key: one,
    text: unmatchedText(one, given.path, [...seen.hooks, ...seen.installers]),
    next: ['mend "only" in the step'],
  }));
  const twice = seen.twice.map(({ key, files }) => ({
    key,
    text: `${key} is defined in ${files.join(' and in ')}, and differs`,
    next: ['name the directory that is applied, or leave one of them out of it'],
  }));
  const others = !isOfOthers(given, seen, about)
    ? []
    : [
        {
          key: given.path,
          text: `no manifest of ${given.path} is for namespace ${about ?? ''}: they are for ${seen.places.join(', ')}`,
          next: ['name the directory of that namespace; if this one is right, say "namespace" in the step'],
        },
      ];
  return [...others, ...unmatched, ...twice, ...rows, ...empty, ...unready, ...(empty.length > 0 ? [] : seen.freed)];
}

function emptyRefusal(one: EmptyClaim, { path }: ApplyInput, { about, run }: Situation): Refusal {
  const { claim, volume, set, isFree, isOutside } = one;
  const [namespace = ''] = claim.split('/');
  const guard = emptyGuard(one);
  const first = !isOutside ? 'pv/rebind' : volume.startsWith('snap-') ? 'ebs/restore' : 'pv/rebuild';
  const left = isOutside ? `${volume} is left of it` : `${volume} waits for it`;
  return {
    key: set,
    ...(guard && { guard }),
    text: `${set} would start on new, empty volumes: ${claim} is not there, but ${left}; ${first} comes first`,
    next: [
      ...(isFree ? [`if ${volume} is right for it: --choose ${claim}=${volume}`] : []),
      ...(about === undefined
        ? [`if the parameters of this run lack namespace ${namespace}, abort it, and start again with that`]
        : []),
      about === undefined || namespace === about
        ? addStepLine(first, `namespace: ${namespace}, manifests: ${JSON.stringify(path)}`, 'asks')
        : `bring back namespace ${namespace} first: the same run with --param namespace=${namespace}${run === undefined ? '' : ` ${alongsideFlags(run)}`}`,
    ],
  };
}

/** The run is about one namespace, and each manifest for another: a slip in the path would change what is well. */
function isOfOthers({ namespace }: ApplyInput, { places }: ApplySeen, about: string | undefined): boolean {
  return about !== undefined && namespace === undefined && places.length > 0 && !places.includes(about);
}

/** What is wrong with a manifest for this step, whatever the cluster is like. */
function misfits({ object, namespaced, key }: Wanted, given: ApplyInput): string[] {
  const { kind, metadata } = object;
  const found: string[] = [];
  if ((kind === 'PersistentVolume' || kind === 'PersistentVolumeClaim') && !given.allow.includes(kind))
    found.push(`${key} holds data: leave it to pv/rebind ("exclude: [${kind}]"), or name the kind in "allow"`);
  if (namespaced && metadata.namespace === undefined)
    found.push(`${key} names no namespace, and neither does the step`);
  if (given.namespace !== undefined && metadata.namespace !== undefined && metadata.namespace !== given.namespace)
    found.push(`${key} is for namespace ${metadata.namespace}, the step for ${given.namespace}`);
  if (isJsonObject(object['sops']))
    found.push(`${key} is encrypted by SOPS, and only who has its key can read it: sops --decrypt`);
  else if (kind === 'Secret') found.push(...unfitValues(object, key));
  return found;
}

/** Else the API would refuse them in the middle of the run. */
function unfitValues({ data }: KubeObject, key: string): string[] {
  return Object.entries(isJsonObject(data) ? data : {}).flatMap(([name, value]) => {
    if (value === NOT_BASE64) return [`"${name}" of ${key} is not base64: plain text belongs under stringData`];
    return value === NOT_TEXT ? [`"${name}" of ${key} is no text: put it in quotes`] : [];
  });
}

function findings(one: Wanted, given: ApplyInput, { namespaces, makes }: ApplySeen): Found[] {
  const { object, served, dryRun } = one;
  const { kind, metadata } = object;
  const found: Found[] = misfits(one, given).map((text) => ({ text }));
  if (!served && !makes.kinds.includes(kind)) found.push({ text: `the API serves no ${kind} of ${object.apiVersion}` });
  const { namespace = '' } = metadata;
  const place = namespaces[namespace];
  if (place && !place.exists && !makes.namespaces.includes(namespace)) found.push(withoutNamespace(namespace));
  if (dryRun && 'refused' in dryRun) found.push(refusedByApi(one, dryRun));
  return found;
}

function withoutNamespace(name: string): Found {
  return {
    text: `namespace ${name} does not exist, and nothing here makes it`,
    next: [`if none of the manifests is to make it: ${createLine(name)}`],
  };
}

function createLine(namespace: string): string {
  return commandLine(['kubectl', 'create', 'namespace', namespace]);
}

function byTier(a: Wanted, b: Wanted): number {
  return tierOf(a.object.kind) - tierOf(b.object.kind);
}

function itemOf(one: Wanted, change: Change, open: readonly Wanted[], seen: ApplySeen): Item {
  const tier = tierOf(one.object.kind);
  const before = open.filter(({ object }) => tierOf(object.kind) < tier).map(({ object }) => tierOf(object.kind));
  const after = open.filter(({ object }) => tierOf(object.kind) === Math.max(...before)).map(({ key }) => key);
  const wait = waitFor(one, seen);
  return {
    key: one.key,
    changes: [change],
    ready: wait === undefined ? 1 : 0,
    because: wait ?? (one.live ? `${one.key} differs from ${one.file}` : `${one.key} is missing`),
    ...(after.length > 0 && { after }),
  };
}

/** Waits until a Terminating namespace is gone. Nothing can be created in it, and its finalizers are not removed (fact 14). */
function waitFor({ object, served, key, leaving }: Wanted, { namespaces }: ApplySeen): string | undefined {
  const name = object.kind === 'Namespace' ? object.metadata.name : object.metadata.namespace;
  const state = name === undefined ? undefined : namespaces[name];
  if (state?.terminating)
    return `${key} waits for the old namespace ${name ?? ''} to be gone${state.heldBy === '' ? '' : `: ${state.heldBy}`}`;
  if (leaving) return `${key} waits for the old one to be gone`;
  return served ? undefined : `${key} waits for the API to serve ${object.kind}`;
}

function changeOf({ object, live, dryRun, force }: Wanted, given: ApplyInput, { endpoint }: Situation): Change {
  if (given.mode === 'create') return createObject({ endpoint, manifest: object, because: 'missing' });
  const uid = live?.metadata.uid;
  const more = live && dryRun && 'object' in dryRun ? besides(live, dryRun.object, object) : undefined;
  return applyObject({
    endpoint,
    manifest: object,
    force: force ?? given.force,
    before: live ? merged(partOf(live, object), more?.before) : null,
    after: merged(object as unknown as JsonObject, more?.after),
    risk: live ? 'disruptive' : 'safe',
    because: live ? 'differs' : 'missing',
    ...(uid !== undefined && { uid }),
  });
}

function evidenceOf({ wanted, namespaces }: ApplySeen, given: ApplyInput): Evidence[] {
  // What is there already is not what anybody decides on.
  const open = wanted.filter((one) => isOpen(one, given));
  const rows = open.map((one) => {
    const { namespace } = one.object.metadata;
    const later = namespace !== undefined && namespaces[namespace]?.exists !== true;
    return [
      one.key,
      later ? 'not tried: its namespace comes first' : one.dryRun ? 'permission and schema only' : '-',
      one.file,
    ];
  });
  const states = open.map(({ key, live }) => [key, live ? 'differs' : 'missing']);
  return [
    { title: 'Objects', columns: ['object', 'state'], rows: states },
    { title: 'How each was tried, and the file that it is from', columns: ['object', 'dry run', 'file'], rows },
  ];
}
