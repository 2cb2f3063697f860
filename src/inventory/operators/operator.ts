import type { KubeObject } from '../../ports/read-world.ts';
import type { ExpectedClaim } from '../candidate.ts';
import type { ClaimMarks } from '../persistent-volume.ts';

/** What drctl knows of one database operator. Each fact comes from the operator's own source or documentation. */
export interface Operator {
  /** As its users call it. */
  readonly name: string;
  /** API versions of its resource, the newest first. */
  readonly versions: readonly [string, ...string[]];
  /** The kind whose objects each stand for one database. */
  readonly kind: string;
  /** What the API calls that kind. */
  readonly resource: string;
  /** The version of the real operator that drctl was tried with. Absent: none, and screens say so. */
  readonly triedWith?: string;
  /** Absent: it runs its pods without StatefulSets, and nothing that drctl stops can be started by it. */
  readonly pause?: Pause;
  /** Other settings with which people keep a database from starting. drctl only names them. */
  readonly switches?: readonly Pause[];
  /** Labels that its claims have by default. The operator starts without them, but needs them to resize a claim. */
  readonly usualLabelsOf?: (database: string) => Readonly<Record<string, string>>;
  /** The name of the database, by the labels of its StatefulSet. Absent: the operator gives its sets an ownerReference. */
  readonly databaseOfSet?: (labels: Readonly<Record<string, string>>) => string | undefined;
  /** What the operator looks for on this claim of the database. Undefined: the claim is not of this database. */
  readonly marksOf: (database: KubeObject, claim: string) => ClaimMarks | undefined;
  /** The claims of all members whose names its manifest tells. */
  readonly allClaimsOf?: (database: KubeObject) => readonly string[];
  /** The claims in which its manifest keeps backups. */
  readonly backupClaimsOf?: (database: KubeObject) => readonly string[];
  /** The other claims that the member with this claim needs. Absent: `adoption` tells them, or there are none. */
  readonly siblingsOf?: (database: KubeObject, claim: string, beside: readonly KubeObject[]) => readonly string[];
  /** Its members by instance set or node pool, with those of `claims` that have their data. Absent: `allClaimsOf` tells, or nothing. */
  readonly groupsOf?: (database: KubeObject, claims: readonly string[], beside: readonly KubeObject[]) => MemberGroup[];
  /**
   * The place of this claim's member in the order of starting, from 0. Undefined: the claim has no data of a member.
   * Only for operators where the member that starts first can become the leader.
   */
  readonly turnOf?: (database: KubeObject, claim: string) => number | undefined;
  /** What may happen if the first of these two claims has older data than the second. Sentences without a last full stop. Undefined: no harm. */
  readonly harmOfOlder?: (
    database: KubeObject,
    claims: readonly [older: string, newer: string],
    beside: readonly KubeObject[],
  ) => string | undefined;
  /** Whether it may write its log to an archive, from which newer data can come than from a snapshot. */
  readonly mayArchive?: (database: KubeObject) => boolean;
  /** What a person must do beside the claims, where the database was made again on new volumes. Sentences without a last full stop. */
  readonly ifMadeEarly?: string;
  /** Secrets with passwords that the operator makes anew if they are missing, and that the old data then refuses. */
  readonly passwordsOf?: (database: string) => readonly string[];
  /** The name of the Endpoints or ConfigMap in which Patroni keeps the id of this database. Absent: it runs no Patroni. */
  readonly patroniConfigOf?: (database: string) => string;
  /** What the database asks of this claim. Absent, or undefined: only a manifest of the claim tells. */
  readonly storageOf?: (database: KubeObject, claim: string, beside: readonly KubeObject[]) => Storage | undefined;
  /** The name of the member that mounts this claim of the database. The claims of one member have to be in one zone. */
  readonly podOf: (database: KubeObject, claim: string) => string;
  /** Where the pod that mounts this claim may run: `nodeSelector`, `affinity` and `tolerations`, as in the spec of a pod. `beside` are the other manifests. */
  readonly placementOf: (database: KubeObject, claim: string, beside: readonly KubeObject[]) => unknown;
  /** Why only a person can make this database over its old volumes, and how. Absent, or undefined: drctl can. */
  readonly byHand?: (
    database: KubeObject,
    claims: readonly string[],
    beside: readonly KubeObject[],
  ) => { readonly because: string; readonly next: readonly string[] } | undefined;
  /** Absent: its resource alone says which members a database has. */
  readonly pools?: Pools;
  /** Absent: it finds its claims at any time, and the members find out themselves who has the newest data. */
  readonly adoption?: Adoption;
}

/** Objects of their own that each give a database some members. One may be made while its database is there. */
export interface Pools {
  readonly kind: string;
  /** The label with the name of the database. */
  readonly label: string;
  /** The name of the pool that a claim of the database is of. */
  readonly poolOf: (database: KubeObject, claim: string) => string | undefined;
  /** Why these new pools would not start on their data, and what to do. Undefined: they would. */
  readonly whyNot: (
    database: KubeObject,
    pools: readonly KubeObject[],
    claims: readonly string[],
    beside: readonly KubeObject[],
  ) => ReturnType<NonNullable<Operator['byHand']>>;
}

/** Members of which the manifest tells the number, and not the names. */
export interface MemberGroup {
  /** `instance set a`, `pool main`. */
  readonly name: string;
  readonly wanted: number;
  /** For each member that has data, its claims. */
  readonly members: readonly (readonly string[])[];
}

export type Storage = Pick<ExpectedClaim, 'accessModes' | 'storageClass'>;

/** What makes the operator leave one database alone: an annotation where the name has a slash, else a field of its `spec`. */
export interface Pause {
  readonly field: string;
  readonly value: string | true;
}

/** An operator that takes over claims only while its resource is new, and is told the primary by their labels. */
export interface Adoption {
  /** The label with the name of the database. */
  readonly database: string;
  /** Each says `primary` or `replica`; the operator believes the first one that is there. */
  readonly role: readonly string[];
  /** The field of `spec` with the number of members. */
  readonly count: string;
  /** The member that a claim belongs to, by the name of the claim. Its pod has that name. */
  readonly memberOf: (claim: string) => string;
  /** All claims that this member of the database needs. */
  readonly claimsOf: (database: KubeObject, member: string) => readonly string[];
}
