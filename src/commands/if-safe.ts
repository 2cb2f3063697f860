import { BaseCommand } from '../cli/base-command.ts';

export class IfSafe extends BaseCommand {
  static override summary = 'Run one "kubectl delete" or "kubectl scale", unless drctl foresees a loss of data';
  static override description =
    'Judges the command against the cluster as it is now, by the rules that judge a plan. Then it starts your kubectl. It needs no target, ' +
    'and does not wait for a run. The command must have --context. Exit 7: data would be lost, the object is in use, or drctl cannot tell; nothing was changed.';
  static override strict = false;
  static override usage = 'if-safe kubectl --context CONTEXT (delete|scale) …';
  static override examples = [
    'drctl if-safe kubectl --context prod-eu -n shop delete pvc data-db-0',
    'drctl if-safe kubectl --context prod-eu -n shop scale statefulset/db --replicas=0',
  ];

  async run(): Promise<void> {
    // all words are kubectl's: oclif must not read them
    this.parsed = true;
    const { ifSafeCommand } = await import('../cli/run-if-safe.ts');
    process.exitCode = await ifSafeCommand(this.argv);
  }
}
