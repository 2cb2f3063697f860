import { createReadStream } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { DrctlError, messageOf } from '../model/errors.ts';
import { MANIFEST_FILE, type SourceFile } from '../ports/read-world.ts';

const MAX_FILE = 4 * 1024 ** 2;
const MAX_ALL = 64 * 1024 ** 2;
const MAX_FILES = 10_000;

/**
 * The manifests below a directory, or the one file, sorted by path. `pinned` (absolute path to text) goes before the disk: a
 * run applies the bytes that were approved, whatever the files say by now. Links that lead out of the directory are refused.
 */
export async function readFiles(path: string, pinned: ReadonlyMap<string, string> = new Map()): Promise<SourceFile[]> {
  const at = resolve(path);
  const kept = [...pinned].filter(([file]) => file === at || file.startsWith(`${at}${sep}`));
  if (kept.length > 0) return kept.map(([file, text]) => ({ path: file, text })).toSorted(byPath);
  const paths = await pathsBelow(at);
  const files: SourceFile[] = [];
  let bytes = 0;
  for (const file of paths) {
    const text = await readWhole(file);
    bytes += Buffer.byteLength(text);
    if (bytes > MAX_ALL) throw tooLarge(at, `its manifests are over ${MAX_ALL / 1024 ** 2} MiB together`);
    files.push({ path: file, text });
  }
  return files;
}

async function pathsBelow(at: string): Promise<string[]> {
  try {
    if ((await stat(at)).isFile()) return [at];
    const root = await realpath(at);
    const found = await collect(at, root, []);
    return found.toSorted(comparePaths);
  } catch (error) {
    throw error instanceof DrctlError ? error : unreadable(at, error);
  }
}

async function collect(directory: string, root: string, found: string[]): Promise<string[]> {
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    const linked = entry.isSymbolicLink();
    // a ConfigMap mounted as a directory is links to files within: those are followed
    if (linked) await assertWithin(path, root);
    const isFile = linked ? (await stat(path)).isFile() : entry.isFile();
    // a link to a directory within would give its files twice
    if (entry.isDirectory()) await collect(path, root, found);
    else if (isFile && MANIFEST_FILE.test(entry.name)) found.push(path);
    else if (isFile && !NO_DUMP.test(relative(root, await realpath(path)))) await assertNoDump(path);
    if (found.length > MAX_FILES) throw tooLarge(root, `it holds more than ${MAX_FILES} manifests`);
  }
  return found;
}

/** Hidden files and folders, pages, and files whose ending says that they are not in use. */
const NO_DUMP = /(?:^|[\\/])\.|\.(?:md|example|sample|disabled|orig)$|~$/;

/** How a file of Kubernetes objects begins, after comments and warnings of kubectl. A script may hold such objects too, and is none. */
const OBJECTS = /^(?:(?:#|Warning:)[^\n]*\n|[\s{[-])*"?(?:apiVersion|kind|items)"?:/;

/** A dump of volumes wins over the tags of disks. If it were passed by for its name, a claim could get the wrong disk. */
async function assertNoDump(path: string): Promise<void> {
  // a key that only root may read is no reason to stop
  const bytes = await buffer(createReadStream(path, { end: MAX_FILE })).catch(() => new Uint8Array());
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  const hasVolumes = /\bkind"?: *"?PersistentVolume\b/.test(text) && text.includes('claimRef');
  if (!hasVolumes || !OBJECTS.test(text.slice(0, 4096)) || text.includes('{{')) return;
  throw new DrctlError(
    'FilesUnreadable',
    'user',
    `${path} has PersistentVolumes, and drctl reads only files that end with .yaml, .yml or .json`,
    {
      nextSteps: [
        'to use it, rename it to .yaml. Otherwise move it out of that folder',
        'a run has read no file of that folder yet, so resume it with --accept-definition and --because',
      ],
    },
  );
}

/** Windows PowerShell writes `kubectl get pv -o yaml > file` as UTF-16, with a byte order mark. */
function encodingOf([first, second]: Uint8Array): string {
  return first === 0xff && second === 0xfe ? 'utf-16le' : 'utf-8';
}

async function assertWithin(link: string, root: string): Promise<void> {
  const target = await realpath(link);
  if (target === root || target.startsWith(`${root}${sep}`)) return;
  throw new DrctlError('LinkLeadsOut', 'user', `${link} is a link to ${target}, outside of the directory`, {
    nextSteps: ['put the file itself there: what is outside is not pinned with the runbook'],
  });
}

async function readWhole(path: string): Promise<string> {
  const { size } = await stat(path);
  if (size > MAX_FILE) throw tooLarge(path, `it is over ${MAX_FILE / 1024 ** 2} MiB`);
  try {
    const bytes = await readFile(path);
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch (error) {
    throw unreadable(path, error);
  }
}

function unreadable(path: string, cause: unknown): DrctlError {
  return new DrctlError('FilesUnreadable', 'user', `${path} cannot be read: ${messageOf(cause)}`, {
    nextSteps: ['name a file or directory that is there, that you may read, and whose text is UTF-8'],
    cause,
  });
}

function tooLarge(path: string, why: string): DrctlError {
  return new DrctlError('FilesTooLarge', 'user', `${path}: ${why}`, {
    nextSteps: ['split a large file, and leave out the objects of namespaces that you do not recover'],
  });
}

const comparePaths = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const byPath = (a: SourceFile, b: SourceFile): number => comparePaths(a.path, b.path);
