import { contextsOf, inPlace } from '../model/in-context.ts';
import { snapshotsCommand } from '../model/owner-tags.ts';
import type { Target } from '../model/target.ts';
import { survey } from '../operations/survey.ts';
import { scenarioAt } from './broken-scenario.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { giveImpact } from './run-run.ts';
import { targetOf, toldOfDisks } from './session-flags.ts';
import { wire } from './wire.ts';
import { printable } from './render/printable.ts';
import { volumesText } from './render/volumes.ts';

interface SurveyFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
  readonly target?: string | undefined;
  readonly namespace?: string | undefined;
  readonly 'incident-start'?: string | undefined;
  readonly 'lost-cluster'?: readonly string[] | undefined;
}

const NO_CLOUD = '. The target names no cloud, so nobody has looked for disks without a PersistentVolume';

/** Who finds no disk must not think that nothing is left. */
function noSnapshots(target: Target, namespace = 'NAMESPACE'): string {
  return `. Snapshots are not in this list. To look for them:\n${inPlace(snapshotsCommand(namespace), 'cluster', contextsOf(target))}`;
}

export async function volumesCommand(flags: SurveyFlags): Promise<void> {
  const tools = wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
  const target = targetOf(flags.target, tools);
  const impact = giveImpact(flags['incident-start'], target, tools, scenarioAt(target, flags)?.impactAt);
  const request = {
    target,
    ...impact,
    ...toldOfDisks(flags),
    ...(flags.namespace !== undefined && { namespace: flags.namespace }),
  };
  const rows = await survey(request, tools);
  if (flags.json) process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  else if (rows.length === 0)
    process.stdout.write(`no volumes in scope${target.aws ? noSnapshots(target, flags.namespace) : NO_CLOUD}\n`);
  else process.stdout.write(volumesText(printable(rows), process.stdout.columns ?? Infinity));
}
