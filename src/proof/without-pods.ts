import { switchesOf } from '../inventory/operators/pausable.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import type { Resource } from './manifests.ts';

/** A resource has no pod. If it is one of `operated` and is switched off, to wait does not help. */
export async function withoutPods(
  { kind, name }: Resource,
  namespace: string,
  operated: readonly KubeObject[],
  kube: KubeReader,
): Promise<Finding> {
  const meant = operated.find((one) => one.kind === kind && one.metadata.name === name);
  const live = meant && (await ifSeen(kube.get({ apiVersion: meant.apiVersion, kind, name, namespace })));
  const switches = live ? switchesOf(live) : [];
  const none = `No pod runs for ${kind} ${namespace}/${name}`;
  const look = `kubectl describe ${kind.toLowerCase()} -n ${namespace} ${name}`;
  if (switches.length > 0)
    return {
      state: 'bad',
      text: `${none}. It has ${switches.join(' and ')}. Find out why before you remove that`,
      look,
    };
  const why = kind.startsWith('Replica') ? 'Can it make any?' : 'Does its operator run? Has somebody paused it?';
  return { state: 'bad', text: `${none}. ${why}`, mayCome: true, look };
}
