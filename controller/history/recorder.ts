import { Deadline, sleep } from "#clock/mod.ts";
import type { ClusterState } from "#core/cluster/mod.ts";
import type { IncidentRecord } from "#core/incidents/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import type { HistoryPage, HistoryQuery, HistorySubject } from "#core/report/mod.ts";
import { silentSpeakers } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Context, Runtime, Spawning } from "../context.ts";
import type { IncidentRecorder } from "../incidents/mod.ts";
import { AnnouncementRecorder } from "./announcements.ts";
import { EditRecorder } from "./edits.ts";
import { fullAt } from "./forecast.ts";
import { outageRows } from "./outage_rows.ts";
import { sharedLimits } from "./shared_entries.ts";
import { HistorySharing, type SharingContext } from "./sharing.ts";
import type { HistoryStore, Recorded } from "./store.ts";

/** Speakers' reports come in bursts and are compared once. */
const collectMs = 500;
/** This many allocations are written one by one. Further ones within `burstMs` are written together. */
const singleMax = 20;
const burstMs = 2_000;
/** A larger burst waits, because the controller is still writing the statuses of its Services. */
const promptMax = 2_000;
const statusesFirstMs = 10_000;
/** A controller that was cut off itself finds a speaker silent for a moment when it returns. */
const silentMinMs = 2_500;
const sampleMs = 30 * 60_000;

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
  /** The BGP sessions as last seen, by `node/peer`. */
  #sessions: Map<string, SeenSession> | undefined;
  #silent: Map<string, number> | undefined;
  readonly edits: EditRecorder;
  readonly #announcements: AnnouncementRecorder;
  readonly #collecting: Deadline;
  readonly #sharing: HistorySharing | undefined;
  /** The record whose outages the store has. */
  #copied: IncidentRecord | undefined;
  #burst: AllocationChange[] = [];
  #fullAt: ReadonlyMap<string, number | undefined> = new Map();

  readonly #startedAt: WallMs;
  readonly #listeners: (() => void)[] = [];

  /** Records what the loop's events change, and the use of the pools at intervals. Without `shared`, nothing is stored in the API server. */
  constructor(
    private readonly context: Runtime &
      Spawning &
      Pick<Context, "loop" | "caches"> & {
        incidents: Pick<IncidentRecorder, "record" | "seesCluster">;
      },
    readonly store: HistoryStore,
    shared?: SharingContext,
  ) {
    const { loop, clock, signal, incidents, spawn } = context;
    this.#startedAt = clock.now();
    // After a restart of this feature the Services are known already, and their addresses are no change.
    if (loop.state.allocations.phase !== "adopting")
      for (const { service, addresses } of loop.state.allocations.decisions())
        this.#held.set(service, addresses.join(", "));
    const sharing = shared && new HistorySharing(shared, (change) => this.#write(change));
    this.#sharing = sharing;
    store.sharedKeys = () => sharing?.keys() ?? [];
    this.#announcements = new AnnouncementRecorder(loop.state, incidents, store, (entry) => this.#add(entry));
    this.#collecting = new Deadline(clock, signal, () => {
      this.#announcements.compare(clock.now());
      this.#compareSessions();
      if (incidents.seesCluster) this.#compareSilent();
    });
    loop.subscribe(({ event, services }) => {
      if (loop.state.allocations.phase !== "adopting")
        for (const service of services) this.#compareAddresses(service);
      if (event.type === "safeMode") this.edits.safeModeSeen(event.isOn);
      if ("pod" in event) this.#collecting.within(collectMs);
    }, signal);
    this.edits = new EditRecorder(context, (entry) => this.#add(entry), loop.state.latest("safeMode")?.isOn);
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
    this.#sharing?.refresh();
    const page = this.store.query(query);
    const sharedEntriesMax = this.#sharing?.isWorking ? sharedLimits.entriesMax : undefined;
    return { ...page, kept: { ...page.kept, sharedEntriesMax } };
  }

  /** Stores what is still unwritten. Call it at shutdown. */
  async flush(): Promise<void> {
    await this.#sharing?.flush();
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
    if (after === "") return;
    this.#addAllocation({ kind: "allocated", at, service, addresses: after, pool, why: undefined });
    this.#announcements.allocated(addresses, at);
  }

  #addAllocation(change: AllocationChange): void {
    const count = this.#burst.push(change);
    if (count <= singleMax) this.#add(allocationEntry(change));
    if (count > 1) return;
    this.context.clock.after(burstMs, () => {
      const waiting = this.#burst.slice(singleMax);
      this.#burst = [];
      const add = (): void =>
        this.#write((store) => {
          const newest = this.#sharing ? waiting.splice(-sharedLimits.entriesMax) : [];
          store.addWhenRead(waiting, allocationEntry);
          store.addAll(newest.map((each) => this.#shared(allocationEntry(each))));
        });
      if (waiting.length > promptMax) this.context.clock.after(statusesFirstMs, add);
      else if (waiting.length > 0) add();
    });
  }

  #compareSessions(): void {
    const now = new Map<string, SeenSession>();
    const before = this.#sessions;
    const at = this.context.clock.now();
    for (const { node, sessions, clockOffsetMs = 0 } of this.#state.speakers.announcers.states()) {
      for (const { peer, state, lastError, ...session } of sessions) {
        const name = `${node}/${peer}`;
        const isUp = state === "Established";
        const previous = before?.get(name);
        now.set(name, { isUp, since: session.downSince ?? session.since });
        // A session that was never up is not an outage.
        if (!before || (previous?.isUp ?? false) === isUp) continue;
        // The first reports of the speakers arrive one by one.
        if (!previous && session.since + clockOffsetMs < this.#startedAt) continue;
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
    const all = silentSpeakers(this.#state);
    const silent = all.filter(({ at }) => !this.#silent || at + silentMinMs <= this.context.clock.now());
    if (silent.length < all.length) this.#collecting.within(silentMinMs);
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
    this.#write((store) => store.add(this.#shared(entry)));
  }

  #shared(entry: Recorded): Recorded {
    return this.#sharing?.add(entry) ?? entry;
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
