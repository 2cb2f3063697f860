import { isJsonObject } from '../model/json.ts';
import { listItemsOf } from '../model/list-items.ts';
import type { ReadObject, ReadText, Unreadable } from './manifest.ts';
import { parseText } from './parse.ts';
import { textOf } from './spelled.ts';

/** Lists in lists: deeper than this is no list that anybody made, or one that holds itself. */
const MAX_LIST_DEPTH = 8;

/** Configuration of tools that looks like an object and has no name: nothing of it reaches an API server. */
const TOOL_GROUPS =
  /^(?:skaffold|k3d\.io|install\.istio\.io|(?:.+\.)?(?:config\.k8s\.io|config\.kubernetes\.io|kubeadm\.k8s\.io|kind\.(?:x-k8s|sigs\.k8s)\.io|audit\.k8s\.io))$/;

const PAST_END = 'it follows ... without a ---, so kubectl and Argo CD do not read it';

interface Placed {
  readonly value: unknown;
  readonly line: number;
  readonly doubt?: Unreadable;
}

/** Whether a document that cannot be read from this line on is a template, of Jinja, Go or Helm: it is no manifest yet. */
export function isTemplate(text: string, line: number): boolean {
  const [before = '', ...rest] = text.split('\n').slice(Math.max(0, line - 2));
  const end = rest.findIndex((one) => one.startsWith('---'));
  return text.includes('{%') || [before, ...rest.slice(0, end < 0 ? undefined : end)].some((one) => one.includes('{{'));
}

/**
 * The objects of one text, `List`s taken apart. Every document ends in one of three places: an object, unreadable, or ignored
 * because no cluster would get it. Only empty documents are dropped without a word.
 */
export function readText(text: string): ReadText {
  const { documents, unreadable, pastEnd } = parseText(text);
  const problems: Unreadable[] = [...unreadable];
  const ignored = pastEnd.flatMap(({ value, line }): Unreadable[] =>
    value === null ? [] : [{ line, reason: PAST_END }],
  );
  const objects: ReadObject[] = [];
  const take = (placed: Placed): void => {
    const verdict = judge(placed.value);
    // what is no object may be written as its reader likes
    if (placed.doubt && !(typeof verdict === 'object' && 'ignored' in verdict)) problems.push(placed.doubt);
    if (verdict === 'object')
      objects.push({ value: placed.value as ReadObject['value'], line: placed.line, ordinal: objects.length });
    else if ('ignored' in verdict) ignored.push({ line: placed.line, reason: verdict.ignored });
    else problems.push({ line: placed.line, reason: verdict.unreadable });
  };
  for (const document of documents) {
    if (document.value === null || document.value === undefined) continue;
    flatten(document, document.itemLines, 0, take, problems);
  }
  return { objects, unreadable: problems.toSorted((a, b) => a.line - b.line), ignored };
}

function flatten(
  placed: Placed,
  itemLines: readonly number[],
  depth: number,
  take: (placed: Placed) => void,
  problems: Unreadable[],
): void {
  const items = listItemsOf(placed.value);
  if (!items) {
    take(placed);
    return;
  }
  if (depth === MAX_LIST_DEPTH) {
    problems.push({ line: placed.line, reason: `lists in lists, more than ${MAX_LIST_DEPTH} deep` });
    return;
  }
  items.forEach((value, index) =>
    flatten({ value, line: itemLines[index] ?? placed.line }, [], depth + 1, take, problems),
  );
}

/** Of standard input it is mostly the message of the command before the pipe. */
export const LONE = 'a lone text where an object is expected';

type Verdict = 'object' | { readonly ignored: string } | { readonly unreadable: string };

/** SOPS and Ansible leave files that only their key can read. */
function isSealed(value: unknown): boolean {
  if (typeof value === 'string') return value.startsWith('$ANSIBLE_VAULT');
  return isJsonObject(value) && isJsonObject(value['sops']) && (textOf(value['kind']) ?? 'ENC[').startsWith('ENC[');
}

function judge(value: unknown): Verdict {
  if (isSealed(value)) return { ignored: 'it is encrypted: what it holds cannot be read' };
  if (!isJsonObject(value))
    return Array.isArray(value) ? { ignored: 'a list of values, no Kubernetes object' } : { unreadable: LONE };
  const apiVersion = textOf(value['apiVersion']);
  const kind = textOf(value['kind']);
  const missing = [...(apiVersion ? [] : ['apiVersion']), ...(kind ? [] : ['kind'])].join(' and no ');
  // kustomize needs no apiVersion, and neither the install-config.yaml of OpenShift nor a file of Score has a kind
  if (
    (!apiVersion && !('spec' in value) && /^(?:Kustomization|Component)$/.test(kind ?? '')) ||
    (!kind && ('baseDomain' in value || apiVersion?.startsWith('score.dev/') === true))
  )
    return { ignored: 'it is configuration of a tool' };
  if (!apiVersion || !kind)
    return isJsonObject(value['metadata']) && (apiVersion ?? kind) !== undefined
      ? { unreadable: `it has metadata, but no ${missing}` }
      : { ignored: `no Kubernetes object: no ${missing}, no metadata` };
  if (isPatchForFlux(apiVersion, kind, value['spec']))
    return { ignored: 'a patch for a Kustomization: it names no source and no path' };
  return judgeName(value['metadata'], apiVersion, kind);
}

/** The API server would refuse it: a source is required (Flux, "Kustomization"). */
function isPatchForFlux(apiVersion: string, kind: string, spec: unknown): boolean {
  if (kind !== 'Kustomization' || !apiVersion.startsWith('kustomize.toolkit.fluxcd.io/')) return false;
  return isJsonObject(spec) && spec['sourceRef'] === undefined && spec['path'] === undefined;
}

function judgeName(metadata: unknown, apiVersion: string, kind: string): Verdict {
  const named = isJsonObject(metadata) && (isName(metadata['name']) || isName(metadata['generateName']));
  // catalog-info.yaml, which has a name like an object
  if (apiVersion.startsWith('backstage.io/')) return { ignored: `${kind} of ${apiVersion} is an entry of a catalogue` };
  if (named) return 'object';
  const group = apiVersion.slice(0, Math.max(0, apiVersion.lastIndexOf('/')));
  const isSettings = (metadata === undefined || metadata === null) && /Config(?:uration)?$/.test(kind);
  if (TOOL_GROUPS.test(group) || isSettings) return { ignored: `${kind} of ${apiVersion} is configuration of a tool` };
  return { unreadable: `${kind} has no metadata.name` };
}

function isName(value: unknown): boolean {
  const text = textOf(value);
  return text !== undefined && text !== '';
}
