apiVersion: drctl/v1
kind: Runbook
metadata:
  name: namespace-deleted
  title: Restore a deleted namespace
  owners: [platform-oncall]
useWhen: >-
  Somebody deleted a namespace. Its volumes survive as Released PersistentVolumes, and its manifests lie in a directory.
  It does not matter whether its StatefulSets were applied again meanwhile and run on new, empty volumes.
objectives: { rto: 1h }
testedOn: { kubernetes: ['1.36'] }
# Nothing is deleted but claims that were made again too early, on new, empty volumes; those volumes are kept.
budget: { PersistentVolumeClaim: 20 }
parameters:
  namespace: { type: string, pattern: '[a-z0-9-]+', description: The namespace that was deleted }
  manifests: { type: string, description: 'A directory with the manifests of the application, its Namespace included' }
  statefulSets:
    { type: list, default: [], description: 'StatefulSets to wait for, in the order in which they may start' }
  deployments: { type: list, default: [], description: Deployments to wait for }
  ebs:
    {
      type: boolean,
      default: true,
      description: 'Whether the disks are volumes of Amazon EBS, of which a snapshot is taken',
    }
  healthUrl: { type: string, default: '', description: 'An address that answers 200 once the application serves' }
phases:
  - id: protect
    title: Keep all volumes, and add missing snapshots
    needs: []
    objective: 5m
    steps:
      - id: retain
        title: Keep every volume when its claim is deleted
        uses: pv/retain
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}' }
      - id: csi-snapshots
        title: Keep its CSI snapshots when their objects are deleted
        uses: snapshot/retain
        with: { namespace: '${{ params.namespace }}' }
      - id: snapshot
        title: Take a snapshot of every volume
        uses: ebs/snapshot
        when: params.ebs
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}' }
  - id: people
    title: Tell people, at the latest before users are let in
    needs: []
    steps:
      - id: announce
        title: Update the status page
        uses: human/task
        dueBefore: open
        with:
          instruction: Write on the status page what does not work, since when, and that it is being restored
          evidence: [The link of the announcement]
  - id: ground
    title: Create namespace and settings
    needs: [protect]
    steps:
      - id: foundation
        title: Create the namespace, accounts, settings and services; start nothing
        uses: kube/apply
        timeout: 10m
        with:
          path: '${{ params.manifests }}'
          exclude: [
              StatefulSet,
              Stateless,
              Entrance,
              Autoscaler,
              PersistentVolume,
              PersistentVolumeClaim,
              # an operator would make the claims of its database anew
              CustomResource,
            ]
  - id: volumes
    title: Put claims back on their old volumes
    objective: 20m
    steps:
      - id: restore
        title: Make volumes from snapshots, where nothing else is left
        uses: ebs/restore
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}' }
        gate: { confirm: true, message: 'Make volumes from these snapshots? What was written after them is lost' }
      - id: rebuild
        title: Make the PersistentVolumes that are gone, for disks that are there
        uses: pv/rebuild
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}' }
        gate:
          { confirm: true, message: 'Make PersistentVolumes for these disks? Only tags or manifests name the owner' }
      - id: rebind
        title: Put the claims back on their old volumes
        uses: pv/rebind
        timeout: 5m
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}', newClaims: replace }
        gate:
          confirm: type-target
          message: Put these claims back on their OLD volumes?
        rollout: [1, 3, rest]
        verify:
          - object: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: '${{ params.namespace }}' }
            over: items
            # With no item all claims are judged. The last look judges a Lost one that no manifest has, and one that waits for its first pod.
            expect: self.status.phase in ["Bound", "Lost"] || !has(self.spec.volumeName)
            within: 2m
  - id: data
    title: Start the services that keep data
    steps:
      - id: stateful
        title: Start the services that keep data, on their old volumes
        uses: kube/apply
        with:
          path: '${{ params.manifests }}'
          exclude: [Stateless, Entrance, Autoscaler, PersistentVolume, PersistentVolumeClaim]
      - id: stateful-ready
        title: Wait until all their members are ready
        uses: kube/wait
        forEach: params.statefulSets
        timeout: 15m
        with:
          objects:
            [{ apiVersion: apps/v1, kind: StatefulSet, namespace: '${{ params.namespace }}', name: '${{ each.key }}' }]
          expect: self.status.readyReplicas == self.spec.replicas && self.status.observedGeneration == self.metadata.generation
          means: all of its replicas are ready
          manifests: '${{ params.manifests }}'
      - id: look
        title: Read one record of each StatefulSet
        uses: human/task
        with:
          instruction: >-
            Read one known record of each StatefulSet in namespace ${{ params.namespace }}, and compare it with what you know from
            before the outage. If one is wrong or missing, answer no: drctl then starts nothing more
          evidence: ['What you read, and when it was written']
          ifNo: |-
            If data is wrong or missing, keep the run paused. drctl has deleted no disk. Running pods may still write to the data.
            See all disks of each claim: drctl volumes --namespace ${{ params.namespace }}
            If another disk is the right one, name it. drctl then says how to move there: drctl resume --choose ${{ params.namespace }}/CLAIM=VOLUME
          help: |-
            drctl has waited only for the StatefulSets of the parameter statefulSets. Only you can tell that they hold your data.
            List the pods: kubectl -n ${{ params.namespace }} get pods
            Open the client of the database in one: kubectl -n ${{ params.namespace }} exec -it POD -- CLIENT
            Choose a record that was written shortly before the incident start.
            In a sandbox no program runs, so there is nothing to read.
  - id: service
    title: Let users in
    steps:
      - id: open
        title: Start everything else, and let users in
        uses: kube/apply
        with:
          path: '${{ params.manifests }}'
          exclude: [PersistentVolume, PersistentVolumeClaim]
        gate: { confirm: true, checkData: true, message: 'Start everything else, and let users in?' }
      # Before any wait: a run that serves users may never be finished.
      - id: note-claims
        title: Correct the tags of disks that were given to another claim
        uses: ebs/note-claim
        when: params.ebs
        with: { namespace: '${{ params.namespace }}' }
      - id: ready
        title: Wait until all replicas are available
        uses: kube/wait
        forEach: params.deployments
        timeout: 10m
        with:
          objects:
            [{ apiVersion: apps/v1, kind: Deployment, namespace: '${{ params.namespace }}', name: '${{ each.key }}' }]
          condition: Available=True
          manifests: '${{ params.manifests }}'
      - id: serving
        title: Check that the application answers
        uses: kube/wait
        when: params.healthUrl != ""
        with:
          objects: [{ apiVersion: v1, kind: Namespace, name: '${{ params.namespace }}' }]
          expect: self.status.phase == "Active"
          means: the namespace is Active
        verify:
          - http: { url: '${{ params.healthUrl }}' }
            expect: self.status == 200
            within: 5m
  - id: after
    title: Hand over
    steps:
      - id: hand-over
        title: Write down what is left to do
        uses: human/task
        with:
          instruction: Read what this run has changed (drctl report), and give each point an owner and a date
          evidence: [The link of the ticket]
