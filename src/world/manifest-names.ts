import { ENCRYPTED } from '../ports/manifest-files.ts';

/** Jsonnet is only listed, so that drctl can name it. */
const MANIFEST = /\.(?:ya?ml|json|jsonnet)$/i;

/** As kustomize and Helm look for them. */
export const RENDERER_FILES = ['kustomization.yaml', 'kustomization.yml', 'Kustomization', 'Chart.yaml'];

/** Of a file met in a directory; one that is named on the command line may be called anything. */
export function isManifestName(name: string): boolean {
  return MANIFEST.test(name) || name === 'Kustomization' || name.endsWith('/Kustomization');
}

/** Directories that hold nobody's manifests and a great many files. */
export function isSkipped(name: string): boolean {
  return name === '.git' || name === 'node_modules';
}

/** What V8 takes as one text is 512 MiB; nobody's manifests come near this. */
const MAX_BYTES = 256 * 1024 ** 2;

/** Throws for what is no UTF-8 text. A file that PowerShell has written is UTF-16 with a mark, and kustomize reads that too. */
export function decoded(bytes: Uint8Array): string {
  if (bytes.byteLength > MAX_BYTES) throw new Error(`it is over ${MAX_BYTES / 1024 ** 2} MiB`);
  try {
    return (bytes[0] === 0xff && bytes[1] === 0xfe ? UTF16 : UTF8).decode(bytes);
  } catch {
    if (Buffer.from(bytes.subarray(0, MARK.length)).equals(MARK)) throw new Error(ENCRYPTED);
    throw new Error('it is no UTF-8 text');
  }
}

/** Every file of git-crypt begins with it. */
const MARK = Buffer.from('\0GITCRYPT\0');

const UTF16 = new TextDecoder('utf-16le', { fatal: true });
const UTF8 = new TextDecoder('utf-8', { fatal: true });
