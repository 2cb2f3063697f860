import { isJsonObject } from '../../model/json.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';
import { besideWhich } from '../cluster/cluster-lease.ts';

/**
 * What a person must know before a run from an archive goes on: its lines are only what the archive says. A person who answers
 * takes over what was left out there, so it is named. Empty for a run of this place.
 */
export function carriedNote(state: RunState): string {
  const { opened, carriedTo } = state;
  if (carriedTo === 0 || !opened) return '';
  const { account, host } = opened.driver;
  const ended = Object.values(state.steps).filter(hasEnded);
  const { alongside } = besideWhich(state);
  return [
    ` This run came from an archive, begun by ${account} on ${host}. Nothing that was approved there counts here.`,
    ...(ended.length === 0
      ? []
      : [`These steps ended there: ${ended.map(({ id, end = '' }) => `${id} (${end})`).join(', ')}.`]),
    ...Object.entries(skippedBefore(state)).map(([step, because]) => `${step} stays left out: ${because}.`),
    ...Object.entries(state.choices).map(([step, answer]) => `At ${step}, "${answer}" was chosen there.`),
    ...Object.entries(opened.choices ?? {}).map(([claim, volume]) => `${volume} was chosen there for ${claim}.`),
    ...(opened.backup === undefined ? [] : [`Backup ${opened.backup} was chosen there.`]),
    ...(opened.lostClusters ?? []).map((name) => `This cluster takes the place of ${name}, as was said there.`),
    ...(alongside ? [`It runs beside run ${alongside.run}.`] : []),
  ].join(' ');
}

/** What was left out when the run began stays out: nobody has said otherwise since. */
export function skippedBefore({ opened }: Pick<RunState, 'opened'>): Record<string, string> {
  const skip = isJsonObject(opened?.options) ? opened.options['skip'] : undefined;
  if (!isJsonObject(skip)) return {};
  return Object.fromEntries(Object.entries(skip).filter((one): one is [string, string] => typeof one[1] === 'string'));
}
