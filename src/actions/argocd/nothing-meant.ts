import type { Planned, Situation } from '../../model/action.ts';
import { strangersLeft } from '../elsewhere.ts';
import { IF_ARGOCD_IS_GONE, SEE_APPLICATIONS } from '../next.ts';
import { movedTo } from '../../inventory/freeze-note.ts';
import { allGone } from './order-of-deletions.ts';
import { parentsLeft, setsLeft } from './shared.ts';
import type { ArgoSurvey } from './survey.ts';

/** For a freeze that selects no Application. An Argo CD that runs and has no Application at all deploys nothing; any other answer may be a look at the wrong place. */
export function nothingMeant(
  { all: everything, argocdNamespace }: { readonly all?: boolean | undefined; readonly argocdNamespace: string },
  survey: ArgoSurvey,
  elsewhere: readonly string[],
  situation: Situation,
): Planned {
  const { all, controllerRuns } = survey;
  const makers = [setsLeft(survey), parentsLeft(survey)].flatMap((text) => (text === undefined ? [] : `. ${text}`));
  if (everything && all.length === 0 && controllerRuns)
    return {
      effect: 'satisfied',
      because: `Argo CD in namespace ${argocdNamespace} has no Application`,
      ...strangersLeft(elsewhere),
    };
  const gone = allGone(all, situation);
  if (gone) return gone;
  const [moved] = all.flatMap(({ name, holders, frozen, to }) => {
    const cluster = holders?.ours === true ? movedTo(frozen, to) : undefined;
    return cluster === undefined ? [] : `somebody has pointed Application ${name} at cluster ${cluster}`;
  });
  if (moved !== undefined)
    return { effect: 'satisfied', because: `this step selects no Application any more: ${moved}${makers.join('')}` };
  const none = `namespace ${argocdNamespace} has no Application, and no application controller runs there: is Argo CD in another one?`;
  return {
    effect: 'blocked',
    because:
      all.length === 0
        ? none
        : `this step selects no Application, of ${all.length} in all: nothing would be stopped${makers.join('')}`,
    next: [SEE_APPLICATIONS, ...(all.length === 0 ? [IF_ARGOCD_IS_GONE] : [])],
  };
}
