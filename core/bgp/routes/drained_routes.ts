/*
 * Decides which routes a drained node withdraws.
 *
 * The community GRACEFUL_SHUTDOWN only asks a router to prefer other paths, and many routers ignore it. Withdrawing every route
 * would work with all routers, but would take a Service down if this node is a router's last way to it. The node therefore decides
 * for each route and each router. For example, node1 peers with routers A and B, and node2's session with B is down. A drained node1
 * withdraws its routes from A, and keeps them at B until node2's session is back.
 */
import {
  type AnnouncedService,
  type Cluster,
  isTerminatingOn,
  type NodeFacts,
  type RoutingSession,
} from "#core/cluster/mod.ts";
import { type Config, matchesAnySelector } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { announceBgp, type BgpAnnouncement, type BgpRoute, deliveryFault, goesTo } from "./service_routes.ts";

interface Drain extends Cluster {
  /** The drained node. */
  readonly node: NodeFacts;
  readonly service: AnnouncedService;
  readonly config: Config;
  /** If given, only these nodes have had their endpoints for long enough to announce the Service. */
  readonly successors?: ReadonlySet<string>;
}

/** Withdraws each of a drained node's routes from the routers that get the same prefix from another node. */
export function withoutReplacedRoutes(offered: BgpAnnouncement, drain: Drain): BgpAnnouncement {
  const { node, config } = drain;
  const peers = config.peers
    .filter(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, node.labels))
    .map(({ name }) => name);
  const routes = offered.routes.flatMap((route) => {
    const receivers = peers.filter((peer) => goesTo(route, peer));
    const withdrawnFrom = receivers.filter((peer) => isReplaced(route, peer, drain));
    if (withdrawnFrom.length === 0) return route;
    const isCarriedBy = (peer: string): boolean =>
      sessionWith(node, peer)?.families.includes(route.prefix.address.family) ?? true;
    const isNeeded = receivers.some((peer) => !withdrawnFrom.includes(peer) && isCarriedBy(peer));
    return isNeeded ? { ...route, withdrawnFrom } : [];
  });
  if (routes.length > 0) return { routes };
  return { routes: [], blocked: offered.blocked ?? reason("announce.draining", { node: node.name }) };
}

function sessionWith({ facts }: NodeFacts, peer: string): RoutingSession | undefined {
  return facts?.sessions?.find((session) => session.peer === peer);
}

function isReplaced({ prefix }: BgpRoute, peer: string, drain: Drain): boolean {
  const { node, nodes, service, config, ignoreExcludeLabel } = drain;
  const own = sessionWith(node, peer);
  // A router identifies itself only in a session. Until then the BGPPeer stands for it, so that a drained node that has rebooted
  // does not announce its routes for a moment.
  const isSameRouter = (session: RoutingSession): boolean =>
    own ? session.router === own.router : session.peer === peer;
  return nodes.some((other) =>
    other.facts?.sessions?.some(
      (session) =>
        isSameRouter(session) &&
        session.families.includes(prefix.address.family) &&
        isReliable(other, drain) &&
        announceBgp(service, config.bgpAdvertisements, other, ignoreExcludeLabel, nodes).routes.some(
          (route) => goesTo(route, session.peer) && isEqual(route.prefix, prefix),
        ),
    ),
  );
}

/** Whether another node's routes for the Service will stay, and deliver its traffic as well as those of the drained node. */
function isReliable(other: NodeFacts, { node, service, successors }: Drain): boolean {
  if (other.name === node.name || !other.hasSpeaker || other.standIn) return false;
  // A speaker without the API server may go on draining after its Node has changed, so its own word counts too.
  if (other.isDraining || other.facts?.withdrawsRoutes || other.isShuttingDown) return false;
  if (isTerminatingOn(service, other.name) || successors?.has(other.name) === false) return false;
  return deliveryFault(service, other) <= deliveryFault(service, node);
}
