import { isEqual } from "#core/equal/mod.ts";
import type { Family, IpAddress, Prefix } from "#core/net/mod.ts";
import type { Queue } from "#core/queue/mod.ts";
import {
  type AddressFamily,
  type Community,
  prefixFieldLength,
  sameFamily,
  unicastOf,
} from "../codec/mod.ts";
import { type AttributeSet, AttributeSets, type ExportContext, type NextHops } from "./export_policy.ts";
import { type Entry, newEntry, RouteOutbox } from "./outbox.ts";
import {
  announcement,
  type EncodedUpdate,
  endOfRib,
  type Packing,
  refreshMark,
  roomOf,
  withdrawal,
} from "./packing.ts";
import { Refreshes } from "./refreshes.ts";
import { type PrefixKey, prefixKey, type Route, type Steering } from "./route.ts";

/**
 * Why a session cannot carry a route: its address family was not negotiated, there is no next hop for it, or its
 * attributes fill a message.
 */
export type Obstacle = "family" | "nextHop" | "size";

/** State of a wanted route: `sent` in this session, `queued` for it, or `down` without a session. */
export type SendState = "sent" | "queued" | "down" | Obstacle;

/** Routes with the same attributes and the same state. */
export interface RouteGroup {
  readonly state: SendState;
  readonly family: Family;
  /** The communities as they are sent, or as they are configured if there is no session. */
  readonly communities: readonly Community[];
  readonly localPref?: number;
  readonly steering?: Steering;
  /** Empty without a session, and if no next hop is sent. */
  readonly nextHops: readonly IpAddress[];
  readonly count: number;
  /** The first ones. */
  readonly prefixes: readonly Prefix[];
}

/**
 * Adj-RIB-Out of one peer (RFC 4271 §3.2): the wanted routes, the sent routes, and the UPDATEs that turn one into the
 * other. The cost depends only on the size of the change; prefixes with the same attributes share an UPDATE. A change
 * that is reverted before it was sent is never sent.
 */
export class AdjRibOut {
  readonly #entries = new Map<PrefixKey, Entry>();
  readonly #sets = new AttributeSets();
  readonly #outbox = new RouteOutbox();
  #context: ExportContext | undefined;
  /** Families whose End-of-RIB is still to be sent. */
  #endsOfRib: AddressFamily[] = [];
  #refreshes = new Refreshes();
  /** True after replace(): before the whole table is known, no End-of-RIB can be sent. */
  #isFilled = false;
  #generation = 0;
  #oversized: Prefix | undefined;
  #gracefulShutdown = false;
  readonly #announced: Record<Family, number> = { ipv4: 0, ipv6: 0 };
  /** Changed since the last takeChanged(). */
  #changed: Entry[] = [];

  /** Number of prefixes that the peer has from us. */
  get announced(): number {
    return this.#announced.ipv4 + this.#announced.ipv6;
  }

  announcedOf(family: Family): number {
    return this.#announced[family];
  }

  /** Number of prefixes still to be announced or withdrawn; without a session, all that wait for one. */
  get pending(): number {
    return this.#context ? this.#outbox.size : this.#entries.size;
  }

  /** A route that this session cannot announce, because its attributes alone fill a message. Each is returned once. */
  takeOversized(): Prefix | undefined {
    const prefix = this.#oversized;
    this.#oversized = undefined;
    return prefix;
  }

  /** Undefined if the prefix is not wanted. */
  stateOf(prefix: Prefix): SendState | undefined {
    const entry = this.#entries.get(prefixKey(prefix));
    return entry && this.#stateOf(entry);
  }

  #stateOf({ desired, sent, prefix }: Entry): SendState | undefined {
    if (!desired) return undefined;
    if (!this.#context) return "down";
    return this.#obstacle(desired, prefix, this.#context) ?? (sent ? "sent" : "queued");
  }

  /** All wanted routes in groups; each lists at most `prefixesMax` prefixes. */
  groups(prefixesMax: number): RouteGroup[] {
    type Group = RouteGroup & { count: number; readonly prefixes: Prefix[] };
    const groups: Group[] = [];
    const bySet = new Map<AttributeSet, Partial<Record<SendState, Group>>>();
    for (const entry of this.#entries.values()) {
      const { desired, prefix } = entry;
      const state = this.#stateOf(entry);
      if (!desired || !state) continue;
      const known = bySet.get(desired) ?? {};
      let group = known[state];
      if (!group) {
        group = { state, ...this.#described(desired), count: 0, prefixes: [] };
        known[state] = group;
        bySet.set(desired, known);
        groups.push(group);
      }
      group.count++;
      if (group.prefixes.length < prefixesMax) group.prefixes.push(prefix);
    }
    return groups;
  }

  #described(set: AttributeSet): Omit<RouteGroup, "state" | "count" | "prefixes"> {
    const { family, communities, largeCommunities, localPref, steering } = set.policy;
    const sent = this.#context && set.attributes(this.#context);
    const preference = sent ? sent.LOCAL_PREF : localPref;
    const standard = (sent ? sent.COMMUNITIES : communities) ?? [];
    return {
      family,
      communities: [...standard.map((value) => ({ kind: "standard" as const, value })), ...largeCommunities],
      ...(preference !== undefined && { localPref: preference }),
      ...(steering && {
        steering: this.#context?.isExternal === false ? { ...steering, asPathPrepend: undefined } : steering,
      }),
      nextHops: this.#context?.nextHops[family] ?? [],
    };
  }

  /** Prefixes of all wanted routes. */
  *prefixes(): Generator<Prefix> {
    for (const { desired, prefix } of this.#entries.values()) if (desired) yield prefix;
  }

  /** Prefixes whose {@link stateOf} may have changed since the last call. */
  takeChanged(): Prefix[] {
    const changed = this.#changed;
    this.#changed = [];
    for (const entry of changed) entry.isChanged = false;
    return changed.map(({ prefix }) => prefix);
  }

  #markChanged(entry: Entry): void {
    if (!entry.isChanged) this.#changed.push(entry);
    entry.isChanged = true;
  }

  /** Number of distinct attribute sets; prefixes of one set share UPDATEs. */
  get attributeSets(): number {
    return this.#sets.size;
  }

  /** Replaces all wanted routes. */
  replace(routes: Iterable<Route>): void {
    this.#isFilled = true;
    this.#generation++;
    for (const route of routes) this.#want(route);
    for (const entry of this.#entries.values()) {
      if (entry.desired && entry.generation !== this.#generation) this.#unwant(entry);
    }
  }

  change(announce: Iterable<Route>, withdraw: Iterable<Prefix>): void {
    for (const route of announce) this.#want(route);
    for (const prefix of withdraw) {
      const entry = this.#entries.get(prefixKey(prefix));
      if (entry?.desired) this.#unwant(entry);
    }
  }

  /** A session is up: sends all routes and then an End-of-RIB for each family (RFC 4724 §2). */
  open(context: ExportContext): void {
    this.#context = { ...context, gracefulShutdown: this.#gracefulShutdown };
    this.#sets.forgetContext();
    this.#endsOfRib = [...context.families];
    for (const entry of this.#entries.values()) this.#enqueue(entry);
  }

  /** The session ended, and the peer lost all routes. */
  close(): void {
    this.#context = undefined;
    this.#endsOfRib = [];
    this.#refreshes = new Refreshes();
    for (const entry of this.#entries.values()) {
      this.#markChanged(entry);
      this.#outbox.remove(entry);
      this.#markSent(entry, undefined);
    }
  }

  /** The peer requested the routes of a family again (RFC 2918 §4), perhaps with begin and end markers (RFC 7313). */
  refresh(family: AddressFamily, isFramed = false): void {
    const isOf = (other: AddressFamily) => sameFamily(other, family);
    if (!this.#context?.families.some(isOf)) return;
    // The initial routes are still being sent: their End-of-RIB answers the request, too.
    if (!this.#refreshes.request(family, isFramed && !this.#endsOfRib.some(isOf))) return;
    this.#resend((entry) => sameFamily(family, unicastOf(entry.prefix.address.family)));
  }

  /** Announces all routes with or without GRACEFUL_SHUTDOWN from now on (RFC 8326); false if nothing changed. */
  setGracefulShutdown(gracefulShutdown: boolean): boolean {
    if (this.#gracefulShutdown === gracefulShutdown) return false;
    this.#gracefulShutdown = gracefulShutdown;
    if (!this.#context) return true;
    this.#context = { ...this.#context, gracefulShutdown };
    this.#sets.forgetContext();
    this.#resend(() => true);
    return true;
  }

  hasNextHop(family: Family): boolean {
    return this.#context?.nextHops[family] !== undefined;
  }

  /** The node's addresses changed: announces routes again whose next hop changed. */
  setNextHops(nextHops: NextHops): void {
    if (!this.#context) return;
    const before = this.#context.nextHops;
    this.#context = { ...this.#context, nextHops };
    this.#sets.forgetContext();
    for (const entry of this.#entries.values()) {
      const { family } = entry.prefix.address;
      if (isEqual(before[family] ?? [], nextHops[family] ?? [])) continue;
      if (entry.sent) this.#markSent(entry, this.#sets.outdated);
      this.#enqueue(entry);
    }
  }

  /** The next UPDATEs, about `bytesMax` octets; their routes count as sent. */
  take(bytesMax: number): EncodedUpdate[] {
    const updates: EncodedUpdate[] = [];
    for (let bytes = 0; this.#context && bytes < bytesMax; ) {
      const update = this.#next(this.#context);
      if (!update) break;
      updates.push(update);
      bytes += update.bytes.length;
    }
    return updates;
  }

  /** Announcements first, so that a replacement exists before the old route is withdrawn. */
  #next(context: ExportContext): EncodedUpdate | undefined {
    const begin = this.#refreshes.begin();
    if (begin) return begin;
    const { ready } = this.#outbox;
    if (ready) return this.#fill(announcement(ready.set, context), ready.queue, ready.set);
    for (const family of ["ipv4", "ipv6"] as const) {
      const queue = this.#outbox.withdrawals[family];
      if (queue.first) return this.#fill(withdrawal(family, context), queue, undefined);
    }
    const ended = this.#isFilled ? this.#endsOfRib.shift() : undefined;
    if (ended) return endOfRib(ended);
    const answered = this.#refreshes.end();
    if (!answered) return undefined;
    if (answered.again) this.refresh(answered.family, answered.again.isFramed);
    return answered.isFramed ? refreshMark(answered.family, "end") : this.#next(context);
  }

  /** Packs as many entries of the queue as fit into one UPDATE. */
  #fill({ free, pack }: Packing, queue: Queue<Entry>, sent: AttributeSet | undefined): EncodedUpdate {
    return pack(this.#outbox.take(queue, free).map((entry) => this.#markSent(entry, sent)));
  }

  #resend(isAsked: (entry: Entry) => boolean): void {
    for (const entry of this.#entries.values()) {
      if (!entry.sent || !isAsked(entry)) continue;
      this.#markSent(entry, this.#sets.outdated);
      this.#enqueue(entry);
    }
  }

  #want(route: Route): void {
    const key = prefixKey(route.prefix);
    let entry = this.#entries.get(key);
    if (!entry) {
      entry = newEntry(key, route.prefix);
      this.#entries.set(key, entry);
    }
    entry.generation = this.#generation;
    const before = entry.desired;
    const set = this.#sets.of(route);
    if (before === set) return;
    this.#sets.retain(set);
    entry.desired = set;
    this.#enqueue(entry);
    if (before) this.#sets.release(before);
  }

  #unwant(entry: Entry): void {
    const before = entry.desired;
    entry.desired = undefined;
    this.#enqueue(entry);
    if (!entry.sent) this.#entries.delete(entry.key);
    if (before) this.#sets.release(before);
  }

  #enqueue(entry: Entry): void {
    this.#markChanged(entry);
    const wanted = this.#sendable(entry);
    if (wanted && entry.sent && this.#isSameOnWire(wanted, entry.sent)) this.#markSent(entry, wanted);
    if (wanted === entry.sent) this.#outbox.remove(entry);
    else if (wanted) this.#outbox.announce(entry, wanted);
    else this.#outbox.withdraw(entry);
  }

  /** Records what the peer has for the prefix from now on. */
  #markSent(entry: Entry, sent: AttributeSet | undefined): Prefix {
    const before = entry.sent;
    if (!before !== !sent) {
      this.#markChanged(entry);
      this.#announced[entry.prefix.address.family] += sent ? 1 : -1;
    }
    if (sent) this.#sets.retain(sent);
    entry.sent = sent;
    if (before) this.#sets.release(before);
    if (!sent && !entry.desired) this.#entries.delete(entry.key);
    return entry.prefix;
  }

  /** True if the peer sees no difference, such as two local preferences for an external peer (RFC 4271 §5.1.5). */
  #isSameOnWire(wanted: AttributeSet, sent: AttributeSet): boolean {
    if (wanted === sent || sent === this.#sets.outdated || !this.#context) return wanted === sent;
    const [a, b] = [wanted.bytes(this.#context), sent.bytes(this.#context)];
    return a.length === b.length && a.every((byte, at) => byte === b[at]);
  }

  /** The desired attributes, if the session can carry them. */
  #sendable({ prefix, desired }: Entry): AttributeSet | undefined {
    if (!this.#context || !desired) return undefined;
    const obstacle = this.#obstacle(desired, prefix, this.#context);
    if (obstacle === "size") this.#oversized = prefix;
    return obstacle ? undefined : desired;
  }

  #obstacle(desired: AttributeSet, prefix: Prefix, context: ExportContext): Obstacle | undefined {
    desired.room ??= roomOf(desired, context);
    if (typeof desired.room === "string") return desired.room;
    return desired.room >= prefixFieldLength(prefix) ? undefined : "size";
  }
}
