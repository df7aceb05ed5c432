import {
  type AddressArrival,
  type AddressChange,
  type AddressRecord,
  type AddressState,
  type ReportTables,
  withdrawnMs,
} from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { DerivedTable, neverSame, Table, untracked } from "#core/table/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";

/** The progress of a route to one of its peers. */
export interface PeerProgress {
  readonly peer: string;
  /** "withheld": the session is up but cannot carry it. "down": there is no session. */
  readonly state: "sent" | "queued" | "withheld" | "down";
  /** Why it was not sent. */
  readonly why?: Reason;
}

/** One prefix over BGP on this node. */
interface BgpRouteRecord {
  readonly prefix: string;
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state. */
  readonly since: Moment;
  readonly peers: readonly PeerProgress[];
  /** Added to the history when the first peer is sent the route. */
  readonly arrival?: Omit<AddressArrival, "from">;
}

interface BgpSituation {
  readonly node: string;
  readonly now: Moment;
  /** The Services that have the route. */
  readonly services: ReadonlySet<string>;
  /** The speaker just started, so a route most likely existed before. */
  readonly isStarting: boolean;
  /** Nothing is sent, so a decision counts as an announcement. */
  readonly isRecordOnly: boolean;
}

type Step = readonly [BgpRouteRecord, readonly AddressChange[]];

/** The record of a wanted route, and the entries for the history. */
export function progressed(
  prefix: string,
  record: BgpRouteRecord | undefined,
  peers: readonly PeerProgress[],
  situation: BgpSituation,
): Step {
  const { node, now, services, isStarting } = situation;
  const { state, why } = deriveState(peers, situation);
  const isNew = !record || record.state === "withdrawn";
  const since = record?.state === state ? record.since : now;
  const next: BgpRouteRecord = { prefix, state, why, since, peers };
  const how = () => ({ protocol: "bgp", at: now.wallMs, address: prefix, services: [...services] }) as const;
  const first: BgpRouteRecord["arrival"] = isStarting
    ? { kind: "started", why: reason("move.speaker-started", { to: node }) }
    : { kind: "started", why: reason("move.route-sent"), startedAt: now };
  const arrival = isNew ? (record?.arrival ?? first) : record.arrival;
  if (state === "announced") {
    if (!arrival) return [next, []];
    const { startedAt, ...came } = arrival;
    const tookMs = startedAt && Math.round(now.steadyMs - startedAt.steadyMs);
    return [next, [{ ...how(), ...came, to: node, tookMs }]];
  }
  if (record?.state !== "announced") return [arrival ? { ...next, arrival } : next, []];
  return [{ ...next, arrival: returnOf(node, now) }, [{ ...how(), kind: "withdrawn", from: node, why }]];
}

function returnOf(node: string, withdrawnAt: Moment): BgpRouteRecord["arrival"] {
  return { kind: "returned", why: reason("move.back", { to: node }), startedAt: withdrawnAt };
}

function deriveState(
  peers: readonly PeerProgress[],
  { node, isRecordOnly }: BgpSituation,
): Pick<BgpRouteRecord, "state" | "why"> {
  if (isRecordOnly) return { state: "announced", why: reason("state.recorded", { node }) };
  const sent = peers.filter(({ state }) => state === "sent");
  if (sent.length > 0) {
    const names = sent.map(({ peer }) => peer).join(", ");
    return { state: "announced", why: reason("state.route-sent", { node, peers: names }) };
  }
  // A peer that may still succeed is the more useful reason.
  const waiting =
    peers.find(({ state }) => state === "queued") ?? peers.find(({ state }) => state === "down");
  const [why = reason("state.no-peer", { node })] = [waiting ?? peers[0]].flatMap((each) => each?.why ?? []);
  return { state: waiting ? "pending" : "blocked", why };
}

/**
 * Returns the peers that lack a route. With one BGPPeer for each family, the peer of the other family lacks nothing while the
 * route is sent or about to be. Otherwise it comes last, because users are shown the first peer's reason.
 */
function lackingPeers(peers: readonly PeerProgress[], route: BgpRouteRecord["state"]): PeerProgress[] {
  const { otherFamily = [], ownFamily = [] } = Object.groupBy(
    peers.filter(({ state }) => state !== "sent"),
    ({ why }) => (why?.code === "bgp.family-not-configured" ? "otherFamily" : "ownFamily"),
  );
  const isCarried = route === "announced" || ownFamily.some(({ state }) => state === "queued");
  return isCarried ? ownFamily : [...ownFamily, ...otherFamily];
}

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

  /** Sets all current routes of one Service. `blocked` says why it has none. Returns changes for the history. */
  setService(
    service: string,
    routes: readonly { readonly prefix: string; readonly peers: readonly PeerProgress[] }[],
    { now, isStarting = false, blocked }: { now: Moment; isStarting?: boolean; blocked?: Reason },
  ): AddressChange[] {
    const situation = { node: this.#node, now, isStarting, isRecordOnly: this.#isRecordOnly };
    const changes: AddressChange[] = [];
    const before = this.#prefixes.get(service) ?? [];
    const after = routes.map(({ prefix }) => prefix);
    this.#prefixes.put(service, after.length > 0 ? after : undefined);
    for (const { prefix, peers } of routes) {
      const isNew = this.#records.get(prefix)?.state === "withdrawn";
      const services = (isNew ? undefined : this.#services.get(prefix)) ?? new Set();
      this.#services.set(prefix, services.add(service));
      const [record, news] = progressed(prefix, this.#records.get(prefix), peers, { ...situation, services });
      this.#records.put(prefix, record);
      this.#withdrawnAt.delete(prefix);
      changes.push(...news);
    }
    for (const prefix of before) {
      const services = this.#services.get(prefix);
      if (after.includes(prefix) || !services) continue;
      // The last Service stays with the withdrawn route.
      this.#records.touch(prefix);
      if (services.size > 1) services.delete(service);
      else changes.push(...this.#withdraw(prefix, service, blocked, now));
    }
    return changes;
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: Moment): void {
    for (const [prefix, at] of this.#withdrawnAt) {
      if (at + withdrawnMs > now.steadyMs) continue;
      this.#records.put(prefix, undefined);
      this.#services.delete(prefix);
      this.#withdrawnAt.delete(prefix);
    }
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

  /** The Service's row of prefixes changes with their records, so a reader need not depend on the records themselves. */
  #ofService(service: string): BgpRouteRecord[] {
    const prefixes = this.#prefixes.get(service) ?? [];
    return untracked(() => prefixes.flatMap((prefix) => this.#records.get(prefix) ?? []));
  }

  list(): AddressRecord[] {
    return Array.from(this.#records.values(), (record) => this.#rowOf(record));
  }

  #rowOf({ prefix, state, why, since, peers }: BgpRouteRecord): AddressRecord {
    const services = [...(this.#services.get(prefix) ?? [])].sort();
    const missing = lackingPeers(peers, state);
    return {
      ...{ address: prefix, protocol: "bgp", services, state, why, since: since.wallMs },
      peers: peers.flatMap((each) => (each.state === "sent" ? each.peer : [])),
      ...(missing.length > 0 && {
        missingPeers: missing.map(({ peer, why: cause = why }) => ({ peer, why: cause })),
      }),
    };
  }

  #withdraw(prefix: string, service: string, blocked: Reason | undefined, now: Moment): AddressChange[] {
    const state = this.#records.get(prefix)?.state;
    if (!state || state === "withdrawn") return [];
    const why = blocked ?? reason("move.withdrawn");
    // The Service still has its address, so the route will come back.
    const arrival = blocked && state === "announced" ? returnOf(this.#node, now) : undefined;
    this.#records.put(prefix, { prefix, state: "withdrawn", why, since: now, peers: [], arrival });
    this.#withdrawnAt.set(prefix, now.steadyMs);
    if (state !== "announced") return [];
    const route = { protocol: "bgp", address: prefix, services: [service] } as const;
    return [{ kind: "withdrawn", ...route, at: now.wallMs, from: this.#node, why }];
  }
}
