import { isJsonObject, type JsonObject } from '../model/json.ts';
import { resourceOf } from '../model/kube-kinds.ts';
import { groupOf } from '../model/object-ref.ts';
import { commandLine } from '../model/quote.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { appliedCommits, comparedCommits } from './commits.ts';
import { fieldOf, numberAt } from './fields.ts';
import { FLUX_DEPLOYERS } from './flux.ts';
import { pausableIn } from './operators/pausable.ts';

/** Whether an object of a kind that drctl stops is at work: by each kind's own field. */
export function isActing(object: KubeObject): boolean {
  const owner = pausableIn(object);
  if (owner) return owner.now !== owner.pause.value;
  const spec = (...path: string[]) => fieldOf(object, 'spec', ...path);
  switch (object.kind) {
    case 'Application': {
      const automated = spec('syncPolicy', 'automated');
      return isJsonObject(automated) && automated['enabled'] !== false;
    }
    case 'Schedule':
      return spec('paused') !== true;
    case 'BackupStorageLocation':
      return spec('accessMode') !== 'ReadOnly';
    case 'Deployment':
    case 'StatefulSet':
      return numberAt(object, 'spec', 'replicas') !== 0;
    default:
      return spec('suspend') !== true;
  }
}

/** Of an Application. Without `selfHeal`, Argo CD syncs each commit once. */
export function isAboutToSync(one: KubeObject): boolean {
  const heals = fieldOf(one, 'spec', 'syncPolicy', 'automated', 'selfHeal') === true;
  const isDue = isActing(one) && (heals || comparedCommits(one).join() !== appliedCommits(one).join());
  return isDue || Boolean(fieldOf(one, 'operation'));
}

const STOPPED: Readonly<Record<string, JsonObject>> = {
  Application: { syncPolicy: { automated: null } },
  Schedule: { paused: true },
  BackupStorageLocation: { accessMode: 'ReadOnly' },
};

/** The kubectl command that stops a deployer, or the backups of Velero. Undefined for other kinds. */
export function stopLine({ apiVersion, kind, metadata: { namespace = '', name } }: KubeObject): string | undefined {
  const isFlux = FLUX_DEPLOYERS.some((one) => one.kind === kind);
  const spec = isFlux ? { suspend: true } : STOPPED[kind];
  if (!spec) return undefined;
  const resource = `${resourceOf(kind)}.${groupOf(apiVersion)}`;
  return commandLine([
    'kubectl',
    '-n',
    namespace,
    'patch',
    resource,
    name,
    '--type=merge',
    '-p',
    JSON.stringify({ spec }),
  ]);
}
