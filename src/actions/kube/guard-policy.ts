import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '../../inventory/fields.ts';
import { GUARDED, UNGUARD } from '../../model/hold-mark.ts';
import { resourceOf } from '../../model/kube-kinds.ts';
import type { KubeObject } from '../../ports/read-world.ts';

export const ADMISSION = 'admissionregistration.k8s.io/v1';
export const GUARD_NAME = 'drctl-guard';

/** How the refusal of a write begins. Nobody has tried to delete anything then. */
export const DROPS_LABEL = 'this would drop the label that guards it';

const rule = (group: string, ...kinds: string[]) => ({
  apiGroups: [group],
  apiVersions: ['*'],
  operations: ['DELETE', 'UPDATE'],
  resources: kinds.map(resourceOf),
  scope: '*',
});

/** CEL for the command that lets the object of a request go. */
const ALLOW = `'kubectl label ' + request.resource.resource + (request.resource.group == '' ? '' : '.' + request.resource.group) + ' ' + oldObject.metadata.name + (request.namespace == '' || request.resource.resource == 'namespaces' ? '' : ' -n ' + request.namespace) + ' ${UNGUARD}'`;

/**
 * Refuses to delete what has the label, whether a person, Argo CD or Flux asks. Objects in a namespace that is being deleted may go:
 * the deletion of the namespace was allowed (kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy).
 *
 * It also refuses to drop the label. `kubectl replace`, and an apply of a manifest that has lost its last label, drop it by accident.
 * Nobody writes "false" by accident.
 */
export const POLICY: readonly KubeObject[] = [
  {
    apiVersion: ADMISSION,
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: GUARD_NAME },
    spec: {
      failurePolicy: 'Fail',
      matchConstraints: {
        matchPolicy: 'Equivalent',
        namespaceSelector: {},
        objectSelector: { matchLabels: { [GUARDED]: 'true' } },
        resourceRules: [
          rule('', 'Namespace', 'PersistentVolumeClaim'),
          rule('apps', 'StatefulSet'),
          rule('argoproj.io', 'Application'),
        ],
      },
      validations: [
        {
          expression: `request.operation != 'DELETE' || namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)`,
          messageExpression: `'it is guarded. If it is really to go: ' + ${ALLOW}`,
          reason: 'Forbidden',
        },
        {
          expression: `request.operation != 'UPDATE' || has(object.metadata.labels) && '${GUARDED}' in object.metadata.labels`,
          messageExpression: `'${DROPS_LABEL}. Put ${GUARDED}: "true" into its manifest. Or end its guard: ' + ${ALLOW}`,
          reason: 'Forbidden',
        },
      ],
    },
  },
  {
    apiVersion: ADMISSION,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name: GUARD_NAME },
    spec: { policyName: GUARD_NAME, validationActions: ['Deny'] },
  },
];

export function isAsWanted(live: KubeObject, wanted: KubeObject | undefined): boolean {
  return isDeepStrictEqual(fieldOf(live, 'spec'), wanted?.['spec']);
}
