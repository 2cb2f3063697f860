import { DrctlError } from '../model/errors.ts';
import { commandLine } from '../model/quote.ts';
import { nearestWord } from '../model/nearest.ts';
import { errorDocumentOf, errorText, exitCodeOf } from './report-error.ts';

/** A failure outside any command: most often a word that is no command, and the nearest one that is. */
export function renderFailure(error: unknown, argv: readonly string[], commands: readonly string[]): void {
  const shown =
    error instanceof Error && /^command .* not found/.test(error.message) ? unknownCommand(argv, commands) : error;
  process.exitCode = exitCodeOf(shown);
  if (argv.includes('--json')) process.stdout.write(`${JSON.stringify(errorDocumentOf(shown), null, 2)}\n`);
  else process.stderr.write(`${errorText(shown)}\n`);
}

function unknownCommand(argv: readonly string[], commands: readonly string[]): DrctlError {
  const words = argv.filter((one) => !one.startsWith('-'));
  const names = commands.map((name) => name.replaceAll(':', ' '));
  const [command = '', surplus = ''] = words;
  if (names.includes(command) && surplus !== '')
    return new DrctlError('UnknownCommand', 'user', `"drctl ${command}" does not take the word "${surplus}"`, {
      // what people type who know kubectl: the cluster without its flag
      nextSteps: [commandLine(['drctl', command, ...(command === 'audit' ? ['--context', surplus] : ['--help'])])],
    });
  // a guess may name a command that deletes: "sandbox up" is near to "sandbox stop"
  const known = names.flatMap((name) => (name.startsWith(`${command} `) ? name.slice(command.length + 1) : []));
  if (known.length > 0)
    return new DrctlError(
      'UnknownCommand',
      'user',
      `there is no command "${words.join(' ')}". "drctl ${command}" has: ${known.join(', ')}`,
      {
        nextSteps: [`drctl ${command} --help`],
      },
    );
  const near = nearestWord(words.slice(0, 2).join(' '), names) ?? nearestWord(words[0] ?? '', names);
  return new DrctlError(
    'UnknownCommand',
    'user',
    `there is no command "${words.join(' ')}"${near === undefined ? '' : `; did you mean "${near}"?`}`,
    {
      nextSteps: ['drctl --help'],
    },
  );
}
