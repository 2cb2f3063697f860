import { FINAL_COMMANDS } from '../model/in-context.ts';

/** What a step wants a person to know, as one text; nothing where there is nothing. A command ends its line: it is copied. */
export function mindOf(...texts: readonly (string | undefined)[]): { readonly mind?: string } {
  const said = texts.filter((text) => text !== undefined);
  const endsInCommand = said.slice(0, -1).some((text) => text.search(FINAL_COMMANDS) >= 0);
  return said.length === 0 ? {} : { mind: said.join(endsInCommand ? '\n' : '. ') };
}
