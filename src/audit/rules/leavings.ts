import { dataOf } from '../../consequences/data.ts';
import { CONSEQUENCE_RULES, whatIf } from '../../consequences/index.ts';
import { type SharedDisk, sharedDisksIn } from '../../consequences/rules/shared-disks.ts';
import type { ConsequenceRule } from '../../consequences/rule.ts';
import { deletesWhenScaled, setsWith, statefulSetClaims } from '../../consequences/rules/stateful-set-claims.ts';
import { isLeaving, isKind, nameOf, type Thing } from '../../consequences/thing.ts';
import { textAt } from '../../inventory/fields.ts';
import type { Weakness } from '../../model/audit.ts';
import { counted } from '../../model/counted.ts';
import { volumeOf } from '../disks.ts';
import { judged } from '../judged.ts';
import { besideGuard, guardIn } from '../guarded.ts';
import { keepingInGit, keepingOf } from '../kept-disks.ts';
import { isDeployer, keepClaimsOf, keepDiskOf, letGo, loosen, showOf } from '../mends.ts';
import type { AuditRule } from '../rule.ts';
import type { Seen } from '../seen.ts';

/**
 * A deletion that has begun and waits: a claim stays as long as a pod uses it (fact 42), and goes with the next restart. What waits may
 * also be the namespace, the Application or the resource of an operator that takes the claim along. No alarm where no claim and no volume
 * goes.
 */
export const leavings: AuditRule = {
  name: 'leaving',
  finds: 'claims and volumes that are being deleted already',
  find: (seen) => {
    const rules = besideGuard(CONSEQUENCE_RULES, guardIn(seen.view));
    const leaving = seen.view.all().filter(isLeaving);
    const going = leaving.flatMap((cause) =>
      claimsWith(cause, seen, rules)
        // without a volume, or made for one pod: nothing to lose
        .filter((claim) => dataOf(claim, seen.view) !== 'none')
        .map((claim) => ({ cause, claim })),
    );
    const claims = new Set(going.map(({ claim }) => claim.object));
    return [
      ...[...Map.groupBy(going, ({ claim }) => claim.object.metadata.namespace ?? '')].map(([namespace, all]) =>
        weaknessOf(namespace, all, seen),
      ),
      ...leaving
        .filter((one) => isKind(one, '', 'PersistentVolume') && !claims.has(claimOf(one, seen)?.object ?? one.object))
        .map((one) => volumeWeakness(one, seen)),
      ...sharedDisksIn(seen.view).map(sharedWeakness),
    ];
  },
};

/** The claims that go once this deletion goes on, itself among them. */
function claimsWith(cause: Thing, { view }: Seen, rules: readonly ConsequenceRule[]): Thing[] {
  if (isKind(cause, '', 'PersistentVolumeClaim')) return [cause];
  // a set that is being deleted takes only the claims that it owns by now
  const isEnding = isKind(cause, 'apps', 'StatefulSet') && isLeaving(cause);
  const acting = rules.filter(({ name }) => !isEnding || name !== statefulSetClaims.name);
  return whatIf({ was: cause }, view, acting)
    .filter(
      ({ effect, data, object }) =>
        effect === 'deletes' && data !== 'unknown' && object.kind === 'PersistentVolumeClaim',
    ) // prettier-ignore
    .flatMap(({ object }) => view.withUid(object.uid ?? '') ?? []);
}

function claimOf(volume: Thing, { view }: Seen): Thing | undefined {
  return view.withUid(textAt(volume.object, 'spec', 'claimRef', 'uid') ?? '');
}

const NO_WAY_BACK = 'Kubernetes does not take a deletion back. Once the claims are gone, drctl run namespace-deleted gives new claims their old volumes'; // prettier-ignore

const KEEP_MANIFEST =
  'nothing ends a deletion that has begun. Keep the manifest of the volume, which has the id of the disk:';

const USE_MANIFEST =
  'do not apply that file: it names the old claim. Once volume and claim are gone, put it among the manifests for drctl run namespace-deleted';

function dumpOf({ object: { metadata } }: Thing): string {
  return `kubectl get pv ${metadata.name} -o yaml > ${metadata.name}.yaml`;
}

interface Going {
  readonly cause: Thing;
  readonly claim: Thing;
}

function weaknessOf(namespace: string, going: readonly Going[], seen: Seen): Weakness {
  const claims = [...new Map(going.map(({ claim }) => [claim.object, claim])).values()];
  const causes = [...new Set(going.map(({ cause }) => cause))];
  const [first] = causes;
  const hasBegun = claims.some(isLeaving);
  const lost = claims.filter((claim) => dataOf(claim, seen.view) === 'lost');
  const copies = judged(lost, seen);
  const keeping = keepingOf(claims, seen.view);
  const owned = linksTo(claims, causes, seen);
  const volumes = claims.flatMap((claim) => volumeOf(claim, seen.view) ?? []).filter(isLeaving);
  const objects = volumes.length === 0 ? '' : ` ${counted(volumes.length, 'PersistentVolume')} will be gone too.`;
  const disks =
    lost.length === 0
      ? 'The disks stay, and what runs on them waits for new claims, or starts again on empty ones.'
      : `${counted(lost.length, 'disk')} ${lost.length === 1 ? 'goes' : 'go'} along. ${copies.text}`;
  return {
    id: `leaving ${namespace}`,
    namespace,
    severity: lost.length > 0 && !copies.isCopied ? 'data' : 'warning',
    text: `${whatGoes(namespace, claims)} ${disks}${keeping.doubt}${objects}`,
    by: causes.map((cause) => `${nameOf(cause)} is being deleted`),
    check: hasBegun || !first ? `kubectl get pvc -n ${namespace}` : showOf(first),
    fix: [
      ...keeping.fix,
      ...(volumes.length === 0 ? [] : [KEEP_MANIFEST, ...volumes.map(dumpOf), USE_MANIFEST]),
      ...endingOf(causes, seen),
      ...scalingSetsOf(owned, seen).flatMap((set) => keepClaimsOf(set, ['whenScaled'])),
      ...(owned.length === 0 ? [] : [TAKE_OWNER_OUT, ...owned.map(loosen)]),
      ...(causes.every(isDeployer) || volumes.length > 0 ? [] : [NO_WAY_BACK]),
    ],
  };
}

const TAKE_OWNER_OUT =
  'to keep what is not being deleted yet, remove its owner. An operator may still delete it by name:';

function whatGoes(namespace: string, claims: readonly Thing[]): string {
  const namesOf = (some: readonly Thing[]): string => some.map(({ object }) => object.metadata.name).join(', ');
  const [begun, waiting] = [claims.filter(isLeaving), claims.filter((one) => !isLeaving(one))];
  const [are, go, them] = begun.length === 1 ? ['is', 'It goes', 'it'] : ['are', 'They go', 'them'];
  const texts = [
    [
      begun,
      `${are} being deleted already: ${namesOf(begun)}. ${go} once no pod uses ${them}, at the latest when the pods start again.`,
    ],
    [waiting, `will be deleted: ${namesOf(waiting)}. A deletion has begun and is waiting. It can go on at any moment.`],
  ] as const;
  return texts
    .flatMap(([some, text]) => (some.length === 0 ? [] : `${counted(some.length, 'claim')} of ${namespace} ${text}`))
    .join(' ');
}

/** What these causes own, and through which they reach one of the claims. In a namespace that goes, nothing helps. */
function linksTo(claims: readonly Thing[], causes: readonly Thing[], seen: Seen): Thing[] {
  if (causes.some((cause) => isKind(cause, '', 'Namespace'))) return [];
  const open = claims.filter((claim) => !isLeaving(claim));
  return causes
    .flatMap(({ object }) => seen.view.ownedBy(object.metadata.uid))
    .filter((one) => !isLeaving(one) && claimsWith(one, seen, CONSEQUENCE_RULES).some((claim) => open.includes(claim)));
}

/** Such a set makes the pod of a member that is scaled away the owner of its claim, again and again. */
function scalingSetsOf(claims: readonly Thing[], { view }: Seen): Thing[] {
  return [...new Set(claims.flatMap((claim) => setsWith(claim, view)))].filter(deletesWhenScaled);
}

/** A deployer without its finalizer goes, and leaves what it has not deleted yet. The one above comes first: it may wait for the one below. */
function endingOf(causes: readonly Thing[], { view }: Seen): string[] {
  const reach = (cause: Thing): number => whatIf({ was: cause }, view, CONSEQUENCE_RULES).length;
  const deployers = causes.filter(isDeployer).toSorted((a, b) => reach(b) - reach(a));
  return deployers.map(letGo);
}

function sharedWeakness({ released, claim: { namespace, name } }: SharedDisk): Weakness {
  const volume = released.object.metadata.name;
  const { fix, doubt } = keepingInGit([released]);
  return {
    id: `leaving disk of ${namespace}/${name}`,
    namespace,
    severity: 'data',
    text: `The disk of claim ${namespace}/${name} goes as soon as no pod has it. PersistentVolume ${volume} names the same disk, and is Released with policy Delete.${doubt}`,
    by: [],
    check: `kubectl get pv ${volume} -o yaml`,
    fix: [keepDiskOf(volume), ...fix],
  };
}

/** Its claim stays, and keeps it for now (fact 43). */
function volumeWeakness(volume: Thing, seen: Seen): Weakness {
  const { name } = volume.object.metadata;
  const claim = claimOf(volume, seen);
  const namespace = claim?.object.metadata.namespace;
  const isLost = dataOf(volume, seen.view) === 'lost';
  const { fix, doubt } = keepingInGit([volume]);
  const copies = claim && isLost ? judged([claim], seen) : undefined;
  return {
    id: `leaving PersistentVolume ${name}`,
    ...(namespace !== undefined && { namespace }),
    severity: isLost && copies?.isCopied !== true ? 'data' : 'warning',
    text: `PersistentVolume ${name} is being deleted already. It goes ${claim ? `with ${nameOf(claim)}` : 'as soon as its driver lets it'}, and ${isLost ? 'its disk with it' : 'its disk stays'}.${copies ? ` ${copies.text}` : ''}${doubt}`,
    by: [],
    check: `kubectl get pv ${name} -o yaml`,
    fix: [...(isLost ? [keepDiskOf(name)] : []), ...fix, KEEP_MANIFEST, dumpOf(volume), USE_MANIFEST],
  };
}
