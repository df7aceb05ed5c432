/*
 * Finds the Linux bridges that drop requests for the Pods of other nodes.
 *
 * With br_netfilter, kube-proxy's DNAT happens while a request is still a bridged frame. If the route to the chosen Pod uses the same
 * bridge, the kernel bridges the frame instead of routing it, and a bridge never sends a frame out of the port on which it came in.
 * A Pod network with an overlay is not affected, because its routes use a tunnel.
 */
import { formatAddress } from "#core/net/mod.ts";
import type { FoundRouting } from "./stray_replies.ts";

/** Returns the bridges with a route through another node. */
export function filteringBridges(
  routing: readonly FoundRouting[],
  interfaces: readonly { readonly name: string; readonly index: number; readonly isBridge?: true }[],
  nodeAddresses: readonly string[],
): string[] {
  const bridges = interfaces.filter(({ isBridge }) => isBridge);
  const routes = routing.flatMap(({ routes, filtersBridgedFrames }) => (filtersBridgedFrames ? routes : []));
  const leadsToPods = ({ destination, gateway, isOwn }: FoundRouting["routes"][number]): boolean =>
    !isOwn && destination.length > 0 && nodeAddresses.includes(formatAddress(gateway));
  return bridges
    .filter(({ index }) => routes.some((route) => route.index === index && leadsToPods(route)))
    .map(({ name }) => name);
}
