import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { type Blog, nextSecond } from './blog.ts';
import { bind, bindOnDisk, withFiles } from './files.ts';
import { claim, claimOn, ebs, pod, reservedFor, tagsOf, volume } from './objects.ts';
import { tryEach } from './trial.ts';

const FILES = { tags: tagsOf('files') };
const nothing = () => undefined;
const ownDisk = (blog: Blog) => blog.makeDisk('own', FILES);
const creating = (milliseconds: number) => (blog: Blog) =>
  blog.place.control.call('volume.creating', { id: blog.id('own'), milliseconds });

/** The controllers of the cluster cannot write the status of these objects. */
const stall = (blog: Blog, resource: string) =>
  blog.place.fault({ client: '', resource, subresource: 'status' }, { status: { code: 500 } });

const endFaults = (blog: Blog) => blog.place.control.call('faults.clear');

const tag = (blog: Blog, Key: string, Value: string) =>
  blog.ec2.send(new CreateTagsCommand({ Resources: [blog.id('own')], Tags: [{ Key, Value }] }));

const CACHE = '{kind: Cache, metadata: {name: cache, namespace: default}, spec: {size: 2}}';
const CLAIMS = { group: '', version: 'v1', resource: 'persistentvolumeclaims' };
const CACHES = { group: 'caches.example.com', version: 'v1', resource: 'caches' };

tryEach([
  {
    name: 'the disk is a clone',
    says: /a clone of vol-\w+ made at/,
    before: (blog) => blog.makeDisk('own'),
    async cause(blog) {
      await blog.cloneDisk('clone', 'own');
      await bindOnDisk(blog, 'clone');
    },
    mend: 'choose',
  },
  {
    name: 'the disk is still being made',
    says: /of claim blog\/files is in state creating/,
    before: withFiles,
    cause: creating(3_600_000),
    mend: creating(0),
  },
  {
    name: 'a disk lacks the tag that EKS Auto Mode needs',
    says: /lacks the tag of this cluster, which EKS Auto Mode needs/,
    async before(blog) {
      await ownDisk(blog);
      await bind(blog, 'own', ebs(blog.id('own')).replace('ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'));
    },
    async cause(blog) {
      // the sandbox has no role that looks at the tag
      await blog.place.fault({ client: '', resource: 'volumeattachments', verb: 'create' }, { status: { code: 403 } });
      await blog.make(pod('reader', ['files']));
    },
    async mend(blog) {
      await tag(blog, 'eks:eks-cluster-name', 'sandbox');
      await endFaults(blog);
    },
  },
  {
    name: 'a claim says Bound, and its volume does not',
    says: /Claim blog\/files names own, which is not bound to it/,
    never: /on another volume/,
    before: withFiles,
    async cause(blog) {
      await stall(blog, 'persistentvolumeclaims');
      await blog.patch('PersistentVolume', 'own', '{spec: {claimRef: {uid: null}}}');
      await blog.untilSays('PersistentVolume', 'own', '"phase":"Available"');
    },
    async mend(blog) {
      const { uid = '' } = (await blog.api.get(CLAIMS, 'files', 'blog')).metadata;
      await blog.patch('PersistentVolume', 'own', `{spec: {claimRef: {uid: ${uid}}}}`);
      await blog.untilSays('PersistentVolume', 'own', '"phase":"Bound"');
      await endFaults(blog);
    },
  },
  {
    name: 'the file restores of Velero may not be listed',
    says: /drctl cannot tell whether Velero has restored files over old data/,
    before: (blog) => blog.define('PodVolumeRestore'),
    cause: (blog) => blog.place.fault({ resource: 'podvolumerestores' }, { status: { code: 403 } }),
    mend: endFaults,
  },
  {
    name: 'the file backups of Velero may not be listed',
    says: /drctl cannot tell whether a claim of blog is gone whose files Velero has/,
    before: (blog) => blog.define('PodVolumeBackup'),
    cause: (blog) => blog.place.fault({ resource: 'podvolumebackups' }, { status: { code: 403 } }),
    mend: endFaults,
  },
  {
    name: 'manifests cannot be read',
    says: /Whether all workloads are there cannot be told/,
    // files that are there when a run begins are kept with it
    steps: [
      '{id: render, uses: shell/run, with: {argv: [cp, -r, applied, later]}, gate: {confirm: true}}',
      '{id: more, uses: kube/apply, with: {path: later, namespace: blog}, gate: {confirm: true}}',
    ],
    cause: (blog) => rmSync(join(blog.home, 'later'), { recursive: true }),
    mend: 'accept',
  },
  {
    name: 'a claim of another namespace was deleted, as a question had warned',
    says: /Claim default\/cache-0 was deleted during this run/,
    async before(blog) {
      await blog.make(CACHE);
      const { uid = '' } = (await blog.api.get(CACHES, 'cache', 'default')).metadata;
      const owner = `{apiVersion: caches.example.com/v1, kind: Cache, name: cache, uid: ${uid}}`;
      await blog.make(claim('cache-0', 'storageClassName: gp3', `namespace: default, ownerReferences: [${owner}]`));
    },
    steps: [
      "{id: shrink, uses: kube/patch, with: {apiVersion: caches.example.com/v1, kind: Cache, namespace: default, name: cache, patch: {spec: {size: 1}}, expect: 'self.spec.size == 1'}, gate: {confirm: true}}",
    ],
    asks: true,
    cause: (blog) => blog.api.delete(CLAIMS, 'cache-0', 'default'),
    mend: 'accept',
  },
  {
    name: 'somebody has put the claim on its first volume, and it had a newer one long ago',
    says: /first may have old data: claim blog\/files also had the newer volume second/,
    async before(blog) {
      await blog.makeDisk('first');
      await blog.make(volume('first', ebs(blog.id('first'))));
      await nextSecond();
      await blog.makeDisk('second');
      await bindOnDisk(blog, 'second');
      await blog.remove('PersistentVolumeClaim', 'files');
      await blog.patch(
        'PersistentVolume',
        'second',
        "{status: {lastPhaseTransitionTime: '2020-01-01T00:00:00Z'}}",
        'status',
      );
    },
    async early(blog) {
      await blog.patch('PersistentVolume', 'first', `{spec: {${reservedFor('files')}}}`);
      await blog.make(claimOn('files', 'first'));
      await blog.volumeOf('files');
      await nextSecond();
    },
    cause: nothing,
    mend: 'choose',
  },
  {
    name: 'the disk was made as another volume than the manifests name',
    says: /which was made as pvc-second, and the manifests say that it was on pvc-first/,
    before: (blog) => blog.makeDisk('own'),
    async early(blog) {
      await bind(blog, 'pvc-second', ebs(blog.id('own')));
    },
    manifests: () => [claimOn('files', 'pvc-first', "creationTimestamp: '2020-01-01T00:00:00Z'")],
    cause: (blog) => tag(blog, 'kubernetes.io/created-for/pv/name', 'pvc-second'),
    mend: 'choose',
  },
  {
    name: 'the claim began empty shortly before the incident start, and an older disk has its tags',
    says: /began empty on pvc-.* and the older disk vol-\w+ has its tags too/,
    async before(blog) {
      await blog.makeDisk('own');
      await nextSecond();
      await blog.make(claim('files'), pod('reader', ['files']));
      await blog.volumeOf('files');
    },
    async cause(blog) {
      for (const [key, value] of Object.entries(FILES.tags)) await tag(blog, key, value);
    },
    mend: 'choose',
  },
]);
