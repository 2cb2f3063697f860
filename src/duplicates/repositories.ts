import { normalize } from 'node:path/posix';
import { isJsonObject } from '../model/json.ts';
import type { NotRead, Repository } from '../ports/manifest-files.ts';
import { artifactsOf } from './artifacts.ts';
import { deploymentsOf, labelOf, repositoryOf, syncedBy, type Deployment } from './deployments.ts';
import type { Layout } from './layout.ts';
import { listed } from './listed.ts';
import type { Manifest } from './manifest.ts';
import { textOf } from './spelled.ts';

/** Which deployments read the repository of the input. */
export interface Repositories {
  readonly isHere: (deployment: Deployment) => boolean;
  /** Those that read another one, and those whose folder is not in the input. */
  readonly notSeen: readonly NotRead[];
}

interface Known {
  readonly folders: Set<string>;
  readonly missing: Set<string>;
}

/** So many folders are no accident. */
const ENOUGH = 3;

/**
 * An Application may read `deploy/` of any repository. This one is the one from which the input was cloned. Where that is not known or
 * nobody deploys it, it is the repository of which most folders are here, for Argo CD and for Flux; of two with as many, either may be.
 * So is each other one of which most folders are here: a source may have two names. The top folder says nothing, and neither does `${ENVIRONMENT}` alone:
 * every one has such folders.
 */
export function repositoriesIn(
  deployers: readonly Manifest[],
  written: readonly Manifest[],
  layout: Layout,
  around?: Repository,
): Repositories {
  const urlOf = sourcesIn(written);
  const described = new Set(urlOf.values());
  const originOf = new Map(
    written.flatMap(artifactsOf).flatMap(({ name, source }) => (source ? [[name, source]] : [])),
  );
  const nameOf = ({ repository, sourceNamespace, owner }: Deployment): string => {
    const source = originOf.get(repository) ?? repository;
    return owner.tool === 'flux'
      ? (urlOf.get(`${source} in ${sourceNamespace}`) ?? urlOf.get(source) ?? `flux ${source}`)
      : `argocd ${repository}`;
  };
  const all = deployers.flatMap((by) => deploymentsOf(by).map((deployment) => ({ by, deployment })));
  const known = new Map<string, Known>();
  // one that gets its source from a patch says nothing of which repository this is
  for (const { deployment } of all.filter((one) => one.deployment.repository !== '')) {
    const one = known.get(nameOf(deployment)) ?? { folders: new Set(), missing: new Set() };
    known.set(nameOf(deployment), one);
    const found = layout.find(deployment.path);
    if (!isAnywhere(deployment.path)) for (const folder of found) one.folders.add(folder);
    if (found.length === 0) one.missing.add(deployment.path);
  }
  const cloned = new Set(
    (around?.remotes ?? []).flatMap((url) => ['argocd', 'flux'].map((tool) => `${tool} ${repositoryOf(url)}`)),
  );
  const [same, forked] = [(name: string) => name, withoutOwner].map((keyOf) =>
    [...known.keys()].filter((name) => [...cloned].some((one) => keyOf(one) === keyOf(name))),
  ) as [string[], string[]];
  // a fork has the name of its repository, and another owner
  const own = same.length > 0 ? same : forked.filter((name) => known.get(name)?.folders.size);
  // of a source of Flux that no file describes, only its folders can tell
  const isTold = (name: string): boolean =>
    described.has(name) || (name.startsWith('argocd ') && same.some((one) => one.startsWith('argocd ')));
  const open = new Map([...known].filter(([name]) => !isTold(name)));
  const here = new Set([...(own.length > 0 ? own : likelyHere(known)), ...likelyHere(open)]);
  const isHere = (deployment: Deployment): boolean => deployment.repository === '' || here.has(nameOf(deployment));
  const guessed =
    own.length > 0
      ? []
      : all.filter(({ deployment }) => here.has(nameOf(deployment)) && described.has(nameOf(deployment)));
  const names = [...new Set(guessed.map(({ deployment }) => nameOf(deployment).replace('flux ', '')))];
  const guess = guessed.slice(0, names.length > 1 ? 1 : 0).map(({ by: { file, line } }) => ({
    file,
    line,
    reason: `no git remote tells which repository this is. drctl takes ${listed(names)} for it, since their folders are here. If that is wrong: git remote add upstream URL`,
  }));
  return { isHere, notSeen: [...guess, ...notSeenIn(all, isHere, layout)] };
}

/** `flux fleet` of `flux acme/fleet`. */
function withoutOwner(name: string): string {
  return name.replace(/ .*\//, ' ');
}

function isAnywhere(path: string): boolean {
  const parts = normalize(path).split('/');
  return parts.every((part) => /^(?:\.?|\$\{[^}]*\}|\{\{[^}]*\}\}|\*)$/.test(part));
}

function likelyHere(known: ReadonlyMap<string, Known>): ReadonlySet<string> {
  const here = new Set(
    [...known].flatMap(([name, { folders, missing }]) =>
      folders.size >= ENOUGH && folders.size > missing.size ? [name] : [],
    ),
  );
  for (const tool of ['argocd ', 'flux ']) {
    const own = [...known].filter(([name]) => name.startsWith(tool));
    const most = Math.max(1, ...own.map(([, { folders }]) => folders.size));
    for (const [name, { folders }] of own) if (folders.size === most) here.add(name);
  }
  return here;
}

/** The repositories of Flux's sources, by kind and name, and by these with the namespace. */
function sourcesIn(manifests: readonly Manifest[]): ReadonlyMap<string, string> {
  const urls = new Map<string, string>();
  for (const one of manifests) {
    if (!one.deploys) continue;
    const { spec } = one.deploys;
    const synced = syncedBy(one);
    const url = synced?.url ?? (isJsonObject(spec) ? textOf(spec['url']) : undefined);
    if (url === undefined) continue;
    const source = synced?.source ?? `${one.kind} ${one.name}`;
    // a kustomization may give it its namespace
    const keys = one.namespace === undefined ? [source] : [source, `${source} in ${one.namespace}`];
    for (const key of keys) urls.set(key, `flux ${repositoryOf(url)}`);
  }
  return urls;
}

/** One line for all other repositories, and one for all folders that are missing in this one. */
function notSeenIn(
  all: readonly { readonly by: Manifest; readonly deployment: Deployment }[],
  isHere: (deployment: Deployment) => boolean,
  layout: Layout,
): NotRead[] {
  // one whose name is not known is named with its ApplicationSet
  const elsewhere = all.filter(({ by, deployment }) => !isHere(deployment) && !by.name.includes('{{'));
  const missing = all.filter(({ deployment }) => isHere(deployment) && layout.find(deployment.path).length === 0);
  const count = new Set(all.map(({ by }) => by)).size;
  // "names", not "reads": a kustomization can put another address there
  const line = (of: typeof all, what: string, names: readonly string[]): NotRead[] => {
    const [first, ...others] = new Set(of.map(({ by }) => by));
    if (!first) return [];
    const who = `${labelOf(first)}${others.length === 0 ? ' names' : ` and ${others.length} more name`}`;
    const most = 2 * (others.length + 1) > count ? `. So ${others.length + 1} of ${count} are not followed` : '';
    return [{ file: first.file, line: first.line, reason: `${who} ${what}: ${listed([...new Set(names)])}${most}` }];
  };
  return [
    ...line(
      elsewhere,
      elsewhere.every(({ deployment }) => !/^(?:OCIRepository|ExternalArtifact|Bucket) /.test(deployment.repository))
        ? 'other repositories'
        : 'artifacts or other repositories',
      elsewhere.map(({ deployment }) => deployment.repository),
    ),
    ...line(
      missing,
      'folders that are not in the input',
      missing.map(({ deployment }) => deployment.path),
    ),
  ];
}
