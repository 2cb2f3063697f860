import { isDeepStrictEqual } from 'node:util';
import { kubeWriteOf } from '../changes/index.ts';
import type { Change } from '../model/change.ts';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { groupOf } from '../model/object-ref.ts';

/** By kind: what its `spec` is given so that its controller does less. */
const STOPS: Readonly<Record<string, JsonObject>> = {
  'argoproj.io/Application': { syncPolicy: { automated: null } },
  'kustomize.toolkit.fluxcd.io/Kustomization': { suspend: true },
  'helm.toolkit.fluxcd.io/HelmRelease': { suspend: true },
  'velero.io/Schedule': { paused: true },
  'velero.io/BackupStorageLocation': { accessMode: 'ReadOnly' },
};

const NOTES = /^(?:(?:holder\.)?drctl\/|argocd\.argoproj\.io\/refresh$)/;

/**
 * Whether a Change only stops a deployer or a backup, and notes that. Nothing follows from it, so nothing has to be read for it: protection
 * must not wait for the right to read claims or disks.
 */
export function onlyStops(change: Change): boolean {
  const stop = STOPS[`${groupOf(change.object.apiVersion ?? '')}/${change.object.kind}`];
  const write = stop && kubeWriteOf(change);
  if (write?.verb !== 'patch' || !isJsonObject(write.patch)) return false;
  const { spec, metadata = {}, ...rest } = write.patch;
  if (!isJsonObject(metadata) || !isDeepStrictEqual(spec, stop)) return false;
  const { uid: _, annotations = {}, ...more } = metadata;
  const isNoted = isJsonObject(annotations) && Object.keys(annotations).every((key) => NOTES.test(key));
  // a read-only location ends unfinished backups: `velero/location` and its undo have looked for them, a plain patch has not
  if (change.object.kind === 'BackupStorageLocation' && isDeepStrictEqual(annotations, {})) return false;
  return isNoted && Object.keys({ ...rest, ...more }).length === 0;
}
