import { isTask, RISKS, type Change, type Risk } from '../model/change.ts';
import { counted, pluralOf } from '../model/counted.ts';
import { HOLD_NOTES } from '../model/hold-mark.ts';
import { isJsonObject, type Json, type JsonObject } from '../model/json.ts';
import { labelOf, objectKeyOf, type ObjectRef } from '../model/object-ref.ts';
import { bodyOf } from './bodies.ts';
import { ec2CreateSnapshot } from './ec2-create-snapshot.ts';
import { ec2Detach } from './ec2-detach.ts';
import { fieldDiff, valueAt } from './fields.ts';
import { KINDS } from './index.ts';
import { kubeExec } from './kube-exec.ts';

/** What several Changes come to, as a person says it: `Deletes 8 PersistentVolumeClaims`. */
export interface Deed {
  readonly risk: Risk;
  readonly deletes: boolean;
  readonly text: string;
}

interface Part {
  readonly verb: keyof typeof SENTENCES;
  readonly change: Change;
  /** Stands behind its name: ` (3)`, the members of a set. Of a command, what it is. */
  readonly note: string;
  /** `persistentVolumeReclaimPolicy Delete → Retain`, field by field. */
  readonly fields: readonly string[];
}

/** So many objects are named; more are counted. */
const NAMED = 3;
const NAMED_STOPPED = 12;
/** Of one object. */
const FIELDS = 4;

/** In the order in which a person must know of them; within one, the worst risk first. Tasks are told by themselves. */
const SENTENCES = {
  deletes: (all: readonly Part[]) => [`Deletes ${objectsText(all, NAMED)}`],
  runs: (all: readonly Part[]) => [`Runs ${all.map(({ note }) => note).join(', ')}`],
  restores: (all: readonly Part[]) => [`Velero restores ${all.map(({ note }) => note).join(', ')}`],
  stops: (all: readonly Part[]) => [`Stops (replicas → 0): ${objectsText(all, NAMED_STOPPED)}`],
  detaches: (all: readonly Part[]) => [`Detaches ${objectsText(all, NAMED)}`],
  pauses: (all: readonly Part[]) => [`Pauses the operator of ${objectsText(all, NAMED)}`],
  resumes: (all: readonly Part[]) => [`Lets the operator of ${objectsText(all, NAMED)} go on`],
  switches: (all: readonly Part[]) =>
    [...Map.groupBy(all, ({ fields }) => fields.join(''))].map(
      ([how, alike]) => `Switches auto-sync ${how}: ${objectsText(alike, NAMED)}`,
    ),
  changes: changesTexts,
  creates: (all: readonly Part[]) => [`Creates ${objectsText(eachOnce(all), NAMED)}`],
  takes: (all: readonly Part[]) => [`Takes ${all.length === 1 ? 'a snapshot' : 'snapshots'} of ${objectsText(all, 1)}`],
} as const;

/** One sentence for all that is alike, the worst first. */
export function deedsOf(changes: readonly Change[]): Deed[] {
  const order = Object.keys(SENTENCES);
  const parts = withoutMarks(changes.filter((change) => !isTask(change)).flatMap(partsOf));
  const sorts = Map.groupBy(
    parts,
    ({ verb, change }) => `${RISKS.length - RISKS.indexOf(change.risk)} ${order.indexOf(verb)}`,
  );
  return [...sorts]
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([, sort]) => {
      const [first] = sort;
      return first
        ? SENTENCES[first.verb](sort).map((text) => ({
            risk: first.change.risk,
            deletes: first.verb === 'deletes',
            text,
          }))
        : [];
    });
}

/** Whether Argo CD or Flux may apply a source because of it. drctl cannot read sources, so it promises nothing about that. */
export function letsSync({ object: { apiVersion = '', kind }, before, after }: Change): boolean {
  const isFlux = apiVersion.includes('.fluxcd.io/');
  if (!isFlux && !(apiVersion.startsWith('argoproj.io/') && kind.startsWith('Application'))) return false;
  if (before === null || isJsonObject(valueAt(after, 'operation'))) return true;
  const isStop = isFlux
    ? valueAt(after, 'spec', 'suspend') === true
    : valueAt(after, 'spec', 'syncPolicy', 'automated') === null;
  return isJsonObject(valueAt(after, 'spec')) && !isStop;
}

/** What only notes something on an object that is changed anyway needs no sentence. */
function withoutMarks(parts: readonly Part[]): Part[] {
  const told = new Set(parts.flatMap(({ fields, change }) => (fields.length > 0 ? [labelOf(change.object)] : [])));
  return parts.filter(
    ({ verb, fields, change }) => verb !== 'changes' || fields.length > 0 || !told.has(labelOf(change.object)),
  );
}

function partsOf(change: Change): Part[] {
  const { object, kind, before, after } = change;
  const part = (verb: Part['verb'], note = '', fields: readonly string[] = []): Part => ({
    verb,
    change,
    note,
    fields,
  });
  if (kind === ec2CreateSnapshot.kind) return [part('takes')];
  if (kind === kubeExec.kind || !['cluster', 'argocd', 'aws'].includes(object.endpoint))
    return [part('runs', (KINDS.get(kind)?.describe(change) ?? labelOf(object)).replace(/^run /, ''))];
  if (kind === ec2Detach.kind) return [part('detaches', ` from machine ${bodyOf('ec2/detach', change).instance}`)];
  const turn = turnOfOperator(change);
  if (turn !== undefined) return [part(turn)];
  if (after === null) return [part('deletes')];
  if (before === null) {
    const spec = isJsonObject(after) && isJsonObject(after['spec']) ? after['spec'] : {};
    if (object.kind === 'Restore' && typeof spec['backupName'] === 'string')
      return [part('restores', `${partText(spec)}backup ${spec['backupName']}`)];
    return [part('creates')];
  }
  const fields = fieldDiff(before, after)
    .filter((field) => !isMark(field))
    .map(shortened);
  const how = object.kind === 'Application' && fields.every(isAutoSync) ? autoSyncText(before, after) : undefined;
  if (how !== undefined) return [part('switches', '', [`${how}${prunesText(change)}`])];
  const members = membersOf(before);
  if (members === undefined || members === 0 || membersOf(after) !== 0) return [part('changes', '', fields)];
  const others = fields.filter((field) => !field.startsWith('replicas'));
  return [part('stops', ` (${members})`), ...(others.length > 0 ? [part('changes', '', others)] : [])];
}

function prunesText({ prunes = [] }: Change): string {
  const more = prunes.length > NAMED ? ` and ${prunes.length - NAMED} more` : '';
  return prunes.length === 0 ? '' : `, which may DELETE ${prunes.slice(0, NAMED).join(', ')}${more}`;
}

/** The objects of Velero and Flux get the same note, and their fields speak for themselves. */
function turnOfOperator({ object: { apiVersion = '' }, before, after }: Change): 'pauses' | 'resumes' | undefined {
  const [was, is] = [before, after].map((one) => valueAt(one, 'metadata', 'annotations', HOLD_NOTES.field));
  if (was === undefined || is === undefined || /(?:velero|fluxcd)\.io\//.test(apiVersion)) return undefined;
  return is === null ? 'resumes' : 'pauses';
}

function isAutoSync(field: string): boolean {
  return field.startsWith('syncPolicy.automated');
}

/** `off`, or `on, with prune`. Undefined where it is not switched as a whole, or has settings that these words do not tell. */
function autoSyncText(before: Json, after: Json): string | undefined {
  const [was, is] = [before, after].map((one) => valueAt(one, 'spec', 'syncPolicy', 'automated'));
  if (isJsonObject(was)) return is === null ? 'off' : undefined;
  if (!isJsonObject(is) || Object.keys(is).some((key) => key !== 'prune' && key !== 'selfHeal')) return undefined;
  const more = [...(is['prune'] === true ? ['prune'] : []), ...(is['selfHeal'] === true ? ['self-heal'] : [])];
  return more.length === 0 ? 'on' : `on, with ${more.join(' and ')}`;
}

/** A backup holds more than what is restored of it: `only persistentvolumeclaims with app=zookeeper out of `. */
function partText({ includedResources: kinds, labelSelector }: JsonObject): string {
  const labels = isJsonObject(labelSelector) ? labelSelector['matchLabels'] : undefined;
  const marks = isJsonObject(labels)
    ? Object.entries(labels).map(([key, value]) => `${key}=${JSON.stringify(value).replaceAll('"', '')}`)
    : [];
  if (!Array.isArray(kinds) && marks.length === 0) return '';
  const what = Array.isArray(kinds) ? kinds.join(', ') : 'objects';
  return `only ${what}${marks.length === 0 ? '' : ` with ${marks.join(', ')}`} out of `;
}

/** `spec.replicas`, as written. */
function membersOf(fields: Json): number | undefined {
  const spec = isJsonObject(fields) ? fields['spec'] : undefined;
  const replicas = isJsonObject(spec) ? spec['replicas'] : undefined;
  return typeof replicas === 'number' ? replicas : undefined;
}

/** What drctl and others note on an object is no field that a reader compares. */
function isMark(field: string): boolean {
  return field.startsWith('metadata.annotations') || field.startsWith('metadata.uid');
}

/** `spec.persistentVolumeReclaimPolicy: Delete → Retain` without where it stands. */
function shortened(field: string): string {
  const at = field.indexOf(': ');
  return `${field.slice(0, at).replace(/^(?:spec|metadata)\./, '')} ${field.slice(at + 2)}`;
}

/** What is changed alike is one sentence; else the first objects have one each. */
function changesTexts(all: readonly Part[]): string[] {
  const isOfClaimRef = ({ fields }: Part): boolean => fields[0]?.startsWith('claimRef.') === true;
  const alike = [...Map.groupBy(all, ({ change, fields }) => `${change.object.kind} ${fields.join(', ')}`).values()];
  // nobody compares uids by eye
  if (alike.length > NAMED || all.every(isOfClaimRef)) {
    const names = [...new Set(all.flatMap(({ fields }) => fields.map((field) => field.split(/[ .]/, 1)[0] ?? '')))];
    return [`Changes ${objectsText(eachOnce(all), NAMED)}${names.length === 0 ? '' : ` (${listedFields(names)})`}`];
  }
  if (all.some(isOfClaimRef)) return [...Map.groupBy(all, isOfClaimRef).values()].flatMap(changesTexts);
  return alike.map((sort) => {
    const fields = sort[0]?.fields ?? [];
    return `Changes ${objectsText(sort, NAMED)}${fields.length === 0 ? '' : `: ${listedFields(fields)}`}`;
  });
}

/** Two steps may plan to create the same object. The later one finds it there. A new disk has no name yet. */
function eachOnce(all: readonly Part[]): Part[] {
  const keyOf = ({ change }: Part): unknown => (change.object.endpoint === 'aws' ? change : objectKeyOf(change.object));
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}

function listedFields(fields: readonly string[]): string {
  const more = fields.length - FIELDS;
  return more > 0 ? `${fields.slice(0, FIELDS).join(', ')} and ${more} more` : fields.join(', ');
}

/** `2 PersistentVolumeClaims data-0, data-1; 9 Secrets`. The namespace is named if there are several. */
function objectsText(all: readonly Part[], named: number): string {
  const isOnePlace = new Set(all.map(({ change }) => change.object.namespace)).size === 1;
  const nameOf = ({ namespace, name }: ObjectRef): string =>
    isOnePlace || namespace === undefined ? name : `${namespace}/${name}`;
  return [...Map.groupBy(all, ({ change }) => change.object.kind)]
    .map(([kind, sort]) => {
      const names = sort.map(({ change, note }) => `${nameOf(change.object)}${note}`);
      if (names.length > named) return counted(names.length, kind);
      return `${names.length === 1 ? kind : pluralOf(kind)} ${names.join(', ')}`;
    })
    .join('; ');
}
