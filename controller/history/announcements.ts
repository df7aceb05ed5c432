/** Turns what each speaker reports about its own addresses and routes into the entries of the cluster's history. */
import type { ClusterState, HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { wasIsolated } from "#core/incidents/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { answeringFor, clusterOf, remainingSenders, servicesBehind } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { IncidentRecorder } from "../incidents/mod.ts";
import { firstAddressIn, uniqueSubjects } from "./shared_entries.ts";
import { type HistoryStore, type Recorded, subjectsShownMax } from "./store.ts";

/** Moves with one cause on several nodes become one entry if they are no further apart than this. */
const togetherMs = 5_000;

interface LastEntry extends Pick<HistoryEntry, "at" | "from" | "to"> {
  /** Since when a node other than `to` announces the address. */
  differsSince?: WallMs;
}

interface Arrival {
  readonly address: string;
  readonly at: WallMs;
  readonly from: string | undefined;
  readonly to: string;
  /** Since when the history says that no node announces the address. */
  readonly lostAt: WallMs | undefined;
}

export class AnnouncementRecorder {
  /** How much of each entry in a speaker's own history was recorded, by node, and then by speaker process and entry. */
  readonly #known = new Map<string, Map<string, Pick<HistoryEntry, "at" | "count">>>();
  /** What the last entry about each layer 2 address says. */
  readonly #told = new Map<string, LastEntry>();

  constructor(
    private readonly state: ClusterState,
    private readonly incidents: Pick<IncidentRecorder, "record">,
    private readonly store: HistoryStore,
    private readonly add: (entry: Recorded) => void,
  ) {}

  /** Expects a first announcement of each address that no node announces yet. */
  allocated(addresses: readonly string[], at: WallMs): void {
    for (const address of addresses)
      if (answeringFor(this.state, address).length === 0) this.#told.getOrInsert(address, { at });
  }

  /** Records what the speakers' reports have gained since the last call. */
  compare(now: WallMs): void {
    for (const report of this.state.speakers.announcers.states()) this.#read(report);
    this.#forgetDeletedSpeakers();
    const arrivals = this.#unreportedArrivals(now);
    for (const same of Map.groupBy(arrivals, ({ from, to }) => `${from} ${to}`).values())
      this.#recordArrival(same);
  }

  /**
   * Some arrivals are in no speaker's report. A node that was only cut off has never stopped announcing its addresses. A node that wins an
   * address from a living node leaves the entry to that node, which has none if it had not begun to announce.
   */
  #unreportedArrivals(now: WallMs): Arrival[] {
    const { groups, speakers } = this.state;
    const arrivals: Arrival[] = [];
    for (const [address, last] of this.#told) {
      if (groups.holdersOf(address).size === 0) this.#told.delete(address);
      const nodes = answeringFor(this.state, address);
      const [to] = nodes;
      if (to === undefined || nodes.includes(last.to ?? "") || !clusterOf(this.state).living.has(to)) {
        last.differsSince = undefined;
        continue;
      }
      last.differsSince ??= now;
      const lostAt = last.to === undefined && last.from !== undefined ? last.at : undefined;
      // The entry may still be on its way from another speaker.
      const { lastSeen = 0 } = speakers.all().find(({ node }) => node === to) ?? {};
      if (lastSeen <= (lostAt ?? last.differsSince) + togetherMs) continue;
      arrivals.push({ address, at: last.differsSince, from: last.to ?? last.from, to, lostAt });
    }
    return arrivals;
  }

  #recordArrival(same: readonly Arrival[]): void {
    const first = same[0] as Arrival;
    const { at, from, to } = first;
    const addresses = same.map(({ address }) => address);
    const entry: HistoryEntry = {
      ...{ id: 0, protocol: "layer2", at, startedAt: at, from, to, addresses, count: addresses.length },
      ...this.#causeOf(first),
    };
    this.add(this.#announcement(`${at} ${entry.kind} ${from} ${to}`, to, entry));
    for (const address of addresses) this.#told.set(address, { at, from, to });
  }

  #causeOf({ at, from, to, lostAt }: Arrival): Pick<HistoryEntry, "kind" | "why" | "tookMs"> {
    if (from === undefined) return { kind: "started", why: reason("move.first") };
    if (lostAt !== undefined)
      return { kind: "returned", why: reason("move.back", { to }), tookMs: Math.round(at - lostAt) };
    const isAlive = clusterOf(this.state).living.has(from);
    return {
      kind: "moved",
      why: isAlive ? reason("move.preferred", { to }) : reason("move.node-lost", { from }),
    };
  }

  /** Takes the addresses that are new in the entry. `isComplete` is false if the report had no room for all of them. */
  #follow({ protocol, kind, addresses, at, from, to }: HistoryEntry, isComplete: boolean): void {
    if (protocol !== "layer2" || kind === "conflict") return;
    if (!isComplete) this.#told.clear();
    for (const address of addresses)
      if (at >= (this.#told.get(address)?.at ?? at)) this.#told.set(address, { at, from, to });
  }

  #read(report: SpeakerState): void {
    const { node, startedAt, history = [], clockOffsetMs = 0 } = report;
    const recorded = this.#known.getOrInsert(node, new Map());
    for (const entry of history.toSorted((a, b) => a.at - b.at)) {
      const key = `${node} ${startedAt} ${entry.id}`;
      const { at, count } = entry;
      const known = recorded.get(key);
      if (known?.at === at && known.count === count) continue;
      if (
        entry.protocol === "layer2" &&
        wasIsolated(this.incidents.record, report, entry.startedAt, entry.from)
      )
        continue;
      recorded.set(key, { at, count });
      // The store keeps the subjects of an entry that grows, so it needs only those that a row shows, and new ones.
      const firstNew = entry.addresses.length - (count - (known?.count ?? 0));
      const addresses = entry.addresses.filter((_, index) => index < subjectsShownMax || index >= firstNew);
      const times = { at: at + clockOffsetMs, startedAt: entry.startedAt + clockOffsetMs };
      const added = entry.addresses.slice(Math.max(0, firstNew));
      this.#follow({ ...entry, ...times, addresses: added }, firstNew >= 0);
      this.add(this.#withOthers(key, this.#announcement(key, node, { ...entry, ...times, addresses })));
    }
    // A report has only the recent entries, and older ones never return to it.
    const kept = new Set(history.map(({ id }) => `${node} ${startedAt} ${id}`));
    for (const key of recorded.keys()) if (!kept.has(key)) recorded.delete(key);
  }

  #forgetDeletedSpeakers(): void {
    const nodes = new Set(this.state.speakers.all().map(({ node }) => node));
    for (const node of this.#known.keys()) if (!nodes.has(node)) this.#known.delete(node);
  }

  #announcement(key: string, node: string, entry: HistoryEntry): Recorded {
    const { kind, protocol, at, startedAt, count, from, to, why, tookMs, addresses } = entry;
    const services = new Set(addresses.flatMap((address) => servicesBehind(this.state, node, address)));
    // A speaker knows only its own path. If other nodes send the routes too, the traffic has moved to them.
    const isPathGone = protocol === "bgp" && (kind === "lost" || kind === "withdrawn");
    const remaining = isPathGone ? remainingSenders(this.state, node, services) : [];
    const nodes = new Set([node, to, kind === "conflict" ? undefined : from]);
    const isRouteBack =
      protocol === "bgp" && kind === "started" && this.#hasSentBefore(node, [...services][0], startedAt);
    return {
      ...{ key, protocol, at, startedAt, count, kind, why, from, tookMs },
      ...(remaining.length > 0 && { kind: "moved", why: this.#whyRouteLeft(node, why) }),
      ...(isRouteBack && { kind: "returned", why: reason("move.back", { to: node }), tookMs: undefined }),
      to: to !== undefined ? [to] : remaining.length > 0 ? remaining : undefined,
      subjects: [
        ...[...nodes].flatMap((name) => (name === undefined ? [] : [{ is: "node", name } as const])),
        ...addresses.slice(0, 1).map((name) => ({ is: "address", name }) as const),
        ...Array.from(services, (name) => ({ is: "service", name }) as const),
        ...addresses.slice(1).map((name) => ({ is: "address", name }) as const),
      ],
    };
  }

  /**
   * A node's failure is reported by each node that takes over, and a route by each node that sends it. They become one
   * entry.
   */
  #withOthers(key: string, entry: Recorded): Recorded {
    const isMove = entry.kind === "moved" && entry.from !== undefined;
    if (!isMove && entry.protocol !== "bgp") return entry;
    const isAlike = (one: Recorded) =>
      isMove ? one.from === entry.from : firstAddressIn(one)?.name === firstAddressIn(entry)?.name;
    const group = this.store
      .recent(entry.kind, entry.startedAt - togetherMs)
      .find((one) => one.protocol === entry.protocol && one.why?.code === entry.why?.code && isAlike(one));
    if (!group || Math.abs(group.at - entry.at) > togetherMs) return entry;
    if (group.key === key && !group.parts) return entry;
    const parts = { ...(group.parts ?? { [group.key]: group.count }), [key]: entry.count };
    return {
      ...entry,
      key: group.key,
      parts,
      // On layer 2 an address has one announcer, but many nodes send its route.
      count: isMove
        ? Object.values(parts).reduce((sum, count) => sum + count, 0)
        : Math.max(...Object.values(parts)),
      at: Math.max(group.at, entry.at),
      startedAt: Math.min(group.startedAt, entry.startedAt),
      to: entry.to && [...new Set([...(group.to ?? []), ...entry.to])],
      tookMs: Math.max(group.tookMs ?? 0, entry.tookMs ?? 0) || undefined,
      subjects: uniqueSubjects([...group.subjects, ...entry.subjects]),
    };
  }

  /** A speaker forgets a route soon after it has withdrawn it, but the history knows that the node has sent it before. */
  #hasSentBefore(node: string, service: string | undefined, until: WallMs): boolean {
    if (service === undefined) return false;
    const since = this.state.allocations.view(service)?.creationTimestampMs;
    const about = { subject: { is: "service", name: service }, node, since, until } as const;
    const { rows } = this.store.query({ ...about, search: "", group: "announcements", page: 1, pageSize: 5 });
    return rows.some(({ protocol, from }) => protocol === "bgp" && from === node);
  }

  /** The speaker says that the address is no longer announced, which is true only of its own node. */
  #whyRouteLeft(node: string, why: Reason): Reason {
    if (why.code !== "move.withdrawn") return why;
    const isDraining = clusterOf(this.state).electorate.node(node)?.isDraining;
    return isDraining
      ? reason("announce.draining", { node })
      : reason("move.route-withdrawn", { from: node });
  }
}
