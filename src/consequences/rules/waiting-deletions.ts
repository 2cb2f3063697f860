import { detachedBy } from '../../changes/index.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, Reaction } from '../rule.ts';
import { isKind, nameOf } from '../thing.ts';
import { isFluxDeployer } from './flux-resources.ts';
import { goesWith } from './goes-with.ts';
import { mayConcernProgram, mayMendProgram } from './may-mend.ts';
import { keepAdvice } from './reach.ts';
import { afterDetach } from './stalled.ts';
import { isReleased, type Waiting, waitingData } from './waiting-data.ts';

/**
 * A deletion waits as long as the program that carries it out does not work: the driver of a disk whose volume is Released, or the
 * operator or deployer whose finalizer is on its resource. In a disaster such programs are broken, or people stop them to save what is left.
 * No object says which program that is, or what it lacks. So while data waits, drctl asks about each change that may mend one.
 */
export const waitingDeletions: ConsequenceRule = {
  name: 'waiting-deletions',
  controller: 'the driver, operator or deployer that works again',
  foresees:
    'a deletion that waits for its program goes on once that starts or gets what it lacks; one of an attached disk, once that is detached',
  concerns: (change) => detachedBy(change) !== undefined || mayConcernProgram(change),
  react(event, view): Reaction[] {
    if (event.detached !== undefined) return keptByAttachment(event.detached, view);
    if (!mayMendProgram(event)) return [];
    const waiting = [...waitingData(view), ...behindDeployers(view)];
    const [first, ...more] = waiting;
    if (!first) return [];
    const others = more.length > 0 ? ` (and ${more.length} more)` : '';
    const disks = waiting.map(({ thing }) => thing).filter(({ object }) => !object.apiVersion.startsWith('velero.io/'));
    const keep = disks.length > 0 ? `. ${keepAdvice(disks)}` : '';
    const through = `${first.why}${others}. If this step starts or mends the program that deletes it, the data goes${keep}`;
    return [{ thing: first.thing, through, data: 'unknown', may: true }];
  },
};

/** A deployer cannot end its deletion without its project, its login to the cluster, or its rights. */
function behindDeployers(view: ClusterView): Waiting[] {
  return view
    .terminating()
    .filter((one) => isKind(one, 'argoproj.io', 'Application') || isFluxDeployer(one))
    .flatMap((deployer) =>
      goesWith(deployer, view)
        .filter((thing) => dataOf(thing, view) === 'lost')
        .map((thing) => ({ thing, why: `${nameOf(deployer)} is being deleted, and takes it along` })),
    );
}

/** EC2 deletes no volume that is attached, and its driver tries again and again (aws-ebs-csi-driver#627). */
function keptByAttachment(disk: string, view: ClusterView): Reaction[] {
  return view.ofKind('', 'PersistentVolume').flatMap((thing) => {
    const { phase, handle } = pvFactsOf(thing.object);
    const isDue = isReleased(thing) && dataOf(thing, view) === 'lost';
    if (ec2VolumeIdOf(handle) !== disk) return [];
    if (!isDue) return afterDetach(thing, view);
    const through = `It is ${phase} with policy Delete, and its driver deletes ${disk} as soon as that is detached. To keep the disk, give it policy Retain first (pv/retain)`;
    return [{ thing, through }];
  });
}
