import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { counted } from '../model/counted.ts';
import { DrctlError, EXIT_CODES, messageOf } from '../model/errors.ts';
import { commandLine } from '../model/quote.ts';
import { auditCluster, type AuditedCluster } from '../operations/audit.ts';
import { scheduleOf } from './audit-schedule.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { contextsIn, fileWith, kubeconfigs } from './kubeconfigs.ts';
import { auditText } from './render/audit.ts';
import { auditJunit, auditPrometheus, auditSarif } from './render/audit-formats.ts';
import { printable } from './render/printable.ts';
import { wire } from './wire.ts';

interface AuditFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
  readonly accept?: string | undefined;
  readonly all: boolean;
  readonly strict: boolean;
  readonly sarif: boolean;
  readonly junit: boolean;
  readonly prometheus: boolean;
  readonly schedule?: string | undefined;
  readonly image?: string | undefined;
  readonly namespace?: readonly string[] | undefined;
  readonly 'job-namespace'?: string | undefined;
}

/** Five fields, or a word as `@daily`. */
const CRON = /^(?:@\w+|[\d*,/-]\S*(?: +\S+){4})$/;

/** Of minute, hour, day, month and weekday. */
const HIGHEST = [59, 23, 31, 12, 6];

function isCron(text: string): boolean {
  const numbersIn = (field: string): number[] => (field.replaceAll(/\/\d+/g, '').match(/\d+/g) ?? []).map(Number);
  return CRON.test(text) && text.split(/ +/).every((field, at) => numbersIn(field).every((one) => one <= (HIGHEST[at] ?? 0))); // prettier-ignore
}

/** The exit code. */
export async function auditCommand(flags: AuditFlags): Promise<number> {
  if (flags.schedule !== undefined) {
    if (!isCron(flags.schedule))
      throw new DrctlError('BadUsage', 'user', `--schedule ${flags.schedule} is no time of cron`, {
        nextSteps: ["each day at six: --schedule '0 6 * * *'"],
      });
    const namespace = flags['job-namespace'] ?? 'drctl';
    if (!/^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/.test(namespace))
      throw new DrctlError('BadUsage', 'user', `--job-namespace ${namespace} is not a valid name for a namespace`, {
        nextSteps: ['use small letters, digits and hyphens: --job-namespace drctl'],
      });
    const place = flags.context === undefined ? undefined : { context: flags.context };
    process.stdout.write(scheduleOf(flags.schedule, flags.image ?? '', namespace, place));
    return EXIT_CODES.done.code;
  }
  const kubeconfig = resolve(whereIs(flags.context, flags.kubeconfig));
  const context = flags.context ?? '';
  const accepted = flags.accept === undefined ? undefined : readAccepted(flags.accept);
  const tools = wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
  if (process.stderr.isTTY) process.stderr.write(`Reading ${context}: volumes, claims, backups, deployers …\n`);
  const isFileNamed = flags.kubeconfig !== undefined;
  const namespaces = flags.namespace && [...new Set(flags.namespace)];
  const found = await auditCluster(
    {
      kubeconfig,
      context,
      isFileNamed,
      ...(accepted !== undefined && { accepted }),
      ...(namespaces && { namespaces }),
    },
    tools,
  );
  for (const line of printable(found).notAccepted) process.stderr.write(`${flags.accept ?? ''}: ${line}.\n`);
  process.stdout.write(written(found, flags));
  return isGood(found, flags.strict) ? EXIT_CODES.done.code : EXIT_CODES.failed.code;
}

function written(found: AuditedCluster, flags: AuditFlags): string {
  if (flags.junit) return auditJunit(printable(found), flags.strict);
  if (flags.prometheus) return auditPrometheus(found, Date.now());
  if (flags.json || flags.sarif) return `${JSON.stringify(flags.sarif ? auditSarif(found) : found, null, 2)}\n`;
  return auditText(found, process.stdout.columns ?? 100, flags.all);
}

/** What could not be looked at has not passed. */
function isGood({ weaknesses, accepted, unseen }: AuditedCluster, strict: boolean): boolean {
  if (unseen.length > 0) return false;
  return !weaknesses.some(({ id, severity }) => (strict || severity === 'data') && !accepted.includes(id));
}

/** The file that has the context, or else the first. drctl never takes the current context by itself: it may be another one than somebody thinks. */
function whereIs(context: string | undefined, given: string | undefined): string {
  if (context !== undefined) return fileWith(context, given);
  const files = kubeconfigs(given);
  const names = files.flatMap(contextsIn);
  throw new DrctlError(
    'WhichContext',
    'user',
    `which cluster? ${files.join(' and ')} has ${counted(names.length, 'context')}`,
    {
      nextSteps: names.map((name) =>
        commandLine(['drctl', 'audit', '--context', name, ...(given === undefined ? [] : ['--kubeconfig', given])]),
      ),
    },
  );
}

function readAccepted(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new DrctlError('FileUnreadable', 'user', `--accept ${file}: ${messageOf(error)}`, {
      nextSteps: ['make it, or leave --accept out'],
    });
  }
}
