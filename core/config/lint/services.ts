import { reason } from "#core/reason/mod.ts";
import type { ConfigFinding, LintFacts } from "./types.ts";

/**
 * For a Service with externalTrafficPolicy Local, MetalLB uses the selector as part of the sharing key, and an empty
 * selector equals the key of the policy Cluster. So such a Service may share where it should not. Kept for
 * compatibility.
 */
export function lintServices({ services = [] }: LintFacts): ConfigFinding[] {
  const suspects = services.filter(
    ({ externalTrafficPolicy, hasSelector }) => externalTrafficPolicy === "Local" && !hasSelector,
  );
  if (suspects.length === 0) return [];
  const clusterHolders = new Map<string, string>();
  for (const { service, externalTrafficPolicy, addresses } of services) {
    if (externalTrafficPolicy !== "Cluster") continue;
    for (const address of addresses) clusterHolders.set(address, service);
  }
  return suspects.flatMap(({ service, addresses }) => {
    const address = addresses.find((each) => clusterHolders.has(each));
    if (address === undefined) return [];
    const other = clusterHolders.get(address) ?? "";
    const why = reason("lint.local-without-selector", { address, other });
    return [{ severity: "warning", kind: "Service", name: service, path: "spec.selector", why }];
  });
}
