/*
 * A speaker that the controller cannot read may still announce its addresses, as behind a firewall or on a link with a wrong MTU. The
 * lack of its report therefore does not show that no node announces a Service.
 */
import { type ClusterState, computed } from "#core/cluster/mod.ts";
import { announcedService, electionOf, isAdvertised, offeredRoutes } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import { nodesWithReadyPod, silentSpeakers } from "./speakers.ts";

/** Whether only the controller misses the node's speaker. The other speakers then leave the node's addresses to it. */
export function isHeardByOthers({ nodeVerdicts }: ClusterState, node: string): boolean {
  return nodeVerdicts.get(node)?.state === "unreported";
}

/** If no speaker can be read at all, only their Pods show that they run. */
const unreadNodes = computed((state) => {
  if (state.speakers.announcers.states().length === 0) return [...nodesWithReadyPod(state)].sort();
  return silentSpeakers(state)
    .map(({ node }) => node)
    .filter((node) => isHeardByOthers(state, node))
    .sort();
});

/** A node that may announce the Service, and whose speaker runs but cannot be read. */
export function unreadCandidate(state: ClusterState, service: string): string | undefined {
  if (state.basis || unreadNodes(state).length === 0) return undefined;
  const announced = announcedService(state, service);
  const { electorate } = clusterOf(state);
  const election = electionOf(state, state.groups.addressesOf(service)[0] ?? "");
  const mayAnswer = (node: string): boolean => {
    if (!election) return false;
    const why = electorate.whyIneligible(node, election.group);
    return !why || why.code === "announce.speaker-absent";
  };
  const mayRoute = (node: string): boolean => {
    const facts = electorate.node(node);
    if (!announced || !facts || !isAdvertised(state, service, "bgpAdvertisements")) return false;
    return !offeredRoutes(state, announced, { ...facts, hasSpeaker: true }).blocked;
  };
  const candidates = unreadNodes(state).filter((node) => mayAnswer(node) || mayRoute(node));
  return candidates.find((node) => node === election?.winner) ?? candidates[0];
}
