import { commandLine } from '../../model/quote.ts';
import { type Environment, type Expressions, filled, type Instance } from './environment.ts';

/** The commands among the checks of a step, as a person would type them. A value that is not known yet stays as it is written. */
export function checkCommandsOf(instance: Instance, env: Environment, expressions: Expressions): string[] {
  return instance.step.verify.flatMap(({ check }) =>
    check.kind === 'command' ? commandLine(filled(check.argv, instance, env, expressions)) : [],
  );
}
