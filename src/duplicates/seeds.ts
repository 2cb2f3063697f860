import { installedAmong } from './chart-folders.ts';
import { isManaged } from './managed.ts';
import type { Manifest, Unrendered } from './manifest.ts';

/**
 * An Application that a person applies to begin with, and the one that its chart then makes of the same name, for the same chart: it deploys
 * itself from then on. As a sentence; undefined for any other pair. `piped` is the file name of what was rendered.
 */
export function whySeed(
  manifests: readonly Manifest[],
  charts: readonly Unrendered[],
  piped: string,
): string | undefined {
  const [seed, ...others] = manifests.filter(({ file }) => file !== piped);
  if (manifests.length !== 2 || others.length > 0 || seed?.kind !== 'Application' || isManaged(seed.owner))
    return undefined;
  const chart = charts.find(({ folder }) => manifests.every((one) => installedAmong([one])(folder)));
  return chart && `${seed.file} may only begin what the chart ${chart.folder} then deploys itself`;
}
