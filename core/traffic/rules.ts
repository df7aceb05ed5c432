/*
 * The speaker's nftables tables, as scripts for `nft -f`. There is one for each family, because `dup` exists only there.
 * The chains never change: what differs between addresses is in sets, so a packet costs the same with any number of them.
 */
import { checkHopLimit } from "#core/delivery/mod.ts";
import type { Family } from "#core/net/mod.ts";

/** Addresses are in their canonical form. Times are steady ms; the kernel ends each rule by itself at its time. */
export interface TrafficRules {
  /** The addresses of all Services. */
  readonly counted: readonly string[];
  readonly moved: readonly AddressRule[];
}

export interface AddressRule {
  readonly address: string;
  /** Until then other nodes may pass packets on to this one. */
  readonly receivesUntilMs?: number;
  /** The gateway to the announcer. It gets unknown packets that clients still send here, or that have nowhere else to go. */
  readonly announcer?: string;
  /** Until `untilMs`, packets of connections that this node does not know go to the gateway. */
  readonly passOn?: {
    readonly gateway: string;
    readonly untilMs: number;
    /** UDP has no first packet, so a flow counts as old if it is seen until then. Undefined: UDP is not passed on. */
    readonly learnsUdpUntilMs?: number;
  };
}

export const noRules: TrafficRules = { counted: [], moved: [] };

/** The sets with a counter for each address. */
export const counterSets = ["received", "sent", "opened", "passed"] as const;
const timedSets = ["passing", "passing_udp", "learning_udp"] as const;
const maps = ["gateways", "announcers"] as const;

/**
 * The TTL says where a packet comes from. A client's has more than `passedTtl`, unless it is 40 hops away. One that no
 * earlier announcer knows returns with `returnedTtl`, which leaves enough hops for the way to a Pod.
 */
const passedTtl = 24;
const returnedTtl = 8;

const words = {
  ipv4: { ip: "ip", type: "ipv4_addr", ttl: "ttl", icmp: "icmp", tooBig: [] },
  ipv6: { ip: "ip6", type: "ipv6_addr", ttl: "hoplimit", icmp: "icmpv6", tooBig: ["packet-too-big"] },
} as const;

/** After conntrack (-200), which also joins fragments, and before kube-proxy's first chain (-110). */
const preroutingPriority = -120;
/** After a reply got the Service's address back (100). */
const postroutingPriority = 120;

function tableOf(family: Family): string {
  return `${words[family].ip} metallb`;
}

function familyOf(address: string): Family {
  return address.includes(":") ? "ipv6" : "ipv4";
}

const families = ["ipv4", "ipv6"] as const;

/** The tables that these rules need; without rules, all that there can be. */
export function tablesOf(rules?: TrafficRules): string[] {
  const isUsed = (family: Family): boolean =>
    rules?.counted.some((each) => familyOf(each) === family) ?? true;
  return families.filter(isUsed).map(tableOf);
}

/**
 * One transaction that leads to the wanted rules. `installed` is what the last script installed. "unknown" keeps only
 * the UDP flows of the tables that exist, and "broken" keeps nothing.
 */
export function rulesScript(
  installed: TrafficRules | "unknown" | "broken",
  wanted: TrafficRules,
  nowMs: number,
): string {
  const lines = families.flatMap((family) => {
    const table = tableOf(family);
    const isOurs = (address: string): boolean => familyOf(address) === family;
    const known = typeof installed === "string" ? undefined : installed;
    const [before, after] = [new Set(known?.counted.filter(isOurs)), new Set(wanted.counted.filter(isOurs))];
    // Deleting a table that does not exist is an error.
    const remove = [`add table ${table}`, `delete table ${table}`];
    if (after.size === 0) return known && before.size === 0 ? [] : remove;
    const isNew = before.size === 0;
    const moved = wanted.moved.filter(({ address }) => after.has(address));
    return [
      ...(installed === "broken" ? remove : []),
      ...(isNew ? declarations(family) : []),
      ...counterSets.flatMap((set) => [
        ...(isNew ? [`flush set ${table} ${set}`] : []),
        ...elements("delete", table, set, [...before.difference(after)]),
        ...elements("add", table, set, [...after.difference(before)]),
      ]),
      ...(isNew || known?.moved !== wanted.moved ? timedElements(table, moved, nowMs) : []),
    ];
  });
  return lines.map((line) => `${line}\n`).join("");
}

function declarations(family: Family): string[] {
  const { type } = words[family];
  const table = tableOf(family);
  const flow = `${type} . inet_service . ${type} . inet_service`;
  const chains = Object.entries(chainsOf(family));
  return [
    `add table ${table}`,
    ...counterSets.map((set) => `add set ${table} ${set} { type ${type}; counter; }`),
    ...timedSets.map((set) => `add set ${table} ${set} { type ${type}; flags timeout; }`),
    ...maps.map((map) => `add map ${table} ${map} { type ${type} : ${type}; flags timeout; }`),
    // As long as conntrack remembers a UDP stream. If the set is full, further flows count as new.
    `add set ${table} udp_flows { type ${flow}; flags dynamic, timeout; timeout 2m; size 65535; }`,
    // The senders of the delivery check, whose packets and replies are not counted.
    `add set ${table} checks { type ${type} . inet_service; flags dynamic, timeout; timeout 2s; size 4096; }`,
    ...chains.flatMap(([name, { hook }]) => [
      `add chain ${table} ${name}${hook ? ` { type filter hook ${hook}; }` : ""}`,
      `flush chain ${table} ${name}`,
    ]),
    ...chains.flatMap(([name, { rules }]) => rules.map((rule) => `add rule ${table} ${name} ${rule}`)),
  ];
}

/** A lookup in a set with counters counts the packet. */
function chainsOf(family: Family): Record<string, { hook?: string; rules: string[] }> {
  const { ip, ttl, icmp, tooBig } = words[family];
  const flow = `${ip} saddr . udp sport . ${ip} daddr . udp dport`;
  const errors = ["destination-unreachable", "time-exceeded", "parameter-problem", ...tooBig];
  // The copy is not tracked, and the original is dropped before conntrack stores it. Without an element neither
  // happens. `dup` lowers the TTL by one.
  const sendBy = (map: (typeof maps)[number]): string =>
    `dup to ${ip} daddr map @${map} ${ip} daddr @passed drop`;
  return {
    prerouting: {
      hook: `prerouting priority ${preroutingPriority}`,
      rules: [
        `${ip} ${ttl} ${checkHopLimit} update @checks { ${ip} saddr . tcp sport } accept`,
        `${ip} daddr @received goto to_service`,
      ],
    },
    to_service: {
      rules: [
        "ct status confirmed accept",
        `${ip} daddr @passing ${ip} ${ttl} > ${returnedTtl} jump unknown`,
        `ct state new tcp flags & (syn | ack) == syn ${ip} daddr @opened`,
        `ct state new meta l4proto { udp, sctp } ${ip} daddr @opened`,
      ],
    },
    unknown: {
      rules: [
        "ct state new tcp flags & syn == 0 goto pass_on",
        // Other invalid segments are outside the window of a connection that this node knows.
        "ct state invalid tcp flags & (fin | rst) != 0 goto pass_on",
        `ct state invalid ${icmp} type { ${errors.join(", ")} } goto pass_on`,
        `meta l4proto udp ${ip} ${ttl} <= ${passedTtl} goto pass_on`,
        // The route lookup leaves out the node's own Pods, whose flows were never on another node.
        `${ip} daddr @learning_udp fib daddr . iif oif exists update @udp_flows { ${flow} }`,
        `${flow} @udp_flows update @udp_flows { ${flow} } goto pass_on`,
      ],
    },
    pass_on: {
      rules: [
        // It is in a loop, because the speakers disagree for a moment. A repeated one will find its node.
        `${ip} ${ttl} ${returnedTtl + 1} drop`,
        `${ip} ${ttl} > ${passedTtl} ${ip} ${ttl} set ${passedTtl} ${sendBy("announcers")}`,
        `meta l4proto != udp ${sendBy("gateways")}`,
        `${ip} daddr @passing_udp ${sendBy("gateways")}`,
        `${ip} ${ttl} set ${returnedTtl} ${sendBy("announcers")}`,
      ],
    },
    postrouting: {
      hook: `postrouting priority ${postroutingPriority}`,
      rules: [`tcp flags & (syn | rst) != 0 ${ip} daddr . tcp dport @checks accept`, `${ip} saddr @sent`],
    },
  };
}

/** An element may have expired, and deleting it would be an error. So all are replaced. */
function timedElements(table: string, moved: readonly AddressRule[], nowMs: number): string[] {
  const timed = ({ address }: AddressRule, untilMs = nowMs, value = ""): string[] => {
    const seconds = Math.ceil((untilMs - nowMs) / 1_000);
    return seconds > 0 ? [`${address} timeout ${seconds}s${value && ` : ${value}`}`] : [];
  };
  const elementOf: Record<(typeof timedSets | typeof maps)[number], (rule: AddressRule) => string[]> = {
    // A node stays in the list for longer than those before it.
    passing: (rule) => timed(rule, rule.receivesUntilMs ?? rule.passOn?.untilMs),
    passing_udp: (rule) =>
      rule.passOn?.learnsUdpUntilMs === undefined ? [] : timed(rule, rule.passOn.untilMs),
    learning_udp: (rule) => timed(rule, rule.passOn?.learnsUdpUntilMs),
    gateways: (rule) => timed(rule, rule.passOn?.untilMs, rule.passOn?.gateway),
    announcers: (rule) => (rule.announcer ? timed(rule, rule.receivesUntilMs, rule.announcer) : []),
  };
  return [...timedSets, ...maps].flatMap((name, at) => [
    `flush ${at < timedSets.length ? "set" : "map"} ${table} ${name}`,
    ...elements("add", table, name, moved.flatMap(elementOf[name])),
  ]);
}

function elements(verb: "add" | "delete", table: string, set: string, all: readonly string[]): string[] {
  return all.length > 0 ? [`${verb} element ${table} ${set} { ${all.join(", ")} }`] : [];
}
