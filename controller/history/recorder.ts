import type { HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import type { ConfigResources, Resource } from "#core/config/mod.ts";
import { poolStateAnnotations } from "#core/config/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import type { HistoryKind, HistorySubject } from "#core/report/mod.ts";
import type { Clock, Logger, VersionedService } from "#k8s/mod.ts";
import { fullAt } from "./forecast.ts";
import { type HistoryStore, type Recorded, subjectsShownMax } from "./store.ts";

interface Parts {
  store: HistoryStore;
  clock: Clock;
  log: Logger;
  states(): Iterable<SpeakerState>;
  /** Speakers that do not answer. */
  silent(): { node: string; problem: string; at: number }[];
  decision(service: string): Decision | undefined;
  service(service: string): VersionedService | undefined;
  /** Services that hold the address. */
  holdersOf(address: string): Iterable<string>;
  configuration(): ConfigResources | undefined;
  /** Addresses held in each pool; `total` if the pool is small enough to run out. */
  pools(): { pool: string; used: number; total: number }[];
  /** An entry was added. */
  changed(): void;
}

/** Speakers' reports come in bursts and are compared once. */
const collectMs = 500;
/** So many allocations are written one by one; further ones within `burstMs` are written together. */
const singleMax = 20;
const burstMs = 2_000;
/** A larger burst waits, because the controller is still writing the statuses of its Services. */
const promptMax = 2_000;
const statusesFirstMs = 10_000;
const sampleMs = 30 * 60_000;
/** Moves with one cause on several nodes become one entry if they are no further apart than this. */
const togetherMs = 5_000;
/** The longest time between a write and its arrival in the local copy. */
const writeMs = 30_000;

/** Smaller than its entry, because thousands may wait to be written. */
interface AllocationChange {
  readonly kind: "allocated" | "released";
  readonly at: number;
  readonly service: string;
  /** Separated by ", ". */
  readonly addresses: string;
  readonly pool: string | undefined;
  readonly why: Decision["pending"];
}

interface SeenSession {
  isUp: boolean;
  /** Since when the session is up, or since when there is none, across all attempts. */
  since: number;
}

/**
 * Compares the current state with the previous one and records the differences. The state at startup is not recorded.
 */
export class HistoryRecorder {
  readonly #parts: Parts;
  /** Addresses of each Service, as text. */
  readonly #held = new Map<string, string>();
  /** By speaker process and entry: how much of it was recorded. */
  readonly #known = new Map<string, Pick<HistoryEntry, "at" | "count">>();
  /** By `node/peer`. */
  #sessions: Map<string, SeenSession> | undefined;
  #silent: Map<string, number> | undefined;
  #objects: Map<string, Resource> | undefined;
  readonly #writers = new Map<string, { username: string; at: number }>();
  #burst: AllocationChange[] = [];
  #isDue = false;
  #fullAt: ReadonlyMap<string, number | undefined> = new Map();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Records the use of the pools, now and at intervals. */
  samplePools(signal: AbortSignal): void {
    const { clock, pools, store, log } = this.#parts;
    if (signal.aborted) return;
    const now = clock.now();
    const uses = pools();
    try {
      store.addUse(now, uses);
      this.#fullAt = new Map(uses.map(({ pool, total }) => [pool, fullAt(store.usesOf(pool), total, now)]));
    } catch (error) {
      log.warn("cannot write the history", { error: String(error) });
    }
    const cancel = clock.after(sampleMs, () => {
      signal.removeEventListener("abort", cancel);
      this.samplePools(signal);
    });
    signal.addEventListener("abort", cancel, { once: true });
  }

  /** When the pool will be full if its recent trend continues; undefined: not in the foreseeable future. */
  fullAt(pool: string): number | undefined {
    return this.#fullAt.get(pool);
  }

  /** The user is about to write the object; whether that succeeds is known when the change arrives. */
  recordWriter(kind: string, name: string, username: string): void {
    this.#writers.set(`${kind}/${name}`, { username, at: this.#parts.clock.now() });
  }

  /** A Service was decided on, changed or deleted. */
  serviceChanged(service: string): void {
    const { decision, service: viewOf, clock } = this.#parts;
    const { addresses = [], pool, pending } = decision(service) ?? {};
    const before = this.#held.get(service);
    const after = addresses.join(", ");
    if (before === after || (before === undefined && after === "")) return;
    if (after === "") this.#held.delete(service);
    else this.#held.set(service, after);
    // The Service already had its address when it was created.
    if (before === undefined && viewOf(service)?.ingress.join(", ") === after) return;
    const at = clock.now();
    if (before) this.#addAllocation({ kind: "released", at, service, addresses: before, pool, why: pending });
    if (after !== "")
      this.#addAllocation({ kind: "allocated", at, service, addresses: after, pool, why: undefined });
  }

  #addAllocation(change: AllocationChange): void {
    const count = this.#burst.push(change);
    if (count <= singleMax) this.#add(allocationEntry(change));
    if (count > 1) return;
    this.#parts.clock.after(burstMs, () => {
      const waiting = this.#burst.slice(singleMax);
      this.#burst = [];
      const add = () => this.#write((store) => store.addWhenRead(waiting, allocationEntry));
      if (waiting.length > promptMax) this.#parts.clock.after(statusesFirstMs, add);
      else if (waiting.length > 0) add();
    });
  }

  /** Speakers sent new states, or stopped answering. */
  speakersChanged(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#parts.clock.after(collectMs, () => {
      this.#isDue = false;
      for (const state of this.#parts.states()) this.#readHistory(state);
      this.#compareSessions();
      this.#compareSilent();
    });
  }

  /** The configuration changed, or was validated for the first time. */
  configured(): void {
    const { configuration, clock } = this.#parts;
    const stored = configuration();
    if (!stored) return;
    const { nodes: _nodes, secrets: _secrets, ...lists } = stored;
    const objects = new Map<string, Resource>(
      Object.values(lists).flatMap((list: readonly Resource[]) =>
        list.map((one) => [`${one.kind}/${one.metadata.name}`, one] as const),
      ),
    );
    const before = this.#objects;
    this.#objects = objects;
    if (!before) return;
    const at = clock.now();
    for (const name of new Set([...before.keys(), ...objects.keys()])) {
      const [was, is] = [before.get(name), objects.get(name)];
      if (was === is || (was && is && isSame(was, is))) continue;
      const kind: HistoryKind = !was ? "created" : !is ? "deleted" : "changed";
      const writer = this.#writers.get(name);
      const isRecent = writer !== undefined && at - writer.at < writeMs;
      const pool = name.startsWith("IPAddressPool/") ? name.slice("IPAddressPool/".length) : undefined;
      this.#add({
        ...{ key: `${at} ${kind} ${name}`, kind, at, startedAt: at, count: 1 },
        subjects: [
          { is: "object", name },
          ...(pool === undefined ? [] : [{ is: "pool", name: pool } as const]),
        ],
        ...(isRecent && { user: writer.username }),
      });
    }
    this.#writers.clear();
  }

  #readHistory({ node, startedAt, history = [] }: SpeakerState): void {
    for (const entry of history) {
      const key = `${node} ${startedAt} ${entry.id}`;
      const { at, count } = entry;
      const known = this.#known.get(key);
      if (known?.at === at && known.count === count) continue;
      this.#known.set(key, { at, count });
      // The store keeps the subjects of an entry that grows, so it needs only those that a row shows, and new ones.
      const firstNew = entry.addresses.length - (count - (known?.count ?? 0));
      const addresses = entry.addresses.filter((_, index) => index < subjectsShownMax || index >= firstNew);
      this.#add(this.#withOthers(key, this.#announcement(key, node, { ...entry, addresses })));
    }
    // The speaker keeps only this many; older ones are never sent again.
    const kept = new Set(history.map(({ id }) => `${node} ${startedAt} ${id}`));
    for (const key of this.#known.keys())
      if (key.startsWith(`${node} `) && !kept.has(key)) this.#known.delete(key);
  }

  #announcement(key: string, node: string, entry: HistoryEntry): Recorded {
    const { kind, protocol, at, startedAt, count, from, to, why, tookMs, addresses } = entry;
    const services = new Set(addresses.flatMap((address) => [...this.#parts.holdersOf(hostOf(address))]));
    const nodes = new Set([node, to, kind === "conflict" ? undefined : from]);
    return {
      ...{ key, kind, protocol, at, startedAt, count, why },
      ...(from !== undefined && { from }),
      ...(to !== undefined && { to: [to] }),
      ...(tookMs !== undefined && { tookMs }),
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
    const group = this.#parts.store
      .recent(entry.kind, entry.startedAt - togetherMs)
      .find((one) => one.protocol === entry.protocol && one.why?.code === entry.why?.code && isAlike(one));
    if (!group || Math.abs(group.at - entry.at) > togetherMs) return entry;
    if (group.key === key && !group.parts) return entry;
    const parts = { ...group.parts, [key]: entry.count };
    if (!group.parts) parts[group.key] = group.count;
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
      to: [...new Set([...(group.to ?? []), ...(entry.to ?? [])])],
      tookMs: Math.max(group.tookMs ?? 0, entry.tookMs ?? 0),
      subjects: unique([...group.subjects, ...entry.subjects]),
    };
  }

  #compareSessions(): void {
    const now = new Map<string, SeenSession>();
    const before = this.#sessions;
    const at = this.#parts.clock.now();
    for (const { node, sessions } of this.#parts.states()) {
      for (const { peer, state, lastError, ...session } of sessions) {
        const name = `${node}/${peer}`;
        const isUp = state === "Established";
        const was = before?.get(name);
        // Older speakers do not report since when a session is down.
        const { downSince = was && !was.isUp ? was.since : at } = session;
        now.set(name, { isUp, since: isUp ? session.since : downSince });
        // A session that was never up is not an outage.
        if (!before || (was?.isUp ?? false) === isUp) continue;
        const kind = isUp ? "session-up" : "session-down";
        const startedAt = isUp && was ? was.since : at;
        this.#add({
          ...{ key: `${at} ${kind} ${name}`, kind, at, startedAt, count: 1 },
          subjects: [
            { is: "peer", name },
            { is: "node", name: node },
          ],
          ...(startedAt < at && { tookMs: at - startedAt }),
          ...(!isUp && lastError && { text: lastError.text }),
          ...(!isUp && was && { upSince: was.since }),
        });
      }
    }
    // A speaker that does not answer reports no sessions: they are compared when it answers again.
    for (const [name, seen] of before ?? []) if (!now.has(name) && this.#isSilent(name)) now.set(name, seen);
    this.#sessions = now;
  }

  #isSilent(session: string): boolean {
    return this.#parts.silent().some(({ node }) => session.startsWith(`${node}/`));
  }

  #compareSilent(): void {
    const silent = this.#parts.silent();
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
    const at = this.#parts.clock.now();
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
      change(this.#parts.store);
      this.#parts.changed();
    } catch (error) {
      this.#parts.log.warn("cannot write the history", { error: String(error) });
    }
  }
}

function allocationEntry({ kind, at, service, addresses, pool, why }: AllocationChange): Recorded {
  const subjects: HistorySubject[] = [{ is: "service", name: service }];
  for (const name of addresses.split(", ")) subjects.push({ is: "address", name });
  if (pool !== undefined) subjects.push({ is: "pool", name: pool });
  const entry = { key: `${at} ${kind} ${service}`, kind, at, startedAt: at, count: 1, subjects };
  return why ? { ...entry, why } : entry;
}

/** The address of a host route: `192.0.2.1` of `192.0.2.1/32`. */
function hostOf(text: string): string {
  return text.replace(text.includes(":") ? /\/128$/ : /\/32$/, "");
}

function addressIn({ subjects }: Recorded): string | undefined {
  return subjects.find(({ is }) => is === "address")?.name;
}

function isSame(a: Resource, b: Resource): boolean {
  const contentOf = ({ metadata: { labels, annotations }, spec }: Resource) => ({
    labels,
    // A renewed lease is no change of the configuration.
    annotations: Object.entries(annotations ?? {})
      .filter(([name]) => !poolStateAnnotations.includes(name))
      .sort(),
    spec,
  });
  return Bun.deepEquals(contentOf(a), contentOf(b));
}

function unique(subjects: readonly HistorySubject[]): HistorySubject[] {
  return [...new Map(subjects.map((one) => [`${one.is} ${one.name}`, one])).values()];
}
