import { unreadyText } from './controllers.ts';
import { isLeftRunning } from './serving-hooks.ts';
import type { ApplicationFacts, ArgoSurvey } from './survey.ts';

const NOT_FOUND =
  '. drctl has found no application controller: it may run in another namespace (argocdNamespace), or outside the cluster. If Argo CD was deleted, the operation never ends, and you can skip this step';

/**
 * What the freeze still waits for once its Changes are made; undefined where the Application is quiet. A controller without a replica ends
 * nothing. One that drctl does not find may run all the same.
 */
export function waitFor(
  one: ApplicationFacts,
  { controller, controllerRuns, isControllerStopped }: ArgoSurvey,
): string | undefined {
  if (isControllerStopped) return undefined;
  if (one.hasOperation && !isLeftRunning(one)) {
    const window = one.message?.includes('sync window') === true;
    const never = window
      ? '; a sync window holds it, and before 3.5 Argo CD never ends such a one: open the window'
      : '';
    const where = controllerRuns ? unreadyText(controller) : NOT_FOUND;
    return `waits for its operation to end (${one.phase ?? 'not begun'}${never})${where}`;
  }
  const isToLook = controllerRuns && one.frozen !== undefined && one.refreshing && one.isRead && !one.skipped;
  return isToLook ? `waits for Argo CD to have looked at it since${unreadyText(controller)}` : undefined;
}
