/*
 * Turns return paths (`metallb.io/return-via`) into routes, routing rules and an nftables table, which send the replies
 * from a Service's address through a chosen gateway.
 *
 * A reply gets the Service's address back only after routing, so a routing rule cannot match that address. Instead,
 * nftables recognises the reply by its conntrack entry, and sets a packet mark. Routing rules send a marked packet to a
 * table with one default route, unless `main` has a more specific route. Each set of next hops has its own table, and
 * the packet mark is that table's offset. No reply is therefore without its route during a change.
 *
 * Strict `rp_filter` looks up the way back when a request arrives. That lookup ignores the packet mark unless the node
 * has the sysctl `src_valid_mark`, which the speaker must not set. The lookup does use three bits of the DSCP. A
 * request therefore has these bits set while it is routed, and its packet mark stores their original value.
 *
 * With `metallb.io/egress`, the directions are reversed. egress_rules.ts sets the packet mark of a flow's first packet.
 */

import { isEqual } from "#core/equal/mod.ts";
import {
  type KernelRoute,
  type KernelState,
  mainTable,
  type NextHop,
  type NftChain,
  type NftSet,
  nftSet,
  nftTable,
  noTable,
  type Routing,
  type RoutingRule,
  sortedHops,
} from "#core/kernel/mod.ts";
import {
  type AddressRange,
  type Family,
  formatAddress,
  mergeRanges,
  parseAddress,
  rangeContains,
} from "#core/net/mod.ts";
import { nftSyntax } from "./forwarding.ts";
import { dummyAddresses } from "./path_probe.ts";
import type { ReturnPath } from "./return_paths.ts";

/** The routing tables, rule priorities and packet mark bits that the speaker may use. They come from its flags. */
export interface ReturnNumbers {
  /** The speaker's routing tables have the numbers after this one. */
  readonly table: number;
  /** The speaker's routing rules have this priority and the next one. */
  readonly priority: number;
  /** At least four adjacent bits of the packet mark. The highest identifies a request, and the others select a table. */
  readonly markMask: number;
}

export interface ReturnRules extends KernelState {
  /** The statement by which another nftables table sends a packet by the return path of these addresses. */
  readonly marks: readonly { readonly ranges: readonly AddressRange[]; readonly setMark: string }[];
}

const returnTablesMax = 255;
/** DSCPs that end in 111 are for local use (RFC 2474 §6). */
const dscpBits = 7;
/**
 * Cilium uses these bits to say what the rest of a packet mark means. They are clear in our marks, so the two never
 * match.
 */
const foreignBits = 0x0f00;
/** This priority comes after kube-proxy's chains and the usual firewalls. */
const lastPriority = 400;

/** Builds the kernel state for the paths. Routing tables that already exist in `found` keep their numbers. */
export function returnRules(
  paths: readonly ReturnPath[],
  strictInterfaces: readonly string[],
  found: Routing,
  numbers: ReturnNumbers,
): ReturnRules | { readonly error: string } {
  const plan = new Plan(found, numbers);
  const { lowestBit, compared, keep } = bitsOf(numbers.markMask);
  const sets: Record<string, NftSet> = {};
  const replies: string[] = [];
  const requests: string[] = [];
  const egressRequests: string[] = [];
  const egressReplies: string[] = [];
  const marks: ReturnRules["marks"][number][] = [];
  const strictHops: NextHop[] = [];
  for (const same of Map.groupBy(paths, ({ family, nextHops }) =>
    JSON.stringify([family, sortedHops(nextHops)]),
  ).values()) {
    const [{ family, nextHops }] = same as [ReturnPath];
    const table = plan.tableFor(family, nextHops);
    const mark = (table - numbers.table) * lowestBit;
    plan.addRules(family, `fwmark ${hex(mark)}/${hex(compared)}`, table);
    const name = `${family}_${table}`;
    const ranges = mergeRanges(same.flatMap(({ ranges }) => ranges));
    sets[name] = nftSet(`type ${family}_addr; flags interval;`, ranges.map(interval));
    const [isOfPath, isEgress] = ["original", "reply"].map(
      (side) => `ct ${side} ${nftSyntax[family].ip} daddr @${name}`,
    );
    const setMark = `meta mark set ${keep} | ${hex(mark)}`;
    marks.push({ ranges, setMark });
    replies.push(`${isOfPath} ${setMark} accept`);
    egressRequests.push(`ct status snat ${isEgress} ${setMark} accept`);
    const strict = nextHops.filter((hop) => family === "ipv4" && strictInterfaces.includes(hop.interface));
    // A path probe imitates a request, but has no conntrack entry.
    for (const match of [isOfPath, `ip saddr ${dummyAddresses.ipv4}`])
      requests.push(...strict.map((hop) => `iifname "${hop.interface}" ${match} goto set_dscp`));
    egressReplies.push(...strict.map((hop) => `iifname "${hop.interface}" ${isEgress} goto set_dscp`));
    strictHops.push(...strict);
  }
  if (strictHops.length > 0)
    plan.addRules("ipv4", `tos ${hex(dscpBits << 2)}`, plan.tableFor("ipv4", strictHops));
  if (plan.isFull)
    return { error: `--return-mark-mask has room for ${plan.tables.length} sets of gateways of each family` };
  const isReply = "ct direction reply goto replies";
  const chains = {
    replies: { rules: [...replies, ...egressReplies] },
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: lastPriority },
      rules: [isReply, ...egressRequests, ...requests],
    },
    // This chain handles the replies of Pods on the host network, and the node's ICMP errors.
    output: { hook: { type: "route", name: "output", priority: lastPriority }, rules: [isReply] },
    ...(strictHops.length > 0 && dscpChains(numbers.markMask)),
  };
  return {
    tables: new Map([["inet metallb_return", paths.length > 0 ? nftTable(sets, chains) : noTable]]),
    policy: { routes: plan.routes, rules: plan.rules },
    marks,
  };
}

function dscpChains(mask: number): Record<string, NftChain> {
  const { requestBit, lowestBit, compared, keep } = bitsOf(mask);
  const forEachDscp = (rule: (dscp: number, mark: string) => string): NftChain => ({
    rules: Array.from({ length: 64 }, (_, dscp) =>
      rule(dscp, hex(requestBit + (dscp & dscpBits) * lowestBit)),
    ),
  });
  const afterRouting = (name: string): NftChain => ({
    hook: { type: "filter", name, priority: -lastPriority },
    rules: [`meta mark & ${hex(requestBit)} != 0 goto restore_dscp`],
  });
  return {
    set_dscp: forEachDscp(
      (dscp, mark) => `ip dscp ${dscp} meta mark set ${keep} | ${mark} ip dscp set ${dscp | dscpBits} accept`,
    ),
    restore_dscp: forEachDscp(
      (dscp, mark) =>
        `meta mark & ${hex(compared)} == ${mark} ip dscp ${dscp | dscpBits} ip dscp set ${dscp} meta mark set ${keep} accept`,
    ),
    forward: afterRouting("forward"),
    input: afterRouting("input"),
  };
}

/** Assigns a routing table to each set of next hops, and collects the routes and rules. */
class Plan {
  readonly routes: KernelRoute[] = [];
  readonly rules: RoutingRule[] = [];
  /** The routing tables that a packet mark can select. */
  readonly tables: readonly number[];
  isFull = false;

  constructor(
    private readonly found: Routing,
    private readonly numbers: ReturnNumbers,
  ) {
    const { requestBit, lowestBit } = bitsOf(numbers.markMask);
    const length = Math.min(requestBit / lowestBit - 1, returnTablesMax);
    this.tables = Array.from({ length }, (_, at) => numbers.table + 1 + at);
  }

  tableFor(family: Family, hops: readonly NextHop[]): number {
    const nextHops = sortedHops(hops);
    const [planned, found] = [this, this.found].map(
      ({ routes }) =>
        new Map(
          routes.filter((route) => route.family === family).map((route) => [route.table, route.nextHops]),
        ),
    );
    const table =
      this.tables.find((each) => isEqual(planned?.get(each) ?? found?.get(each), nextHops)) ??
      this.tables.find((each) => !planned?.has(each) && !found?.has(each)) ??
      this.tables.find((each) => !planned?.has(each));
    if (table === undefined) this.isFull = true;
    else if (!planned?.has(table))
      this.routes.push({ family, prefix: family === "ipv4" ? "0.0.0.0/0" : "::/0", table, nextHops });
    return table ?? 0;
  }

  addRules(family: Family, selector: string, table: number): void {
    const { priority } = this.numbers;
    this.rules.push(
      { family, priority, selector, table: mainTable, skipsDefault: true },
      { family, priority: priority + 1, selector, table },
    );
  }
}

/** Formats an address range as `nft` lists it. */
export function interval({ first, last }: AddressRange): string {
  return first.value === last.value ? formatAddress(first) : `${formatAddress(first)}-${formatAddress(last)}`;
}

/** Splits the mask of the packet mark. `keep` is the nftables expression for the bits of other programs. */
function bitsOf(mask: number): { lowestBit: number; requestBit: number; compared: number; keep: string } {
  const compared = (mask | foreignBits) >>> 0;
  return {
    compared,
    lowestBit: (mask & -mask) >>> 0,
    requestBit: 2 ** (31 - Math.clz32(mask)),
    keep: `meta mark & ${hex(~compared >>> 0)}`,
  };
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

/** Returns the nftables statement that sends a packet by the return path of an address, if the address has one. */
export function packetMarkStatementFor(marks: ReturnRules["marks"], text: string): string | undefined {
  const address = parseAddress(text);
  return marks.find(({ ranges }) => ranges.some((range) => address && rangeContains(range, address)))
    ?.setMark;
}
