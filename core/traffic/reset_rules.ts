/*
 * A stray segment belongs to a connection that this node does not know. The proxy gives it to a Pod, which answers with a
 * reset unless conntrack had merely forgotten the connection. These tables drop that reset for a while. Conntrack keeps no
 * entry whose only reply is a reset, so the client's retransmission starts afresh.
 *
 * The first second needs no word from the speaker, so a failover does not wait for `nft`, and a router may be faster than
 * the ring. Meanwhile the speaker can fill the set `settling`.
 *
 * The retransmission then makes one round through all nodes, which finds the connection whatever has moved it. Its TTL
 * counts the nodes that are left, so it ends where it began. While the cluster settles, every stray segment does so at once,
 * because the next retransmission may be seconds away.
 *
 * Anybody can send stray segments, so they are remembered at a limited rate. Above it the reset is dropped, and the
 * retransmission tries again. Only rounds that find nothing are limited: a connection that was found needs one for each packet.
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
import type { SteadyMs } from "#core/time/mod.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import { familyOf, familyTables, isOnRound, roundEndTtl, unlessUnknown, words } from "./pass_on.ts";
import { interval } from "./return_rules.ts";

export interface ResetRules {
  /** Of all pools, merged. */
  readonly ranges: readonly AddressRange[];
  /** Until then no stray segment gets a reset. */
  readonly settlingUntilMs: SteadyMs;
  /** In place of the first second, if the speaker may need longer to fill `settling`. 15 s at most, or `recent` could fill. */
  readonly firstDelayMs?: number;
  /** The first that has the address applies. */
  readonly rounds: readonly StrayRound[];
  /** The other nodes seem dead, but may be back before the speaker knows. So a copy makes the round, at once. */
  readonly sendsCopy?: boolean;
}

export interface StrayRound {
  /** Of the addresses; undefined: all of the gateway's family. */
  readonly subnet: Prefix | undefined;
  /** To the next node. */
  readonly gateway: string;
  /** With this one. */
  readonly nodes: number;
}

/** docs/kernel.md says why. */
const priorities = { prerouting: -119, postrouting: 119 } as const;
const isSettling = "meta mark & 0 @settling";
/** Each admits its burst plus its rate times its timeout. Together that is 59,000 elements, so `seen` is never full. */
const remembered = {
  long: "limit rate 50/second burst 5000 packets",
  briefly: "limit rate 2000/second burst 15000 packets",
} as const;
/** It covers the first six retransmissions on a LAN. */
const briefly = "timeout 15s";
const tooManyFailedRounds = "limit rate over 100/second burst 5000 packets";

export function resetTables(rules: ResetRules): KernelState {
  return familyTables("metallb_resets", (family) => tableOf(family, rules));
}

function tableOf(family: Family, rules: ResetRules): NftTable {
  const { ranges, settlingUntilMs, firstDelayMs, rounds, sendsCopy } = rules;
  const { ip, type, ttl } = words[family];
  const pools = ranges.filter(({ first }) => first.family === family).map(interval);
  if (pools.length === 0) return noTable;
  const filledByPackets = (key: string, timeout: string, size = 65_535) =>
    nftSet(`${key}; flags dynamic, timeout; timeout ${timeout}; size ${size};`);
  const sets = {
    pools: nftSet(`type ${type}; flags interval;`, pools),
    settling: nftSet("type mark; flags timeout;", [["0", { untilMs: settlingUntilMs }]]),
    // A retransmission gets the same reset, after 2 minutes at most. In the connection's next fault the number is another.
    seen: filledByPackets("typeof tcp sequence", "3m"),
    recent: filledByPackets("typeof tcp sequence", "1s"),
    strays: filledByPackets(`type ${type} . inet_service . ${type}`, "3m"),
    // Addresses with too many failed rounds. Their segments begin no round before a Pod has refused them.
    flooded: filledByPackets(`type ${type}`, "1s", 4_096),
    // The bare ACKs of the delivery check, which needs their resets.
    checks: filledByPackets(`type ${type} . inet_service . ${type}`, "1s"),
    ...clientSets,
    lease: leaseSet,
  };
  const flow = `${ip} saddr . tcp sport . ${ip} daddr`;
  const reply = `${ip} daddr . tcp dport . ${ip} saddr`;
  const addRecent = `add @recent { tcp sequence${firstDelayMs ? ` timeout ${firstDelayMs}ms` : ""} }`;
  const toNextNode = ({ subnet, gateway, nodes }: StrayRound): string[] => {
    const begin = `${ttl} set ${roundEndTtl + nodes} dup to ${gateway}`;
    const beginnings = sendsCopy
      ? [`${ip} daddr != @flooded ${begin} ${ttl} set ${roundEndTtl} accept`]
      : [
          `${flow} @strays update @strays { ${flow} } ${begin} drop`,
          `${isSettling} ${ip} daddr != @flooded add @strays { ${flow} ${briefly} } ${begin} drop`,
        ];
    const inSubnet = subnet ? `${ip} daddr ${formatPrefix(subnet)} ` : "";
    return [`${isOnRound(family)} dup to ${gateway} drop`, ...beginnings].map((rule) => inSubnet + rule);
  };
  return nftTable(sets, {
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: priorities.prerouting },
      rules: [
        ...unlessUnknown,
        `${ttl} ${checkHopLimit} ${ip} daddr @pools update @checks { ${flow} } accept`,
        `tcp flags & (syn | ack) != syn ${ip} daddr @pools goto round`,
      ],
    },
    round: {
      feature: "passing",
      rules: [
        `${isLeaseOver} accept`,
        ...unlessFromClient("accept"),
        `${ttl} ${roundEndTtl} ${tooManyFailedRounds} delete @strays { ${flow} } update @flooded { ${ip} daddr timeout 250ms }`,
        `${ttl} ${roundEndTtl} accept`,
        ...rounds.filter(({ gateway }) => familyOf(gateway) === family).flatMap(toNextNode),
      ],
    },
    postrouting: {
      hook: { type: "filter", name: "postrouting", priority: priorities.postrouting },
      rules: [
        // No proxy translates a stray FIN or reset. Routed back to the LAN, it would begin round after round.
        `${ttl} ${roundEndTtl - 1} ${ip} daddr @pools oifname @interfaces drop`,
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
        // A lookup during a change may find nothing, so there are two.
        ...[1, 2].map(() => `${isSettling} drop`),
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
