import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Change } from '../model/change.ts';
import { groupOf } from '../model/object-ref.ts';
import { isForbidden, type KubeReader } from '../ports/read-world.ts';
import { isKind, type Thing } from './thing.ts';

const DEFINITION = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' } as const;

/**
 * A custom resource goes with the definition of its kind: each is read once, where it may be. `seen` takes the kinds that were looked up, and
 * `refused` the kind of definitions, where they may not be read. `isWanted` is asked with the name of each.
 */
export async function definitionsOf(
  things: readonly Thing[],
  kube: KubeReader,
  { seen, refused }: { readonly seen: Set<string | undefined>; readonly refused: Set<string> },
  isWanted: (name: string) => boolean = () => true,
): Promise<Thing[]> {
  const found: Thing[] = [];
  for (const { endpoint, object } of things) {
    const { apiVersion, kind } = object;
    if (!groupOf(apiVersion).includes('.') || seen.has(`${apiVersion} ${kind}`)) continue;
    seen.add(`${apiVersion} ${kind}`);
    const name = `${(await kube.resource(apiVersion, kind))?.resource ?? ''}.${groupOf(apiVersion)}`;
    if (!isWanted(name)) continue;
    const definition = await kube.get({ ...DEFINITION, name }).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      refused.add(DEFINITION.kind);
      // it is there, since its objects are. An Application or a Kustomization may list it by its name
      return { ...DEFINITION, metadata: { name }, spec: { names: { kind } } };
    });
    if (definition) found.push({ endpoint, object: definition });
  }
  return found;
}

/**
 * The definitions of these objects that a deployer may prune. With that of Applications, each Application is deleted, and takes its claims
 * along. Definitions are large, so only those are read that an Application or a Kustomization lists. A HelmRelease lists nothing.
 */
export function deployedDefinitions(
  things: readonly Thing[],
  kube: KubeReader,
  refused: Set<string>,
): Promise<Thing[]> {
  const listed = new Set(things.flatMap(({ object }) => definitionsListedIn(object['status'])));
  const hasReleases = things.some((one) => isKind(one, 'helm.toolkit.fluxcd.io', 'HelmRelease'));
  const known = new Set(things.flatMap(({ object }) => (object.kind === DEFINITION.kind ? object.metadata.name : [])));
  const custom = things.filter(({ object }) => !BUILT_IN.test(groupOf(object.apiVersion)));
  const isWanted = (name: string): boolean => !known.has(name) && (hasReleases || listed.has(name));
  return definitionsOf(custom, kube, { seen: new Set(), refused }, isWanted);
}

/**
 * The definitions that have an owner, where one of the Changes may end an object without a namespace: only such an object can own one.
 * None where they may not be listed.
 */
export async function ownedDefinitions(
  changes: readonly Change[],
  endpoint: Thing['endpoint'],
  kube: KubeReader,
): Promise<Thing[]> {
  const mayEnd = ({ object, before, after }: Change): boolean =>
    before !== null &&
    object.namespace === undefined &&
    (after === null || fieldOf(after, 'metadata', 'ownerReferences') !== undefined);
  if (!changes.some((one) => mayEnd(one) && one.object.kind !== 'PersistentVolume')) return [];
  const listed = kube.facts(DEFINITION.apiVersion, DEFINITION.kind, {}, (one): Thing[] => {
    const spec = { names: { kind: textAt(one, 'spec', 'names', 'kind') ?? '' } };
    return one.metadata.ownerReferences ? [{ endpoint, object: { ...DEFINITION, metadata: one.metadata, spec } }] : [];
  });
  return (await unlessForbidden(listed, [])).flat();
}

/** Snapshots have a group that ends so, and a definition. */
const BUILT_IN = /^(?!(?:group)?snapshot\.).*\.k8s\.io$/;

/** Flux writes `_NAME_apiextensions.k8s.io_CustomResourceDefinition` (Flux, "Kustomization: Inventory"). */
function definitionsListedIn(status: unknown): string[] {
  const ofArgo = listAt(status, 'resources').map((one) => [textAt(one, 'name'), textAt(one, 'kind')]);
  const ofFlux = listAt(status, 'inventory', 'entries').map((one) => {
    const [, name, , kind] = (textAt(one, 'id') ?? '').split('_');
    return [name, kind];
  });
  return [...ofArgo, ...ofFlux].flatMap(([name = '', kind]) => (kind === DEFINITION.kind ? name : []));
}
