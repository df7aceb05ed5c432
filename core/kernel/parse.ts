/** Reads what `nft`, `ip` and `conntrack` print. The functions throw if it has another form. */
import * as v from "valibot";
import {
  type AddressText,
  canonicalAddress,
  type Family,
  formatAddress,
  formatPrefix,
  parsePrefix,
  prefixToRange,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { protocolNames } from "./elements.ts";
import {
  type ForeignRoute,
  type KernelRoute,
  mainMetric,
  mainTable,
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  type Routing,
  type RoutingRule,
  sortedHops,
} from "./state.ts";

/** libnftables-json(5). A table may have 100,000 elements, so the schema leaves them out. */
const setSchema = v.object({
  name: v.string(),
  type: v.union([v.string(), v.array(v.string())]),
  /** Only the sets that packets fill have one. */
  timeout: v.optional(v.number()),
  elem: v.optional(v.array(v.any()), []),
});
const chainSchema = v.object({
  name: v.string(),
  type: v.optional(v.string(), ""),
  hook: v.optional(v.string()),
  prio: v.optional(v.number(), 0),
  policy: v.optional(v.string(), "accept"),
});
const objectSchema = v.partial(
  v.object({
    table: v.object({ flags: v.optional(v.unknown()) }),
    set: setSchema,
    map: setSchema,
    chain: chainSchema,
    rule: v.object({ chain: v.string(), comment: v.optional(v.string(), "") }),
  }),
);
const tableSchema = v.pipe(v.string(), v.parseJson(), v.object({ nftables: v.array(objectSchema) }));

type Listed =
  | string
  | number
  | { concat: Listed[] }
  | { range: string[] }
  | { prefix: { addr: string; len: number } }
  | { jump?: { target: string }; goto?: { target: string } };
type ListedKey = Listed | { elem: { val: Listed; expires?: number; counter?: NftElement["counter"] } };

/** Takes the output of `nft --json --numeric-protocol list table`. */
export function parseTable(text: string, now: SteadyMs): NftTable {
  const sets = new Map<string, NftSet>();
  const chains = new Map<string, NftChain & { rules: string[] }>();
  let isUnusable = false;
  for (const { table, set, map, chain, rule } of v.parse(tableSchema, text).nftables) {
    // Such a table is dormant, belongs to another program, or drops what our rules let through.
    isUnusable ||= table?.flags !== undefined || (chain !== undefined && chain.policy !== "accept");
    const { name, type = [], timeout, elem = [] } = set ?? map ?? {};
    const elements = timeout ? undefined : new Map(elem.map((each) => elementOf(each, [type].flat(), now)));
    if (name) sets.set(name, { kind: set ? "set" : "map", declaration: "", elements });
    const hook = chain?.hook ? { type: chain.type, name: chain.hook, priority: chain.prio } : undefined;
    if (chain) chains.set(chain.name, { hook, rules: [] });
    if (rule) chains.get(rule.chain)?.rules.push(rule.comment);
  }
  return { sets, chains, isUnusable };
}

function elementOf(
  item: ListedKey | [ListedKey, Listed],
  types: string[],
  now: SteadyMs,
): [string, NftElement] {
  const [key, value] = Array.isArray(item) ? item : [item];
  const { val, expires, counter } = typeof key === "object" && "elem" in key ? key.elem : { val: key };
  const untilMs = expires === undefined ? undefined : now + expires * 1_000;
  return [
    textOf(val, types),
    { value: value === undefined ? undefined : textOf(value, []), untilMs, counter },
  ];
}

function textOf(item: Listed, types: readonly string[]): string {
  if (types[0] === "ifname") return `"${item}"`;
  if (typeof item !== "object") return (types[0] === "inet_proto" && protocolNames[item]) || `${item}`;
  if ("concat" in item) return item.concat.map((each, at) => textOf(each, types.slice(at))).join(" . ");
  if ("range" in item) return item.range.join("-");
  if (!("prefix" in item)) return item.jump ? `jump ${item.jump.target}` : `goto ${item.goto?.target}`;
  const prefix = parsePrefix(`${item.prefix.addr}/${item.prefix.len}`);
  return prefix ? Object.values(prefixToRange(prefix)).map(formatAddress).join("-") : "";
}

export interface FoundRoutes {
  readonly main: Routing;
  readonly policy: Routing;
  readonly foreign: readonly ForeignRoute[];
}

const optionalText = v.optional(v.string());
const hop = { gateway: optionalText, via: v.optional(v.object({ host: v.string() })), dev: optionalText };
const routeSchema = v.object({
  ...hop,
  dst: v.string(),
  table: v.optional(v.string(), `${mainTable}`),
  protocol: optionalText,
  metric: v.optional(v.number()),
  prefsrc: optionalText,
  nexthops: v.optional(v.array(v.object(hop))),
});
const ruleSchema = v.object({
  priority: v.number(),
  protocol: optionalText,
  fwmark: optionalText,
  fwmask: v.optional(v.string(), "0xffffffff"),
  tos: optionalText,
  table: optionalText,
  suppress_prefixlen: v.optional(v.number()),
});
const spellings = { ipv4: { all: "0.0.0.0/0", length: 32 }, ipv6: { all: "::/0", length: 128 } } as const;

/** Takes the output of `ip -json -N` for `route show table all` and `rule show`. */
export function parseRoutes(
  listings: readonly { family: Family; routes: string; rules: string }[],
  protocol: number,
): FoundRoutes {
  const main: KernelRoute[] = [];
  const routes: KernelRoute[] = [];
  const rules: RoutingRule[] = [];
  const foreign: ForeignRoute[] = [];
  for (const { family, ...texts } of listings) {
    const { all, length } = spellings[family];
    for (const { dst, ...route } of v.parse(v.array(routeSchema), JSON.parse(texts.routes || "[]"))) {
      const prefix = parsePrefix(dst === "default" ? all : dst.includes("/") ? dst : `${dst}/${length}`);
      if (!prefix) continue;
      const hops = (route.nexthops ?? [route]).flatMap(({ via, gateway: address = via?.host, dev = "" }) =>
        address === undefined ? [] : { address, interface: dev },
      );
      const table = Number(route.table);
      const isOurs =
        Number(route.protocol) === protocol && (table !== mainTable || route.metric === mainMetric);
      if (isOurs)
        (table === mainTable ? main : routes).push({
          family,
          prefix: formatPrefix(prefix),
          table,
          nextHops: sortedHops(hops),
        });
      else if (table === mainTable)
        foreign.push({ prefix, device: hops.length === 0 ? route.dev : undefined, source: route.prefsrc });
    }
    for (const { priority, fwmark, tos, ...rule } of v.parse(
      v.array(ruleSchema),
      JSON.parse(texts.rules || "[]"),
    )) {
      if (Number(rule.protocol) !== protocol || (fwmark ?? tos) === undefined) continue;
      const selector = fwmark ? `fwmark ${fwmark}/${rule.fwmask}` : `tos 0x${Number(tos).toString(16)}`;
      const skipsDefault = rule.suppress_prefixlen !== undefined;
      rules.push({ family, priority, selector, table: Number(rule.table), skipsDefault });
    }
  }
  return { main: { routes: main, rules: [] }, policy: { routes, rules }, foreign };
}

/** A conntrack entry. */
export interface Flow {
  readonly protocol: "tcp" | "udp";
  /** For a TCP flow, whether the connection is established. */
  readonly isOpen: boolean;
  readonly isAnswered: boolean;
  readonly original: FlowEnds;
  readonly reply: FlowEnds;
}

interface FlowEnds {
  readonly source: AddressText;
  readonly destination: AddressText;
  readonly sourcePort: number;
  readonly destinationPort: number;
}

/** Takes a line of `conntrack --dump`. Undefined for other protocols. */
export function parseFlow(line: string): Flow | undefined {
  const protocol = line.slice(0, line.indexOf(" "));
  const [original, reply] = line
    .matchAll(/ src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+)/g)
    .map(([, sourceText = "", destinationText = "", from, to]): FlowEnds | undefined => {
      const [source, destination] = [canonicalAddress(sourceText), canonicalAddress(destinationText)];
      return (
        source &&
        destination && { source, destination, sourcePort: Number(from), destinationPort: Number(to) }
      );
    });
  if ((protocol !== "tcp" && protocol !== "udp") || !original || !reply) return undefined;
  return { protocol, isOpen: flowLine.isOpen(line), isAnswered: flowLine.isAnswered(line), original, reply };
}

/** Reads single fields from a line of `conntrack --dump`, which costs far less than {@link parseFlow}. */
export const flowLine = {
  source: (line: string): string => valueAt(line, line.indexOf(" src=")),
  destination: (line: string): string => valueAt(line, line.indexOf(" dst=")),
  replySource: (line: string): string => valueAt(line, line.lastIndexOf(" src=")),
  replyDestination: (line: string): string => valueAt(line, line.lastIndexOf(" dst=")),
  isTcpOrUdp: (line: string): boolean => line.startsWith("tcp ") || line.startsWith("udp "),
  isOpen: (line: string): boolean =>
    line.startsWith("udp ") || (line.startsWith("tcp ") && line.includes(" ESTABLISHED ")),
  isAnswered: (line: string): boolean => !line.includes("[UNREPLIED]"),
};

function valueAt(line: string, fieldAt: number): string {
  const start = fieldAt + " src=".length;
  return line.slice(start, line.indexOf(" ", start));
}
