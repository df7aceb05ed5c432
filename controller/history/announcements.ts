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

export class AnnouncementRecorder {
  /** How much of each entry in a speaker's own history was recorded, by node, and then by speaker process and entry. */
  readonly #known = new Map<string, Map<string, Pick<HistoryEntry, "at" | "count">>>();
  /** The layer 2 addresses whose last entry says that no node announces them. */
  readonly #lost = new Map<string, { at: WallMs; from: string | undefined }>();
  /** When each address has last arrived at a node, so that an older entry does not count it as lost. */
  readonly #arrivedAt = new Map<string, WallMs>();

  constructor(
    private readonly state: ClusterState,
    private readonly incidents: Pick<IncidentRecorder, "record">,
    private readonly store: HistoryStore,
    private readonly add: (entry: Recorded) => void,
  ) {}

  /** Records what the speakers' reports have gained since the last call. */
  compare(now: WallMs): void {
    for (const report of this.state.speakers.announcers.states()) this.#read(report);
    for (const [address, { at }] of this.#lost)
      if ((this.#arrivedAt.get(address) ?? -Infinity) >= at) this.#lost.delete(address);
    this.#arrivedAt.clear();
    this.#forgetDeletedSpeakers();
    this.#recordReturns(now);
  }

  /** A node that was only cut off has never stopped announcing its addresses, so its speaker reports no return. */
  #recordReturns(now: WallMs): void {
    const back = [...this.#lost].flatMap(([address, lost]) => {
      if (this.state.groups.holdersOf(address).size === 0) this.#lost.delete(address);
      const [node] = answeringFor(this.state, address);
      const { lastSeen = 0 } = this.state.speakers.all().find((each) => each.node === node) ?? {};
      const isBack =
        node !== undefined && lastSeen > lost.at + togetherMs && clusterOf(this.state).living.has(node);
      return isBack ? { address, node, ...lost } : [];
    });
    for (const [node, same] of Map.groupBy(back, (each) => each.node)) {
      const addresses = same.map(({ address }) => address);
      const [lostAt, from] = [Math.min(...same.map(({ at }) => at)), same[0]?.from];
      const entry = {
        ...({ id: 0, kind: "returned", protocol: "layer2", why: reason("move.back", { to: node }) } as const),
        ...{ at: now, startedAt: now, tookMs: Math.round(now - lostAt), from, to: node },
        ...{ addresses, count: addresses.length },
      };
      this.add(this.#announcement(`${now} returned ${node}`, node, entry));
      for (const address of addresses) this.#lost.delete(address);
    }
  }

  #follow({ protocol, kind, addresses, from }: HistoryEntry, at: WallMs): void {
    if (protocol !== "layer2" || kind === "conflict") return;
    for (const address of addresses)
      if (kind === "lost") this.#lost.set(address, { at, from });
      else this.#arrivedAt.set(address, Math.max(at, this.#arrivedAt.get(address) ?? at));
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
      this.#follow(entry, times.at);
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
