import type { Weakness } from '../../model/audit.ts';
import type { AuditedCluster } from '../../operations/audit.ts';
import { VERSION } from '../version.ts';

const textOf = (one: Weakness): string =>
  [one.text, ...one.by.map((line) => `By accident: ${line}.`), `Check: ${one.check}`, `Fix: ${one.fix.join('; ')}`].join('\n'); // prettier-ignore

const ruleOf = ({ id }: Weakness): string => id.split(' ')[0] ?? id;

/** Things that a reader must know, although they do not fail the audit. */
function notesOf({ extra, young }: AuditedCluster): string[] {
  return [
    ...extra.map((text) => `Not seen: ${text}`),
    ...young.map((claim) => `No copy yet: claim ${claim} is newer than the last backup`),
  ];
}

/** SARIF 2.1.0 (OASIS). A finding stands in no file. GitHub refuses a result without one, so the cluster is named as the file. */
export function auditSarif(found: AuditedCluster): unknown {
  const { weaknesses, accepted, rules, unseen, context } = found;
  const results = weaknesses.map((one) => ({
    ruleId: ruleOf(one),
    level: one.severity === 'data' ? 'error' : 'warning',
    message: { text: textOf(one) },
    locations: [
      {
        physicalLocation: {
          artifactLocation: { uri: `cluster/${encodeURIComponent(context)}` },
          region: { startLine: 1 },
        },
        logicalLocations: [{ fullyQualifiedName: `${context}/${one.id}` }],
      },
    ],
    partialFingerprints: { id: one.id },
    ...(accepted.includes(one.id) && { suppressions: [{ kind: 'external' }] }),
  }));
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: {
          driver: {
            name: 'drctl audit',
            version: VERSION,
            rules: rules.map(({ name, finds }) => ({ id: name, shortDescription: { text: finds } })),
          },
        },
        invocations: [
          {
            executionSuccessful: unseen.length === 0,
            toolExecutionNotifications: [
              ...unseen.map((text) => ({ level: 'error', message: { text } })),
              ...notesOf(found).map((text) => ({ level: 'warning', message: { text } })),
            ],
          },
        ],
        results,
      },
    ],
  };
}

/**
 * As CI servers read it, and as the exit code has it: a danger fails, and with `strict` a warning. Other findings are skipped. What could not be
 * looked at is an error, or skipped where only some people may read it. A rule that found nothing passes.
 */
export function auditJunit(found: AuditedCluster, strict: boolean): string {
  const { weaknesses, accepted, rules, unseen, extra, context } = found;
  const notes = notesOf(found);
  const none = unseen.length + extra.length > 0 ? 'none in what could be seen' : 'none';
  const failing = weaknesses.filter(({ id, severity }) => !accepted.includes(id) && (strict || severity === 'data'));
  const cases = [
    ...weaknesses.map((one) => {
      const inner = failing.includes(one)
        ? `<failure type="${one.severity}" message="${xml(one.text)}">${xml(textOf(one))}</failure>`
        : `<skipped message="${accepted.includes(one.id) ? 'accepted' : xml(`warning: ${textOf(one)}`)}"/>`;
      return `<testcase classname="${ruleOf(one)}" name="${xml(one.id)}">${inner}</testcase>`;
    }),
    ...unseen.map(
      (text) => `<testcase classname="unseen" name="${xml(text)}"><error message="${xml(text)}"/></testcase>`,
    ),
    ...notes.map((text) => `<testcase classname="note" name="${xml(text)}"><skipped/></testcase>`),
    ...rules
      .filter(({ name }) => !weaknesses.some((one) => ruleOf(one) === name))
      .map(({ name, finds }) => `<testcase classname="${name}" name="${xml(finds)}: ${none}"/>`),
  ];
  const counts = `tests="${cases.length}" failures="${failing.length}" errors="${unseen.length}" skipped="${weaknesses.length - failing.length + notes.length}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `<testsuite name="drctl audit ${xml(context)}" ${counts}>`,
    ...cases,
    '</testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Control characters are not allowed in XML at all, not even written as entities; those of the cluster are spelled out before. */
function xml(text: string): string {
  return text.replace(/[&<>"]/g, (one) => ENTITIES[one] ?? one);
}

/** Prometheus' text format, for a textfile collector or a push gateway. `now` in milliseconds. */
export function auditPrometheus(
  { weaknesses, accepted, unseen, extra, young, context }: AuditedCluster,
  now: number,
): string {
  const cluster = `context="${label(context)}"`;
  return [
    '# HELP drctl_audit_finding 1 for each finding of drctl audit that nobody has accepted.',
    '# TYPE drctl_audit_finding gauge',
    ...weaknesses
      .filter(({ id }) => !accepted.includes(id))
      .map(({ id, severity }) => `drctl_audit_finding{${cluster},id="${label(id)}",severity="${severity}"} 1`),
    '# HELP drctl_audit_unseen How many things could not be looked at.',
    '# TYPE drctl_audit_unseen gauge',
    `drctl_audit_unseen{${cluster}} ${unseen.length}`,
    '# HELP drctl_audit_unseen_optional How many more things need rights or access that the audit can pass without.',
    '# TYPE drctl_audit_unseen_optional gauge',
    `drctl_audit_unseen_optional{${cluster}} ${extra.length}`,
    '# HELP drctl_audit_young_disks How many disks are newer than their last backup, and have no copy yet.',
    '# TYPE drctl_audit_young_disks gauge',
    `drctl_audit_young_disks{${cluster}} ${young.length}`,
    '# HELP drctl_audit_timestamp_seconds When the cluster was looked at.',
    '# TYPE drctl_audit_timestamp_seconds gauge',
    `drctl_audit_timestamp_seconds{${cluster}} ${Math.floor(now / 1_000)}`,
    '',
  ].join('\n');
}

function label(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
