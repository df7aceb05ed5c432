import type { Host } from "../os/lan.ts";
import type { Fail } from "../os/scheduler.ts";
import type { Route } from "../world/bgp_messages.ts";
import { clusterAsn } from "../world/changes.ts";
import type { Router } from "../world/router.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";
import { difference } from "./difference.ts";

const keepaliveLateMaxMs = 250;
/** RFC 8326. */
const gracefulShutdown = "65535:0";

/** Sessions end, and KEEPALIVEs are late, only because of the network, a process or a BGPPeer. */
export function watchSessions({ routers, disturbances, scheduler }: World): void {
  for (const router of routers) {
    router.onReset = (node, why) => {
      const text = `the session of ${node.name} with the ${router.host.name} router ended: ${why}`;
      scheduler.trace("router", text);
      if (disturbances.isCalm(["sessions", "peers"])) scheduler.fail("no-reset", text);
    };
  }
  setInterval(() => {
    if (!disturbances.isCalm(["sessions"])) return;
    for (const [node, { heardAtMs, holdMs }] of routers.flatMap(({ sessions }) => [...sessions]))
      if (scheduler.nowMs - heardAtMs > holdMs / 3 + keepaliveLateMaxMs)
        scheduler.fail("on-time", `a KEEPALIVE of ${node.name} is over ${keepaliveLateMaxMs} ms late`);
  }, 500);
}

/** The routers hold the sessions and routes that docs/bgp.md describes, and no others. */
export function checkRoutes(world: World, addresses: Addresses, fail: Fail): void {
  const { routers, nodes, operator } = world;
  for (const router of routers) {
    const peer = operator.wanted.peer.get(router.host.name);
    for (const node of nodes) {
      const isWanted = peer !== undefined && operator.selects(peer.zone, node.name);
      // Without a session, routes of a graceful restart stay until the router's own timer ends.
      const wrong = difference(
        router.sessions.has(node) ? ["a session", ...router.routesFrom(node).map(describe)] : [],
        isWanted ? ["a session", ...wantedRoutes(world, addresses, router, node).map(describe)] : [],
      );
      if (wrong) fail("routes", `from ${node.name}, the ${router.host.name} router ${wrong}`);
    }
  }
}

function wantedRoutes(
  { operator }: World,
  addresses: Addresses,
  router: Router,
  node: Host,
): Omit<Route, "asPath">[] {
  const { isDrained } = operator.wanted.node.get(node.name) ?? {};
  return addresses.all().flatMap((address) => {
    const advertisementOf = ({ name }: Host) =>
      operator.wanted.bgp
        .values()
        .find((each) =>
          addresses.holdersOf(address).some((service) => operator.allows(each, name, service, address)),
        );
    const advertisement = advertisementOf(node);
    const isReplacement = (other: Host) =>
      !operator.wanted.node.get(other.name).isDrained && advertisementOf(other);
    if (!advertisement || (isDrained && router.sessions.keys().some(isReplacement))) return [];
    const { community, localPref = 100 } = advertisement;
    const [length, nextHop] = address.includes(":") ? [128, node.ipv6] : [32, node.address];
    const preference = isDrained ? 0 : localPref;
    return {
      ...{ prefix: `${address}/${length}`, nextHop },
      localPref: router.asn === clusterAsn ? preference : undefined,
      communities: [...(community ? [community] : []), ...(isDrained ? [gracefulShutdown] : [])],
    };
  });
}

function describe({ prefix, nextHop, localPref, communities }: Omit<Route, "asPath">): string {
  return [
    prefix,
    "via",
    nextHop,
    ...(localPref === undefined ? [] : ["pref", localPref]),
    ...communities.toSorted(),
  ].join(" ");
}
