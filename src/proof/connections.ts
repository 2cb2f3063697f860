import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { missingAmong, type Need } from '../inventory/needs.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import { isJsonObject } from '../model/json.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeReader } from '../ports/read-world.ts';
import type { FromManifests } from './manifests.ts';
import { refusedFinding } from './refused.ts';
import { hasClaim, isMadeBy, isNamedAfter, type Pod, type Workload } from './workloads.ts';

/** What is in one namespace. */
export interface Running {
  readonly namespace: string;
  readonly workloads: readonly Workload[];
  readonly pods: readonly Pod[];
  readonly claims: readonly string[];
}

/** Ready pods prove little if they lack their settings, get no traffic, or do not mount their data. */
export async function connectionFindings(running: Running, said: FromManifests, kube: KubeReader): Promise<Finding[]> {
  const { namespace, workloads } = running;
  const services = said.services.filter((one) => (one.namespace ?? namespace) === namespace).map(({ name }) => name);
  const needs = [
    ...said.laterNeedsIn(namespace),
    // a pod that does not start says itself what it lacks
    ...workloads.flatMap((one) => (one.ready > 0 ? one.needs : [])),
    ...services.map((name): Need => ({ kind: 'Service', namespace, name, by: 'a manifest' })),
  ];
  const { missing, unread } = await missingAmong(needs, kube);
  return [
    ...missing.map(missingNeed),
    ...(services.length > 0 ? await servicesWithoutPods(services, running, kube) : []),
    ...unusedClaims(running, said),
    ...unmountedClaims(running),
    ...unread.map(unreadNeed),
  ];
}

function missingNeed({ kind, namespace, name, by }: Need): Finding {
  const text = `${kind} ${namespace}/${name} is not there, and ${by} names it`;
  return { state: 'bad', text, look: `kubectl get ${kind.toLowerCase()} -n ${namespace}` };
}

/** The least rights do not read Secrets. A ready pod shows that one was there when it started. */
function unreadNeed({ kind, namespace, name, by }: Need): Finding {
  if (kind === 'Service') return { state: 'unseen', text: `You may not read Service ${namespace}/${name}` };
  return by.startsWith('CronJob ')
    ? { state: 'ok', text: `${by} needs ${kind} ${name}. You may not read it, so nobody has checked that it is there` }
    : { state: 'ok', text: `${by} has started with ${kind} ${name}, which you may not read` };
}

/** Labels that say which program a pod runs. Others, such as `role` or `version`, may change while it runs. */
const NAMING = /^(?:app|name|component|release|k8s-app|app\.kubernetes\.io\/(?:name|instance|component))$/;

/**
 * A Service for the leader, or for a preview, may select no pod for a while, and is only named. It is in doubt if nothing has the labels that name
 * its program, or if each Service asks for a label of which each pod and workload of that program has another value.
 */
async function servicesWithoutPods(
  names: readonly string[],
  { namespace, workloads, pods }: Running,
  kube: KubeReader,
): Promise<Finding[]> {
  const live = await unlessForbidden(kube.list('v1', 'Service', { namespace }), undefined);
  if (!live) return [refusedFinding(`the Services of ${namespace} select its pods`, 'Services', 'services')];
  const labelled = [...workloads, ...pods];
  const services = live.flatMap(({ metadata: { name }, spec }) => {
    const selector = fieldOf(spec, 'selector');
    const wanted = isJsonObject(selector) && names.includes(name) ? Object.entries(selector) : [];
    const ports = listAt(spec, 'ports').map((port) => textAt(port, 'targetPort'));
    // a headless Service gives the addresses of its pods, whatever their ports are
    const isHeadless = textAt(spec, 'clusterIP') === 'None';
    return wanted.length === 0 ? [] : { name, wanted, isHeadless, ports: isHeadless ? [] : ports };
  });
  const isCutOff = services.every(({ wanted }) => rulesOut(wanted, labelled));
  const leaving = live
    .filter(({ metadata }) => names.includes(metadata.name) && metadata.deletionTimestamp !== undefined)
    .map(({ metadata: { name } }): Finding => ({
      state: 'bad',
      text: `Service ${namespace}/${name} is being deleted`,
      look: `kubectl describe service -n ${namespace} ${name}`,
    }));
  const unserved = services.flatMap(({ name, wanted, ports }): Finding[] => {
    const look = `kubectl describe service -n ${namespace} ${name}`;
    const selected = pods.filter(({ labels }) => wanted.every(([key, value]) => fieldOf(labels, key) === value));
    const isOpen = (port: string | undefined): boolean =>
      port === undefined || selected.some((pod) => pod.ports.includes(port));
    if (selected.length > 0 && ports.length > 0 && !ports.some(isOpen)) {
      const text = `Service ${namespace}/${name} sends to port ${ports.join(' and ')}, and none of its pods has a port of that name`;
      return [{ state: 'unseen', text, look }];
    }
    const isMet = wanted.some(([key, value]) => labelled.some(({ labels }) => fieldOf(labels, key) === value));
    const naming = wanted.filter(([key]) => NAMING.test(key));
    const program = labelled.filter(({ labels }) => naming.every(([key, value]) => fieldOf(labels, key) === value));
    if (isMet && program.length > 0 && !isCutOff && !isOtherSlot(wanted, program, services))
      return selected.length > 0
        ? []
        : [{ state: 'ok', text: `Service ${namespace}/${name} is there, and selects no pod now` }];
    const text = `Service ${namespace}/${name} selects no pod, and no workload would make one. Is that right?`;
    return [{ state: 'unseen', text, look }];
  });
  return [...leaving, ...unserved];
}

type Selector = readonly (readonly [string, unknown])[];

/** The Service asks for `slot: green`, all of its program has `slot: blue`, and no other Service leads users there. */
function isOtherSlot(
  wanted: Selector,
  program: readonly { readonly labels: unknown }[],
  services: readonly { readonly wanted: Selector; readonly isHeadless: boolean }[],
): boolean {
  return rulesOut(wanted, program) && services.every((one) => one.isHeadless || rulesOut(one.wanted, program));
}

/** Each of these has another value for a label of the selector. A label that is missing may still come. */
function rulesOut(selector: Selector, all: readonly { readonly labels: unknown }[]): boolean {
  return all.every(({ labels }) => selector.some(([key, value]) => (fieldOf(labels, key) ?? value) !== value));
}

/** A chart that was rendered without the values of production often has an emptyDir in place of its claim. */
function unusedClaims({ namespace, workloads, pods, claims }: Running, said: FromManifests): Finding[] {
  const doubt = (text: string): Finding => ({ state: 'unseen', text, look: `kubectl describe pvc -n ${namespace}` });
  const ours = workloads.filter((one) => said.meant.some(({ name }) => name === one.name));
  const mounted = new Set(pods.flatMap((pod) => pod.claims));
  if (ours.length === 0 || claims.length === 0 || pods.length === 0) return [];
  if (mounted.size === 0 && !said.mountClaims)
    return [
      doubt(
        `No pod of ${namespace} mounts a claim, and no manifest asks for that. The application may run without its data`,
      ),
    ];
  const served = new Set(pods.flatMap((pod) => (pod.hasEnded || pod.owner?.startsWith('Job ') ? [] : pod.claims)));
  const idle = claims.filter(
    (claim) => !served.has(claim) && !workloads.some((one) => hasClaim(one, claim) || one.mounts.includes(claim)),
  );
  const unused = idle.filter((claim) => !mounted.has(claim) && !said.claimNames.has(claim));
  return ours.flatMap((one) => {
    const own = idle.length > 0 && one.ready > 0 ? pods.filter((pod) => isMadeBy(pod, one)) : undefined;
    if (!own) return [];
    // a backup job mounts the claim of the application, and also one for its copies
    const ofJobs = idle.find((claim) => !unused.includes(claim) && own.some((pod) => isDataOf(claim, pod, one)));
    if (ofJobs !== undefined)
      return [doubt(`${one.label} has an emptyDir, and no workload mounts ${ofJobs}. It may run without its data`)];
    const hasScratch = own.some((pod) => pod.scratch.length > 0);
    const named = unused.find((name) => isNamedAfter(name, one));
    if (own.some((pod) => pod.claims.length > 0)) {
      // it may keep its logs on a claim, and its data on none
      const left = unused.find((name) =>
        own.some((pod) => pod.scratch.some((dir) => isInPlaceOf(dir, pod.name, name))),
      );
      if (left !== undefined)
        return [doubt(`${one.label} has an emptyDir, and no pod mounts ${left}. It may run without its data`)];
      if (named === undefined) return [];
      return [doubt(`${one.label} mounts other claims, and no pod mounts ${named}. It may run without its data`)];
    }
    const claim = named ?? (hasScratch ? unused[0] : undefined);
    if (claim === undefined) return [];
    return [doubt(`${one.label} mounts no claim, and no pod mounts ${claim}. It may run without its data`)];
  });
}

/** What charts call the volume that has the data. */
const DATA = /(?:^|-)(?:data|datadir|storage|persistence)$/;

/** By names: an emptyDir of the pod stands where this claim should. */
function isDataOf(claim: string, pod: Pod, workload: Workload): boolean {
  const isOnly = pod.claims.length === 0 && isNamedAfter(claim, workload);
  return pod.scratch.some((dir) => isInPlaceOf(dir, pod.name, claim) || (isOnly && DATA.test(dir)));
}

/** The claim is named after that pod, as a StatefulSet does it, or after that volume, as most charts do. */
function isInPlaceOf(emptyDir: string, pod: string, claim: string): boolean {
  return claim.endsWith(`-${pod}`) || `-${claim}-`.includes(`-${emptyDir}-`);
}

/** A pod is given each claim that it names, also where no container gets a path to it. */
function unmountedClaims({ namespace, pods, claims }: Running): Finding[] {
  const mounted = new Set(pods.flatMap((pod) => pod.claims.filter((claim) => !pod.unmounted.includes(claim))));
  const there = new Set(claims);
  const [first, ...more] = pods.flatMap((pod) =>
    pod.unmounted
      .filter((claim) => pod.isReady && there.has(claim) && !mounted.has(claim))
      .map((claim) => ({ pod, claim })),
  );
  if (!first) return [];
  const others = more.length > 0 ? ` The same holds for ${more.length} more.` : '';
  const text = `Pod ${namespace}/${first.pod.name} has claim ${first.claim}, and no container mounts it while the pod runs.${others} It may run without its data`;
  return [{ state: 'unseen', text, look: `kubectl describe pod -n ${namespace} ${first.pod.name}` }];
}
