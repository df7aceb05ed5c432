/*
 * The nftables chains that keep requests away from a dead node's Pods until Kubernetes stops listing them as ready. They choose a
 * working Pod before kube-proxy can choose one, because the first NAT chain that translates a connection wins. Packets that they do
 * not translate are left to kube-proxy.
 *
 * The problem. The rules must be in the kernel before a node dies (dead_node_set.ts), so they must follow every change of a Pod. A
 * chain for each Service, as kube-proxy has, would need a run of `nft` for each change.
 *
 * The method. The chains are the same for all Services, and everything else is in maps (dead_pod_tables.ts). The ports that have
 * the same Pods form a group, and each Pod has a numbered slot in it. The rules draw a slot at random, and draw again if the slot is
 * empty or its Pod is on a dead node. nftables has no variables, so the packet's priority carries the result of each step.
 *
 * An example. The ports 80 and 443 of 192.0.2.1 have three Pods, and a SYN for port 443 arrives:
 *
 *     step          key                        priority
 *     groups        192.0.2.1 . tcp . 443      50:3        The group is named after port 80 (0x50), and has the slots 0 to 3.
 *     the draw                                 50:2        Each bit of the 3 is cleared with a chance of one half.
 *     slots         192.0.2.1 . tcp . 50:2     1a:bcde     This is Pod 1 on the node with the number a:bcde.
 *     dead_nodes    a:bcde                                 If the node is in the set, the rules draw again.
 *     pods          192.0.2.1 . 1a:bcde                    DNAT goes to this address, and to the port in `target_ports`.
 *
 * The draw works bit by bit, because nftables computes only with constants. A drawn number cannot be part of a key either: the
 * node's own nft also reads our maps, and version 0.9.8 crashes on an integer in a concatenation.
 */
import { formatClassId, isLeaseOver, type NftChain } from "#core/kernel/mod.ts";
import type { AddressRange, Family } from "#core/net/mod.ts";
import { unlessFromClient } from "./clients.ts";
import { clearPriority, deadNodeChains, isNodeAlive, isNodeDead, isNoNodeDead } from "./dead_node_set.ts";
import { acceptKnownConnections, nftSyntax } from "./forwarding.ts";
import { interval } from "./return_rules.ts";

/** A slot's number has this many bits. That is enough for the limit of endpoints in docs/limits.md. */
export const slotBits = 13;
/** The rules look at this many slots in order. A group with more counts as affected by every dead node. */
export const orderedSlots = 16;
/** More than half of the slots are filled, so with half of the Pods dead, all these draws fail for 1 of 10,000 connections. */
const randomDraws = 32;
/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { prerouting: -104, forward: -1, forwarded: 99, postrouting: 101 } as const;
/**
 * The packet mark with which kube-proxy requests masquerading by default. In iptables mode, only packets with it pass a
 * FORWARD policy of DROP. If the firewall drops one of our packets, the retransmission is left to kube-proxy, and later
 * packets get the packet mark with which that one passed.
 */
const masqueradeMark = "0x4000";
const hasPorts = "meta l4proto { tcp, udp, sctp }";

/** Returns the chains that all Services share. */
export function commonChains(family: Family): Record<string, NftChain> {
  return { ...deadNodeChains, ...entryChains(family), ...drawChains(family), ...laterChains(family) };
}

/**
 * Returns the chain for the ports of a Service with source ranges. The rule checks the ranges itself, because kube-proxy in iptables
 * mode would check them too late.
 */
export function choiceRule(family: Family, sources: readonly AddressRange[]): string {
  if (sources.length === 0) return "return";
  return `${nftSyntax[family].ip} saddr { ${sources.map(interval).join(", ")} } goto at_random`;
}

/** These chains decide whether the rules choose the Pod of a new connection. */
function entryChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const front = frontOf(family);
  return {
    prerouting: {
      hook: { type: "nat", name: "prerouting", priority: priorities.prerouting },
      rules: [
        `${isNoNodeDead} accept`,
        `${isLeaseOver} accept`,
        `${front} . ${ip} saddr . th sport @chosen accept`,
        // A request from a Pod is left to kube-proxy until kube-proxy has chosen a dead Pod for it.
        `${front} . ${ip} saddr @stuck ${loadGroup(family)} goto steer`,
        ...unlessFromClient("accept"),
        `${loadGroup(family)} goto steer`,
      ],
    },
    steer: { rules: ["jump if_affected", clearPriority] },
    if_affected: {
      rules: [
        `meta priority & ${formatClassId(orderedSlots)} != none goto choose`,
        ...times(
          orderedSlots,
          (slot) => `${selectSlot(family, slot)} ${loadPod(family)} ${isNodeDead} goto choose`,
        ),
      ],
    },
    choose: { rules: [`${front} vmap @choices`, "goto at_random"] },
  };
}

/** These chains choose a Pod on a working node. If they find none, they return. */
function drawChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const front = frontOf(family);
  const clearBits = times(slotBits, (bit) => `numgen random mod 2 == 0 ${keepBits(~(1 << bit))}`);
  const translate = (port: string): string =>
    `${hasPorts} dnat to ${ip} daddr . meta priority map @pods : ${port}`;
  return {
    at_random: { rules: [...times(randomDraws, () => "jump random_slot"), "goto in_order"] },
    random_slot: { rules: [loadGroup(family), ...clearBits, "goto try_slot"] },
    in_order: { rules: times(orderedSlots, (slot) => `${selectSlot(family, slot)} jump try_slot`) },
    try_slot: { rules: [`${loadPod(family)} ${isNodeAlive} goto to_pod`] },
    to_pod: {
      rules: [
        `update @chosen { ${front} . ${ip} saddr . th sport } meta mark set meta mark | ${masqueradeMark} goto translate`,
      ],
    },
    translate: {
      rules: [
        translate(`${front} . meta priority map @other_ports`),
        translate(`${front} map @target_ports`),
      ],
    },
  };
}

/** These chains see a packet after its Pod was chosen, by these rules or by kube-proxy. */
function laterChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const original = `ct original ${ip} daddr . meta l4proto . ct original proto-dst`;
  const connection = `${original} . ${ip} saddr . th sport`;
  const isChosen = `ct status & confirmed == 0 ${hasPorts} ${connection} @chosen`;
  const inHealthyCluster = `${isNoNodeDead} accept`;
  const toDeadPod = `ct direction original ${hasPorts} ct original ${ip} daddr . ${ip} daddr @dead_pods goto to_dead_pod`;
  return {
    forward: {
      hook: { type: "filter", name: "forward", priority: priorities.forward },
      rules: [
        inHealthyCluster,
        toDeadPod,
        `${isChosen} meta mark & ${masqueradeMark} != 0 meta mark set meta mark & 0 map @proxy_mark`,
      ],
    },
    // IPVS sends its packets to the Pods through this hook.
    output: {
      hook: { type: "filter", name: "output", priority: priorities.forward },
      rules: [inHealthyCluster, toDeadPod],
    },
    to_dead_pod: {
      rules: [
        `${isLeaseOver} accept`,
        // kube-proxy has chosen a dead Pod. Conntrack forgets a dropped first packet, so the retransmission gets a new
        // choice.
        `ct status & confirmed == 0 ${hasPorts} update @stuck { ${original} . ${ip} saddr } drop`,
        ...acceptKnownConnections.map((rule) => `meta mark & 0 != @resetting ${rule}`),
        "goto refuse",
      ],
    },
    refuse: { feature: "reset", rules: ["meta l4proto tcp reject with tcp reset"] },
    // This chain translates nothing. Its type makes it see only the first packet of a connection.
    first_packets: {
      hook: { type: "nat", name: "postrouting", priority: priorities.forwarded },
      rules: [
        inHealthyCluster,
        `${isChosen} delete @chosen { ${connection} } ${clearPriority} meta mark & ${masqueradeMark} == 0 add @proxy_mark { meta mark & 0 : meta mark }`,
      ],
    },
    // This chain masquerades the connections if kube-proxy is configured with another packet mark.
    postrouting: {
      hook: { type: "nat", name: "postrouting", priority: priorities.postrouting },
      rules: [
        inHealthyCluster,
        `${isLeaseOver} accept`,
        `ct status dnat ${hasPorts} meta priority set ${original} map @groups ${clearPriority} masquerade`,
      ],
    },
  };
}

/** The address, protocol and port to which the client has sent the packet. */
function frontOf(family: Family): string {
  return `${nftSyntax[family].ip} daddr . meta l4proto . th dport`;
}

/** Stores the port's group and its highest slot in the priority. The rule ends here if the port has no group. */
function loadGroup(family: Family): string {
  return `meta priority set ${frontOf(family)} map @groups`;
}

function selectSlot(family: Family, slot: number): string {
  return `${loadGroup(family)} ${keepBits(~0xffff)} | ${formatClassId(slot)}`;
}

/** Replaces the slot in the priority with the number of its Pod. The rule ends here if the slot is empty. */
function loadPod(family: Family): string {
  return `meta priority set ${nftSyntax[family].ip} daddr . meta l4proto . meta priority map @slots`;
}

function keepBits(mask: number): string {
  return `meta priority set meta priority & ${formatClassId(mask)}`;
}

function times(count: number, ruleOf: (index: number) => string): string[] {
  return Array.from({ length: count }, (_, index) => ruleOf(index));
}
