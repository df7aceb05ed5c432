/** The network faults that users are told about. The problems, the list of speakers and the map all read them here. */
import {
  compareNames,
  computed,
  type FaultyNetwork,
  type NetworkState,
  type OfState,
  whyNetworkFails,
} from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { clusterOf } from "./nodes.ts";
import type { SpeakerRow } from "./shapes/speakers.ts";

type OnNode<Network> = Network & { readonly node: string };

const networks = computed((state) =>
  clusterOf(state)
    .nodes.toSorted((a, b) => compareNames(a.name, b.name))
    .flatMap(({ name: node, facts }) => (facts?.networks ?? []).map((network) => ({ ...network, node })))
    .filter(({ fault, sharedFault }) => fault || sharedFault),
);

type CardFault = OnNode<FaultyNetwork> & { readonly fault: Exclude<FaultyNetwork["fault"], "not-connected"> };

/** The faults that are known to be the node's own. */
export const cardFaults: OfState<CardFault[]> = computed((state) =>
  networks(state).flatMap((network) => {
    // A missing carrier needs no comparison with other nodes.
    const fault = network.sharedFault === "no-carrier" ? network.sharedFault : network.fault;
    return fault && fault !== "not-connected" ? { ...network, fault } : [];
  }),
);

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
