apiVersion: drctl/v1
kind: Runbook
metadata:
  name: argocd-deleted-stateful-app
  title: Argo CD deleted a stateful application
  owners: [platform-oncall]
useWhen: >-
  Argo CD pruned or deleted an application of ZooKeeper, Kafka, etcd and a storage tier, with writes, tasks and queries over
  them. Its volumes survive as Released PersistentVolumes, ZooKeeper's in hourly Velero backups. It does not matter whether a
  revert has made it again meanwhile, on new, empty volumes.
objectives: { rto: 4h, rpo: 1h }
testedOn: { kubernetes: ['1.36'] }
# Only claims are deleted that were made again too early, on new volumes. Those volumes are kept.
budget: { PersistentVolumeClaim: 20 }
parameters:
  namespace: { type: string, description: The namespace of the application }
  manifests: { type: string, description: 'A directory with the manifests of the application, its Namespace included' }
  zookeeperUrl:
    { type: string, description: 'The AdminServer of a ZooKeeper member, by http or cluster:…; {member} is its pod' }
  etcdUrl: { type: string, description: 'The client URL of an etcd member, by http or cluster:…; {member} is its pod' }
  kafkaUrl: { type: string, description: 'The JMX exporter of a broker, by http or cluster:…; {member} is its pod' }
  recordsUrl: { type: string, description: 'Answers 200 with a known record out of Kafka, as JSON with "records"' }
  knownRecords: { type: integer, default: 1, description: How many records were there at least }
  storageUrl: { type: string, description: 'How far storage is, as JSON: healthy, indexed, held, behind' }
  writesUrl: { type: string, description: Answers 200 once writes are let in }
  queriesUrl: { type: string, description: Answers 200 once queries are answered }
  schedule: { type: string, default: hourly, description: The Velero Schedule that ZooKeeper is restored from }
  ingressReplicas: { type: integer, default: 3, description: How many ingress pods the returning traffic needs }
  argocdNamespace: { type: string, default: argocd, description: Where Argo CD lives }
  veleroNamespace: { type: string, default: velero, description: Where Velero lives }
phases:
  - id: protect-data
    title: Stop writes, tasks and queries; add missing snapshots
    part: Stop Argo CD, backups of all namespaces, writes, tasks, queries; add missing snapshots
    needs: []
    objective: 10m
    steps:
      - id: stop
        include: protect-data
        with:
          namespace: '${{ params.namespace }}'
          argocdNamespace: '${{ params.argocdNamespace }}'
          veleroNamespace: '${{ params.veleroNamespace }}'
        # What was stopped stays stopped, each until the step that lets it go.
        holds: { hold: released, freeze: unfreeze, suspend: flux, schedules: schedules, storage: storage-location }
      - id: no-writes
        title: Stop writes
        uses: kube/stop
        until: writes
        with: { namespace: '${{ params.namespace }}', deployments: [writes] }
      - id: no-tasks
        title: Stop tasks
        uses: kube/stop
        until: tasks
        with: { namespace: '${{ params.namespace }}', deployments: [tasks] }
      - id: no-queries
        title: Stop queries
        uses: kube/stop
        until: queries
        with: { namespace: '${{ params.namespace }}', deployments: [queries] }
      - id: snapshot
        title: Take a snapshot of every volume
        uses: ebs/snapshot
        with: { namespace: '${{ params.namespace }}' }
  - id: people
    title: Tell people
    part: Stop Argo CD, backups of all namespaces, writes, tasks, queries; add missing snapshots
    needs: []
    steps:
      - id: status-page
        title: Update the status page
        uses: human/task
        dueBefore: traffic
        with:
          instruction: Write on the status page what does not work, since when, and that it is being restored
          evidence: [The link of the announcement]
      - id: customers
        title: Tell the customers
        uses: human/task
        dueBefore: queries
        with:
          instruction: >-
            Tell the customers what returns in which order (writes, tasks, queries), whether missed tasks will run, and when the
            next update comes
          evidence: [Who was told and how]
  - id: ground
    title: Create namespace and settings
    part: Put claims back on their old volumes
    needs: [protect-data]
    steps:
      - id: foundation
        title: Create the namespace, accounts, settings and services; start nothing
        uses: kube/apply
        timeout: 10m
        with:
          path: '${{ params.manifests }}'
          mode: create
          only: [Namespace, Settings, Service]
          # a Service of Knative is a workload
          exclude: [Stateless]
  - id: volumes
    title: Put claims back on their old volumes
    needs: [ground]
    objective: 20m
    steps:
      - id: rebuild
        title: Make the PersistentVolumes that are gone, for disks that are there
        uses: pv/rebuild
        with: { namespace: '${{ params.namespace }}', manifests: '${{ params.manifests }}' }
        gate:
          { confirm: true, message: 'Make PersistentVolumes for these disks? Only tags or manifests name the owner' }
      - id: rebind
        title: Put the claims back on their old volumes
        uses: pv/rebind
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          manifests: '${{ params.manifests }}'
          # Its claims come from the backup.
          except: [zookeeper]
          newClaims: replace
          members: leave-stopped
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
  - id: zookeeper
    title: Restore ZooKeeper from its backup
    needs: [volumes]
    objective: 30m
    steps:
      - id: aside
        title: Delete ZooKeeper's new claims, keep their volumes
        uses: pv/set-aside
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          statefulSets: { zookeeper: { data: 3 } }
          manifests: '${{ params.manifests }}'
        gate:
          confirm: type-target
          message: Delete ZooKeeper's new claims, so that its backup can be restored? Their volumes are kept
      - id: restore
        title: Restore ZooKeeper from the last good backup
        uses: velero/restore
        timeout: 30m
        with:
          namespace: '${{ params.namespace }}'
          schedule: '${{ params.schedule }}'
          selector: { app: zookeeper }
          include: [persistentvolumes, persistentvolumeclaims]
          volumes: restore-data
          expect:
            - { apiVersion: v1, kind: PersistentVolumeClaim, name: data-zookeeper-0 }
            - { apiVersion: v1, kind: PersistentVolumeClaim, name: data-zookeeper-1 }
            - { apiVersion: v1, kind: PersistentVolumeClaim, name: data-zookeeper-2 }
          veleroNamespace: '${{ params.veleroNamespace }}'
        gate:
          {
            confirm: true,
            message: 'Restore ZooKeeper from this backup? All later changes in ZooKeeper are lost',
            decideBy: 2h,
          }
      - id: restored-retain
        title: Keep the restored volumes when their claims are deleted
        uses: pv/retain
        with: { namespace: '${{ params.namespace }}' }
      - id: zookeeper-volumes
        title: Check that each member of ZooKeeper has its own volume
        uses: quorum/check
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          service: zookeeper
          statefulSet: zookeeper
          members: 3
          manifests: '${{ params.manifests }}'
          stage: volumes
      - id: zookeeper-set
        title: Create ZooKeeper, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [StatefulSet/zookeeper] }
      - id: zookeeper-start
        title: Start ZooKeeper
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', statefulSets: [zookeeper] }
      - id: zookeeper-quorum
        title: Wait for the quorum of ZooKeeper
        uses: quorum/check
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          service: zookeeper
          statefulSet: zookeeper
          members: 3
          stage: ready
          url: '${{ params.zookeeperUrl }}'
  - id: etcd
    title: Start etcd
    part: Start and check the services, then let users in
    needs: [volumes]
    steps:
      - id: etcd-volumes
        title: Check that each member of etcd has its own volume
        uses: quorum/check
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          service: etcd
          statefulSet: etcd
          members: 3
          manifests: '${{ params.manifests }}'
          stage: volumes
      - id: etcd-set
        title: Create etcd, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [StatefulSet/etcd] }
      - id: etcd-start
        title: Start the members of etcd
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', statefulSets: [etcd] }
      - id: etcd-quorum
        title: Wait for the quorum of etcd
        uses: quorum/check
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          service: etcd
          statefulSet: etcd
          members: 3
          stage: ready
          url: '${{ params.etcdUrl }}'
  - id: kafka
    title: Start Kafka
    part: Start and check the services, then let users in
    needs: [zookeeper]
    steps:
      - id: zookeeper-still
        title: Check that ZooKeeper has its quorum
        uses: quorum/check
        timeout: 30s
        with:
          namespace: '${{ params.namespace }}'
          service: zookeeper
          statefulSet: zookeeper
          members: 3
          stage: ready
          url: '${{ params.zookeeperUrl }}'
      - id: kafka-volumes
        title: Check that each broker has its own volume
        uses: quorum/check
        timeout: 10m
        with:
          namespace: '${{ params.namespace }}'
          service: kafka
          statefulSet: kafka
          members: 3
          manifests: '${{ params.manifests }}'
          stage: volumes
      - id: kafka-set
        title: Create Kafka, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [StatefulSet/kafka] }
      - id: kafka-start
        title: Start the brokers of Kafka
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', statefulSets: [kafka] }
      - id: kafka-ready
        title: Check all partitions, and read a known record
        uses: quorum/check
        timeout: 15m
        with:
          namespace: '${{ params.namespace }}'
          service: kafka
          statefulSet: kafka
          members: 3
          stage: ready
          url: '${{ params.kafkaUrl }}'
        verify:
          - http: { url: '${{ params.recordsUrl }}' }
            expect: self.status == 200 && self.json.records >= params.knownRecords
            within: 2m
  - id: writes
    title: Let writes in
    part: Start and check the services, then let users in
    needs: [etcd, kafka]
    objective: 1h
    steps:
      - id: look
        title: Read one record of ZooKeeper, etcd and Kafka
        uses: human/task
        with:
          instruction: >-
            Read one known record of ZooKeeper, one of etcd and one of Kafka, and compare them with what you know from before the
            outage. If one is wrong or missing, answer no: users stay out. Type ? to see how
          evidence: ['What you read, and when it was written']
          ifNo: |-
            If data is wrong or missing, keep the run paused. drctl has deleted no disk.
            See all disks of each claim: drctl volumes --namespace ${{ params.namespace }}
            If another disk is the right one for etcd or Kafka, name it. drctl then says how to move there: drctl resume --choose ${{ params.namespace }}/CLAIM=VOLUME
          help: |-
            drctl has seen that the members agree. Only you can tell that they hold your data.
            ZooKeeper: kubectl -n ${{ params.namespace }} exec zookeeper-0 -- zkCli.sh ls /brokers/topics
            etcd: kubectl -n ${{ params.namespace }} exec etcd-0 -- etcdctl get --prefix --limit 1 /
            Kafka: read ${{ params.recordsUrl }}
            If ZooKeeper was restored from a backup, it lacks all that was written after that backup.
            In a sandbox no ZooKeeper or etcd runs, so read only Kafka.
      - id: writes
        title: Create Deployment writes, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [Deployment/writes] }
        gate:
          {
            confirm: true,
            checkData: true,
            message: 'Let writes in? From then on there is new data, and going back would lose it',
            decideBy: 3h,
          }
      - id: writes-start
        title: Start Deployment writes
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', deployments: [writes] }
        gate:
          {
            confirm: true,
            checkData: true,
            message: 'Let writes in? From then on there is new data, and going back would lose it',
            decideBy: 3h,
          }
        verify:
          - http: { url: '${{ params.writesUrl }}' }
            expect: self.status == 200
            within: 5m
  - id: storage
    title: Start storage
    part: Start and check the services, then let users in
    needs: [writes]
    steps:
      - id: storage-set
        title: Create storage, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [StatefulSet/storage] }
      - id: storage-start
        title: Start storage, and any other StatefulSet that was stopped
        uses: kube/start
        with:
          {
            namespace: '${{ params.namespace }}',
            statefulSets: [storage],
            manifests: '${{ params.manifests }}',
            except: [zookeeper, etcd, kafka],
          }
        verify:
          - http: { url: '${{ params.storageUrl }}' }
            expect: self.status == 200 && self.json.indexed >= self.json.held
            progress: self.json.indexed
            within: 2h
            stalledAfter: 5m
      - id: caught-up
        title: Wait until storage has caught up with Kafka
        uses: kube/wait
        timeout: 2h
        with:
          objects: [{ apiVersion: apps/v1, kind: StatefulSet, namespace: '${{ params.namespace }}', name: storage }]
          expect: self.status.readyReplicas == self.spec.replicas
          means: all of its members have caught up
        verify:
          - http: { url: '${{ params.storageUrl }}' }
            expect: self.status == 200 && self.json.healthy
            progress: self.json.held
            within: 30m
            stalledAfter: 5m
  - id: traffic
    title: Start more ingress pods
    part: Start and check the services, then let users in
    needs: [writes]
    steps:
      - id: ingress
        title: Create the ingress, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [Deployment/ingress] }
      - id: traffic
        title: Scale the ingress up for the returning traffic
        uses: kube/scale
        with:
          kind: Deployment
          namespace: '${{ params.namespace }}'
          name: ingress
          replicas: '${{ params.ingressReplicas }}'
          orMore: true
        # Argo CD sets it back to what the repository says.
        until: unfreeze
        verify:
          - object: { apiVersion: apps/v1, kind: Deployment, namespace: '${{ params.namespace }}', name: ingress }
            expect: self.status.readyReplicas == self.spec.replicas
            within: 5m
  - id: tasks
    title: Start tasks
    part: Start and check the services, then let users in
    needs: [storage, traffic]
    steps:
      - id: backlog
        title: Decide about missed tasks
        uses: kube/wait
        with:
          objects: [{ apiVersion: v1, kind: ConfigMap, namespace: '${{ params.namespace }}', name: tasks }]
          expect: has(self.data.backlog)
          means: it has the key "backlog"
        gate:
          choose:
            question: What should happen to the tasks that were missed since the incident start? If you choose "expire", you confirm it once more
            answers:
              expire: They fail for good. Customers see them as failed.
              run: All of them run now, one after the other.
      - id: expire
        title: Let missed tasks fail
        uses: kube/patch
        when: steps.backlog.answer == "expire"
        with:
          apiVersion: v1
          kind: ConfigMap
          namespace: '${{ params.namespace }}'
          name: tasks
          patch: { data: { backlog: expire } }
        # Argo CD sets it back to what the repository says: after that a resume must not write it again.
        until: unfreeze
      - id: catch-up
        title: Let missed tasks run
        uses: kube/patch
        # The repository may say "expire", from an earlier recovery.
        when: steps.backlog.answer == "run"
        with:
          apiVersion: v1
          kind: ConfigMap
          namespace: '${{ params.namespace }}'
          name: tasks
          patch: { data: { backlog: run } }
        until: unfreeze
      - id: tasks
        title: Create Deployment tasks, if it is missing
        uses: kube/apply
        with: { path: '${{ params.manifests }}', mode: create, only: [Deployment/tasks] }
      - id: tasks-start
        title: Start Deployment tasks
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', deployments: [tasks] }
        verify:
          - object: { apiVersion: apps/v1, kind: Deployment, namespace: '${{ params.namespace }}', name: tasks }
            expect: self.status.readyReplicas == self.spec.replicas
            within: 5m
  - id: queries
    title: Let queries in
    part: Start and check the services, then let users in
    steps:
      - id: queries
        title: Create Deployment queries, and all that is still missing
        uses: kube/apply
        with:
          path: '${{ params.manifests }}'
          mode: create
          exclude: [PersistentVolume, PersistentVolumeClaim]
        gate: { confirm: true, checkData: true, message: 'Let queries in? Customers then see their data again' }
      - id: queries-start
        title: Start Deployment queries
        uses: kube/start
        with: { namespace: '${{ params.namespace }}', deployments: [queries] }
        gate: { confirm: true, checkData: true, message: 'Let queries in? Customers then see their data again' }
        verify:
          - http: { url: '${{ params.queriesUrl }}' }
            expect: self.status == 200
            within: 5m
  - id: source
    title: Check the Git repository
    part: Switch Argo CD sync and backups on again
    steps:
      - id: source
        title: Check four things in the Git repository
        uses: human/task
        with:
          instruction: |-
            Check four things in the Git repository:
            1. No two Applications have the same name. In a clone: drctl duplicates .
            2. The Application has its source from before.
            3. Put into Git: ${{ params.ingressReplicas }} or more ingress pods, and ConfigMap tasks as it is in the cluster.
               Argo CD sets both to what Git says.
            4. Nobody merges until Argo CD sync is on again
          evidence: [The commit that Argo CD will find]
  - id: unfreeze
    title: Switch Argo CD sync on
    part: Switch Argo CD sync and backups on again
    steps:
      - id: unfreeze
        title: Switch Argo CD sync on again, as it was
        uses: argocd/unfreeze
        at: argocd
        timeout: 10m
        with: { all: true, argocdNamespace: '${{ params.argocdNamespace }}' }
        gate:
          confirm: true
          message: >-
            Let Argo CD sync and prune by itself again? It sets everything to what Git says, also the number of ingress pods and ConfigMap tasks
      - id: flux
        title: Resume Flux, if it was suspended
        uses: flux/reconciliation
        timeout: 10m
        with: { state: as-before }
        gate: { confirm: true, message: 'Let Flux apply and prune by itself again?' }
  - id: after
    title: Switch backups on
    part: Switch Argo CD sync and backups on again
    steps:
      - id: storage-location
        title: Set the backup storage back to how it was
        uses: velero/location
        with: { state: as-before, veleroNamespace: '${{ params.veleroNamespace }}' }
      - id: schedules
        title: Resume the backups of the namespace
        uses: velero/schedule
        with:
          { namespace: '${{ params.namespace }}', state: as-before, veleroNamespace: '${{ params.veleroNamespace }}' }
      - id: released
        title: Remove the do-not-delete tags
        uses: ebs/mark
        with: { namespace: '${{ params.namespace }}', state: released }
  - id: end
    title: Hand over
    part: Switch Argo CD sync and backups on again
    steps:
      - id: hand-over
        title: Write down what is left to do
        uses: human/task
        with:
          instruction: >-
            Read what this run has changed (drctl report), and give each point an owner and a date. Begin with the PersistentVolumes
            whose claim was deleted. Nothing uses them, but a second outage would find two volumes for each claim
          evidence: [The link of the ticket]
