import type { Thing } from '../../consequences/thing.ts';
import { nameOf } from '../../consequences/thing.ts';
import { listAt, textAt } from '../../inventory/fields.ts';
import type { Weakness } from '../../model/audit.ts';
import { counted } from '../../model/counted.ts';
import { shareOf } from '../named-copies.ts';
import type { AuditRule } from '../rule.ts';
import type { Seen } from '../seen.ts';
import { homeOf, hostOf, type Home } from '../served.ts';

/** Something that a recovery needs, and the host that gives it. */
interface Need {
  readonly host: string;
  readonly what: 'images' | 'sources' | 'login' | 'backups';
  readonly who: string;
}

const SAYS = {
  images: { text: 'Images for', fix: 'keep a copy of these images in a registry outside' },
  sources: { text: 'Manifests for', fix: 'keep a mirror of these repositories outside' },
  backups: { text: 'The backups of', fix: 'keep the backups, or a copy of them, in a storage outside' },
  login: { text: 'Logins to', fix: 'keep a local administrator of Argo CD that works without it' },
} as const;

/**
 * A registry, Git server, login or storage of backups that runs in the cluster which it is needed to recover. Once both are gone, neither
 * starts. No alarm where its host is served from elsewhere.
 */
export const circles: AuditRule = {
  name: 'circle',
  finds: 'what a recovery needs and runs in the cluster itself',
  find: (seen) => {
    const needs = needsOf(seen).flatMap((need) => {
      const home = homeOf(need.host, seen.view);
      return home === undefined ? [] : [{ ...need, ...home }];
    });
    return [...Map.groupBy(needs, ({ host, what }) => `${what} ${host}`)].flatMap(([key, all]) => {
      const [first] = all;
      return first ? [weaknessOf(key, first, new Set(all.map(({ who }) => who)))] : [];
    });
  },
};

function weaknessOf(key: string, { what, host, by, check }: Need & Home, who: ReadonlySet<string>): Weakness {
  const [one = ''] = who;
  const whose = who.size === 1 ? one : counted(who.size, what === 'images' ? 'workload' : 'object');
  return {
    id: `circle ${key}`,
    severity: 'warning',
    text: `${SAYS[what].text} ${whose} ${what === 'backups' ? 'lie at' : 'come from'} ${host}, which this cluster serves (${by}). After a loss of the cluster nothing answers there.${what === 'backups' ? ' If their storage runs here too, they are lost.' : ''}`,
    by: [],
    check,
    fix: [SAYS[what].fix],
  };
}

function needsOf({ view }: Seen): Need[] {
  const images = ['Deployment', 'StatefulSet', 'DaemonSet']
    .flatMap((kind) => view.ofKind('apps', kind))
    .flatMap((one) => imagesOf(one).flatMap((image) => needOf(registryOf(image), 'images', one)));
  const sources = view.ofKind('argoproj.io', 'Application').flatMap((one) => {
    const all = [textAt(one.object, 'spec', 'source', 'repoURL'), ...listAt(one.object, 'spec', 'sources').map((source) => textAt(source, 'repoURL'))]; // prettier-ignore
    return all.flatMap((url) => needOf(hostOf(url), 'sources', one));
  });
  const flux = ['GitRepository', 'OCIRepository', 'Bucket', 'HelmRepository']
    .flatMap((kind) => view.ofKind('source.toolkit.fluxcd.io', kind))
    .flatMap((one) => needOf(hostOf(textAt(one.object, 'spec', 'url') ?? textAt(one.object, 'spec', 'endpoint')), 'sources', one)); // prettier-ignore
  const login = view.ofKind('', 'ConfigMap').flatMap((one) => {
    const issuer = /issuer:\s*(\S+)/.exec(`${textAt(one.object, 'data', 'oidc.config')} ${textAt(one.object, 'data', 'dex.config')}`); // prettier-ignore
    return needOf(hostOf(issuer?.[1]), 'login', one);
  });
  const backups = [
    ...view.ofKind('velero.io', 'BackupStorageLocation').map((one) => [one, 'spec', 'config', 's3Url'] as const),
    ...view.ofKind('postgresql.cnpg.io', 'Backup').map((one) => [one, 'status', 'endpointURL'] as const),
    ...view
      .ofKind('barmancloud.cnpg.io', 'ObjectStore')
      .map((one) => [one, 'spec', 'configuration', 'endpointURL'] as const),
  ].flatMap(([one, ...path]) =>
    needOf(hostOf(textAt(one.object, ...path), one.object.metadata.namespace), 'backups', one),
  );
  const shares = view
    .ofKind('longhorn.io', 'Backup')
    .flatMap((one) => needOf(hostOf(shareOf(one.object)), 'backups', one));
  return [...images, ...sources, ...flux, ...login, ...backups, ...shares];
}

function needOf(host: string | undefined, what: Need['what'], who: Thing): Need[] {
  return host === undefined ? [] : [{ host, what, who: what === 'login' ? 'Argo CD' : nameOf(who) }];
}

function imagesOf({ object }: Thing): string[] {
  return ['containers', 'initContainers'].flatMap((list) =>
    listAt(object, 'spec', 'template', 'spec', list).flatMap((one) => textAt(one, 'image') ?? []),
  );
}

/** The first part of an image is a registry if it has a dot or a port; else it is Docker Hub (distribution/reference). */
function registryOf(image: string): string | undefined {
  const [first = '', ...rest] = image.split('/');
  return rest.length > 0 && /[.:]/.test(first) ? first.split(':')[0] : undefined;
}
