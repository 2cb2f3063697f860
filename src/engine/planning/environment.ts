import type { Json, JsonObject } from '../../model/json.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';
import type { Step } from '../../model/runbook.ts';
import type { Target, TargetClass } from '../../model/target.ts';

/** What expressions may name. Outputs and answers are there once their step has ended. */
export interface Environment {
  readonly params: JsonObject;
  readonly target: { readonly name: string; readonly class: TargetClass };
  readonly impact?: string;
  readonly steps: Readonly<Record<string, { readonly outputs?: Json; readonly answer?: string }>>;
  readonly each?: { readonly key: string; readonly value: Json };
}

/** An expression has no value. */
export interface NoValue {
  /** Steps whose outputs are not there yet. */
  readonly waitsFor: readonly string[];
  /** It will never have one, for this reason: a map lacks a key, for example. That blocks its step, and no other. */
  readonly fails?: string;
}

/** What the engine needs of expressions; CEL lives behind it. */
export interface Expressions {
  render(value: Json, env: Environment): { readonly value: Json } | NoValue;
  evaluate(text: string, env: Environment): { readonly value: Json } | NoValue;
}

export function environmentOf(
  parameters: JsonObject,
  target: Pick<Target, 'name' | 'class'>,
  impactAt: string | undefined,
): Environment {
  return {
    params: parameters,
    target: { name: target.name, class: target.class },
    ...(impactAt !== undefined && { impact: impactAt }),
    steps: {},
  };
}

/** One step as it is worked on: itself, or one of its `forEach` keys. Everything is known by `id`, never by position. */
export interface Instance {
  readonly id: string;
  readonly step: Step;
  readonly each?: { readonly key: string; readonly value: Json };
}

/** A step's instances, or the steps it must wait for before its keys can be known. `fixed` are keys of an earlier start. */
export function instancesOf(
  step: Step,
  env: Environment,
  expressions: Expressions,
  fixed?: readonly string[],
): readonly Instance[] | NoValue {
  if (step.forEach === undefined) return [{ id: step.id, step }];
  const evaluated = expressions.evaluate(step.forEach, env);
  if ('waitsFor' in evaluated) return evaluated;
  const entries = entriesOf(evaluated.value);
  if (!entries)
    return {
      waitsFor: [],
      fails: `forEach needs a list or a map, and ${step.forEach} is ${JSON.stringify(evaluated.value)}`,
    };
  const wanted = fixed ?? entries.map(([key]) => key);
  return wanted.map((key) => {
    const value = entries.find(([one]) => one === key)?.[1] ?? key;
    return { id: `${step.id}[${key}]`, step, each: { key, value } };
  });
}

/** A list of names is its own keys; a map gives keys and values. */
function entriesOf(value: Json): [string, Json][] | undefined {
  if (Array.isArray(value)) return value.map((one: Json) => [typeof one === 'string' ? one : JSON.stringify(one), one]);
  if (typeof value === 'object' && value !== null) return Object.entries(value as JsonObject);
  return undefined;
}

/** Whether a step runs. A value other than true or false fails: to take the text "yes" for false would drop a protection. */
export function conditionOf(
  { step, each }: Instance,
  env: Environment,
  expressions: Expressions,
): { readonly value: boolean } | NoValue {
  if (step.when === undefined) return { value: true };
  const found = expressions.evaluate(step.when, each ? { ...env, each } : env);
  if ('waitsFor' in found) return found;
  if (typeof found.value === 'boolean') return { value: found.value };
  return { waitsFor: [], fails: `when needs true or false, and ${step.when} is ${JSON.stringify(found.value)}` };
}

/** Whether it is known by now that a step does not run. */
export function isLeftOut(step: Step, env: Environment, expressions: Expressions): boolean {
  if (step.forEach !== undefined) return false;
  const condition = conditionOf({ id: step.id, step }, env, expressions);
  return 'value' in condition && !condition.value;
}

/** The same with outputs and answers of the steps that have ended. */
export function environmentIn({ steps, choices }: Pick<RunState, 'steps' | 'choices'>, base: Environment): Environment {
  const known: Record<string, { outputs?: Environment['steps'][string]['outputs']; answer?: string }> = {};
  for (const [id, step] of Object.entries(steps)) if (hasEnded(step)) known[id] = { outputs: step.output ?? null };
  for (const [id, answer] of Object.entries(choices)) known[id] = { ...known[id], answer };
  return { ...base, steps: known as Environment['steps'] };
}

/** `rebind[kafka]` is an instance of the step `rebind`. */
export function baseOf(id: string): string {
  return id.replace(/\[.*$/, '');
}

/** Why a person has left it out, by the name of the step or of this one instance; undefined: they have not. */
export function leftOutBecause(id: string, skip: Readonly<Record<string, string>>): string | undefined {
  const name = [id, baseOf(id)].find((one) => Object.hasOwn(skip, one));
  return name === undefined ? undefined : skip[name];
}

/** A part of a step, such as its gate, with the values in its texts. A text stays as written while one of its values is not known. */
export function filled<T>(part: T, { each }: Pick<Instance, 'each'>, env: Environment, expressions: Expressions): T {
  const fill = (_: string, value: Json): Json => {
    if (typeof value !== 'string') return value;
    const found = expressions.render(value, each ? { ...env, each } : env);
    if (!('value' in found)) return value;
    return typeof found.value === 'string' ? found.value : JSON.stringify(found.value);
  };
  return JSON.parse(JSON.stringify(part), fill) as T;
}
