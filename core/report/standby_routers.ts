/*
 * The BGP sessions that are down on purpose, because their router is the standby of a pair (docs/bgp.md). The annotation alone is not
 * enough: the node must have a session with another router that takes the same routes.
 */
import { type BgpSessionRow, type ClusterState, computed } from "#core/cluster/mod.ts";
import { isIgnored, isSentTo, standbyCodes } from "#core/config/mod.ts";
import { annotationsOf } from "./objects.ts";

type Session = Omit<BgpSessionRow, "node">;

/** Whether the node's session with this BGPPeer is down, and needs no attention. */
export function isOnStandby(state: ClusterState, { node, peer }: { node: string; peer?: string }): boolean {
  return standbySessions(state).has(`${node} ${peer}`);
}

const standbySessions = computed((state) => {
  const all = state.speakers.announcers.states().flatMap(({ node, sessions }) =>
    sessions
      .filter((session) => !isUp(session) && mayStandBy(state, session))
      .filter((session) => partnersOf(state, session, sessions).some(isUp))
      .map(({ peer }) => `${node} ${peer}`),
  );
  return new Set(all);
});

/** If both routers of a pair have the annotation, a third peer, such as a route collector, does not make up for their loss. */
function partnersOf(state: ClusterState, own: Session, all: readonly Session[]): Session[] {
  const alike = all.filter(
    (other) =>
      other !== own &&
      other.vrf === own.vrf &&
      other.address.includes(":") === own.address.includes(":") &&
      poolsSentTo(state, other).isSupersetOf(poolsSentTo(state, own)),
  );
  const annotated = alike.filter((other) => mayStandBy(state, other));
  return annotated.length > 0 ? annotated : alike;
}

function mayStandBy(state: ClusterState, { peer }: Session): boolean {
  const annotations = annotationsOf(state, { kind: "BGPPeer", name: peer });
  return standbyCodes.some((code) => isIgnored({ code }, annotations));
}

function poolsSentTo({ config }: ClusterState, { peer }: Session): Set<string> {
  return new Set(config.bgpAdvertisements.flatMap((each) => (isSentTo([each], peer) ? [...each.pools] : [])));
}

function isUp({ state }: Session): boolean {
  return state === "Established";
}
