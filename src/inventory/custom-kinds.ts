import { groupOf } from '../model/object-ref.ts';

/** Groups and kinds whose controllers are known here: the other rules say what they do. The group of COSI is left out: its drivers delete buckets. */
export const KNOWN =
  /^(?!objectstorage\.)(?:.*\.)?k8s\.io$|^velero\.io$|^keda\.sh$|^(?:source|kustomize|helm|notification|image)\.toolkit\.fluxcd\.io$/;
const ARGOCD = new Set(['Application', 'ApplicationSet', 'AppProject']);

/** Groups whose controllers have nothing to do with volumes: certificates, metrics, secrets, networks, nodes and policies. */
export const HARMLESS =
  /(?:^|\.)(?:cert-manager\.io|monitoring\.coreos\.com|datadoghq\.com|grafana\.com|opentelemetry\.io|external-secrets\.io|bitnami\.com|istio\.io|linkerd\.io|traefik\.io|traefik\.containo\.us|nginx\.org|projectcontour\.io|konghq\.com|cilium\.io|projectcalico\.org|metallb\.io|elbv2\.k8s\.aws|karpenter\.sh|karpenter\.k8s\.aws|kyverno\.io)$/;

/** Kinds that are orders: what they are made for may delete or write over what is there. */
export const ORDERS =
  /(?:Restore|Recovery|Replication(?:Source|Destination)|Import|Clone|Migration|Request|Operation|Action|Cleanup)$/;

export function isCustom(apiVersion: string, kind: string): boolean {
  const group = groupOf(apiVersion);
  return group.includes('.') && !KNOWN.test(group) && !(group === 'argoproj.io' && ARGOCD.has(kind));
}

/** What an operator makes volumes for, as far as anybody can tell. */
export function isOfDatabase(apiVersion: string, kind: string): boolean {
  // other kinds of VictoriaMetrics store its data
  const isSetting = groupOf(apiVersion) === 'operator.victoriametrics.com' && /(?:Rule|Scrape|Probe)$/.test(kind);
  return isCustom(apiVersion, kind) && !HARMLESS.test(groupOf(apiVersion)) && !ORDERS.test(kind) && !isSetting;
}
