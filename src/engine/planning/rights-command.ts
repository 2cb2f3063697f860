import { basename, dirname, isAbsolute, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { JsonObject } from '../../model/json.ts';
import { commandLine } from '../../model/quote.ts';
import type { Runbook } from '../../model/runbook.ts';

interface Started {
  readonly runbook: Runbook;
  readonly parameters: JsonObject;
  readonly target: { readonly name: string };
  /** The folder of a user's runbook, or the working directory for one that ships. */
  readonly baseDir: string;
}

/** The command that prints the rights that this run lacks, ready to paste. */
export function rightsCommandOf({ runbook, parameters, target, baseDir }: Started): string {
  // a runbook that ships has an absolute path. A user may have typed a relative one, in another directory
  const file = isAbsolute(runbook.file) ? runbook.file : join(baseDir, basename(runbook.file));
  const given = Object.entries(parameters)
    .filter(([name, value]) => !isDeepStrictEqual(value, runbook.parameters[name]?.default))
    .flatMap(([name, value]) => ['--param', `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`]);
  const flags = ['--runbook', dirname(file) === baseDir ? file : runbook.name, '--target', target.name, '--missing'];
  return commandLine(['drctl', 'target', 'rbac', ...flags, ...given]);
}
