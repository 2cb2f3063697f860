export interface KindRead {
  /** The newest first: an older operator serves only the older one. */
  readonly versions: readonly string[];
  readonly kind: string;
}

/** What data is on in every cluster. */
export const DATA_KINDS: readonly KindRead[] = [
  { versions: ['v1'], kind: 'PersistentVolumeClaim' },
  { versions: ['v1'], kind: 'PersistentVolume' },
  { versions: ['v1'], kind: 'Namespace' },
  { versions: ['apps/v1'], kind: 'StatefulSet' },
];

/**
 * What the controllers of backups and deployments go by: read where it is served and may be read. A Change of the same group,
 * or one that starts its controller, needs it.
 */
export const CONTROLLER_KINDS: readonly KindRead[] = [
  { versions: ['snapshot.storage.k8s.io/v1'], kind: 'VolumeSnapshot' },
  { versions: ['snapshot.storage.k8s.io/v1'], kind: 'VolumeSnapshotContent' },
  { versions: ['velero.io/v1'], kind: 'Backup' },
  { versions: ['velero.io/v1'], kind: 'BackupStorageLocation' },
  { versions: ['velero.io/v1'], kind: 'DeleteBackupRequest' },
  { versions: ['velero.io/v1'], kind: 'Schedule' },
  { versions: ['argoproj.io/v1alpha1'], kind: 'Application' },
  { versions: ['argoproj.io/v1alpha1'], kind: 'ApplicationSet' },
  { versions: ['kustomize.toolkit.fluxcd.io/v1', 'kustomize.toolkit.fluxcd.io/v1beta2'], kind: 'Kustomization' },
  { versions: ['helm.toolkit.fluxcd.io/v2', 'helm.toolkit.fluxcd.io/v2beta1'], kind: 'HelmRelease' },
  ...['GitRepository', 'OCIRepository', 'Bucket', 'HelmChart'].map((kind) => ({
    versions: ['source.toolkit.fluxcd.io/v1', 'source.toolkit.fluxcd.io/v1beta2'],
    kind,
  })),
];

/** What may change a write before the API server stores it. */
export const MUTATOR_KINDS: readonly KindRead[] = [
  { versions: ['admissionregistration.k8s.io/v1'], kind: 'MutatingWebhookConfiguration' },
  {
    versions: ['v1', 'v1beta1', 'v1alpha1'].map((one) => `admissionregistration.k8s.io/${one}`),
    kind: 'MutatingAdmissionPolicy',
  },
];
