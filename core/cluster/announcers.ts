import { isEqual } from "#core/equal/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { compareText } from "./order.ts";
import type { AddressConflict, AddressRecord, SpeakerState } from "./shapes/mod.ts";

type Announcement = SpeakerState["announcements"][number];
type Session = SpeakerState["sessions"][number];

/** A node that should announce a Service but does not, or not to this peer. */
interface Missing {
  node: string;
  protocol: "layer2" | "bgp";
  peer?: string;
  why: Reason;
}

/** What one speaker reports, by address and by Service. */
interface NodeIndex {
  readonly state: SpeakerState;
  readonly layer2: ReadonlyMap<string, Announcement>;
  /** Services whose route was sent to a router. */
  readonly routed: ReadonlySet<string>;
  readonly missing: ReadonlyMap<string, readonly Missing[]>;
}

/** The addresses and Services that a report has changed. */
export interface ReportedChanges {
  readonly addresses: ReadonlySet<string>;
  readonly services: ReadonlySet<string>;
}

const none: readonly never[] = [];

/** Who announces what, merged from the states of all speakers that answer. */
export class AnnouncerIndex {
  readonly #nodes = new Map<string, NodeIndex>();
  /** The nodes that report an address, that sent a route for a Service, and that miss something for a Service. */
  readonly #layer2 = new Map<string, readonly string[]>();
  readonly #routed = new Map<string, readonly string[]>();
  readonly #missing = new Map<string, readonly string[]>();
  #conflicts = new Map<string, (AddressConflict & { node: string })[]>();

  /** Replaces the node's state; undefined: its speaker does not answer. */
  set(node: string, state: SpeakerState | undefined): ReportedChanges {
    const before = this.#nodes.get(node);
    const after = state && indexOf(state);
    if (after) this.#nodes.set(node, after);
    else this.#nodes.delete(node);
    const addresses = changedKeys(before?.layer2, after?.layer2, isSameAnnouncement);
    const missing = changedKeys(before?.missing, after?.missing, isEqual);
    const routed = (before?.routed ?? new Set<string>()).symmetricDifference(
      after?.routed ?? new Set<string>(),
    );
    list(this.#layer2, addresses, node, after?.layer2);
    list(this.#missing, missing, node, after?.missing);
    list(this.#routed, routed, node, after?.routed);
    if (before?.state.conflicts?.length || state?.conflicts?.length)
      for (const address of this.#indexConflicts()) addresses.add(address);
    return { addresses, services: missing.union(routed) };
  }

  /** Returns the addresses whose conflicts have started, changed or ended. */
  #indexConflicts(): Set<string> {
    const before = this.#conflicts;
    const all = this.states().flatMap(({ node, conflicts = [] }) =>
      conflicts.map((one) => ({ ...one, node })),
    );
    this.#conflicts = Map.groupBy(
      all.sort((a, b) => a.since - b.since),
      ({ address }) => address,
    );
    return changedKeys(before, this.#conflicts, isSameConflicts);
  }

  states(): SpeakerState[] {
    return Array.from(this.#nodes.values(), ({ state }) => state);
  }

  stateOf(node: string): SpeakerState | undefined {
    return this.#nodes.get(node)?.state;
  }

  /** Other hosts that use an address of ours, as the nodes report them. */
  conflicts(): (AddressConflict & { node: string })[] {
    return [...this.#conflicts.values()].flat();
  }

  /** Oldest first. */
  conflictsOf(address: string): readonly (AddressConflict & { node: string })[] {
    return this.#conflicts.get(address) ?? none;
  }

  /** Addresses that at least one speaker answers for, probes for or hands over. */
  layer2Addresses(): IterableIterator<string> {
    return this.#layer2.keys();
  }

  /** Every node that reports the address, the latest first. */
  layer2Of(address: string): (readonly [node: string, Announcement])[] {
    return (this.#layer2.get(address) ?? none)
      .map((node) => [node, this.#nodes.get(node)?.layer2.get(address) as Announcement] as const)
      .sort(([, a], [, b]) => b.since - a.since);
  }

  /**
   * The nodes that get the address's traffic, the latest first; not those that probe for it or hand it over. A stand-in
   * answers for another node, also until that one is back.
   */
  answeringFor(address: string): string[] {
    const reporting = this.#layer2.get(address) ?? none;
    const only = reporting.length === 1 && this.#nodes.get(reporting[0] as string)?.layer2.get(address);
    // The map asks for every address, and nearly all have one plain announcer.
    if (only && only.interfaces.length > 0 && (only.yieldingTo ?? only.standsInFor) === undefined)
      return [...reporting];
    if (reporting.length === 0) return [];
    const nodes = this.layer2Of(address)
      .filter(([node, { interfaces }]) => interfaces.length > 0 || this.stateOf(node)?.recordOnly)
      .filter(([, { yieldingTo, standsInFor }]) => yieldingTo === undefined || yieldingTo === standsInFor)
      .map(([node, { standsInFor }]) => standsInFor ?? node);
    return nodes.length > 1 ? [...new Set(nodes)] : nodes;
  }

  /** The nodes that sent a route for the Service to a router, sorted. */
  bgpOf(service: string): readonly string[] {
    return this.#routed.get(service) ?? none;
  }

  /** Where the Service should be announced and is not. */
  missingOf(service: string): Missing[] {
    // A node without a router is configured that way. If no node has one, the report finds that by itself.
    return (this.#missing.get(service) ?? none)
      .flatMap((node) => this.#nodes.get(node)?.missing.get(service) ?? none)
      .filter(({ why }) => why.code !== "state.no-peer");
  }
}

/** Older speakers, and states read from status objects, also list the peers whose session is down with a route. */
function indexOf(state: SpeakerState): NodeIndex {
  const { node, announcements, addresses = [], routes, sessions } = state;
  const routed = new Set<string>();
  const missing = new Map<string, Missing[]>();
  const miss = (services: readonly string[], found: readonly Missing[]): void => {
    if (found.length > 0)
      for (const service of services) missing.set(service, [...(missing.get(service) ?? none), ...found]);
  };
  for (const record of addresses) miss(record.services, missingOfRecord(node, record));
  // A Service's problem names the first, whatever the order of the report.
  const down = sessions.filter(isDown).sort((a, b) => (a.peer < b.peer ? -1 : 1));
  for (const { services, peers } of routes) {
    const lacking = down.filter(({ peer }) => peers.includes(peer));
    miss(
      services,
      lacking.map((session) => ({ node, protocol: "bgp", peer: session.peer, why: whyDown(session) })),
    );
    if (peers.length === 0 || lacking.length < peers.length)
      for (const service of services) routed.add(service);
  }
  return { state, routed, missing, layer2: new Map(announcements.map((one) => [one.address, one])) };
}

function missingOfRecord(
  node: string,
  { protocol, state, why, missingPeers }: AddressRecord,
): readonly Missing[] {
  if (state === "withdrawn") return none;
  if (state === "probing") return why.code === "state.node-answers" ? [{ node, protocol, why }] : none;
  if (missingPeers?.length) return missingPeers.map((missing) => ({ node, protocol, ...missing }));
  return state === "pending" || state === "blocked" ? [{ node, protocol, why }] : none;
}

function isDown({ state }: Session): boolean {
  return state !== "Established";
}

export function whyDown({ peer, lastError }: Session): Reason {
  return lastError
    ? reason("bgp.session-failing", { peer, error: lastError.text })
    : reason("bgp.session-down", { peer });
}

/** Counters do not count. */
function isSameAnnouncement(a: Announcement, b: Announcement): boolean {
  const isSameOutput = a.interfaces.length > 0 === b.interfaces.length > 0;
  return (
    isSameOutput &&
    a.since === b.since &&
    a.phase === b.phase &&
    a.yieldingTo === b.yieldingTo &&
    a.standsInFor === b.standsInFor
  );
}

/** The time of a host's last frame does not count. */
function isSameConflicts(a: readonly AddressConflict[], b: readonly AddressConflict[]): boolean {
  const timeless = (conflict: AddressConflict): object => ({ ...conflict, lastAt: undefined });
  return isEqual(a.map(timeless), b.map(timeless));
}

function changedKeys<Value>(
  before: ReadonlyMap<string, Value> = new Map(),
  after: ReadonlyMap<string, Value> = new Map(),
  isSame: (a: Value, b: Value) => boolean,
): Set<string> {
  const changed = new Set(before.keys().filter((key) => !after.has(key)));
  for (const [key, value] of after) {
    const known = before.get(key);
    if (known === undefined || !isSame(known, value)) changed.add(key);
  }
  return changed;
}

/** Adds the node to the sorted list of each key that `reported` has, and removes it from the others. */
function list(
  lists: Map<string, readonly string[]>,
  keys: Iterable<string>,
  node: string,
  reported: { has(key: string): boolean } | undefined,
): void {
  for (const key of keys) {
    const nodes = lists.get(key)?.filter((other) => other !== node) ?? [];
    if (reported?.has(key)) lists.set(key, nodes.concat(node).sort(compareText));
    else if (nodes.length > 0) lists.set(key, nodes);
    else lists.delete(key);
  }
}
