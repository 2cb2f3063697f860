import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';

/** Objects that refuse deletions, with the fields in which they say which. */
const GUARDS: Readonly<Record<string, string>> = {
  PodDisruptionBudget: 'spec',
  ValidatingAdmissionPolicy: 'spec',
  ValidatingAdmissionPolicyBinding: 'spec',
  ValidatingWebhookConfiguration: 'webhooks',
  // one that fails, or whose server is gone, refuses too
  MutatingWebhookConfiguration: 'webhooks',
  ResourceQuota: 'spec',
};

/** Policies of Kyverno refuse, or only note: `spec.validationFailureAction`, or `failureAction` of a rule. */
const ENFORCES = /"(?:validationF|f)ailureAction":"[Ee]nforce"/;

/**
 * A guard that no longer refuses lets somebody delete what it kept. A Secret may be the only copy of a key, without which a backup
 * or a disk cannot be read; drctl keeps no copy of it. Both are asked about, never decided here.
 */
export const safeguards: ConsequenceRule = {
  name: 'safeguards',
  controller: 'whoever a guard has kept from deleting',
  foresees:
    'a guard refuses less than before or goes, a namespace loses a label that a guard goes by, or the value of a Secret is overwritten',
  concerns: ({ object, before }) =>
    before !== null &&
    (Object.hasOwn(GUARDS, object.kind) ||
      ['Secret', 'Namespace', 'ClusterPolicy', 'Policy', 'Schedule'].includes(object.kind)),
  react({ was, is }: ObjectEvent, view): Reaction[] {
    if (!was) return [];
    const field = GUARDS[was.object.kind] ?? (isEnforced(was) ? 'spec' : undefined);
    if (field !== undefined && (is ? isOther(field, was, is) : hasLeftSome(was, view)))
      return [
        asked(was, `${nameOf(was)} may refuse less from then on, and what it kept from being deleted is not known`),
      ];
    if (is && is.object.kind === 'Schedule' && isOtherTemplate(was, is))
      return [asked(is, `backups of ${nameOf(is)} may hold less from then on, or be kept for less long`)];
    if (is?.object.kind === 'Namespace') {
      const guard = guardsBy(lostLabels(was, is), view);
      return guard
        ? [asked(is, `${nameOf(guard)} goes by a label that it loses, and may no longer keep what is in it`)]
        : [];
    }
    if (is?.object.kind !== 'Secret' || !isLess(was, is)) return [];
    return [
      asked(is, 'drctl keeps no copy of the values that it has now. If one may be needed, save this Secret first'),
    ];
  },
};

function isEnforced({ object }: Thing): boolean {
  return /^(?:Cluster)?Policy$/.test(object.kind) && ENFORCES.test(JSON.stringify(object));
}

function asked(thing: Thing, through: string): Reaction {
  return { thing, through, data: 'unknown', may: true };
}

/** With its whole namespace, a guard leaves nothing unguarded. */
function hasLeftSome({ object: { metadata } }: Thing, view: ClusterView): boolean {
  const namespaces = view.ofKind('', 'Namespace').map(({ object }) => object.metadata.name);
  return metadata.namespace === undefined || namespaces.length === 0 || namespaces.includes(metadata.namespace);
}

function isOtherTemplate(was: Thing, is: Thing): boolean {
  const [before, after] = [was, is].map(({ object }) => fieldOf(object, 'spec', 'template'));
  return !isDeepStrictEqual(before, after);
}

function isOther(field: string, was: Thing, is: Thing): boolean {
  return !isDeepStrictEqual(fieldOf(was.object, field), fieldOf(is.object, field));
}

/** Keys of labels that are gone, or have another value. */
export function lostLabels(was: Thing, is: Thing): string[] {
  const left = is.object.metadata.labels ?? {};
  return Object.entries(was.object.metadata.labels ?? {}).flatMap(([key, value]) => (left[key] === value ? [] : [key]));
}

function guardsBy(labels: readonly string[], view: ClusterView): Thing | undefined {
  return ['ValidatingAdmissionPolicyBinding', 'ValidatingWebhookConfiguration']
    .flatMap((kind) => view.ofKind('admissionregistration.k8s.io', kind))
    .find(({ object }) => labels.some((label) => JSON.stringify(object).includes(JSON.stringify(label))));
}

/** Whether a value goes. One that comes in addition overwrites nothing. */
function isLess(was: Thing, is: Thing): boolean {
  const before = Object.entries(fieldOf(was.object, 'data') ?? {});
  return before.some(([key, value]) => !isDeepStrictEqual(fieldOf(is.object, 'data', key), value));
}
