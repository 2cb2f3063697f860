import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { counted } from '../../model/counted.ts';
import { untriedText } from '../../inventory/operators/index.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { type JsonObject, merged } from '../../model/json.ts';
import type { Evidence } from '../../model/question.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { applyObject, createObject } from '../../changes/index.ts';
import { kubeApply as applyKind } from '../../changes/kube-apply.ts';
import { kubeCreate as createKind } from '../../changes/kube-create.ts';
import { mindOf } from '../minds.ts';
import { orRefusal } from '../refusal.ts';
import { onEitherCluster } from '../scopes.ts';
import { applyInput, type ApplyInput } from './apply-input.ts';
import { observeApply, type ApplySeen, type Wanted } from './apply-observe.ts';
import { blocked, createLine, IMMUTABLE, isFixedInClass, isOfOthers, misfits, refusals } from './apply-refusals.ts';
import { INVALID, invalidText } from './apply-trial.ts';
import { besides, holds, partOf, sameForServer } from './compare.ts';
import { forgottenText } from './empty-claims.ts';
import { placeholderText } from './placeholders.ts';
import { keptText } from './kept-claims.ts';
import { tierOf } from './order.ts';
import { againstUndo, askAbout, type Reach, reachOfPatch, reachOfShared } from './shared-deployers.ts';
import { type SharedWrite, sharedWriteOf } from './shared-parts.ts';

type Seen = ApplySeen & { readonly shared: readonly SharedWrite[]; readonly invalid: string | undefined };

/** A directory of manifests, stripped of its former life, in an order in which each finds what it needs. Never deletes. */
export const kubeApply = defineAction<ReadWorld, ApplyInput, Seen>({
  name: 'kube/apply',
  summary: 'Bring back the objects of a directory of manifests',
  kind: 'converge',
  input: applyInput,
  touches: ({ namespace }) =>
    onEitherCluster({
      verbs: ['create', 'patch'],
      kinds: ['*'],
      worst: 'disruptive',
      ...(namespace !== undefined && { namespaces: [namespace] }),
    }),
  manifests: ({ path }) => [path],
  observe,
  plan,
  againstUndo,
});

async function observe(
  given: ApplyInput,
  world: ReadWorld,
  situation: Situation,
  only?: readonly string[],
): Promise<Seen> {
  const seen = await observeApply(given, world, situation, only);
  const kube = world.kube(situation.endpoint);
  const open = seen.wanted.filter((one) => isOpen(one, given));
  const shared = await pLimit(8).map(open, async (one) => one.live && sharedWriteOf(one.live, storedOf(one), kube));
  // a step that names its namespace asks for no right in another one
  const mayTry = !only && given.namespace === undefined;
  const waiting = open.filter(({ object, served }) => {
    const home = seen.namespaces[object.metadata.namespace ?? ''];
    return mayTry && served && home !== undefined && (!home.exists || home.terminating);
  });
  return { ...seen, shared: shared.filter((one) => one !== undefined), invalid: await invalidText(waiting, kube) };
}

function plan(given: ApplyInput, seen: Seen, situation: Situation): Planned {
  const open = seen.wanted.filter((one) => isOpen(one, given)).toSorted(byTier);
  const tried = open.map((one) => ({ one, change: orRefusal(() => changeOf(one, given, situation)) }));
  const refused = [
    ...refusals(given, seen, situation),
    ...tried.flatMap(({ one, change }) =>
      'refusal' in change ? [{ key: one.key, text: change.refusal, file: one.file, ...classNext(one) }] : [],
    ),
  ];
  // no earlier step ends these, unless it makes the object anew
  const [never] = [
    ...tried.flatMap(({ change }) => ('refusal' in change ? change.refusal : [])),
    ...refused.flatMap(({ key, text }) =>
      IMMUTABLE.test(text) || isFixedInClass(key.split('/')[0], text)
        ? `${key} differs in a field that cannot be changed`
        : [],
    ),
    ...refused.flatMap((one) =>
      'guard' in one && one.guard?.name === 'conflict'
        ? `${one.key} differs in a field that somebody else has set`
        : [],
    ),
    ...open.flatMap(({ key, live, dryRun }) =>
      !live && dryRun && 'status' in dryRun && INVALID.has(dryRun.status) ? `the API server calls ${key} invalid` : [],
    ),
  ];
  const homeless = seen.homeless ?? otherHomeless(seen, situation);
  if (refused.length > 0)
    return {
      ...blocked(refused),
      ...((seen.twice.length > 0 ||
        isOfOthers(given, seen, situation.about) ||
        seen.wanted.some((one) => misfits(one, given).length > 0)) && {
        lasting: true as const,
      }),
      ...mindOf(
        never ? `The run may stop at a manifest: ${never}` : seen.invalid,
        forgottenText(seen.wouldBeEmpty, situation),
        placeholderText(open),
        homeless &&
          `Namespace ${homeless} does not exist, and no manifest of ${given.path} makes it. Add one, or create it first: ${createLine(homeless)}`,
      ),
      foreseen: open.map((one) => foreseenOf(one, given, situation)),
    };
  const stop =
    seen.byDisks?.effect === 'blocked'
      ? seen.byDisks
      : askAbout(
          [...open.map((one) => reachOf(one, situation)), ...seen.shared.map((one) => reachOfShared(one, situation))],
          situation,
        );
  if (stop) return { ...stop, foreseen: open.map((one) => foreseenOf(one, given, situation)) };
  const isPart = [given.exclude ?? [], given.only ?? []].flat().length > 0;
  const [all, are] = seen.wanted.length === 1 ? ['the one object', 'is'] : [`all ${seen.wanted.length} objects`, 'are'];
  if (open.length === 0)
    return {
      effect: 'satisfied',
      because: `${all} ${isPart ? 'that this step takes from' : 'of'} ${given.path} ${are} there${hooksText(seen)}`,
      ...notesOf(seen, []),
    };
  const missing = open.filter(({ live }) => !live).length;
  return {
    effect: 'changes',
    ...notesOf(seen, open),
    ...(missing > 0 && {
      wrong: isPart
        ? `${missing} or more objects of the manifests are missing`
        : `${counted(missing, 'object')} of the manifests ${missing === 1 ? 'is' : 'are'} missing`,
    }),
    items: tried.flatMap(({ one, change }) => ('made' in change ? [itemOf(one, change.made, open, seen)] : [])),
    because: `${open.length} of ${seen.wanted.length} objects are missing or differ${hooksText(seen)}`,
    evidence: evidenceOf(seen, given),
  };
}

/** By those parts of the manifest that would change what is there. */
function reachOf(one: Wanted, situation: Situation): Reach | undefined {
  const { live, object } = one;
  if (!live) return undefined;
  const { spec: _, ...besideSpec } = object;
  const isSame = isDeepStrictEqual(live['spec'], storedOf(one)['spec']);
  return reachOfPatch(live, (isSame ? besideSpec : object) as unknown as JsonObject, situation);
}

function storedOf({ object, dryRun }: Wanted): KubeObject {
  return dryRun && 'object' in dryRun ? dryRun.object : object;
}

/** An earlier step may bring back the namespace that the run is about. Earlier steps seldom make a second namespace. */
function otherHomeless({ namespaces, described }: ApplySeen, { about }: Situation): string | undefined {
  const missing = Object.entries(namespaces).flatMap(([name, { exists }]) => (exists ? [] : name));
  return about === undefined ? undefined : missing.find((name) => name !== about && !described.includes(name));
}

/** Most classes have policy Delete, and the disks of a lost cluster need theirs. */
function classNext({ object, file }: Wanted): { readonly next?: readonly string[] } {
  if (object.kind !== 'StorageClass') return {};
  return {
    next: [
      `write "reclaimPolicy: Retain" into it, in ${file}. Then resume with --accept-definition and --because`,
      'or make only this class yourself, with kubectl, and resume',
    ],
  };
}

/** What was left out of the manifests, and which operator nobody has tried. */
function notesOf(seen: Seen, open: readonly Wanted[]): { readonly mind?: string } {
  const { finished, installers, restores, backups, wanted, unmet } = seen;
  const held = wanted.flatMap(({ key, isHeld }) => (isHeld ? [key] : []));
  const texts = [
    ...(open.length > 0 ? terminatingTexts(seen) : []),
    held.length > 0
      ? `Not applied, because drctl had switched ${held.length === 1 ? 'it' : 'them'} off: ${held.join(', ')}. After the recovery, drctl status says how to switch ${held.length === 1 ? 'it' : 'them'} on`
      : undefined,
    // what is there with another value, and stays so, was filled in
    placeholderText(wanted.filter((one) => open.includes(one) || !one.live || holds(one.live, one.object))),
    ...(open.length > 0 ? [seen.invalid, unmet, seen.late] : []),
    untriedText(open.map(({ object }) => object)),
    open.length === 0 && finished.length > 0
      ? `drctl did not make these again, because they were carried out before: ${finished.join(', ')}`
      : undefined,
    installers.length > 0
      ? `drctl does not start ${installers.join(', ')}: a hook for the first install may write over the claim that it mounts. If you need it, apply it yourself`
      : undefined,
    backups.length > 0
      ? `drctl does not make ${backups.join(', ')} of the manifests: a new backup could hide an old one of the same name. To take a backup, use a step with velero/backup`
      : undefined,
    restores.length > 0
      ? `drctl does not make ${restores.join(', ')} of the manifests: Velero could write an old backup over the data. To restore from a backup, use a step with velero/restore`
      : undefined,
    ...wanted.flatMap(keptText),
  ].filter((text) => text !== undefined);
  return texts.length === 0 ? {} : { mind: texts.join('. ') };
}

/** A finalizer whose operator has gone too keeps a namespace for ever (fact 14). */
function terminatingTexts({ namespaces }: ApplySeen): string[] {
  return Object.entries(namespaces)
    .filter(([, { terminating }]) => terminating)
    .map(
      ([name, { heldBy }]) =>
        `Namespace ${name} is still being deleted, and the run waits until it is gone${heldBy && ` (${heldBy})`}. If it stays, start the operator of the finalizer that holds it. If that is gone for good, keep all volumes first, then take the finalizer off its object`,
    );
}

function hooksText({ hooks, finished }: ApplySeen): string {
  const left = [...hooks, ...finished];
  return left.length === 0
    ? ''
    : `; left out, as they are for another moment or were carried out already: ${left.join(', ')}`;
}

/** No more of it than its permissions follow from: what it would write is not planned. */
function foreseenOf({ object, live }: Wanted, given: ApplyInput, { endpoint }: Situation): Change {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace } = metadata;
  return {
    kind: (given.mode === 'create' ? createKind : applyKind).kind,
    object: { endpoint, apiVersion, kind, name, ...(namespace !== undefined && { namespace }) },
    before: live ? {} : null,
    after: null,
    risk: 'safe',
    body: {},
  };
}

function isOpen({ live, dryRun }: Wanted, { mode }: ApplyInput): boolean {
  if (!live) return true;
  if (mode === 'create' || !dryRun) return false;
  return !('object' in dryRun) || !sameForServer(live, dryRun.object);
}

function byTier(a: Wanted, b: Wanted): number {
  return tierOf(a.object.kind) - tierOf(b.object.kind);
}

function itemOf(one: Wanted, change: Change, open: readonly Wanted[], seen: ApplySeen): Item {
  const tier = tierOf(one.object.kind);
  const before = open.filter(({ object }) => tierOf(object.kind) < tier).map(({ object }) => tierOf(object.kind));
  const after = open.filter(({ object }) => tierOf(object.kind) === Math.max(...before)).map(({ key }) => key);
  const wait = waitFor(one, seen);
  return {
    key: one.key,
    changes: [change],
    ready: wait === undefined ? 1 : 0,
    because: wait ?? (one.live ? `${one.key} differs from ${one.file}` : `${one.key} is missing`),
    ...(after.length > 0 && { after }),
  };
}

/** Waits until a Terminating namespace is gone. Nothing can be created in it, and its finalizers are not removed (fact 14). */
function waitFor(
  { object, served, key, leaving, finalizers = [] }: Wanted,
  { namespaces }: ApplySeen,
): string | undefined {
  const name = object.kind === 'Namespace' ? object.metadata.name : object.metadata.namespace;
  const state = name === undefined ? undefined : namespaces[name];
  if (state?.terminating)
    return `${key} waits for the old namespace ${name ?? ''} to be gone${state.heldBy === '' ? '' : `: ${state.heldBy}`}`;
  if (leaving) return `${key} waits for the old one to be gone${finalizerText(finalizers)}`;
  return served ? undefined : `${key} waits for the API to serve ${object.kind}`;
}

function finalizerText(finalizers: readonly string[]): string {
  return finalizers.length === 0
    ? ''
    : `. The finalizer ${finalizers.join(', ')} holds it. If its operator starts again, that finishes the deletion, and may delete claims: keep all volumes first`;
}

function changeOf({ object, live, dryRun, force }: Wanted, given: ApplyInput, { endpoint }: Situation): Change {
  if (given.mode === 'create') return createObject({ endpoint, manifest: object, because: 'missing' });
  const uid = live?.metadata.uid;
  const more = live && dryRun && 'object' in dryRun ? besides(live, dryRun.object, object) : undefined;
  return applyObject({
    endpoint,
    manifest: object,
    force: force ?? given.force,
    before: live ? merged(partOf(live, object), more?.before) : null,
    after: merged(object as unknown as JsonObject, more?.after),
    risk: live ? 'disruptive' : 'safe',
    because: live ? 'differs' : 'missing',
    ...(uid !== undefined && { uid }),
  });
}

function evidenceOf({ wanted, namespaces }: ApplySeen, given: ApplyInput): Evidence[] {
  // What is there already is not what anybody decides on.
  const open = wanted.filter((one) => isOpen(one, given));
  const rows = open.map((one) => {
    const { namespace } = one.object.metadata;
    const later = namespace !== undefined && namespaces[namespace]?.exists !== true;
    return [
      one.key,
      later ? 'not tried: its namespace comes first' : one.dryRun ? 'permission and schema only' : '-',
      one.file,
    ];
  });
  const states = open.map(({ key, live }) => [key, live ? 'differs' : 'missing']);
  return [
    { title: 'Objects', columns: ['object', 'state'], rows: states },
    { title: 'How each was tried, and the file that it is from', columns: ['object', 'dry run', 'file'], rows },
  ];
}
