import stringWidth from 'string-width';
import { columns, wrapped } from './layout.ts';

interface VolumeRow {
  readonly claim: string;
  readonly volume: string;
  readonly size: string;
  readonly policy: string;
  /** RFC 3339. */
  readonly made: string;
  readonly state: string;
  readonly because: string;
  readonly claimIsOnIt: boolean;
}

/** One line for each volume. Where that does not fit, the reason stands below it: a name or an id that is cut cannot be copied. */
export function volumesText(rows: readonly VolumeRow[], width: number): string {
  const table = columns(
    [
      ['CLAIM', 'VOLUME', 'SIZE', 'POLICY', 'MADE', 'CLAIM ON IT', 'WHAT IT IS', 'BECAUSE'],
      ...rows.map((row) => [
        row.claim,
        row.volume,
        row.size,
        row.policy,
        madeText(row),
        onItText(row),
        row.state,
        row.because,
      ]),
    ],
    Infinity,
  );
  if (table.every((line) => stringWidth(line) <= width))
    return `${[...table, ...strayLines(rows, width)].join('\n')}\n`;
  const [head = '', ...names] = columns(
    [
      ['CLAIM', 'VOLUME', 'ON IT', 'WHAT IT IS'],
      ...rows.map((row) => [row.claim, row.volume, onItText(row), row.state]),
    ],
    Infinity,
  );
  const lines = rows.flatMap((row, at) => [
    names[at] ?? '',
    ...wrapped(`${row.size}, ${row.policy}, made ${madeText(row)}: ${row.because}`, width, '  '),
  ]);
  return `${[head, ...lines, ...strayLines(rows, width)].join('\n')}\n`;
}

/** Last, so that it is still on the screen after a long table. */
function strayLines(rows: readonly VolumeRow[], width: number): string[] {
  const claims = rows.filter((row) => row.state === 'has the data' && row.claim !== '' && !row.claimIsOnIt);
  if (claims.length === 0) return [];
  const names = claims
    .slice(0, NAMED)
    .map(({ claim }) => claim)
    .join(', ');
  const more = claims.length > NAMED ? ` and ${claims.length - NAMED} more` : '';
  return ['', ...wrapped(`NOT ON THE VOLUME WITH THE DATA  ${names}${more}.`, width, '', '  ')];
}

const NAMED = 3;

function onItText({ claimIsOnIt }: VolumeRow): string {
  return claimIsOnIt ? 'yes' : 'no';
}

function madeText({ made }: VolumeRow): string {
  return `${made.slice(0, 16).replace('T', ' ')}Z`;
}
