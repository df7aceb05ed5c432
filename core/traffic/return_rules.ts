/*
 * Return paths as scripts for `ip -batch` and `nft -f`.
 *
 * A reply gets the Service's address back only after routing, so conntrack recognises it, and nftables marks it. Rules
 * send a marked packet to a table with one default route, unless `main` has a closer route. Each set of next hops has
 * its own table, and the mark is that table's offset. So a change adds routes, switches the marks, and then deletes
 * routes; no reply is without its route meanwhile.
 *
 * Strict `rp_filter` looks up the way back when a request arrives. That lookup ignores the mark, unless the node has
 * `src_valid_mark`, which is not ours to set. It does use three bits of the DSCP. So a request has them set while it is
 * routed, and its mark holds what they were.
 */
import { type Family, formatAddress } from "#core/net/mod.ts";
import type { NextHop, ReturnPath } from "./return_paths.ts";

export interface ReturnNumbers {
  /** Marks our routes and rules. */
  readonly protocol: number;
  /** Our tables follow this one. */
  readonly table: number;
  /** Our rules have this priority and the next. */
  readonly priority: number;
  /** Adjacent bits, at least four. The highest marks a request, and the others number the tables. */
  readonly markMask: number;
}

/** Our routes and rules of one family, in the words of `ip`. */
export interface Routing {
  /** The next hops of each table's default route. */
  readonly tables: ReadonlyMap<number, string>;
  readonly rules: ReadonlySet<string>;
}

export type ByFamily<Value> = Readonly<Record<Family, Value>>;

export const returnTable = "inet metallb_return";
const mainTable = 254;
const returnTablesMax = 255;
/** DSCPs that end in 111 are for local use (RFC 2474 §6). */
const dscpBits = 7;
/** Cilium has values in all other bits, and these say which. They are clear in our marks, so we match none of its. */
const foreignBits = 0x0f00;
/** After kube-proxy's chains and the usual firewalls. */
const lastPriority = 400;

/** The rules for the paths. Tables that `found` has keep their numbers. Throws if the mask has too few bits. */
export function returnRules(
  paths: readonly ReturnPath[],
  strictInterfaces: readonly string[],
  found: ByFamily<Routing>,
  numbers: ReturnNumbers,
): { routing: ByFamily<Routing>; nft: string } {
  const plans = { ipv4: new Plan(found.ipv4, numbers), ipv6: new Plan(found.ipv6, numbers) };
  const { requestBit, lowestBit, compared, keep } = bitsOf(numbers.markMask);
  const [sets, replies, requests]: [string[], string[], string[]] = [[], [], []];
  const isStrict = (hop: NextHop): boolean => strictInterfaces.includes(hop.interface);
  const strictHops = paths.flatMap(({ family, nextHops }) =>
    family === "ipv4" ? nextHops.filter(isStrict) : [],
  );

  for (const same of Map.groupBy(
    paths,
    ({ family, nextHops }) => `${family} ${hopsText(nextHops)}`,
  ).values()) {
    const [{ family, nextHops }] = same as [ReturnPath];
    const table = plans[family].tableFor(nextHops);
    const mark = (table - numbers.table) * lowestBit;
    plans[family].addRules(`fwmark ${hex(mark)}/${hex(compared)}`, table);
    const name = `${family}_${table}`;
    const ranges = same.flatMap((path) => path.ranges);
    const elements = ranges.map(({ first, last }) =>
      first.value === last.value ? formatAddress(first) : `${formatAddress(first)}-${formatAddress(last)}`,
    );
    sets.push(
      `set ${name} { type ${family}_addr; flags interval; auto-merge; elements = { ${[...new Set(elements)].join(", ")} }; }`,
    );
    const isOfPath = `ct original ${family === "ipv4" ? "ip" : "ip6"} daddr @${name}`;
    replies.push(`${isOfPath} meta mark set ${keep} | ${hex(mark)} accept`);
    for (const hop of family === "ipv4" ? nextHops.filter(isStrict) : [])
      requests.push(`iifname "${hop.interface}" ${isOfPath} goto set_dscp`);
  }
  if (strictHops.length > 0)
    plans.ipv4.addRules(`tos ${hex(dscpBits << 2)}`, plans.ipv4.tableFor(strictHops));

  const dscps = Array.from({ length: 64 }, (_, dscp) => ({
    dscp,
    mark: hex(requestBit + (dscp & dscpBits) * lowestBit),
  }));
  const isRequest = `meta mark & ${hex(requestBit)} != 0 goto restore_dscp`;
  const chains = [
    chain("replies", replies),
    chain("prerouting", ["ct direction reply goto replies", ...requests], "filter", lastPriority),
    // Replies of Pods on the host network, and the node's ICMP errors.
    chain("output", ["ct direction reply goto replies"], "route", lastPriority),
    ...(strictHops.length === 0
      ? []
      : [
          chain(
            "set_dscp",
            dscps.map(
              ({ dscp, mark }) =>
                `ip dscp ${dscp} meta mark set ${keep} | ${mark} ip dscp set ${dscp | dscpBits} accept`,
            ),
          ),
          chain(
            "restore_dscp",
            dscps.map(
              ({ dscp, mark }) =>
                `meta mark & ${hex(compared)} == ${mark} ip dscp ${dscp | dscpBits} ip dscp set ${dscp} meta mark set ${keep} accept`,
            ),
          ),
          chain("forward", [isRequest], "filter", -lastPriority),
          chain("input", [isRequest], "filter", -lastPriority),
        ]),
  ];
  const table = paths.length > 0 ? [`table ${returnTable} {`, ...sets, ...chains, "}"] : [];
  // Deleting a table that does not exist is an error.
  return {
    routing: plans,
    nft: lines([`add table ${returnTable}`, `delete table ${returnTable}`, ...table]),
  };
}

class Plan implements Routing {
  readonly tables = new Map<number, string>();
  readonly rules = new Set<string>();

  constructor(
    private readonly found: Routing,
    private readonly numbers: ReturnNumbers,
  ) {}

  tableFor(nextHops: readonly NextHop[]): number {
    const text = hopsText(nextHops);
    const { requestBit, lowestBit } = bitsOf(this.numbers.markMask);
    const count = Math.min(requestBit / lowestBit - 1, returnTablesMax);
    const all = Array.from({ length: count }, (_, at) => this.numbers.table + 1 + at);
    const table =
      all.find((each) => (this.tables.get(each) ?? this.found.tables.get(each)) === text) ??
      all.find((each) => !this.tables.has(each) && !this.found.tables.has(each)) ??
      all.find((each) => !this.tables.has(each));
    if (table === undefined)
      throw new Error(`--return-mark-mask has room for ${count} sets of gateways of each family`);
    this.tables.set(table, text);
    return table;
  }

  addRules(selector: string, table: number): void {
    const { priority } = this.numbers;
    this.rules.add(`priority ${priority} ${selector} table ${mainTable} suppress_prefixlength 0`);
    this.rules.add(`priority ${priority + 1} ${selector} table ${table}`);
  }
}

/** Adds or deletes what `these` has and `others` lacks. */
export function routingScript(
  verb: "add" | "delete",
  these: Routing,
  others: Routing,
  protocol: number,
): string {
  const routes = [...these.tables].flatMap(([table, hops]) => {
    const [route, other] = [`default table ${table} protocol ${protocol}`, others.tables.get(table)];
    if (verb === "delete") return other === undefined ? `route delete ${route}` : [];
    // `add` fails if another program has a route there.
    return other === hops ? [] : `route ${other === undefined ? "add" : "replace"} ${route} ${hops}`;
  });
  const rules = [...these.rules.difference(others.rules)].map(
    (rule) => `rule ${verb} ${rule} protocol ${protocol}`,
  );
  return lines([...routes, ...rules]);
}

interface ListedHop {
  readonly gateway?: string;
  readonly via?: { readonly host: string };
  readonly dev: string;
}

interface ListedRule {
  readonly priority: number;
  readonly protocol?: string;
  readonly fwmark?: string;
  readonly fwmask?: string;
  readonly tos?: string;
  readonly table?: string;
  readonly suppress_prefixlen?: number;
}

/** Reads `ip -json -N` for the rules, and for the default routes of our protocol in all tables. Those in `main` are from BGP. */
export function parseRouting(rules: string, routes: string, protocol: number): Routing {
  const listedRoutes: (ListedHop & { table?: string; nexthops?: ListedHop[] })[] = JSON.parse(routes || "[]");
  const listedRules: ListedRule[] = JSON.parse(rules || "[]");
  const tables = listedRoutes
    .filter(({ table = mainTable }) => Number(table) !== mainTable)
    .map(({ table, nexthops, ...only }): [number, string] => [
      Number(table),
      hopsText(
        (nexthops ?? [only]).map(({ gateway, via, dev }) => ({
          address: gateway ?? via?.host ?? "",
          interface: dev,
        })),
      ),
    ]);
  const ours = listedRules
    .filter((rule) => Number(rule.protocol) === protocol && (rule.fwmark ?? rule.tos) !== undefined)
    .map(({ priority, fwmark, fwmask = "0xffffffff", tos, table, suppress_prefixlen: suppressed }) => {
      const selector = fwmark === undefined ? `tos ${hex(Number(tos))}` : `fwmark ${fwmark}/${fwmask}`;
      return `priority ${priority} ${selector} table ${table}${suppressed === undefined ? "" : ` suppress_prefixlength ${suppressed}`}`;
    });
  return { tables: new Map(tables), rules: new Set(ours) };
}

function hopsText(nextHops: readonly NextHop[]): string {
  const texts = nextHops.map(
    ({ address, interface: name }) =>
      `nexthop via ${address.includes(":") ? "inet6 " : ""}${address} dev ${name}`,
  );
  return [...new Set(texts)].sort().join(" ");
}

/** `keep` is the expression for the bits of other programs. */
function bitsOf(mask: number): { lowestBit: number; requestBit: number; compared: number; keep: string } {
  const compared = (mask | foreignBits) >>> 0;
  return {
    compared,
    lowestBit: (mask & -mask) >>> 0,
    requestBit: 2 ** (31 - Math.clz32(mask)),
    keep: `meta mark & ${hex(~compared >>> 0)}`,
  };
}

/** With a type, the name is also the hook. */
function chain(name: string, rules: readonly string[], type?: string, priority?: number): string {
  return [
    `chain ${name} {`,
    ...(type ? [`type ${type} hook ${name} priority ${priority};`] : []),
    ...rules,
    "}",
  ].join("\n");
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join("");
}
