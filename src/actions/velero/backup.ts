import { z } from 'zod';
import { createObject } from '../../changes/index.ts';
import { fieldOf, numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import { isFound } from '../../inventory/found-backups.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { counted } from '../../model/counted.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import { digestOf, shortDigest } from '../../model/digest.ts';
import type { Json } from '../../model/json.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { onEitherCluster } from '../scopes.ts';
import { concerns, type LocationFacts, locationsIn, VELERO_API } from './survey.ts';
import { SAY_IMPACT, showLine } from '../next.ts';
import { advisedIn } from './commands.ts';

const input = z
  .strictObject({
    namespace: z.string().min(1).describe('The namespace to back up'),
    name: z
      .string()
      .max(63)
      .regex(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/)
      .optional()
      .describe('The name of the Backup; absent: one for this step and this disaster, which needs --incident-start'),
    includedNamespaces: z
      .array(z.string().min(1))
      .min(1)
      .optional()
      .describe('More than the one namespace, which must be among them; "*" is all'),
    snapshotVolumes: z.boolean().default(true).describe('Whether a snapshot of each volume is taken with it'),
    storageLocation: z.string().min(1).optional().describe("Its BackupStorageLocation; absent: Velero's default"),
    ttl: z
      .string()
      .regex(/^(?=\d)(\d+h)?(\d+m)?(\d+s)?$/)
      .optional()
      .describe("How long it is kept, such as 720h; absent: Velero's default, 30 days"),
    veleroNamespace: z.string().min(1).default('velero').describe('Where Velero itself lives'),
  })
  .refine(
    ({ namespace, includedNamespaces: all }) => all === undefined || all.includes('*') || all.includes(namespace),
    {
      message: 'includedNamespaces must hold namespace',
    },
  );

type Input = z.infer<typeof input>;

interface Seen {
  /** Absent: not there, or it was not asked for because it has no name. */
  readonly backup?: KubeObject;
  readonly locations: readonly LocationFacts[];
  /** Namespaces to back up that are not there, or on their way out. */
  readonly gone: readonly string[];
  /** `shop/data-0`: Bound claims of which the backup has no copy at all. */
  readonly uncopied: readonly string[];
}

/**
 * Takes a backup now, and waits until it is Completed. Velero refuses backups into a read-only location (fact 25). So in
 * a recovery this step comes after `velero/location` has made the storage writable again, or uses another location. There
 * is one backup for a name. If it failed, a person decides. A namespace that is gone is not backed up, because its newest
 * backup would be empty.
 */
export const veleroBackup = defineAction<ReadWorld, Input, Seen>({
  name: 'velero/backup',
  summary:
    'Take a Velero backup now, where its storage is writable (after velero/location gave it back), and wait for it',
  kind: 'converge',
  input,
  touches: ({ veleroNamespace }) => [
    ...onEitherCluster({
      verbs: ['create'],
      kinds: ['Backup'],
      namespaces: [veleroNamespace],
      atMost: 1,
      worst: 'safe',
    }),
    // What it only looks at: a step before it that gives the storage back, or makes the namespace, decides whether it may go.
    ...['BackupStorageLocation', 'Namespace', 'PersistentVolume', 'PersistentVolumeClaim', 'PodVolumeBackup'].flatMap(
      (kind) => onEitherCluster({ verbs: [], kinds: [kind], atMost: 0, worst: 'safe' }),
    ),
  ],
  observe,
  plan: (given, seen, situation) => advisedIn(given.veleroNamespace, plan(given, seen, situation)),
});

async function observe(given: Input, world: ReadWorld, situation: Situation): Promise<Seen> {
  const kube = world.kube(situation.endpoint);
  const namespace = given.veleroNamespace;
  const name = nameOf(given, situation);
  const [backup, locations, gone] = await Promise.all([
    name === undefined ? undefined : kube.get({ apiVersion: VELERO_API, kind: 'Backup', namespace, name }),
    locationsIn(kube, namespace),
    Promise.all(
      namespacesOf(given).map(async (one) => {
        if (one === '*') return [];
        const found = await kube.get({ apiVersion: 'v1', kind: 'Namespace', name: one });
        return found && found.metadata.deletionTimestamp === undefined ? [] : [one];
      }),
    ),
  ]);
  const uncopied = backup && given.snapshotVolumes ? await uncopiedClaims(given, backup, kube) : [];
  return { ...(backup && { backup }), locations, gone: gone.flat(), uncopied };
}

/** Velero takes no snapshot of a volume that no plugin of it knows, such as one of EFS, and calls the backup Completed all the same. */
async function uncopiedClaims(given: Input, backup: KubeObject, kube: KubeReader): Promise<string[]> {
  if (textAt(backup, 'status', 'phase') !== 'Completed') return [];
  const namespace = given.veleroNamespace;
  const files = (await kube.resource(VELERO_API, 'PodVolumeBackup'))
    ? await kube.list(VELERO_API, 'PodVolumeBackup', {
        namespace,
        labelSelector: `velero.io/backup-name=${veleroLabel(backup.metadata.name)}`,
      })
    : [];
  const places = namespacesOf(given);
  const claims = places.includes('*')
    ? await kube.list('v1', 'PersistentVolumeClaim')
    : (await Promise.all(places.map((place) => kube.list('v1', 'PersistentVolumeClaim', { namespace: place })))).flat();
  // Velero names the claim of each file-system backup. One without a claim is of an emptyDir (velero, pkg/podvolume/backupper.go)
  const filed = new Set(
    files.flatMap((one) => textAt(one, 'spec', 'tags', 'pvc-uid') ?? one.metadata.labels?.['velero.io/pvc-uid'] ?? []),
  );
  const isFiled = ({ metadata: { uid = '' } }: KubeObject): boolean => filed.has(uid);
  const begun = Date.parse(textAt(backup, 'status', 'startTimestamp') ?? '');
  // looked at again later, there may be more of them
  const isLater = ({ metadata }: KubeObject): boolean => Date.parse(metadata.creationTimestamp ?? '') > begun;
  const rest = claims.filter(
    (claim) => textAt(claim, 'status', 'phase') === 'Bound' && !isFiled(claim) && !isLater(claim),
  );
  // A backup of all namespaces also takes snapshots of EBS disks that no claim has. Which volumes have one, Velero does not say on its objects.
  const volumes = places.includes('*') ? await kube.list('v1', 'PersistentVolume') : [];
  const loose = volumes
    .filter((one) => !isLater(one))
    .map(pvFactsOf)
    .filter((pv) => pv.phase !== 'Bound' && ec2VolumeIdOf(pv.handle) !== undefined);
  const ofNoClaim = Math.min(loose.length, sum(backup, 'volumeSnapshotsAttempted'));
  return triedOf(backup) - ofNoClaim >= rest.length ? [] : rest.map(labelOf);
}

function labelOf({ metadata }: KubeObject): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}

function namespacesOf({ namespace, includedNamespaces }: Input): readonly string[] {
  return includedNamespaces ?? [namespace];
}

/** One name for one step and one disaster. Without either, a backup of last year would answer for one of now. */
function nameOf({ name }: Input, { address, impactAt }: Situation): string | undefined {
  if (name !== undefined || impactAt === undefined) return name;
  return `drctl-${shortDigest(digestOf([address, impactAt]))}`;
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  const name = nameOf(given, situation);
  if (name === undefined)
    return blocked('which backup is meant cannot be told', ['give it a name in the step ("name")', SAY_IMPACT]);
  if (seen.backup) return following(given, name, { ...seen, backup: seen.backup }, situation);
  if (seen.gone.length > 0)
    return blocked(`namespace ${seen.gone.join(', ')} is not there, or is going away: there is nothing to back up`, [
      'look: kubectl get namespaces',
    ]);
  const location = locationOf(given, seen.locations);
  if (typeof location !== 'string') return location;
  const namespaces = namespacesOf(given);
  const because = `of ${namespaces.join(', ')} as ${namespaces.length === 1 && namespaces[0] !== '*' ? 'it is' : 'they are'} now, into ${location}`;
  const manifest = manifestOf(given, name, location, situation);
  const change = createObject({ endpoint: situation.endpoint, manifest, because });
  return { effect: 'changes', items: [{ key: keyOf(name), changes: [change], ready: 1, because }], because };
}

function blocked(because: string, next: readonly string[]): Planned {
  return { effect: 'blocked', because, next };
}

/** As Velero finds it: the one that is named, else the one that says it is the default, else the one called so. */
function locationOf(given: Input, locations: readonly LocationFacts[]): string | Planned {
  const name = given.storageLocation ?? locations.find(({ isDefault }) => isDefault)?.name ?? 'default';
  const found = locations.find((one) => one.name === name);
  const look = showLine('backupstoragelocations.velero.io', undefined, given.veleroNamespace);
  if (!found) return blocked(`no BackupStorageLocation ${name} in namespace ${given.veleroNamespace}`, [look]);
  if (found.readOnly) {
    const free =
      found.held === undefined
        ? 'set its spec.accessMode to ReadWrite'
        : 'drctl holds it: a step with velero/location gives it back';
    return blocked(`storage location ${name} is read-only, and a backup into it would fail`, [free, look]);
  }
  if (!found.available)
    return blocked(`storage location ${name} is not available, and a backup into it would fail`, [look]);
  return name;
}

/** The location is written out, so that what is approved is where it goes. */
function manifestOf(given: Input, name: string, location: string, { address }: Situation): KubeObject {
  const spec: { [key: string]: Json } = {
    includedNamespaces: [...namespacesOf(given)],
    snapshotVolumes: given.snapshotVolumes,
    storageLocation: location,
    ...(given.ttl !== undefined && { ttl: given.ttl }),
  };
  const metadata = { name, namespace: given.veleroNamespace, annotations: { 'drctl/step': address } };
  return { apiVersion: VELERO_API, kind: 'Backup', metadata, spec };
}

const FAILED = new Set(['Failed', 'PartiallyFailed', 'FailedValidation']);

/** Phases are open-ended: one alone is success, three are failures, and any other, known or not, is waited for. */
function following(
  given: Input,
  name: string,
  { backup, uncopied }: Seen & { readonly backup: KubeObject },
  situation: Situation,
): Planned {
  const other = differenceOf(given, backup, situation);
  if (other !== undefined)
    return blocked(`there is a backup ${name} already, ${other}`, ['give this one another name in the step ("name")']);
  const phase = textAt(backup, 'status', 'phase') ?? 'New';
  if (FAILED.has(phase))
    return blocked(failureOf(name, phase, backup), [
      `see why: velero backup describe ${name} --details`,
      'to try again, give it another name in the step ("name"). Keep the failed one: it may hold a part of the data',
    ]);
  if (uncopied.length > 0)
    return blocked(
      `backup ${name} is Completed, and has ${triedOf(backup) === 0 ? 'no copy' : 'too few copies'} of the volumes of ${uncopied.slice(0, 3).join(', ')}${uncopied.length > 3 ? ` and ${uncopied.length - 3} more` : ''}`,
      ['take another copy of them (ebs/snapshot, a file-system backup), or say snapshotVolumes: false'],
    );
  // without an incident start, nothing else tells of a backup that an earlier run has made under this name
  const isOfEarlierRun = situation.impactAt === undefined && (situation.done?.().length ?? 0) === 0;
  const mind = `backup ${name} was there already, so NO NEW one is taken. It was begun ${textAt(backup, 'status', 'startTimestamp') ?? 'at an unknown time'}. For a new one, give the step another "name"`;
  if (phase === 'Completed' && backup.metadata.deletionTimestamp === undefined)
    return {
      effect: 'satisfied',
      because: `backup ${name} is Completed: ${contentsOf(backup)}`,
      ...(isOfEarlierRun && { mind }),
    };
  const value = numberAt(backup, 'status', 'progress', 'itemsBackedUp') ?? 0;
  const total = numberAt(backup, 'status', 'progress', 'totalItems');
  const progress = { value, ...(total !== undefined && { total }), unit: 'objects' };
  const because = `waits for backup ${name} (${backup.metadata.deletionTimestamp === undefined ? phase : 'being deleted'})`;
  return { effect: 'changes', items: [{ key: keyOf(name), changes: [], ready: 0, because, progress }], because };
}

/** What makes a backup of that name another than the one that is asked for. */
function differenceOf(given: Input, backup: KubeObject, { impactAt, target }: Situation): string | undefined {
  // Velero lists the backups of all clusters that write into one bucket
  const [maker] = backup.metadata.annotations?.['drctl/step']?.split('/') ?? [];
  if (maker !== undefined && maker !== target) return `made for target ${maker}`;
  if (maker === undefined && isFound(backup))
    return 'which Velero has found in its storage: another cluster may have made it';
  const named = textsAt(backup, 'spec', 'includedNamespaces');
  const held = { namespaces: named.includes('*') ? [] : named };
  const missing = namespacesOf(given).filter((one) =>
    one === '*' ? held.namespaces.length > 0 : !concerns(held, one),
  );
  if (missing.length > 0) return `of ${held.namespaces.join(', ')}`;
  if (given.snapshotVolumes && fieldOf(backup, 'spec', 'snapshotVolumes') === false) return 'without its volumes';
  const location = textAt(backup, 'spec', 'storageLocation');
  if (given.storageLocation !== undefined && location !== given.storageLocation)
    return `in ${location ?? 'the default location'}`;
  const begun = textAt(backup, 'status', 'startTimestamp');
  if (begun !== undefined && impactAt !== undefined && Date.parse(begun) < Date.parse(impactAt))
    return `begun ${begun}, before the incident start`;
  return undefined;
}

function failureOf(name: string, phase: string, backup: KubeObject): string {
  const why = [textAt(backup, 'status', 'failureReason'), ...textsAt(backup, 'status', 'validationErrors')].filter(
    Boolean,
  );
  const errors = numberAt(backup, 'status', 'errors') ?? 0;
  const said = why.length > 0 ? `: ${why.join('; ')}` : '';
  return `backup ${name} ended ${phase}${said}, ${counted(errors, 'error')}`;
}

/** Snapshots are counted apart for CSI; a count of zero is left out by Velero. */
function contentsOf(backup: KubeObject): string {
  const taken = sum(backup, 'volumeSnapshotsCompleted', 'csiVolumeSnapshotsCompleted');
  const tried = sum(backup, 'volumeSnapshotsAttempted', 'csiVolumeSnapshotsAttempted');
  const warnings = sum(backup, 'warnings');
  return [
    `begun ${textAt(backup, 'status', 'startTimestamp') ?? '?'}`,
    `${numberAt(backup, 'status', 'progress', 'itemsBackedUp') ?? '?'} objects`,
    tried === 0 ? 'no volume snapshots' : `${taken} of ${tried} volume snapshots`,
    ...(warnings > 0 ? [counted(warnings, 'warning')] : []),
    `kept until ${textAt(backup, 'status', 'expiration') ?? '?'}`,
  ].join(', ');
}

function keyOf(name: string): string {
  return `Backup ${name}`;
}

/** Copies that were begun: snapshots, and what a data mover takes. A snapshot by CSI is an operation too, and counts once. */
function triedOf(backup: KubeObject): number {
  const [csi, operations] = ['csiVolumeSnapshotsAttempted', 'backupItemOperationsAttempted'].map((one) =>
    sum(backup, one),
  );
  return sum(backup, 'volumeSnapshotsAttempted') + Math.max(csi ?? 0, operations ?? 0);
}

function sum(backup: KubeObject, ...fields: string[]): number {
  return fields.reduce((count, field) => count + (numberAt(backup, 'status', field) ?? 0), 0);
}
