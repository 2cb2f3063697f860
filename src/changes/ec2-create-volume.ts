import { tagSpecification } from '../model/aws-tags.ts';
import type { Change } from '../model/change.ts';
import { labelOf } from '../model/object-ref.ts';
import { commandLine } from '../model/quote.ts';
import type { ChangeKind } from '../ports/change-kind.ts';
import type { CloudVolume, CloudWrite } from '../ports/disks.ts';
import { allowed } from './allowed.ts';
import { BODIES, bodyOf } from './bodies.ts';
import { valueAt } from './fields.ts';
import { GO, stop } from './kube-target.ts';

const body = BODIES['ec2/create-volume'];

export interface VolumeSpec {
  readonly snapshotId: string;
  readonly zone: string;
  /** Absent: that of the snapshot. */
  readonly sizeGiB?: number;
  readonly tags: Readonly<Record<string, string>>;
  /** EC2 makes one volume for one token, however often it is asked. */
  readonly token: string;
  readonly because?: string;
}

export function volumeFromSnapshot({ because, ...spec }: VolumeSpec): Change {
  const { snapshotId, zone, tags } = spec;
  return allowed({
    kind: 'ec2/create-volume',
    object: { endpoint: 'aws', kind: 'Volume', name: `from ${snapshotId}` },
    before: null,
    after: { zone, tags },
    risk: 'safe',
    body: spec,
    ...(because !== undefined && { because }),
  });
}

export const ec2CreateVolume: ChangeKind = {
  kind: 'ec2/create-volume',
  summary: 'Make an EBS volume from a snapshot',
  body,
  repeat: 'repeatable',
  describe(change) {
    const { zone, sizeGiB } = bodyOf('ec2/create-volume', change);
    return `${labelOf(change.object)}: create in ${zone}${sizeGiB === undefined ? '' : ` with ${sizeGiB} GiB`}`;
  },
  command(change) {
    const { snapshotId, zone, sizeGiB, tags, token } = bodyOf('ec2/create-volume', change);
    const where = ['--snapshot-id', snapshotId, '--availability-zone', zone, '--volume-type', 'gp3'];
    const spec = tagSpecification('volume', tags);
    return commandLine([
      'aws',
      'ec2',
      'create-volume',
      ...where,
      ...(sizeGiB === undefined ? [] : ['--size', String(sizeGiB)]),
      '--client-token',
      token,
      '--tag-specifications',
      spec,
    ]);
  },
  permission: (change) => [{ endpoint: 'aws', write: writeOf(change) }],
  async guard(change, world) {
    const { snapshotId } = bodyOf('ec2/create-volume', change);
    const [snapshot] = await world.cloud.snapshots({ ids: [snapshotId] });
    return snapshot?.state === 'completed' ? GO : stop(`Snapshot ${snapshotId} is ${snapshot?.state ?? 'not there'}`);
  },
  perform: (change, outlet) => outlet.cloud(writeOf(change)),
  async probe(change, world) {
    const { snapshotId, tags } = bodyOf('ec2/create-volume', change);
    const made = await world.cloud.volumes({ from: [snapshotId] });
    const isOurs = (one: CloudVolume): boolean => Object.entries(tags).every(([key, value]) => one.tags[key] === value);
    // one that EC2 does not show yet is asked for again, and the same token makes no second one
    return made.some(isOurs) ? 'done' : 'absent';
  },
  leaves({ object }, result) {
    const id = valueAt(result, 'volumeId');
    const mind = 'a claim may be on it by now, and a later run may take it. drctl volumes shows that';
    return {
      remnants: [
        { kind: 'disk', object: labelOf(object), what: typeof id === 'string' ? `new disk ${id}` : 'new disk', mind },
      ],
    };
  },
};

function writeOf(change: Change): CloudWrite {
  return { action: 'CreateVolume', ...bodyOf('ec2/create-volume', change) };
}

/** The id of the snapshot out of which this Change makes a volume; undefined for all other Changes. */
export function snapshotUsedBy(change: Change): string | undefined {
  return change.kind === 'ec2/create-volume' ? bodyOf('ec2/create-volume', change).snapshotId : undefined;
}
