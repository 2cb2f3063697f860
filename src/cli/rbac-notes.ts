import { listAt, textAt } from '../inventory/fields.ts';
import type { Json } from '../model/json.ts';
import { resourceOf } from '../model/kube-kinds.ts';
import type { Needs } from './rbac-rules.ts';

const DEPLOYERS = ['Application', 'Kustomization', 'HelmRelease'].map(resourceOf);
const STORAGE = ['PersistentVolume', 'VolumeSnapshotContent'].map(resourceOf);
const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob', 'Pod'].map(resourceOf);
const FLUX = ['Kustomization', 'HelmRelease'].map(resourceOf);
const READ = [
  ...WORKLOADS,
  ...DEPLOYERS,
  ...['ApplicationSet', 'PersistentVolumeClaim', 'ConfigMap', 'Secret', 'Backup'].map(resourceOf),
];

/** Which of these rights do not end at a namespace, and why: the person who grants them must know. Each note has several lines. */
export function notesOn(roles: readonly Json[], { remade }: Pick<Needs, 'remade'>): string[] {
  const wide = roles.filter((role) => textAt(role, 'kind') === 'ClusterRole');
  const [deployers, storage] = [writtenAmong(DEPLOYERS, wide), writtenAmong(STORAGE, wide)];
  const read = allowedAmong(['get', 'list'], READ, wide);
  const names = [...remade].join(', ');
  return [
    remade.size > 0 &&
      wide.length > 0 &&
      `This runbook makes namespace ${names} again. Kubernetes deletes the Roles and RoleBindings of a namespace with it, so the\nrights there are in the ClusterRole: they work while ${names} is deleted, and hold in every namespace.\nWith --within-namespaces they end there; an administrator must then apply them again once ${names} was deleted.`,
    deployers !== '' &&
      `The right to patch ${deployers} holds in every namespace.\nThey may deploy to yours from any other, and drctl has to stop them there.`,
    storage !== '' &&
      `Kubernetes cannot limit the right to change ${storage} to one namespace.\nWith it, a person can have the disks or snapshots of any namespace deleted.`,
    writtenAmong(FLUX, wide) !== '' &&
      'A person who may change a Kustomization or a HelmRelease can have Flux apply anything with its own rights.',
    read !== '' &&
      `The right to read ${read} holds in every namespace, like each other read of the ClusterRole.\nIt shows what other teams have written into these, for example a password in env or in Helm values.`,
    allowedAmong(['create'], [resourceOf('PersistentVolume')], wide) !== '' &&
      'A person who may create a PersistentVolume can mount any disk, or any folder of a node.',
    allowedAmong(['create'], [resourceOf('Namespace')], wide) !== '' &&
      'The right to create a namespace holds for any name.',
    writtenAmong(WORKLOADS, roles) !== '' &&
      'A person who may change a workload can use each Secret and ServiceAccount of its namespace.\nIn the namespace of Argo CD, that gives the rights of Argo CD.',
  ].filter((note) => note !== false);
}

/** Those of the resources that the roles let a person make or patch, as one text. */
function writtenAmong(resources: readonly unknown[], roles: readonly Json[]): string {
  return allowedAmong(['patch', 'create'], resources, roles);
}

/** A read of objects with certain names does not count. */
function allowedAmong(verbs: readonly unknown[], resources: readonly unknown[], roles: readonly Json[]): string {
  const allowed = roles
    .flatMap((role) => listAt(role, 'rules'))
    .filter((rule) => listAt(rule, 'verbs').some((verb) => verbs.includes(verb)))
    .filter((rule) => !verbs.includes('get') || listAt(rule, 'resourceNames').length === 0)
    .flatMap((rule) => listAt(rule, 'resources'));
  return resources.filter((one) => allowed.includes(one)).join(', ');
}
