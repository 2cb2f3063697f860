import { listAt, textAt } from '../../inventory/fields.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** A freeze stops Argo CD and Flux too, or says that it does not. What kubectl has applied, `appliedAgain` names. */
const KNOWN = /^(?:argocd|drctl|kubectl|kustomize-controller|helm-controller)/;

/** The field manager of a program that writes this Application by server-side apply, such as Crossplane or Terraform. A list has only such managers. */
export function appliedByOf(application: KubeObject): { readonly appliedBy?: string } {
  const appliedBy = listAt(application, 'metadata', 'managedFields')
    .flatMap((one) => textAt(one, 'manager') ?? [])
    .find((manager) => !KNOWN.test(manager));
  return appliedBy === undefined ? {} : { appliedBy };
}
