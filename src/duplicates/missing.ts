import type { NotRead } from '../ports/manifest-files.ts';
import { componentsOf, labelOf, type Deployment } from './deployments.ts';
import type { Kustomization } from './kustomization.ts';
import type { Manifest } from './manifest.ts';
import { isTrue } from './spelled.ts';

export interface Missing {
  /** Whether kustomize refuses to build the folder for `by`. Then its owner changes nothing and deletes nothing. `read`: the files and folders that it begins with. */
  readonly isRefused: (by: Manifest, deployment: Deployment, folder: string, read: readonly string[]) => boolean;
  /** Components that only deployments name. What a kustomization names is told where that is read. */
  readonly notSeen: () => readonly NotRead[];
}

/** kustomize builds a folder whole or not at all: one file or folder that is named and not there is an error, however deep it is named. */
export function missingAmong(kustomizations: readonly Kustomization[]): Missing {
  const byFolder = new Map(kustomizations.map((one) => [one.folder, one]));
  const notSeen = new Map<string, NotRead>();
  return {
    isRefused: (by, deployment, folder, read) => {
      const named = componentsOf(deployment, folder);
      const lost = isTrue(deployment.fields['ignoreMissingComponents'])
        ? []
        : named.filter((path) => !byFolder.has(path) && !path.includes('$'));
      for (const path of lost) {
        const reason = `${labelOf(by)} names a component that is not there, and is not built: ${path}`;
        notSeen.set(`${by.file}\0${reason}`, { file: by.file, line: by.line, reason });
      }
      const open = new Set([...read, ...named]);
      // a Set gives what is added while it is read
      for (const path of open) {
        const one = byFolder.get(path);
        if (one && (one.missing.length > 0 || isFlawed(one, deployment, folder))) return true;
        for (const next of one ? [...one.resources, ...one.components] : []) open.add(next);
      }
      return lost.length > 0;
    },
    notSeen: () => [...notSeen.values()],
  };
}

/**
 * An owner writes into the kustomization of its own folder before it builds. So an empty one builds nothing there, and all is pruned: with Flux
 * always (fluxcd/pkg kustomize, `GenerateManifest`), with Argo CD where the Application has settings for kustomize.
 */
function isFlawed({ flaw, folder }: Kustomization, { owner, fields, naming }: Deployment, top: string): boolean {
  if (flaw !== 'empty' || folder !== top) return flaw !== undefined;
  const isSet = (one: unknown): boolean => (typeof one === 'object' ? Object.keys(one ?? {}).length > 0 : Boolean(one));
  return owner.tool !== 'flux' && !Object.values({ ...fields, ...naming }).some(isSet);
}
