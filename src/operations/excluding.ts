import { isAbsolute, normalize } from 'node:path/posix';
import { counted } from '../model/counted.ts';
import { matchesGlob } from '../model/glob.ts';
import type { ManifestFiles, NotRead } from '../ports/manifest-files.ts';

export interface Excluding {
  readonly files: ManifestFiles;
  /** What each pattern has left out so far. */
  readonly notSeen: () => readonly NotRead[];
}

/**
 * Leaves out what fits a pattern, as `.gitignore` reads it: one without a `/` is a name at any depth, any other begins where drctl works, and a
 * folder goes with all that is in it. A file that a kustomization names is read all the same: it is deployed.
 */
export function excluding(from: ManifestFiles, patterns: readonly string[]): Excluding {
  if (patterns.length === 0) return { files: from, notSeen: () => [] };
  const left = new Map(patterns.map((pattern) => [pattern, new Set<string>()]));
  const isKept = (file: string): boolean => {
    const pattern = patterns.find((one) => fits(file, one));
    if (pattern !== undefined) left.get(pattern)?.add(file);
    return pattern === undefined;
  };
  const read = new Set<string>();
  return {
    files: {
      find: (path) => from.find(path),
      hasFolder: (path) => from.hasFolder(path),
      repository: (path) => from.repository(path),
      read: (file) => {
        read.add(file.shown);
        return from.read(file);
      },
      list: async (paths) => {
        const listing = await from.list(paths);
        return {
          files: listing.files.filter(({ shown }) => isKept(shown)),
          beside: listing.beside.filter(({ shown }) => isKept(shown)),
          unreadable: listing.unreadable.filter(({ file }) => isKept(file)),
          ignored: listing.ignored.filter(({ file }) => isKept(file)),
          links: (listing.links ?? []).filter(({ file }) => isKept(file)),
        };
      },
    },
    notSeen: () => [...left].map(([pattern, files]) => ({ file: pattern, line: 1, reason: reasonOf(files, read) })),
  };
}

function reasonOf(fitting: ReadonlySet<string>, read: ReadonlySet<string>): string {
  if (fitting.size === 0) return 'no file fits this --exclude';
  const named = [...fitting].filter((file) => read.has(file)).length;
  const out = `left out by --exclude: ${counted(fitting.size - named, 'file')}`;
  return named === 0 ? out : `${out}. drctl still reads ${counted(named, 'file')} that a kustomization names`;
}

function fits(file: string, written: string): boolean {
  const pattern = normalize(written).replace(/^\/+|(?<=.)\/+$/g, '');
  const parts = file.split('/');
  if (!pattern.includes('/')) return parts.some((part) => matchesGlob(part, pattern));
  const whole = isAbsolute(file) && !isAbsolute(written) ? `**/${pattern}` : pattern;
  return parts.some((_, at) =>
    matchesGlob(
      parts
        .slice(0, at + 1)
        .join('/')
        .replace(/^\//, ''),
      whole,
    ),
  );
}
