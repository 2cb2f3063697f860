import { ebsRestore } from '../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../src/actions/pv/rebuild.ts';
import { textAt } from '../../src/inventory/fields.ts';
import { guardLabel, type Override, type Planned } from '../../src/model/action.ts';
import type { Change } from '../../src/model/change.ts';
import { isDrctlError } from '../../src/model/errors.ts';
import type { Finding } from '../../src/model/proof.ts';
import type { OwnCluster } from '../../src/model/target.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { volumesBefore } from '../../src/proof/volumes-before.ts';
import { changesIn, planIn } from '../actions/planning.ts';
import { make } from '../consequences/objects.ts';
import { claimObject, namespaceObject, nodeObject, pvObject } from '../inventory/objects.ts';
import { type Still, stillWorld } from '../inventory/still-world.ts';
import type { Account, Tags } from './account.ts';

export const CLAIM = 'shop/data';

const STEPS = [ebsRestore, pvRebuild, pvRebind];
const CLASS = make('storage.k8s.io/v1 StorageClass gp3');
const MANIFEST = make(`v1 PersistentVolumeClaim ${CLAIM}`, {
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', resources: { requests: { storage: '10Gi' } } },
});

/** Without a cloud, only a pod shows that a disk is there. */
const POD = make('v1 Pod shop/db', {
  spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});

export interface Setting {
  /** All PersistentVolumes go with the cluster. */
  readonly isLost: boolean;
  /** The order of the files of the dumps. */
  readonly isNewestFirst?: boolean;
}

/** The three steps by which both `cluster-lost` and `namespace-deleted` put a claim on a disk, and the last look. */
export class Recovery {
  /** What `--choose` says. */
  chosen: string | undefined;
  readonly #account: Account;
  readonly #impactAt: string;
  readonly #began: string;
  readonly #isNewestFirst: boolean;
  readonly #cluster: OwnCluster;
  readonly #before: ReturnType<typeof volumesBefore>;
  /** PersistentVolumes that this run has made or bound, by name. */
  readonly #written = new Map<string, KubeObject>();
  readonly #overrides: Override[] = [];
  #claim: KubeObject | undefined;

  constructor(account: Account, impactAt: string, { isLost, isNewestFirst = false }: Setting) {
    this.#isNewestFirst = isNewestFirst;
    [this.#claim] = account.claims();
    this.#account = account;
    this.#impactAt = impactAt;
    this.#began = account.now;
    const eksArn = `arn:aws:eks:eu-west-1:1:cluster/${isLost ? 'new' : 'prod'}`;
    this.#cluster = { uid: 'uid', servers: [], hasArgocd: false, eksArn, ...(isLost && { lost: ['prod'] }) };
    this.#before = volumesBefore(stillWorld(this.#still()), impactAt);
  }

  /** The disk that the claim is on. */
  get disk(): string | undefined {
    const pv = this.#volumes().find(({ metadata }) => metadata.name === textAt(this.#claim, 'spec', 'volumeName'));
    return textAt(pv, 'spec', 'csi', 'volumeHandle');
  }

  /** A person says yes to every Change. The answer is what each step has planned, up to the first that is blocked. */
  async run(): Promise<Planned[]> {
    const said: Planned[] = [];
    for (const step of STEPS) {
      const input = { namespace: 'shop', manifests: 'm', ...(step === pvRebind && { newClaims: 'replace' }) };
      const told = { impactAt: this.#impactAt, cluster: this.#cluster, choices: this.#choices() };
      const planned = await planIn(step, input, this.#still(), { ...told, overrides: this.#overrides }).catch(
        asBlocked,
      );
      said.push(planned);
      if (planned.effect === 'blocked') break;
      if (planned.effect === 'changes') for (const change of changesIn(planned)) this.#perform(change);
    }
    return said;
  }

  /** A person knows better, but gives no claim up. The answer is whether there was something to override. */
  override(planned: Planned | undefined): boolean {
    const guards = planned?.effect === 'blocked' ? (planned.guards ?? []) : [];
    const passed = guards.filter(({ overridable, name }) => overridable && name !== 'no-volume');
    this.#overrides.push(...passed.map((one) => ({ guard: guardLabel(one), evidence: one.evidence })));
    return passed.length > 0;
  }

  async lastLook(): Promise<readonly Finding[]> {
    const choices = this.#choices();
    const recovered = {
      places: [{ endpoint: 'cluster', namespace: 'shop' }] as const,
      manifests: ['/runbooks/m'],
      since: this.#impactAt,
      began: this.#began,
      cluster: this.#cluster,
      choices,
      chosen: Object.keys(choices),
      before: (await this.#before) ?? [],
    };
    const still = this.#still();
    return prove(recovered, stillWorld({ ...still, objects: [...(still.objects ?? []), POD] }));
  }

  #choices(): Record<string, string> {
    return this.chosen === undefined ? {} : { [CLAIM]: this.chosen };
  }

  #perform({ object: { kind }, after, body }: Change): void {
    const { now } = this.#account;
    if (kind === 'Volume') this.#account.makeDisk(body['tags'] as Tags, textAt(body, 'snapshotId'));
    if (textAt(after, 'kind') === 'PersistentVolume') {
      const { metadata, ...rest } = after as unknown as KubeObject;
      const made = { ...metadata, uid: `uid-of-${metadata.name}`, creationTimestamp: now };
      this.#written.set(metadata.name, { ...rest, metadata: made, status: { phase: 'Available' } });
    }
    if (textAt(after, 'kind') !== 'PersistentVolumeClaim') return;
    const name = textAt(after, 'spec', 'volumeName') ?? '';
    const pv = this.#volumes().find(({ metadata }) => metadata.name === name);
    if (!pv) throw new Error(`the claim names ${name}, which is not there`);
    const handle = textAt(pv, 'spec', 'csi', 'volumeHandle') ?? '';
    const bound = pvObject({
      name,
      driver: this.#account.driver,
      handle,
      claim: CLAIM,
      uid: 'new-uid',
      phase: 'Bound',
      phaseSince: now,
    });
    this.#written.set(name, { ...bound, metadata: pv.metadata });
    this.#claim = claimObject({ name: MANIFEST.metadata.name, volumeName: name, createdAt: now });
  }

  #volumes(): KubeObject[] {
    const earlier = this.#account.objects().filter(({ metadata }) => !this.#written.has(metadata.name));
    return [...earlier, ...this.#written.values()];
  }

  #still(): Still {
    const { disks, snapshots, dumps, dumpedOn, now, noCloud, driver } = this.#account;
    const claim = { ...MANIFEST, spec: { ...(MANIFEST['spec'] as object), volumeName: dumpedOn } };
    const files = [{ at: 'git', objects: [claim] }, ...(this.#isNewestFirst ? dumps.toReversed() : dumps)].map(
      ({ at, objects }, index) => ({
        path: `/runbooks/m/${index}-${at}.yaml`,
        text: objects.map((one) => JSON.stringify(one)).join('\n---\n'),
      }),
    );
    return {
      objects: [
        nodeObject(),
        namespaceObject(),
        { ...CLASS, provisioner: driver },
        ...this.#volumes(),
        ...(this.#claim ? [this.#claim] : []),
      ],
      volumes: [...disks.values()],
      snapshots: [...snapshots.values()],
      files,
      now,
      noCloud,
    };
  }
}

function asBlocked(error: unknown): Planned {
  if (!isDrctlError(error)) throw error;
  return { effect: 'blocked', because: error.message, next: error.nextSteps };
}
