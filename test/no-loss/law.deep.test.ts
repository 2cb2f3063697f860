import { beforeAll, describe, expect, it } from 'vitest';
import { CONSEQUENCE_RULES } from '../../src/consequences/index.ts';
import { isFalseAlarm, lineOf, shrunk, tableOf } from './report.ts';
import { CANONICAL, randomCases, tryAll, type Tried } from './sample.ts';
import { HARMLESS } from './wishes/everyday.ts';

/**
 * The law of no loss: what an untouched copy of a world keeps of disks, snapshots and backups, drctl's copy keeps as well.
 * DRCTL_NO_LOSS says in how many worlds it is tried, and has each counterexample shrunk and a table printed;
 * DRCTL_NO_LOSS_WITHOUT names a consequence rule to do without: then the law must fail.
 */
const wanted = process.env['DRCTL_NO_LOSS'];
const worlds = Number(wanted ?? CANONICAL.length + 30);

describe('the law of no loss', () => {
  /** Risky requests as they are meant; `crippled` are the same ones through a drctl that lacks the rule against them. */
  let meant: Tried[];
  let crippled: Tried[];
  let tried: Tried[];
  beforeAll(
    async () => {
      const canonical = await tryAll(CANONICAL);
      meant = canonical.filter((one) => one.wanted.without === undefined);
      crippled = canonical.filter((one) => one.wanted.without !== undefined);
      tried = [...meant, ...(await tryAll(randomCases(Math.max(0, worlds - CANONICAL.length))))];
      if (wanted !== undefined) console.table(tableOf(tried));
    },
    120_000 + worlds * 10_000,
  );

  it('is tried with requests that lose data when nobody judges them', () => {
    const harmless = meant.filter(({ lostRaw }) => lostRaw.length === 0).map((one) => one.wanted.wish);
    expect(harmless).toEqual([]);
    expect(meant).toHaveLength(CANONICAL.length);
  });

  it('what an untouched copy keeps of disks, snapshots and backups, the copy of drctl keeps', async () => {
    const losses = tried.filter(({ lost }) => lost.length > 0);
    const firsts = [...Map.groupBy(losses, (one) => one.wanted.wish).values()].flatMap((same) => same.slice(0, 1));
    const shown = wanted === undefined ? firsts : await Promise.all(firsts.map(shrunk));
    expect(shown.map(lineOf)).toEqual([]);
  }, 600_000);

  it('fails without any one of the consequence rules', () => {
    const needed = crippled.filter(({ lost }) => lost.length > 0).map((one) => one.wanted.without);
    expect(new Set(needed)).toEqual(new Set(CONSEQUENCE_RULES.map(({ name }) => name)));
  });

  it('of everyday requests that lose nothing, at most one in a hundred is refused', () => {
    const everyday = tried.filter(({ lostRaw, wanted: { wish } }) => lostRaw.length === 0 && wish in HARMLESS);
    const alarms = everyday.filter(isFalseAlarm);
    const said = alarms.map(({ requests, word }) => `${JSON.stringify(requests)}: ${word.because}`);
    // all of them are shown: the last one is seldom the cause
    expect(said.length > everyday.length / 100 ? said : []).toEqual([]);
  });
});
