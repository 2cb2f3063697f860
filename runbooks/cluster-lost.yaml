apiVersion: drctl/v1
kind: Runbook
metadata:
  name: cluster-lost
  title: Bring applications back on a new cluster
  owners: [platform-oncall]
useWhen: >-
  A cluster is gone, and a new one takes its place. The disks of the old one are still there, in the same account and region, and the
  manifests of its applications lie in a directory. Say with --lost-cluster what the old one was called.
objectives: { rto: 4h }
testedOn: { kubernetes: ['1.36'] }
# Nothing is deleted but claims that were made too early, on new, empty volumes; those volumes are kept.
budget: { PersistentVolumeClaim: 20 }
parameters:
  namespaces: { type: list, description: The namespaces whose volumes are to come back }
  manifests:
    { type: string, description: 'A directory with the manifests of the applications, their Namespaces included' }
  statefulSets:
    type: map
    default: {}
    description: 'StatefulSets to wait for, each with its namespace, in the order in which they may start: {ledger: shop}'
  ebs:
    {
      type: boolean,
      default: true,
      description: 'Whether the disks are volumes of Amazon EBS, of which a snapshot is taken',
    }
  deployments: { type: map, default: {}, description: 'Deployments to wait for, each with its namespace: {web: shop}' }
phases:
  - id: protect
    title: Take snapshots; give PersistentVolumes policy Retain, if any
    needs: []
    objective: 10m
    steps:
      # Somebody may have begun to make volumes and claims by hand.
      - id: retain
        title: Keep every volume when its claim is deleted
        uses: pv/retain
        forEach: params.namespaces
        with: { namespace: '${{ each.key }}', ifAny: true }
      - id: snapshot
        title: Take a snapshot of every disk
        uses: ebs/snapshot
        when: params.ebs
        forEach: params.namespaces
        with: { namespace: '${{ each.key }}', manifests: '${{ params.manifests }}' }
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
    title: Create namespaces and settings
    needs: [protect]
    steps:
      - id: foundation
        title: Create namespaces, accounts, settings and services; start nothing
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
    title: Put claims on their old disks
    objective: 2h
    steps:
      - id: detach
        title: Detach the disks from machines that are off
        uses: ebs/detach
        when: params.ebs
        forEach: params.namespaces
        timeout: 10m
        with: { namespace: '${{ each.key }}' }
      - id: restore
        title: Make volumes from snapshots, where nothing else is left
        uses: ebs/restore
        forEach: params.namespaces
        with: { namespace: '${{ each.key }}', manifests: '${{ params.manifests }}' }
        gate: { confirm: true, message: 'Make volumes from these snapshots? What was written after them is lost' }
      - id: rebuild
        title: Make the PersistentVolumes of the old disks
        uses: pv/rebuild
        forEach: params.namespaces
        with: { namespace: '${{ each.key }}', manifests: '${{ params.manifests }}' }
        gate:
          { confirm: true, message: 'Make PersistentVolumes for these disks? Only tags or manifests name the owner' }
      - id: rebind
        title: Put the claims on their old volumes
        uses: pv/rebind
        forEach: params.namespaces
        timeout: 10m
        with: { namespace: '${{ each.key }}', manifests: '${{ params.manifests }}', newClaims: replace }
        gate:
          confirm: type-target
          message: Put these claims on their OLD volumes?
        rollout: [1, 3, rest]
        verify:
          - object: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: '${{ each.key }}' }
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
          objects: [{ apiVersion: apps/v1, kind: StatefulSet, namespace: '${{ each.value }}', name: '${{ each.key }}' }]
          expect: self.status.readyReplicas == self.spec.replicas && self.status.observedGeneration == self.metadata.generation
          means: all of its replicas are ready
          manifests: '${{ params.manifests }}'
      - id: look
        title: Read one record of each StatefulSet
        uses: human/task
        with:
          instruction: >-
            Read one known record of each StatefulSet in ${{ params.namespaces.join(", ") }}, and compare it with what you know from
            before the outage. If one is wrong or missing, answer no: drctl then starts nothing more
          evidence: ['What you read, and when it was written']
          ifNo: |-
            If data is wrong or missing, keep the run paused. drctl has deleted no disk. Running pods may still write to the data.
            See all disks of each claim: drctl volumes
            If another disk is the right one, name it. drctl then says how to move there: drctl resume --choose NAMESPACE/CLAIM=VOLUME
          help: |-
            drctl has waited only for the StatefulSets of the parameter statefulSets. Only you can tell that they hold your data.
            List the pods: kubectl -n NAMESPACE get pods
            Open the client of the database in one: kubectl -n NAMESPACE exec -it POD -- CLIENT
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
        forEach: params.namespaces
        with: { namespace: '${{ each.key }}' }
      - id: ready
        title: Wait until all replicas are available
        uses: kube/wait
        forEach: params.deployments
        timeout: 10m
        with:
          objects: [{ apiVersion: apps/v1, kind: Deployment, namespace: '${{ each.value }}', name: '${{ each.key }}' }]
          condition: Available=True
          manifests: '${{ params.manifests }}'
  - id: after
    title: Hand over
    steps:
      - id: hand-over
        title: Write down what is left to do
        uses: human/task
        with:
          instruction: Read what this run has changed (drctl report), and give each point an owner and a date
          evidence: [The link of the ticket]
