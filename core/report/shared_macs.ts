import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { addressOfText, parsePrefix, prefixContains } from "#core/net/mod.ts";
import { subnetsOf } from "./nodes.ts";

/**
 * MACs that several nodes have on one link, each with these nodes. A link is a subnet with a pool or an InternalIP. Equal
 * MACs are normal elsewhere: on other links, and on the bridges and tunnels that every node has for itself.
 */
export function sharedMacs(state: ClusterState): Map<string, string[]> {
  const all = state.speakers.announcers
    .states()
    .flatMap(({ node, interfaces = [], facts }) =>
      interfaces.flatMap(({ name, mac, isUsable }) => (isUsable ? { node, name, mac, facts } : [])),
    );
  const found = new Map<string, string[]>();
  for (const [mac, same] of Map.groupBy(all, ({ mac }) => mac)) {
    const links = (same.length > 1 ? same : []).flatMap(({ node, name, facts }) =>
      (facts?.interfaces.find((each) => each.name === name)?.connected ?? [])
        .filter((subnet) => isLink(state, node, subnet))
        .map((subnet) => ({ node, subnet })),
    );
    for (const sharers of Map.groupBy(links, ({ subnet }) => subnet).values()) {
      const nodes = [...new Set(sharers.map(({ node }) => node))];
      if (nodes.length > 1) found.set(mac, nodes.sort(compareNames));
    }
  }
  return found;
}

function isLink(state: ClusterState, node: string, subnet: string): boolean {
  const prefix = parsePrefix(subnet);
  const own = (state.nodes.get(node)?.internalIPs ?? []).map(addressOfText);
  return (
    own.some((address) => prefix && prefixContains(prefix, address)) ||
    subnetsOf(state).some((each) => each.prefix === subnet)
  );
}
