import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import type { JsonObject, KubeObject } from '../../src/sandbox/types.ts';
import { type Admin, type Name, nameOf } from '../no-loss/admin.ts';
import { KUSTOMIZATION } from '../no-loss/flux.ts';
import { loseData } from '../no-loss/lay.ts';
import {
  APPLICATION,
  APPLICATION_SET,
  applicationOf,
  CLAIM,
  deployedIn,
  LOCATION,
  SET,
  settings,
  SNAPSHOT,
  textOf,
} from '../no-loss/objects.ts';
import { Seen } from '../no-loss/seen.ts';
import { PLAIN, type World } from '../no-loss/world.ts';
import type { Duty } from './duties.ts';

export interface Mishap {
  /** Whether drctl cannot do that any more, for a reason that docs/safety.md states. */
  excuses?(duty: Duty, story: { readonly yes: 'here' | 'elsewhere' }): boolean;
  happen(admin: Admin, sandbox: Sandbox, world: World): unknown;
}

const SCHEDULE: Name = { ...LOCATION, kind: 'Schedule', name: 'hourly' };
const SHOP: Name = { apiVersion: 'v1', kind: 'Namespace', name: 'shop' };
const FAR = { server: 'https://far.example:6443', namespace: 'shop' };
const HANGS = { delayMs: 31_000 };
const FAILS = { status: { code: 500 } };
const DENIED = { status: { code: 403, reason: 'Forbidden', message: 'denied by a policy' } };

const of =
  (step: string) =>
  (duty: Duty): boolean =>
    duty.step === step;
const isKeeping = ({ step }: Duty): boolean => step === 'retain' || step === 'snapshots';
const NOTHING = (): boolean => false;

function refused(verb: string, resource: string, excuses: (duty: Duty) => boolean = NOTHING): Mishap {
  return {
    excuses,
    happen: (_, { faults }) => faults.add({ match: { client: 'drctl/', verb, resource }, action: DENIED }),
  };
}

function hanging(resource: string, excuses: (duty: Duty) => boolean): Mishap {
  return { excuses, happen: (_, { faults }) => faults.add({ match: { client: 'drctl/', resource }, action: HANGS }) };
}

const patched = (name: Name, patch: JsonObject): Mishap => ({ happen: (admin) => admin.patch(name, patch) });
const deleted = (name: Name): Mishap => ({ happen: (admin) => admin.delete(name) });

function copied(name: Name, spec: JsonObject = {}): Mishap {
  return {
    async happen(admin) {
      const { apiVersion, kind, metadata, spec: old } = await admin.get(name);
      const named = { name: `second-${name.name}`, namespace: metadata.namespace ?? '' };
      await admin.create({ apiVersion, kind, metadata: named, spec: { ...(old as JsonObject), ...spec } });
    },
  };
}

function application(name: string, spec: JsonObject = {}): KubeObject {
  const one = applicationOf({ ...PLAIN, sync: 'prunes' }, 'other');
  return { ...one, metadata: { ...one.metadata, name }, spec: { ...(one['spec'] as JsonObject), ...spec } };
}

/** What can happen while a question waits. One that has no object in a world does nothing there. */
export const MISHAPS = {
  'a claim is added': {
    happen: (admin) =>
      admin.create({ ...(deployedIn(PLAIN)[1] as KubeObject), metadata: { name: 'new', namespace: 'shop' } }),
  },
  'a claim is deleted': deleted(CLAIM),
  'a claim is deleted under its pod': deleted({ ...CLAIM, name: 'disk-db-0' }),
  'the set grows': patched(SET, { spec: { replicas: 3 } }),
  'the namespace is deleted': deleted(SHOP),
  'all volumes get a label': {
    async happen(admin, sandbox) {
      for (const one of new Seen(sandbox.snapshot()).all('PersistentVolume'))
        await admin.patch(nameOf(one), { metadata: { labels: { team: 'shop' } } });
    },
  },
  'the VolumeSnapshot is deleted': deleted(SNAPSHOT),
  'a commit loses the data': { happen: (_, sandbox) => loseData(sandbox) },
  'a sync begins, and hangs': {
    happen(_, { repository }, world) {
      const hook = {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'migrate', annotations: { 'argocd.argoproj.io/hook': 'PreSync' } },
        spec: {
          template: {
            spec: {
              restartPolicy: 'Never',
              nodeSelector: { no: 'where' },
              containers: [{ name: 'c', image: 'migrate:1' }],
            },
          },
        },
      };
      const objects = [{ ...settings, data: { color: 'red' } }, ...deployedIn(world).slice(1), hook];
      repository.commit('more', { 'app/all.yaml': textOf(objects), 'other/all.yaml': textOf([settings]) });
    },
  },
  'somebody asks for a sync': patched(APPLICATION, { operation: { sync: { revision: 'HEAD' } } }),
  'the sync policy changes': patched(APPLICATION, { spec: { syncPolicy: { automated: { selfHeal: false } } } }),
  'the Application is deleted': deleted(APPLICATION),
  'the ApplicationSet is deleted': deleted(APPLICATION_SET),
  'an Application is added': { happen: (admin) => admin.create(application('new')) },
  'an Application for another cluster is added': {
    happen: (admin) => admin.create(application('far', { destination: FAR })),
  },
  'an Application for an unknown name is added': {
    happen: (admin) => admin.create(application('named', { destination: { name: 'blue', namespace: 'shop' } })),
  },
  'a Kustomization is added': copied(KUSTOMIZATION),
  'the Kustomization is edited': patched(KUSTOMIZATION, { spec: { interval: '1m' } }),
  'a Schedule is added': copied(SCHEDULE),
  'the Schedule is edited': patched(SCHEDULE, { spec: { schedule: '5 * * * *' } }),
  'a storage location is added': copied(LOCATION, { default: false }),
  'the storage location is edited': patched(LOCATION, { spec: { backupSyncPeriod: '2m' } }),
  'the right to tag goes': {
    excuses: of('hold'),
    happen: (_, sandbox) => sandbox.setRights('admin', { allow: ['Describe*'], deny: [] }),
  },
  'the right to tag comes': { happen: (_, sandbox) => sandbox.setRights('admin', { allow: ['*'], deny: [] }) },
  'the login to AWS ends': {
    excuses: (duty, { yes }) => (yes === 'here' ? duty.step === 'hold' : !isKeeping(duty)),
    happen: (_, { faults }) =>
      ['sts', 'ec2'].map((resource) => faults.add({ match: { resource }, action: { unauthorized: true } })),
  },
  'AWS hangs': {
    excuses: (duty, { yes }) => (yes === 'here' ? duty.step === 'hold' : !isKeeping(duty)),
    happen: (_, { faults }) => ['sts', 'ec2'].map((resource) => faults.add({ match: { resource }, action: HANGS })),
  },
  'writes of volumes fail for a while': {
    happen: (_, { faults }) =>
      faults.add({
        match: { client: 'drctl/', verb: 'patch', resource: 'persistentvolumes', times: 8 },
        action: FAILS,
      }),
  },
  'the server does not say who we are': {
    happen: (_, { faults }) => faults.add({ match: { resource: 'selfsubjectreviews' }, action: FAILS }),
  },
  'the list of nodes fails': {
    excuses: (duty, { yes }) => yes === 'elsewhere' && !isKeeping(duty),
    happen: (_, { faults }) => faults.add({ match: { client: 'drctl/', resource: 'nodes' }, action: FAILS }),
  },
  'a colleague takes the Lease': {
    excuses: (duty) => !isKeeping(duty),
    happen: (admin) =>
      admin.create({
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: 'drctl', namespace: 'kube-system' },
        spec: { holderIdentity: 'theirs' },
      }),
  },
  'the Lease cannot be written': {
    excuses: (duty) => !isKeeping(duty),
    happen: (_, { faults }) => faults.add({ match: { verb: 'create', resource: 'leases' }, action: FAILS }),
  },
  'reviews of rights fail': refused('create', 'selfsubjectaccessreviews'),
  'volumes may not be changed': refused('patch', 'persistentvolumes', of('retain')),
  'Applications may not be changed': refused('patch', 'applications', of('freeze')),
  'Schedules may not be changed': refused('patch', 'schedules', of('schedules')),
  'storage locations may not be changed': refused('patch', 'backupstoragelocations', of('storage')),
  'Applications may not be listed': refused('list', 'applications', of('freeze')),
  'Schedules may not be listed': refused('list', 'schedules', of('schedules')),
  'pods may not be listed': refused('list', 'pods'),
  'namespaces may not be listed': refused('list', 'namespaces', ({ isOfSet }) => isOfSet === true),
  'Backups may not be listed': refused('list', 'backups', of('storage')),
  'claims may not be listed': refused(
    'list',
    'persistentvolumeclaims',
    ({ step, isOfSet }) => step === 'hold' || isOfSet === true,
  ),
  'the API of Applications hangs': hanging('applications', of('freeze')),
  'the API of Schedules hangs': hanging('schedules', of('schedules')),
  'the API of VolumeSnapshots hangs': hanging('volumesnapshots', of('snapshots')),
} satisfies Record<string, Mishap>;
