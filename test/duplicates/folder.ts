import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import type { Duplicate } from '../../src/duplicates/explain.ts';
import { findDuplicates, type DuplicatesInput, type DuplicatesReport } from '../../src/operations/duplicates.ts';
import { manifestsOnDisk } from '../../src/world/manifest-files.ts';
import { forkOf, notCheckedOut, manifestsAt } from '../../src/world/git-manifests.ts';

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** A temporary repository with these files; it goes away with the test. */
export function folderOf(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'drctl-duplicates-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(join(root, '.git'));
  writeFiles(root, files);
  return root;
}

export function writeFiles(root: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

/** A commit with these files and no others. */
export function commitIn(root: string, files: Files): void {
  const git = (...args: string[]) => {
    const identity = ['-c', 'user.name=t', '-c', 'user.email=t@example.com', '-c', 'commit.gpgsign=false'];
    execFileSync('git', [...identity, ...args], {
      cwd: root,
      stdio: 'pipe',
      env: { PATH: process.env['PATH'], HOME: root },
    });
  };
  for (const name of readdirSync(root)) if (name !== '.git') rmSync(join(root, name), { recursive: true });
  git('init', '-q');
  writeFiles(root, files);
  git('add', '-A');
  git('commit', '-q', '--allow-empty', '-m', 'x');
}

export type Options = Partial<Omit<DuplicatesInput, 'roots'>> & {
  readonly roots?: readonly string[];
  readonly paths?: readonly string[];
  readonly stdin?: string;
};

/** What drctl says of a folder; files are shown as below it. */
export async function reportOf(files: Files, options: Options = {}): Promise<DuplicatesReport> {
  return reportIn(folderOf(files), options);
}

export async function reportIn(root: string, options: Options): Promise<DuplicatesReport> {
  const { roots, paths, stdin, ...rest } = options;
  const inside = (path: string): string => (path === '-' ? path : join(root, path));
  const report = await findDuplicates(
    {
      namespace: undefined,
      argocdNamespaces: [],
      strict: false,
      ...rest,
      roots: roots
        ? roots.map((name) => ({ name, paths: [join(root, name)] }))
        : [{ name: '', paths: (paths ?? ['']).map(inside) }],
    },
    { tree: manifestsOnDisk(Readable.from([stdin ?? ''])), revision: manifestsAt, forkOf, notCheckedOut },
  );
  return JSON.parse(JSON.stringify(report).replaceAll(`${root}/`, '')) as DuplicatesReport;
}

/** `duplicate Deployment a/web: x.yaml:1 y.yaml:1`, one line a finding: what a table of cases compares. */
export function lineOf(one: Duplicate): string {
  const label = `${one.kind} ${one.namespace ? `${one.namespace}/` : ''}${one.name}`;
  return `${one.certainty} ${label}: ${one.occurrences.map(({ file, line }) => `${file}:${line}`).join(' ')}`;
}

export async function findingsOf(files: Files, options: Options = {}): Promise<string[]> {
  return (await reportOf(files, options)).duplicates.map(lineOf);
}

export async function findingsIn(root: string): Promise<string[]> {
  return (await reportIn(root, {})).duplicates.map(lineOf);
}

/** A manifest in few words; `extra` makes it differ from another. */
export function manifest(apiVersion: string, kind: string, name: string, namespace?: string, extra = 'a'): string {
  const place = namespace === undefined ? '' : `\n  namespace: ${namespace}`;
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}${place}\n  labels:\n    extra: ${extra}\n`;
}

export function application(name: string, path: string, extra = ''): string {
  return `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: ${name}
  namespace: argocd
spec:
  project: default
  destination:
    server: https://kubernetes.default.svc
    namespace: influxdb
  source:
    repoURL: https://git.example.com/deploy.git
    path: ${path}
    targetRevision: main
  syncPolicy:
    automated:
      prune: true
${extra}`;
}

/** A Kustomization of Flux. */
export function flux(name: string, path: string, prune = true): string {
  return (
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux-system}\n` +
    `spec: {path: ${path}, prune: ${prune}, sourceRef: {kind: GitRepository, name: flux-system}}\n`
  );
}

/** The report of `--changed-since` for two commits with these files. */
export function changeOf(before: Files, after: Files): Promise<DuplicatesReport> {
  const root = folderOf({});
  commitIn(root, before);
  commitIn(root, after);
  return reportIn(root, { changedSince: 'HEAD~1..HEAD' });
}

/** What `--changed-since` says of two commits: `deletes KIND NAME`, `redirects NAME`, `renames NAME`. */
export async function changesOf(before: Files, after: Files): Promise<string[]> {
  const { changes } = await changeOf(before, after);
  return [
    ...(changes?.pruned ?? []).map((one) => `deletes ${one.manifest.kind} ${one.manifest.name}`),
    ...(changes?.applications ?? []).map((one) => `redirects ${one.after.name}`),
    ...(changes?.moved ?? []).map((one) => `renames ${one.before.name}`),
  ].sort();
}
