import { matchesGlob } from '../model/glob.ts';

/**
 * As `directory.include` and `exclude` of Argo CD match (gobwas/glob, without separators). Unlike a shell, `*` also stands for `/` and for a first
 * dot, braces may have one member, and round brackets mean nothing.
 */
export function fitsArgoGlob(file: string, pattern: string): boolean {
  const plain = withoutLoneBraces(pattern)
    .replaceAll(/\*{2,}/g, '*')
    .replaceAll('[!', '[^')
    .replaceAll(/[()|+@]/g, String.raw`\$&`);
  return matchesGlob(asOneName(file), asOneName(plain));
}

function withoutLoneBraces(pattern: string): string {
  const fewer = pattern.replaceAll(/\{([^{},]*)\}/g, '$1');
  return fewer === pattern ? pattern : withoutLoneBraces(fewer);
}

function asOneName(path: string): string {
  return `_${path.replaceAll('/', '\u0001')}`;
}
