import { commandLine } from '../../model/quote.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { fieldOf, listAt, numberAt, textAt, textsAt } from '../fields.ts';
import type { MemberGroup, Operator, Storage } from './operator.ts';
import { storageIn } from './storage.ts';
import { byName, numbered } from './by-name.ts';
import { firstIds, fullIds } from './strimzi-ids.ts';

const PAUSE = 'strimzi.io/pause-reconciliation';

/**
 * Finds its claims by name. A new Kafka gets a new cluster id, which the old volumes refuse: create it paused, and write the old id
 * into its status first (github.com/strimzi/strimzi-kafka-operator, documentation: "Recovering a deleted cluster from persistent volumes").
 */
export const strimzi: Operator = {
  name: 'Strimzi',
  versions: ['kafka.strimzi.io/v1', 'kafka.strimzi.io/v1beta2'],
  kind: 'Kafka',
  resource: 'kafkas',
  switches: [{ field: PAUSE, value: 'true' }],
  marksOf: byName((name) => String.raw`data-(?:\d+-)?${name}-.+-`),
  siblingsOf: (kafka, claim, beside) => [
    ...volumesBeside(kafka, claim, beside).keys(),
    ...zooKeeperClaims(kafka),
    ...brokerClaims(kafka, beside),
  ],
  groupsOf,
  storageOf,
  podOf: (_, claim) => claim.replace(/^data-(?:\d+-)?/, ''),
  placementOf,
  harmOfOlder,
  byHand,
  pools: {
    kind: 'KafkaNodePool',
    label: 'strimzi.io/cluster',
    poolOf: (kafka, claim) => nodeIdsOf(kafka.metadata.name, [claim])[0]?.[0],
    whyNot: whyNotPools,
  },
  ifMadeEarly:
    'With KRaft it then has a new status.clusterId, which its old volumes refuse. Before its pods start, write back the id from meta.properties on these volumes. Its pools may also have other node ids now, and leave their old claims unused',
};

/** Without it new pools are numbered from 0, one pool after the other (strimzi-kafka-operator: `NodeIdAssignor`). */
const NEXT_IDS = 'strimzi.io/next-node-ids';

/** The part of the manifests that describes the node of this claim. Before pools, the claims were named after `kafka` and `zookeeper`. */
function partsOf(kafka: KubeObject, claim: string, beside: readonly KubeObject[]): { pool: unknown; shared: unknown } {
  const { name } = kafka.metadata;
  const [[pool] = []] = nodeIdsOf(name, [claim]);
  const own = poolsOf(kafka, beside).find(({ metadata }) => metadata.name === pool);
  return { pool: own?.['spec'], shared: fieldOf(kafka, 'spec', pool === 'zookeeper' ? pool : 'kafka') };
}

/** A pool has its own template for pods, or takes that of the Kafka. */
function placementOf(kafka: KubeObject, claim: string, beside: readonly KubeObject[]): unknown {
  const { pool, shared } = partsOf(kafka, claim, beside);
  return fieldOf(pool, 'template', 'pod') ?? fieldOf(shared, 'template', 'pod');
}

/** The volumes that the manifests give the node of this claim, by the names of their claims. */
function volumesBeside(kafka: KubeObject, claim: string, beside: readonly KubeObject[]): Map<string, unknown> {
  const { name } = kafka.metadata;
  const { pool, shared } = partsOf(kafka, claim, beside);
  const kept = keptVolumes(pool ?? shared);
  return new Map(
    nodeIdsOf(name, [claim]).flatMap(([own, [id = 0]]) =>
      kept.map(([start, volume]) => [`${start}-${name}-${own}-${id}`, volume] as const),
    ),
  );
}

/** Claims of `jbod` storage have the id of their volume in the name, and others have not. */
function keptVolumes(nodes: unknown): [start: string, volume: unknown][] {
  const storage = fieldOf(nodes, 'storage');
  if (isKept(storage)) return [['data', storage]];
  return listAt(storage, 'volumes')
    .filter(isKept)
    .map((one) => [`data-${numberAt(one, 'id') ?? 0}`, one]);
}

/** Older versions let `overrides` give single brokers another class. */
function storageOf(kafka: KubeObject, claim: string, beside: readonly KubeObject[]): Storage | undefined {
  const volume = volumesBeside(kafka, claim, beside).get(claim);
  const own = listAt(volume, 'overrides').find((one) => claim.endsWith(`-${numberAt(one, 'broker') ?? ''}`));
  return volume === undefined ? undefined : storageIn({}, textAt(own, 'class') ?? textAt(volume, 'class'));
}

function isKept(storage: unknown): boolean {
  return textAt(storage, 'type') === 'persistent-claim';
}

function poolsOf({ metadata: { name, namespace } }: KubeObject, beside: readonly KubeObject[]): KubeObject[] {
  return beside.filter(
    ({ kind, metadata }) =>
      kind === 'KafkaNodePool' &&
      metadata.labels?.['strimzi.io/cluster'] === name &&
      (metadata.namespace ?? namespace) === (namespace ?? metadata.namespace),
  );
}

/** Controllers keep the list of topics, and a majority of them elects the leader. Brokers may delete partitions that are not on its list. */
function emptyControllers(
  kafka: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): string | undefined {
  const ids = new Map(nodeIdsOf(kafka.metadata.name, claims));
  const pools = poolsOf(kafka, beside).filter(({ spec }) => textsAt(spec, 'roles').includes('controller'));
  const wanted = pools.reduce((sum, { spec }) => sum + (numberAt(spec, 'replicas') ?? 1), 0);
  const kept = pools.flatMap(({ metadata }) => ids.get(metadata.name) ?? []).length;
  if (kept * 2 >= wanted) return undefined;
  const which = kept === 0 ? 'its' : `${wanted - kept} of its ${wanted}`;
  return `${which} controllers, pool ${pools.map(({ metadata }) => metadata.name).join(' and ')}, have no claim`;
}

/** An empty ZooKeeper makes a new cluster id, which the old volumes of the brokers refuse. */
function zooKeeperClaims(kafka: KubeObject): string[] {
  const zooKeeper = fieldOf(kafka, 'spec', 'zookeeper');
  return isKept(fieldOf(zooKeeper, 'storage'))
    ? numbered(`data-${kafka.metadata.name}-zookeeper-`, numberAt(zooKeeper, 'replicas'))
    : [];
}

function hasPools(kafka: KubeObject, beside: readonly KubeObject[]): boolean {
  return poolsOf(kafka, beside).length > 0 || kafka.metadata.annotations?.['strimzi.io/node-pools'] === 'enabled';
}

/** Without pools, brokers are numbered from 0: the manifest tells all their claims. */
function brokerClaims(kafka: KubeObject, beside: readonly KubeObject[]): string[] {
  const brokers = fieldOf(kafka, 'spec', 'kafka');
  // with KRaft there are pools, also where the manifests lack them
  if (hasPools(kafka, beside) || fieldOf(kafka, 'spec', 'zookeeper') === undefined) return [];
  const count = numberAt(brokers, 'replicas') ?? 0;
  return keptVolumes(brokers).flatMap(([start]) => numbered(`${start}-${kafka.metadata.name}-kafka-`, count));
}

/** Empty where the Kafka has pools and the manifests have none: a person makes them. With pools, `spec.kafka.replicas` is ignored. */
function groupsOf(kafka: KubeObject, claims: readonly string[], beside: readonly KubeObject[]): MemberGroup[] {
  const { name } = kafka.metadata;
  const specs = new Map(poolsOf(kafka, beside).map(({ metadata, spec }): [string, unknown] => [metadata.name, spec]));
  const brokers = fieldOf(kafka, 'spec', 'kafka');
  const hasNoPools = !hasPools(kafka, beside);
  if (hasNoPools && numberAt(brokers, 'replicas') !== undefined) specs.set('kafka', brokers);
  if (specs.size === 0) return [];
  const nodes = withoutNeighbours(kafka, claims, beside).flatMap((claim) =>
    nodeIdsOf(name, [claim]).flatMap(([pool, [id = 0]]) => (pool === 'zookeeper' ? [] : { claim, pool, id })),
  );
  const used = nodes.filter(({ claim, pool, id }) => {
    const spec = specs.get(pool);
    const isMounted = fieldOf(spec, 'storage') === undefined || volumesBeside(kafka, claim, beside).has(claim);
    // without pools, brokers are numbered from 0
    return spec !== undefined && isMounted && (!hasNoPools || id < (numberAt(spec, 'replicas') ?? 0));
  });
  const membersOf = (some: typeof nodes): string[][] =>
    [...Map.groupBy(some, ({ id }) => id).values()].map((own) => own.map(({ claim }) => claim));
  const groups = [...specs].map(([pool, spec]) => ({
    name: hasNoPools ? 'spec.kafka' : `pool ${pool}`,
    wanted: textAt(spec, 'storage', 'type') === 'ephemeral' ? 0 : (numberAt(spec, 'replicas') ?? 0),
    members: membersOf(used.filter((one) => one.pool === pool)),
  }));
  return [...groups, { name: 'no pool', wanted: 0, members: membersOf(nodes.filter((one) => !used.includes(one))) }];
}

/** The claims of a Kafka or StatefulSet `main-eu` look like those of a pool of `main`. */
function withoutNeighbours(kafka: KubeObject, claims: readonly string[], beside: readonly KubeObject[]): string[] {
  const { name } = kafka.metadata;
  const others = beside.flatMap(({ kind, metadata }) => (['Kafka', 'StatefulSet'].includes(kind) ? metadata.name : []));
  const own = new Set(['kafka', 'zookeeper', ...poolsOf(kafka, beside).map(({ metadata }) => metadata.name)]);
  const isAnothers = (pool: string): boolean =>
    !own.has(pool) && others.some((one) => one.length > name.length && `${name}-${pool}-`.startsWith(`${one}-`));
  return claims.filter((claim) => !nodeIdsOf(name, [claim]).some(([pool]) => isAnothers(pool)));
}

/** Controllers and ZooKeeper keep the list of topics. */
function harmOfOlder(
  kafka: KubeObject,
  [older]: readonly [string, string],
  beside: readonly KubeObject[],
): string | undefined {
  const isZooKeeper = zooKeeperClaims(kafka).includes(older);
  return isZooKeeper || textsAt(partsOf(kafka, older, beside).pool, 'roles').includes('controller')
    ? 'If a node with an older list of topics becomes the leader, the brokers may DELETE the topics that were made since. It cannot become the leader if most of the voting nodes have the newer data'
    : undefined;
}

type ByHand = ReturnType<NonNullable<Operator['byHand']>>;

function byHand(kafka: KubeObject, claims: readonly string[], beside: readonly KubeObject[]): ByHand {
  return afterControllers(kafka, emptyControllers(kafka, claims, beside), withOldIds(kafka, claims, beside));
}

/** A new pool gets the lowest ids that are free, unless its annotation names others. */
function whyNotPools(
  kafka: KubeObject,
  pools: readonly KubeObject[],
  claims: readonly string[],
  beside: readonly KubeObject[],
): ByHand {
  const had = new Map(nodeIdsOf(kafka.metadata.name, claims));
  const full = fullIds(had, [...poolsOf(kafka, beside), ...pools]);
  const isNeeded = pools.some(({ metadata }) => had.has(metadata.name));
  const next = pools.flatMap((pool) => {
    const { name, annotations = {} } = pool.metadata;
    const [ids, all, said] = [had.get(name) ?? [], full.get(name) ?? [], annotations[NEXT_IDS]?.replaceAll(' ', '')];
    const given = firstIds(said ?? '', all.length);
    const isOfOthers = (id: number): boolean => [...had].some(([other, own]) => other !== name && own.includes(id));
    const isRight =
      said === undefined
        ? pools.length === 1 && ids.every((id, at) => id === at)
        : given.length === all.length && ids.every((id) => given.includes(id)) && !given.some(isOfOthers);
    return !isNeeded || all.length === 0 || isRight
      ? []
      : [
          ...exportedIds(kafka, [name, ids], beside),
          `give pool ${name} the annotation ${NEXT_IDS}: "[${all.join(',')}]" in its manifest: --accept-definition --because "…"`,
        ];
  });
  const isVoting = pools.some(({ spec }) => textsAt(spec, 'roles').includes('controller'));
  const empty = isVoting ? emptyControllers(kafka, claims, beside) : undefined;
  if (empty === undefined) return next.length === 0 ? undefined : { because: OTHER_IDS, next };
  return afterControllers(kafka, empty, {
    because: OTHER_IDS,
    next: [...next, 'create the pools yourself, and resume'],
  });
}

const OTHER_IDS = 'Strimzi may give its nodes other ids than its old volumes have';

/** A warning, where an export of the pool has other ids than its claims. */
function exportedIds(
  kafka: KubeObject,
  [pool, ids]: readonly [string, readonly number[]],
  beside: readonly KubeObject[],
): string[] {
  const said = poolsOf(kafka, beside).flatMap((one) =>
    one.metadata.name === pool ? listAt(one, 'status', 'nodeIds').map(Number) : [],
  );
  return said.length === 0 || (said.every((id) => ids.includes(id)) && ids.every((id) => said.includes(id)))
    ? []
    : [
        `check the ids first: the export of pool ${pool} has nodes ${said.join(', ')}, and its claims are of ${ids.join(', ')}. A disk may be missing, or be left from an earlier node`,
      ];
}

/** `empty` says which controllers have no claim. */
function afterControllers(kafka: KubeObject, empty: string | undefined, steps: ByHand): ByHand {
  if (empty === undefined) return steps;
  return {
    because: `${empty}. Empty controllers know no topic, and the brokers may then DELETE their partitions`,
    next: [
      `look for their disks: drctl volumes --namespace ${kafka.metadata.namespace ?? ''}`,
      'if the pool had another name, correct its manifest: --accept-definition --because "…"',
      'if their disks are gone, drctl cannot make this safe. Copy all disks, and give the empty controllers the metadata log of another, if one is left. ONLY THEN do what follows',
      ...(steps?.next ?? []),
    ],
  };
}

/** With ZooKeeper the cluster id is on the volumes of that, and the operator reads it there. */
function withOldIds(kafka: KubeObject, claims: readonly string[], beside: readonly KubeObject[]): ByHand {
  const { name, namespace = '' } = kafka.metadata;
  const kubectl = (...words: readonly string[]): string => commandLine(['kubectl', '-n', namespace, ...words]);
  const hasZooKeeper = fieldOf(kafka, 'spec', 'zookeeper') !== undefined;
  // the disks of ZooKeeper may be left from before a migration to KRaft
  const pools = nodeIdsOf(name, withoutNeighbours(kafka, claims, beside)).filter(
    ([pool]) => pool !== 'zookeeper' || poolsOf(kafka, beside).some(({ metadata }) => metadata.name === pool),
  );
  const full = fullIds(new Map(pools), poolsOf(kafka, beside));
  const isInOrder =
    brokerClaims(kafka, beside).length > 0 ||
    pools.length === 0 ||
    (full.size === 1 && pools.every(([, ids]) => ids.every((id, at) => id === at)));
  // the Topic Operator of older versions remembers its topics, and deletes those whose KafkaTopic is gone (strimzi-kafka-operator#1593)
  const mayDeleteTopics = hasZooKeeper && fieldOf(kafka, 'spec', 'entityOperator', 'topicOperator') !== undefined;
  if (hasZooKeeper && isInOrder && !mayDeleteTopics) return undefined;
  const first = [
    ...pools.flatMap((one) => exportedIds(kafka, one, beside)),
    ...(mayDeleteTopics
      ? [
          'unless you have the KafkaTopic of each topic, also of __consumer_offsets, take topicOperator out of the manifest: --accept-definition --because "…"',
        ]
      : []),
    'create its KafkaTopic, KafkaUser and KafkaNodePool objects',
    ...(isInOrder ? [] : [...full]).map(
      ([pool, ids]) =>
        `give pool ${pool} these node ids, or old disks may stay unused: ${kubectl('annotate', 'kafkanodepool', pool, '--overwrite', `${NEXT_IDS}=[${ids.join(',')}]`)}`,
    ),
  ];
  if (hasZooKeeper)
    return {
      because: mayDeleteTopics ? 'its Topic Operator may DELETE each topic whose KafkaTopic is missing' : OTHER_IDS,
      next: [...first, 'then create the Kafka, and resume'],
    };
  const id = JSON.stringify({ status: { clusterId: 'OLD_ID' } });
  return {
    because: 'Strimzi would give it a new cluster id, which its old volumes refuse',
    next: [
      ...first,
      `create the Kafka with the annotation ${PAUSE}: "true"`,
      `write the old id, which is in meta.properties on its volumes: ${kubectl('patch', 'kafka', name, '--subresource=status', '--type=merge', '-p', id)}`,
      `then let Strimzi go on, and resume: ${kubectl('annotate', 'kafka', name, `${PAUSE}-`)}`,
    ],
  };
}

/** By pool, the lowest first. A claim is called `data-[VOLUME-]KAFKA-POOL-ID`. */
function nodeIdsOf(kafka: string, claims: readonly string[]): [pool: string, ids: number[]][] {
  const pattern = new RegExp(String.raw`^data-(?:\d+-)?${kafka.replaceAll('.', String.raw`\.`)}-(.+)-(\d+)$`);
  const nodes = claims.flatMap((claim) => {
    const [, pool, id] = pattern.exec(claim) ?? [];
    return pool === undefined ? [] : { pool, id: Number(id) };
  });
  return [...Map.groupBy(nodes, ({ pool }) => pool)].map(([pool, own]) => [
    pool,
    [...new Set(own.map(({ id }) => id))].toSorted((a, b) => a - b),
  ]);
}
