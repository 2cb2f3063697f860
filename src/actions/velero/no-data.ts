import type { Planned } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import type { Input } from './restore-input.ts';
import type { Seen } from './restore-observe.ts';
import type { BackupFacts } from './survey.ts';

const VOLUME_KINDS = [/^(?:pv|persistentvolumes?)$/i, /^(?:pvc|persistentvolumeclaims?)$/i];

/** Blocked where the step asks for data, and its `include` and `exclude` leave out both volumes and claims. */
export function withoutVolumeKinds({ volumes, include = ['*'], exclude }: Input): Planned | undefined {
  const isTaken = (kind: RegExp): boolean =>
    (include.length === 0 || include.some((one) => one === '*' || kind.test(one))) &&
    !exclude.some((one) => kind.test(one));
  if (volumes !== 'restore-data' || VOLUME_KINDS.some(isTaken)) return undefined;
  return {
    effect: 'blocked',
    because: 'this step is to restore data, but it leaves out volumes and claims. No data would come back',
    next: ['add persistentvolumes and persistentvolumeclaims to "include", and take them out of "exclude"'],
    lasting: true,
  };
}

/** For a step that asks for data while all that it expects is there. Without a claim to look at, that shows nothing. */
export function withoutClaim(namespace: string): Planned {
  return {
    effect: 'blocked',
    because: `this step is to restore data of ${namespace}, but "expect" leads to no claim, and all that it names is there. So drctl cannot tell whether data is missing, and has restored nothing`,
    next: [
      'add each claim to "expect": {apiVersion: v1, kind: PersistentVolumeClaim, name: NAME}. Then resume with --accept-definition --because "…"',
      'if no data is missing, leave this step out',
    ],
    lasting: true,
  };
}

/** A warning without a full stop. `volumes` is `never` unless a step says otherwise, and that is easily forgotten. */
export function startsEmptyText(
  { volumes, namespace }: Input,
  { name, copies, hasFiles }: BackupFacts,
  { missing, hasVolumes }: Pick<Seen, 'missing' | 'hasVolumes'>,
): string | undefined {
  const set = missing.find((one) => one.startsWith('StatefulSet '));
  if (volumes !== 'never' || set === undefined || hasVolumes || !(copies > 0 || hasFiles)) return undefined;
  return `This step restores NO data, and ${namespace} has no PersistentVolume now. So ${set} may start EMPTY. For the data in backup ${name}, give the step "volumes: restore-data"`;
}

/** A loss without a full stop, after the restore. A backup counts its copies, also where nothing tells of which claims they are. */
export function fewerText(
  { namespace }: Input,
  { name, copies, namespaces }: BackupFacts,
  { survivors }: Pick<Seen, 'survivors'>,
): string | undefined {
  const back = new Set(survivors.map(({ claim }) => claim?.name)).size;
  if (namespaces.join() !== namespace || copies <= back) return undefined;
  return `Backup ${name} has copies of ${counted(copies, 'volume')}, and ${namespace} has volumes for ${counted(back, 'claim')}. The others are NOT restored`;
}
