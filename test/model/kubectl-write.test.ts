import { expect, test } from 'vitest';
import { kubectlWriteOf } from '../../src/model/kubectl-write.ts';

const read = (line: string) => kubectlWriteOf(`kubectl --context prod ${line}`.split(' '));

test.each([
  ['-n shop delete pvc a b --wait=false', 'get pvc a b --context=prod --namespace=shop'],
  ['delete sts/db -n a --namespace=b --timeout 5s', 'get sts/db --context=prod --namespace=b'],
  ['delete pods -l app=db --ignore-not-found', 'get pods --context=prod --selector=app=db --ignore-not-found'],
  ['delete pvc --all --context other', 'get pvc --context=other'],
  ['scale --replicas 0 sts db', 'get sts db --context=prod'],
  ['delete sts db --cascade orphan', 'get sts db orphan --context=prod'],
])('"%s" is about the objects of "%s"', (line, get) => {
  expect(read(line).get.join(' ')).toBe(`${get} --output=json`);
});

test.each([
  ['delete sts db --cascade=orphan', { verb: 'delete', orphans: true }],
  ['delete sts db --cascade=false', { verb: 'delete', orphans: true }],
  ['delete sts db --cascade=0', { verb: 'delete', orphans: true }],
  ['delete sts db --cascade orphan', { verb: 'delete', orphans: false }],
  ['delete sts db --cascade=orphan --cascade=background', { verb: 'delete', orphans: false }],
  ['scale sts db --replicas=3 --replicas=0', { verb: 'scale', replicas: 0 }],
])('"%s" does what kubectl reads in it', (line, does) => {
  expect(read(line).does).toEqual(does);
});

test.each([
  ['delete pvc a --server=https://other', '--server'],
  ['delete pvc --all -A', '-A'],
  ['delete -f claims.yaml', '-f'],
  ['delete pvc a -nshop', '-nshop'],
  ['patch pv a', 'only "kubectl delete" and "kubectl scale"'],
  ['scale sts db', '--replicas'],
  ['scale sts db --replicas=4294967296', '--replicas'],
  ['scale sts db --replicas=010', '--replicas'],
  ['delete pvc a --context=', '--context'],
])('"%s" is refused, since drctl could judge something else', (line, why) => {
  expect(() => read(line)).toThrow(why);
});
