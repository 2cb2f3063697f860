/** A PersistentVolume as it was before the first write of a run. */
export interface VolumeBefore {
  readonly name: string;
  readonly handle: string | undefined;
  readonly namespace: string;
  readonly claim: string;
  /** The uid of its claim, if that was already deleted. A file restore of Velero names a claim by its uid. */
  readonly goneUid?: string;
  /** Its reclaim policy. Journals of earlier versions lack it. */
  readonly policy?: string;
  /** As its PersistentVolume had them. The last look derives the next two from these, because the incident start may be said later. */
  readonly times?: { readonly phase: string; readonly createdAt?: string; readonly phaseSince?: string };
  /** The pod that a StatefulSet wanted on this claim when the run began. */
  readonly member?: string;
  /** The claim got this volume after the incident start, so it may have had another one until then. */
  readonly isBoundSince?: true;
  /** RFC 3339: the claim had left it by then, before the incident start. It may have had another one since. */
  readonly leftAt?: string;
}
