import { textAt } from '../../inventory/fields.ts';
import { AUTO_MODE_EBS } from '../../inventory/volume-handle.ts';
import type { Situation } from '../../model/action.ts';
import { autoModeCommand, lacksAutoModeTag } from '../../model/owner-tags.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Bare } from './bare-disks.ts';

/** So many ids still make a command that a person can read. */
const SHOWN = 12;

/** For the plan: disks that the new cluster may not be allowed to attach (fact 81). */
export function autoModeText(
  found: readonly { readonly bare: Bare; readonly made: KubeObject | string }[],
  { cluster }: Situation,
): string | undefined {
  const ids = found.flatMap(({ bare: { disk }, made }) => {
    const isOfAutoMode = textAt(made, 'spec', 'csi', 'driver') === AUTO_MODE_EBS;
    return disk && isOfAutoMode && lacksAutoModeTag(disk.tags, cluster?.lost) ? disk.id : [];
  });
  if (ids.length === 0) return undefined;
  const more = ids.length > SHOWN ? `, and the other ${ids.length - SHOWN} of this step` : '';
  return `EKS Auto Mode attaches only disks that are tagged with the name of its cluster. Until their claims are Bound, drctl would take such disks for another cluster's. So tag these afterwards${more}: ${autoModeCommand(ids.slice(0, SHOWN))}`;
}
