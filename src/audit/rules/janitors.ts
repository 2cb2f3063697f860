import { nameOf, type Thing } from '../../consequences/thing.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { resourceOf } from '../../model/kube-kinds.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { takesDisksAlong } from '../accidents.ts';
import { ownersIn } from '../claim-owners.ts';
import { edit, showOf } from '../mends.ts';
import type { AuditRule } from '../rule.ts';

/** Kinds that hold data, or take it along. */
const DATA = new Set(['PersistentVolumeClaim', 'PersistentVolume', 'Namespace', 'VolumeSnapshot', '*']);
/** Written on an object by people, read by kube-janitor (codeberg.org/hjacobs/kube-janitor, README). */
const EXPIRES = ['janitor/ttl', 'janitor/expires'];
/** A label that Kyverno reads without any policy (kyverno.io/docs, "Cleanup Label"). */
const TTL = 'cleanup.kyverno.io/ttl';

/**
 * Programs that delete by age or because nobody uses something. What a recovery leaves for a while, claims without pods and volumes
 * without claims, is what they look for. No alarm where they only report.
 */
export const janitors: AuditRule = {
  name: 'janitor',
  finds: 'programs that delete what is old or unused',
  find: ({ view }) => {
    // an owner of claims or namespaces counts where its deletion destroys a disk
    const owners = new Set(ownersIn(view));
    const isData = (one: Thing): boolean =>
      DATA.has(one.object.kind) || (owners.has(one) && takesDisksAlong(one, view));
    const isDataKind = (kind: string): boolean =>
      DATA.has(kind) || [...owners].some((one) => one.object.kind === kind && isData(one));
    const kinds = new Set([...owners].map(({ object }) => object.kind));
    const resources = (name: string): boolean =>
      [...kinds].some((kind) => resourceOf(kind) === name && isDataKind(kind));
    const cleaners = [
      ...view.ofKind('apps.projectsveltos.io', 'Cleaner').filter((one) => cleans(one, isDataKind)),
      ...['CleanupPolicy', 'ClusterCleanupPolicy']
        .flatMap((kind) => view.ofKind('kyverno.io', kind))
        .filter((one) => matches(one, isDataKind)),
      ...DELETING.flatMap((kind) => view.ofKind('policies.kyverno.io', kind)).filter((one) =>
        constrainsData(one, resources),
      ),
    ];
    const programs = [
      ['apps', 'Deployment'],
      ['apps', 'StatefulSet'],
      ['apps', 'DaemonSet'],
      ['batch', 'CronJob'],
      ['', 'Pod'],
    ] as const;
    const running = programs
      .flatMap(([group, kind]) => view.ofKind(group, kind))
      .filter(({ object }) => isCleaner(object));
    const isMarked = (one: Thing): boolean => (expiryOf(one) ?? one.object.metadata.labels?.[TTL]) !== undefined;
    const marked = view.all().filter((one) => isMarked(one) && isData(one));
    return [
      ...[...cleaners, ...running].map((one) =>
        weaknessOf(
          one,
          `${nameOf(one)} deletes volumes, snapshots, claims, namespaces, releases or owners of claims by itself, also those that a recovery has just put aside.`,
          ['pause it before each recovery, and leave out of it what holds data'],
        ),
      ),
      ...marked.map(markWeakness),
    ];
  },
};

/** An object may have the marks of both programs. */
function markWeakness(one: Thing) {
  const [expiry, ttl] = [expiryOf(one), one.object.metadata.labels?.[TTL]];
  const texts = [
    ...(expiry === undefined ? [] : [`by kube-janitor, if that runs here: ${expiry}`]),
    ...(ttl === undefined ? [] : [`by Kyverno, if that runs here and may: ${TTL} is ${ttl}`]),
  ];
  const removals = EXPIRES.map((key) => `${key}-`);
  return weaknessOf(one, texts.map((text) => `${nameOf(one)} is deleted ${text}.`).join(' '), [
    ...(expiry === undefined ? [] : edit(one, 'annotate', removals, 'remove that annotation')),
    ...(ttl === undefined ? [] : edit(one, 'label', [`${TTL}-`], 'remove that label')),
  ]);
}

function weaknessOf(one: Thing, text: string, fix: readonly string[]) {
  return {
    id: `janitor ${nameOf(one)}`,
    severity: 'warning' as const,
    text,
    by: [],
    check: showOf(one),
    fix,
  };
}

function expiryOf({ object }: Thing): string | undefined {
  const { annotations = {} } = object.metadata;
  const key = EXPIRES.find((one) => annotations[one] !== undefined);
  return key === undefined ? undefined : `${key} is ${annotations[key]}`;
}

/** With action Scan it only reports (k8s-cleaner docs). */
function cleans({ object }: Thing, isData: (kind: string) => boolean): boolean {
  const kinds = listAt(object, 'spec', 'resourcePolicySet', 'resourceSelectors').map(
    (one) => textAt(one, 'kind') ?? '*',
  );
  return textAt(object, 'spec', 'action') !== 'Scan' && kinds.some(isData);
}

/** Programs that do nothing else, by their image; those of Kyverno and k8s-cleaner go by objects of their own. */
const CLEANERS =
  /kube-janitor|kube-cleanup-operator|k8s-ttl-controller|(?:namespace|ns|pvc?|volume)s?-(?:cleaner|cleanup|janitor|reaper|pruner)/i;
/** `kubectl delete` in a script, and what it deletes. */
const DELETES = /\b(?:kubectl|oc)\b.*?\bdelete\b\s*(?:-\S+\s*)*(\S*)/;
const LISTS = /\b(?:kubectl|oc)\b.*?\bget\s+(?:-\S+\s+)*([\w,./]+)/;
const HOLDS_DATA = /^(?:ns|namespaces?|projects?|pvc?|persistentvolume(?:claim)?s?)$/i;
/** Other commands that take disks, or whole applications, away. */
const TAKES_ALL =
  /\baws\b.*?\bec2\s+(?:--\S+\s+\S+\s+)*delete-(?:volume|snapshot)\b|\bhelm\s+(?:-\S+\s+(?:[^-\s]\S*\s+)??)*(?:uninstall|un|delete|del)(?![\w-])/;

/** A Released volume that gets policy Delete is deleted at once, with its disk. */
const LETS_GO = /\b(?:kubectl|oc)\b.*?\bpatch\b.*?persistentVolumeReclaimPolicy\W+(?:value\W+)?Delete\b/;
const DRY_RUN = /--dry-run(?!=(?:false|none))/;

/** A question about rights, and flags with their values: none of them names what is deleted. */
const NO_KIND =
  /\bauth\s+can-i\s+\S+|(?<=\s)(?:-l|--selector|--field-selector|--context|--timeout|--grace-period)\s+\S+/g;

/** A text that is only shown: no command runs inside it, and no pipe takes it. */
const PRINTED = /\b(?:echo|printf)\s+(?:-\w+\s+)?(?:"(?:(?!\$\()[^"`])*"|'[^']*')(?!\s*\|)/g;

/** Each command of a script by itself, without its comments and messages. */
function deletesData(script: string): boolean {
  const commands = script
    .replaceAll(/\\\n/g, ' ')
    .replaceAll(PRINTED, '')
    .replaceAll(NO_KIND, '')
    .split(/[;&\n]/)
    .map((command) => command.replace(/(?:^|\s)#.*$/, ''));
  let listed = '';
  return commands.some((command) => {
    listed = LISTS.exec(command)?.[1] ?? listed;
    if (DRY_RUN.test(command)) return false;
    const named = DELETES.exec(command);
    // where it names no kind, it deletes what was listed before: by a pipe, or in a variable
    const what = named && (/^[a-z]/i.test(named[1] ?? '') ? named[1] : listed);
    return (
      TAKES_ALL.test(command) ||
      LETS_GO.test(command) ||
      (what ?? '').split(',').some((one) => HOLDS_DATA.test(one.split(/[./]/)[0] ?? ''))
    );
  });
}

/** They say in which namespace, not what. */
const WHERE = /--all-namespaces|(?<=\s)(?:-n|--namespace)[= ]?\S+/g;

/** A pod that somebody has started by hand, and that still runs. Of the others their workload tells. */
export function isLoneCleaner(pod: KubeObject): boolean {
  const hasEnded = ['Succeeded', 'Failed'].includes(textAt(pod, 'status', 'phase') ?? '');
  return pod.metadata.ownerReferences === undefined && !hasEnded && isCleaner(pod);
}

/** Unless it only reports, or is told to leave data alone. */
function isCleaner(object: KubeObject): boolean {
  const job = object.kind === 'CronJob' ? ['jobTemplate', 'spec'] : [];
  if (fieldOf(object, 'spec', 'suspend') === true || fieldOf(object, 'spec', 'replicas') === 0) return false;
  const pod = object.kind === 'Pod' ? [] : [...job, 'template', 'spec'];
  return listAt(object, 'spec', ...pod, 'containers').some((container) => {
    const words = [...commandOf(container), ...textsAt(container, 'args')].join(' ').replace(WHERE, '');
    if (/\bdelete\b/.test(words) || TAKES_ALL.test(words) || LETS_GO.test(words)) return deletesData(words);
    if (DRY_RUN.test(words)) return false;
    const only = /--include-resources[= ](\S+)/.exec(words)?.[1];
    return CLEANERS.test(textAt(container, 'image') ?? '') && (only === undefined || only === 'all' || only.split(',').some((one) => HOLDS_DATA.test(one))); // prettier-ignore
  });
}

/** Images of these programs start them, and take only arguments. */
function commandOf(container: unknown): readonly string[] {
  const command = textsAt(container, 'command');
  const program = /(?:^|\/)(kubectl|helm|aws)(?:-cli)?(?:[:@]|$)/.exec(textAt(container, 'image') ?? '')?.[1];
  return command.length > 0 || program === undefined ? command : [program];
}

function matches({ object }: Thing, isData: (kind: string) => boolean): boolean {
  const rules = ['any', 'all'].flatMap((way) => listAt(object, 'spec', 'match', way));
  return rules
    .flatMap((rule) => textsAt(rule, 'resources', 'kinds'))
    .some((kind) => isData(kind.split('/').at(-1) ?? ''));
}

const DELETING = ['DeletingPolicy', 'NamespacedDeletingPolicy'];

/** These name resources, as an admission policy does. */
function constrainsData({ object }: Thing, isOfOwner: (resource: string) => boolean): boolean {
  return listAt(object, 'spec', 'matchConstraints', 'resourceRules')
    .flatMap((rule) => textsAt(rule, 'resources'))
    .some(
      (resource) =>
        HOLDS_DATA.test(resource) || isOfOwner(resource) || ['*', resourceOf('VolumeSnapshot')].includes(resource),
    );
}
