import { isMadeByStep } from './made-by-step.ts';
import { commandLine } from '../model/quote.ts';
import { retainLine } from '../model/retain-line.ts';
import type { ExpectedClaim, OwnVolume, Problem } from './candidate.ts';
import type { ClaimFacts } from './claim.ts';
import { clusterNote } from './cluster-note.ts';
import { choiceOf, formatOf, laterUses, laterUseText } from './dumped-uses.ts';
import { isMadeAfter } from './lately.ts';
import { isNewer, isYounger } from './new-volumes.ts';
import { isProvisioned } from './provisioned.ts';
import type { Survey } from './survey.ts';
import { isDisk } from './volume-handle.ts';

/**
 * The manifests have the PersistentVolume of a claim under its name, and on another disk. Somebody may have restored the data there, and
 * corrected the manifest: Kubernetes never moves a PersistentVolume to another disk. A disk that was restored since the disaster differs from its
 * manifest for a known reason.
 */
export function otherDiskProblems(
  own: OwnVolume,
  claim: ExpectedClaim,
  live: ClaimFacts | undefined,
  impactAt: string | undefined,
): Problem[] {
  const { pv, cloud } = own;
  const dump = claim.dumps?.get(pv.name);
  const [said, is] = dump?.handle === pv.handle ? [dump?.address, pv.address] : [dump?.handle, pv.handle];
  if (said === undefined || is === undefined || said === is || claim.chosen !== undefined || isRestored(own, impactAt))
    return [];
  const name = `${claim.namespace}/${claim.name}`;
  const remove = [
    ...(live ? [commandLine(['kubectl', '-n', claim.namespace, 'delete', 'pvc', claim.name])] : []),
    commandLine(['kubectl', 'delete', 'pv', pv.name]),
  ];
  return [
    {
      code: 'two-volumes',
      text: `PersistentVolume ${pv.name} of claim ${name} is on ${is}, and its manifest says ${said}`,
      next: [
        `if the data is on ${is}: --choose ${name}=${pv.name}`,
        cloud
          ? `if it is on ${said}: --choose ${name}=${said}`
          : `if it is on ${said}, remove what names the other disk, and pv/rebuild follows the manifest: ${remove.join(' && ')}`,
      ],
    },
  ];
}

/** A dump shows that the claim and this volume have parted. Other rules judge a volume that is new or restored. */
export function laterUseProblems(
  own: OwnVolume,
  claim: ExpectedClaim,
  impactAt: string | undefined,
  cloud?: Survey['cloud'],
): Problem[] {
  const when = impactAt === undefined ? {} : { impactAt };
  const isNew = isNewer(own, when) || (isYounger(own, when) && isProvisioned(own.pv));
  if (!claim.uses || claim.chosen !== undefined || isNew || isRestored(own, impactAt)) return [];
  const name = `${claim.namespace}/${claim.name}`;
  const later = laterUses(name, own, claim.uses, impactAt);
  if (!later[0]) return [];
  const disks = [...(cloud?.volumes ?? []), ...(cloud?.elsewhere ?? [])];
  const moved = later.filter((one) => one.claim === name);
  // claims may be on each other's volumes
  const [last] = (claim.uses.byClaim.get(name) ?? []).toSorted((a, b) => b.at - a.at || 0);
  const others = moved.length === 0 && last && last.volume !== own.pv.name ? [last] : moved;
  const lineFor = (volume: string, choice?: string): string =>
    choice === undefined
      ? `if ${volume} is right, add its PersistentVolume to the manifests, and resume with --accept-definition --because "…"`
      : `if ${volume}${clusterNote(disks.find(({ id }) => id === choice))} is right: --choose ${name}=${choice}`;
  const next =
    others.length > 0 ? others.map((one) => lineFor(one.volume, choiceOf(one))) : [lineFor('another volume')];
  const text = laterUseText(name, own.pv.name, later[0]);
  return [
    {
      code: 'two-volumes',
      text,
      next: [...next, lineFor(own.pv.name, own.cloud?.id ?? own.pv.name)],
    },
  ];
}

/** Somebody has written the PersistentVolume anew, and not as its dump is. The kubelet formats a raw disk that it takes for a filesystem. */
export function otherFormatProblems(own: OwnVolume, claim: ExpectedClaim, impactAt: string | undefined): Problem[] {
  const { pv } = own;
  const was = claim.uses?.formats.get(pv.handle ?? '') ?? formatOfOriginal(own, claim, impactAt);
  // drivers take ext4 where no type is named
  const is = formatOf(pv) ?? 'ext4';
  if (was === undefined || was === is || !isMadeAfter(pv.createdAt, impactAt)) return [];
  // a share has no format, and a raw volume is no share, however many may write to it
  if (!isDisk(pv) && !was.startsWith('Block')) return [];
  const harm =
    was.startsWith('Block') && !is.startsWith('Block')
      ? 'The first pod would FORMAT it'
      : 'A pod may be unable to use it';
  const next = [
    `keep its disk first: ${retainLine(pv.name)}`,
    `stop its pods, and delete its claim, if there is one. Then delete this PersistentVolume, and write it again as ${was}, or let pv/rebuild make it from the manifests: kubectl delete pv ${pv.name}`,
    'if the manifests are wrong, correct them, and resume with --accept-definition --because "…"',
  ];
  return [
    { code: 'volume-mode', text: `${pv.name} takes its disk for ${is}, and the manifests say ${was}. ${harm}`, next },
  ];
}

/** A disk that somebody has restored by hand has the format of the claim's old disks, where these all have the same. */
function formatOfOriginal(
  own: OwnVolume,
  { namespace, name, uses }: ExpectedClaim,
  impactAt: string | undefined,
): string | undefined {
  const isByHand =
    isRestored(own, impactAt) && own.pv.restoredFrom === undefined && !(own.cloud && isMadeByStep(own.cloud));
  // without a cloud, files may have been copied to another filesystem. A raw disk has no files.
  const mayBeRaw = !own.cloud && !isProvisioned(own.pv);
  const earlier = isByHand || mayBeRaw ? uses?.byClaim.get(`${namespace}/${name}`) : undefined;
  const [format, ...others] = new Set(earlier?.map(({ handle = '' }) => uses?.formats.get(handle)));
  return others.length === 0 && (isByHand || format === 'Block') ? format : undefined;
}

function isRestored({ pv, cloud }: OwnVolume, impactAt: string | undefined): boolean {
  const isCopy = cloud?.snapshotId !== undefined || pv.restoredFrom !== undefined;
  return isCopy && (impactAt === undefined || isMadeAfter(cloud?.createTime ?? pv.createdAt, impactAt));
}
