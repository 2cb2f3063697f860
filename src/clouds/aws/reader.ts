import type { Filter, Instance, Snapshot, Tag, Volume } from '@aws-sdk/client-ec2';
import type { CloudFilter, CloudMachine, CloudReader, CloudSnapshot, CloudVolume, Noted } from '../../ports/disks.ts';
import { CannotSee } from '../../world/trouble.ts';
import { codeOf } from './failures.ts';
import type { AskCloud } from './ask.ts';
import { isMadeFor, MADE_AS, madeForSearches, notedIn, type TagFilter } from './tags.ts';
import { commandOf } from './writes.ts';

/** Values that one EC2 filter takes, and what one page holds at most. */
const FILTER_VALUES = 200;
const PAGE = 500;

/**
 * `Describe…` to the last page, each page reduced at once to what is looked at: an answer of the SDK is several times as
 * large. Ids are asked for as filters: a missing one is then absent, and not an error for all. An account may hide what AWS
 * services manage, such as nodes and disks of EKS Auto Mode, from a caller that does not ask for it (fact 50).
 */
export function cloudReader(ask: AskCloud): CloudReader {
  return {
    async volumes(filter) {
      const { DescribeVolumesCommand } = await import('./ec2-sdk.ts');
      return inChunks(filter, { ids: 'volume-id', from: 'snapshot-id' }, (Filters) =>
        allPages(ask, 'EC2 volumes', async ({ ec2 }, NextToken) => {
          const page = await ec2.send(
            new DescribeVolumesCommand({ Filters, MaxResults: PAGE, NextToken, IncludeManagedResources: true }),
          );
          return { items: (page.Volumes ?? []).map(volumeOf), next: page.NextToken };
        }),
      );
    },
    async snapshots(filter) {
      const { DescribeSnapshotsCommand } = await import('./ec2-sdk.ts');
      return inChunks(filter, { ids: 'snapshot-id', from: 'volume-id' }, (Filters) =>
        // without an owner, every public snapshot of the region is searched
        allPages(ask, 'EC2 snapshots', async ({ ec2 }, NextToken) => {
          const page = await ec2.send(
            new DescribeSnapshotsCommand({ Filters, OwnerIds: ['self'], MaxResults: PAGE, NextToken }),
          );
          return { items: (page.Snapshots ?? []).map(snapshotOf), next: page.NextToken };
        }),
      );
    },
    async instances(ids) {
      const { DescribeInstancesCommand } = await import('./ec2-sdk.ts');
      return readShort([{ Name: 'instance-id', Values: [...ids] }], (Filters) =>
        allPages(ask, 'EC2 instances', async ({ ec2 }, NextToken) => {
          const page = await ec2.send(
            new DescribeInstancesCommand({ Filters, MaxResults: PAGE, NextToken, IncludeManagedResources: true }),
          );
          const items = (page.Reservations ?? []).flatMap(({ Instances }) => (Instances ?? []).map(instanceOf));
          return { items, next: page.NextToken };
        }),
      );
    },
    permitted: (write) =>
      ask(`whether we may ${write.action}`, async ({ ec2 }) => {
        try {
          await commandOf(ec2, write, true);
          return { allowed: true, reason: 'allowed' };
        } catch (error) {
          // an error in both cases (fact 52); it is about permission, not about the state of the resource
          if (codeOf(error) === 'DryRunOperation') return { allowed: true, reason: 'allowed by a dry run' };
          if (codeOf(error) !== 'UnauthorizedOperation') throw error;
          return { allowed: false, reason: error instanceof Error ? error.message : 'not authorized' };
        }
      }),
  };
}

type Page<T> = { readonly items: readonly T[]; readonly next: string | undefined };

async function allPages<T>(
  ask: AskCloud,
  what: string,
  read: (clients: Parameters<Parameters<AskCloud>[1]>[0], token: string | undefined) => Promise<Page<T>>,
): Promise<T[]> {
  const items: T[] = [];
  const seen = new Set<string>();
  for (let token: string | undefined; ;) {
    const page = await ask(what, (clients) => read(clients, token));
    items.push(...page.items);
    token = page.next;
    if (token === undefined || token === '') return items;
    if (seen.has(token))
      throw new CannotSee(what, {
        trouble: 'unreachable',
        effect: 'not-performed',
        again: false,
        reason: 'one page token was given twice',
      });
    seen.add(token);
  }
}

async function inChunks<T extends Noted & { readonly id: string }>(
  { ids, from, madeFor, madeAs, tags, tagged }: CloudFilter,
  names: { readonly ids: string; readonly from: string },
  read: (filters: Filter[]) => Promise<T[]>,
): Promise<T[]> {
  const named = [
    ...Object.entries(tags ?? {}).map(([key, values]) => [`tag:${key}`, values] as const),
    ...(madeAs ? [[`tag:${MADE_AS}`, madeAs] as const] : []),
    ...(tagged === undefined ? [] : [['tag-key', [tagged]] as const]),
    ...(from ? [[names.from, from] as const] : []),
    ...(ids ? [[names.ids, ids] as const] : []),
  ];
  const search = (first: readonly TagFilter[]): Promise<T[]> =>
    readShort(
      [...first, ...named].map(([Name, Values]) => ({ Name, Values: [...Values] })),
      read,
    );
  if (!madeFor) return search([]);
  const found = (await Promise.all(madeForSearches(madeFor).map(search))).flat();
  return [...new Map(found.map((one) => [one.id, one])).values()].filter(isMadeFor(madeFor));
}

/** Reads with filters of any length, in as many requests as it takes. A resource has one id and one value of a tag: no doubles. */
async function readShort<T>(
  filters: { Name: string; Values: string[] }[],
  read: (filters: Filter[]) => Promise<T[]>,
): Promise<T[]> {
  // asked for none: nothing, and not everything
  if (filters.some(({ Values }) => Values.length === 0)) return [];
  const long = filters.findIndex(({ Values }) => Values.length > FILTER_VALUES);
  const { Name = '', Values = [] } = filters[long] ?? {};
  if (long < 0) return read(filters);
  const chunks = Array.from({ length: Math.ceil(Values.length / FILTER_VALUES) }, (_, at) =>
    Values.slice(at * FILTER_VALUES, (at + 1) * FILTER_VALUES),
  );
  return (
    await Promise.all(chunks.map((chunk) => readShort(filters.with(long, { Name, Values: chunk }), read)))
  ).flat();
}

/** EC2 calls a hibernated machine stopped. Its memory is kept, with mounted filesystems and writes that are not on a disk yet (EC2 API, StateReason). */
function instanceOf(one: Instance): CloudMachine {
  const state = one.State?.Name ?? 'unknown';
  return {
    id: one.InstanceId ?? '',
    state: state === 'stopped' && one.StateReason?.Code?.endsWith('Hibernate') ? 'hibernated' : state,
    zone: one.Placement?.AvailabilityZone ?? '',
    clusters: notedIn(tagsOf(one.Tags)).clusters,
  };
}

function volumeOf(one: Volume): CloudVolume {
  return {
    id: one.VolumeId ?? '',
    state: one.State ?? 'unknown',
    sizeGiB: one.Size ?? 0,
    zone: one.AvailabilityZone ?? '',
    createTime: one.CreateTime?.toISOString() ?? '',
    ...notedIn(tagsOf(one.Tags)),
    attachments: (one.Attachments ?? []).map(({ InstanceId, State, Device }) => ({
      instance: InstanceId ?? '',
      state: State ?? 'unknown',
      ...(Device !== undefined && { device: Device }),
    })),
    ...(one.VolumeType !== undefined && { type: one.VolumeType }),
    ...(one.Encrypted !== undefined && { encrypted: one.Encrypted }),
    ...(one.SnapshotId !== undefined && one.SnapshotId !== '' && { snapshotId: one.SnapshotId }),
    ...(one.SourceVolumeId && { clonedFrom: one.SourceVolumeId }),
  };
}

/** Stands in the place of a volume where a snapshot was copied (docs.aws.amazon.com/ebs, "Copy an Amazon EBS snapshot"). */
const NO_VOLUME = /^vol-f+$/;

/** The description that the console proposes for a copy. A person may have written another one. */
const COPIED_FROM = /\[Copied (snap-[\da-f]+) from /;

function snapshotOf(one: Snapshot): CloudSnapshot {
  const copiedFrom = COPIED_FROM.exec(one.Description ?? '')?.[1];
  return {
    id: one.SnapshotId ?? '',
    volumeId: one.VolumeId ?? '',
    state: one.State ?? 'unknown',
    startTime: one.StartTime?.toISOString() ?? '',
    ...notedIn(tagsOf(one.Tags)),
    ...(NO_VOLUME.test(one.VolumeId ?? '') && { isCopied: true }),
    ...(one.StorageTier === 'archive' && { isArchived: true }),
    ...(copiedFrom !== undefined && { copiedFrom }),
    ...(one.Encrypted !== undefined && { encrypted: one.Encrypted }),
    ...(one.VolumeSize !== undefined && { sizeGiB: one.VolumeSize }),
    ...(one.Progress !== undefined && { progress: one.Progress }),
  };
}

function tagsOf(tags: readonly Tag[] | undefined): Record<string, string> {
  return Object.fromEntries((tags ?? []).flatMap(({ Key, Value }) => (Key === undefined ? [] : [[Key, Value ?? '']])));
}
