import { Args, Flags } from '@oclif/core';
import { BaseCommand } from '../cli/base-command.ts';
import { COMMON_FLAGS, DISK_FLAGS, INCIDENT_FLAG, TARGET_FLAGS } from '../cli/flags.ts';
import { DrctlError } from '../model/errors.ts';

export class Volumes extends BaseCommand {
  static override summary = 'What survived: every volume, its claim, its disk, and the evidence';
  static override flags = {
    ...COMMON_FLAGS,
    ...TARGET_FLAGS,
    ...INCIDENT_FLAG,
    'lost-cluster': DISK_FLAGS['lost-cluster'],
    namespace: Flags.string({ summary: 'Only volumes whose claim is in this namespace' }),
  };

  async run(): Promise<void> {
    const { flags } = await this.parse(Volumes);
    const { volumesCommand } = await import('../cli/run-volumes.ts');
    await volumesCommand(flags);
  }
}

/** A command that is planned and does not exist yet. It says so, which helps more than "not found". */
abstract class NotYet extends BaseCommand {
  static override strict = false;
  static override hidden = true;
  static override args = { rest: Args.string({ required: false }) };

  run(): Promise<void> {
    const name = this.id ?? 'this command';
    throw new DrctlError('NotInThisVersion', 'tool', `drctl ${this.config.version} has no \`${name}\` yet`, {
      exit: 'usage',
      nextSteps: ['drctl --help lists what it has'],
    });
  }
}

export class Capture extends NotYet {
  static override summary = 'The black box to keep (not in this version)';
}
