/**
 * Disks and snapshots of one account, whichever cloud it is of. Every list is complete, or `CannotSee` is thrown: what cannot be
 * read is never "nothing there". An id that is gone gives no row.
 */
export interface CloudReader {
  volumes(filter: CloudFilter): Promise<readonly CloudVolume[]>;
  snapshots(filter: CloudFilter): Promise<readonly CloudSnapshot[]>;
  instances(ids: readonly string[]): Promise<readonly CloudMachine[]>;
  /** By a trial that changes nothing. Says nothing about the resource's state (fact 33). */
  permitted(write: CloudWrite): Promise<{ readonly allowed: boolean; readonly reason: string }>;
}

export interface CloudMachine {
  readonly id: string;
  readonly state: string;
  readonly zone: string;
  /** The clusters that its tags name. */
  readonly clusters: readonly string[];
}

/** All of these together; an empty list finds nothing. */
export interface CloudFilter {
  readonly ids?: readonly string[];
  /** What they were made from: disks from these snapshots, snapshots from these disks. */
  readonly from?: readonly string[];
  /** Noted as made for claims of this namespace, or for these of them; or for any claim at all. */
  readonly madeFor?: { readonly namespace: string; readonly names?: readonly string[] } | 'any';
  /** Noted as made for PersistentVolumes of these names. */
  readonly madeAs?: readonly string[];
  /** Tag key to accepted values. */
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  /** With a tag of this key, whatever it says. */
  readonly tagged?: string;
}

export interface CloudVolume extends Noted {
  readonly id: string;
  readonly state: string;
  readonly sizeGiB: number;
  readonly zone: string;
  readonly type?: string;
  readonly encrypted?: boolean;
  readonly createTime: string;
  readonly snapshotId?: string;
  /** The id of the disk of which the cloud has made it as a clone, without a snapshot (fact 84). */
  readonly clonedFrom?: string;
  readonly attachments: readonly { readonly instance: string; readonly state: string; readonly device?: string }[];
}

export interface CloudSnapshot extends Noted {
  readonly id: string;
  readonly volumeId: string;
  readonly state: string;
  readonly progress?: string;
  /** Of the disk at that time. */
  readonly sizeGiB?: number;
  readonly encrypted?: boolean;
  readonly startTime: string;
  /** From another snapshot, of another region for example: of which disk it is, and when its data is from, nobody can tell. */
  readonly isCopied?: true;
  /** The id of the snapshot of which it is a copy, where its description says so. */
  readonly copiedFrom?: string;
  /** No disk can be made of it until somebody has brought it back from the archive. */
  readonly isArchived?: true;
}

/** What is noted on a disk. Who copies its tags to a snapshot of it leaves the same there. */
export interface Noted {
  /** The claim that it was made for, or that `ebs/note-claim` has noted since, and the PersistentVolume. What nobody noted is absent. */
  readonly madeFor: { readonly namespace?: string; readonly name?: string; readonly pv?: string };
  /** Names of the clusters that it is said to be of, each once. */
  readonly clusters: readonly string[];
  /** All as they are: drctl's own marks are among them. */
  readonly tags: Readonly<Record<string, string>>;
}

/** `action` is what plans, rights and errors call it. */
export type CloudWrite =
  | {
      readonly action: 'CreateVolume';
      readonly snapshotId: string;
      readonly zone: string;
      /** Absent: that of the snapshot. */
      readonly sizeGiB?: number | undefined;
      readonly tags: Readonly<Record<string, string>>;
      readonly token: string;
    }
  | {
      readonly action: 'CreateSnapshot';
      readonly volumeId: string;
      readonly description: string;
      readonly tags: Readonly<Record<string, string>>;
    }
  | { readonly action: 'DetachVolume'; readonly volumeId: string; readonly instance: string }
  | {
      readonly action: 'CreateTags';
      readonly resources: readonly string[];
      readonly tags: Readonly<Record<string, string>>;
    }
  | {
      readonly action: 'DeleteTags';
      readonly resources: readonly string[];
      readonly tags: Readonly<Record<string, string>>;
    };

/** The ids of what a write changes or copies, for messages. */
export function resourcesOf(write: CloudWrite): string {
  if (write.action === 'CreateVolume') return write.snapshotId;
  return 'volumeId' in write ? write.volumeId : write.resources.join('+');
}
