apiVersion: drctl/v1
kind: Runbook
metadata:
  name: keep-volumes
  title: Keep the volumes of a namespace when it is deleted
  owners: [platform-oncall]
useWhen: >-
  Nothing is wrong yet, and "drctl audit" says that the deletion of a namespace would destroy its disks. Afterwards they outlive their claims.
  A disk that is really to go must then be deleted by hand.
objectives: { rto: 5m }
testedOn: { kubernetes: ['1.36'] }
parameters:
  namespace: { type: string, pattern: '[a-z0-9-]+', description: The namespace whose volumes are to be kept }
phases:
  - id: volumes
    title: Keep all volumes
    steps:
      - id: retain
        title: Keep every volume when its claim is deleted
        uses: pv/retain
        with: { namespace: '${{ params.namespace }}' }
      - id: snapshots
        title: Keep its CSI snapshots when their objects are deleted
        uses: snapshot/retain
        with: { namespace: '${{ params.namespace }}' }
