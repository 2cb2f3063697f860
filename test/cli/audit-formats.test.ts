import { XMLParser } from 'fast-xml-parser';
import { expect, it } from 'vitest';
import { auditText } from '../../src/cli/render/audit.ts';
import { auditJunit, auditPrometheus, auditSarif } from '../../src/cli/render/audit-formats.ts';
import type { AuditedCluster } from '../../src/operations/audit.ts';

const weakness = (id: string, severity: 'data' | 'warning', text: string) => ({
  id,
  severity,
  text,
  by: [],
  check: `kubectl get "${id}"`,
  fix: ['mend <it> & rest'],
});

const found: AuditedCluster = {
  context: 'prod',
  weaknesses: [
    weakness('deletion shop', 'data', 'Deleting "shop" would destroy 1 < 2 disks & more'),
    weakness('deletion cache', 'data', 'A cache'),
    weakness('webhook a/b', 'warning', 'A webhook'),
  ],
  accepted: ['deletion cache'],
  notAccepted: [],
  rules: ['deletion', 'webhook', 'token'].map((name) => ({ name, finds: `${name}s of all kinds` })),
  unseen: ['volumes: forbidden'],
  extra: [],
  young: [],
  looked: { namespaces: 2, claims: 3 },
};

it('JUnit: a finding fails, an accepted one is skipped, what was not seen is an error, the rest passes', () => {
  const read = new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '' }).parse(auditJunit(found, true)) as {
    testsuites: { failures: string; testsuite: { testcase: Record<string, unknown>[] } };
  };
  expect(read.testsuites).toMatchObject({ tests: '5', failures: '2', errors: '1', skipped: '1' });
  expect(read.testsuites.testsuite.testcase).toMatchObject([
    { name: 'deletion shop', failure: { message: 'Deleting "shop" would destroy 1 < 2 disks & more' } },
    { name: 'deletion cache', skipped: { message: 'accepted' } },
    { name: 'webhook a/b', failure: { type: 'warning' } },
    { name: 'volumes: forbidden', error: {} },
    { classname: 'token', name: 'tokens of all kinds: none in what could be seen' },
  ]);
});

it('SARIF: the severity, the accepted ones suppressed, and that not all was seen', () => {
  expect(auditSarif(found)).toMatchObject({
    runs: [
      {
        results: [
          { level: 'error' },
          { suppressions: [{ kind: 'external' }] },
          { ruleId: 'webhook', level: 'warning' },
        ],
        invocations: [{ executionSuccessful: false }],
      },
    ],
  });
});

it('Prometheus: one line for each finding that is not accepted, quotes escaped', () => {
  const lines = auditPrometheus({ ...found, context: 'a"b' }, 1_700_000_000_500).split('\n');
  expect(lines.filter((line) => line !== '' && !line.startsWith('#'))).toEqual([
    'drctl_audit_finding{context="a\\"b",id="deletion shop",severity="data"} 1',
    'drctl_audit_finding{context="a\\"b",id="webhook a/b",severity="warning"} 1',
    'drctl_audit_unseen{context="a\\"b"} 1',
    'drctl_audit_unseen_optional{context="a\\"b"} 0',
    'drctl_audit_young_disks{context="a\\"b"} 0',
    'drctl_audit_timestamp_seconds{context="a\\"b"} 1700000000',
  ]);
});

it('text: disks that are younger than their newest backup are no finding, and are named', () => {
  const well = { ...found, weaknesses: [], accepted: [], unseen: [] };
  expect(auditText(well, 400)).toContain('each disk outlives its claim');
  const text = auditText({ ...well, young: ['shop/a', 'shop/b', 'wiki/c', 'wiki/d'] }, 400);
  expect(text).toContain('each other disk outlives its claim');
  expect(text).toContain(
    'No copy is known of 4 disks whose claim is younger than the newest backup: shop/a, shop/b, wiki/c and others.',
  );
});

it('JUnit: without --strict a warning is skipped, as it does not fail the command', () => {
  expect(auditJunit(found, false)).toContain('<testsuites tests="5" failures="1" errors="1" skipped="2">');
  expect(auditJunit(found, false)).toMatch(/name="webhook a\/b"><skipped message="warning: A webhook/);
});

it('text: says first that it tells of one namespace, and counts what the others have', () => {
  const only = { namespaces: ['wiki'], elsewhere: [{ id: 'deletion shop', severity: 'data' as const }] };
  const text = auditText({ ...found, weaknesses: [], accepted: [], unseen: [], only }, 400);
  expect(text).toMatch(/^Only wiki\. Nothing was found/);
  expect(text).toContain('Not shown: 1 danger and 0 warnings in other namespaces.');
});

it('each format names what only more rights would show, and none fails for it', () => {
  const viewer = { ...found, weaknesses: [], unseen: [], extra: ['tokens: you may not list secrets'] };
  const junit = auditJunit(viewer, true);
  expect(junit).toContain('failures="0" errors="0" skipped="1"');
  expect(junit).toContain('name="Not seen: tokens: you may not list secrets"><skipped');
  expect(junit).not.toContain(': none"');
  expect(JSON.stringify(auditSarif(viewer))).toContain('Not seen: tokens: you may not list secrets');
  expect(auditPrometheus(viewer, 0)).toContain('drctl_audit_unseen_optional{context="prod"} 1');
});

it('each format names a disk that has no copy yet', () => {
  const young = { ...found, young: ['shop/new'] };
  for (const text of [auditJunit(young, true), JSON.stringify(auditSarif(young))])
    expect(text).toContain('No copy yet: claim shop/new');
  expect(auditPrometheus(young, 0)).toContain('drctl_audit_young_disks{context="prod"} 1');
});

it('text: a cluster without claims gets no word about its disks', () => {
  const empty = { ...found, weaknesses: [], accepted: [], unseen: [], looked: { namespaces: 4, claims: 0 } };
  expect(auditText(empty, 80)).toContain('Nothing was found. There is no claim, so no disk was judged.');
});
