import { isProven } from '../model/proof.ts';
import { shortRun } from '../model/short-run.ts';
import { verify } from '../operations/verify.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { printable } from './render/printable.ts';
import { proofLines } from './render/proof.ts';
import { exitCode } from './report-error.ts';
import { wire } from './wire.ts';

interface VerifyFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly target?: string | undefined;
  readonly json: boolean;
}

/** Exit 0 where all is as it should be, and that of a paused run where it is not. */
export async function verifyCommand(name: string | undefined, flags: VerifyFlags): Promise<void> {
  const tools = wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
  const { hasEnded, ...found } = await verify(name, flags.target, tools);
  const proven = isProven(found.findings);
  process.exitCode = proven ? 0 : exitCode('paused');
  if (flags.json) {
    process.stdout.write(`${JSON.stringify({ ...found, proven }, null, 2)}\n`);
    return;
  }
  const { run, findings, isUnfinished } = printable(found);
  const width = process.stdout.columns ?? 100;
  // to mend by hand what the next steps would do may undo their order
  const shown = isUnfinished ? findings.map(({ state, text }) => ({ state, text })) : findings;
  const lines = [
    `${proven ? 'PROVEN' : isUnfinished ? 'NOT YET' : 'NOT PROVEN'}, run ${run}`,
    ...proofLines(shown, width),
    ...(isUnfinished
      ? ['The run is not over: its next steps may bring the rest.', `drctl resume ${shortRun(run)}`]
      : []),
    ...(hasEnded && findings.some(({ text }) => text.includes('--choose'))
      ? ['This run has ended. Give --choose to a new one: drctl run RUNBOOK, with the flags of this run.']
      : []),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
