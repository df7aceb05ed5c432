import { helmValuesOf, isOfHelmValues } from "#core/config/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";

/** The source of an object outside the cluster, which would undo a change made here. */
export interface Owner {
  by: "Argo CD" | "Flux" | "Helm";
  /** The name of the Application, Kustomization, HelmRelease or Helm release. */
  name: string;
  /** The values that can define an object of our chart. The last one takes every field, and overrides the others. */
  helmValues?: string[];
}

type Metadata = Partial<Pick<ServiceView, "name" | "labels" | "annotations">>;
type Owned = { kind?: string; metadata: Metadata };

/** What writes a Service: a Gateway, another controlling object, or a tool. */
export function ownerOfService(view: ServiceView): { by: string; name: string } | undefined {
  const { labels, namespace, controlledBy } = view;
  // Envoy Gateway keeps its Services in its own namespace, where a Gateway cannot own them.
  const gateway =
    labels["gateway.envoyproxy.io/owning-gateway-name"] ?? labels["gateway.networking.k8s.io/gateway-name"];
  const home = labels["gateway.envoyproxy.io/owning-gateway-namespace"] ?? namespace;
  if (gateway) return { by: "Gateway", name: `${home}/${gateway}` };
  if (controlledBy) return { by: controlledBy.kind, name: controlledBy.name };
  // Many plain manifests have this label, so on a Service it is no sign of Argo CD.
  const { "app.kubernetes.io/instance": _, ...others } = labels;
  return ownerOf({ metadata: { labels: others, annotations: view.annotations } });
}

/**
 * The tool that wrote the object and will write it again:
 * - Argo CD tracks by annotation (`application:group/Kind:namespace/name`), or by a label of its own;
 * - Flux labels what a Kustomization or a HelmRelease applies;
 * - Helm names the release by annotation. Its label `managed-by` alone is also set by hand;
 * - Argo CD before 3.0 tracks by the label `app.kubernetes.io/instance`, which counts if no other tool is named. A
 *   chart that it renders says `managed-by: Helm`, but is no release.
 */
export function ownerOf(object: Owned): Owner | undefined {
  const { annotations = {}, labels = {} } = object.metadata;
  const [application = ""] = (annotations["argocd.argoproj.io/tracking-id"] ?? "").split(":");
  const { "app.kubernetes.io/managed-by": tool = "Helm", "app.kubernetes.io/instance": instance } = labels;
  const found: [Owner["by"], string | undefined][] = [
    ["Argo CD", application || labels["argocd.argoproj.io/instance"]],
    ["Flux", labels["kustomize.toolkit.fluxcd.io/name"] ?? labels["helm.toolkit.fluxcd.io/name"]],
    ["Helm", annotations["meta.helm.sh/release-name"]],
    ["Argo CD", /^(helm|argo)/i.test(tool) ? instance : undefined],
  ];
  const first = found.find(([, name]) => name);
  // Another chart's objects have values that we do not know.
  const helmValues = isOfHelmValues(object) && helmValuesOf(object);
  return first && { by: first[0], name: first[1] ?? "", ...(helmValues && { helmValues }) };
}
