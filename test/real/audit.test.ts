import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { clientOf, type Client } from '../cluster/client.ts';
import { startCluster, type Cluster } from '../cluster/cluster.ts';
import { install, namespace } from '../cluster/gitops/install.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { assertCode, Program, type Ended } from '../e2e/program.ts';

const CRDS = join(import.meta.dirname, '..', '..', 'runbooks', 'scenarios', 'crds');

/** A minute before somebody's outage, in a namespace of its own. */
interface Before {
  /** Where it was reported, or the year of the outage. */
  readonly report: string;
  readonly objects: readonly KubeObject[];
  /** The finding that names what makes it possible. */
  readonly id: string;
  /** What the command that the finding gives shows. */
  readonly shows: string;
}

const object = (what: string, rest: Record<string, unknown> = {}, metadata: object = {}): KubeObject => {
  const [apiVersion = '', kind = '', path = ''] = what.split(' ');
  const [name = '', place] = path.split('/').toReversed();
  return {
    apiVersion,
    kind,
    metadata: { name, ...(place !== undefined && { namespace: place }), ...metadata },
    ...rest,
  };
};

const HELM = { labels: { 'app.kubernetes.io/managed-by': 'Helm' } };

/** A claim that is bound to a volume of its own. */
function disk(place: string, policy: 'Delete' | 'Retain', annotations = {}, claim = 'data'): KubeObject[] {
  const sizes = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  return [
    object(`v1 PersistentVolume of-${place}`, {
      spec: {
        ...sizes,
        capacity: { storage: '1Gi' },
        persistentVolumeReclaimPolicy: policy,
        claimRef: { namespace: place, name: claim },
        csi: { driver: 'test.example.com', volumeHandle: place },
      },
    }),
    object(
      `v1 PersistentVolumeClaim ${place}/${claim}`,
      { spec: { ...sizes, volumeName: `of-${place}`, resources: { requests: { storage: '1Gi' } } } },
      { annotations },
    ),
  ];
}

function workload(place: string, image: string, metadata: object = HELM): KubeObject {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image }] } };
  return object(
    `apps/v1 Deployment ${place}/web`,
    { spec: { replicas: 0, selector: { matchLabels: labels }, template } },
    metadata,
  );
}

const application = (name: string, place: string, more: { repoURL?: string; status?: object } = {}): KubeObject =>
  object(`argoproj.io/v1alpha1 Application argocd/${name}`, {
    spec: {
      project: 'default',
      source: { repoURL: more.repoURL ?? 'https://github.com/example/deploy', path: name },
      destination: { server: 'https://kubernetes.default.svc', namespace: place },
      syncPolicy: { automated: { prune: true } },
    },
    status: more.status ?? {},
  });

const ingress = (place: string, host: string): KubeObject => {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const http = { paths: [{ path: '/', pathType: 'Prefix', backend }] };
  return object(`networking.k8s.io/v1 Ingress ${place}/web`, { spec: { rules: [{ host, http }] } });
};

const now = new Date().toISOString();

const WORLDS: readonly Before[] = [
  {
    report: '2021',
    objects: [...disk('music', 'Retain'), workload('music', 'example/web', {})],
    id: 'manifests music',
    shows: 'web',
  },
  {
    report: '2022',
    objects: [
      ...disk('metrics', 'Retain'),
      application('metrics', 'metrics', {
        status: { resources: [{ version: 'v1', kind: 'Namespace', name: 'metrics' }] },
      }),
    ],
    id: 'cascade metrics',
    shows: 'kind: Namespace',
  },
  {
    report: '2025',
    objects: [
      object('v1 ServiceAccount ci/deployer'),
      object(
        'v1 Secret ci/deployer-token',
        { type: 'kubernetes.io/service-account-token' },
        {
          annotations: { 'kubernetes.io/service-account.name': 'deployer' },
          labels: { 'kubernetes.io/legacy-token-last-used': now.slice(0, 10) },
        },
      ),
    ],
    id: 'token ci/deployer-token',
    shows: 'service-account-token',
  },
  {
    report: 'velero#2603: a backup that ended well, and has no volume',
    objects: [
      ...disk('mongo', 'Delete'),
      object('velero.io/v1 Backup velero/mongo', {
        spec: { includedNamespaces: ['mongo'] },
        status: { phase: 'Completed', startTimestamp: now },
      }),
    ],
    id: 'deletion mongo',
    shows: 'Delete',
  },
  {
    report: 'argo-cd#3050: a claim with the mark of an Application whose source does not have it',
    objects: [
      ...disk('hep', 'Delete', { 'argocd.argoproj.io/tracking-id': 'hep:/PersistentVolumeClaim:hep/data' }),
      application('hep', 'hep'),
    ],
    id: 'deletion hep',
    shows: 'Delete',
  },
  {
    report: 'argo-cd#22607: two Applications with one namespace',
    objects: [
      application('shared-a', 'shared', {
        status: {
          conditions: [{ type: 'SharedResourceWarning', message: 'Namespace/shared is part of shared-a and shared-b' }],
        },
      }),
    ],
    id: 'collision argocd/shared-a',
    shows: 'SharedResourceWarning',
  },
  {
    report: 'rancher#34257: the registry runs in the cluster that pulls from it',
    objects: [ingress('harbor', 'harbor.example.com'), workload('harbor', 'harbor.example.com/team/web:1')],
    id: 'circle images harbor.example.com',
    shows: 'harbor.example.com',
  },
  {
    report: 'khuedoan/homelab#125: Argo CD deploys the Git server from which it deploys',
    objects: [
      ingress('gitea', 'git.example.com'),
      application('gitea', 'gitea', { repoURL: 'https://git.example.com/ops/homelab' }),
    ],
    id: 'circle sources git.example.com',
    shows: 'git.example.com',
  },
  {
    report: 'capsule#2036: a webhook that must agree to its own pods',
    objects: [
      object('admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration capsule', {
        webhooks: [
          {
            name: 'pods.example.com',
            clientConfig: { service: { namespace: 'capsule', name: 'webhook' } },
            namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'capsule' } },
            rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
            admissionReviewVersions: ['v1'],
            sideEffects: 'None',
          },
        ],
      }),
    ],
    id: 'webhook capsule/pods.example.com',
    shows: 'failurePolicy: Fail',
  },
  {
    report: 'velero#6193: a schedule that has made no backup for days',
    objects: [
      ...disk('wiki', 'Delete'),
      object('velero.io/v1 Backup velero/wiki', {
        spec: { includedNamespaces: ['wiki'] },
        status: { phase: 'Completed', startTimestamp: '2026-01-01T02:00:00Z', volumeSnapshotsCompleted: 1 },
      }),
    ],
    id: 'deletion wiki',
    shows: 'Delete',
  },
  {
    report: 'elastic/cloud-on-k8s#8918: claims that go with the members of a set',
    objects: [
      ...disk('search', 'Delete', {}, 'data-es-0'),
      object(
        'apps/v1 StatefulSet search/es',
        {
          spec: {
            serviceName: 'es',
            replicas: 1,
            persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
            selector: { matchLabels: { app: 'es' } },
            template: {
              metadata: { labels: { app: 'es' } },
              spec: { containers: [{ name: 'es', image: 'example/es' }] },
            },
            volumeClaimTemplates: [
              {
                metadata: { name: 'data' },
                spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
              },
            ],
          },
        },
        HELM,
      ),
    ],
    id: 'deletion search',
    shows: 'Delete',
  },
  {
    report: 'argocd-operator#312: the login to Argo CD runs in the cluster that Argo CD is to bring back',
    objects: [
      ingress('sso', 'login.example.com'),
      object('v1 ConfigMap argocd/argocd-cm', {
        data: { 'oidc.config': 'name: Keycloak\nissuer: https://login.example.com/realms/ops\n' },
      }),
    ],
    id: 'circle login login.example.com',
    shows: 'login.example.com',
  },
  {
    report: 'kube-janitor: a claim of a test environment that became production',
    objects: disk('preview', 'Retain', { 'janitor/ttl': '30d' }),
    id: 'janitor PersistentVolumeClaim preview/data',
    shows: 'janitor/ttl: 30d',
  },
];

/** As a team has it that has thought of all this. */
const WELL: readonly KubeObject[] = [
  ...disk('well', 'Retain'),
  workload('well', 'ghcr.io/example/web:1'),
  application('well', 'well', {
    status: { resources: [{ group: 'apps', version: 'v1', kind: 'Deployment', namespace: 'well', name: 'web' }] },
  }),
];

let directory: string;
let cluster: Cluster;
let client: Client;
let program: Program;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'drctl-audit-'));
  cluster = await startCluster({ directory, untilWeEnd: true });
  client = clientOf(cluster.access, 'admin');
  program = await Program.open();
  const definitions = ['argocd-3.5.7', 'velero-1.18.3'].flatMap((folder) =>
    readdirSync(join(CRDS, folder)).map(
      (file) => JSON.parse(readFileSync(join(CRDS, folder, file), 'utf8')) as KubeObject,
    ),
  );
  const objects = [...WORLDS.flatMap((one) => one.objects), ...WELL];
  const places = new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []));
  await install(client, definitions, [...places].map(namespace));
  await applyObjects(client, objects);
});

afterAll(async () => {
  program.close();
  await client.close();
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
});

const weakness = z.looseObject({ id: z.string(), severity: z.string(), check: z.string() });
const audited = z.looseObject({
  weaknesses: z.array(weakness),
  unseen: z.array(z.string()),
  extra: z.array(z.string()),
});

function audit(user: 'admin' | 'viewer', ...more: readonly string[]): Promise<Ended> {
  const { kubeconfig } = cluster.access.users[user];
  return program.run(['audit', '--kubeconfig', kubeconfig, '--context', user, '--json', ...more]);
}

test('names what makes each outage possible, by a command that shows it, and nothing of what is well', async () => {
  const ended = await audit('admin');
  assertCode(ended, 1);
  const { weaknesses, unseen } = audited.parse(ended.json());
  expect(unseen).toEqual([]);
  expect(weaknesses.map(({ id }) => id).toSorted()).toEqual(WORLDS.map(({ id }) => id).toSorted());
  const env = { KUBECONFIG: cluster.access.users.admin.kubeconfig };
  for (const { report, id, shows } of WORLDS) {
    const { check = '' } = weaknesses.find((one) => one.id === id) ?? {};
    const { stdout } = await execa('bash', ['-c', check], { env });
    expect(`${report}: ${stdout}`).toContain(shows);
  }
});

test('with the rights of a viewer, and an API that does not answer, it says the rest and names what it did not see', async () => {
  const spec = {
    group: 'metrics.example.com',
    version: 'v1',
    groupPriorityMinimum: 100,
    versionPriority: 100,
    service: { namespace: 'default', name: 'nobody' },
  };
  await applyObjects(client, [object('apiregistration.k8s.io/v1 APIService v1.metrics.example.com', { spec })]);
  const { weaknesses, unseen, extra } = audited.parse((await audit('viewer')).json());
  expect(weaknesses.map(({ id }) => id)).toContain('deletion mongo');
  const headOf = (text: string): string => text.split(':')[0] ?? '';
  // whether a backup exists decides what is a danger
  expect(unseen.map(headOf)).toEqual(['whether a backup has what would be lost']);
  expect(extra.map(headOf)).toEqual([
    'what Argo CD would delete, and make again',
    'what Argo CD, Flux or Velero would delete',
    'whether Kubernetes refuses a deletion (drctl run guard)',
    'whether a webhook would keep pods from starting',
    'whether backups are still made',
    'whether tokens would be made again',
  ]);
});

test('the CronJob that it prints may read all that it needs, and nothing else', async () => {
  const printed = await program.run(['audit', '--schedule', '0 6 * * *', '--image', 'example/drctl']);
  assertCode(printed, 0);
  const documents = parseAllDocuments(printed.stdout).map((one) => one.toJS() as KubeObject);
  // its operator is not installed here
  const objects = documents.filter(({ kind }) => kind !== 'PrometheusRule');
  await applyObjects(client, [namespace('drctl'), ...objects]);
  const config = objects.find(({ kind }) => kind === 'ConfigMap')?.['data'] as { config: string };
  const path = '/api/v1/namespaces/drctl/serviceaccounts/drctl-audit/token';
  const { status } = await client.expect<{ status: { token: string } }>('POST', path, {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: {},
  });
  // as the pod would have it
  const account = join(program.home, 'account');
  mkdirSync(account);
  writeFileSync(join(account, 'token'), status.token);
  writeFileSync(join(account, 'ca.crt'), cluster.access.ca);
  const kubeconfig = join(program.home, 'config');
  const text = config.config
    .replaceAll('/var/run/secrets/kubernetes.io/serviceaccount', account)
    .replace('https://kubernetes.default.svc', cluster.access.kubernetes);
  writeFileSync(kubeconfig, text);
  const ended = await program.run(['audit', '--kubeconfig', kubeconfig, '--context', 'here', '--json']);
  const { weaknesses, unseen, extra } = audited.parse(ended.json());
  expect(weaknesses.map(({ id }) => id)).toContain('deletion mongo');
  expect(unseen).toEqual([]);
  expect(extra).toEqual([expect.stringContaining('whether tokens would be made again')]);
});
