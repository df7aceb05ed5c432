import { Deadline, sleep } from "#clock/mod.ts";
import type { ClusterState, HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { type IncidentRecord, wasIsolated } from "#core/incidents/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import type { HistoryPage, HistoryQuery, HistorySubject } from "#core/report/mod.ts";
import { remainingSenders, servicesBehind, silentSpeakers } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Context, Runtime, Spawning } from "../context.ts";
import type { IncidentRecorder } from "../incidents/mod.ts";
import { EditRecorder } from "./edits.ts";
import { fullAt } from "./forecast.ts";
import { outageRows } from "./outage_rows.ts";
import { type HistoryStore, type Recorded, subjectsShownMax } from "./store.ts";

/** Speakers' reports come in bursts and are compared once. */
const collectMs = 500;
/** This many allocations are written one by one. Further ones within `burstMs` are written together. */
const singleMax = 20;
const burstMs = 2_000;
/** A larger burst waits, because the controller is still writing the statuses of its Services. */
const promptMax = 2_000;
const statusesFirstMs = 10_000;
const sampleMs = 30 * 60_000;
/** Moves with one cause on several nodes become one entry if they are no further apart than this. */
const togetherMs = 5_000;

/** An allocation or a release. It is smaller than its history entry, because thousands may wait to be written. */
interface AllocationChange {
  readonly kind: "allocated" | "released";
  readonly at: WallMs;
  readonly service: string;
  /** The addresses, separated by ", ". */
  readonly addresses: string;
  readonly pool: string | undefined;
  readonly why: Decision["pending"];
}

interface SeenSession {
  isUp: boolean;
  /** Since when the session is up, or since when there is none, across all attempts. */
  since: WallMs;
}

/**
 * Writes the console's history: allocations, moves of addresses, BGP sessions, unreachable speakers and edits. It compares the
 * current state with the previous one, and records the differences. The state at startup is not recorded.
 */
export class HistoryRecorder {
  /**
   * The addresses of each Service, as text. A pending Service has "", because a standby sees an allocation only as a change from
   * that.
   */
  readonly #held = new Map<string, string>();
  /** How much of each entry in a speaker's own history was recorded, by node, and then by speaker process and entry. */
  readonly #known = new Map<string, Map<string, Pick<HistoryEntry, "at" | "count">>>();
  /** The BGP sessions as last seen, by `node/peer`. */
  #sessions: Map<string, SeenSession> | undefined;
  #silent: Map<string, number> | undefined;
  readonly edits: EditRecorder;
  readonly #collecting: Deadline;
  /** The record whose outages the store has. */
  #copied: IncidentRecord | undefined;
  #burst: AllocationChange[] = [];
  #fullAt: ReadonlyMap<string, number | undefined> = new Map();

  readonly #listeners: (() => void)[] = [];

  /** Records what the loop's events change, and the use of the pools at intervals. */
  constructor(
    private readonly context: Runtime &
      Spawning &
      Pick<Context, "loop" | "caches"> & {
        incidents: Pick<IncidentRecorder, "record" | "seesCluster">;
      },
    readonly store: HistoryStore,
  ) {
    const { loop, clock, signal, incidents, spawn } = context;
    // After a restart of this feature the Services are known already, and their addresses are no change.
    if (loop.state.allocations.phase !== "adopting")
      for (const { service, addresses } of loop.state.allocations.decisions())
        this.#held.set(service, addresses.join(", "));
    this.#collecting = new Deadline(clock, signal, () => {
      for (const report of loop.state.speakers.announcers.states()) this.#readHistory(report);
      this.#forgetDeletedSpeakers();
      this.#compareSessions();
      if (incidents.seesCluster) this.#compareSilent();
    });
    loop.subscribe(({ event, services }) => {
      if (loop.state.allocations.phase !== "adopting")
        for (const service of services) this.#compareAddresses(service);
      if ("pod" in event) this.#collecting.within(collectMs);
    }, signal);
    this.edits = new EditRecorder(context, (entry) => this.#add(entry));
    spawn(this.#samplePools());
  }

  incidentsChanged(): void {
    this.#collecting.within(0);
  }

  query(query: HistoryQuery): HistoryPage {
    const { record } = this.context.incidents;
    const isOutdated = record !== this.#copied && query.group !== "announcements";
    if (isOutdated) {
      this.#copied = record;
      this.#write((store) => store.setOutages(outageRows(record.outages)));
    }
    return this.store.query(query);
  }

  /** Calls back when an entry was added. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  get #state(): ClusterState {
    return this.context.loop.state;
  }

  async #samplePools(): Promise<void> {
    const { clock, signal } = this.context;
    while (!signal.aborted) {
      const now = clock.now();
      const uses = this.#state.allocations.allocator.poolUses().map(({ pool, used, total }) => {
        return { pool: pool.name, used: used.ipv4 + used.ipv6, total: Number(total.ipv4 + total.ipv6) };
      });
      this.#write((store) => {
        store.addUse(now, uses);
        this.#fullAt = new Map(uses.map(({ pool, total }) => [pool, fullAt(store.usesOf(pool), total, now)]));
      });
      await sleep(clock, sampleMs, signal);
    }
  }

  /** When the pool will be full if its recent trend continues, or undefined if that is not foreseeable. */
  fullAt(pool: string): WallMs | undefined {
    return this.#fullAt.get(pool);
  }

  #compareAddresses(service: string): void {
    const { allocations } = this.#state;
    const { addresses = [], pool, pending } = allocations.decision(service) ?? {};
    const before = this.#held.get(service);
    const after = addresses.join(", ");
    if (allocations.view(service)) this.#held.set(service, after);
    else this.#held.delete(service);
    if ((before ?? "") === after) return;
    // The Service already had its address when it was created.
    if (before === undefined && allocations.view(service)?.ingress.join(", ") === after) return;
    const at = this.context.clock.now();
    if (before) this.#addAllocation({ kind: "released", at, service, addresses: before, pool, why: pending });
    if (after !== "")
      this.#addAllocation({ kind: "allocated", at, service, addresses: after, pool, why: undefined });
  }

  #addAllocation(change: AllocationChange): void {
    const count = this.#burst.push(change);
    if (count <= singleMax) this.#add(allocationEntry(change));
    if (count > 1) return;
    this.context.clock.after(burstMs, () => {
      const waiting = this.#burst.slice(singleMax);
      this.#burst = [];
      const add = () => this.#write((store) => store.addWhenRead(waiting, allocationEntry));
      if (waiting.length > promptMax) this.context.clock.after(statusesFirstMs, add);
      else if (waiting.length > 0) add();
    });
  }

  #readHistory(report: SpeakerState): void {
    const { node, startedAt, history = [], clockOffsetMs = 0 } = report;
    const recorded = this.#known.getOrInsert(node, new Map());
    for (const entry of history) {
      const key = `${node} ${startedAt} ${entry.id}`;
      const { at, count } = entry;
      const known = recorded.get(key);
      if (known?.at === at && known.count === count) continue;
      if (
        entry.protocol === "layer2" &&
        wasIsolated(this.context.incidents.record, report, entry.startedAt, entry.from)
      )
        continue;
      recorded.set(key, { at, count });
      // The store keeps the subjects of an entry that grows, so it needs only those that a row shows, and new ones.
      const firstNew = entry.addresses.length - (count - (known?.count ?? 0));
      const addresses = entry.addresses.filter((_, index) => index < subjectsShownMax || index >= firstNew);
      const times = { at: at + clockOffsetMs, startedAt: entry.startedAt + clockOffsetMs };
      this.#add(this.#withOthers(key, this.#announcement(key, node, { ...entry, ...times, addresses })));
    }
    // A report has only the recent entries, and older ones never return to it.
    const kept = new Set(history.map(({ id }) => `${node} ${startedAt} ${id}`));
    for (const key of recorded.keys()) if (!kept.has(key)) recorded.delete(key);
  }

  #forgetDeletedSpeakers(): void {
    const nodes = new Set(this.#state.speakers.all().map(({ node }) => node));
    for (const node of this.#known.keys()) if (!nodes.has(node)) this.#known.delete(node);
  }

  #announcement(key: string, node: string, entry: HistoryEntry): Recorded {
    const { kind, protocol, at, startedAt, count, from, to, why, tookMs, addresses } = entry;
    const services = new Set(addresses.flatMap((address) => servicesBehind(this.#state, node, address)));
    // A speaker knows only its own path. If other nodes send the routes too, the traffic has moved to them.
    const isPathGone = protocol === "bgp" && (kind === "lost" || kind === "withdrawn");
    const remaining = isPathGone ? remainingSenders(this.#state, node, services) : [];
    const nodes = new Set([node, to, kind === "conflict" ? undefined : from]);
    return {
      ...{ key, protocol, at, startedAt, count, why, from, tookMs },
      kind: remaining.length > 0 ? "moved" : kind,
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
      isMove ? one.from === entry.from : addressIn(one) === addressIn(entry);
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
      subjects: unique([...group.subjects, ...entry.subjects]),
    };
  }

  #compareSessions(): void {
    const now = new Map<string, SeenSession>();
    const before = this.#sessions;
    const at = this.context.clock.now();
    for (const { node, sessions } of this.#state.speakers.announcers.states()) {
      for (const { peer, state, lastError, ...session } of sessions) {
        const name = `${node}/${peer}`;
        const isUp = state === "Established";
        const previous = before?.get(name);
        now.set(name, { isUp, since: session.downSince ?? session.since });
        // A session that was never up is not an outage.
        if (!before || (previous?.isUp ?? false) === isUp) continue;
        const kind = isUp ? "session-up" : "session-down";
        const startedAt = isUp && previous ? previous.since : at;
        this.#add({
          ...{ key: `${at} ${kind} ${name}`, kind, at, startedAt, count: 1 },
          subjects: [
            { is: "peer", name },
            { is: "node", name: node },
          ],
          ...(startedAt < at && { tookMs: at - startedAt }),
          ...(!isUp && lastError && { text: lastError.text }),
          ...(!isUp && { causes: [`BGPPeer/${peer}`, "BFDProfile/"] }),
          ...(!isUp && previous && { upSince: previous.since }),
        });
      }
    }
    // A speaker that does not answer reports no sessions: they are compared when it answers again.
    const silent = silentSpeakers(this.#state);
    const isSilent = (session: string): boolean => silent.some(({ node }) => session.startsWith(`${node}/`));
    for (const [name, seen] of before ?? []) if (!now.has(name) && isSilent(name)) now.set(name, seen);
    this.#sessions = now;
  }

  #compareSilent(): void {
    const silent = silentSpeakers(this.#state);
    const now = new Map(silent.map(({ node, at }) => [node, at]));
    const before = this.#silent;
    this.#silent = now;
    if (!before) return;
    for (const { node, problem, at } of silent) {
      if (before.has(node)) continue;
      const subjects = [{ is: "node", name: node } as const];
      this.#add({
        ...{ key: `${at} silent ${node}`, kind: "speaker-silent", at, startedAt: at, count: 1 },
        subjects,
        text: problem,
      });
    }
    const at = this.context.clock.now();
    for (const [node, since] of before) {
      if (now.has(node)) continue;
      const subjects = [{ is: "node", name: node } as const];
      const took = { startedAt: since, tookMs: at - since };
      this.#add({ key: `${at} back ${node}`, kind: "speaker-back", at, ...took, count: 1, subjects });
    }
  }

  #add(entry: Recorded): void {
    this.#write((store) => store.add(entry));
  }

  /** A full disk stops the history, not the controller. */
  #write(change: (store: HistoryStore) => void): void {
    try {
      change(this.store);
      for (const listener of this.#listeners) listener();
    } catch (error) {
      this.context.log.warn("cannot write the history", { error: String(error) });
    }
  }
}

function allocationEntry({ kind, at, service, addresses, pool, why }: AllocationChange): Recorded {
  const subjects: HistorySubject[] = [{ is: "service", name: service }];
  for (const name of addresses.split(", ")) subjects.push({ is: "address", name });
  if (pool !== undefined) subjects.push({ is: "pool", name: pool });
  const entry = { key: `${at} ${kind} ${service}`, kind, at, startedAt: at, count: 1, subjects };
  return why ? { ...entry, why, causes: [`Service/${service}`, "IPAddressPool/"] } : entry;
}

function addressIn({ subjects }: Recorded): string | undefined {
  return subjects.find(({ is }) => is === "address")?.name;
}

function unique(subjects: readonly HistorySubject[]): HistorySubject[] {
  return [...new Map(subjects.map((one) => [`${one.is} ${one.name}`, one])).values()];
}
