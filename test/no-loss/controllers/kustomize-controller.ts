import { manifestsIn } from '../../../src/sandbox/argocd/repository.ts';
import type { Sandbox } from '../../../src/sandbox/sandbox.ts';
import type { KubeObject } from '../../../src/sandbox/types.ts';
import { type Admin, type Name, nameOf } from '../admin.ts';
import { fieldOf } from '../seen.ts';
import type { Pass } from './index.ts';

const GROUP = 'kustomize.toolkit.fluxcd.io';
const FINALIZER = 'finalizers.fluxcd.io';

/**
 * Flux's source-controller and kustomize-controller as far as they delete things (fluxcd.io/flux/components/kustomize: "Prune",
 * "Deletion policy"). Each acts on a new revision or a new spec, and not at an interval. Files are applied as they are.
 */
export const reconcileKustomizations: Pass = async (sandbox, admin) => {
  const { store } = sandbox.kubernetes;
  const flux = store.list('deployments.apps').find(([, { metadata }]) => metadata.name === 'kustomize-controller');
  if (!flux || fieldOf(flux[1], 'spec', 'replicas') === 0) return;
  for (const [, source] of store.list('gitrepositories.source.toolkit.fluxcd.io')) await fetch(source, sandbox, admin);
  for (const [, one] of store.list(`kustomizations.${GROUP}`))
    await (one.metadata.deletionTimestamp === undefined ? reconcile(one, sandbox, admin) : finalize(one, admin));
};

async function fetch(source: KubeObject, { repository }: Sandbox, admin: Admin): Promise<void> {
  if (fieldOf(source, 'spec', 'suspend') === true) return;
  const revision = repository.resolve(textOf(source, 'spec', 'ref', 'commit')) ?? '';
  if (revision === textOf(source, 'status', 'artifact', 'revision')) return;
  await admin.patch(nameOf(source), { status: { artifact: { revision } } }, 'merge', 'status');
}

async function reconcile(one: KubeObject, sandbox: Sandbox, admin: Admin): Promise<void> {
  if (fieldOf(one, 'spec', 'suspend') === true) return;
  const { generation = 1, namespace = '' } = one.metadata;
  const name = textOf(one, 'spec', 'sourceRef', 'name');
  const source = sandbox.kubernetes.store.get('gitrepositories.source.toolkit.fluxcd.io', `${namespace}/${name}`);
  const revision = textOf(source, 'status', 'artifact', 'revision');
  const files = sandbox.repository.filesAt(revision);
  const isDone = textOf(one, 'status', 'lastAppliedRevision') === revision;
  if (!files || (isDone && fieldOf(one, 'status', 'observedGeneration') === generation)) return;
  const folder = textOf(one, 'spec', 'path').replace(/^\.\//, '');
  const objects = manifestsIn(files, folder, true).map((object) => markedBy(one, object));
  for (const object of objects) await admin.apply(object);
  const entries = objects.map((object) => ({ id: idOf(nameOf(object)), v: versionOf(object) }));
  const stale = inventoryOf(one).filter((old) => !entries.some(({ id }) => id === idOf(old)));
  await admin.patch(nameOf(one), { metadata: { finalizers: [FINALIZER] } });
  const status = { inventory: { entries }, lastAppliedRevision: revision, observedGeneration: generation };
  await admin.patch(nameOf(one), { status }, 'merge', 'status');
  if (fieldOf(one, 'spec', 'prune') === true) await prune(stale, one, admin);
}

/** By default what is pruned is deleted with the Kustomization; `suspend` keeps it all. */
async function finalize(one: KubeObject, admin: Admin): Promise<void> {
  const policy = textOf(one, 'spec', 'deletionPolicy') || 'MirrorPrune';
  const deletes = policy === 'MirrorPrune' ? fieldOf(one, 'spec', 'prune') === true : policy !== 'Orphan';
  if (deletes && fieldOf(one, 'spec', 'suspend') !== true) await prune(inventoryOf(one), one, admin);
  await admin.patch(nameOf(one), { metadata: { finalizers: null } });
}

/** Only what still bears its labels, and is not marked to be left alone. */
async function prune(names: readonly Name[], one: KubeObject, admin: Admin): Promise<void> {
  for (const name of names) {
    const live = await admin.get(name).catch(() => undefined);
    const { labels = {}, annotations = {} } = live?.metadata ?? {};
    const isOwn = Object.entries(labelsOf(one)).every(([key, value]) => labels[key] === value);
    const isLeft = ['prune', 'reconcile'].some((word) => ({ ...labels, ...annotations })[`${GROUP}/${word}`] === 'disabled'); // prettier-ignore
    if (live && isOwn && !isLeft) await admin.delete(name, { propagationPolicy: 'Background' });
  }
}

function labelsOf({ metadata: { name = '', namespace = '' } }: KubeObject): Record<string, string> {
  return { [`${GROUP}/name`]: name, [`${GROUP}/namespace`]: namespace };
}

function markedBy(one: KubeObject, object: KubeObject): KubeObject {
  const labels = { ...object.metadata.labels, ...labelsOf(one) };
  return { ...object, metadata: { ...object.metadata, namespace: textOf(one, 'spec', 'targetNamespace'), labels } };
}

function inventoryOf(one: KubeObject): Name[] {
  const entries = fieldOf(one, 'status', 'inventory', 'entries') as { id: string; v: string }[] | undefined;
  return (entries ?? []).map(({ id, v }) => {
    const [namespace = '', name = '', group = '', kind = ''] = id.split('_');
    return { apiVersion: group === '' ? v : `${group}/${v}`, kind, name, ...(namespace !== '' && { namespace }) };
  });
}

function idOf({ namespace = '', name, apiVersion, kind }: Name): string {
  return `${namespace}_${name}_${apiVersion.includes('/') ? apiVersion.split('/')[0] : ''}_${kind}`;
}

function versionOf({ apiVersion }: KubeObject): string {
  return apiVersion.split('/').at(-1) ?? '';
}

function textOf(object: KubeObject | undefined, ...path: readonly string[]): string {
  const value = fieldOf(object, ...path);
  return typeof value === 'string' ? value : '';
}
