import { ifSeen } from '../../inventory/unless-forbidden.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeReader } from '../../ports/read-world.ts';
import { controllersIn } from './controllers.ts';
import { ARGO_API, type ArgoSurvey } from './survey.ts';

const NAMED = 3;

/**
 * Warns of ApplicationSets whose controller the freeze may not have stopped: a provider runs it, or they are in another namespace. One without an
 * Application shows nowhere else. Sentences without a last full stop; undefined where there is none.
 */
export async function straySetsText(
  kube: KubeReader,
  { sets }: Pick<ArgoSurvey, 'sets'>,
  situation: Situation,
): Promise<string | undefined> {
  if ((await kube.resource(ARGO_API, 'ApplicationSet')) === undefined) return undefined;
  const all = await ifSeen(kube.facts(ARGO_API, 'ApplicationSet', {}, ({ metadata }) => metadata));
  if (!all)
    return 'drctl could not list the ApplicationSets of all namespaces. One may still make an Application that deploys here';
  const places = Map.groupBy(
    all.filter(({ namespace }) => namespace !== sets?.namespace),
    ({ namespace = '' }) => namespace,
  );
  const found = [...places].map(async ([namespace, own]) => {
    const isStopped = (await ifSeen(controllersIn(kube, namespace, situation)))?.sets?.replicas === 0;
    return isStopped ? [] : own.map(({ name }) => `${namespace}/${name}`);
  });
  const names = (await Promise.all(found)).flat();
  if (names.length === 0) return undefined;
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  return `ApplicationSet ${names.slice(0, NAMED).join(', ')}${more} may STILL make an Application that deploys here: drctl has seen no stopped controller in its namespace. Check argocdNamespace, or stop its controller yourself`;
}
