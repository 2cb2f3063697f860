import { Args, Flags } from '@oclif/core';
import { BaseCommand } from '../cli/base-command.ts';
import {
  COMMON_FLAGS,
  CONSENT_FLAGS,
  EXCEPTION_FLAGS,
  NOTIFY_FLAG,
  PARAMETER_FLAGS,
  TARGET_FLAGS,
} from '../cli/flags.ts';

export class Run extends BaseCommand {
  static override summary = 'Plan, ask, perform and check: carry a runbook out';
  static override examples = [
    'drctl run namespace-deleted --target staging --incident-start 40m --param manifests=./manifests',
  ];
  static override args = {
    runbook: Args.string({ required: true, description: 'name of a runbook that ships, or a file' }),
  };
  static override flags = {
    ...COMMON_FLAGS,
    ...TARGET_FLAGS,
    ...NOTIFY_FLAG,
    ...PARAMETER_FLAGS,
    ...CONSENT_FLAGS,
    ...EXCEPTION_FLAGS,
    plan: Flags.string({
      summary: 'A plan written by `plan --out`: what the first question is about',
      helpValue: 'FILE',
    }),
    until: Flags.string({ summary: 'Pause after this phase. This still holds after a resume', helpValue: 'PHASE' }),
    alongside: Flags.string({
      summary: 'Run beside this unfinished run; each starts again only what it stopped itself (with --because)',
      helpValue: 'RUN',
      helpGroup: 'CONSENT',
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Run);
    const { runCommand } = await import('../cli/run-run.ts');
    await runCommand(args.runbook, flags);
  }
}
