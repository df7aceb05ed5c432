/** The network faults that users are told about. The problems, the list of speakers and the map all read them here. */
import {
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
import { lossyCards, whyLossy } from "./lossy_cards.ts";
import { clusterOf } from "./nodes.ts";
import type { SpeakerRow } from "./shapes/speakers.ts";

type OnNode<Network> = Network & { readonly node: string };

const networks = computed((state) =>
  clusterOf(state)
    .nodes.toSorted((a, b) => compareNames(a.name, b.name))
    .flatMap(({ name: node, facts }) => (facts?.networks ?? []).map((network) => ({ ...network, node })))
    .filter(({ fault, sharedFault, sparedFault }) => fault || sharedFault || sparedFault),
);

type CardFault = OnNode<FaultyNetwork> & { readonly fault: Exclude<FaultyNetwork["fault"], "not-connected"> };

/** The faults that are known to be the node's own, apart from the packet loss that lossy_cards.ts describes. */
export const cardFaults: OfState<CardFault[]> = computed((state) =>
  networks(state).flatMap((network) => {
    const fault = ownFaultOf(network);
    return fault && fault !== "not-connected" ? { ...network, fault } : [];
  }),
);

/** A missing carrier needs no comparison with other nodes. */
function ownFaultOf({ fault, sharedFault, sparedFault }: NetworkState): NetworkState["fault"] {
  return sharedFault === "no-carrier" ? sharedFault : (fault ?? sparedFault);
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
    for (const card of lossyCards(state)) found.getOrInsert(card.node, { why: whyLossy(state, card) });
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
