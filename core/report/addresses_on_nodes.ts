/*
 * Addresses of Services at layer 2 that a node has on an interface, where another program put them. Its kernel answers
 * for them, and to a probe that looks like the answer of a speaker.
 */
import { type ClusterState, compareNames, computed, type OfState } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { isAdvertised } from "./expected.ts";
import { namedNodes } from "./speakers.ts";

/** kube-proxy in IPVS mode puts the addresses of all Services there, and a speaker reports only some. */
const ipvsInterface = "kube-ipvs0";

interface Place {
  readonly node: string;
  readonly name: string;
  readonly isUsable: boolean;
  readonly address: string;
}

/** The addresses on loopbacks and dummies of one name have one reason, because they have one cause. */
export const addressesOnNodes: OfState<ReadonlyMap<string, Reason>> = computed((state) => {
  const found = new Map<string, Reason>();
  const places = placesOf(state);
  for (const [name, same] of Map.groupBy(
    places.filter(({ isUsable }) => !isUsable),
    ({ name }) => name,
  )) {
    const params = { nodes: namedNodes([...new Set(same.map(({ node }) => node))]), interface: name };
    const isIpvs = name === ipvsInterface;
    const addresses = isIpvs ? ipv4Addresses(state) : same.map(({ address }) => address);
    const why = isIpvs
      ? reason("conflict.strict-arp", params)
      : reason("conflict.arp-ignore", { ...params, address: addresses[0] ?? "" });
    for (const address of addresses) found.set(address, why);
  }
  for (const { node, name, isUsable, address } of places)
    if (isUsable) found.set(address, reason("conflict.on-node", { address, node, interface: name }));
  return found;
});

/** A node that reports the address on an interface says more than a MAC. */
export function withAnsweringInterface(state: ClusterState, why: Reason): Reason {
  return (
    (why.code === "state.node-answers" && addressesOnNodes(state).get(String(why.params.address))) || why
  );
}

/** A node's InternalIP is announced by that node. */
function placesOf(state: ClusterState): Place[] {
  const places: Place[] = [];
  for (const { node, interfaces = [] } of state.speakers.announcers.states())
    for (const { name, isUsable, addresses, answered = [] } of interfaces)
      for (const address of isUsable ? addresses : answered)
        if (isOfLayer2(state, address) && !state.nodes.get(node)?.internalIPs.some((own) => own === address))
          places.push({ node, name, isUsable, address });
  return places.sort((a, b) => compareNames(a.node, b.node));
}

function ipv4Addresses(state: ClusterState): string[] {
  return [...state.groups.services()]
    .flatMap((service) => state.groups.addressesOf(service))
    .filter((address) => !address.includes(":") && isOfLayer2(state, address));
}

function isOfLayer2(state: ClusterState, address: string): boolean {
  return (
    state.groups.isHeld(address) &&
    [...state.groups.holdersOf(address)].some((each) => isAdvertised(state, each, "l2Advertisements"))
  );
}
