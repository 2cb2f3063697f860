// Keeps words out that a reader in a hurry, whose English is learned, does not understand at once. Decisions keep the words of their day.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Each with what to write instead. They may stand nowhere, comments included. */
const AVOIDED = {
  'hasty|in haste': 'NEW, beside OLD',
  '\\bthaw': 'sync on, unfreeze',
  'stop the line|stop-the-line': 'protect data',
  'comes? home|brings? home|bring it home': 'is restored',
  'ground to stand on': 'namespace and settings',
  'sign of life': 'alive 3 s ago',
  'last word': 'last entry',
  'people know': 'tell people',
  'gave no word': 'did not pause',
};

/** They may not be shown: in pages, in runbooks, and in texts of the program. */
const NOT_SHOWN = {
  '\\bdriven by|\\bdrives\\b|\\bdrive it\\b': 'runs on, started by',
  'taken? back|takes back': 'undo',
  'left over': 'left to do',
  'lets? go (?:of|what)|all have let go': 'switch on again',
  'stands? on (?:a|the|its|another|volume)': 'is on',
};

/** Commands that can delete data, and that `drctl if-safe` cannot judge. The program does not print them. */
const NOT_JUDGED = {
  'velero (?:backup|restore) (?:delete|create)|flux (?:resume|delete) (?:ks|kustomization|hr|helmrelease)|argocd app (?:sync|delete)|kubectl (?:replace|drain|rollout)':
    'a command of drctl, kubectl delete, or kubectl scale',
};

const files = execFileSync('git', ['ls-files', 'README.md', 'docs/*.md', 'runbooks', 'src'], { encoding: 'utf8' })
  .split('\n')
  .filter((file) => file !== '' && !/^(?:docs\/decisions|src\/sandbox)\/|old-names\.ts$/.test(file));

/** What a line of code shows: its texts, without comments. */
function textsIn(line) {
  if (/^\s*(?:\*|\/\*|\/\/)/.test(line)) return '';
  return (line.match(/'(?:[^'\\]|\\.)*'|`(?:[^`\\]|\\.)*`?/g) ?? []).join(' ');
}

const found = files.flatMap((file) =>
  readFileSync(file, 'utf8')
    .split('\n')
    .flatMap((line, at) => {
      const shown = file.endsWith('.ts') ? textsIn(line) : line;
      const hits = (words, text) =>
        Object.entries(words).flatMap(([word, instead]) => {
          const [hit] = new RegExp(word, 'i').exec(text) ?? [];
          return hit === undefined ? [] : [`${file}:${at + 1}: "${hit}": write "${instead}"`];
        });
      return [
        ...hits(AVOIDED, line),
        ...hits(NOT_SHOWN, shown),
        ...hits(NOT_JUDGED, file.endsWith('.ts') ? shown : ''),
      ];
    }),
);
if (found.length > 0) {
  process.stderr.write(`${found.join('\n')}\n`);
  process.exitCode = 1;
}
