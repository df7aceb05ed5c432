/** Says what stops working when the controller or a speaker lacks an RBAC permission. */
import { addressRecord } from "#core/ipam/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import type { MissingRight } from "./shapes/mod.ts";

export type ComponentName = "controller" | "speaker";
export type Right = Pick<MissingRight, "verb" | "resource" | "name">;

/** The plural names of the configuration's resources other than IPAddressPools. */
export const otherConfigResources: readonly string[] = [
  "l2advertisements",
  "bgpadvertisements",
  "bgppeers",
  "bfdprofiles",
  "communities",
];

/** The effect of a missing right, and its severity. */
interface Effect {
  readonly why: Extract<ReasonCode, `right.${string}`>;
  readonly severity: "critical" | "warning" | "info";
}

/** In `verbs`, "read" stands for get, list and watch, and "write" for every other verb. */
type Row = readonly [
  part: ComponentName | "any",
  verbs: "read" | "write" | "any" | "get",
  resources: string,
  effect: Effect,
];

const critical = (why: Effect["why"]): Effect => ({ why, severity: "critical" });
const warning = (why: Effect["why"]): Effect => ({ why, severity: "warning" });

/**
 * The purpose of each rule in k8s/manifests/base/rbac.yaml. The first match counts. Each `right.…` code stands for a
 * message in core/reason that tells users what stops working.
 */
const rows: readonly Row[] = [
  ["controller", "read", "services", critical("right.controller-services")],
  ["controller", "any", "services/status", critical("right.service-status")],
  // Pools can select namespaces by label.
  ["controller", "read", "namespaces", warning("right.namespaces")],
  ["controller", "read", "nodes", warning("right.controller-nodes")],
  ["controller", "read", "endpointslices", warning("right.controller-endpoints")],
  // The controller writes the endpoints of Services with `metallb.io/endpoints-from`.
  ["controller", "write", "endpointslices", warning("right.api-endpoints")],
  // The controller finds the speakers by their Pods.
  ["controller", "read", "pods", warning("right.controller-pods")],
  // The controller sets the Pods of a dead node NotReady.
  ["controller", "any", "pods/status", warning("right.mark-pods")],
  ["controller", "read", "events", warning("right.read-events")],
  // Secrets hold the webhooks' certificate and the speakers' shared key.
  ["controller", "any", "secrets", warning("right.controller-secrets")],
  ["any", "read", "configmaps", warning("right.safe-mode")],
  ["any", "any", "leases", critical("right.leases")],
  ["any", "write", "events", warning("right.write-events")],
  // Token reviews authenticate logins to the console, and requests for a speaker's state.
  ["controller", "any", "tokenreviews", warning("right.controller-token-reviews")],
  ["speaker", "any", "tokenreviews", warning("right.speaker-token-reviews")],
  // Access reviews authorize requests for metrics over HTTPS.
  ["any", "any", "subjectaccessreviews", warning("right.access-reviews")],
  // The API server learns the webhooks' certificate from this object, and from the CRD of BGPPeers.
  ["any", "any", "validatingwebhookconfigurations", warning("right.webhooks")],
  // The CRD shows whether the pools were deleted on purpose, or have vanished with their CRD.
  ["controller", "get", "customresourcedefinitions", warning("right.pool-definition")],
  ["any", "any", "customresourcedefinitions", warning("right.webhooks")],
  // Reservations of addresses are stored on the pool.
  ["controller", "write", "ipaddresspools", warning("right.pool-reservations")],
  ["controller", "any", "ipaddresspools/status", warning("right.pool-status")],
  // A rejected change is recorded on its object.
  ...otherConfigResources.map(
    (kind): Row => ["controller", "write", kind, warning("right.rejected-changes")],
  ),
  ["any", "read", "ipaddresspools", critical("right.pools")],
  ["speaker", "read", "services", critical("right.speaker-services")],
  ["speaker", "read", "endpointslices", critical("right.speaker-endpoints")],
  ["speaker", "read", "nodes", critical("right.speaker-nodes")],
  // A speaker finds the other speakers by their Pods.
  ["speaker", "read", "pods", critical("right.speaker-pods")],
  // Secrets hold the passwords of BGPPeers.
  ["speaker", "any", "secrets", warning("right.passwords")],
  ["any", "read", "l2advertisements", critical("right.l2-advertisements")],
  ["any", "read", "bgpadvertisements", critical("right.bgp-advertisements")],
  ["any", "read", "bgppeers", critical("right.peers")],
  ["any", "read", "bfdprofiles", warning("right.bfd-profiles")],
  ["any", "read", "communities", warning("right.communities")],
  ["any", "any", "configurationstates", warning("right.configuration-states")],
  ["any", "any", "configurationstates/status", warning("right.configuration-states")],
  ["any", "any", "servicel2statuses", warning("right.l2-statuses")],
  ["any", "any", "servicel2statuses/status", warning("right.l2-statuses")],
  ["any", "any", "servicebgpstatuses", warning("right.bgp-statuses")],
  ["any", "any", "servicebgpstatuses/status", warning("right.bgp-statuses")],
  ["any", "any", "bgpsessionstates", warning("right.bgp-statuses")],
  ["any", "any", "bgpsessionstates/status", warning("right.bgp-statuses")],
];

const reads: ReadonlySet<string> = new Set(["get", "list", "watch"]);

/** Whether this refusal keeps a component from seeing the ConfigMap of safe mode. */
export function hidesSafeMode({ resource, name }: Right): boolean {
  return resource === "configmaps" && name !== addressRecord.configMap;
}

/** What it means for users that the API server refuses this verb on this resource, and how severe that is. */
export function effectOfMissingRight(part: ComponentName, { verb, resource, name }: Right): Effect {
  // An upgrade that changes only the image leaves the old roles in place, and must not make scripts fail.
  if (name === addressRecord.configMap) return { why: "right.address-record", severity: "info" };
  const kind = reads.has(verb) ? "read" : "write";
  const found = rows.find(
    ([of, verbs, plural]) =>
      (of === "any" || of === part) &&
      (verbs === "any" || verbs === kind || verbs === verb) &&
      plural === resource,
  );
  return found?.[3] ?? warning("right.other");
}
