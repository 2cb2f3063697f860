import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { join } from 'node:path';
import { findRedis, startArgoCd } from '../cluster/gitops/argocd.ts';
import { namespace, soon } from '../cluster/gitops/install.ts';
import { argocdFolder, veleroFolder } from '../cluster/gitops/programs.ts';
import { Repository, Stage, whyNot } from '../cluster/gitops/stage.ts';
import { type Backup, backUp, startVelero } from '../cluster/gitops/velero.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { deleting, make, patching } from '../consequences/objects.ts';
import { assertCode } from '../e2e/program.ts';
import { ORDER, ORDER_KIND, ORDERS } from './world/restore-order.ts';

/** Optional, in CI too: they are built only where somebody asks for it (docs/real-gitops.md). */
const noVelero = await whyNot(veleroFolder);
const noArgoCd = await whyNot(argocdFolder, findRedis);

const because = (not?: string): string => (not === undefined ? '' : `, not tested: ${not}`);

const settings = (colour: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'settings' },
  data: { colour },
});

function inside(place: string, object: KubeObject): KubeObject {
  return { ...object, metadata: { ...object.metadata, namespace: place } };
}

function statefulSet(name: string): KubeObject {
  const labels = { app: name };
  const spec = { containers: [{ name, image: 'example/any' }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: { serviceName: name, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

describe.skipIf(noVelero !== undefined)(`the real Velero${because(noVelero)}`, () => {
  const API = '/apis/velero.io/v1/namespaces/velero';
  let stage: Stage;

  beforeAll(async () => {
    stage = await Stage.open();
    await startVelero(stage.cluster.access, await veleroFolder());
    const objects = [namespace('shop'), inside('shop', settings('blue')), inside('shop', statefulSet('ledger'))];
    await applyObjects(stage.client, objects);
  });

  afterAll(() => stage.close());

  const backUpShop = (name: string, more = {}) => backUp(stage.client, name, { includedNamespaces: ['shop'], ...more });

  async function scheduled(): Promise<string[]> {
    const { items } = await stage.client.expect<{ items: Backup[] }>('GET', `${API}/backups`);
    return items.flatMap(({ metadata }) => (metadata.labels?.['velero.io/schedule-name'] ? [metadata.name] : []));
  }

  test('a backup goes into a bucket of moto, and a restore by drctl brings the namespace back from it', async () => {
    await applyObjects(stage.client, [ORDER_KIND]);
    await soon('the order to be made', async () => (await stage.client.request('POST', ORDERS, ORDER)).status === 201);
    expect((await backUpShop('good')).status).toMatchObject({ phase: 'Completed' });
    await sleep(1100);
    const impact = new Date().toISOString();
    await stage.client.expect('DELETE', '/api/v1/namespaces/shop');
    const gone = async () => (await stage.client.request('GET', '/api/v1/namespaces/shop')).status === 404;
    await soon('the namespace to be gone', gone);
    expect((await backUpShop('of-no-namespace')).status).toMatchObject({ phase: 'PartiallyFailed', errors: 1 });
    await applyObjects(stage.client, [namespace('shop')]);
    expect((await backUpShop('of-an-empty-one')).status).toMatchObject({ phase: 'Completed' });

    const expected = [
      { apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' },
      { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'ledger' },
    ];
    assertCode(
      await stage.act('velero/restore', { namespace: 'shop', expect: expected }, '--incident-start', impact),
      0,
    );
    const path = '/api/v1/namespaces/shop/configmaps/settings';
    expect(await stage.client.expect('GET', path)).toMatchObject({ data: { colour: 'blue' } });
    // its operator would carry it out again
    expect(await stage.client.expect('GET', ORDERS)).toMatchObject({ items: [] });
    const { items } = await stage.client.expect<{ items: unknown[] }>('GET', `${API}/restores`);
    expect(items).toMatchObject([{ spec: { backupName: 'good' }, status: { phase: 'Completed' } }]);
  });

  test('a backup that is given an expiration long gone is deleted, as drctl foresees', async () => {
    await backUpShop('precious');
    const status = { expiration: '2020-01-01T00:00:00Z' };
    const change = patching(make('velero.io/v1 Backup velero/precious'), { status });
    expect(await stage.foresee(change)).toEqual(['Backup velero/precious']);
    await stage.client.expect('PATCH', `${API}/backups/precious`, { status }, 'application/merge-patch+json');
    const gone = async () => (await stage.client.request('GET', `${API}/backups/precious`)).status === 404;
    await soon('the backup to be deleted', gone, { directory: stage.cluster.access.directory, program: 'velero' });
  });

  test('a schedule that drctl paused makes no backup; let go, it makes one at once', async () => {
    const template = { includedNamespaces: ['shop'], storageLocation: 'default' };
    const metadata = { name: 'often', namespace: 'velero' };
    await applyObjects(stage.client, [
      { apiVersion: 'velero.io/v1', kind: 'Schedule', metadata, spec: { schedule: '@every 3s', template } },
    ]);
    assertCode(await stage.act('velero/schedule', { namespace: 'shop', state: 'paused' }), 0);
    // it looks at its schedules once a minute, and at one that is changed
    await sleep(63_000);
    expect(await scheduled()).toEqual([]);
    assertCode(await stage.act('velero/schedule', { namespace: 'shop', state: 'as-before' }), 0);
    await soon('a backup by the schedule', async () => (await scheduled()).length > 0, undefined, 10_000);
    await stage.client.expect('DELETE', `${API}/schedules/often`);
  });

  test('a location that drctl made read-only keeps a backup that has run out, and takes none', async () => {
    // long enough for drctl to start on a busy machine
    await backUpShop('short', { ttl: '25s' });
    assertCode(await stage.act('velero/location', { state: 'read-only' }), 0);
    expect(await backUpShop('refused')).toMatchObject({
      status: {
        phase: 'FailedValidation',
        validationErrors: [
          "backup can't be created because backup storage location default is currently in read-only mode",
        ],
      },
    });
    await sleep(33_000);
    expect((await stage.client.request('GET', `${API}/backups/short`)).status).toBe(200);
    // what happens to the backup then is for a person to decide: no flag answers that
    assertCode(await stage.actAsPerson('velero/location', { state: 'as-before' }), 0);
    const collected = async () => (await stage.client.request('GET', `${API}/backups/short`)).status === 404;
    await soon('the backup to be collected', collected, {
      directory: stage.cluster.access.directory,
      program: 'velero',
    });
  });
});

describe.skipIf(noArgoCd !== undefined)(`the real Argo CD${because(noArgoCd)}`, () => {
  const API = '/apis/argoproj.io/v1alpha1/namespaces/argocd/applications';
  const automated = { prune: true, selfHeal: true };
  const merge = 'application/merge-patch+json';
  let stage: Stage;
  let repository: Repository;

  interface Application {
    readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
    readonly spec: { readonly syncPolicy?: { readonly automated?: unknown } };
    readonly operation?: unknown;
    readonly status?: {
      readonly sync?: { readonly status?: string };
      readonly conditions?: readonly { readonly type: string; readonly message: string }[];
      readonly operationState?: { readonly phase?: string; readonly message?: string };
    };
  }

  beforeAll(async () => {
    stage = await Stage.open();
    const { directory } = stage.cluster.access;
    repository = await Repository.in(join(directory, 'repository'));
    await repository.commit({
      'apps/shop.yaml': [application('shop', 'shop', 'shop')],
      'shop/all.yaml': [settings('blue'), statefulSet('ledger')],
    });
    await startArgoCd(stage.cluster.access, await argocdFolder());
    await applyObjects(stage.client, [application('root', 'apps', 'argocd')]);
    const synced = async () => (await found('shop'))?.status?.sync?.status === 'Synced';
    await soon('the root to make its child, and that to be synced', synced, {
      directory,
      program: 'argocd-application-controller',
    });
  });

  afterAll(() => stage.close());

  function application(name: string, path: string, namespace: string): KubeObject {
    const spec = {
      project: 'default',
      source: { repoURL: repository.url, targetRevision: 'main', path },
      destination: { server: 'https://kubernetes.default.svc', namespace },
      syncPolicy: { automated, syncOptions: ['CreateNamespace=true'] },
    };
    return { apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { name, namespace: 'argocd' }, spec };
  }

  async function found(name: string): Promise<Application | undefined> {
    const { status, body } = await stage.client.request('GET', `${API}/${name}`);
    return status === 200 ? (body as Application) : undefined;
  }

  /** Has Argo CD look at it now, and waits until it has. */
  async function refresh(name: string): Promise<Application | undefined> {
    const annotations = { 'argocd.argoproj.io/refresh': 'hard' };
    await stage.client.expect('PATCH', `${API}/${name}`, { metadata: { annotations } }, merge);
    const looked = async () => (await found(name))?.metadata.annotations?.['argocd.argoproj.io/refresh'] === undefined;
    await soon(`Argo CD to look at ${name}`, looked);
    return found(name);
  }

  async function paint(colour: string): Promise<void> {
    await stage.client.expect('PATCH', '/api/v1/namespaces/shop/configmaps/settings', { data: { colour } }, merge);
  }

  async function colour(): Promise<string | undefined> {
    const path = '/api/v1/namespaces/shop/configmaps/settings';
    return (await stage.client.expect<{ data?: { colour?: string } }>('GET', path)).data?.colour;
  }

  async function hasLedger(): Promise<boolean> {
    const { status } = await stage.client.request('GET', '/apis/apps/v1/namespaces/shop/statefulsets/ledger');
    return status === 200;
  }

  const freeze = () => stage.act('argocd/freeze', { destination: { namespace: 'shop' } });
  const unfreeze = () => stage.act('argocd/unfreeze', { all: true });

  test('it heals what somebody changes, and a parent gives a child its auto-sync back', async () => {
    await paint('red');
    await soon('it to be healed', async () => (await colour()) === 'blue');
    await stage.client.expect('PATCH', `${API}/shop`, { spec: { syncPolicy: { automated: null } } }, merge);
    const back = async () => (await found('shop'))?.spec.syncPolicy?.automated !== undefined;
    await soon('the parent to undo it', back);
  });

  test('frozen by drctl it neither heals nor prunes; the unfreeze refuses what would prune a StatefulSet', async () => {
    assertCode(await freeze(), 0);
    await paint('red');
    await repository.commit({ 'shop/all.yaml': [settings('blue')] });
    for (const name of ['root', 'shop']) await refresh(name);
    await sleep(3000);
    expect([await colour(), await hasLedger()]).toEqual(['red', true]);

    const refused = await unfreeze();
    assertCode(refused, 4);
    expect(refused.stdout).toContain('shop would prune StatefulSet shop/ledger');
    expect(await hasLedger()).toBe(true);
  });

  test('unfrozen when the source is mended, each has exactly its own settings, and acts again', async () => {
    await repository.commit({ 'shop/all.yaml': [settings('blue'), statefulSet('ledger')] });
    await refresh('shop');
    assertCode(await unfreeze(), 0);
    for (const name of ['root', 'shop']) {
      const { metadata, spec } = (await found(name)) ?? { metadata: {}, spec: {} };
      expect(spec.syncPolicy).toEqual({ automated, syncOptions: ['CreateNamespace=true'] });
      expect(Object.keys(metadata.annotations ?? {}).filter((key) => key.startsWith('drctl/'))).toEqual([]);
    }
    await soon('it to be healed', async () => (await colour()) === 'blue');
    expect(await hasLedger()).toBe(true);
  });

  test.each([
    ['another path prunes', { spec: { source: { path: 'nothing' } } }, []],
    ['its deletion deletes', undefined, ['resources-finalizer.argocd.argoproj.io']],
  ])('%s the claim that an Application deployed, as drctl foresees', async (_, patch, finalizers) => {
    const name = `uploads-${finalizers.length}`;
    const spec = { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
    await repository.commit({
      [`${name}/all.yaml`]: [claim],
      'nothing/all.yaml': [{ ...settings('x'), metadata: { name: `of-${name}` } }],
    });
    const deployed = application(name, name, 'shop');
    await applyObjects(stage.client, [{ ...deployed, metadata: { ...deployed.metadata, finalizers } }]);
    const there = async () =>
      (await stage.client.request('GET', `/api/v1/namespaces/shop/persistentvolumeclaims/${name}`)).status === 200;
    await soon('the claim to be there', there);
    await soon('the Application to know it', async () => (await found(name))?.status?.sync?.status === 'Synced');

    const live = await stage.client.expect<KubeObject & { metadata: { uid: string } }>('GET', `${API}/${name}`);
    const object = { ...make(`argoproj.io/v1alpha1 Application argocd/${name}`), metadata: live.metadata };
    expect(await stage.foresee(patch ? patching(object, patch) : deleting(object))).toEqual([
      `PersistentVolumeClaim shop/${name}`,
    ]);
    if (patch) await stage.client.expect('PATCH', `${API}/${name}`, patch, merge);
    else await stage.client.expect('DELETE', `${API}/${name}`);
    await soon('the claim to be gone', async () => !(await there()));
  });

  test('what drctl guards it cannot prune, and it cannot drop the label, until somebody allows it', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'guarded' }, spec };
    const other = { ...settings('x'), metadata: { name: 'beside' } };
    const labelled = (labels?: object) => [{ ...claim, metadata: { name: 'labelled', labels } }];
    await repository.commit({ 'guarded/all.yaml': [claim, other], 'labelled/all.yaml': labelled({ app: 'old' }) });
    await applyObjects(
      stage.client,
      ['guarded', 'labelled'].map((name) => application(name, name, 'shop')),
    );
    await soon('the other to be synced', async () => (await found('labelled'))?.status?.sync?.status === 'Synced');
    const path = '/api/v1/namespaces/shop/persistentvolumeclaims/guarded';
    const there = async () => (await stage.client.request('GET', path)).status === 200;
    await soon('the claim to be there', there);
    assertCode(await stage.act('kube/guard', { namespace: 'shop' }), 0);

    // a manifest that loses its last label makes the sync drop all labels
    await repository.commit({ 'guarded/all.yaml': [other], 'labelled/all.yaml': labelled() });
    await Promise.all(['guarded', 'labelled'].map((name) => refresh(name)));
    const says = (name: string, text: string) => async () => JSON.stringify((await found(name))?.status).includes(text);
    await soon('the refusal to be in its status', says('guarded', 'it is guarded'));
    await soon('the other sync to be refused', says('labelled', 'would drop the label'));
    await stage.client.expect(
      'PATCH',
      `${API}/labelled`,
      { metadata: { labels: { 'drctl/guarded': 'false' } } },
      merge,
    );
    await stage.client.expect('DELETE', `${API}/labelled`);
    expect(await there()).toBe(true);
    await stage.client.expect('PATCH', path, { metadata: { labels: { 'drctl/guarded': 'false' } } }, merge);
    await refresh('guarded');
    await soon('the claim to be pruned', async () => !(await there()));
    // the outage of 2022 is to happen here too
    const ledger = '/apis/apps/v1/namespaces/shop/statefulsets/ledger';
    await stage.client.expect('PATCH', ledger, { metadata: { labels: { 'drctl/guarded': 'false' } } }, merge);
  });

  test('a sync that hangs in a hook is ended by the freeze', async () => {
    // kwok leaves images of this name alone: the pod stays Pending
    const spec = { restartPolicy: 'Never', containers: [{ name: 'slow', image: 'sandbox/slow' }] };
    const hook = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'slow', annotations: { 'argocd.argoproj.io/hook': 'PreSync' } },
      spec: { template: { spec } },
    };
    await repository.commit({ 'shop/hook.yaml': [hook], 'shop/all.yaml': [settings('green'), statefulSet('ledger')] });
    await refresh('shop');
    await soon('the sync to hang', async () => (await found('shop'))?.status?.operationState?.phase === 'Running');
    assertCode(await freeze(), 0);
    const after = await found('shop');
    expect(after?.operation).toBeUndefined();
    expect(after?.status?.operationState).toMatchObject({ phase: 'Failed', message: 'Operation terminated' });
    expect(await colour()).toBe('blue');
    await repository.commit({ 'shop/hook.yaml': null, 'shop/all.yaml': [settings('blue'), statefulSet('ledger')] });
    await refresh('shop');
    assertCode(await unfreeze(), 0);
  });

  test('the outage of 2022: two Applications of one name, the later wins, and the StatefulSet is pruned', async () => {
    await repository.commit({
      'apps/zz-shop.yaml': [application('shop', 'other', 'shop')],
      'other/all.yaml': [{ ...settings('other'), metadata: { name: 'other' } }],
    });
    const root = await refresh('root');
    expect(root?.status?.conditions).toMatchObject([
      {
        type: 'RepeatedResourceWarning',
        message: 'Resource argoproj.io/Application/argocd/shop appeared 2 times among application resources.',
      },
    ]);
    await soon('it to be pruned', async () => !(await hasLedger()));
    assertCode(await freeze(), 0);
    const collides = await unfreeze();
    assertCode(collides, 4);
    expect(collides.stdout).toContain('the sources of root still collide: RepeatedResourceWarning');

    // The root may not sync yet, so the other source is still that of the Application, and is gone.
    await repository.commit({ 'apps/zz-shop.yaml': null, 'other/all.yaml': null });
    await refresh('root');
    await refresh('shop');
    const blind = await unfreeze();
    assertCode(blind, 4);
    expect(blind.stdout).toMatch(
      /set that by hand: kubectl --kubeconfig \S+ --context admin edit -n argocd applications.argoproj.io shop/,
    );
    await stage.client.expect('PATCH', `${API}/shop`, { spec: { source: { path: 'shop' } } }, merge);
    await refresh('shop');
    // this set keeps no data, and drctl cannot tell that of one that is gone
    const early = await unfreeze();
    assertCode(early, 4);
    expect(early.stdout).toContain(
      'StatefulSet shop/ledger has no claim, and would start without data, if it keeps any',
    );
    assertCode(
      await stage.actAsPerson(
        'argocd/unfreeze',
        { all: true },
        '--override',
        'unfinished:shop',
        '--because',
        'no data',
      ),
      8,
    );
    await soon('the StatefulSet to be made again', hasLedger);
  });
});
