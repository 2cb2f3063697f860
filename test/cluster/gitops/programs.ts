import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { cachedFolder, filledOnce, withElapsed, type Tell } from '../cache.ts';
import { lastLine, MissingPieces } from '../missing.ts';

/** What is built of a Go module beside this file, and what of its sources is kept with it. */
interface Recipe {
  readonly name: 'argocd' | 'velero' | 'cloudnative-pg' | 'flux';
  /** The variable that tells a program its version, and where go.mod says it. */
  readonly version?: { readonly variable: string; readonly pattern: RegExp };
  /** Go modules. */
  readonly sources: readonly string[];
  /** Files and flat folders of each of them. */
  readonly kept: readonly (readonly [from: string, to: string])[];
  readonly renamed: Readonly<Record<string, string>>;
}

const argocd: Recipe = {
  name: 'argocd',
  version: {
    variable: 'github.com/argoproj/argo-cd/v3/common.version',
    pattern: /github\.com\/argoproj\/argo-cd\/v3 v(\S+)/,
  },
  sources: ['github.com/argoproj/argo-cd/v3'],
  kept: [
    ['manifests/crds', 'crds'],
    ['manifests/base/config', 'config'],
    // The repo server calls it by name for each revision, also where signatures are not asked for.
    ['hack/git-verify-wrapper.sh', '.'],
  ],
  // its command is called after its folder
  renamed: { cmd: 'argocd' },
};

const velero: Recipe = {
  name: 'velero',
  version: {
    variable: 'github.com/vmware-tanzu/velero/pkg/buildinfo.Version',
    pattern: /github\.com\/vmware-tanzu\/velero (v\S+)/,
  },
  sources: ['github.com/vmware-tanzu/velero'],
  kept: [
    ['config/crd/v1/bases', 'crds'],
    ['config/crd/v2alpha1/bases', 'crds'],
  ],
  // Every program of its plugin folder is a plugin.
  renamed: { 'velero-plugin-for-aws': 'plugins/velero-plugin-for-aws' },
};

const cloudNativePg: Recipe = {
  name: 'cloudnative-pg',
  version: {
    variable: 'github.com/cloudnative-pg/cloudnative-pg/pkg/versions.buildVersion',
    pattern: /github\.com\/cloudnative-pg\/cloudnative-pg v(\S+)/,
  },
  sources: ['github.com/cloudnative-pg/cloudnative-pg'],
  kept: [['config/crd/bases', 'crds']],
  // one file a processor, as in its image
  renamed: { manager: `operator/manager_${process.arch === 'x64' ? 'amd64' : process.arch}` },
};

const flux: Recipe = {
  name: 'flux',
  sources: ['source', 'kustomize', 'helm'].map((one) => `github.com/fluxcd/${one}-controller`),
  kept: [['config/crd/bases', 'crds']],
  renamed: {},
};

/**
 * A folder with the program `argocd`, which is all of Argo CD's, its CRDs and its settings as they are installed. Builds
 * only where somebody is told: it takes minutes. Throws MissingPieces where it is not there.
 */
export async function argocdFolder(tell?: Tell): Promise<string> {
  return folderOf(argocd, tell);
}

/** A folder with the program `velero`, the AWS plugin in `plugins`, and Velero's CRDs; as above. */
export async function veleroFolder(tell?: Tell): Promise<string> {
  return folderOf(velero, tell);
}

/** A folder with the program `operator/manager_PROCESSOR`, which is all of CloudNativePG's, and its CRDs; as above. */
export async function cloudNativePgFolder(tell?: Tell): Promise<string> {
  return folderOf(cloudNativePg, tell);
}

/** A folder with `source-controller`, `kustomize-controller` and `helm-controller`, and their CRDs; as above. */
export async function fluxFolder(tell?: Tell): Promise<string> {
  return folderOf(flux, tell);
}

async function folderOf(recipe: Recipe, tell: Tell | undefined): Promise<string> {
  const module = join(import.meta.dirname, recipe.name);
  const wanted = readFileSync(join(module, 'go.mod'), 'utf8');
  const sums = readFileSync(join(module, 'go.sum'), 'utf8');
  const folder = cachedFolder(recipe.name, [wanted, sums, JSON.stringify(recipe)], process.env);
  if (tell !== undefined) return filledOnce(folder, (into) => build(recipe, wanted, into, tell), tell);
  if (existsSync(folder)) return folder;
  throw missing(recipe.name, 'it is not built here', 'npm run cluster -- build --gitops');
}

async function build(recipe: Recipe, wanted: string, into: string, tell: Tell): Promise<void> {
  tell(`building ${recipe.name} from source, once: five to fifteen minutes on two cores`);
  const cwd = join(import.meta.dirname, recipe.name);
  const { version } = recipe;
  const flags = version ? `-s -w -X ${version.variable}=${version.pattern.exec(wanted)?.[1] ?? ''}` : '-s -w';
  const args = ['build', '-trimpath', '-mod=readonly', '-buildvcs=false', '-o', `${into}/`, '-ldflags', flags, 'tool'];
  try {
    await withElapsed('building', tell, execa('go', args, { cwd }));
    const { stdout } = await execa('go', ['list', '-m', '-f', '{{.Dir}}', ...recipe.sources], { cwd, lines: true });
    for (const source of stdout) for (const [from, to] of recipe.kept) keep(join(source, from), join(into, to));
  } catch (error) {
    const howToGet = 'Its sources come from the Go module proxy (GOPROXY): see that it can be reached, and try again';
    throw missing(recipe.name, `it could not be built: ${lastLine(error)}`, howToGet);
  }
  for (const [from, to] of Object.entries(recipe.renamed)) {
    mkdirSync(dirname(join(into, to)), { recursive: true });
    renameSync(join(into, from), join(into, to));
  }
}

/** Modules lie read-only in Go's cache, and no script in them may be run. */
function keep(from: string, folder: string): void {
  if (statSync(from).isDirectory()) {
    for (const name of readdirSync(from)) keep(join(from, name), folder);
    return;
  }
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, basename(from)), readFileSync(from), { mode: from.endsWith('.sh') ? 0o755 : 0o644 });
}

function missing(what: string, why: string, howToGet: string): MissingPieces {
  return new MissingPieces([{ what, why, howToGet }]);
}
