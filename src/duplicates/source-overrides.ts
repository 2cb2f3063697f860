import { basename, join } from 'node:path/posix';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { withKustomize, type Deployment } from './deployments.ts';
import { plainOf } from './deploying.ts';
import { parseText } from './parse.ts';

/** What files of Argo CD in a folder say under `kustomize`, by file (argo-cd docs, "Parameter Overrides", "Store Overrides In Git"). */
export type SourceOverrides = ReadonlyMap<string, JsonObject>;

/** Undefined for all other files. */
export function overrideIn(file: string, text: string): JsonObject | undefined {
  if (!/^\.argocd-source(?:-.+)?\.yaml$/.test(basename(file))) return undefined;
  const value = plainOf(parseText(text).documents[0]?.value ?? null);
  return isJsonObject(value) && isJsonObject(value['kustomize']) ? value['kustomize'] : undefined;
}

/** The file for all Applications goes before the Application, and the file with its name before both. */
export function overridden(deployment: Deployment, folder: string, overrides: SourceOverrides): Deployment {
  const { tool, label } = deployment.owner;
  if (tool !== 'argocd') return deployment;
  const name = label.split(/[ /]/).at(-1) ?? '';
  return ['.argocd-source.yaml', `.argocd-source-${name}.yaml`].reduce(
    (sum, file) => withKustomize(sum, overrides.get(join(folder, file)) ?? {}),
    deployment,
  );
}
