import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, test } from 'vitest';
import { errorText } from '../../src/cli/report-error.ts';
import { commandIn, rememberPlace } from '../../src/cli/render/command.ts';
import { commandWrapped, section, wrapped } from '../../src/cli/render/layout.ts';
import { sentence } from '../../src/cli/render/sentence.ts';
import { COMMANDS } from '../../src/commands/index.ts';
import { DrctlError } from '../../src/model/errors.ts';

const remember = (...argv: string[]): void => rememberPlace(argv, (path) => `/at/${path}`);

afterEach(() => remember());

/** What a shell runs, where all of the lines are pasted: the words of each command. */
function pasted(lines: readonly string[]): string[] {
  const from = lines.findIndex((line) => /^\s*(drctl|kubectl) /.test(line));
  const script = `drctl() { printf '%s|' drctl "$@"; }\nkubectl() { printf '%s|' kubectl "$@"; }\n${lines.slice(from).join('\n')}`;
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('|').slice(0, -1);
}

describe('a command on a screen', () => {
  const long = `drctl resume a5xs --override size:shop/data-0 --override owner:shop/data-1 --because "made larger by hand"`;
  const words = [
    ...['drctl', 'resume', 'a5xs', '--override', 'size:shop/data-0', '--override', 'owner:shop/data-1'],
    ...['--because', 'made larger by hand'],
  ];

  it.each([30, 40, 60, 79, 200])('is whole when it is pasted, at the end of a text %i wide', (width) => {
    expect(pasted(wrapped(`Next: ${long}`, width).map((line) => line.replace(/^Next: /, '')))).toEqual(words);
    expect(pasted(wrapped(sentence(`Blocked by its size.\nIf you know better: ${long}`), width).slice(1).map((line) => line.replace(/^.*better: /, '')))).toEqual(words); // prettier-ignore
  });

  it('is whole in a section, which indents it', () => {
    expect(pasted(section('NEXT', [`See the node and its pods: kubectl describe node ${'n'.repeat(50)} -o wide`], 60))).toEqual(['kubectl', 'describe', 'node', 'n'.repeat(50), '-o', 'wide']); // prettier-ignore
  });

  it('has its comment above it: an interactive zsh knows none', () => {
    expect(commandWrapped('kubectl scale x --replicas=3 # once it is "Bound"', 80, '')).toEqual([
      'Once it is "Bound":',
      'kubectl scale x --replicas=3',
    ]);
  });

  it('is not seen in a sentence about drctl', () => {
    expect(commandIn('OFF: drctl has stopped 3 objects')).toBeUndefined();
    expect(commandIn('The run pauses; drctl resume continues it')).toBeUndefined();
    expect(commandIn('drctl undo 9arz stop, as long as nothing depends on it')).toBeUndefined();
  });
});

describe('a command names the place that this process was given', () => {
  it('wherever it stands', () => {
    remember('run', 'x', '--state', 'my runs', '--config=c.yaml', '--yes');
    const place = "--state '/at/my runs' --config /at/c.yaml";
    expect(commandWrapped('drctl status a5xs', 200, '')).toEqual([`drctl status a5xs ${place}`]);
    expect(wrapped('watch it: drctl status a5xs --watch', 200)).toEqual([
      `watch it: drctl status a5xs --watch ${place}`,
    ]);
    expect(commandWrapped('drctl report a5xs > report.md', 200, '')).toEqual([
      `drctl report a5xs ${place} > report.md`,
    ]);
    expect(errorText(new DrctlError('Busy', 'user', 'no', { nextSteps: ['see it: drctl runs'] }))).toBe(
      `BUSY  no\nSee it:\ndrctl runs ${place}`,
    );
  });

  it('once, and no command of another program does', () => {
    remember('--state', 's');
    const [once = ''] = wrapped('drctl runs', 80);
    expect(wrapped(once, 80)).toEqual(['drctl runs --state /at/s']);
    for (const other of ['kubectl get pods', 'drctl duplicates .']) expect(wrapped(other, 80)).toEqual([other]);
  });

  test.each(Object.entries(COMMANDS).filter(([name]) => !['capture', 'completion', 'if-safe'].includes(name)))(
    '%s takes them',
    (_, command) => {
      expect(Object.keys(command.flags)).toEqual(expect.arrayContaining(['state', 'config']));
    },
  );
});

test('no text speaks of "the world", which is a word of the code', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const said = files.flatMap((file) =>
    readFileSync(join('src', file), 'utf8')
      .split('\n')
      .filter((line) => !/^\s*(\/?\*|\/\/)/.test(line) && /(['"`]).*\bthe world\b.*\1/.test(line))
      .map((line) => `${file}: ${line.trim()}`),
  );
  expect(said).toEqual([]);
});

test('no text goes on behind a command that names a run: it would be pasted too', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const found = files.flatMap((file) =>
    [...readFileSync(join('src', file), 'utf8').matchAll(/[`:] ?drctl [a-z-]+ \$\{[^}]+\}([^`\n]*)`/g)]
      .map(([whole, rest = '']) => ({
        whole,
        rest: rest.replaceAll(
          /\$\{.*?\}|"[^"]*"|'[^']*'|--?[a-z][\w-]*([= ][^\s>]\S*)?|\b[A-Z]+\b|> \S+|\\n|[|a-z]*\|[|a-z]*/g,
          '',
        ),
      })) // prettier-ignore
      .filter(({ rest }) => /[a-z]/i.test(rest))
      .map(({ whole }) => `${file}: ${whole}`),
  );
  expect(found).toEqual([]);
});
