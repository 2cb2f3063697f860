import { numberAt } from '../../inventory/fields.ts';
import type { Guard, Planned, Situation } from '../../model/action.ts';
import { RIGHTS_COMMAND } from '../../model/errors.ts';
import { alongsideFlags } from '../../model/alongside.ts';
import { isJsonObject } from '../../model/json.ts';
import { commandLine } from '../../model/quote.ts';
import { NOT_BASE64, NOT_TEXT } from '../../model/unfit-secret.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { addStepLine } from '../next.ts';
import type { ApplyInput } from './apply-input.ts';
import { conflictGuard, type ApplySeen, type Wanted } from './apply-observe.ts';
import { type EmptyClaim, emptyGuard } from './empty-claims.ts';
import { unmatchedText } from './hooks.ts';

interface Refusal {
  readonly key: string;
  readonly text: string;
  /** Absent: it lies in no file. */
  readonly file?: string;
  readonly next?: readonly string[];
  /** A person may say that the manifest is right. */
  readonly guard?: Guard;
}

type Found = Pick<Refusal, 'text' | 'next' | 'guard'>;
type Refused = Extract<NonNullable<Wanted['dryRun']>, { readonly refused: string }>;

/** Everything that forbids it. */
export function refusals(given: ApplyInput, seen: ApplySeen, situation: Situation): Refusal[] {
  const { about } = situation;
  const rows = seen.wanted.flatMap((one) =>
    findings(one, given, seen).map((found): Refusal => ({ key: one.key, file: one.file, ...found })),
  );
  if (seen.homeless !== undefined && rows.length === 0)
    rows.push({ key: `Namespace/${seen.homeless}`, ...withoutNamespace(seen.homeless) });
  const empty = seen.wouldBeEmpty.map((one) => emptyRefusal(one, given, situation));
  const unready = seen.unready.map(({ database, because, next }) => ({
    key: database,
    text: `${database} is not made yet: ${because}`,
    next,
  }));
  const unmatched = seen.unmatched.map((one) => ({
    key: one,
    text: unmatchedText(one, given.path, [...seen.hooks, ...seen.installers]),
    next: ['mend "only" in the step'],
  }));
  const twice = seen.twice.map(({ key, files }) => ({
    key,
    text: `${key} is defined in ${files.join(' and in ')}, and differs`,
    next: ['name the directory that is applied, or leave one of them out of it'],
  }));
  const others = !isOfOthers(given, seen, about)
    ? []
    : [
        {
          key: given.path,
          text: `no manifest of ${given.path} is for namespace ${about ?? ''}: they are for ${seen.places.join(', ')}`,
          next: ['name the directory of that namespace; if this one is right, say "namespace" in the step'],
        },
      ];
  return [...others, ...unmatched, ...twice, ...rows, ...empty, ...unready, ...(empty.length > 0 ? [] : seen.freed)];
}

export function blocked(refused: readonly Refusal[]): Extract<Planned, { effect: 'blocked' }> {
  const [first] = refused;
  const more = refused.length > 1 ? ` (and ${refused.length - 1} more)` : '';
  const guards = refused.flatMap(({ guard }) => guard ?? []);
  const next = first?.next ?? [`mend that in ${first?.file ?? 'the file'}, or take the object out of the manifests`];
  return {
    effect: 'blocked',
    because: `${first?.text ?? ''}${more}`,
    next,
    ...(guards.length === refused.length && { guards }),
    evidence: [
      {
        title: 'What blocks it',
        columns: ['object', 'finding', 'file'],
        rows: refused.map(({ key, text, file = '-' }) => [key, text, file]),
      },
    ],
  };
}

/** The API tells of a conflict first. To force that would only lead to its second refusal. */
export const IMMUTABLE =
  /updates to statefulset spec for fields other than|\.spec\.(?:volumeClaimTemplates|serviceName|podManagementPolicy)/;

/** The same for a StorageClass: only its metadata, `allowVolumeExpansion`, `allowedTopologies` and `mountOptions` can be changed. */
export function isFixedInClass(kind: string | undefined, refused: string): boolean {
  const fixed =
    /updates to \w+ are forbidden|field is immutable|[ -]\.(?:provisioner|parameters|reclaimPolicy|volumeBindingMode)\b/;
  return kind === 'StorageClass' && fixed.test(refused);
}

/** The file and the object may each be valid, and not fit together. A policy that refuses the file would refuse a new object too. */
const CLASH = /field is immutable|may not specify more than|may not be specified when/;

/** Somebody else has set a field since: whether the file is right, or they are, a person knows. */
function conflictNext({ object, live }: Wanted, dryRun: Refused): string | string[] | undefined {
  const { name, namespace = '' } = object.metadata;
  if (object.kind === 'StatefulSet' && IMMUTABLE.test(dryRun.refused))
    return `correct the file; or, if it is right, first run protect-data, since Argo CD may DELETE claims that have no set. Then let the set be made anew while its pods run on: ${commandLine(['kubectl', '-n', namespace, 'delete', 'statefulset', name, '--cascade=orphan'])}`;
  if (dryRun.status === 403 && / cannot \w+ resource /.test(dryRun.refused))
    return `ask for the rights that this prints: ${RIGHTS_COMMAND}`;
  if (dryRun.status === 403 && dryRun.refused.includes('attempting to grant RBAC permissions'))
    return `the file may be right: Kubernetes lets you grant only rights that you have. Ask an administrator to apply this ${object.kind}, or to give you those rights. Then resume`;
  if (isFixedInClass(object.kind, dryRun.refused))
    return `a class cannot be changed, and old disks get their filesystem from it. If the file has the old class, and the fsType differs, give it another name, also in the claims. Otherwise take it out of the manifests. Compare: ${commandLine(['kubectl', 'get', 'storageclass', name, '-o', 'yaml'])}`;
  if (live && CLASH.test(dryRun.refused) && ['Deployment', 'DaemonSet'].includes(object.kind)) {
    const kubectl = (verb: string, ...more: string[]) =>
      commandLine(['kubectl', '-n', namespace, verb, object.kind.toLowerCase(), name, ...more]);
    return [
      `the API merges the file with the object in the cluster. Compare the two, and correct the file if it is wrong: ${kubectl('get', '-o', 'yaml')}`,
      `if the file is right, have the object made anew. Its pods stop: ${kubectl('delete')}`,
    ];
  }
  if (dryRun.status !== 409) return undefined;
  const replicas = numberAt(object, 'spec', 'replicas') ?? 1;
  if (!dryRun.refused.includes('.spec.replicas')) return 'if the cluster is right: correct the file';
  // fewer members may delete claims with their data
  const now = numberAt(live, 'spec', 'replicas') ?? 0;
  return replicas >= now
    ? `if the file is right: ${commandLine(['kubectl', '-n', namespace, 'scale', `${object.kind.toLowerCase()}/${name}`, `--replicas=${replicas}`])}`
    : `it runs ${now} members, and the file says ${replicas}: correct the file, or take the object out of the manifests`;
}

/** What the API said against it, and what a person can do or decide about that. */
function refusedByApi(one: Wanted, dryRun: Refused): Found {
  const next = conflictNext(one, dryRun);
  const isTaken =
    dryRun.status === 409 &&
    !dryRun.refused.includes('.spec.replicas') &&
    !IMMUTABLE.test(dryRun.refused) &&
    !isFixedInClass(one.object.kind, dryRun.refused);
  return {
    text: `the API refuses ${one.key} (${dryRun.status}): ${dryRun.refused}`,
    ...(next !== undefined && { next: [next].flat() }),
    ...(isTaken && { guard: conflictGuard(one.key, dryRun.refused) }),
  };
}

function emptyRefusal(one: EmptyClaim, { path }: ApplyInput, { about, run }: Situation): Refusal {
  const { claim, volume, set, isFree, isOutside } = one;
  const [namespace = ''] = claim.split('/');
  const guard = emptyGuard(one);
  const first = !isOutside ? 'pv/rebind' : volume.startsWith('snap-') ? 'ebs/restore' : 'pv/rebuild';
  const left = isOutside ? `${volume} is left of it` : `${volume} waits for it`;
  return {
    key: set,
    ...(guard && { guard }),
    text: `${set} would start on new, empty volumes: ${claim} is not there, but ${left}; ${first} comes first`,
    next: [
      ...(isFree ? [`if ${volume} is right for it: --choose ${claim}=${volume}`] : []),
      ...(about === undefined
        ? [`if the parameters of this run lack namespace ${namespace}, abort it, and start again with that`]
        : []),
      about === undefined || namespace === about
        ? addStepLine(first, `namespace: ${namespace}, manifests: ${JSON.stringify(path)}`, 'asks')
        : `bring back namespace ${namespace} first: the same run with --param namespace=${namespace}${run === undefined ? '' : ` ${alongsideFlags(run)}`}`,
    ],
  };
}

/** The run is about one namespace, and each manifest for another: a slip in the path would change what is well. */
export function isOfOthers({ namespace }: ApplyInput, { places }: ApplySeen, about: string | undefined): boolean {
  return about !== undefined && namespace === undefined && places.length > 0 && !places.includes(about);
}

/** What is wrong with a manifest for this step, whatever the cluster is like. */
export function misfits({ object, namespaced, key }: Wanted, given: ApplyInput): string[] {
  const { kind, metadata } = object;
  const found: string[] = [];
  if ((kind === 'PersistentVolume' || kind === 'PersistentVolumeClaim') && !given.allow.includes(kind))
    found.push(`${key} holds data: leave it to pv/rebind ("exclude: [${kind}]"), or name the kind in "allow"`);
  if (namespaced && metadata.namespace === undefined)
    found.push(`${key} names no namespace, and neither does the step: give it metadata.namespace`);
  if (given.namespace !== undefined && metadata.namespace !== undefined && metadata.namespace !== given.namespace)
    found.push(`${key} is for namespace ${metadata.namespace}, the step for ${given.namespace}`);
  if (isJsonObject(object['sops']))
    found.push(`${key} is encrypted by SOPS, and only who has its key can read it: sops --decrypt`);
  else if (kind === 'Secret') found.push(...unfitValues(object, key));
  return found;
}

/** Else the API would refuse them in the middle of the run. */
function unfitValues({ data }: KubeObject, key: string): string[] {
  return Object.entries(isJsonObject(data) ? data : {}).flatMap(([name, value]) => {
    if (value === NOT_BASE64) return [`"${name}" of ${key} is not base64: plain text belongs under stringData`];
    return value === NOT_TEXT ? [`"${name}" of ${key} is no text: put it in quotes`] : [];
  });
}

function findings(one: Wanted, given: ApplyInput, { namespaces, makes }: ApplySeen): Found[] {
  const { object, served, dryRun } = one;
  const { kind, metadata } = object;
  const found: Found[] = misfits(one, given).map((text) => ({ text }));
  if (!served && !makes.kinds.includes(kind)) found.push({ text: `the API serves no ${kind} of ${object.apiVersion}` });
  const { namespace = '' } = metadata;
  const place = namespaces[namespace];
  if (place && !place.exists && !makes.namespaces.includes(namespace)) found.push(withoutNamespace(namespace));
  if (dryRun && 'refused' in dryRun) found.push(refusedByApi(one, dryRun));
  return found;
}

function withoutNamespace(name: string): Found {
  return {
    text: `namespace ${name} does not exist, and nothing here makes it`,
    next: [`if none of the manifests is to make it: ${createLine(name)}`],
  };
}

export function createLine(namespace: string): string {
  return commandLine(['kubectl', 'create', 'namespace', namespace]);
}
