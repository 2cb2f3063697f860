import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Occurrence } from '../../duplicates/explain.ts';
import type { DuplicatesReport, Finding } from '../../operations/duplicates.ts';
import { VERSION } from '../version.ts';
import { unplacedTexts } from './duplicates.ts';
import { forkText, notJudgedTexts, prunedRow, redirectionText } from './duplicates-changes.ts';
import { handoversTold } from './duplicates-handovers.ts';

const RULES = {
  redefinition: 'One Application name with two destinations or sources',
  conflict: 'One object with two contents',
  copy: 'One object twice, with the same content',
  redirected: 'An Application that deploys elsewhere, or something else, than before',
  identity: 'An object that changes its identity: one is deleted, another made',
  'other-owner': 'Data that goes to another owner, and that the old one can delete first',
  deletion: 'An object that Argo CD or Flux would delete, with prune',
  'not-judged': 'A change of which drctl cannot tell what it deletes',
  'not-seen': 'Input that would have to be rendered or fetched to be compared',
  unreadable: 'Input that could not be read',
} as const;

type Rule = keyof typeof RULES;

interface Place {
  readonly file: string;
  readonly line: number;
}

/** SARIF 2.1.0 (OASIS), with what code review shows: a place, the other places, a text. One result for each finding. */
export function duplicatesSarif(report: DuplicatesReport): unknown {
  const { changes } = report;
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'drctl duplicates', version: VERSION, rules: rules() } },
        columnKind: 'utf16CodeUnits',
        results: [
          ...report.duplicates.map(duplicateResult),
          // GitHub shows ten warnings of a step, so those about data come first
          ...handoversTold(changes?.handedOver ?? [])
            .filter(({ holdsData }) => holdsData)
            .map(({ first, what, advice }) => result('other-owner', 'warning', `${what} ${advice}`, [first.manifest])),
          ...deletionResults(report, true),
          ...(changes ? notJudgedTexts(changes) : []).map((text) => result('not-judged', 'warning', text, [WHOLE])),
          ...(changes?.applications ?? []).map((one) =>
            result(
              'redirected',
              'warning',
              `Application ${one.after.name} has another destination or source than at ${changes?.since}. ${redirectionText(one)}`.trimEnd(),
              [one.after],
            ),
          ),
          ...(changes?.moved ?? []).map(({ before, after }) =>
            result(
              'identity',
              'warning',
              `${before.kind} ${before.name} of ${changes?.since} is another object now: it is deleted, and this is made.`,
              [after],
            ),
          ),
          ...deletionResults(report, false),
          ...notSeenResults(report),
          ...unplacedTexts(report).map((text) => result('not-seen', 'note', text, [WHOLE])),
          ...report.unreadable.map((one) =>
            result(
              'unreadable',
              one.passes ? 'warning' : 'error',
              `${one.file} may not be compared whole: ${one.reason}`,
              [one],
            ),
          ),
        ],
      },
    ],
  };
}

/** Code scanning takes no result without a place. */
const WHOLE: Place = { file: '.', line: 1 };

/** One for all: nearly every repository has some, and the text has the list. */
function notSeenResults({ notSeen, unrendered }: DuplicatesReport): unknown[] {
  const parts = [
    ...notSeen.map(({ file, reason }) => `${file}: ${reason}`),
    ...unrendered.map(({ folder }) => `${folder}: this chart is not rendered`),
  ];
  if (parts.length === 0) return [];
  const more = parts.length > SHOWN ? ` And ${parts.length - SHOWN} more: without --sarif, drctl lists them.` : '';
  return [result('not-seen', 'note', `Not compared: ${parts.slice(0, SHOWN).join('; ')}.${more}`, [WHOLE])];
}

const SHOWN = 5;

/** What only gets another identity has its result already. */
function deletionResults({ changes }: DuplicatesReport, takesAlong: boolean): unknown[] {
  const moved = new Set(changes?.moved.map(({ before }) => before));
  const doubt = changes?.fork === undefined ? '' : ` But ${forkText(changes.since, changes.fork)}`;
  return (changes?.pruned ?? [])
    .filter(
      ({ manifest, guard, takes }) =>
        guard === undefined && (takes !== undefined) === takesAlong && (takesAlong || !moved.has(manifest)),
    )
    .map((one) =>
      result('deletion', 'warning', `With prune, this is deleted: ${prunedRow(one).join(': ')}.${doubt}`, [
        one.manifest,
      ]),
    );
}

function rules(): unknown[] {
  return Object.entries(RULES).map(([id, text]) => ({
    id,
    shortDescription: { text },
    helpUri: 'https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/',
  }));
}

function duplicateResult(one: Finding): unknown {
  const label = `${one.kind} ${one.namespace ? `${one.namespace}/` : ''}${one.name}`;
  const places = [...Map.groupBy(one.occurrences, ({ file, line }) => `${file}:${line}`)];
  const where = places.map(([place, held]) => `${place}${ownersText(held)}`).join(', ');
  const paths = one.differences.slice(0, 5).map(({ path }) => path);
  const differs = paths.length === 0 ? '' : ` They differ in ${paths.join(', ')}.`;
  const text = [
    `${label} is defined more than once: ${where}.${differs}`,
    ...one.because.map((said) => `${said}.`),
    one.consequence,
    ...(one.nature === 'redefinition' ? ['Give the one that is not in the cluster another name.'] : []),
  ];
  const fails = one.certainty === 'duplicate' && !one.passes;
  const each = places.flatMap(([, held]) => held.slice(0, 1));
  return result(one.nature, fails ? 'error' : 'note', text.join(' '), [
    ...(one.changedOwner ? [one.changedOwner] : []),
    ...each,
  ]);
}

/** All of them: the new one may be the last. */
function ownersText(held: readonly Occurrence[]): string {
  const owners = held.flatMap(({ owner }) => owner ?? []);
  return owners.length === 0 ? '' : ` (${owners.join(', ')})`;
}

function result(rule: Rule, level: 'error' | 'warning' | 'note', text: string, places: readonly Place[]): unknown {
  const [first, ...related] = places;
  return {
    ruleId: rule,
    level,
    message: { text },
    locations: first ? [{ physicalLocation: physical(first) }] : [],
    ...(related.length > 0 && {
      relatedLocations: related.map((place, id) => ({
        id,
        physicalLocation: physical(place),
        message: { text: 'a definition of the object' },
      })),
    }),
  };
}

function physical({ file, line }: Place): unknown {
  const uri = isAbsolute(file) ? pathToFileURL(file).href : encodeURI(file);
  return { artifactLocation: { uri }, region: { startLine: Math.max(1, line) } };
}
