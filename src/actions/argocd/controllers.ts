import { runsProgram } from '../../inventory/argocd-programs.ts';
import { numberAt } from '../../inventory/fields.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';
import { operatorOver } from '../applied-again.ts';
import { type Holders, holdersOf } from '../holding.ts';
import { FROZEN, noteOf } from '../../inventory/freeze-note.ts';
import { fluxParentOf } from './parents.ts';

export interface ControllerFacts {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly kind: 'Deployment' | 'StatefulSet';
  readonly replicas: number;
  /** How many there still are. */
  readonly running: number;
  readonly ready: number;
  readonly annotations: Readonly<Record<string, string>>;
  readonly operator?: string | undefined;
  /** The Kustomization or HelmRelease of Flux that deploys it. */
  readonly flux?: string | undefined;
  readonly frozen?: string;
  /** There where it is stopped. */
  readonly holders?: Holders;
}

interface Controllers {
  readonly sets?: ControllerFacts;
  /** Further ApplicationSet controllers that run in the same namespace. */
  readonly moreSets: readonly ControllerFacts[];
  readonly applications?: ControllerFacts;
}

/**
 * The programs of Argo CD that write Applications. Their objects are called after the release that installed them
 * (`argo-cd-argocd-application-controller`); what their names end with is the same in the manifests of the project, in its
 * Helm chart and in its operator. The chart lets people choose another end too: then the program that the pod runs tells.
 */
export async function controllersIn(kube: KubeReader, namespace: string, situation: Situation): Promise<Controllers> {
  const [deployments, statefulSets] = await Promise.all([
    kube.list('apps/v1', 'Deployment', { namespace }),
    kube.list('apps/v1', 'StatefulSet', { namespace }),
  ]);
  const sets = programAmong(deployments, 'applicationset-controller');
  const applications = programAmong([...statefulSets, ...deployments], 'application-controller');
  const others = deployments.filter((one) => one !== sets && runsProgram(one, 'applicationset-controller'));
  return {
    moreSets: others.map((one) => factsOf(one, situation)).filter(({ replicas }) => replicas > 0),
    ...(sets && { sets: factsOf(sets, situation) }),
    ...(applications && { applications: factsOf(applications, situation) }),
  };
}

/** An earlier installation may have left one without replicas. The one that drctl has stopped counts, else the one that runs. */
function programAmong(objects: readonly KubeObject[], end: string): KubeObject | undefined {
  const all = objects.filter((one) => runsProgram(one, end));
  return (
    all.find(({ metadata }) => metadata.annotations?.[FROZEN] !== undefined) ??
    all.find((one) => numberAt(one, 'spec', 'replicas') !== 0) ??
    all[0]
  );
}

function factsOf(object: KubeObject, situation: Situation): ControllerFacts {
  const { name, namespace = '', uid = '', annotations = {} } = object.metadata;
  const frozen = annotations[FROZEN];
  const operator = operatorOver(object);
  return {
    name,
    namespace,
    uid,
    kind: object.kind === 'StatefulSet' ? 'StatefulSet' : 'Deployment',
    replicas: numberAt(object, 'spec', 'replicas') ?? 1,
    running: numberAt(object, 'status', 'replicas') ?? 0,
    ready: numberAt(object, 'status', 'readyReplicas') ?? 0,
    annotations,
    flux: fluxParentOf(object),
    ...(operator !== undefined && { operator }),
    ...(frozen !== undefined && { frozen, holders: holdersOf(annotations, noteOf(frozen).by, situation) }),
  };
}

/** For the end of a wait for the application controller; empty where it has a ready pod. */
export function unreadyText(controller: ControllerFacts | undefined): string {
  if (controller?.ready !== 0) return '';
  return `. No pod of ${controller.name} is ready: kubectl get pods -n ${controller.namespace}`;
}
