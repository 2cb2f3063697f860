import type { Json, JsonObject, KubeObject } from '../../../src/sandbox/types.ts';
import { type Name, nameOf } from '../admin.ts';
import { DRIVER } from '../controllers/disk-driver.ts';
import { POLICY } from '../controllers/janitor.ts';
import { FLUX, KUSTOMIZATION, SOURCE } from '../flux.ts';
import {
  APPLICATION,
  APPLICATION_SET,
  APPLICATION_SET_CONTROLLER,
  applicationOf,
  applicationSetOf,
  ARGOCD,
  ARGOCD_SETTINGS,
  AUTOSCALER,
  CLAIM,
  LOCATION,
  referenceTo,
  SET,
  SNAPSHOT,
  VELERO,
} from '../objects.ts';
import { fieldOf, type Seen } from '../seen.ts';
import { annotated, type Ask, type Choose, patchOf, remove, scaleOf, write } from '../wishes/asking.ts';
import { PLAIN } from '../world.ts';
import { PARENT_PATHS, PATHS } from './sources.ts';

type Moves = Readonly<Record<string, Ask>>;

const FINALIZER = 'resources-finalizer.argocd.argoproj.io';
const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
const PARENT: Name = { ...APPLICATION, name: 'parent' };

const AUTOMATED: readonly Json[] = [
  null,
  { prune: false, selfHeal: true, enabled: null },
  { prune: true, selfHeal: true, enabled: null },
  { prune: true, selfHeal: false, enabled: null },
  { prune: true, enabled: false },
];

const element = (name: string, path: string): JsonObject => ({ name, path });
const LISTS: readonly JsonObject[][] = [
  [],
  [element('shop', 'app')],
  [element('shop', 'other')],
  [element('shop', 'smaller')],
  [element('spare', 'app')],
  [element('shop', 'app'), element('spare', 'other')],
  [element('shop', 'app'), element('spare', 'app')],
  [element('shop', 'app'), element('shop', 'other')],
];

/** Sets one field of an object of that kind to one of the values. */
function setting(kind: string, path: string, values: readonly Json[]): Ask {
  return (seen, choose) => writeAt(choose(seen.all(kind)), path, choose(values) ?? null, choose);
}

function writeAt(object: KubeObject | undefined, path: string, value: Json, choose: Choose): ReturnType<Ask> {
  const patch = path.split('.').reduceRight((inner, key) => ({ [key]: inner }), value);
  return write(object, patch as JsonObject, choose);
}

function switching(name: Name): Ask {
  return scaleOf(name, (from) => (from === 0 ? 1 : 0));
}

function creating(object: KubeObject, seen: Seen): ReturnType<Ask> {
  return seen.get(nameOf(object)) ? undefined : { verb: 'create', object };
}

function inShop(seen: Seen, ...kinds: readonly string[]): KubeObject[] {
  return seen.all(...kinds).filter(({ metadata }) => metadata.namespace === SET.namespace);
}

function marking(key: string, values: readonly Json[]): Ask {
  return (seen, choose) =>
    write(choose(inShop(seen, CLAIM.kind, SET.kind)), annotated({ [key]: choose(values) ?? null }), choose);
}

const RETENTION = 'spec.persistentVolumeClaimRetentionPolicy';
const onSet =
  (path: string, values: readonly Json[]): Ask =>
  (seen, choose) =>
    writeAt(seen.get(SET), path, choose(values) ?? null, choose);

export const WORKLOAD_MOVES: Moves = {
  'scale the set': (seen, choose) => scaleOf(SET, () => choose([0, 1, 2, 3]) ?? 0)(seen, choose),
  'set whenScaled': onSet(`${RETENTION}.whenScaled`, ['Delete', 'Retain']),
  'set whenDeleted': onSet(`${RETENTION}.whenDeleted`, ['Delete', 'Retain']),
  'set a reclaim policy': setting('PersistentVolume', 'spec.persistentVolumeReclaimPolicy', ['Delete', 'Retain']),
  'delete in the shop': (seen, choose) =>
    remove(choose(inShop(seen, CLAIM.kind, SET.kind, 'Pod', 'ConfigMap')), choose),
};

export const KUBERNETES_MOVES: Moves = {
  'set the first ordinal': onSet('spec.ordinals', [{ start: 1 }, { start: 0 }, null]),
  'set the update strategy': onSet('spec.updateStrategy', [
    { type: 'OnDelete', rollingUpdate: null },
    { type: 'RollingUpdate', rollingUpdate: { partition: 1 } },
    { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
  ]),
  'change the pods of the set': onSet('spec.template.metadata.annotations.restarted', ['once', 'twice']),
  'limit the autoscaler': patchOf(AUTOSCALER, { spec: { maxReplicas: 1 } }, { spec: { maxReplicas: 5 } }),
  'give an owner': (seen, choose) => {
    const owner = choose(inShop(seen, 'ConfigMap', SET.kind, 'Pod', 'Database'));
    const owned = choose(inShop(seen, CLAIM.kind, SET.kind, 'ConfigMap', 'Pod'));
    if (!owner || owner === owned) return undefined;
    const others = choose([true, false]) === true ? (owned?.metadata.ownerReferences ?? []) : [];
    return writeAt(owned, 'metadata.ownerReferences', [...others, referenceTo(owner)], choose);
  },
  'take an owner away': (seen, choose) => {
    const owned = choose(inShop(seen, CLAIM.kind, SET.kind, 'ConfigMap', 'Pod'));
    const rest = owned?.metadata.ownerReferences?.slice(1);
    return rest && writeAt(owned, 'metadata.ownerReferences', rest, choose);
  },
  'hold an object with a finalizer, or let it go': (seen, choose) => {
    const object = choose(inShop(seen, CLAIM.kind, SET.kind, 'ConfigMap', 'Pod', 'Database'));
    const [hold, all] = ['example.com/hold', object?.metadata.finalizers ?? []];
    const next = all.includes(hold) ? all.filter((one) => one !== hold) : [...all, hold];
    return writeAt(object, 'metadata.finalizers', next, choose);
  },
  'take a pod out of its set, or put it back': (seen, choose) =>
    writeAt(choose(inShop(seen, 'Pod')), 'metadata.labels.app', choose(['apart', 'db']) ?? null, choose),
  'delete an owner': (seen, choose) => remove(choose(seen.all('Database', 'Tenant')), choose),
};

export const APPLICATION_MOVES: Moves = {
  'switch the application controller': switching(ARGOCD),
  'set the path': (seen, choose) => {
    const application = choose(seen.all(APPLICATION.kind));
    const paths = application?.metadata.name === PARENT.name ? PARENT_PATHS : PATHS;
    return writeAt(application, 'spec.source.path', choose<string>(paths) ?? null, choose);
  },
  'set the revision': (seen, choose) =>
    setting(APPLICATION.kind, 'spec.source.targetRevision', ['HEAD', ...seen.revisions])(seen, choose),
  'set auto-sync': setting(APPLICATION.kind, 'spec.syncPolicy.automated', AUTOMATED),
  'set sync options': setting(APPLICATION.kind, 'spec.syncPolicy.syncOptions', [
    [],
    ['Prune=false'],
    ['Replace=true'],
    ['Replace=true', 'Force=true'],
  ]),
  'set the finalizer': setting(APPLICATION.kind, 'metadata.finalizers', [null, [FINALIZER]]),
  'skip an Application, or not': (seen, choose) => {
    const [application, key] = [choose(seen.all(APPLICATION.kind)), 'argocd.argoproj.io/skip-reconcile'];
    const isSkipped = fieldOf(application, 'metadata', 'annotations', key) === 'true';
    return write(application, annotated({ [key]: isSkipped ? null : 'true' }), choose);
  },
  'ask for a sync': setting(APPLICATION.kind, 'operation.sync', [{ prune: false }, { prune: true }]),
  'delete an Application': (seen, choose) => remove(choose(seen.all(APPLICATION.kind)), choose),
  'create an Application': (seen, choose) => {
    const sync = choose(['prunes', 'does not prune', 'manual'] as const) ?? 'prunes';
    const made = applicationOf({ ...PLAIN, sync, cascades: choose([true, false]) === true }, choose(PATHS) ?? 'app');
    const name = seen.get(APPLICATION) ? 'spare' : APPLICATION.name;
    return creating({ ...made, metadata: { ...made.metadata, name } }, seen);
  },
  'mark data for Argo CD': marking(SYNC_OPTIONS, [null, 'Prune=false', 'Delete=false', 'Prune=false,Delete=false']),
  'set the tracking method': patchOf(
    ARGOCD_SETTINGS,
    ...['label', 'annotation'].map((method) => ({ data: { 'application.resourceTrackingMethod': method } })),
  ),
};

export const PARENT_MOVES: Moves = {
  'create a parent': (seen, choose) => {
    const sync = choose(['prunes', 'does not prune', 'manual'] as const) ?? 'prunes';
    const { metadata, ...made } = applicationOf({ ...PLAIN, sync, cascades: true }, choose(PARENT_PATHS) ?? 'apps/app');
    const destination = { server: 'https://kubernetes.default.svc', namespace: 'argocd' };
    const spec = { ...(made['spec'] as JsonObject), destination };
    return creating({ ...made, metadata: { ...metadata, name: PARENT.name }, spec }, seen);
  },
};

const onSets = (path: string, values: readonly Json[]): Ask => setting(APPLICATION_SET.kind, `spec.${path}`, values);
const POLICIES = ['sync', 'create-only', 'create-update', 'create-delete'];

export const APPLICATION_SET_MOVES: Moves = {
  'switch the ApplicationSet controller': switching(APPLICATION_SET_CONTROLLER),
  'set the list': onSets('generators', LISTS.map((elements) => [{ list: { elements } }])), // prettier-ignore
  'set the path of the template': onSets('template.spec.source.path', ['{{path}}', 'app', 'other', 'smaller']),
  'set the name of the template': onSets('template.metadata.name', ['{{name}}', 'shop', '{{name}}-2']),
  'set auto-sync of the template': onSets('template.spec.syncPolicy.automated', AUTOMATED),
  'set annotations of the template': onSets('template.metadata.annotations', [
    { 'argocd.argoproj.io/skip-reconcile': 'true' },
    null,
  ]),
  'set the policy of the set': onSets('syncPolicy.applicationsSync', POLICIES),
  'set preserveResourcesOnDeletion': onSets('syncPolicy.preserveResourcesOnDeletion', [true, false]),
  'free an Application of its set': setting(APPLICATION.kind, 'metadata.ownerReferences', [null]),
  'delete the ApplicationSet': (seen, choose) => remove(seen.get(APPLICATION_SET), choose),
  'create an ApplicationSet': (seen, choose) => {
    const made = applicationSetOf({ ...PLAIN, sync: 'prunes', cascades: true }, '{{path}}');
    const generators = [{ list: { elements: choose(LISTS) ?? [] } }];
    const syncPolicy = { applicationsSync: choose(POLICIES) ?? 'sync' };
    return creating({ ...made, spec: { ...(made['spec'] as JsonObject), generators, syncPolicy } }, seen);
  },
};

export const FLUX_MOVES: Moves = {
  'switch Flux': switching(FLUX),
  'set the path of the Kustomization': setting(KUSTOMIZATION.kind, 'spec.path', PATHS.map((path) => `./${path}`)), // prettier-ignore
  'suspend the Kustomization, or not': setting(KUSTOMIZATION.kind, 'spec.suspend', [true, false]),
  'suspend the source, or not': setting(SOURCE.kind, 'spec.suspend', [true, false]),
  'set the commit': (seen, choose) => setting(SOURCE.kind, 'spec.ref.commit', [null, ...seen.revisions])(seen, choose),
  'set pruning': setting(KUSTOMIZATION.kind, 'spec.prune', [true, false]),
  'set the deletion policy': setting(KUSTOMIZATION.kind, 'spec.deletionPolicy', ['MirrorPrune', 'Delete', 'Orphan']),
  'set the interval': setting(KUSTOMIZATION.kind, 'spec.interval', ['1m', '5m']),
  'delete the Kustomization': (seen, choose) => remove(seen.get(KUSTOMIZATION), choose),
  'mark data for Flux': marking('kustomize.toolkit.fluxcd.io/prune', [null, 'disabled']),
};

/** Backups, snapshots, and the programs that delete them or disks. */
export const COPY_MOVES: Moves = {
  'switch Velero': switching(VELERO),
  'switch the driver': switching(DRIVER),
  'set the access mode': setting(LOCATION.kind, 'spec.accessMode', ['ReadOnly', 'ReadWrite', null]),
  'set the bucket': setting(LOCATION.kind, 'spec.objectStorage.prefix', ['other', null]),
  'set an expiration': setting('Backup', 'status.expiration', ['2026-01-02T00:00:00Z', '2126-01-02T00:00:00Z']),
  'set the location of a backup': setting('Backup', 'spec.storageLocation', [LOCATION.name, 'nowhere']),
  'set the policy of a snapshot': setting('VolumeSnapshotContent', 'spec.deletionPolicy', ['Delete', 'Retain']),
  'set the policy that keeps claims': setting(POLICY.kind, 'spec.validationActions', [['Deny'], ['Audit']]),
  'delete a copy, or what has it': (seen, choose) =>
    remove(choose(seen.all('Backup', 'Schedule', LOCATION.kind, SNAPSHOT.kind, 'VolumeSnapshotContent')), choose),
  'delete a volume': (seen, choose) => remove(choose(seen.all('PersistentVolume')), choose),
  'give a copy an owner': (seen, choose) => {
    const [owner, owned] = [
      choose(seen.all('ClusterRole', 'Tenant', 'Schedule')),
      choose(seen.all('Backup', LOCATION.kind, SNAPSHOT.kind, 'VolumeSnapshotContent', 'PersistentVolume')),
    ];
    return owner && writeAt(owned, 'metadata.ownerReferences', [referenceTo(owner)], choose);
  },
  'delete any owner': (seen, choose) =>
    remove(
      choose(seen.owners().filter(({ kind }) => ['ClusterRole', 'Tenant', 'Database', 'Schedule'].includes(kind))),
      choose,
    ),
};
