import type { Finding } from '../model/proof.ts';

/**
 * For a list that the last look may not read. If it counted as empty, drctl could say RECOVERED without having looked.
 * `question` follows "whether". `resources` are as kubectl takes them.
 */
export function refusedFinding(question: string, kinds: string, resources: string): Finding {
  return {
    state: 'unseen',
    text: `You may not list ${kinds}, so drctl cannot tell whether ${question}`,
    look: `kubectl get ${resources} -A`,
  };
}
