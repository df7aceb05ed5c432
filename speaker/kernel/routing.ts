import type { IpAddress } from "#core/net/mod.ts";
import { type FoundRouting, remoteAddresses } from "#core/traffic/mod.ts";
import { filtersBridgedFrames, listRoutes, listRules, routeTo, SystemError } from "#io/mod.ts";

/** Reads how the node routes packets to other networks. A family is left out if the kernel's answer is incomplete. */
export function readRouting(ownProtocol: number): FoundRouting[] {
  try {
    return remoteAddresses.flatMap((remote) => routingOf(remote, ownProtocol) ?? []);
  } catch (error) {
    // Only warnings depend on the result, while forwarding needs the other facts about the links.
    if (error instanceof SystemError) return [];
    throw error;
  }
}

function routingOf(remote: IpAddress, ownProtocol: number): FoundRouting | undefined {
  const { family } = remote;
  const chosen = routeTo(remote);
  const [all, rules] = [listRoutes(family), listRules(family)];
  // With `nexthop_compat_mode=0`, a route names only the ID of its next hop.
  if (!all || !rules || chosen?.nextHops.length === 0) return undefined;
  const routes = all.flatMap(({ destination, table, protocol, nextHops }) =>
    nextHops.flatMap(({ index, gateway }) =>
      gateway ? { destination, table, index, gateway, isOwn: protocol === ownProtocol } : [],
    ),
  );
  const exits = chosen?.nextHops.map(({ index }) => index) ?? [];
  return { family, exits, routes, rules, filtersBridgedFrames: filtersBridgedFrames(family) };
}
