import { commandLine, quoted } from './quote.ts';

/** After this command, the disks of these PersistentVolumes outlive their claims. */
export function retainLine(...volumes: readonly string[]): string {
  return commandLine([
    'kubectl',
    'patch',
    'pv',
    ...volumes,
    '-p',
    JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Retain' } }),
  ]);
}

/** The same for all volumes of a namespace, however many. */
export function retainAllLine(namespace: string): string {
  const range = `{range .items[?(@.spec.claimRef.namespace=="${namespace}")]}{.metadata.name}{"\\n"}{end}`;
  return `kubectl get pv -o jsonpath=${quoted(range)} | xargs -I{} ${retainLine('NAME').replace('NAME', '{}')}`;
}

/**
 * Saves PersistentVolumes in a file with the name of the first. It sets policy Retain first. A volume that somebody makes again from a file with
 * policy Delete names a claim that is gone, and Kubernetes deletes its disk at once.
 */
export function saveLine(...volumes: readonly string[]): string {
  return `${retainLine(...volumes)} && kubectl get pv ${volumes.join(' ')} -o yaml > ${volumes[0] ?? ''}.yaml`;
}
