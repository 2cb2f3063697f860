/**
 * By these tags provisioners note on a disk the claim that it was made for. They are Kubernetes' own, and the same in several clouds
 * (fact 45). What they say on a disk its cloud reads: they are here for what writes or quotes them.
 */
export const OWNER_TAGS = {
  namespace: 'kubernetes.io/created-for/pvc/namespace',
  name: 'kubernetes.io/created-for/pvc/name',
  pv: 'kubernetes.io/created-for/pv/name',
} as const;

/** Velero's plugin for AWS writes it on each snapshot, beside the tags of the volume. Each disk that it restores gets all of them (velero-plugin-for-aws, volume_snapshotter.go). */
export const BACKUP_TAG = 'velero.io/backup';

/** drctl's own, on a disk that a person gave to another claim (`ebs/note-claim`). Together they win over those of the provisioner. */
export const MOVED_TAGS = { namespace: 'drctl/pvc/namespace', name: 'drctl/pvc/name' } as const;

/** drctl's own, on its snapshot of a disk whose PersistentVolume named another claim than its tags did. Its value is `namespace/claim`. */
export const BOUND_TAG = 'drctl/bound-to';

/** drctl's own, on its snapshots. They do not get the tags of the drivers: installers delete what has those when they delete the cluster. */
export const CLUSTER_TAG = 'drctl/cluster';

/** On a disk that `ebs/restore` has made, and on its snapshots: the cluster that its data came from. It does not say who uses the disk. */
export const SOURCE_CLUSTER_TAG = 'drctl/source-cluster';

/** On drctl's snapshots, and on the disks that it makes of them: the filesystem that the disk had until the incident, or `RAW`. A raw disk has it beside its do-not-delete tag too. */
export const USED_AS_TAG = 'drctl/used-as';
export const RAW = 'block';

/** drctl's own, for people and for cleaners of unused volumes: this one is being recovered. Its value is `target/step`. */
export const HOLD_TAG = 'drctl/do-not-delete';

/** Beside the do-not-delete tag, on a disk whose other tags do not name its claim. Its value is `namespace/claim`. It stops a run, and never decides which disk a claim gets. */
export const LAST_CLAIM_TAG = 'drctl/last-claim';

/** What that tag said before `ebs/note-claim` gave the disk to another claim. It comes back if the choice is corrected. */
export const EARLIER_CLAIM_TAG = 'drctl/earlier-claim';

/** drctl's own, on the snapshots and disks that it makes: `target/step`. Set in the creating call, so that none exists without it. */
export const STEP_TAG = 'drctl/step';

/** On drctl's snapshots: the id of the Change that took it, by which it is found again after a kill. */
export const CHANGE_TAG = 'drctl/change';

/** Under the IAM policy `AmazonEBSCSIDriverPolicyV2` the driver may attach only disks that have this tag (fact 80). It names no cluster. */
export const DRIVER_MAY_USE = { 'ebs.csi.aws.com/cluster': 'true' } as const;

/** EKS Auto Mode may attach only disks on which this tag names its cluster (fact 81). */
export const AUTO_MODE_TAG = 'eks:eks-cluster-name';

/** Whether that tag is missing, or names one of the `lost` clusters. drctl does not know what EKS calls the present one. */
export function lacksAutoModeTag(tags: Readonly<Record<string, string>>, lost: readonly string[] = []): boolean {
  const named = tags[AUTO_MODE_TAG];
  return named === undefined || lost.includes(named);
}

/** The command that sets that tag. A person fills in the name of the cluster. */
export function autoModeCommand(disks: readonly string[]): string {
  return `aws ec2 create-tags --resources ${disks.join(' ')} --tags Key=${AUTO_MODE_TAG},Value=CLUSTER`;
}

/** Whether a step of this target has set the do-not-delete tag. Its value is `target/step`. */
export function isHeldBy(target: string, tags: Readonly<Record<string, string>>): boolean {
  return tags[HOLD_TAG]?.startsWith(`${target}/`) === true;
}

/** The command that lists the snapshots with the tags of a namespace's claims. */
export function snapshotsCommand(namespace: string): string {
  return `aws ec2 describe-snapshots --owner-ids self --filters Name=tag:${OWNER_TAGS.namespace},Values=${namespace}`;
}

/** The tags that name a cluster (fact 46). `ebs.csi.aws.com/cluster` is always "true" and names none. */
export const NAMED_BY_VALUE = ['KubernetesCluster', 'ebs.csi.aws.com/cluster-name', AUTO_MODE_TAG, CLUSTER_TAG];
export const NAMED_BY_KEY = 'kubernetes.io/cluster/';
