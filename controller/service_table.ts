import type { Decision } from "#core/ipam/mod.ts";
import { compareAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { ServiceCounts, ServicePage, ServiceQuery, ServiceRow } from "#core/report/mod.ts";
import type { VersionedService } from "#k8s/mod.ts";
import { pageOf } from "./pages.ts";
import { poolRefusals } from "./pool_refusals.ts";

interface Sources {
  view(service: string): VersionedService | undefined;
  decision(service: string): Decision | undefined;
  endpointsReady(service: string): number;
  announcers(decision: Decision): ServiceRow["announcers"];
  /** Whether it has {@link announcers}. */
  isAnnounced(decision: Decision): boolean;
  whyUnannounced(decision: Decision): ServiceRow["pending"];
  missing?(service: string): NonNullable<ServiceRow["missing"]>;
}

export type ServiceState = "pending" | "unannounced" | "partial" | "announced";

interface Entry {
  key: string;
  row: ServiceRow;
  state: ServiceState;
  /** All text that a search covers, in lower case. */
  text: string;
  address: IpAddress | undefined;
}

/** A Service of this controller's class. */
interface Slot {
  readonly key: string;
  /** Undefined: must be built again. */
  entry: Entry | undefined;
  /** Kept apart from the entry, because it is also needed while nobody looks at the rows. */
  state: ServiceState | undefined;
}

/**
 * The Services of this controller's class, as rows. A row is built when it is first needed after a change, so a search
 * over 10,000 of them only compares existing texts.
 */
export class ServiceTable {
  readonly #sources: Sources;
  readonly #slots = new Map<string, Slot>();
  /** Sorted by key; undefined: must be sorted again. */
  #sorted: Slot[] | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  touch(service: string): void {
    const slot = this.#slots.get(service);
    const isServed = this.#isServed(service);
    if (slot) slot.entry = slot.state = undefined;
    if (isServed === (slot !== undefined)) return;
    this.#sorted = undefined;
    if (isServed) this.#slots.set(service, { key: service, entry: undefined, state: undefined });
    else this.#slots.delete(service);
  }

  get size(): number {
    return this.#slots.size;
  }

  stateOf(service: string): ServiceState | undefined {
    const slot = this.#slots.get(service);
    return slot && this.#state(slot);
  }

  #state(slot: Slot): ServiceState | undefined {
    if (slot.state) return slot.state;
    const decision = this.#sources.decision(slot.key);
    if (!decision) return undefined;
    if (decision.addresses.length === 0) slot.state = "pending";
    else if (!this.#sources.isAnnounced(decision)) slot.state = "unannounced";
    else slot.state = this.#sources.missing?.(slot.key).length ? "partial" : "announced";
    return slot.state;
  }

  countsByState(): Record<ServiceState, number> {
    const counts = { pending: 0, unannounced: 0, partial: 0, announced: 0 };
    for (const slot of this.#slots.values()) {
      const state = this.#state(slot);
      if (state) counts[state]++;
    }
    return counts;
  }

  row(service: string): ServiceRow | undefined {
    const entry = this.#entry(this.#slots.get(service));
    return entry && this.#explained(entry);
  }

  query(query: ServiceQuery): ServicePage {
    const search = query.search.trim().toLowerCase();
    const found: Entry[] = [];
    const counts: ServiceCounts = { all: 0, assigned: 0, pending: 0, unannounced: 0, partial: 0 };
    this.#sorted ??= [...this.#slots.values()].sort((a, b) => compareText(a.key, b.key));
    for (const slot of this.#sorted) {
      const entry = slot.entry ?? this.#entry(slot);
      if (!entry?.text.includes(search)) continue;
      if (query.namespaces?.includes(entry.row.namespace) === false) continue;
      for (const state of filters) if (isWanted(entry, state)) counts[state]++;
      if (isWanted(entry, query.state)) found.push(entry);
    }
    if (query.descending) found.reverse();
    const order = orders[query.sort];
    const direction = query.descending ? -1 : 1;
    // Equal entries stay in the order of their names.
    if (order) found.sort((a, b) => direction * order(a, b));
    return { ...pageOf(found, query, (entry) => this.#explained(entry)), counts };
  }

  #isServed(service: string): boolean {
    const decision = this.#sources.decision(service);
    const view = this.#sources.view(service);
    if (!decision || (view?.type !== "LoadBalancer" && decision.external === undefined)) return false;
    for (const { why } of decision.trace) if (why.code === "service.other-class") return false;
    return true;
  }

  #entry(slot: Slot | undefined): Entry | undefined {
    if (!slot || slot.entry) return slot?.entry;
    const { key } = slot;
    const view = this.#sources.view(key);
    const decision = this.#sources.decision(key);
    const state = this.#state(slot);
    if (!view || !decision || !state) return undefined;
    const announcers = this.#sources.announcers(decision);
    const { pool, pending } = decision;
    const missing = this.#sources.missing?.(key) ?? [];
    const addresses = [...decision.addresses];
    const row: ServiceRow = {
      namespace: view.namespace,
      name: view.name,
      addresses,
      ...(pool !== undefined && addresses.length > 0 && { pool }),
      ports: view.ports.map(({ port, protocol }) => `${port}/${protocol}`),
      externalTrafficPolicy: view.externalTrafficPolicy,
      endpointsReady: this.#sources.endpointsReady(key),
      announcers,
      createdAt: view.creationTimestampMs,
      ...(pending && { pending }),
      ...(missing.length > 0 && { missing }),
    };
    const entry: Entry = {
      key,
      row,
      state,
      text: [key, ...addresses, row.pool ?? "", ...announcers.map((one) => one.node)]
        .join("\n")
        .toLowerCase(),
      address: parseAddress(addresses[0] ?? ""),
    };
    slot.entry = entry;
    return entry;
  }

  /** Adds which pools refuse the Service, or why it is not announced; only for rows that are shown. */
  #explained({ row, state, key }: Entry): ServiceRow {
    const decision = this.#sources.decision(key);
    if (state === "pending" && decision) {
      const refusals = poolRefusals(decision.trace);
      return refusals.length > 0 ? { ...row, refusals } : row;
    }
    if (state !== "unannounced" || row.pending || !decision) return row;
    const pending = this.#sources.whyUnannounced(decision);
    return pending ? { ...row, pending } : row;
  }
}

const filters = ["all", "assigned", "pending", "unannounced", "partial"] as const;

function isWanted(entry: Entry, state: ServiceQuery["state"]): boolean {
  if (state === "all") return true;
  return state === "assigned" ? entry.state !== "pending" : entry.state === state;
}

const stateRank: Record<ServiceState, number> = { pending: 0, unannounced: 1, partial: 2, announced: 3 };

const orders: Record<ServiceQuery["sort"], ((a: Entry, b: Entry) => number) | undefined> = {
  name: undefined,
  // Services without an address come last.
  address: (a, b) =>
    a.address && b.address ? compareAddress(a.address, b.address) : a.address ? -1 : b.address ? 1 : 0,
  pool: (a, b) => compareText(a.row.pool ?? "\uffff", b.row.pool ?? "\uffff"),
  // Newest first.
  age: (a, b) => b.row.createdAt - a.row.createdAt,
  state: (a, b) => stateRank[a.state] - stateRank[b.state],
};

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
