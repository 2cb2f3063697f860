import { z } from 'zod';
import { emptyCopies } from '../../inventory/copies.ts';
import { numberAt } from '../../inventory/fields.ts';
import { setsOfManifests } from '../../inventory/manifests.ts';
import { survey } from '../../inventory/survey.ts';
import { setFactsOf } from '../../inventory/workloads.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { isDrctlError } from '../../model/errors.ts';
import { PROXY_FORM, proxyScopesOf, proxyUrlOf } from '../../model/proxy-url.ts';
import { CANNOT_SEE, isForbidden, type KubeObject, type ReadWorld } from '../../ports/read-world.ts';
import { REPLICAS_NOTE } from '../members.ts';
import { onEitherCluster } from '../scopes.ts';
import { type Answers, type MemberState, PATHS, SERVICES, stateOf } from './answers.ts';
import { type Facts, memberVolume, volumesEvidence, withoutTwins } from './volumes.ts';
import { SAY_IMPACT } from '../next.ts';

/** A name in the place of a member's, to see what an address comes to. */
const SAMPLE = 'member-0';

const input = z
  .strictObject({
    namespace: z.string().min(1).describe('Where the service lives'),
    service: z.enum(SERVICES).describe('How its members are asked'),
    statefulSet: z.string().min(1).describe('The StatefulSet that its members belong to'),
    members: z.int().min(1).max(1_000).describe('How many members it has: all of them, not those that run'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe('A file or directory: while the StatefulSet is not there, its manifest may not have more members'),
    template: z
      .string()
      .min(1)
      .default('data')
      .describe('The volumeClaimTemplate of the volume with its data. Its other templates are checked too'),
    stage: z
      .enum(['volumes', 'ready'])
      .describe(
        'volumes: before a member starts, every one has its own old volume, or one restored from a snapshot. ready: they have formed a quorum',
      ),
    url: z
      .string()
      .regex(/\{member\}/, 'it holds {member}')
      .refine(isAddress, `it begins with http:// or https://, or is ${PROXY_FORM}`)
      .optional()
      .describe(
        'For ready: where a member answers, also through the API server (cluster:…); {member} stands for its pod. ZooKeeper: its AdminServer; etcd: its client URL; Kafka: its JMX exporter',
      ),
  })
  .refine(({ stage, url }) => stage !== 'ready' || url !== undefined, {
    message: 'stage ready needs url',
    path: ['url'],
  });

type Input = z.infer<typeof input>;

/** `names` are those of the claims of all members. */
type OfMembers =
  { readonly facts: Facts; readonly names: readonly string[] } | { readonly states: readonly MemberState[] };

/** `size`: how many members the StatefulSet has, or gets when drctl starts or makes it; 0 where nothing tells. `isOff`: it has no replica, and no operator will give it one. */
type Seen = OfMembers & { readonly size: number; readonly isOff: boolean };

/**
 * All members start or none, because members with empty volumes form a healthy quorum that has lost everything (fact 28).
 * This action changes nothing. Before the start it is satisfied or blocked. After the start it waits until every member
 * is in the quorum.
 */
export const quorumCheck = defineAction<ReadWorld, Input, Seen>({
  name: 'quorum/check',
  summary: 'All members on their own volumes before any starts; then all of them in a quorum',
  kind: 'converge',
  input,
  touches: ({ namespace, stage, url = '' }) => [
    ...['StatefulSet', ...(stage === 'volumes' ? ['PersistentVolumeClaim', 'PersistentVolume'] : ['Pod'])].flatMap(
      (kind) =>
        onEitherCluster({
          verbs: [],
          kinds: [kind],
          worst: 'safe',
          atMost: 0,
          ...(kind !== 'PersistentVolume' && { namespaces: [namespace] }),
        }),
    ),
    ...proxyScopesOf(ofMember(url, SAMPLE)),
  ],
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan,
});

async function observe(given: Input, world: ReadWorld, situation: Situation): Promise<Seen> {
  const { namespace, statefulSet: name } = given;
  const set = await world.kube(situation.endpoint).get({ apiVersion: 'apps/v1', kind: 'StatefulSet', namespace, name });
  const meant = set ?? (await setInManifests(given, world, situation));
  const size = set
    ? Math.max(numberAt(set, 'spec', 'replicas') ?? 1, Number(set.metadata.annotations?.[REPLICAS_NOTE]) || 0)
    : (numberAt(meant, 'spec', 'replicas') ?? 0);
  // a member with an empty log beside its old data loses as much as an empty one
  const templates = new Set([given.template, ...(meant ? setFactsOf(meant).templates : [])]);
  const claims = [...templates].flatMap((template) => membersOf(given).map((member) => `${template}-${member}`));
  const isOff = set !== undefined && numberAt(set, 'spec', 'replicas') === 0 && !set.metadata.ownerReferences?.length;
  return { size, isOff, ...(await observeMembers(given, claims, world, situation)) };
}

async function setInManifests(
  { manifests, namespace, statefulSet }: Input,
  world: ReadWorld,
  { baseDir }: Situation,
): Promise<KubeObject | undefined> {
  const sets = manifests === undefined ? undefined : await setsOfManifests(world, manifests, namespace, baseDir);
  return sets?.get(statefulSet);
}

async function observeMembers(
  given: Input,
  names: readonly string[],
  world: ReadWorld,
  { endpoint, cluster, impactAt }: Situation,
): Promise<OfMembers> {
  if (given.stage === 'ready')
    return { states: await Promise.all(membersOf(given).map((one) => ask(one, given, world))) };
  const { claims, volumes, cloud } = await survey(world, {
    endpoint,
    cluster,
    namespace: given.namespace,
    claims: names,
  });
  const copies = await emptyCopies(cloud?.volumes ?? [], world.cloud, impactAt);
  return { names, facts: { claims, volumes, cloud: cloud?.volumes, copies } };
}

async function ask(member: string, { service, url = '' }: Input, world: ReadWorld): Promise<MemberState> {
  const base = ofMember(url, member).replace(/\/$/, '');
  const refusals: string[] = [];
  const answers: Answers = await Promise.all(
    PATHS[service].map(async (path) => {
      try {
        return await world.http({ method: 'GET', url: `${base}${path}` });
      } catch (error) {
        // a member that does not answer is not ready, and is waited for; one that may not be asked never will be
        if (!isDrctlError(error) || error.code !== CANNOT_SEE || isForbidden(error)) throw error;
        refusals.push(error.message.replace(/^cannot see /, ''));
        return undefined;
      }
    }),
  );
  const state = stateOf(service, member, answers);
  // whether it is not up yet or the address is wrong, only this tells
  const [reason] = refusals.toSorted();
  return reason === undefined ? state : { ...state, says: `${state.says}: ${reason}` };
}

function ofMember(url: string, member: string): string {
  return url.replaceAll('{member}', member);
}

function isAddress(url: string): boolean {
  return /^https?:\/\//.test(url) || proxyUrlOf(ofMember(url, SAMPLE)) !== undefined;
}

function membersOf({ statefulSet, members }: Input): string[] {
  return Array.from({ length: members }, (_, ordinal) => `${statefulSet}-${ordinal}`);
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  if (seen.size > given.members)
    return {
      effect: 'blocked',
      because: `StatefulSet ${given.namespace}/${given.statefulSet} has ${seen.size} members, and this step looks at ${given.members}: the others could start on empty volumes`,
      next: [
        `in a copy of the runbook, give each step about ${given.statefulSet} its ${seen.size} members and their claims`,
      ],
      lasting: true,
    };
  if (seen.isOff && given.stage === 'ready') return waitForStart(given, seen.size);
  return 'facts' in seen ? planVolumes(given, seen.names, seen.facts, situation) : planReady(given, seen.states);
}

/** A wait and no block: an earlier step, or a person, may still start the members. `kube/start` starts only what drctl has stopped, so the plan warns of any other set. */
function waitForStart({ namespace, statefulSet, members }: Input, size: number): Planned {
  const key = `StatefulSet ${namespace}/${statefulSet}`;
  const because = `${key} has 0 replicas. Once each member has its own volume, start them: kubectl -n ${namespace} scale statefulset/${statefulSet} --replicas=${members}`;
  const mind = `${key} has 0 replicas, and drctl has not stopped it. If no earlier step starts it, the run waits until you start it`;
  return {
    effect: 'changes',
    items: [waitFor(key, because)],
    because: `${key} has 0 replicas`,
    ...(size === 0 && { mind, lasting: 'name' }),
  };
}

function planVolumes(given: Input, claims: readonly string[], facts: Facts, situation: Situation): Planned {
  const { impactAt } = situation;
  if (impactAt === undefined)
    return {
      effect: 'blocked',
      because: 'which volumes are from before the disaster cannot be told',
      next: [SAY_IMPACT],
    };
  const volumes = withoutTwins(claims.map((claim) => memberVolume(claim, facts, situation)));
  const wrong = volumes.filter(({ problem }) => problem !== undefined);
  const evidence = [volumesEvidence(volumes, impactAt)];
  const [first] = wrong.toSorted((a, b) => Number(a.waits ?? false) - Number(b.waits ?? false));
  if (!first)
    return {
      effect: 'satisfied',
      because: `all ${given.members} members of ${given.statefulSet} have their own volumes`,
    };
  const because = `${first.problem ?? ''}${wrong.length > 1 ? ` (and ${wrong.length - 1} more)` : ''}; no member of ${given.statefulSet} may start until all have their own volumes`;
  const guards = wrong.flatMap(({ guard }) => guard ?? []);
  if (!first.waits) {
    const next = [`see what each disk is: drctl volumes --namespace ${given.namespace}`];
    return { effect: 'blocked', because, next, evidence, guards };
  }
  const progress = { value: volumes.length - wrong.length, total: volumes.length, unit: 'volumes' };
  const items = wrong.map(({ claim, problem = '' }) => ({
    ...waitFor(`PersistentVolumeClaim ${given.namespace}/${claim}`, problem),
    progress,
  }));
  return { effect: 'changes', items, because, evidence };
}

/** Kafka has one active controller, the others one leader: none yet is a wait, two are two clusters of one name. */
function planReady(given: Input, states: readonly MemberState[]): Planned {
  const leaders = states.filter(({ leads }) => leads).map(({ member }) => member);
  const alone = given.members === 1;
  if (leaders.length > 1)
    return {
      effect: 'blocked',
      because: `${leaders.join(' and ')} both lead: these are two clusters of one name`,
      next: ['stop the one without the data, after a look at what each holds'],
      evidence: [statesEvidence(states)],
    };
  const missing = states.filter(({ ready }) => !ready);
  if (missing.length === 0 && (leaders.length === 1 || alone))
    return {
      effect: 'satisfied',
      because: `${states.length} of ${states.length} members are in the quorum, ${leaders[0] ?? states[0]?.member ?? ''} leads`,
    };
  const progress = { value: states.length - missing.length, total: states.length, unit: 'members' };
  const waits = missing.map(({ member, says }): Item =>
    waitFor(`Pod ${given.namespace}/${member}`, `${member}: ${says}`),
  );
  const mind = unknownHostText(given, states);
  const items =
    waits.length > 0 ? waits : [waitFor(`StatefulSet ${given.namespace}/${given.statefulSet}`, 'nobody leads')];
  return {
    effect: 'changes',
    items: items.map((item) => ({ ...item, progress })),
    because: items[0]?.because ?? '',
    ...(mind !== undefined && { mind, lasting: 'name' }),
    evidence: [statesEvidence(states)],
  };
}

/** The DNS names of a cluster work only inside it. This is only a warning: inside, the name of a member is unknown too while its pod is missing. */
function unknownHostText({ url = '' }: Input, states: readonly MemberState[]): string | undefined {
  const isUnknown = states.every(({ says }) => /ENOTFOUND|EAI_AGAIN/.test(says));
  return isUnknown
    ? `This machine does not know the host of ${url}. If the host is still unknown after the members have started, the run waits. You cannot change a parameter of a run. From outside the cluster, use ${PROXY_FORM}`
    : undefined;
}

function waitFor(key: string, because: string): Item {
  return { key, changes: [], ready: 0, because };
}

function statesEvidence(states: readonly MemberState[]) {
  return {
    title: 'What the members say',
    columns: ['member', 'in the quorum', 'says'],
    rows: states.map(({ member, ready, says }) => [member, ready ? 'yes' : 'no', says]),
  };
}
