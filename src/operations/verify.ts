import { DrctlError } from '../model/errors.ts';
import { worstFirst, type Finding } from '../model/proof.ts';
import { IdentityGuard } from '../engine/cluster/identity.ts';
import { expressionsOf } from '../engine/planning/cel.ts';
import { environmentIn, environmentOf } from '../engine/planning/environment.ts';
import { planContextOf } from '../engine/runs/drive.ts';
import { recoveredIn } from '../engine/runs/prove.ts';
import { foldRun } from '../journal/fold.ts';
import { isOver } from '../model/outcome.ts';
import { baseDirOf, openedOf, targetOfRun } from './resume.ts';
import { findRunToVerify } from './runs.ts';
import { openSession } from './session.ts';
import type { Toolbox } from './toolbox.ts';
import { toldOf } from '../model/told.ts';
import { pinnedParameters, pinnedRunbook } from './pinned-runbook.ts';

export interface Verified {
  readonly run: string;
  /** Steps are left to do: what is missing may come with them. */
  readonly isUnfinished: boolean;
  /** No resume takes a choice any more. */
  readonly hasEnded: boolean;
  readonly findings: readonly Finding[];
}

/** Looks now at what a run was to bring back, finished or not, and writes nothing. Throws `NothingRecovered`. */
export async function verify(name: string | undefined, target: string | undefined, tools: Toolbox): Promise<Verified> {
  const run = await findRunToVerify(name, target, tools);
  const { opened, recovered, ...state } = await openToVerify(run, tools);
  try {
    return { run, ...state, findings: worstFirst(await tools.prover(recovered, opened.world)) };
  } finally {
    await opened.close();
  }
}

/** A function of its own, so that the journal of a large run is no longer in memory during the look. The caller closes `opened`. */
async function openToVerify(run: string, tools: Toolbox) {
  const store = await tools.store();
  const state = foldRun((await store.read(run)).lines);
  const opened = openedOf(run, state);
  const pinned = await pinnedRunbook(opened, store, tools);
  const parameters = await pinnedParameters(opened, store);
  const manifests = Object.entries(opened.manifests).map(async ([path, blob]) => [path, await store.blobs.get(blob)]);
  const session = await openSession(
    {
      runbook: pinned.runbook,
      parameters,
      target: targetOfRun(opened, tools),
      baseDir: baseDirOf(opened.options) ?? pinned.baseDir,
      userAgent: run,
      pinned: Object.fromEntries(await Promise.all(manifests)) as Record<string, string>,
      ...toldOf(opened),
    },
    tools,
  );
  try {
    const { world } = session.opened;
    // the same namespace of another cluster proves nothing
    await new IdentityGuard(session.target, world, tools.clock).verify();
    const planning = planContextOf({
      ...session,
      world,
      catalogue: tools.actions,
      expressions: expressionsOf(session.runbook),
      foresight: tools.foresight,
    });
    const env = environmentIn(state, environmentOf(parameters, session.target, session.impactAt));
    const isUnfinished = !isOver(state) && state.proof === undefined;
    const recovered = await recoveredIn(
      state,
      { runbook: session.runbook, planning, environment: () => env },
      store.blobs,
      // a gate with checkData sends the person here, and looks at skipped steps too
      { withSkipped: isUnfinished },
    );
    if (!recovered)
      throw new DrctlError(
        'NothingRecovered',
        'user',
        `run ${run} has brought nothing back, so there is nothing to verify`,
        {
          nextSteps: [`drctl status ${run}`],
        },
      );
    return { opened: session.opened, recovered, isUnfinished, hasEnded: isOver(state) };
  } catch (error) {
    await session.opened.close();
    throw error;
  }
}
