/** One word as a POSIX shell reads it back, whatever is in it. The only quoter: what it gets wrong, a person runs. */
export function quoted(word: string): string {
  // zsh takes a word that begins with `=` for the path of a program
  return /^(?!=)[\w@%+=:,./-]+$/.test(word) ? word : inQuotes(word);
}

/** The same with quotes around each word: for a script, where a reader must see at once what is text. */
export function inQuotes(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** A command of drctl itself, as it is shown to be copied. A shell would take `rebuild[shop]`, the name of a step, for a pattern. */
export function drctlCommand(...words: readonly string[]): string {
  return commandLine(['drctl', ...words]);
}

/** A program and its words. A program with `=` in its name would be an assignment, and the next word the program. */
export function commandLine([program = '', ...words]: readonly string[]): string {
  return [program.includes('=') ? inQuotes(program) : quoted(program), ...words.map(quoted)].join(' ');
}

/**
 * A name from a field that anybody may fill with any text. Names go into commands that people paste. So `_` replaces each sign that would
 * start another command or word, make the name a flag, or make several names of it, as `{a,b}` does.
 * No volume, claim or workload has such a name, so the result names none either. Wildcards stay: Argo CD uses them in its patterns.
 */
export function plainName(text: string): string {
  const word = text.replaceAll(/^-|[\s\p{Cc};&|$`<>()'"\\!]/gu, '_');
  return word.includes('{') ? word.replaceAll(/,|\.\./g, '_') : word;
}
