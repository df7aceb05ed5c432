import { type ClusterState, computed, type OfState, peersOf, whyDown } from "#core/cluster/mod.ts";
import { type BgpPeer, keepsSession, looksSameToRouter } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { clusterOf } from "./nodes.ts";

/** A session that a node should have, and whether it will carry routes. */
export interface ExpectedSession {
  readonly peer: string;
  /** "unknown": that is up to the router. */
  readonly state: "up" | "down" | "unknown";
  /** Absent if it is up. */
  readonly why?: Reason;
  readonly families: readonly Family[];
}

/** The sessions that each node with a live speaker is expected to have. */
export const expectedSessions: OfState<ReadonlyMap<string, readonly ExpectedSession[]>> = computed(
  (state) => {
    const { living } = clusterOf(state);
    const real = state.basis ?? state;
    const nodes = [...state.nodes.values()].filter(({ name }) => living.has(name));
    return new Map(
      nodes.map((node) => {
        const running = peersOf(real.nodes.get(node.name) ?? node, real.config.peers);
        const sessions = peersOf(node, state.config.peers).map((peer) => {
          const current = running.find(({ name }) => name === peer.name);
          return expectedSession(state, node.name, peer, current);
        });
        return [node.name, sessions];
      }),
    );
  },
);

/** The speaker's report tells how the router treats the `current` settings, and nothing about others. */
function expectedSession(
  state: ClusterState,
  node: string,
  wanted: BgpPeer,
  current: BgpPeer | undefined,
): ExpectedSession {
  const { name: peer, peerAddress, dualStackAddressFamily } = wanted;
  const families: Family[] = peerAddress && !dualStackAddressFamily ? [peerAddress.family] : ["ipv4", "ipv6"];
  const session = state.speakers.announcers.stateOf(node)?.sessions.find((one) => one.peer === peer);
  const isUp = session?.state === "Established";
  if (!current) return { peer, families, state: "unknown", why: reason("predict.new-session", { peer }) };
  const staysUp = isUp && keepsSession(current, wanted);
  if (staysUp && wanted.password !== current.password)
    return { peer, families, state: "unknown", why: reason("predict.changed-password", { peer }) };
  if (staysUp || looksSameToRouter(current, wanted)) {
    if (!session)
      return { peer, families, state: "unknown", why: reason("predict.unreported-session", { peer }) };
    if (!isUp) return { peer, families, state: "down", why: whyDown(session) };
    return { peer, families: session.families?.map(({ family }) => family) ?? families, state: "up" };
  }
  const [actual, asked] = [current.peerASN ?? session?.peerASN, wanted.peerASN];
  const routerOf = ({ peerAddress, interface: on, peerPort, vrf }: BgpPeer): unknown => [
    peerAddress,
    on,
    peerPort,
    vrf,
  ];
  if (isUp && actual && asked && actual !== asked && isEqual(routerOf(wanted), routerOf(current)))
    return { peer, families, state: "down", why: reason("predict.other-as", { peer, actual, asked }) };
  return { peer, families, state: "unknown", why: reason("predict.changed-session", { peer }) };
}
