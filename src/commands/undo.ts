import { Args, Flags } from '@oclif/core';
import { BaseCommand } from '../cli/base-command.ts';
import { COMMON_FLAGS, CONSENT_FLAGS } from '../cli/flags.ts';

export class Undo extends BaseCommand {
  static override summary = 'Undo what a step of a run did, as far as the cluster still shows it';
  static override args = {
    run: Args.string({ description: 'the run, finished or not. Without it: what can be undone of the last run' }),
    step: Args.string({
      description: 'its id or title; STEP[KEY] for one key of a forEach. Without it: what can be undone',
    }),
  };
  static override flags = {
    ...COMMON_FLAGS,
    ...CONSENT_FLAGS,
    'take-over': Flags.boolean({
      summary: 'Take the run over from a process that may still be running (with --because)',
      helpGroup: 'CONSENT',
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Undo);
    const { undoCommand } = await import('../cli/run-undo.ts');
    await undoCommand(args.run, args.step, flags);
  }
}
