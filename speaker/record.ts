import {
  BgpRecords,
  History,
  isAnswered,
  type Layer2Address,
  Layer2Records,
} from "#core/announcement/mod.ts";
import type { Move, SpeakerState } from "#server/ports.ts";
import type { AddressCounters } from "./data_plane/mod.ts";

/** The latest changes are listed one by one; the history has all of them. */
const movesMax = 200;

type Announcement = SpeakerState["announcements"][number];

/** The state of this node's addresses and their history. Metrics, events, statuses and the API read it here. */
export class AnnouncementRecord {
  readonly layer2: Layer2Records;
  readonly bgp: BgpRecords;
  readonly history = new History();
  readonly #counters = new Map<string, AddressCounters>();
  /** Rows that are still true, so that reading the state builds only the changed ones. */
  readonly #announcements = new WeakMap<Layer2Address, Announcement>();

  constructor(node: string, options: { isRecordOnly: boolean }) {
    this.layer2 = new Layer2Records(node, options);
    this.bgp = new BgpRecords(node, options);
  }

  /** Stores counters that changed. */
  count(counters: readonly AddressCounters[]): void {
    for (const each of counters) {
      const is = this.layer2.get(each.address);
      if (!is) continue;
      this.#counters.set(is.address, each);
      this.#announcements.delete(is);
    }
  }

  /** The address no longer concerns this node. */
  forget(address: string): void {
    this.#counters.delete(address);
  }

  counters(): IterableIterator<AddressCounters> {
    return this.#counters.values();
  }

  state(): Pick<SpeakerState, "addresses" | "history" | "announcements" | "routes" | "moves" | "conflicts"> {
    const routes = this.bgp.list();
    return {
      addresses: [...this.layer2.list(), ...routes],
      history: this.history.list(),
      announcements: [...this.layer2.values()].flatMap(
        (is) => this.#announcements.get(is) ?? this.#announcement(is) ?? [],
      ),
      routes: routes.flatMap(({ address: prefix, state, services, peers = [], since }) =>
        state === "announced" ? { prefix, services: [...services], peers: [...peers], since } : [],
      ),
      moves: this.#moves(),
      conflicts: this.layer2.conflicts(),
    };
  }

  /** Undefined if the address is neither answered nor probed for. */
  #announcement(is: Layer2Address): Announcement | undefined {
    const { address, services, state, since, sentOn, sentAt, to } = is;
    const isProbing = state === "probing" || is.conflicts.some(({ phase }) => phase === "probe");
    if (!isAnswered(is) && !isProbing) return undefined;
    const counters = this.#counters.get(address);
    const gratuitousAt = counters?.gratuitousAt ?? sentAt;
    const announcement: Announcement = {
      address,
      services: [...services],
      protocol: "layer2",
      interfaces: [...sentOn],
      since,
      requests: counters?.requests ?? 0,
      responses: counters?.responses ?? 0,
      gratuitous: counters?.gratuitous ?? 0,
      ...(gratuitousAt !== undefined && { gratuitousAt }),
      ...(isProbing && { phase: "probing" }),
      ...(state === "handing-over" && to !== undefined && { yieldingTo: to }),
    };
    this.#announcements.set(is, announcement);
    return announcement;
  }

  #moves(): Move[] {
    return this.history.changes(movesMax).flatMap(({ kind, protocol, ...move }) => {
      return protocol === "layer2" && kind !== "conflict" ? move : [];
    });
  }
}
