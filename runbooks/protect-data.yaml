apiVersion: drctl/v1
kind: Runbook
metadata:
  name: protect-data
  title: Protect the data after a deletion
  owners: [platform-oncall]
useWhen: >-
  Something was deleted, or is being deleted, and nobody knows yet how far it goes. As a rule it asks one question and takes
  half a minute. Each later runbook finds it done. end-protection starts again what it has stopped; volumes stay kept.
objectives: { rto: 5m }
testedOn: { kubernetes: ['1.36'] }
parameters:
  namespace: { type: string, pattern: '[a-z0-9-]+', description: The namespace whose data is at stake }
  argocd: { type: boolean, default: true, description: Whether Argo CD deploys here }
  argocdNamespace: { type: string, default: argocd, description: Where Argo CD lives }
  velero: { type: boolean, default: true, description: Whether backups are made by Velero }
  veleroNamespace: { type: string, default: velero, description: Where Velero lives }
phases:
  - id: volumes
    title: Keep and tag all volumes
    needs: []
    objective: 2m
    steps:
      - id: retain
        title: Keep every volume of the namespace when its claim is deleted
        uses: pv/retain
        with: { namespace: '${{ params.namespace }}' }
      - id: hold
        title: Tag every volume, so that nobody deletes it
        uses: ebs/mark
        with: { namespace: '${{ params.namespace }}' }
  - id: deployments
    title: Switch Argo CD sync off
    needs: []
    objective: 2m
    steps:
      - id: freeze
        title: Switch Argo CD sync off for this cluster
        uses: argocd/freeze
        at: argocd
        when: params.argocd
        timeout: 5m
        with: { all: true, argocdNamespace: '${{ params.argocdNamespace }}' }
  - id: flux
    title: Stop Flux, if it is installed
    needs: []
    objective: 2m
    steps:
      - id: suspend
        title: Suspend Flux for this cluster
        uses: flux/reconciliation
        timeout: 5m
        with: { state: suspended }
  - id: backups
    title: Pause new backups, and make the old ones read-only
    needs: []
    objective: 2m
    steps:
      - id: schedules
        title: Pause new backups of the namespace
        uses: velero/schedule
        when: params.velero
        with: { namespace: '${{ params.namespace }}', state: paused, veleroNamespace: '${{ params.veleroNamespace }}' }
      - id: storage
        title: Make the backup storage read-only, so that this cluster deletes no backup and makes no new one
        uses: velero/location
        when: params.velero
        with: { state: read-only, veleroNamespace: '${{ params.veleroNamespace }}' }
      - id: snapshots
        title: Keep its CSI snapshots when their objects are deleted
        uses: snapshot/retain
        with: { namespace: '${{ params.namespace }}' }
