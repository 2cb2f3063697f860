import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { scheduleOf } from '../../src/cli/audit-schedule.ts';

const folder = mkdtempSync(join(tmpdir(), 'drctl-alerts-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

type State = 'failed' | 'succeeded' | 'running';

/** What kube-state-metrics says of Jobs that began one after another. */
const seriesOf = (jobs: readonly State[]) =>
  jobs.flatMap((state, index) => {
    const of = `{namespace="ops",job_name="drctl-audit-${index}"}`;
    return Object.entries({
      [`kube_job_status_start_time${of}`]: index + 1,
      [`kube_job_status_failed${of}`]: Number(state === 'failed'),
      [`kube_job_status_succeeded${of}`]: Number(state === 'succeeded'),
    }).map(([series, value]) => ({ series, values: `${value}x180` }));
  });

/** Prometheus' own evaluator runs the printed rules for three hours. Empty: these alerts fire at the end, and no others. */
function differences(series: readonly unknown[], firing: readonly string[]): string {
  const rule = parseAllDocuments(scheduleOf('@hourly', 'drctl', 'ops'))
    .at(-1)
    ?.toJS() as { spec: unknown };
  const expected = firing.map((labels) => ({ labels: `{${labels}}`, value: 1 }));
  const asked = { expr: 'count by (alertname, job_name) (ALERTS)', eval_time: '3h', exp_samples: expected };
  const tests = [{ interval: '1m', input_series: series, promql_expr_test: [asked] }];
  writeFileSync(join(folder, 'rules.yaml'), stringify(rule.spec));
  writeFileSync(join(folder, 'test.yaml'), stringify({ rule_files: ['rules.yaml'], tests }));
  const ran = spawnSync('promtool', ['test', 'rules', 'test.yaml'], { cwd: folder, encoding: 'utf8' });
  return ran.status === 0 ? '' : `${ran.stdout}${ran.stderr}`;
}

describe.skipIf(spawnSync('promtool', ['--version']).error)('the alerts of audit --schedule, by promtool', () => {
  it.each<[readonly State[], number | undefined]>([
    [['succeeded'], undefined],
    [['succeeded', 'failed'], 1],
    [['failed', 'running'], 0],
    [['failed', 'succeeded'], undefined],
  ])('go by the newest audit that has ended: %j', (jobs, failed) => {
    const firing = failed === undefined ? [] : [`alertname="DrctlAuditFoundDanger",job_name="drctl-audit-${failed}"`];
    expect(differences(seriesOf(jobs), firing)).toBe('');
  });

  it.each([
    [9_000, []],
    [3_600, ['alertname="DrctlAuditDidNotRun"']],
  ])('tell of an audit that is more than an hour late: due at second %i of 10800', (due, firing) => {
    const series = 'kube_cronjob_next_schedule_time{namespace="ops",cronjob="drctl-audit"}';
    expect(differences([{ series, values: `${due}x180` }], firing)).toBe('');
  });
});
