import { isDrctlError } from '../../model/errors.ts';
import { CANNOT_SEE, type KubeReader } from '../../ports/read-world.ts';
import { ARGO_API, type ArgoSurvey } from './survey.ts';

const NAMED = 3;

/**
 * Warns of ApplicationSets beside which the freeze knows no controller: a provider runs it, or they are in another namespace. One without an
 * Application shows nowhere else. Sentences without a last full stop; undefined where there is none, or they cannot be listed.
 */
export async function straySetsText(kube: KubeReader, { sets }: ArgoSurvey): Promise<string | undefined> {
  const all = await kube
    .facts(ARGO_API, 'ApplicationSet', {}, ({ metadata }) => metadata)
    .catch((error: unknown) => {
      if (isDrctlError(error, CANNOT_SEE)) return [];
      throw error;
    });
  const names = all
    .filter(({ namespace }) => namespace !== sets?.namespace)
    .map(({ namespace = '', name }) => `${namespace}/${name}`);
  if (names.length === 0) return undefined;
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  return `ApplicationSet ${names.slice(0, NAMED).join(', ')}${more} may STILL make an Application that deploys here: drctl does not know its controller. Check argocdNamespace, or stop that controller yourself`;
}
