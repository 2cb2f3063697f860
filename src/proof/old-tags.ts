import { counted } from '../model/counted.ts';
import { NAMED_BY_KEY, NAMED_BY_VALUE, STEP_TAG } from '../model/owner-tags.ts';
import type { Finding } from '../model/proof.ts';
import { commandLine } from '../model/quote.ts';
import type { CloudVolume } from '../ports/disks.ts';

const SHOWN = 10;

/** To clean up after a lost cluster is the next thing that people do. Installers find what to delete by its cluster tags. */
export function oldTagFindings(namespace: string, disks: readonly CloudVolume[], lost: readonly string[]): Finding[] {
  const old = disks.filter(
    ({ clusters, tags }) => tags[STEP_TAG] === undefined && clusters.some((one) => lost.includes(one)),
  );
  if (old.length === 0) return [];
  const names = lost.filter((name) => old.some(({ clusters }) => clusters.includes(name)));
  const which = old.length > SHOWN ? `the first ${SHOWN} (drctl verify names the next ones)` : 'them';
  const text = `The tags of ${counted(old.length, 'disk')} of ${namespace} still name cluster ${names.join(' and ')}. A tool that deletes that cluster, such as kops or openshift-install, may DELETE such disks. Before that, retag ${which}, with the name of this cluster for NEW: ${retagLine(old.slice(0, SHOWN), names)}`;
  return [{ state: 'ok', isWarning: true, text }];
}

/** The new tags come first: the IAM policy of a CSI driver may let it attach only disks that have one. */
function retagLine(disks: readonly CloudVolume[], names: readonly string[]): string {
  const keys = new Set(disks.flatMap(({ tags }) => Object.keys(tags)));
  const byKey = names.map((name) => `${NAMED_BY_KEY}${name}`).filter((key) => keys.has(key));
  const byValue = [...keys].filter(
    (key) => NAMED_BY_VALUE.includes(key) && disks.some(({ tags }) => names.includes(tags[key] ?? '')),
  );
  const on = ['--resources', ...disks.map(({ id }) => id), '--tags'];
  const added = [
    ...byKey.slice(0, 1).map(() => `Key=${NAMED_BY_KEY}NEW,Value=owned`),
    ...byValue.map((key) => `Key=${key},Value=NEW`),
  ];
  return [
    commandLine(['aws', 'ec2', 'create-tags', ...on, ...added]),
    ...(byKey.length > 0
      ? [commandLine(['aws', 'ec2', 'delete-tags', ...on, ...byKey.map((key) => `Key=${key}`)])]
      : []),
  ].join(' && ');
}
