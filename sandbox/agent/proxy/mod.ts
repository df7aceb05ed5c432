/**
 * kube-proxy for one node, on nftables: the elements of each Service (`elements.ts`), as text for `nft`
 * (`ruleset.ts`), the health check ports (`health_checks.ts`), and the driver that keeps them up to date
 * (`proxy.ts`).
 *
 * Services are elements of a few maps and never chains of their own: a chain per Service took the kernel 20 to 30 s to
 * load for 10,000 Services, the same as elements takes 1 s, and one Service's change 15 ms at any size.
 *
 * ```ts
 * renderRuleset([service], [slice], { name: "node1", address: "192.168.1.11", podCidr: "10.244.1.0/24" });
 * ```
 */
export { ElementTable, serviceElements } from "./elements.ts";
export { startProxy } from "./proxy.ts";
export { renderChange, renderRuleset } from "./ruleset.ts";
export { type ProxyService, type ProxySlice, proxyNode } from "./views.ts";
