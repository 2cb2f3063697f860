import type { RunContext } from './run-context.ts';

/** An answer by a flag takes less than this many milliseconds, and needs no second look. */
const A_MOMENT_MS = 1000;

/**
 * Tells later whether a person has taken time for an answer since now. If so, the caller looks again, because the cluster may
 * have changed. An open question of another step does not count, so it holds nothing up.
 */
export function watchForAnswers({ asker, recorder }: Pick<RunContext, 'asker' | 'recorder'>): () => boolean {
  const [asked, answers] = [asker.askedFor, recorder.state.answers.length];
  return () => recorder.state.answers.length > answers && asker.askedFor - asked >= A_MOMENT_MS;
}
