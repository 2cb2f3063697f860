import { withVeleroNamespace } from '../actions/velero/commands.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf, numberAt, textAt, textsAt } from '../inventory/fields.ts';
import { counted } from '../model/counted.ts';
import { HOLD_NOTES } from '../model/hold-mark.ts';
import { isJsonObject } from '../model/json.ts';
import { commandLine } from '../model/quote.ts';
import { edit } from './mends.ts';

/** One that fails may be an accident. */
const IN_A_ROW = 3;
const DAY = 86_400_000;

/** Why a Schedule of Velero makes no good backup any more; undefined where nothing shows that. */
export function whyNone(
  schedule: Thing,
  view: ClusterView,
): { readonly text: string; readonly fix: readonly string[] } | undefined {
  const { name, namespace = '', annotations = {} } = schedule.object.metadata;
  // what drctl has paused, it starts again: drctl status
  if (annotations[HOLD_NOTES.field] !== undefined) return undefined;
  if (isPaused(schedule)) {
    const others = view.ofKind('velero.io', 'Schedule').filter((other) => takesOver(other, schedule));
    if (others.some((other) => whyNone(other, view) === undefined)) return undefined;
    const patch = ['--type=merge', '-p', '{"spec":{"paused":false}}'];
    return { text: 'it is paused', fix: edit(schedule, 'patch', patch, 'paused: false') };
  }
  const velero = view
    .ofKind('apps', 'Deployment')
    .find(({ object: { metadata } }) => metadata.name === 'velero' && metadata.namespace === namespace);
  if (velero && numberAt(velero.object, 'spec', 'replicas') === 0)
    return {
      text: 'Velero has no pod',
      fix: startOfVelero(velero, view),
    };
  if (phaseOf(schedule.object) === 'FailedValidation')
    return {
      text: 'Velero calls it not valid',
      fix: [withVeleroNamespace(`see why: velero schedule describe ${name}`, namespace)],
    };
  const closed = closedLocation(schedule, view);
  if (closed !== undefined)
    return {
      text: closed,
      fix: [
        `see the locations: ${commandLine(['kubectl', 'get', '-n', namespace, 'backupstoragelocations.velero.io'])}`,
      ],
    };
  const own = view
    .ofKind('velero.io', 'Backup')
    .filter(({ object }) => object.metadata.labels?.['velero.io/schedule-name'] === name);
  // a schedule starts the next backup while one hangs in Finalizing
  const isOver = ({ object }: Thing): boolean => /^Completed$|Failed|Deleting/.test(phaseOf(object));
  const hung = own
    .toSorted((a, b) => startOf(b).localeCompare(startOf(a)))
    .find((one) => isOver(one) || view.now - Date.parse(startOf(one)) > DAY);
  if (hung && !isOver(hung))
    return {
      text: `its backup of ${startOf(hung).slice(0, 10)} has not ended`,
      fix: [withVeleroNamespace(`see why: velero backup describe ${hung.object.metadata.name} --details`, namespace)],
    };
  const ended = own
    .filter(({ object }) => /^Completed$|Failed/.test(phaseOf(object)))
    .toSorted((a, b) => startOf(b).localeCompare(startOf(a)))
    .slice(0, IN_A_ROW);
  const [last] = ended;
  if (!last || ended.length < IN_A_ROW || ended.some(({ object }) => phaseOf(object) === 'Completed')) return undefined;
  return {
    text: `the last ${IN_A_ROW} ended as ${[...new Set(ended.map(({ object }) => phaseOf(object)))].join(' and ')}`,
    fix: [withVeleroNamespace(`see why: velero backup describe ${last.object.metadata.name} --details`, namespace)],
  };
}

/** A Velero that starts deletes each backup that has expired meanwhile, unless its storage location is read-only (velero pkg/controller/gc_controller.go). */
function startOfVelero(velero: Thing, view: ClusterView): string[] {
  const expired = view
    .ofKind('velero.io', 'Backup')
    .filter(({ object }) => Date.parse(textAt(object, 'status', 'expiration') ?? '') < view.now + DAY);
  if (expired.length === 0) return edit(velero, 'scale', ['--replicas=1'], 'replicas: 1');
  return [
    `do not start Velero yet: it would delete ${counted(expired.length, 'backup')} at once, or within a day. Velero deletes each backup that has expired`,
    'first set accessMode: ReadOnly on their storage location. Then start Velero, and make a backup into another location',
  ];
}

/** Velero refuses a backup to a location that is not there, or is read-only (velero pkg/controller/backup_controller.go). */
function closedLocation({ object }: Thing, view: ClusterView): string | undefined {
  const name = textAt(object, 'spec', 'template', 'storageLocation');
  const locations = view
    .ofKind('velero.io', 'BackupStorageLocation')
    .map((one) => one.object)
    .filter(({ metadata }) => metadata.namespace === object.metadata.namespace);
  const found = locations.find((one) => (name ? one.metadata.name === name : fieldOf(one, 'spec', 'default') === true));
  // without any, they may be hidden from who looks
  if (!found) return name && locations.length > 0 ? `its storage location ${name} is not there` : undefined;
  const isHeld = found.metadata.annotations?.[HOLD_NOTES.field] !== undefined;
  return textAt(found, 'spec', 'accessMode') === 'ReadOnly' && !isHeld
    ? `its storage location ${found.metadata.name} is read-only`
    : undefined;
}

function isPaused({ object }: Thing): boolean {
  return fieldOf(object, 'spec', 'paused') === true;
}

/** Fields of a backup's template that leave nothing out: where it says no more, it holds all of its namespaces. */
const PLAIN = new Set([
  'includedNamespaces',
  'storageLocation',
  'ttl',
  'metadata',
  'hooks',
  'defaultVolumesToFsBackup',
]);

/** Somebody replaced the paused one: the other backs up all that it did. */
function takesOver(other: Thing, paused: Thing): boolean {
  if (isPaused(other) || other.object.metadata.namespace !== paused.object.metadata.namespace) return false;
  const template = fieldOf(other.object, 'spec', 'template');
  if (isJsonObject(template) && !Object.keys(template).every((field) => PLAIN.has(field))) return false;
  const [held, wanted] = [namespacesOf(other), namespacesOf(paused)];
  return held === 'all' || (wanted !== 'all' && wanted.every((name) => held.includes(name)));
}

function namespacesOf({ object }: Thing): readonly string[] | 'all' {
  const names = textsAt(object, 'spec', 'template', 'includedNamespaces');
  return names.length === 0 || names.includes('*') ? 'all' : names;
}

function phaseOf(object: Thing['object']): string {
  return textAt(object, 'status', 'phase') ?? '';
}

function startOf({ object }: Thing): string {
  return textAt(object, 'status', 'startTimestamp') ?? object.metadata.creationTimestamp ?? '';
}
