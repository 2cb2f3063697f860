import { execa } from 'execa';
import { DrctlError } from '../model/errors.ts';
import type { KubeObject } from '../ports/read-world.ts';

/** The objects that the person's own kubectl prints for these words, which ask for JSON. Throws `KubectlFailed`. */
export async function kubectlGet(words: readonly string[]): Promise<readonly KubeObject[]> {
  const { failed, stdout, stderr, originalMessage } = await execa('kubectl', words, {
    reject: false,
    // a login program may ask for a code
    stdin: 'inherit',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (failed)
    throw new DrctlError('KubectlFailed', 'target', `${stderr || originalMessage}. Nothing was changed`, {
      nextSteps: ['see that kubectl is installed, and check the names in the command'],
    });
  if (stdout.trim() === '') return [];
  const found = JSON.parse(stdout) as KubeObject & { readonly items?: readonly KubeObject[] };
  return found.kind === 'List' ? (found.items ?? []) : [found];
}

/** Runs kubectl on the person's terminal, with their environment. Returns whether it succeeded. */
export async function runKubectl(words: readonly string[]): Promise<boolean> {
  return !(await execa('kubectl', words, { reject: false, stdio: 'inherit' })).failed;
}
