import { describe, expect, it } from 'vitest';
import { inContext, inPlace } from '../../src/model/in-context.ts';

const prod = { context: 'prod' };

describe('each kubectl of a command names its cluster', () => {
  it.each([
    ['alone', 'kubectl get pv', 'kubectl --context prod get pv'],
    [
      'behind a pipe and xargs',
      `kubectl get pv -o name | xargs -I{} kubectl patch {} -p '{"a":"b"}'`,
      `kubectl --context prod get pv -o name | xargs -I{} kubectl --context prod patch {} -p '{"a":"b"}'`,
    ],
    ['in a substitution', 'kubectl delete $(kubectl get pv)', 'drctl if-safe kubectl --context prod delete $(kubectl --context prod get pv)'], // prettier-ignore
    ['over several lines', 'kubectl get pv &&\n kubectl get pvc', 'kubectl --context prod get pv &&\n kubectl --context prod get pvc'], // prettier-ignore
    ['in a sentence', "if it is Kubernetes' own: kubectl delete x, and wait", "if it is Kubernetes' own: drctl if-safe kubectl --context prod delete x, and wait"], // prettier-ignore
    [
      'behind a quoted quote',
      String.raw`echo 'a'\''b}' | kubectl apply -f -`,
      String.raw`echo 'a'\''b}' | kubectl --context prod apply -f -`,
    ],
  ])('%s', (_what, command, placed) => {
    expect(inContext(command, prod)).toBe(placed);
    expect(inContext(placed, prod)).toBe(placed);
  });

  it.each([
    'kubectl --context staging get pv',
    `drctl note 'kubectl get pv'`,
    'annotation kubectl.kubernetes.io/restartedAt',
    'aws eks list-clusters',
  ])('but not where it names one, or is no command: %s', (command) => {
    expect(inContext(command, prod)).toBe(command);
  });

  it('as a shell reads them back', () => {
    expect(inContext('kubectl get pv', { context: "o'neill $& x", kubeconfig: '/a b/config' })).toBe(
      String.raw`kubectl --kubeconfig '/a b/config' --context 'o'\''neill $& x' get pv`,
    );
  });

  it('and the region of EC2, with the profile of the target, where that is known', () => {
    const text = 'look: aws ec2 describe-volumes --volume-ids vol-1';
    expect(inContext(text, prod)).toBe(text);
    expect(inPlace(text, 'cluster', { cluster: 'prod', aws: { region: 'eu-west-1', profile: 'on call' } })).toBe(
      "look: aws --region eu-west-1 --profile 'on call' ec2 describe-volumes --volume-ids vol-1",
    );
  });

  it.each([
    [
      'kubectl delete pvc data',
      'cluster',
      'drctl if-safe kubectl --kubeconfig eu.yaml --context default delete pvc data',
    ],
    ['kubectl get app', 'argocd', 'kubectl --kubeconfig hub.yaml --context default get app'],
    ['flux resume hr db', 'cluster', 'flux --kubeconfig eu.yaml --context default resume hr db'],
    ['velero restore create -n v', 'cluster', 'velero restore create --kubeconfig eu.yaml --kubecontext default -n v'],
  ])('and its file, since two files can have one name for their contexts: %s', (command, endpoint, placed) => {
    const kubeconfigs = { cluster: 'eu.yaml', argocd: 'hub.yaml' };
    const contexts = { cluster: 'default', argocd: 'default', kubeconfigs };
    expect(inPlace(command, endpoint, contexts)).toBe(placed);
    expect(inPlace(placed, endpoint, contexts)).toBe(placed);
  });

  it('by the endpoint that it is for', () => {
    const contexts = { cluster: 'prod', argocd: 'tools' };
    expect(inPlace('kubectl get pv', 'argocd', contexts)).toBe('kubectl --context tools get pv');
    expect(inPlace('kubectl get pv', 'argocd', { cluster: 'prod' })).toBe('kubectl --context prod get pv');
    expect(inPlace('kubectl get pv', 'cluster')).toBe('kubectl get pv');
  });
});
