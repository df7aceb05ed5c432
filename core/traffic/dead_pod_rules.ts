/*
 * The nftables chains that keep requests away from a dead node's Pods until Kubernetes stops listing them as ready. The chains are the
 * same for all Services, and everything else is in maps (dead_pod_tables.ts).
 *
 * Read rulesets/dead_pods.nft first. It has the rules as text, and explains at its top how they choose a Pod, and why in this way.
 */
import { formatClassId, isLeased, isLeaseOver, type NftChain } from "#core/kernel/mod.ts";
import type { AddressRange, Family } from "#core/net/mod.ts";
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
const priorities = {
  earlyReset: -106,
  translation: -104,
  forward: -1,
  forwarded: 99,
  postrouting: 101,
} as const;
/**
 * The packet mark with which kube-proxy requests masquerading by default. In iptables mode, only packets with it pass a
 * FORWARD policy of DROP. If the firewall drops one of our packets, the retransmission is left to kube-proxy, and later
 * packets get the packet mark with which that one passed.
 */
const masqueradeMark = "0x4000";
const requestMasquerading = `meta mark set meta mark | ${masqueradeMark}`;
const hasPorts = "meta l4proto { tcp, udp, sctp }";
const isFirstPacket = `ct status & confirmed == 0 ${hasPorts}`;
/** The node's own packets have no incoming interface. */
const isFromPod = "iif != 0 iifname != @interfaces";
const inHealthyCluster = `${isNoNodeDead} accept`;

/** Returns the chains that all Services share. */
export function commonChains(family: Family): Record<string, NftChain> {
  return {
    ...deadNodeChains,
    ...entryChains(family),
    ...drawChains(family),
    ...filterChains(family),
    ...sourceChains(family),
  };
}

/**
 * Returns the chain for the ports of a Service with source ranges. The rule checks the ranges itself, because kube-proxy in iptables
 * mode would check them too late.
 */
export function sourceRangesChain(family: Family, sources: readonly AddressRange[]): NftChain {
  if (sources.length === 0) return { rules: ["return"] };
  return { rules: [`${nftSyntax[family].ip} saddr { ${sources.map(interval).join(", ")} } goto at_random`] };
}

/**
 * Returns the chain for the ports of a Service with session affinity. It leaves a client to kube-proxy until kube-proxy has chosen a
 * dead Pod for it. A hash of the client's address then chooses among the Pods with these numbers, so every node chooses the same one.
 */
export function affinityChain(family: Family, podNumbers: readonly string[]): NftChain {
  if (podNumbers.length === 0) return { rules: ["return"] };
  const { ip } = nftSyntax[family];
  const pods = podNumbers.map((number, at) => `${at} : ${number}`).join(", ");
  const loadByHash = `meta priority set jhash ${ip} saddr mod ${podNumbers.length} seed 1 map { ${pods} }`;
  return {
    feature: "affinity",
    rules: [`${frontOf(family)} . ${ip} saddr @stuck ${loadByHash} ${isNodeAlive} goto to_pod`],
  };
}

/** These chains decide whether the rules choose the Pod of a new connection. */
function entryChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const front = frontOf(family);
  const whileNodeIsDead = [inHealthyCluster, `${isLeaseOver} accept`, "goto new_connection"];
  return {
    prerouting: {
      hook: { type: "nat", name: "prerouting", priority: priorities.translation },
      rules: whileNodeIsDead,
    },
    from_node: {
      hook: { type: "nat", name: "output", priority: priorities.translation },
      rules: whileNodeIsDead,
    },
    new_connection: {
      rules: [
        `${front} . ${ip} saddr . th sport @chosen accept`,
        `${ip} daddr @backends goto to_backend`,
        `${loadGroup(family)} goto steer`,
      ],
    },
    to_backend: {
      rules: [
        `${ip} saddr != @ingresses accept`,
        `${selectSlot(family, 0)} ${loadPod(family)} ${isNodeDead} jump at_random`,
        clearPriority,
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
    // As with kube-proxy, a Pod keeps its source address inside the cluster, so that network policies see it.
    to_pod: {
      rules: [
        `${ip} daddr @backends goto translate`,
        `${ip} daddr @cluster_ips ${isFromPod} goto translate`,
        `${ip} daddr != @cluster_ips update @chosen { ${front} . ${ip} saddr . th sport }`,
        `${requestMasquerading} goto translate`,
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

/** These chains see a packet after its Pod was chosen, by these rules or by kube-proxy, and end the connections to dead Pods. */
function filterChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const toDeadPod = `ct direction original ${hasPorts} ct original ${ip} daddr . ${ip} daddr @dead_pods goto to_dead_pod`;
  const isTranslatedToDeadPod = `ct direction original ct status dnat ct original ${ip} daddr . ct reply ${ip} saddr @dead_pods`;
  return {
    // For a packet that has come through a bridge, Linux sends the reset past NAT, with the packet's current destination as its
    // source. The packet must therefore be refused before its translation, which old kernels cannot do.
    early_reset: {
      hook: { type: "filter", name: "prerouting", priority: priorities.earlyReset },
      feature: "early-reset",
      rules: [
        inHealthyCluster,
        `${isLeased} meta mark & 0 @resetting meta l4proto tcp ${isTranslatedToDeadPod} reject with tcp reset`,
      ],
    },
    forward: {
      hook: { type: "filter", name: "forward", priority: priorities.forward },
      rules: [inHealthyCluster, toDeadPod, `${isFirstPacket} ct status dnat goto adjust_mark`],
    },
    // The node's own packets pass through this hook, and so do those that IPVS sends to the Pods.
    output: {
      hook: { type: "filter", name: "output", priority: priorities.forward },
      rules: [inHealthyCluster, toDeadPod],
    },
    to_dead_pod: {
      rules: [
        `${isLeaseOver} accept`,
        `ct original ${ip} daddr @backends ${ip} saddr != @ingresses accept`,
        // kube-proxy has chosen a dead Pod. Conntrack forgets a dropped first packet, so the retransmission gets a new
        // choice.
        `${isFirstPacket} update @stuck { ${originalFrontOf(family)} . ${ip} saddr } drop`,
        ...acceptKnownConnections.map((rule) => `meta mark & 0 != @resetting ${rule}`),
        "goto refuse",
      ],
    },
    refuse: { feature: "reset", rules: ["meta l4proto tcp reject with tcp reset"] },
  };
}

/** These chains have a translated connection masqueraded where kube-proxy would. */
function sourceChains(family: Family): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const original = originalFrontOf(family);
  const connection = `${original} . ${ip} saddr . th sport`;
  const isSteered = `ct status dnat ${hasPorts} meta priority set ${original} map @groups ${clearPriority}`;
  return {
    adjust_mark: {
      rules: [
        // A Pod that has reached itself must be masqueraded. nftables cannot compare two fields, but it can store one and look for the other.
        `update @own_pairs { ${ip} saddr . ${ip} saddr } ${ip} saddr . ${ip} daddr @own_pairs ${requestMasquerading}`,
        `${hasPorts} ${connection} @chosen meta mark & ${masqueradeMark} != 0 meta mark set meta mark & 0 map @proxy_mark`,
      ],
    },
    // This chain translates nothing. Its type makes it see only the first packet of a connection.
    first_packets: {
      hook: { type: "nat", name: "postrouting", priority: priorities.forwarded },
      rules: [
        inHealthyCluster,
        `${isSteered} ${connection} @chosen delete @chosen { ${connection} } meta mark & ${masqueradeMark} == 0 add @proxy_mark { meta mark & 0 : meta mark }`,
      ],
    },
    // This chain masquerades the connections if kube-proxy is configured with another packet mark.
    postrouting: {
      hook: { type: "nat", name: "postrouting", priority: priorities.postrouting },
      rules: [
        inHealthyCluster,
        `${isLeaseOver} accept`,
        `meta mark & ${masqueradeMark} != 0 ${isSteered} masquerade`,
      ],
    },
  };
}

/** Like {@link frontOf}, for a packet whose destination has been translated. */
function originalFrontOf(family: Family): string {
  return `ct original ${nftSyntax[family].ip} daddr . meta l4proto . ct original proto-dst`;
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
