import { commandLine } from './quote.ts';
import type { Target } from './target.ts';

/** How a command finds its cluster. */
export interface ClusterPlace {
  readonly context: string;
  /** Absent only where kubectl finds the file as drctl did. Two files can have contexts of one name: k3s calls each `default`. */
  readonly kubeconfig?: string | undefined;
  /** Absent: commands of the AWS CLI stay as they are. */
  readonly aws?: AwsPlace | undefined;
}

interface AwsPlace {
  readonly region: string;
  readonly profile?: string;
  /** Of a sandbox. Without it a command goes to the real AWS. */
  readonly endpoint?: string;
}

/** How kubectl and the AWS CLI reach what a target names. */
export interface Contexts {
  readonly cluster?: string;
  /** Of the cluster of Argo CD, where that is another one. */
  readonly argocd?: string;
  /** The files that have these contexts. Journals of earlier versions do not say. */
  readonly kubeconfigs?: { readonly cluster: string; readonly argocd?: string };
  readonly aws?: AwsPlace;
}

export function contextsOf({ cluster, argocd, aws }: Target): Contexts {
  const { region = '', profile, endpoint } = aws ?? {};
  return {
    cluster: cluster.context,
    ...(argocd && { argocd: argocd.context }),
    kubeconfigs: { cluster: cluster.kubeconfig, ...(argocd && { argocd: argocd.kubeconfig }) },
    ...(aws && {
      aws: { region, ...(profile !== undefined && { profile }), ...(endpoint !== undefined && { endpoint }) },
    }),
  };
}

/** What stands in quotes is text for another program, and no command. A quote within a word is an apostrophe. */
const QUOTED_OR_COMMAND =
  /\\.|(?<!\w)'[^']*'|(?<![\w.@-])kubectl(?=\s)(?! --(?:context|kubeconfig)\b)|(?<![\w.@-])aws(?= ec2 )|(?<![\w.@-])flux(?= (?:suspend|resume|reconcile) )/g;

/** What can delete data, by itself or through a controller. The cluster may have changed by the time that somebody pastes it. */
const JUDGED = /^kubectl(?: -n \S+)? (?:delete|scale) /;

/** Up to where the flags are put: behind the name that is looked at, or else behind the verb. */
const VELERO =
  /\bvelero (?:backup|restore|schedule) (?:(?:describe|logs)(?: -n [\w-]+)? \w(?:[\w.-]*\w)?(?: --details)?(?![\w-]| --|\.\w)|(?:get|create|delete)\b(?! --kube))/g;

/**
 * The same text, in which each kubectl, flux and velero names its cluster, also behind a pipe or `xargs`, and each call of EC2 its region. Without that it
 * goes where the person who pastes it was last, and may change another cluster. A kubectl that names one already stays as it is.
 * Each `kubectl delete` and `kubectl scale` goes through `drctl if-safe`, which judges it when it is typed.
 */
export function inContext(text: string, { context, kubeconfig, aws }: ClusterPlace): string {
  const file = kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig];
  const named: Readonly<Record<string, string>> = {
    kubectl: commandLine(['kubectl', ...file, '--context', context]),
    flux: commandLine(['flux', ...file, '--context', context]),
    ...(aws && {
      aws: commandLine([
        'aws',
        '--region',
        aws.region,
        ...(aws.profile === undefined ? [] : ['--profile', aws.profile]),
        ...(aws.endpoint === undefined ? [] : ['--endpoint-url', aws.endpoint]),
      ]),
    }),
  };
  // a function: `$&` in a name is no pattern
  return text
    .replace(
      QUOTED_OR_COMMAND,
      (found, at: number) => `${JUDGED.test(text.slice(at)) ? 'drctl if-safe ' : ''}${named[found] ?? found}`,
    )
    .replace(VELERO, (found) => `${found} ${commandLine([...file, '--kubecontext', context])}`);
}

/** The same for one of the endpoints of a target. */
export function inPlace(text: string, endpoint: string | undefined, contexts: Contexts = {}): string {
  const { kubeconfigs, aws } = contexts;
  const at = endpoint === 'argocd' && contexts.argocd !== undefined ? 'argocd' : 'cluster';
  const context = contexts[at];
  return context === undefined ? text : inContext(text, { context, kubeconfig: kubeconfigs?.[at], aws });
}

/** The commands with which a line ends, with the colon before them. A name of a program in the sentence itself is no command. */
export const FINAL_COMMANDS = /: (?:kubectl|aws|velero|flux) .*$/gm;
