/*
 * Finds the interfaces whose requests from other networks would not be answered through the same interface. The delivery check
 * cannot see that, because its packets come from the nodes' own subnet.
 *
 * The kernel is asked for its route to a remote address. If that route uses another interface, the admin may still have taken care
 * of the clients, with routes to their networks or with a routing table of their own. Such an interface is left out.
 *
 * One common attempt does not count: a rule such as `from 10.20.0.0/24 lookup 100` for the interface's own subnet. With netfilter's
 * NAT, a reply is routed while it still has the Pod's address, so the rule does not match. IPVS and Cilium restore the Service's
 * address first.
 */
import type { StrayReplies } from "#core/cluster/mod.ts";
import type { NodeNetwork } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { mainTable } from "#core/kernel/mod.ts";
import {
  type Family,
  familyBits,
  formatAddress,
  type IpAddress,
  isLinkLocalPrefix,
  type Prefix,
  parseAddresses,
  parsePrefix,
  prefixContains,
} from "#core/net/mod.ts";

/**
 * These addresses stand for a client in another network, and get no packet. They are the anycast addresses of AMT (RFC 7450), which
 * no site uses for itself. Unlike the ranges for documentation, they have no blackhole route on a node that filters bogons.
 */
export const remoteAddresses: readonly IpAddress[] = parseAddresses(["192.52.193.1", "2001:3::1"]);
/** The interfaces of the service proxies that route a reply by the Service's address. */
const reroutingProxies = ["kube-ipvs0", "cilium_host"];

/** How the kernel routes one IP family. Interfaces are named by their index. */
export interface FoundRouting {
  readonly family: Family;
  /** The interfaces of the route to a remote address. The list is empty if there is no such route. */
  readonly exits: readonly number[];
  /** The routes through gateways, once for each next hop. `isOwn` marks those that the speaker has installed. */
  readonly routes: readonly {
    readonly destination: Prefix;
    readonly table: number;
    readonly index: number;
    readonly gateway: IpAddress;
    readonly isOwn: boolean;
  }[];
  readonly rules: readonly { readonly table: number; readonly source: Prefix | undefined }[];
  /** br_netfilter is on for all Linux bridges. */
  readonly filtersBridgedFrames?: boolean;
}

/** The input of {@link strayReplies}. */
export interface ReplyFacts {
  readonly links: { readonly subnets: NodeNetwork["interfaces"]; readonly routing?: readonly FoundRouting[] };
  readonly interfaces: readonly {
    readonly name: string;
    readonly index: number;
    readonly isUsable: boolean;
  }[];
  readonly nodes: readonly {
    readonly internalIPs: readonly string[];
    readonly podCIDRs?: readonly string[];
  }[];
}

type Route = FoundRouting["routes"][number];

/** Returns one entry for each usable interface and IP family whose replies to other networks leave elsewhere, or have no route. */
export function strayReplies({ links, interfaces, nodes }: ReplyFacts): StrayReplies[] {
  const isRerouted = interfaces.some(({ name }) => reroutingProxies.includes(name));
  return (links.routing ?? []).flatMap(({ family, exits, routes, rules }) => {
    const subnetsOf = (name: string): Prefix[] =>
      links.subnets
        .flatMap((each) => (each.name === name ? each.connected : []))
        .filter((subnet) => subnet.address.family === family && !isLinkLocalPrefix(subnet));
    const exitNames = interfaces.flatMap(({ name, index }) => (exits.includes(index) ? name : []));
    // The list of interfaces may lag behind the routes.
    if (exitNames.length === 0 && exits.length > 0) return [];
    const exitSubnets = exitNames.flatMap(subnetsOf);
    return interfaces.flatMap(({ name, index, isUsable }): StrayReplies | [] => {
      const subnets = isUsable ? subnetsOf(name) : [];
      // A second interface in the same subnet reaches the same router.
      const isExit = subnets.some((subnet) => exitSubnets.some((other) => isEqual(other, subnet)));
      if (subnets.length === 0 || isExit) return [];
      const throughRouters = withoutPodRoutes(
        routes.filter((route) => route.index === index),
        nodes,
      );
      const neverMatches = ({ source }: FoundRouting["rules"][number]): boolean =>
        !isRerouted && source !== undefined && subnets.some((subnet) => isWithin(source, subnet));
      const carriesReplies = ({ destination: { length }, table, isOwn }: Route): boolean => {
        // The lookup has passed over a default route in the main table, and DHCP adds routes to single servers.
        if (table === mainTable) return length > 0 && length < familyBits(family);
        // The table of a VRF has no rule of its own.
        const selecting = rules.filter((rule) => rule.table === table);
        return !isOwn && (selecting.length === 0 || !selecting.every(neverMatches));
      };
      if (throughRouters.some(carriesReplies)) return [];
      return {
        family,
        interface: name,
        leaveBy: exitNames[0],
        hasRouter: throughRouters.length > 0 || undefined,
      };
    });
  });
}

/** Many Pod networks route each node's Pods through that node, which is no router for clients. */
function withoutPodRoutes(routes: readonly Route[], nodes: ReplyFacts["nodes"]): readonly Route[] {
  if (routes.length === 0) return routes;
  const addresses = new Set(nodes.flatMap(({ internalIPs }) => internalIPs));
  const podNetworks = nodes.flatMap(({ podCIDRs = [] }) =>
    podCIDRs.flatMap((text) => parsePrefix(text) ?? []),
  );
  return routes.filter(
    ({ gateway, destination }) =>
      !addresses.has(formatAddress(gateway)) &&
      !podNetworks.some((network) => isWithin(destination, network)),
  );
}

function isWithin(inner: Prefix, outer: Prefix): boolean {
  return inner.length >= outer.length && prefixContains(outer, inner.address);
}
