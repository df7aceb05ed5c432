/*
 * The nftables tables that delay TCP resets, and that search all nodes for a connection that this node does not know.
 *
 * The problem. When a node is unreachable for two seconds, its traffic moves to another node within one. The next
 * segment of each of its connections then arrives at a node without a conntrack entry. kube-proxy gives the segment to
 * some Pod, which answers with a reset. The client gives up, although the connection still exists on the node that is
 * about to return.
 *
 * Why the obvious ways fail. A slower failover keeps new connections waiting. Dropping all segments without a conntrack
 * entry breaks the connections that conntrack has merely forgotten, and leaves the clients of a dead node without a
 * reset. And the speaker cannot install a rule when the fault begins, because a router may move the traffic before the
 * speaker knows of the fault.
 *
 * The method. The segment goes to a Pod as usual, but the Pod's reset is dropped for a while. Conntrack keeps no entry
 * whose only reply is a reset, so the client's retransmission starts afresh. The rules drop a reset for one second by
 * themselves. In that second the speaker can begin a hold-down, during which all such resets are dropped. Its worker
 * thread also fills the set `held`, which drops them until a main thread that is late has caught up.
 *
 * The retransmission then makes a cluster search: each node forwards it to the next one, until a node has the
 * connection. Its TTL counts the nodes that are left, so the search ends where it began. During a hold-down, every
 * segment without an entry makes the search at once, because the next retransmission may be seconds away.
 *
 * An example with the nodes A, B and C, which announce an address over BGP. A has the connection:
 *
 *     0.0 s  A becomes unreachable. At 0.6 s, the router starts sending the connection to B.
 *     0.8 s  A retransmission reaches B, and a Pod refuses it. B drops the reset.
 *     2.0 s  A returns, but its BGP session is not up yet.
 *     3.2 s  The next retransmission reaches B, which sets its TTL to 160 + 3 nodes. It arrives at C with 162, and at A
 *            with 161. A has the entry, and the connection continues.
 *
 * If A does not return, the search comes back to B with the TTL 160. After the hold-down, the client gets its reset.
 *
 * Anybody can send segments without a connection, so they are remembered at a limited rate. Above that rate the reset
 * is dropped, and the retransmission tries again. Only searches that find nothing are limited, because a connection
 * that was found needs a search for each packet.
 *
 * The names in the kernel are shared with other releases. The set `settling` is filled during a hold-down, the set
 * `strays` has the flows without a conntrack entry, and the chain `round` makes the cluster search.
 */
import { checkHopLimit } from "#core/delivery/mod.ts";
import {
  isLeaseOver,
  type KernelState,
  leaseSet,
  type NftTable,
  nftSet,
  nftTable,
  noTable,
} from "#core/kernel/mod.ts";
import { type AddressRange, type Family, formatPrefix, type Prefix } from "#core/net/mod.ts";
import { resetHoldMaxMs, type SteadyMs } from "#core/time/mod.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import {
  acceptKnownConnections,
  familyOf,
  familyTables,
  isInClusterSearch,
  nftSyntax,
  searchEndTtl,
  searchLowestTtl,
} from "./forwarding.ts";
import { interval } from "./return_rules.ts";

/** The input of {@link resetTables}. */
export interface ResetRules {
  /** The merged address ranges of all pools. */
  readonly ranges: readonly AddressRange[];
  /** Until this time, no segment without a conntrack entry gets a reset. */
  readonly holdDownUntilMs: SteadyMs;
  /**
   * How long a reset is dropped without a hold-down, if the speaker may need more than the default of one second to
   * begin one. It must not exceed 15 s, or the set `recent` could overflow.
   */
  readonly firstDelayMs?: number;
  /** The first search whose subnet contains the Service's address applies. */
  readonly searches: readonly ClusterSearch[];
  /**
   * The other nodes seem dead, but may be back before the speaker knows. The segment is therefore handled here, and a
   * copy of it makes the search at once.
   */
  readonly sendsCopy?: boolean;
}

/** This node's step in the search through all nodes, for the addresses of one link. */
export interface ClusterSearch {
  /** The subnet of the Service addresses. Undefined means all addresses of the gateway's IP family. */
  readonly subnet: Prefix | undefined;
  /** The address of the next node. */
  readonly gateway: string;
  /** The number of nodes in the search, including this one. */
  readonly nodes: number;
}

/** The packet priorities by which the worker thread fills and empties the set `held`. */
export const resetSignals = { hold: 0x6d6c_0001, release: 0x6d6c_0002 } as const;

/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { prerouting: -119, postrouting: 119 } as const;
const isInHoldDown = "meta mark & 0 @settling";
/**
 * Each limit admits its burst plus its rate times the timeout. Together that is 59,000 elements, so `seen` is never
 * full.
 */
const remembered = {
  long: "limit rate 50/second burst 5000 packets",
  briefly: "limit rate 2000/second burst 15000 packets",
} as const;
/** This timeout covers the first six retransmissions on a LAN. */
const briefly = "timeout 15s";
const tooManyFailedSearches = "limit rate over 100/second burst 5000 packets";

export function resetTables(rules: ResetRules): KernelState {
  return familyTables("metallb_resets", (family) => tableOf(family, rules));
}

function tableOf(family: Family, rules: ResetRules): NftTable {
  const { ranges, holdDownUntilMs, firstDelayMs, searches, sendsCopy } = rules;
  const { ip, type, ttl } = nftSyntax[family];
  const pools = ranges.filter(({ first }) => first.family === family).map(interval);
  if (pools.length === 0) return noTable;
  const filledByPackets = (key: string, timeout: string, size = 65_535) =>
    nftSet(`${key}; flags dynamic, timeout; timeout ${timeout}; size ${size};`);
  const sets = {
    pools: nftSet(`type ${type}; flags interval;`, pools),
    settling: nftSet("type mark; flags timeout;", [["0", { untilMs: holdDownUntilMs }]]),
    held: filledByPackets("type mark", `${resetHoldMaxMs / 1_000}s`, 64),
    // The sequence numbers of the resets that were dropped. A retransmission causes the same reset, after 2 minutes at
    // most. In the connection's next fault, the number is a different one.
    seen: filledByPackets("typeof tcp sequence", "3m"),
    recent: filledByPackets("typeof tcp sequence", "1s"),
    strays: filledByPackets(`type ${type} . inet_service . ${type}`, "3m"),
    // The addresses with too many failed searches. Their segments begin no search before a Pod has refused them.
    flooded: filledByPackets(`type ${type}`, "1s", 4_096),
    // The bare ACKs of the delivery check, which needs their resets.
    checks: filledByPackets(`type ${type} . inet_service . ${type}`, "1s"),
    ...clientSets,
    lease: leaseSet,
  };
  const flow = `${ip} saddr . tcp sport . ${ip} daddr`;
  const reply = `${ip} daddr . tcp dport . ${ip} saddr`;
  const isSearchOver = `${ttl} ${searchLowestTtl}-${searchEndTtl}`;
  const addRecent = `add @recent { tcp sequence${firstDelayMs ? ` timeout ${firstDelayMs}ms` : ""} }`;
  const toNextNode = ({ subnet, gateway, nodes }: ClusterSearch): string[] => {
    const begin = `${ttl} set ${searchEndTtl + nodes} dup to ${gateway}`;
    const beginnings = sendsCopy
      ? [`${ip} daddr != @flooded ${begin} ${ttl} set ${searchEndTtl} accept`]
      : [
          `${flow} @strays update @strays { ${flow} } ${begin} drop`,
          `${isInHoldDown} ${ip} daddr != @flooded add @strays { ${flow} ${briefly} } ${begin} drop`,
        ];
    const inSubnet = subnet ? `${ip} daddr ${formatPrefix(subnet)} ` : "";
    return [`${isInClusterSearch(family)} dup to ${gateway} drop`, ...beginnings].map(
      (rule) => inSubnet + rule,
    );
  };
  return nftTable(sets, {
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: priorities.prerouting },
      rules: [
        "ct status assured accept",
        // If an address moves while a client repeats its SYN, two nodes answer it. The client may have chosen the other answer.
        `ct status seen-reply tcp flags & syn == 0 ${flow} @strays goto round`,
        ...acceptKnownConnections,
        `${ttl} ${checkHopLimit} ${ip} daddr @pools update @checks { ${flow} } accept`,
        `tcp flags & (syn | ack) != syn ${ip} daddr @pools goto round`,
      ],
    },
    round: {
      feature: "passing",
      rules: [
        `${isLeaseOver} accept`,
        ...unlessFromClient("accept"),
        `${isSearchOver} ${tooManyFailedSearches} delete @strays { ${flow} } update @flooded { ${ip} daddr timeout 250ms }`,
        `${isSearchOver} accept`,
        ...searches.filter(({ gateway }) => familyOf(gateway) === family).flatMap(toNextNode),
      ],
    },
    postrouting: {
      hook: { type: "filter", name: "postrouting", priority: priorities.postrouting },
      rules: [
        `${isSignal("hold")} update @held { meta mark & 0 } drop`,
        `${isSignal("release")} delete @held { meta mark & 0 } drop`,
        // No proxy translates a FIN or reset without a conntrack entry. After its search, it would be routed back to
        // the LAN, and from there to a node again.
        `${ttl} ${searchLowestTtl}-${searchEndTtl - 1} ${ip} daddr @pools oifname @interfaces drop`,
        // RFC 9293 §3.10.7.1: the reset that refuses a SYN has the flag ACK too.
        `tcp flags & (rst | ack) == rst ${ip} saddr @pools goto delay`,
      ],
    },
    delay: {
      rules: [
        "ct status assured accept",
        `${isLeaseOver} accept`,
        `${reply} @checks accept`,
        "tcp sequence != @seen goto remember",
        "tcp sequence @recent drop",
        "meta mark & 0 @held drop",
        // A lookup may find nothing while the set is being changed, so there are two.
        ...[1, 2].map(() => `${isInHoldDown} drop`),
      ],
    },
    remember: {
      rules: [
        `${remembered.long} ${addRecent} add @seen { tcp sequence } update @strays { ${reply} } drop`,
        `${remembered.briefly} ${addRecent} add @seen { tcp sequence ${briefly} } add @strays { ${reply} ${briefly} }`,
        "drop",
      ],
    },
  });
}

/** nft writes a priority as a class of traffic control. */
function isSignal(name: keyof typeof resetSignals): string {
  const priority = resetSignals[name];
  return `meta priority ${(priority >> 16).toString(16)}:${priority & 0xffff} oifname "lo"`;
}
