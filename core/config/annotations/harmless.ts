/**
 * The annotations whose values may be shown to other people. Tools such as kubectl, K3s and kapp keep a copy of the whole object in
 * an annotation, sometimes compressed. No pattern can find a password in such a copy, so every annotation that is not listed here
 * counts as secret.
 */
import {
  annotationsOfKind,
  configurationStateAnnotations,
  podAnnotations,
  speakerPodAnnotations,
} from "./table.ts";

const documented = [
  ...[...annotationsOfKind.values()].flat(),
  ...Object.values({ ...podAnnotations, ...speakerPodAnnotations, ...configurationStateAnnotations }),
];

const harmless: ReadonlySet<string> = new Set([
  ...documented.map(({ name }) => name),
  ...documented.flatMap(({ formerName }) => formerName ?? []),
  ...documented.flatMap(({ foreignNames = {} }) => Object.keys(foreignNames)),
  // Our records on Leases, status objects and the chart's objects.
  "chart.metallb.io/name",
  "metallb.io/announced-addresses",
  "metallb.io/holder-pod",
  "metallb.io/publish-error",
  "metallb.io/stands-in-for",
  // The tool that owns the object.
  "argocd.argoproj.io/sync-wave",
  "argocd.argoproj.io/tracking-id",
  "helm.sh/resource-policy",
  "meta.helm.sh/release-name",
  "meta.helm.sh/release-namespace",
  // Rollouts and traffic in Kubernetes.
  "deployment.kubernetes.io/revision",
  "deprecated.daemonset.template.generation",
  "endpoints.kubernetes.io/last-change-trigger-time",
  "kubectl.kubernetes.io/restartedAt",
  "service.beta.kubernetes.io/load-balancer-source-ranges",
  "service.kubernetes.io/topology-aware-hints",
  "service.kubernetes.io/topology-mode",
  // Monitoring.
  "prometheus.io/port",
  "prometheus.io/scrape",
]);

export function isHarmlessAnnotation(name: string): boolean {
  return harmless.has(name);
}
