import { DrctlError } from './errors.ts';

/** What a command line of `kubectl delete` or `kubectl scale` does, and where. */
export interface KubectlWrite {
  readonly context: string;
  readonly kubeconfig?: string;
  /** The words of the `kubectl get` that shows the same objects. So kubectl itself resolves short names and selectors. */
  readonly get: readonly string[];
  readonly does:
    { readonly verb: 'delete'; readonly orphans: boolean } | { readonly verb: 'scale'; readonly replicas: number };
}

/** Flags whose value may be the next word. Any other flag takes a value only behind `=`: `--cascade orphan` names an object `orphan`. */
const WITH_VALUE = new Set([
  ...['--context', '--kubeconfig', '-n', '--namespace', '-l', '--selector'],
  ...['--replicas', '--current-replicas', '--timeout', '--grace-period'],
]);
const FOR_GET = new Set(['--context', '--kubeconfig', '-n', '--namespace', '-l', '--selector', '--ignore-not-found']);
/** kubectl still takes each spelling of false for `orphan` (its `parseCascadingFlag`). */
const ORPHANS = /^(?:orphan|0|f|F|false|False|FALSE)$/;
const KNOWN = new Set([...WITH_VALUE, ...FOR_GET, '--all', '--cascade', '--force', '--now', '--wait']);

/**
 * Reads the words of a command line, the program first.
 *
 * @throws BadUsage for another program or verb, for a command without `--context`, and for a flag that drctl does not know: that may lead
 * to another cluster or to other objects.
 */
export function kubectlWriteOf([program, ...words]: readonly string[]): KubectlWrite {
  const { flags, plain } = split(words);
  const [verb, ...names] = plain;
  if (program !== 'kubectl' || (verb !== 'delete' && verb !== 'scale'))
    throw badUsage('drctl can judge only "kubectl delete" and "kubectl scale"');
  const [context, kubeconfig] = [flags.get('--context'), flags.get('--kubeconfig')];
  if (!context) throw badUsage('the command needs --context: drctl never takes the current one');
  const forGet = [...flags]
    .filter(([name]) => FOR_GET.has(name))
    .map(([name, value]) => (value === undefined ? name : `${name}=${value}`));
  return {
    context,
    ...(kubeconfig && { kubeconfig }),
    get: ['get', ...names, ...forGet, '--output=json'],
    does:
      verb === 'scale'
        ? { verb, replicas: replicasOf(flags.get('--replicas')) }
        : { verb, orphans: ORPHANS.test(flags.get('--cascade') ?? '') },
  };
}

const LONG: Readonly<Record<string, string>> = { '-n': '--namespace', '-l': '--selector' };

/** Of a flag that is given twice the last one counts, as in kubectl. */
function split(words: readonly string[]): { flags: Map<string, string | undefined>; plain: string[] } {
  const flags = new Map<string, string | undefined>();
  const plain: string[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [name = '', ...value] = word.split('=');
    if (!word.startsWith('-')) plain.push(word);
    else if (!KNOWN.has(name)) throw badUsage(`drctl does not know what ${name} changes`);
    else if (value.length > 0) flags.set(LONG[name] ?? name, value.join('='));
    else flags.set(LONG[name] ?? name, WITH_VALUE.has(name) ? left.shift() : undefined);
  }
  return { flags, plain };
}

/** kubectl reads `010` as eight. */
function replicasOf(text = ''): number {
  if (!/^(?:0|[1-9]\d{0,4})$/.test(text)) throw badUsage('"kubectl scale" needs --replicas with a number below 100000');
  return Number(text);
}

function badUsage(why: string): DrctlError {
  return new DrctlError('BadUsage', 'user', `${why}. Nothing was sent`, {
    nextSteps: ['for example: drctl if-safe kubectl --context CONTEXT -n NAMESPACE delete pvc NAME'],
  });
}
