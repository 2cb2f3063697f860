import { z } from 'zod';
import { snapshotsOfContents } from '../../inventory/volume-snapshots.ts';
import { counted } from '../../model/counted.ts';
import { disksOfNamespace, isTaken, type NamespaceDisks, snapshotsOfNamespace } from '../../inventory/disks.ts';
import { choicesIn, isChosenFor } from '../../inventory/choices.ts';
import { operatorWarning } from '../../inventory/deployed.ts';
import { dumpedObjects, dumpedVolumesOf } from '../../inventory/dumped-claims.ts';
import { pvFactsOf, type PvFacts } from '../../inventory/persistent-volume.ts';
import { evidenceOf, inventoryOf } from '../../inventory/inventory.ts';
import { deletingTwins } from '../../inventory/twins.ts';
import { toSave, withSaved } from '../../inventory/saved-volumes.ts';
import { withSharers } from '../../inventory/survey.ts';
import { ifSeen } from '../../inventory/unless-forbidden.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import type { JsonObject } from '../../model/json.ts';
import { nearestWord } from '../../model/nearest.ts';
import { inHurry, type KubeObject, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { diskReads } from '../ebs/disks.ts';
import { mindOf } from '../minds.ts';
import { onEitherCluster } from '../scopes.ts';
import { retainPv } from './retain-change.ts';
import { showLine } from '../next.ts';
import { neighboursText } from './neighbours.ts';
import { tooLateText } from './too-late.ts';

const input = z
  .strictObject({
    namespace: z
      .string()
      .min(1)
      .optional()
      .describe('Every PV whose claimRef is in this namespace, whatever its phase'),
    selector: z.string().min(1).optional().describe('Every PV that this label selector matches'),
    names: z.array(z.string().min(1)).min(1).optional().describe('These PVs, by name'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe('With namespace: if the cluster has no volume of it and these manifests have one, the step goes on'),
    ifAny: z.boolean().optional().describe('It is no fault if there is none, as on a new cluster'),
  })
  .refine(
    ({ namespace, selector, names }) =>
      [namespace, selector, names].filter((value) => value !== undefined).length === 1,
    {
      message: 'give exactly one of namespace, selector and names',
    },
  );

type Input = z.infer<typeof input>;

interface Seen {
  /** Those asked for and all others over one of their volumes. */
  readonly volumes: readonly PvFacts[];
  /** By name: the manifests of those that are being deleted, and that are not both kept and saved yet. */
  readonly leaving: ReadonlyMap<string, JsonObject>;
  /** Those that a run has saved, and whose objects have gone since. */
  readonly gone: readonly PvFacts[];
  /** Names that were asked for and are not there. */
  readonly missing: readonly string[];
  /** EC2 volumes that were made for claims of the namespace, where no PersistentVolume of it is left. */
  readonly loose: number;
  /** Of volumes that were made for such claims, where nothing else is left. */
  readonly snapshots: readonly string[];
  /** PersistentVolumes of the namespace that the manifests have, where the cluster has none. */
  readonly dumped: number;
  /** Looked at again, only those items: one that is gone meanwhile needs nothing more. */
  readonly again: boolean;
  /** A namespace with volumes whose name is nearly the given one. */
  readonly meant: string | undefined;
  /** Looked for only once the volumes of this namespace are kept: they do not wait for it. */
  readonly neighbours: string | undefined;
  /** Of volumes that went before this run could keep them. */
  readonly lost: string | undefined;
}

/**
 * First action of any recovery (fact 1): with policy Delete the data is destroyed when the claim is deleted. This works on a
 * Terminating PV too. Its object may then disappear while its volume stays, so the Change saves it (fact 43).
 * One that has policy Retain already gets the same Change, only to be saved.
 * The volumes keep policy Retain: drctl never sets Delete.
 */
export const pvRetain = defineAction<ReadWorld, Input, Seen>({
  name: 'pv/retain',
  summary: 'Keep the volumes: set the reclaim policy of every PersistentVolume in scope to Retain',
  kind: 'converge',
  input,
  establishes: 'retain',
  touches: ({ namespace }) => [
    ...onEitherCluster({ verbs: ['patch'], kinds: ['PersistentVolume'], worst: 'safe' }),
    ...(namespace === undefined ? [] : diskReads(namespace)),
  ],
  observe,
  plan(given, seen, situation) {
    const { lost, volumes } = seen;
    const planned: Planned =
      lost !== undefined && volumes.length === 0
        ? { effect: 'satisfied', because: 'no volume is left to be kept' }
        : plan(given, seen, situation);
    // people name the namespace that died first, and this step is then blocked
    const warned = { ...planned, ...mindOf(seen.neighbours, planned.mind) };
    return warned.effect === 'blocked' ? warned : { ...warned, ...(lost !== undefined && { lost }) };
  },
});

async function observe(given: Input, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const kube = world.kube(situation.endpoint);
  const leaving = new Map<string, JsonObject>();
  const saved = new Set(withSaved([], situation).map(nameOf));
  const read = (object: KubeObject): PvFacts => {
    const pv = pvFactsOf(object);
    if (pv.terminating && (pv.policy !== 'Retain' || !saved.has(pv.name))) leaving.set(pv.name, toSave(object));
    return pv;
  };
  const [facts, selected] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, read),
    given.selector === undefined ? [] : kube.facts('v1', 'PersistentVolume', { labelSelector: given.selector }, nameOf),
  ]);
  const wanted = new Set(given.names ?? selected ?? []);
  const claimed = facts.filter((pv) =>
    given.namespace === undefined
      ? wanted.has(pv.name)
      : pv.claim?.namespace === given.namespace || isChosenFor(given.namespace, pv, situation.choices),
  );
  // somebody may have taken the claimRef off, and another claim may have the volume by now: its disk says whose it was
  const when = { impactAt: situation.impactAt, now: targetTime(world) };
  const mayBeOurs = (pv: PvFacts): boolean =>
    !pv.claim || (given.namespace !== undefined && pv.claim.namespace !== given.namespace && isTaken(pv, when));
  const isUnclear =
    (claimed.length === 0 && given.ifAny !== true) || facts.some((pv) => pv.policy !== 'Retain' && mayBeOurs(pv));
  const isUrgent = claimed.some(({ policy }) => policy !== 'Retain');
  const disks =
    isUnclear && !only ? await unlessLate(isUrgent, world, () => disksIn(given.namespace, world, situation)) : [];
  const freed = new Set(disks.flatMap(({ pv }) => (pv && mayBeOurs(pv) ? [pv.name] : [])));
  const chosen = [
    ...claimed,
    ...facts.filter((pv) => freed.has(pv.name) || (mayBeOurs(pv) && only?.includes(pv.name))),
  ];
  const there = new Set(chosen.map(({ name }) => name));
  const isAllGone = there.size + disks.length === 0 && !only && given.ifAny !== true;
  const volumes = withSharers(facts, chosen);
  const inScope = new Set(volumes.map(({ name }) => name));
  const again = only && new Set(only);
  const gone = withSaved([], situation)
    .map(pvFactsOf)
    .filter(
      ({ name, claim }) => given.names?.includes(name) ?? (given.namespace ?? claim?.namespace) === claim?.namespace,
    )
    .filter(({ name }) => !facts.some((one) => one.name === name));
  for (const { name } of gone) there.add(name);
  return {
    leaving,
    gone,
    loose: there.size > 0 ? 0 : disks.length,
    snapshots:
      isAllGone && given.namespace !== undefined ? await snapshotsIn(given.namespace, facts, world, situation) : [],
    dumped:
      isAllGone && given.namespace !== undefined
        ? dumpedVolumesOf(given.namespace, await dumpedObjects(given.manifests, world, situation), situation).length
        : 0,
    volumes: again ? volumes.filter(({ name }) => again.has(name)) : volumes,
    missing: (only ? [] : (given.names ?? [])).filter((name) => !there.has(name)),
    again: only !== undefined,
    neighbours:
      given.namespace === undefined || isUrgent
        ? undefined
        : await neighboursText(
            given.namespace,
            facts.filter(({ name }) => !inScope.has(name)),
            kube,
            situation.run,
          ),
    lost: isUrgent || only ? undefined : await tooLateText(given, facts, world, situation),
    meant: isAllGone
      ? nearestWord(
          given.namespace ?? '',
          facts.flatMap(({ claim }) => claim?.namespace ?? []),
        )
      : undefined,
  };
}

/** Ids of the snapshots that tags, or else VolumeSnapshotContents, tie to the namespace. */
async function snapshotsIn(
  namespace: string,
  pvs: readonly PvFacts[],
  world: ReadWorld,
  situation: Situation,
): Promise<readonly string[]> {
  const tagged = await unlessNoCloud(snapshotsOfNamespace(namespace, pvs, world, situation), []);
  if (tagged.length > 0) return tagged.map(({ snapshot }) => snapshot.id);
  const ofContents = await unlessNoCloud(
    snapshotsOfContents(namespace, world.kube(situation.endpoint), world.cloud),
    [],
  );
  return ofContents.map(({ id }) => id);
}

/** Those that EC2 has for the namespace; none as well where the target names no AWS endpoint. */
async function disksIn(
  namespace: string | undefined,
  world: ReadWorld,
  situation: Situation,
): Promise<NamespaceDisks['disks']> {
  if (namespace === undefined) return [];
  const found = await unlessNoCloud(disksOfNamespace(namespace, world, situation), undefined);
  return found?.disks.filter(({ owner }) => owner.is !== 'other') ?? [];
}

/** Volumes that are surely in danger do not wait for a cloud that fails or hangs. Once they are kept, the next look reports the failure. */
async function unlessLate<T>(
  isUrgent: boolean,
  world: ReadWorld,
  read: () => Promise<readonly T[]>,
): Promise<readonly T[]> {
  return isUrgent ? ((await ifSeen(inHurry(world, read))) ?? []) : read();
}

function nameOf(pv: KubeObject): string {
  return pv.metadata.name;
}

function plan(
  given: Input,
  { volumes, leaving, gone, missing, again, loose, dumped, snapshots, meant }: Seen,
  { endpoint, choices, named = [] }: Situation,
): Planned {
  const evidence = [evidenceOf('Volumes in scope', inventoryOf({ volumes, claims: [], attachments: [], nodes: [] }))];
  if (missing.length > 0)
    return {
      effect: 'blocked',
      because: `no PersistentVolume called ${missing.join(', ')}`,
      next: [showLine('pv')],
      evidence,
    };
  if (volumes.length === 0 && gone.length > 0)
    return {
      effect: 'satisfied',
      because: `${counted(gone.length, 'volume')} had policy Retain in time`,
      ...mindOf(goneText(gone)),
    };
  if (volumes.length === 0 && loose > 0)
    return {
      effect: 'satisfied',
      because: `${loose} EC2 volumes were made for claims of ${scopeOf(given)}; no PersistentVolume uses them, and none can delete them`,
    };
  // later steps make the volume of a disk or snapshot that a person has named
  const isNamed = Object.values(choicesIn(given.namespace ?? '', choices)).some((one) => /^(?:vol|snap)-/.test(one));
  if (volumes.length === 0 && (given.ifAny === true || (isNamed && snapshots.length + dumped === 0)))
    return { effect: 'satisfied', because: `${scopeOf(given)} matches no PersistentVolume` };
  if (dumped > 0)
    return {
      effect: 'satisfied',
      because: `${scopeOf(given)} matches no PersistentVolume: none is left to be kept. The manifests have ${counted(dumped, 'volume')}`,
    };
  if (volumes.length === 0 && !again) return nothingLeft(given, snapshots, meant);
  const items = volumes
    .filter((pv) => pv.policy !== 'Retain' || leaving.has(pv.name))
    .map((pv) => itemOf(pv, endpoint, leaving.get(pv.name)));
  const { mind } = mindOf(
    twinText(volumes),
    terminatingText(volumes),
    operatedText(volumes),
    goneText(gone),
    writtenBackText(volumes),
  );
  if (items.length === 0)
    return {
      effect: 'satisfied',
      because: `all ${volumes.length} PersistentVolumes have policy Retain`,
      ...(mind !== undefined && { mind }),
    };
  const open = volumes.filter(({ policy }) => policy !== 'Retain').length;
  if (open === 0) {
    const wrong = `Somebody has deleted ${counted(items.length, 'PersistentVolume')} with policy Retain`;
    return {
      effect: 'changes',
      items,
      because: 'drctl saves each object before it goes',
      wrong,
      evidence,
      ...mindOf(mind),
    };
  }
  const because = `${open} of ${volumes.length} would not be kept`;
  // a plan shows equal sentences once
  const where = named.length > 1 && given.namespace !== undefined ? ` of ${given.namespace}` : '';
  const wrong = `${counted(open, 'volume')}${where} ${open === 1 ? 'is not protected from the deletion of its claim' : 'are not protected from the deletion of their claims'}`;
  return { effect: 'changes', items, because, wrong, evidence, ...(mind !== undefined && { mind }) };
}

/** No request takes a deletion back. The last screen repeats this text, so it must stay true after a later step has made the object again. */
function terminatingText(volumes: readonly PvFacts[]): string | undefined {
  const [first, ...more] = volumes.filter(({ terminating, phase }) => terminating && phase === 'Bound');
  const others = more.length === 0 ? '' : ` (and ${more.length} more)`;
  return (
    first &&
    `drctl found PersistentVolume ${first.name}${others} Terminating. Such an object goes when its claim does. With policy Retain, its disk stays`
  );
}

/** A colleague with another state directory does not have what was saved. */
function goneText(gone: readonly PvFacts[]): string | undefined {
  const each = gone.map(
    ({ name, claim, handle, fsType }) => `${name} (${[claim?.name, handle, fsType].filter(Boolean).join(', ')})`,
  );
  return gone.length === 0
    ? undefined
    : `somebody had deleted PersistentVolume ${each.join(', ')}. drctl has saved it, with policy Retain. For a week, the next 10 runs with the same --state can use it. For other runs, put it among the manifests`;
}

/** Where a manifest has another policy, the next sync or apply sets that again: what drctl writes lasts until then. */
function writtenBackText(volumes: readonly PvFacts[]): string | undefined {
  const found = volumes
    .flatMap(({ name, writtenBack }) => (writtenBack ? [{ name, ...writtenBack }] : []))
    // what is sure comes first
    .toSorted((one, other) => Number(one.policy === undefined) - Number(other.policy === undefined));
  const [first] = found;
  if (!first) return undefined;
  const more = found.length === 1 ? '' : ` and ${counted(found.length - 1, 'more volume')}`;
  const may = first.policy === undefined ? 'may set' : 'sets';
  return `${first.by.replace(/^kubectl .*/, '"$&"')} ${may} the policy of ${first.name}${more} back to ${first.policy ?? 'Delete'} when it is applied again, ${first.policy === undefined ? 'unless its manifest has persistentVolumeReclaimPolicy: Retain' : 'unless you have written persistentVolumeReclaimPolicy: Retain into its manifest'}`;
}

/** Somebody may delete the claim of a second PersistentVolume, and not know that another claim uses the same disk. */
function twinText(volumes: readonly PvFacts[]): string | undefined {
  const [first] = deletingTwins(volumes);
  return (
    first &&
    `${first[1].name} has policy ${first[1].policy}, and is on the disk of ${first[0]}. Without policy Retain, that disk is DELETED with it`
  );
}

function operatedText(volumes: readonly PvFacts[]): string | undefined {
  const [first, ...more] = volumes.filter(({ operator }) => operator !== undefined);
  const others = more.length === 0 ? '' : ` and ${counted(more.length, 'more volume')}`;
  return first?.operator && operatorWarning(first.operator, `${first.name}${others}`);
}

function nothingLeft(given: Input, snapshots: readonly string[], meant: string | undefined): Planned {
  const because = `${scopeOf(given)} matches no PersistentVolume`;
  const [first] = snapshots;
  if (first === undefined)
    return {
      effect: 'blocked',
      because: meant === undefined ? because : `${because}; namespace ${meant} has some`,
      lasting: 'name',
      next: [
        ...(meant === undefined
          ? []
          : [
              `if you meant ${meant}, its volumes are NOT kept yet. End this run, and start it again with that namespace: drctl abort RUN --because REASON`,
            ]),
        showLine('pv'),
        'see the disks that a PersistentVolume or the tags of a claim name: drctl volumes',
        'in a recovery, name a volume that has lost its claimRef: --choose NAMESPACE/CLAIM=VOLUME',
        'if the runbook has a later step that finds disks without a PersistentVolume, leave this one out: --skip STEP --because "…"',
        'if a snapshot is left, name it: --choose NAMESPACE/CLAIM=SNAPSHOT. See them: aws ec2 describe-snapshots --owner-ids self',
        'if disks and snapshots are gone, only a backup has their data. End this run before you restore one; what it has stopped stays stopped: drctl abort RUN --because REASON',
      ],
    };
  const more = snapshots.length > 1 ? ` and ${snapshots.length - 1} more` : '';
  return {
    effect: 'satisfied',
    because: `${because}: no volume is left to be kept. EC2 has ${first}${more}, taken of volumes of its claims. ebs/restore can make volumes of them`,
    mind: `only snapshots were left of the volumes of ${scopeOf(given)}`,
  };
}

function scopeOf({ namespace, selector }: Input): string {
  return selector === undefined ? `namespace ${namespace ?? ''}` : `selector ${selector}`;
}

function itemOf(pv: PvFacts, endpoint: 'cluster' | 'argocd', saves: JsonObject | undefined): Item {
  const of = pv.claim ? `volume of ${pv.claim.namespace}/${pv.claim.name}` : 'volume of no claim';
  const because = `${of}, ${pv.phase}${pv.terminating ? ', Terminating' : ''}, policy ${pv.policy}${saves ? '; drctl saves its object' : ''}`;
  return {
    key: pv.name,
    changes: [{ ...retainPv(pv, endpoint, because), ...(saves && { saves }) }],
    ready: 1,
    because,
  };
}
