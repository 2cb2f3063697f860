import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { inContext } from '../../src/model/in-context.ts';
import { retainLine } from '../../src/model/retain-line.ts';
import { whyNot } from '../sandbox/program/tools.ts';
import { assertCode, type Ended, ended, Place } from './program.ts';

const missing = whyNot('kubectl', ['version', '--client']);
if (missing !== undefined) console.warn(`Skipped, drctl if-safe: ${missing}`);

let place: Place;

/** A line as a person pastes it into a shell. */
function pasted(line: string, stdin?: string): Promise<Ended> {
  const script = `drctl() { "${process.execPath}" "${place.program.bin}" "$@"; }; ${line}`;
  const child = place.program.startCommand(['bash', '-c', script]);
  child.stdin?.end(stdin);
  return ended(child);
}

/** A command as drctl prints it. */
function printed(command: string, stdin?: string, context = 'sandbox'): Promise<Ended> {
  return pasted(inContext(command, { context, kubeconfig: join(place.state, 'sandbox', 'kubeconfig') }), stdin);
}

const claimsIn = async (namespace: string): Promise<string> =>
  (await printed(`kubectl get pvc -n ${namespace} -o jsonpath='{.items[*].status.phase}'`)).stdout;

/** Two members whose disks go with their claims, and whose claims go with them. */
async function laySet(namespace: string): Promise<void> {
  const labels = { app: 'db' };
  const spec = {
    replicas: 2,
    serviceName: 'db',
    selector: { matchLabels: labels },
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete', whenDeleted: 'Delete' },
    template: { metadata: { labels }, spec: { containers: [{ name: 'db', image: 'db' }] } },
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  };
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db', namespace }, spec };
  assertCode(
    await printed(`kubectl create namespace ${namespace} && kubectl create --validate=false -f -`, JSON.stringify(set)),
    0,
  );
  await vi.waitFor(async () => expect(await claimsIn(namespace)).toBe('Bound Bound'), 20_000);
}

describe.skipIf(missing !== undefined)('a kubectl command that drctl prints', { timeout: 90_000 }, () => {
  beforeAll(async () => {
    place = await Place.open();
    await laySet('wiki');
  }, 90_000);
  afterAll(() => place.close());

  test.each([
    'kubectl -n wiki delete pvc data-db-0',
    'kubectl delete pvc --all -n wiki',
    'kubectl -n wiki delete sts/db',
    'kubectl delete namespace wiki',
    'kubectl -n wiki scale statefulset db --replicas=1',
  ])('loses no disk: %s', async (command) => {
    place.forgetAudit();
    const refused = await printed(command);
    assertCode(refused, 7);
    expect(refused.stderr).toMatch(/^DATA WOULD BE LOST .*\n.*PersistentVolumeClaim wiki\/data-db-/);
    expect(
      place.audit().filter(({ verb, client }) => client.startsWith('kubectl') && /delete|patch|update/.test(verb)),
    ).toEqual([]);
    expect(place.writes()).toEqual([]);
  });

  test('refuses what would lose a disk, and does it once the printed command has kept the disk', async () => {
    await laySet('blog');
    const command = 'kubectl -n blog scale statefulset/db --replicas=1';
    const keep = (await printed(command)).stderr.trimEnd().split('\n').at(-1) ?? '';
    assertCode(await pasted(keep), 0);
    const done = await printed(command);
    assertCode(done, 0);
    expect(done.stderr).toContain('also deletes PersistentVolumeClaim blog/data-db-1, the disk is kept');
    await expect.poll(() => claimsIn('blog'), { timeout: 20_000 }).toBe('Bound');

    // the member would come back on a new, empty disk
    const again = await printed('kubectl -n blog scale statefulset/db --replicas=2');
    assertCode(again, 7);
    expect(again.stderr).toMatch(/^CANNOT TELL[^]*may start without its data/);
  });

  test('lets a set go that leaves its claims', async () => {
    await laySet('docs');
    assertCode(await printed('kubectl -n docs delete statefulset db --cascade=orphan'), 0);
    expect(await claimsIn('docs')).toBe('Bound Bound');
  });

  test('does not pass a kind of which it cannot know what depends on it', async () => {
    assertCode(await printed('kubectl create namespace storage'), 0);
    const refused = await printed('kubectl delete namespace storage');
    assertCode(refused, 7);
    expect(refused.stderr).toMatch(/^CANNOT TELL[^]*kind Namespace/);
  });

  test('does not trust a policy that a deployer can set back', async () => {
    await laySet('news');
    const volume = (await printed('kubectl -n news get pvc data-db-0 -o jsonpath={.spec.volumeName}')).stdout;
    const metadata = { labels: { 'kustomize.toolkit.fluxcd.io/name': 'volumes' } };
    const patch = JSON.stringify({ metadata, spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    assertCode(await printed(`kubectl patch pv ${volume} -p '${patch}'`), 0);
    assertCode(await printed('kubectl -n news delete sts db --cascade=orphan && kubectl -n news delete pod db-0'), 0);
    const refused = await printed('kubectl -n news delete pvc data-db-0 --wait=false');
    assertCode(refused, 7);
    expect(refused.stderr).toContain('can set its policy back to Delete');
  });

  test('begins no deletion that would hang, and its own commands lead to the end', async () => {
    await laySet('mail');
    const keep = { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain' } } };
    const volume = (await printed('kubectl -n mail get pvc data-db-0 -o jsonpath={.spec.volumeName}')).stdout;
    assertCode(await printed(`kubectl -n mail patch sts db -p '${JSON.stringify(keep)}' && ${retainLine(volume)}`), 0);
    const firstIn = (refused: Ended): string => /^IN USE[^]*?^(drctl .*)/m.exec(refused.stderr)?.[1] ?? refused.stderr;
    const deleteClaim = firstIn(await printed(`kubectl delete pv ${volume}`));
    const stop = firstIn(await pasted(deleteClaim));
    expect(stop).toContain('scale statefulset/db --replicas=0');
    assertCode(await pasted(stop), 0);
    await expect.poll(async () => (await pasted(deleteClaim)).code, { timeout: 30_000 }).toBe(0);
    await expect.poll(async () => (await printed(`kubectl delete pv ${volume}`)).code, { timeout: 30_000 }).toBe(0);
  });

  test('names a deployer that can undo it', async () => {
    await laySet('chat');
    const label = 'kustomize.toolkit.fluxcd.io/name=apps kustomize.toolkit.fluxcd.io/namespace=flux-system';
    assertCode(await printed(`kubectl -n chat label sts db ${label}`), 0);
    const command = 'kubectl -n chat delete sts db --cascade=orphan';
    const refused = await printed(command);
    assertCode(refused, 7);
    expect(refused.stderr).toContain('again, with fewer members');
    const keep = { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain' } } };
    assertCode(await printed(`kubectl -n chat patch sts db -p '${JSON.stringify(keep)}'`), 0);
    const done = await printed(command);
    assertCode(done, 0);
    expect(done.stderr).toContain('Kustomization flux-system/apps has deployed this');
  });

  test('fails where kubectl does', async () => {
    assertCode(await printed('kubectl -n wiki delete pvc misspelt'), 1);
    assertCode(await printed('kubectl -n wiki scale sts db --replicas=3', undefined, 'sandbox-viewer'), 1);
  });

  test('is not sent where drctl cannot read the volumes', async () => {
    await place.fault({ verb: 'list', resource: 'persistentvolumes' }, { status: { code: 403, reason: 'Forbidden' } });
    const blind = await printed('kubectl -n wiki delete pvc data-db-0');
    assertCode(blind, 7);
    expect(blind.stderr).toMatch(/^CANNOT TELL/);
  });
});
