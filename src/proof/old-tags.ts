import { counted } from '../model/counted.ts';
import { STEP_TAG } from '../model/owner-tags.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';

const SHOWN = 10;

/** To clean up after a lost cluster is the next thing that people do. Installers find what to delete by its cluster tags. */
export function oldTagFindings(namespace: string, disks: readonly CloudVolume[], lost: readonly string[]): Finding[] {
  const old = disks.filter(
    ({ clusters, tags }) => tags[STEP_TAG] === undefined && clusters.some((one) => lost.includes(one)),
  );
  if (old.length === 0) return [];
  const names = lost.filter((name) => old.some(({ clusters }) => clusters.includes(name))).join(' and ');
  const ids = old.slice(0, SHOWN).map(({ id }) => id);
  const text = `The tags of ${counted(old.length, 'disk')} of ${namespace} still name cluster ${names}. A tool that deletes that cluster, such as kops or openshift-install, may DELETE such disks. Remove those tags first. See ${old.length > SHOWN ? `the first ${SHOWN}` : 'them'}: aws ec2 describe-volumes --volume-ids ${ids.join(' ')}`;
  return [{ state: 'ok', isWarning: true, text }];
}
