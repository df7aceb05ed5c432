/*
 * A speaker that the controller cannot read may still announce its addresses, as behind a firewall, on a link with a wrong MTU,
 * or without a token that it accepts. The lack of its report therefore does not show that no node announces a Service.
 */
import {
  type ClusterState,
  computed,
  matchingAdvertisements,
  type OfState,
  peersOf,
  type SpeakerRefusal,
} from "#core/cluster/mod.ts";
import { isSentTo } from "#core/config/mod.ts";
import { announcedService, electionOf, isAdvertised, offeredRoutes } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import { silentSpeakers } from "./speakers.ts";

/**
 * The nodes whose speakers run but cannot be read. The other speakers show that by still hearing them. If no speaker can be read at
 * all, only Kubernetes shows it, and it needs up to a minute to notice a node without power.
 */
export const unreadNodes: OfState<readonly string[]> = computed((state) => {
  const { speakers, nodes, nodeVerdicts } = state;
  const unread =
    speakers.announcers.states().length > 0
      ? silentSpeakers(state).filter(({ node }) => nodeVerdicts.get(node)?.state === "unreported")
      : speakers
          .all()
          .filter(
            ({ node, pod }) => pod.ready && pod.endsAt === undefined && !nodes.get(node)?.isUnreachable,
          );
  const refusing = speakers.refusingNodes().difference(state.failedNodes);
  return [...refusing.union(new Set(unread.map(({ node }) => node)))].sort();
});

/** The speakers that run, but refuse the controller's polls. */
export function refusingSpeakers(state: ClusterState): readonly { node: string; why: SpeakerRefusal }[] {
  return (
    state.latest("refusingSpeakers")?.speakers ??
    state.speakers.all().flatMap(({ node, refusal: why }) => (why ? { node, why } : []))
  );
}

/** A node that may announce the Service, and whose speaker runs but cannot be read. */
export function unreadCandidate(state: ClusterState, service: string): string | undefined {
  return unreadAtLayer2(state, state.groups.addressesOf(service)[0] ?? "") ?? unreadSender(state, service);
}

/** A node that may answer for the address, and whose speaker runs but cannot be read. */
export function unreadAtLayer2(state: ClusterState, address: string): string | undefined {
  if (state.basis || unreadNodes(state).length === 0) return undefined;
  const election = electionOf(state, address);
  if (!election) return undefined;
  const { winner, group } = election;
  if (winner !== undefined && unreadNodes(state).includes(winner)) return winner;
  return unreadNodes(state).find((node) => {
    const why = clusterOf(state).electorate.whyIneligible(node, group);
    return !why || why.code === "announce.speaker-absent";
  });
}

/** A node that may have a route for the Service, and whose speaker runs but cannot be read. */
export function unreadSender(state: ClusterState, service: string): string | undefined {
  if (state.basis || unreadNodes(state).length === 0) return undefined;
  const announced = announcedService(state, service);
  if (!announced || !isAdvertised(state, service, "bgpAdvertisements")) return undefined;
  const advertisements = matchingAdvertisements(announced, state.config.bgpAdvertisements);
  return unreadNodes(state).find((node) => {
    const facts = clusterOf(state).electorate.node(node);
    if (!facts || offeredRoutes(state, announced, { ...facts, hasSpeaker: true }).blocked) return false;
    return peersOf(facts, state.config.peers).some(({ name }) => isSentTo(advertisements, name));
  });
}
