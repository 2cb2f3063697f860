import { LAST_APPLIED } from '../inventory/deployed.ts';
import type { KubeObject } from '../ports/read-world.ts';

interface Applied {
  /** `Application argocd/shop`. */
  readonly name: string;
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * For every step that stops something: what somebody has applied with kubectl, a pipeline may apply again, and then it reads as in its
 * manifest. What Argo CD has applied is frozen with it.
 */
export function appliedAgain(objects: readonly Applied[]): string | undefined {
  const found = objects.filter(
    ({ annotations }) =>
      annotations[LAST_APPLIED] !== undefined && annotations['argocd.argoproj.io/tracking-id'] === undefined,
  );
  const [first] = found;
  if (!first) return undefined;
  const more = found.length === 1 ? '' : ` and ${found.length - 1} more`;
  return `${first.name}${more} came from "kubectl apply": if a pipeline does that again, what is stopped there can go on. That pipeline must not run while the protection lasts`;
}

/** `ArgoCD argocd`: the resource of the operator that writes this object. */
export function operatorOver({ metadata }: KubeObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  return owner && `${owner.kind} ${owner.name}`;
}

/** An operator writes its objects anew at each look, and so switches them on again. */
export function operatedAgain(
  objects: readonly { readonly kind: string; readonly name: string; readonly operator?: string | undefined }[],
): string | undefined {
  const first = objects.find(({ operator }) => operator !== undefined);
  return (
    first &&
    `${first.kind} ${first.name} belongs to ${first.operator ?? ''}, whose operator can switch it on again. That operator must not run while the protection lasts`
  );
}
