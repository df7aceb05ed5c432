import { type AddressChange, type AddressRecord, type ReportTables, withdrawnMs } from "#core/cluster/mod.ts";
import { DerivedTable, neverSame, Table, untracked } from "#core/table/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import {
  type BgpRouteEvent,
  type BgpRouteRecord,
  type PeerProgress,
  routeTransition,
} from "./route_record.ts";

/** The state of each prefix that this node announces over BGP. */
export class BgpRecords {
  readonly #node: string;
  readonly #isRecordOnly: boolean;
  readonly #records = new Table<BgpRouteRecord>(neverSame);
  /** Prefixes by Service. */
  readonly #prefixes = new Table<readonly string[]>(neverSame);
  /** Services by prefix. Thousands may share an aggregate. */
  readonly #services = new Map<string, Set<string>>();
  readonly #withdrawnAt = new Map<string, SteadyMs>();
  readonly #rows = new DerivedTable(this.#records, (prefix) =>
    this.#rowOf(this.#records.get(prefix) as BgpRouteRecord),
  );
  readonly #routes = new DerivedTable(this.#rows, (prefix) => {
    const { state, services, peers = [], since } = this.#rows.get(prefix) as AddressRecord;
    return state === "announced"
      ? { prefix, services: services as string[], peers: peers as string[], since }
      : undefined;
  });
  readonly tables: ReportTables = [
    ["addresses", this.#rows],
    ["routes", this.#routes],
  ];

  constructor(node: string, { isRecordOnly = false }: { isRecordOnly?: boolean } = {}) {
    this.#node = node;
    this.#isRecordOnly = isRecordOnly;
  }

  get revision(): number {
    return this.#records.revision;
  }

  /** Sets all current routes of one Service. Returns changes for the history. */
  setService(
    service: string,
    routes: readonly { readonly prefix: string; readonly peers: readonly PeerProgress[] }[],
    { now, isStarting = false }: { now: Moment; isStarting?: boolean },
  ): AddressChange[] {
    const changes: AddressChange[] = [];
    const before = this.#prefixes.get(service) ?? [];
    const after = routes.map(({ prefix }) => prefix);
    this.#prefixes.put(service, after.length > 0 ? after : undefined);
    for (const { prefix, peers } of routes) {
      const isNew = this.#records.get(prefix)?.state === "withdrawn";
      const services = isNew ? undefined : this.#services.get(prefix);
      this.#services.set(prefix, (services ?? new Set()).add(service));
      changes.push(...this.#apply(prefix, { type: "progressed", peers, isStarting }, now));
    }
    for (const prefix of before) {
      const services = this.#services.get(prefix);
      if (after.includes(prefix) || !services) continue;
      // The last Service stays with the withdrawn route.
      this.#records.touch(prefix);
      if (services.size > 1) services.delete(service);
      else changes.push(...this.#apply(prefix, { type: "withdrawn" }, now));
    }
    return changes;
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: Moment): void {
    for (const [prefix, at] of this.#withdrawnAt)
      if (at + withdrawnMs <= now.steadyMs) this.#apply(prefix, { type: "recheck" }, now);
  }

  /** Infinity if no change depends on time alone. */
  nextDeadline(): SteadyMs {
    // The entries are in order of time.
    for (const at of this.#withdrawnAt.values()) return at + withdrawnMs;
    return Infinity;
  }

  /** Whether any route of the Service was sent to a router. */
  isAnnounced(service: string): boolean {
    return this.#ofService(service).some(({ state }) => state === "announced");
  }

  /** Whether a route of the Service in that family was sent to the peer. */
  isSent(service: string, peer: string, isIpv6: boolean): boolean {
    return this.#ofService(service).some(
      ({ prefix, peers }) =>
        prefix.includes(":") === isIpv6 && peers.some((each) => each.peer === peer && each.state === "sent"),
    );
  }

  /** Its row of prefixes changes with their records, so a reader need not follow these. */
  #ofService(service: string): BgpRouteRecord[] {
    const prefixes = this.#prefixes.get(service) ?? [];
    return untracked(() => prefixes.flatMap((prefix) => this.#records.get(prefix) ?? []));
  }

  list(): AddressRecord[] {
    return Array.from(this.#records.values(), (record) => this.#rowOf(record));
  }

  #rowOf({ prefix, state, why, since, peers }: BgpRouteRecord): AddressRecord {
    const services = [...(this.#services.get(prefix) ?? [])].sort();
    // With one BGPPeer for each family, the peer of the other family lacks nothing.
    const missing = peers.filter(
      (each) =>
        each.state !== "sent" && !(state === "announced" && each.why?.code === "bgp.family-not-configured"),
    );
    return {
      ...{ address: prefix, protocol: "bgp", services, state, why, since: since.wallMs },
      peers: peers.flatMap((each) => (each.state === "sent" ? each.peer : [])),
      ...(missing.length > 0 && {
        missingPeers: missing.map(({ peer, why: cause = why }) => ({ peer, why: cause })),
      }),
    };
  }

  #apply(prefix: string, event: BgpRouteEvent, now: Moment): readonly AddressChange[] {
    const situation = { node: this.#node, now, isRecordOnly: this.#isRecordOnly };
    const [after, changes] = routeTransition(prefix, this.#records.get(prefix), event, situation);
    this.#records.put(prefix, after);
    if (!after) this.#services.delete(prefix);
    if (after?.state !== "withdrawn") this.#withdrawnAt.delete(prefix);
    else if (!this.#withdrawnAt.has(prefix)) this.#withdrawnAt.set(prefix, now.steadyMs);
    return changes;
  }
}
