import type { Finding } from '../model/proof.ts';

/**
 * For a list that the last look was refused. It must not count as empty: what it would have shown is then called recovered.
 * `question` follows "whether". `resources` are as kubectl takes them.
 */
export function refusedFinding(question: string, kinds: string, resources: string): Finding {
  return {
    state: 'unseen',
    text: `You may not list ${kinds}, so drctl cannot tell whether ${question}`,
    look: `kubectl get ${resources} -A`,
  };
}
