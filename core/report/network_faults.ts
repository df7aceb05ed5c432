/** The network faults that users are told about. The problems, the list of speakers and the map all read them here. */
import {
  type ClusterState,
  compareNames,
  computed,
  type FaultyNetwork,
  isInNetwork,
  type NetworkState,
  type OfState,
  type ReportingSpeaker,
  whyNetworkFails,
} from "#core/cluster/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { clusterOf } from "./nodes.ts";
import { cardKey, fullLinks, whyFull } from "./overloads.ts";
import type { SpeakerRow } from "./shapes/speakers.ts";

type OnNode<Network> = Network & { readonly node: string };

const networks = computed((state) =>
  clusterOf(state)
    .nodes.toSorted((a, b) => compareNames(a.name, b.name))
    .flatMap(({ name: node, facts }) => (facts?.networks ?? []).map((network) => ({ ...network, node })))
    .filter(
      ({ fault, sharedFault, loadFault, sparedFault }) => fault || sharedFault || loadFault || sparedFault,
    ),
);

type CardFault = OnNode<FaultyNetwork> & { readonly fault: Exclude<FaultyNetwork["fault"], "not-connected"> };

/** The faults that are known to be the node's own. */
export const cardFaults: OfState<CardFault[]> = computed((state) =>
  networks(state).flatMap((network) => {
    const fault = ownFaultOf(state, network);
    return fault && fault !== "not-connected" ? { ...network, fault } : [];
  }),
);

function ownFaultOf(state: ClusterState, network: OnNode<NetworkState>): NetworkState["fault"] {
  // A missing carrier needs no comparison with other nodes.
  if (network.sharedFault === "no-carrier") return network.sharedFault;
  // The packet loss of a busy card is reported as a full link, which also explains a silent gateway.
  if (network.loadFault !== "no-gateway") return network.fault ?? network.sparedFault;
  return fullLinks(state).some((link) => cardKey(link) === cardKey(network)) ? undefined : network.loadFault;
}

/** The faults that may be those of the switch or the gateway, because no node is known to do better. */
export const sharedFaults: OfState<OnNode<NetworkState>[]> = computed((state) =>
  networks(state).filter(({ sharedFault }) => sharedFault && sharedFault !== "no-carrier"),
);

/** The most telling fault of each node that has one. Isolation from the other speakers counts as a network fault too. */
export const networkFaultsByNode: OfState<ReadonlyMap<string, SpeakerRow["networkFault"]>> = computed(
  (state) => {
    const found = new Map<string, SpeakerRow["networkFault"]>();
    for (const fault of cardFaults(state))
      found.getOrInsert(fault.node, { why: whyNetworkFails(fault.node, fault) });
    for (const link of fullLinks(state)) found.getOrInsert(link.node, { why: whyFull(state, link) });
    for (const [node, verdict] of state.nodeVerdicts)
      if (verdict.state === "isolated") found.getOrInsert(node, { why: reason("ring.cut-off", { node }) });
    for (const { node, subnet } of sharedFaults(state))
      found.getOrInsert(node, {
        why: reason("network.shared-fault", { nodes: node, subnet }),
        isShared: true,
      });
    return found;
  },
);

/** The others cannot tell a dead node from one that has lost only the card of its heartbeats, and still serves on another one. */
export function isOnOtherCard({ pod, state: last }: ReportingSpeaker, address: string): boolean {
  const cardOf = (text = ""): string | undefined =>
    last?.facts?.interfaces.find(({ connected }) =>
      connected.some((subnet) => isInNetwork({ subnet }, parseAddress(text))),
    )?.name;
  const [own, ofHeartbeats] = [cardOf(address), cardOf(pod.podIP)];
  return own !== undefined && ofHeartbeats !== undefined && own !== ofHeartbeats;
}
