import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { exactTextAt, listAt } from '../inventory/fields.ts';
import { DrctlError, messageOf } from '../model/errors.ts';
import { parseYaml } from '../model/yaml.ts';

/** As kubectl: the file that was given, all files of KUBECONFIG, or the one in the home directory. */
export function kubeconfigs(given: string | undefined): readonly string[] {
  if (given !== undefined) return [given];
  const named = process.env['KUBECONFIG']?.split(delimiter).filter(Boolean) ?? [];
  if (named.length === 0) return [join(homedir(), '.kube', 'config')];
  const there = named.filter((path) => existsSync(path));
  return there.length > 0 ? there : named;
}

/** The file that has the context, or else the first. Throws `FileUnreadable`. */
export function fileWith(context: string, given: string | undefined): string {
  const files = kubeconfigs(given);
  return files.find((file) => contextsIn(file).includes(context)) ?? files[0] ?? '';
}

export function contextsIn(file: string): string[] {
  const [document] = parseYaml({ file, text: read(file) });
  return listAt(document?.value, 'contexts').flatMap((one) => exactTextAt(one, 'name') ?? []);
}

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new DrctlError('FileUnreadable', 'user', `kubeconfig ${file}: ${messageOf(error)}`, {
      nextSteps: ['name another file, or ask the administrator of the cluster for a kubeconfig'],
    });
  }
}
