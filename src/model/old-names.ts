import type { JsonObject } from './json.ts';

/**
 * Second spellings: what command lines, scripts and runbooks of earlier versions say. Each is read, and none is shown. Everything that
 * was ever renamed stands here.
 */
const OLD = {
  commands: { approve: 'answer', settle: 'set-result', survey: 'volumes' },
  flags: { '--impact-at': '--incident-start' },
  variables: { DRCTL_IMPACT_AT: 'DRCTL_INCIDENT_START' },
  runbooks: { 'stop-the-line': 'protect-data', 'start-the-line': 'end-protection' },
  scenarios: { 'namespace-deleted-hasty': 'namespace-applied-again' },
  actions: { 'argocd/thaw': 'argocd/unfreeze', 'ebs/hold': 'ebs/mark' },
  /** Of EC2 volumes: a run that an earlier version began may have left it. */
  tags: { 'drctl/hold': 'drctl/do-not-delete' },
  answers: { establish: 'again' },
  /** Settings of actions, each with its value. */
  settings: { hasty: ['newClaims', { swap: 'replace' }] },
} as const satisfies Record<string, Readonly<Record<string, unknown>>>;

/** Commands that take the name of a runbook or a scenario. */
const NAMING = new Set(['run', 'plan', 'runbook', 'drill', 'sandbox']);

/** The words of a command line, and its variables. What a person writes by themselves, as a reason, is left as it is. */
export function currentWords(words: readonly string[], variables: NodeJS.ProcessEnv): string[] {
  for (const [old, name] of Object.entries(OLD.variables))
    if (variables[old] !== undefined) variables[name] ??= variables[old];
  const named = { ...OLD.runbooks, ...OLD.scenarios };
  return words.map((word, at) => {
    const [flag = '', ...value] = word.split('=');
    if (flag.startsWith('--')) return [current(OLD.flags, flag), ...value].join('=');
    if (at === 0) return current(OLD.commands, word);
    return NAMING.has(words[0] ?? '') && words[at - 1] !== '--because' ? current(named, word) : word;
  });
}

export function currentRunbook(name: string): string {
  return current(OLD.runbooks, name);
}

export function currentAnswer(word: string): string {
  return current(OLD.answers, word);
}

export function currentTag(name: string): string {
  return current(OLD.tags, name);
}

export function currentAction(name: string): string {
  return current(OLD.actions, name);
}

export function currentSettings(settings: JsonObject): JsonObject {
  const [name, values] = OLD.settings.hasty;
  const { hasty, ...others } = settings;
  if (hasty === undefined || name in settings) return settings;
  return { ...others, [name]: typeof hasty === 'string' ? current(values, hasty) : hasty };
}

function current(names: Readonly<Record<string, string>>, word: string): string {
  return Object.hasOwn(names, word) ? (names[word] ?? word) : word;
}
