apiVersion: drctl/v1
kind: Runbook
metadata:
  name: guard
  title: Refuse the deletion of a namespace, its claims, StatefulSets and Applications
  owners: [platform-oncall]
useWhen: >-
  Nothing is wrong, and nobody shall delete the namespace by accident. To delete something on purpose, set its label to false first: the
  refusal says how. A deployment that would drop the label is refused too. Run it again for claims that were made since.
objectives: { rto: 5m }
testedOn: { kubernetes: ['1.36'] }
parameters:
  namespace: { type: string, description: The namespace to guard }
phases:
  - id: guard
    title: Add a policy to the cluster, and label what it guards, also the namespace of Argo CD if that deploys here
    steps:
      - id: guard
        title: Refuse the deletion of the namespace, its claims, StatefulSets and Applications
        uses: kube/guard
        with: { namespace: '${{ params.namespace }}' }
