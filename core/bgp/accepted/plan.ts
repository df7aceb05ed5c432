/* Which of the received routes a node installs. The rule above all others: nothing that works today takes another way. */
import {
  type ForeignRoute,
  type KernelRoute,
  mainTable,
  type NextHop,
  sortedHops,
} from "#core/kernel/mod.ts";
import {
  compareAddress,
  formatAddress,
  formatPrefix,
  type IpAddress,
  isLinkLocal,
  maskAddress,
  type Prefix,
  prefixContains,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { type PrefixKey, prefixKey } from "../rib/route.ts";
import type { ReceivedPath, ReceivedRoute, ReceivedRoutes } from "./received_routes.ts";

/** The matching routes of one peer. */
export interface Offer {
  readonly peer: string;
  readonly routes: readonly ReceivedRoute[];
  /** Link-local next hops are on this interface, or else on that of the peer's address. */
  readonly interface?: string;
  readonly address?: IpAddress;
}

/** All that a peer with `metallb.io/accept-routes` has sent. */
export interface PeerImport extends Offer, Pick<ReceivedRoutes, "isComplete" | "isOverLimit"> {
  readonly refused: readonly { readonly prefix: Prefix; readonly why: Reason }[];
  readonly limit: number;
  /** How long the router keeps our routes while the speaker restarts, if graceful restart is on. */
  readonly restartMs: number | undefined;
}

export interface ClusterNetworks {
  readonly pods: readonly Prefix[];
  readonly clusterIps: readonly IpAddress[];
}

export interface RoutePlan {
  readonly routes: readonly KernelRoute[];
  /** The outcome for each route, by peer. A route without `why` is installed. */
  readonly results: ReadonlyMap<string, readonly { route: ReceivedRoute; why?: Reason }[]>;
}

/** The Service network is only known by its addresses. It is taken to be at least this large. */
const serviceLengths = { ipv4: 24, ipv6: 112 } as const;

export function planRoutes(
  offers: readonly Offer[],
  foreign: readonly ForeignRoute[],
  cluster: ClusterNetworks,
): RoutePlan {
  const table = new PrefixTable(foreign);
  const links = new PrefixTable(foreign.filter(({ device }) => device !== undefined));
  const whyHarmful = guard(foreign, table, cluster);
  const all = offers.flatMap((offer) =>
    Array.from(offer.routes, (route) => {
      const hop = hopOf(route.path, offer, links);
      const noHop = hop
        ? undefined
        : reason("accept.next-hop", { address: route.path.nextHops.map(formatAddress)[0] ?? "-" });
      return {
        peer: offer.peer,
        route,
        path: route.path,
        hop,
        why: whyHarmful(route.prefix) ?? noHop,
      };
    }),
  );
  const routes: KernelRoute[] = [];
  const usable = all.filter(({ why }) => !why);
  for (const [prefix, rivals] of Map.groupBy(usable, ({ route }) => formatPrefix(route.prefix))) {
    const best = bestOf(rivals);
    const nextHops = sortedHops(best.flatMap(({ hop }) => hop ?? []));
    routes.push({ family: prefix.includes(":") ? "ipv6" : "ipv4", prefix, table: mainTable, nextHops });
    for (const rival of rivals)
      if (!best.includes(rival)) rival.why = reason("accept.better-path", { peer: best[0]?.peer ?? "" });
  }
  return { routes, results: Map.groupBy(all, ({ peer }) => peer) };
}

/** RFC 4271 §9.1.2.2, up to the step that prefers external peers. Those that are left are equal, and all are used. */
function bestOf<Rival extends { path: ReceivedPath }>(rivals: readonly Rival[]): readonly Rival[] {
  const steps: ((a: ReceivedPath, b: ReceivedPath) => boolean)[] = [
    ...[0, 1, 2].map(
      (index) => (a: ReceivedPath, b: ReceivedPath) => (a.rank[index] ?? 0) < (b.rank[index] ?? 0),
    ),
    (a, b) => a.neighbourAs === b.neighbourAs && a.med < b.med,
    (a, b) => a.isExternal && !b.isExternal,
  ];
  return steps.reduce(
    (left, beats) => left.filter(({ path }) => !left.some((other) => beats(other.path, path))),
    rivals,
  );
}

/** The first next hop that is on a network of the node, and is not the node itself. */
function hopOf(
  { nextHops }: ReceivedPath,
  offer: Offer,
  links: PrefixTable<ForeignRoute>,
): NextHop | undefined {
  const linkOf = (address: IpAddress | undefined): ForeignRoute | undefined =>
    address && links.around({ address, length: 128 });
  for (const address of nextHops) {
    const [text, link] = [formatAddress(address), linkOf(address)];
    const device = isLinkLocal(address) ? (offer.interface ?? linkOf(offer.address)?.device) : link?.device;
    if (device !== undefined && link?.source !== text) return { address: text, interface: device };
  }
  return undefined;
}

/** Why a route would be closer to one of the cluster's networks than the route that this has now. */
function guard(
  foreign: readonly ForeignRoute[],
  table: PrefixTable<ForeignRoute>,
  { pods, clusterIps }: ClusterNetworks,
): (prefix: Prefix) => Reason | undefined {
  const services = clusterIps.map((address) => maskAddress(address, serviceLengths[address.family]));
  const own = foreign.filter(({ device, prefix }) => device !== undefined && prefix.length > 0);
  const networks = new PrefixTable([
    ...services.map((prefix) => ({ prefix, code: "accept.service-network" as const })),
    ...own.map(({ prefix }) => ({ prefix, code: "accept.node-network" as const })),
    ...pods.map((prefix) => ({ prefix, code: "accept.pod-network" as const })),
  ]);
  return (prefix) => {
    if (table.around(prefix)?.prefix.length === prefix.length) return reason("accept.own-route");
    const taken =
      networks.around(prefix) ??
      networks
        .within(prefix)
        .find((network) => (table.around(network.prefix)?.prefix.length ?? 0) < prefix.length);
    return taken && reason(taken.code, { subnet: formatPrefix(taken.prefix) });
  };
}

/** Finds entries by prefix. Of two with the same prefix, the later one counts. */
class PrefixTable<Entry extends { readonly prefix: Prefix }> {
  readonly #byKey: ReadonlyMap<PrefixKey, Entry>;
  readonly #lengths: readonly number[];
  readonly #sorted: readonly Entry[];

  constructor(entries: readonly Entry[]) {
    this.#byKey = new Map(entries.map((entry) => [prefixKey(entry.prefix), entry]));
    this.#lengths = [...new Set(entries.map(({ prefix }) => prefix.length))].sort((a, b) => b - a);
    this.#sorted = [...this.#byKey.values()].sort((a, b) =>
      compareAddress(a.prefix.address, b.prefix.address),
    );
  }

  /** The longest one that contains all of the prefix. */
  around({ address, length }: Prefix): Entry | undefined {
    const longest = Math.min(length, address.family === "ipv4" ? 32 : 128);
    for (const each of this.#lengths) {
      const entry = each <= longest ? this.#byKey.get(prefixKey(maskAddress(address, each))) : undefined;
      if (entry) return entry;
    }
    return undefined;
  }

  *within(prefix: Prefix): Generator<Entry> {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compareAddress((this.#sorted[middle] as Entry).prefix.address, prefix.address) < 0)
        low = middle + 1;
      else high = middle;
    }
    for (
      let entry = this.#sorted[low];
      entry && prefixContains(prefix, entry.prefix.address);
      entry = this.#sorted[++low]
    )
      yield entry;
  }
}
