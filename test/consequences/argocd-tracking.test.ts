import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed } from './application.ts';
import { after, claimed, follows, make, patching } from './objects.ts';

const [METHOD, KEY] = ['application.resourceTrackingMethod', 'application.instanceLabelKey'];
const labels = { 'app.kubernetes.io/instance': 'shop' };
const idOf = (app: string, claim: string) => ({
  'argocd.argoproj.io/tracking-id': `${app}:/PersistentVolumeClaim:shop/${claim}`,
});
const settings = (data: JsonObject = {}): KubeObject => ({ ...make('v1 ConfigMap argocd/argocd-cm'), data });
const controller = (version: string): KubeObject =>
  make('apps/v1 StatefulSet argocd/argocd-application-controller', {
    spec: { template: { spec: { containers: [{ image: `example.com/argoproj/argocd:${version}` }] } } },
  });
const app = application({ resources: [listed('PersistentVolumeClaim', 'deployed')] });
const isLoss = (found: readonly string[]): boolean => found.some((one) => /shop\/uploads: lost/.test(one));

describe('a claim gets the label of an Application that prunes', () => {
  const dumped = claimed('dumped', 'Retain', { annotations: idOf('blog', 'dumped') });
  const deployed = claimed('deployed', 'Retain', { annotations: idOf('shop', 'deployed') });

  test.each<[string, KubeObject[], boolean]>([
    ['a dump has brought an annotation', dumped, true],
    ['Argo CD 2 has deployed a manifest with an annotation', [controller('v2.14.11'), settings(), ...deployed], true],
    ['the settings of Argo CD 3 may not be read', [controller('v3.1.0')], true],
    ['Argo CD 3 is told to go by label', [controller('v3.1.0'), settings({ [METHOD]: 'label' })], true],
    ['it is Argo CD 3', [controller('v3.1.0'), settings()], false],
    ['Argo CD 2 is told to go by annotation', [controller('v2.14.11'), settings({ [METHOD]: 'annotation' })], false],
    ['Argo CD has written an annotation', deployed, false],
  ])('where %s', (_, world, expected) => {
    const [claim, volume] = claimed('uploads', 'Delete') as [KubeObject, KubeObject];
    expect(isLoss(after([app, claim, volume, ...world], patching(claim, { metadata: { labels } })))).toBe(expected);
  });

  test.each(['old', 'shop'])('its annotation for %s does not hide the label', (owner) => {
    const [claim, volume] = claimed('uploads', 'Delete', { annotations: idOf(owner, 'uploads') });
    const world = [app, settings({ [METHOD]: 'label' }), claim, volume] as KubeObject[];
    expect(isLoss(after(world, patching(claim as KubeObject, { metadata: { labels } })))).toBe(true);
  });
});

const [annotated, ofTeam] = [{ annotations: idOf('shop', 'uploads') }, { labels: { team: 'shop' } }];

test.each<[JsonObject, JsonObject, string, Parameters<typeof claimed>[2], boolean]>([
  [{ [METHOD]: 'label' }, { [METHOD]: 'annotation' }, 'v3.1.0', annotated, true],
  [{ [METHOD]: 'label' }, { [METHOD]: 'annotation+label' }, 'v2.14.11', annotated, true],
  [{ [METHOD]: 'label' }, { [METHOD]: null }, 'v3.1.0', annotated, true],
  [{}, { [METHOD]: 'annotation' }, 'v2.14.11', annotated, true],
  [{}, { [KEY]: 'team' }, 'v2.14.11', ofTeam, true],
  [{}, { [KEY]: 'team' }, 'latest', ofTeam, true],
  [{ [KEY]: 'team' }, { [KEY]: null }, 'v2.14.11', { labels }, true],
  [{}, { [KEY]: 'team' }, 'v3.1.0', ofTeam, false],
  [{ [METHOD]: 'label' }, { [METHOD]: 'annotation' }, 'v3.1.0', ofTeam, false],
])('settings %j get %j, with Argo CD %s and a claim with %j', (was, data, version, like, expected) => {
  const live = settings(was);
  const world = [app, live, controller(version), ...claimed('uploads', 'Delete', like)];
  expect(isLoss(after(world, patching(live, { data })))).toBe(expected);
});

describe('an Application begins to prune, and has not compared a claim with its mark', () => {
  const idle = application({
    spec: { syncPolicy: { automated: {} } },
    resources: [listed('ConfigMap', 'a')],
  });
  const pruning = patching(idle, { spec: { syncPolicy: { automated: { prune: true } } } });
  const ASKS = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];

  test.each([annotated, { labels }])('an earlier Change gives it %j', (metadata) => {
    const [claim, volume] = claimed('uploads', 'Delete') as [KubeObject, KubeObject];
    expect(follows([idle, claim, volume], patching(claim, { metadata }), pruning)[1]).toEqual(ASKS);
  });

  test('nobody is asked about one that has an owner, or that Argo CD is told to leave out', () => {
    const owner = make('v1 ConfigMap shop/a');
    expect(after([idle, owner, ...claimed('uploads', 'Delete', { labels, owners: [owner] })], pruning)).toEqual([]);
    const excluding = settings({ 'resource.exclusions': '- kinds: [PersistentVolumeClaim]' });
    expect(after([idle, excluding, ...claimed('uploads', 'Delete', { labels })], pruning)).toEqual([]);
  });
});
