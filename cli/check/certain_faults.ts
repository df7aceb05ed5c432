/** Decides whether files prove that a Service gets no address. The cluster may have pools, leases, prefixes and namespaces that they lack. */
import type { Config } from "#core/config/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import { isDnsSubdomain } from "#core/schema/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";

export interface Files {
  readonly config: Config;
  /** Names of the IPAddressPools, also of rejected ones. */
  readonly pools: readonly string[];
  /** The valid Services of type LoadBalancer. The first counts as the oldest. */
  readonly services: readonly KubeObject[];
  readonly namespaces: readonly KubeObject[];
}

/** No pool can help with these requests. */
const wrongRequests: ReadonlySet<string> = new Set<ReasonCode>([
  "address.malformed",
  "address.invisible-character",
  "address.look-alike",
  "address.family",
  "address.same-family",
  "address.too-many",
  "address.two-requests",
]);
/** These reasons depend on the name or the labels of the namespace. */
const byNamespace: ReadonlySet<string> = new Set<ReasonCode>([
  "pool.namespace-not-allowed",
  "pool.quota",
  "address.reserved",
]);

export function isCertainlyPending(
  { pending: why, trace }: Decision,
  manifest: KubeObject,
  files: Files,
): boolean {
  if (!why) return false;
  if (wrongRequests.has(why.code)) return true;
  if (why.code === "pool.unknown") return files.pools.length > 0 || !isDnsSubdomain(String(why.params.pool));
  const dependsOnNamespace = [why, ...trace.map((step) => step.why)].some(({ code }) =>
    byNamespace.has(code),
  );
  return areAddressesKnown(files) && (!dependsOnNamespace || isNamespaceKnown(manifest, files));
}

/** The files have pools, none of them is rejected, and none gets its addresses from the network. */
function areAddressesKnown({ config, pools }: Files): boolean {
  const areFixed = config.pools.every(({ dhcp, prefix }) => !dhcp && !prefix);
  return pools.length > 0 && pools.length === config.pools.length && areFixed;
}

function isNamespaceKnown({ metadata }: KubeObject, { config, namespaces }: Files): boolean {
  // Kustomize and Helm add the namespace later.
  if (!metadata.namespace) return false;
  const needsLabels = config.pools.some(
    ({ serviceAllocation }) => serviceAllocation?.namespaceSelectors.length,
  );
  return !needsLabels || namespaces.some((each) => each.metadata?.name === metadata.namespace);
}
