import { compareText, isEqual } from "#core/equal/mod.ts";
import { Index, Table } from "#core/table/mod.ts";
import { addChangedKeys, type Missing, type ReportedChanges, ReportedRows } from "./reported_rows.ts";
import type { AddressConflict, SpeakerState } from "./shapes/mod.ts";
import { significantFields } from "./significant_fields.ts";

type Announcement = SpeakerState["announcements"][number];

const none: readonly never[] = [];

/**
 * Merges the reports of all reachable speakers, to look up which nodes announce an address or a Service, over layer 2
 * or BGP. A report is the state that one speaker sends to the controller.
 */
export class AnnouncerIndex {
  readonly #nodes = new Map<string, ReportedRows>();
  readonly #reports = new Table<SpeakerState>((a, b) => isEqual(significantFields(a), significantFields(b)));
  readonly #index = new Index();
  /** The nodes that report each address, that have sent a route for each Service, and that fail to announce each Service. */
  readonly #layer2 = new Map<string, readonly string[]>();
  readonly #routed = new Map<string, readonly string[]>();
  readonly #missing = new Map<string, readonly string[]>();
  #conflicts = new Map<string, (AddressConflict & { node: string })[]>();

  /** Replaces the node's report, or removes it if `state` is undefined. Returns the addresses and Services that this affects. */
  set(node: string, state: SpeakerState | undefined): ReportedChanges {
    const before = this.#reports.get(node);
    const rows = this.#nodes.getOrInsertComputed(node, () => new ReportedRows());
    const { addresses, services } = rows.set(state);
    this.#reports.put(node, state);
    if (!state) this.#nodes.delete(node);
    updateNodeLists(this.#layer2, addresses, node, rows.layer2);
    updateNodeLists(this.#missing, services, node, rows.missing);
    updateNodeLists(this.#routed, services, node, rows.routed);
    if (before?.conflicts?.length || state?.conflicts?.length) this.#indexConflicts(addresses);
    if (addresses.size + services.size > 0 || before?.routes !== state?.routes) this.#index.changed();
    return { addresses, services };
  }

  /** Empties the index. This also works after an exception has interrupted {@link set}. */
  clear(): void {
    for (const index of [this.#nodes, this.#layer2, this.#routed, this.#missing, this.#conflicts])
      index.clear();
    this.#reports.replace(new Map());
    this.#index.changed();
  }

  /** Adds the addresses whose conflicts have started, changed or ended. */
  #indexConflicts(changed: Set<string>): void {
    const before = this.#conflicts;
    const all = this.states().flatMap(({ node, conflicts = [] }) =>
      conflicts.map((one) => ({ ...one, node })),
    );
    this.#conflicts = Map.groupBy(
      all.sort((a, b) => a.since - b.since),
      ({ address }) => address,
    );
    addChangedKeys(changed, before, this.#conflicts, isSameConflicts);
  }

  /**
   * The reports of all reachable speakers. Their counters and per-address lists are current, but a change of those does not make
   * derived tables recompute.
   */
  states(): SpeakerState[] {
    return [...this.#reports.values()];
  }

  stateOf(node: string): SpeakerState | undefined {
    return this.#reports.get(node);
  }

  rowsOf(node: string): Omit<ReportedRows, "set"> | undefined {
    return this.#index.read(this.#nodes).get(node);
  }

  hasRouteTo(peer: string): boolean {
    return this.#index
      .read(this.states())
      .some(({ routes }) => routes.some(({ peers }) => peers.includes(peer)));
  }

  /** Other hosts that use an address of ours, as the nodes report them. */
  conflicts(): (AddressConflict & { node: string })[] {
    return [...this.#index.read(this.#conflicts).values()].flat().filter(({ isProxy }) => !isProxy);
  }

  /** The answers of routers with proxy ARP. Speakers report them among the conflicts, but they take no traffic away. */
  proxyAnswers(): (AddressConflict & { node: string })[] {
    return [...this.#index.read(this.#conflicts).values()].flat().filter(({ isProxy }) => isProxy);
  }

  /** The conflicts of one address, the oldest first. */
  conflictsOf(address: string): readonly (AddressConflict & { node: string })[] {
    return (
      this.#index
        .read(this.#conflicts)
        .get(address)
        ?.filter(({ isProxy }) => !isProxy) ?? none
    );
  }

  /** Addresses that at least one speaker answers for, probes for or hands over. */
  layer2Addresses(): IterableIterator<string> {
    return this.#index.read(this.#layer2).keys();
  }

  /** Every node that reports the address, the latest first. */
  layer2Of(address: string): (readonly [node: string, Announcement])[] {
    return (this.#index.read(this.#layer2).get(address) ?? none)
      .map((node) => [node, this.#nodes.get(node)?.layer2.get(address) as Announcement] as const)
      .sort(([, a], [, b]) => b.since - a.since);
  }

  /**
   * The nodes that get the address's traffic, the latest first, without those that still probe for it or hand it over. A stand-in
   * answers on behalf of a node whose speaker restarts, so that node is listed in its place.
   */
  answeringFor(address: string): string[] {
    const reporting = this.#index.read(this.#layer2).get(address) ?? none;
    const only = reporting.length === 1 && this.#nodes.get(reporting[0] as string)?.layer2.get(address);
    // The console's map calls this for every address, and nearly all addresses have a single ordinary announcing node.
    if (only && only.interfaces.length > 0 && (only.yieldingTo ?? only.standsInFor) === undefined)
      return [...reporting];
    if (reporting.length === 0) return [];
    const nodes = this.layer2Of(address)
      .filter(([node, { interfaces }]) => interfaces.length > 0 || this.#nodes.get(node)?.isRecordOnly)
      .filter(([, { yieldingTo, standsInFor }]) => yieldingTo === undefined || yieldingTo === standsInFor)
      .map(([node, { standsInFor }]) => standsInFor ?? node);
    return nodes.length > 1 ? [...new Set(nodes)] : nodes;
  }

  /** The nodes that sent a route for the Service to a router, sorted. */
  bgpOf(service: string): readonly string[] {
    return this.#index.read(this.#routed).get(service) ?? none;
  }

  /** The nodes that should announce the Service and do not, each with the reason. */
  missingOf(service: string): Missing[] {
    // A node without a BGP peer is configured that way, so it is not listed. If no node has a peer, core/report raises
    // a problem of its own.
    return (this.#index.read(this.#missing).get(service) ?? none)
      .flatMap((node) => this.#nodes.get(node)?.missing.get(service) ?? none)
      .filter(({ why }) => why.code !== "state.no-peer");
  }
}

/** Compares conflicts without the time of the other host's last frame. */
function isSameConflicts(a: readonly AddressConflict[], b: readonly AddressConflict[]): boolean {
  const timeless = (conflict: AddressConflict): object => ({ ...conflict, lastAt: undefined });
  return isEqual(a.map(timeless), b.map(timeless));
}

/** Adds the node to the sorted list of each key that `reported` has, and removes it from the others. */
function updateNodeLists(
  lists: Map<string, readonly string[]>,
  keys: Iterable<string>,
  node: string,
  reported: { has(key: string): boolean },
): void {
  for (const key of keys) {
    if (reported.has(key) === (lists.get(key)?.includes(node) ?? false)) continue;
    const nodes = lists.get(key)?.filter((other) => other !== node) ?? [];
    if (reported.has(key)) lists.set(key, nodes.concat(node).sort(compareText));
    else if (nodes.length > 0) lists.set(key, nodes);
    else lists.delete(key);
  }
}
