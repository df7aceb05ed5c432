/*
 * The speaker's nftables tables, as scripts for `nft -f`. There is one for each family, because `dup` exists only there.
 * The chains never change: what differs between addresses is in sets, so a packet costs the same with any number of them.
 */
import { checkHopLimit } from "#core/delivery/mod.ts";
import type { Family } from "#core/net/mod.ts";
import {
  chainLines,
  elements,
  families,
  familyOf,
  isIcmpError,
  type NftScript,
  passedTtl,
  passOnRules,
  removal,
  returnedTtl,
  scriptOf,
  timed,
  udpFlows,
  words,
} from "./pass_on.ts";

/** Addresses are in their canonical form. Times are steady ms; the kernel ends each rule by itself at its time. */
export interface TrafficRules {
  /** The addresses of all Services. */
  readonly counted: readonly string[];
  /** Their ports, each as `address . protocol . number`. */
  readonly open: readonly string[];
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

export const noRules: TrafficRules = { counted: [], open: [], moved: [] };

/** The sets with a counter for each address. */
export const counterSets = ["received", "sent", "opened", "passed"] as const;
const timedSets = ["passing", "passing_udp", "learning_udp"] as const;
const maps = ["gateways", "announcers"] as const;

/** After conntrack (-200), which also joins fragments, and before kube-proxy's first chain (-110). */
const preroutingPriority = -120;
/** After a reply got the Service's address back (100). */
const postroutingPriority = 120;
/** Before kube-proxy's (-100), which may turn every packet for an address away. */
const pingPriority = -105;
/** After the node's firewall (0), which may prefer to be silent. */
const forwardPriority = 10;

function tableOf(family: Family): string {
  return `${words[family].ip} metallb`;
}

/** The tables that these rules need; without rules, all that there can be. */
export function tablesOf(rules?: TrafficRules): string[] {
  const isUsed = (family: Family): boolean =>
    rules?.counted.some((each) => familyOf(each) === family) ?? true;
  return families.filter(isUsed).map(tableOf);
}

/** What the tables can do without. */
export const features = ["passing", "ping", "refusal"] as const;
export type Feature = (typeof features)[number];

/** Changes nothing, and fails if the kernel lacks what the counters or the feature need. */
export function featureTrial(feature?: Feature): NftScript[] {
  const table = "ip metallb_trial";
  const without = new Set(features.filter((each) => each !== feature));
  return scriptOf(table, [...declarations("ipv4", table, without), `delete table ${table}`]);
}

/**
 * The transactions that lead to the wanted rules. `installed` is what the last ones installed. "unknown" keeps only the
 * UDP flows of the tables that exist, and "broken" keeps nothing.
 */
export function rulesScripts(
  installed: TrafficRules | "unknown" | "broken",
  wanted: TrafficRules,
  nowMs: number,
  without: ReadonlySet<Feature> = new Set(),
): NftScript[] {
  return families.flatMap((family) => {
    const table = tableOf(family);
    const known = typeof installed === "string" ? undefined : installed;
    const ours = (all: readonly string[] = []) => new Set(all.filter((each) => familyOf(each) === family));
    const [before, after] = [ours(known?.counted), ours(wanted.counted)];
    if (after.size === 0) return scriptOf(table, known && before.size === 0 ? [] : removal(table));
    const isNew = before.size === 0;
    const change = (set: string, had: Set<string>, has: Set<string>): string[] => [
      ...(isNew ? [`flush set ${table} ${set}`] : []),
      ...elements("delete", table, set, isNew ? [] : [...had.difference(has)]),
      ...elements("add", table, set, [...(isNew ? has : has.difference(had))]),
    ];
    const moved = wanted.moved.filter(({ address }) => after.has(address));
    return scriptOf(table, [
      ...(installed === "broken" ? removal(table) : []),
      ...(isNew ? declarations(family, table, without) : []),
      ...[...counterSets, "addresses"].flatMap((set) => change(set, before, after)),
      ...(isNew || known?.open !== wanted.open ? change("open", ours(known?.open), ours(wanted.open)) : []),
      ...(isNew || known?.moved !== wanted.moved ? timedElements(table, moved, nowMs) : []),
    ]);
  });
}

function declarations(family: Family, table: string, without: ReadonlySet<Feature>): string[] {
  const { type } = words[family];
  return [
    `add table ${table}`,
    ...counterSets.map((set) => `add set ${table} ${set} { type ${type}; counter; }`),
    `add set ${table} addresses { type ${type}; }`,
    `add set ${table} open { type ${type} . inet_proto . inet_service; }`,
    ...timedSets.map((set) => `add set ${table} ${set} { type ${type}; flags timeout; }`),
    ...maps.map((map) => `add map ${table} ${map} { type ${type} : ${type}; flags timeout; }`),
    udpFlows(family, table).declaration,
    // The senders of the delivery check, whose packets and replies are not counted.
    `add set ${table} checks { type ${type} . inet_service; flags dynamic, timeout; timeout 2s; size 4096; }`,
    ...chainLines(table, chainsOf(family, without)),
  ];
}

/** A lookup in a set with counters counts the packet. */
function chainsOf(family: Family, without: ReadonlySet<Feature>): Parameters<typeof chainLines>[1] {
  const { ip, ttl, icmp } = words[family];
  const udp = udpFlows(family, "");
  const sendBy = (map: (typeof maps)[number]): string =>
    `dup to ${ip} daddr map @${map} ${ip} daddr @passed drop`;
  const of = <Chain>(feature: Feature, chain: Chain) => (without.has(feature) ? { rules: [] } : chain);
  return {
    prerouting: {
      hook: `filter hook prerouting priority ${preroutingPriority}`,
      rules: [
        `${ttl} ${checkHopLimit} update @checks { ${ip} saddr . tcp sport } accept`,
        `${ip} daddr @received goto to_service`,
      ],
    },
    to_service: {
      rules: [
        "ct status confirmed accept",
        `${ip} daddr @passing ${ttl} > ${returnedTtl} jump unknown`,
        `ct state new tcp flags & (syn | ack) == syn ${ip} daddr @opened`,
        `ct state new meta l4proto { udp, sctp } ${ip} daddr @opened`,
      ],
    },
    unknown: of("passing", {
      rules: [
        // Also a segment that does not fit an entry with its ports, which may be of a closed connection.
        "ct state new,invalid tcp flags & syn == 0 goto pass_on",
        `ct state invalid ${isIcmpError(family)} goto pass_on`,
        `meta l4proto udp ${ttl} <= ${passedTtl} goto pass_on`,
        // The route lookup leaves out the node's own Pods, whose flows were never on another node.
        `${ip} daddr @learning_udp fib daddr . iif oif exists ${udp.learn}`,
        `${udp.isOld} goto pass_on`,
      ],
    }),
    pass_on: of("passing", {
      rules: [
        // It is in a loop, because the speakers disagree for a moment. A repeated one will find its node.
        `${ttl} ${returnedTtl + 1} drop`,
        ...passOnRules(family, sendBy("announcers"), [
          `meta l4proto != udp ${sendBy("gateways")}`,
          `${ip} daddr @passing_udp ${sendBy("gateways")}`,
        ]),
      ],
    }),
    ping: of("ping", {
      hook: `nat hook prerouting priority ${pingPriority}`,
      rules: [`${icmp} type echo-request ${ip} daddr @addresses redirect`],
    }),
    // No proxy has taken these packets, and they would go back to where they came from.
    forward: of("refusal", {
      hook: `filter hook forward priority ${forwardPriority}`,
      rules: [
        "ct state != new accept",
        `${ip} daddr != @addresses accept`,
        `${ip} daddr . meta l4proto . th dport @open accept`,
        "meta l4proto tcp fib daddr . iif oif exists reject with tcp reset",
        "meta l4proto udp fib daddr . iif oif exists reject",
      ],
    }),
    postrouting: {
      hook: `filter hook postrouting priority ${postroutingPriority}`,
      rules: [`tcp flags & (syn | rst) != 0 ${ip} daddr . tcp dport @checks accept`, `${ip} saddr @sent`],
    },
  };
}

/** An element may have expired, and deleting it would be an error. So all are replaced. */
function timedElements(table: string, moved: readonly AddressRule[], nowMs: number): string[] {
  const until = ({ address }: AddressRule, untilMs?: number, value?: string): string[] =>
    timed(address, untilMs, nowMs, value);
  const elementOf: Record<(typeof timedSets | typeof maps)[number], (rule: AddressRule) => string[]> = {
    // A node stays in the list for longer than those before it.
    passing: (rule) => until(rule, rule.receivesUntilMs ?? rule.passOn?.untilMs),
    passing_udp: (rule) =>
      rule.passOn?.learnsUdpUntilMs === undefined ? [] : until(rule, rule.passOn.untilMs),
    learning_udp: (rule) => until(rule, rule.passOn?.learnsUdpUntilMs),
    gateways: (rule) => until(rule, rule.passOn?.untilMs, rule.passOn?.gateway),
    announcers: (rule) => (rule.announcer ? until(rule, rule.receivesUntilMs, rule.announcer) : []),
  };
  return [...timedSets, ...maps].flatMap((name, at) => [
    `flush ${at < timedSets.length ? "set" : "map"} ${table} ${name}`,
    ...elements("add", table, name, moved.flatMap(elementOf[name])),
  ]);
}
