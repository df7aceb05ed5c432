/*
 * The speaker's main nftables tables, named `metallb`. They count the traffic of each Service address, answer ping,
 * reject closed ports, and forward connections after an address has moved (forwarding.ts explains how).
 *
 * There is one table for each IP family, because `dup` does not exist in `inet` tables. The chains never change.
 * Whatever differs between addresses is in sets, so a packet costs the same with any number of them. In the names of
 * the sets, "passing" means forwarding.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import type { AddressTraffic } from "#core/cluster/mod.ts";
import { checkHopLimit } from "#core/delivery/mod.ts";
import {
  isLeased,
  isLeaseOver,
  type KernelState,
  leaseSet,
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  nftSet,
  nftTable,
  noTable,
  type TableName,
} from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { clientSets, ownAddresses, unlessFromClient } from "./clients.ts";
import {
  acceptKnownConnections,
  familyOf,
  familyTables,
  forwardedTtl,
  forwardingRules,
  nftSyntax,
  returnedTtl,
  takeNewChain,
  udpFlows,
} from "./forwarding.ts";

/** The input of {@link trafficTables}. Addresses are in their canonical form. */
export interface TrafficRules {
  /** The addresses of all Services. */
  readonly counted: readonly string[];
  /** The ports of all Services, each as `address . protocol . number`. */
  readonly open: readonly string[];
  /** The addresses on which no port is rejected, because a Service there has too many ports to list. */
  readonly allOpen?: readonly string[];
  readonly moved: readonly AddressRule[];
  /** Resets are delayed, so a TCP segment in a forwarding loop is not dropped, but searches all nodes (reset_rules.ts). */
  readonly delaysResets?: boolean;
}

/** How this node forwards the packets for an address that has moved. The kernel ends each rule by itself at its time. */
export interface AddressRule {
  readonly address: string;
  /** Until this time, other nodes may forward packets to this one. */
  readonly receivesUntilMs?: SteadyMs;
  /**
   * The next hop to the announcing node. It gets the packets without a conntrack entry that clients still send here, or
   * that no node knows.
   */
  readonly announcer?: string;
  /** Until `untilMs`, packets without a conntrack entry go to this next hop, which leads to an earlier announcer. */
  readonly forwardTo?: {
    readonly gateway: string;
    readonly untilMs: SteadyMs;
    /** A UDP flow counts as an old one if it is seen before this time. If it is undefined, UDP is not forwarded. */
    readonly learnsUdpUntilMs?: SteadyMs;
  };
}

export const noRules: TrafficRules = { counted: [], open: [], moved: [] };

export const trafficTableNames: readonly TableName[] = ["ip metallb", "ip6 metallb"];

/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { prerouting: -120, ping: -105, forward: 10, postrouting: 120 } as const;

/** The chains are cached, because the kernel driver skips the comparison of a chain that is the same object. */
const chainsByFamily = new Map<Family, Record<string, NftChain>>();
/** The sets of addresses and of open ports are cached for the same reason, so that a move does no work for each of them. */
const cachedSets = { ipv4: new WeakMap<object, NftSet>(), ipv6: new WeakMap<object, NftSet>() };

export function trafficTables(rules: TrafficRules, answersPing: boolean): KernelState {
  return familyTables("metallb", (family) => trafficTable(family, rules, answersPing));
}

function trafficTable(family: Family, rules: TrafficRules, answersPing: boolean): NftTable {
  const { type } = nftSyntax[family];
  const ours = (all: readonly string[]): string[] => all.filter((each) => familyOf(each) === family);
  const cached = (declaration: string, all: readonly string[]): NftSet =>
    cachedSets[family].getOrInsertComputed(all, () => nftSet(declaration, ours(all)));
  const addresses = cached(`type ${type};`, rules.counted);
  if (!addresses.elements?.size) return noTable;
  const counters = { ...addresses, declaration: `type ${type}; counter;` };
  const moved = rules.moved.filter(({ address }) => addresses.elements?.has(address));
  const timed = (types: string, elementOf: (rule: AddressRule) => NftElement): NftSet =>
    nftSet(
      `type ${types}; flags timeout;`,
      moved
        .map((rule) => [rule.address, elementOf(rule)] as const)
        .filter(([, { untilMs }]) => untilMs !== undefined),
    );
  const { ping, ...chains } = chainsByFamily.getOrInsertComputed(family, chainsOf);
  chains.looped = { feature: "passing", rules: [rules.delaysResets ? "meta l4proto != tcp drop" : "drop"] };
  const sets = {
    received: counters,
    sent: counters,
    opened: counters,
    passed: counters,
    addresses,
    open: cached(`type ${type} . inet_proto . inet_service;`, rules.open),
    all_open: nftSet(`type ${type};`, ours(rules.allOpen ?? [])),
    // A node stays in the list of announcers for longer than the nodes that announced before it.
    passing: timed(type, ({ receivesUntilMs, forwardTo }) => ({
      untilMs: receivesUntilMs ?? forwardTo?.untilMs,
    })),
    passing_udp: timed(type, ({ forwardTo }) =>
      forwardTo?.learnsUdpUntilMs === undefined ? {} : { untilMs: forwardTo.untilMs },
    ),
    learning_udp: timed(type, ({ forwardTo }) => ({ untilMs: forwardTo?.learnsUdpUntilMs })),
    gateways: timed(`${type} : ${type}`, ({ forwardTo }) => ({
      value: forwardTo?.gateway,
      untilMs: forwardTo?.untilMs,
    })),
    announcers: timed(`${type} : ${type}`, ({ announcer: value, receivesUntilMs: untilMs }) =>
      value ? { value, untilMs } : {},
    ),
    ...clientSets,
    own_addresses: ownAddresses(family),
    lease: leaseSet,
    udp_flows: udpFlows(family),
    checked: nftSet("type mark; counter;", ["0"]),
    // The senders of the delivery check, whose packets and replies are not counted.
    checks: nftSet(`type ${type} . inet_service; flags dynamic, timeout; timeout 2s; size 4096;`),
  };
  return nftTable(sets, answersPing && ping ? { ...chains, ping } : chains);
}

/** A lookup in a set with counters counts the packet, so some rules consist of a lookup alone. */
function chainsOf(family: Family): Record<string, NftChain> {
  const { ip, ttl, icmp } = nftSyntax[family];
  const sendBy = (map: "gateways" | "announcers"): string =>
    `dup to ${ip} daddr map @${map} ${ip} daddr @passed drop`;
  return {
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: priorities.prerouting },
      rules: [
        `${ttl} ${checkHopLimit} ${ip} daddr @addresses meta mark & 0 @checked`,
        `${ttl} ${checkHopLimit} update @checks { ${ip} saddr . tcp sport } accept`,
        `${ip} daddr @received goto to_service`,
      ],
    },
    to_service: {
      rules: [
        ...acceptKnownConnections,
        `${ip} daddr @passing ${ttl} > ${returnedTtl} jump unknown`,
        "goto count_new",
      ],
    },
    count_new: {
      rules: [
        `ct state new tcp flags & (syn | ack) == syn ${ip} daddr @opened`,
        `ct state new meta l4proto { udp, sctp } ${ip} daddr @opened`,
        "accept",
      ],
    },
    unknown: {
      feature: "passing",
      rules: [
        `${isLeaseOver} return`,
        ...unlessFromClient("return"),
        // A new connection stays where it arrives, so that it never depends on these rules.
        ...["meta l4proto != udp", `${ttl} > ${forwardedTtl}`].map((mayBeNew) => `${mayBeNew} jump take_new`),
        // The packet is in a loop, because the speakers disagree about the earlier announcers.
        `${ttl} ${returnedTtl + 1} goto looped`,
        ...forwardingRules(family, {
          owner: sendBy("announcers"),
          first: sendBy("announcers"),
          next: ["meta l4proto != udp", `${ip} daddr @passing_udp`].map(
            (isKept) => `${isKept} ${sendBy("gateways")}`,
          ),
        }),
      ],
    },
    take_new: { feature: "passing", ...takeNewChain(family, "goto count_new") },
    ping: {
      feature: "ping",
      hook: { type: "nat", name: "prerouting", priority: priorities.ping },
      // `redirect` would drop what comes in by an interface without an address.
      rules: [
        ...unlessFromClient("accept"),
        `${icmp} type echo-request ${ip} daddr @addresses ${isLeased} dnat to iifname map @own_addresses`,
      ],
    },
    // No proxy has taken these packets, and they would go back to where they came from.
    forward: {
      feature: "refusal",
      hook: { type: "filter", name: "forward", priority: priorities.forward },
      rules: [
        "ct state != new accept",
        `${ip} daddr != @addresses accept`,
        `${ip} daddr . meta l4proto . th dport @open accept`,
        `${ip} daddr @all_open accept`,
        `${isLeaseOver} accept`,
        ...unlessFromClient("accept"),
        "meta l4proto tcp fib daddr . iif oif exists reject with tcp reset",
        "meta l4proto udp fib daddr . iif oif exists reject",
      ],
    },
    postrouting: {
      hook: { type: "filter", name: "postrouting", priority: priorities.postrouting },
      rules: [`tcp flags & (syn | rst) != 0 ${ip} daddr . tcp dport @checks accept`, `${ip} saddr @sent`],
    },
  };
}

/**
 * Returns the forwarding rules in a table that was read from the kernel. The times for UDP and the next hop to the
 * announcing node are left out, because the speaker works them out again.
 */
export function movesIn({ sets }: NftTable): AddressRule[] {
  const moved = new Map<string, AddressRule>();
  for (const [address, { untilMs }] of sets.get("announcers")?.elements ?? [])
    moved.set(address, { address, receivesUntilMs: untilMs });
  for (const [address, { value: gateway = "", untilMs = 0 }] of sets.get("gateways")?.elements ?? [])
    moved.set(address, { ...moved.get(address), address, forwardTo: { gateway, untilMs } });
  return [...moved.values()];
}

/** Older kernels, such as Linux 5.4, accept a set that is declared with counters, but give its elements none. */
export function lacksCounters({ sets }: NftTable): boolean {
  const element = sets.get("checked")?.elements?.get("0");
  return element !== undefined && element.counter === undefined;
}

/** The addresses whose traffic a table is meant to count. */
export function addressesIn({ sets }: NftTable): string[] {
  return [...(sets.get("received")?.elements?.keys() ?? [])];
}

/** Returns how many packets of the delivery check a table that was read from the kernel has counted. */
export function checksIn({ sets }: NftTable): number {
  return sets.get("checked")?.elements?.get("0")?.counter?.packets ?? 0;
}

/** Returns the counters of the addresses that had traffic, from a table that was read from the kernel. */
export function trafficIn(table: NftTable): AddressTraffic[] {
  return addressesIn(table).flatMap((address) => {
    const counted = (set: string) =>
      table.sets.get(set)?.elements?.get(address)?.counter ?? { packets: 0, bytes: 0 };
    if (counted("received").packets === 0) return [];
    return {
      address,
      packetsReceived: counted("received").packets,
      bytesReceived: counted("received").bytes,
      packetsSent: counted("sent").packets,
      bytesSent: counted("sent").bytes,
      connections: counted("opened").packets,
      packetsPassedOn: counted("passed").packets,
    };
  });
}
