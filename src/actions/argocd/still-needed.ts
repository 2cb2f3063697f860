import { type ArgoSurvey, withParents } from './survey.ts';

export interface Narrowed {
  readonly survey: ArgoSurvey;
  /** Says what was left out, and why. */
  readonly mind?: string;
}

/**
 * An unfreeze of some Applications leaves those above them, and the ApplicationSet controller, stopped while these also make a frozen
 * Application that is not meant. Running again, they would give that one its auto-sync back (fact 18). One that the step has `named` is meant,
 * with all that follows.
 */
export function withoutStillNeeded(survey: ArgoSurvey, named: readonly string[] = []): Narrowed {
  const { applications, all, keepers, sets, ...rest } = survey;
  const meant = new Set(applications.map(({ name }) => name));
  const others = all.filter(({ name, holders }) => holders?.ours === true && !meant.has(name));
  const needsSets = sets?.frozen !== undefined && others.some(({ set }) => set !== undefined);
  const needed = new Set([...withParents(others, all).map(({ name }) => name), ...(needsSets ? keepers : [])]);
  for (const name of named) needed.delete(name);
  const left = [
    ...applications
      .filter(({ name, frozen }) => needed.has(name) && frozen !== undefined)
      .map(({ name }) => `Application ${name}`),
    ...(needsSets ? [sets.name] : []),
  ];
  if (left.length === 0) return { survey };
  const more = others.length > 1 ? ` and ${others.length - 1} more` : '';
  return {
    survey: {
      ...rest,
      all,
      keepers,
      applications: applications.filter(({ name }) => !needed.has(name)),
      ...(sets && !needsSets && { sets }),
    },
    mind: `Still off: ${left.join(', ')}. This keeps sync off for Application ${others[0]?.name ?? ''}${more}`,
  };
}
