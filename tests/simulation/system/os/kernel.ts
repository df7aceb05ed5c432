import type { RoutingChange } from "#core/kernel/difference.ts";
import { elementChanges, noRouting, parseClassId } from "#core/kernel/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { anyNode } from "#core/traffic/mod.ts";
import type { Kernel } from "../../../../speaker/kernel/mod.ts";
import type { Host } from "./lan.ts";
import { currentProcess } from "./process.ts";

/** A speaker's transactions, as data, go to its node's tables. What the rules do with a packet is tested on the real kernel. */
export function kernelOf(host: Host): Kernel {
  const { tables, lan } = host;
  host.speakerTimeOrigin = performance.timeOrigin;
  return {
    changed() {},
    readTable: async (name) => tables.list(name, host.tableTime),
    async readCounters(name) {
      const table = tables.list(name, host.tableTime);
      table.sets.get("checked")?.elements.set("0", { counter: { packets: host.checks, bytes: 0 } });
      for (const [address, counted] of host.addressBytes)
        for (const [set, bytes] of Object.entries(counted)) {
          const elements = table.sets.get(set)?.elements;
          if (elements?.has(address)) elements.set(address, { counter: { packets: 1, bytes } });
        }
      return table;
    },
    readRoutes: async () => ({ main: noRouting, policy: host.policy, foreign: [] }),
    readLinks: async () => ({
      // Only return paths need the subnets, and only a node with several cards has those.
      subnets: host.cards.slice(1).map(({ name, plug }) => ({
        name,
        connected: [`${plug.ipv4}/${plug.prefixLength}`, `${plug.ipv6}/64`].map(parsePrefix),
      })),
      addresses: [],
      strict: [],
      defaults: [],
      toHosts: [],
      gateways: [],
    }),
    /** `nft` takes its time, so speakers disagree for a moment. */
    async apply(transaction) {
      const { table, changes } = transaction;
      if (!table) return changeRouting(host, changes);
      const runsNft = !elementChanges(transaction, host.tableTime);
      globalThis.traceWork?.(runsNft ? "nft" : "elementChanges");
      const { random, scheduler, name } = currentProcess();
      await Bun.sleep(10 + random() ** 4 * 300 + (runsNft ? host.nftDelayMs : 0));
      try {
        tables.apply(table, changes, host.tableTime);
      } catch (error) {
        scheduler.fail("no-crash", `the kernel refuses a transaction of ${name}: ${error.message}`);
      }
    },
    async probe(probes) {
      const hasRules = (each: Host, gateway: string) =>
        each.tables.rulesOf(tableName(gateway, "metallb_paths"), "probe").length > 0;
      const returned = probes.filter(({ gateway }) => {
        const to = lan.cardWith(gateway);
        const from = to && host.cardIn(to.plug.subnet);
        if (!from || lan.guards.values().some((drops) => drops(host, to.host))) return false;
        return (
          [host, to.host].every((each) => hasRules(each, gateway)) &&
          lan.frameMs(from, to) &&
          lan.frameMs(to, from)
        );
      });
      await Bun.sleep(returned.length === probes.length ? 2 : 250);
      return returned.map(({ gateway }) => gateway);
    },
    async isResolved({ address }) {
      const to = lan.cardWith(address);
      const from = to && host.cardIn(to.plug.subnet);
      // The kernel sends three requests.
      return !from || [1, 2, 3].some(() => lan.frameMs(from, to) && lan.frameMs(to, from));
    },
    countConnections: async () => ({ counts: new Map(), entriesRead: 0 }),
    async deleteConntrackEntries() {},
    close() {},
  };
}

function changeRouting(host: Host, changes: readonly RoutingChange[]): void {
  for (const { do: verb, route, rule } of changes) {
    const added = (item: object | undefined) => (item && verb !== "delete" ? [item] : []);
    const { routes, rules } = host.policy;
    host.policy = {
      routes: [
        ...routes.filter((each) => each.prefix !== route?.prefix || each.table !== route.table),
        ...added(route),
      ],
      rules: [...rules.filter((each) => !Bun.deepEquals(each, rule)), ...added(rule)],
    };
  }
}

export interface Segment {
  readonly address: string;
  readonly port: number;
  readonly bucket: number;
  readonly isSyn?: boolean;
  /** This node has held back a reset of its flow. */
  readonly isStray?: boolean;
  readonly ttl: number;
}

type Hop = { gateway: string; ttl: number } | "dropped" | undefined;

const tableName = (address: string, table: string) => `${address.includes(":") ? "ip6" : "ip"} ${table}`;

/** Finds nothing after the table's lease. */
function leased(host: Host, address: string) {
  const { tables } = host;
  return (table: string, set: string, key: string) => {
    const name = tableName(address, table);
    return tables.lookUp(name, "lease", "0", host.tableTime) && tables.lookUp(name, set, key, host.tableTime);
  };
}

/** Whether the table's set of dead nodes has the node whose number is in the low bits of that packet priority. */
export function isAvoided(host: Host, address: string, table: string, priority: string | undefined): boolean {
  const has = (number: number) => leased(host, address)(table, "dead_nodes", `${number}`) !== undefined;
  return priority !== undefined && has(anyNode) && has(parseClassId(priority) % 2 ** 20);
}

/** Whether the node drops a reset that it first had to send at that time. */
export function delaysReset(host: Host, address: string, firstAtMs: number): boolean {
  const set = performance.now() < Math.max(firstAtMs + 1_000, host.holdsResetsUntilMs) ? "lease" : "settling";
  return leased(host, address)("metallb_resets", set, "0") !== undefined;
}

/** Where a node sends a TCP segment that it does not know (docs/internals/kernel.md). Undefined: its proxy gets it. */
export function passedOn(host: Host, segment: Segment): Hop {
  return (segment.ttl < 160 && byBucketOrMove(host, segment)) || byRound(host, segment);
}

function byRound(host: Host, { address, ttl, isSyn, isStray }: Segment): Hop {
  const set = ttl > 160 || isStray ? "lease" : "settling";
  if (isSyn || ttl === 160 || !leased(host, address)("metallb_resets", set, "0")) return undefined;
  const rules = host.tables.rulesOf(tableName(address, "metallb_resets"), "round");
  // The copies of a node that is cut off are left out.
  const [, firstTtl, gateway] = /set (\d+) dup to (\S+) drop/.exec(rules.join("\n")) ?? [];
  return gateway && { gateway, ttl: (ttl > 160 ? ttl : Number(firstTtl)) - 1 };
}

function byBucketOrMove(host: Host, { address, port, bucket, isSyn, ttl }: Segment): Hop {
  const lookUp = leased(host, address);
  const chain = lookUp("metallb_buckets", "ports", `${address} . tcp . ${port}`)?.value.replace("jump ", "");
  if (ttl <= 8 || !(chain ?? (!isSyn && lookUp("metallb", "passing", address)))) return undefined;
  if (!chain && ttl === 9)
    return host.tables.rulesOf(tableName(address, "metallb"), "looped")[0].startsWith("drop")
      ? "dropped"
      : undefined;
  const [home, first, next] = chain
    ? ["owner", "first", "next"].map(
        (map) => lookUp("metallb_buckets", `${chain}_${map}`, `${bucket}`)?.value,
      )
    : ["announcers", "announcers", "gateways"].map((map) => lookUp("metallb", map, address)?.value);
  const owner = chain && lookUp("metallb_buckets", `${chain}_nodes`, `${bucket}`)?.value;
  if (ttl > 24 && isSyn && isAvoided(host, address, "metallb_buckets", owner)) return undefined;
  if (ttl > 24 && home) return { gateway: home, ttl: 23 };
  if (ttl >= 23 && isSyn) return undefined;
  const gateway = (ttl >= 23 && first) || (ttl > 9 && next);
  return gateway ? { gateway, ttl: Math.min(ttl, 23) - 1 } : home && { gateway: home, ttl: 7 };
}
