import type { AddressConflict, AddressRecord, SpeakerState } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { MissingAnnouncement } from "#core/report/mod.ts";
import { withoutCommonEnds } from "#core/speaker/mod.ts";

type Announcement = SpeakerState["announcements"][number];
type Session = SpeakerState["sessions"][number];

interface Reported {
  readonly node: string;
  readonly announcement: Announcement;
  readonly next: Reported | undefined;
}

/** The nodes' announcements, merged from the states of all speakers that answer. Updated with each new state. */
export class AnnouncerIndex {
  readonly #states = new Map<string, SpeakerState>();
  /** By address. Nearly always one node reports it, so these are chained instead of having a map each. */
  readonly #layer2 = new Map<string, Reported>();
  /** Only nodes that report any. */
  readonly #conflicts = new Map<string, (AddressConflict & { node: string })[]>();
  /** Service -> nodes that sent a route for it. */
  readonly #bgp = new Map<string, Set<string>>();
  /** Service -> node -> missing announcements. */
  readonly #missing = new Map<string, Map<string, MissingAnnouncement[]>>();

  /** Replaces the node's state; undefined: its speaker does not answer. Returns the affected addresses and Services. */
  set(node: string, state: SpeakerState | undefined): { addresses: Set<string>; services: Set<string> } {
    const before = this.#states.get(node);
    if (state) this.#states.set(node, state);
    else this.#states.delete(node);
    return {
      addresses: this.#setLayer2(node, before, state).union(this.#setConflicts(node, before, state)),
      services: this.#setMissing(node, before, state).union(this.#setRoutes(node, before, state)),
    };
  }

  #setLayer2(node: string, before: SpeakerState | undefined, state: SpeakerState | undefined): Set<string> {
    const touched = new Set<string>();
    // Rows that a speaker did not send again are the same objects.
    const part = withoutCommonEnds(before?.announcements ?? [], state?.announcements ?? [], Object.is);
    const gone = new Set(part.before);
    for (const announcement of part.after) {
      if (gone.delete(announcement)) continue;
      const { address } = announcement;
      const chain = this.#layer2.get(address);
      const known = announcementIn(chain, node);
      if (known) gone.delete(known);
      if (!known || !isUnchanged(known, announcement)) touched.add(address);
      this.#layer2.set(address, replaced(chain, node, announcement) as Reported);
    }
    for (const { address } of gone) {
      touched.add(address);
      const others = replaced(this.#layer2.get(address), node, undefined);
      if (others) this.#layer2.set(address, others);
      else this.#layer2.delete(address);
    }
    return touched;
  }

  #setConflicts(
    node: string,
    before: SpeakerState | undefined,
    state: SpeakerState | undefined,
  ): Set<string> {
    const conflicts = state?.conflicts?.map((conflict) => ({ ...conflict, node })) ?? [];
    if (conflicts.length > 0) this.#conflicts.set(node, conflicts);
    else this.#conflicts.delete(node);
    return conflicted(before).symmetricDifference(conflicted(state));
  }

  #setMissing(node: string, before: SpeakerState | undefined, state: SpeakerState | undefined): Set<string> {
    const [was, is] = [missingIn(before), missingIn(state)];
    const services = new Set([...was.keys(), ...is.keys()]);
    const touched = [...services].filter((service) => !Bun.deepEquals(was.get(service), is.get(service)));
    for (const service of touched) {
      const missing = is.get(service);
      if (missing)
        nested(this.#missing, service, () => new Map<string, MissingAnnouncement[]>()).set(node, missing);
      else removeNested(this.#missing, service, node);
    }
    return new Set(touched);
  }

  #setRoutes(node: string, before: SpeakerState | undefined, state: SpeakerState | undefined): Set<string> {
    const routed = new Set(sentRoutes(before).flatMap((route) => route.services));
    const routes = new Set(sentRoutes(state).flatMap((route) => route.services));
    for (const service of routes.difference(routed))
      nested(this.#bgp, service, () => new Set<string>()).add(node);
    for (const service of routed.difference(routes)) removeNested(this.#bgp, service, node);
    return routes.symmetricDifference(routed);
  }

  states(): IterableIterator<SpeakerState> {
    return this.#states.values();
  }

  stateOf(node: string): SpeakerState | undefined {
    return this.#states.get(node);
  }

  /** Other hosts that use an address of ours, as the nodes report them. */
  conflicts(): (AddressConflict & { node: string })[] {
    return [...this.#conflicts.values()].flat();
  }

  /** Nodes that answer for the address, without those that have not announced it yet or hand it over. */
  answeringFor(address: string): string[] {
    const nodes: string[] = [];
    for (let each = this.#layer2.get(address); each; each = each.next) {
      const { interfaces, yieldingTo } = each.announcement;
      const isOut = interfaces.length > 0 || this.#states.get(each.node)?.recordOnly;
      if (isOut && yieldingTo === undefined) nodes.push(each.node);
    }
    return nodes;
  }

  /** Whether a node answers for one of the addresses, or sent a route for the Service. */
  announces(addresses: readonly string[], service: string): boolean {
    for (const address of addresses) if (this.answeringFor(address).length > 0) return true;
    return this.#bgp.has(service);
  }

  /** Addresses that at least one speaker answers for. */
  layer2Addresses(): IterableIterator<string> {
    return this.#layer2.keys();
  }

  layer2Of(address: string): ReadonlyMap<string, Announcement> {
    const byNode = new Map<string, Announcement>();
    for (let each = this.#layer2.get(address); each; each = each.next)
      byNode.set(each.node, each.announcement);
    return byNode;
  }

  bgpOf(service: string): ReadonlySet<string> {
    return this.#bgp.get(service) ?? new Set();
  }

  /** Where the Service should be announced and is not, as the speakers report it. */
  missingOf(service: string): MissingAnnouncement[] {
    const byNode = this.#missing.get(service);
    if (!byNode) return [];
    const missing = [...byNode.values()].flat();
    // If other nodes have routers, a node without one is configured that way.
    const isSent = this.bgpOf(service).size > 0;
    return missing
      .filter(({ why }) => !isSent || why.code !== "state.no-peer")
      .sort((a, b) => compareText(a.node, b.node));
  }

  /** Why a node sends no route although its speaker reports no record: none of its BGP sessions is established. */
  withoutSession(node: string): Reason | undefined {
    const sessions = this.#states.get(node)?.sessions ?? [];
    const [first] = sessions;
    return first && sessions.every(isDown) ? whyDown(first) : undefined;
  }
}

function announcementIn(chain: Reported | undefined, node: string): Announcement | undefined {
  return !chain || chain.node === node ? chain?.announcement : announcementIn(chain.next, node);
}

/** The chain with the node's announcement replaced, added at the end, or removed. */
function replaced(
  chain: Reported | undefined,
  node: string,
  announcement: Announcement | undefined,
): Reported | undefined {
  if (chain && chain.node !== node) return { ...chain, next: replaced(chain.next, node, announcement) };
  return announcement ? { node, announcement, next: chain?.next } : chain?.next;
}

/** By Service. */
function missingIn(state: SpeakerState | undefined): Map<string, MissingAnnouncement[]> {
  const found = new Map<string, MissingAnnouncement[]>();
  if (!state) return found;
  const { node, addresses } = state;
  const all = addresses
    ? addresses
        .filter((record) => record.state !== "announced" || record.missingPeers)
        .map((record) => ({ services: record.services, missing: missingOfRecord(node, record) }))
    : state.routes.map((route) => ({ services: route.services, missing: missingOfRoute(state, route) }));
  for (const { services, missing } of all) {
    if (missing.length === 0) continue;
    for (const service of services) found.set(service, [...(found.get(service) ?? []), ...missing]);
  }
  return found;
}

function missingOfRecord(
  node: string,
  { protocol, state, why, missingPeers = [] }: AddressRecord,
): MissingAnnouncement[] {
  if (state === "withdrawn" || state === "probing") return [];
  if (missingPeers.length > 0)
    return missingPeers.map((missing) => ({ node, protocol, peer: missing.peer, why: missing.why }));
  return state === "pending" || state === "blocked" ? [{ node, protocol, why }] : [];
}

/**
 * For a speaker that does not report its addresses: the peers that should get a route, with the state of their
 * sessions.
 */
function missingOfRoute(
  { node, sessions }: SpeakerState,
  { peers }: SpeakerState["routes"][number],
): MissingAnnouncement[] {
  return sessions
    .filter((session) => isDown(session) && peers.includes(session.peer))
    .map((session) => ({ node, protocol: "bgp", peer: session.peer, why: whyDown(session) }));
}

function isDown({ state }: Session): boolean {
  return state !== "Established";
}

function whyDown({ peer, lastError }: Session): Reason {
  return lastError
    ? reason("bgp.session-failing", { peer, error: lastError.text })
    : reason("bgp.session-down", { peer });
}

/** Older speakers also list routes that were sent to no router. */
function sentRoutes(state: SpeakerState | undefined): SpeakerState["routes"] {
  if (!state || state.addresses) return state?.routes ?? [];
  const down = new Set(state.sessions.filter(isDown).map(({ peer }) => peer));
  return state.routes.filter(({ peers }) => peers.length === 0 || peers.some((peer) => !down.has(peer)));
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function conflicted(state: SpeakerState | undefined): Set<string> {
  return new Set(state?.conflicts?.map(({ address }) => address));
}

function isUnchanged(a: Announcement, b: Announcement): boolean {
  const isSameOutput = a.interfaces.length > 0 === b.interfaces.length > 0;
  return isSameOutput && a.since === b.since && a.phase === b.phase && a.yieldingTo === b.yieldingTo;
}

function nested<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  const found = map.get(key) ?? make();
  map.set(key, found);
  return found;
}

function removeNested<Key, Inner>(
  map: Map<Key, { delete(key: Inner): boolean; readonly size: number }>,
  key: Key,
  inner: Inner,
): void {
  const found = map.get(key);
  found?.delete(inner);
  if (found?.size === 0) map.delete(key);
}
