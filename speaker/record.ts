import { BgpRecords } from "#core/bgp/routes/mod.ts";
import type { Move, SpeakerState } from "#core/cluster/mod.ts";
import {
  type DerivedRows,
  isAnswered,
  type Layer2Address,
  Layer2Records,
} from "#core/l2/announcement/mod.ts";
import { History } from "#core/speaker/mod.ts";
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
  readonly #announcements: DerivedRows<Announcement>;

  constructor(node: string, options: { isRecordOnly: boolean }) {
    this.layer2 = new Layer2Records(node, options);
    this.#announcements = this.layer2.derive((is) => this.#announcement(is));
    this.bgp = new BgpRecords(node, options);
  }

  /** Stores counters that changed. */
  count(counters: readonly AddressCounters[]): void {
    for (const each of counters) {
      const is = this.layer2.get(each.address);
      if (!is) continue;
      // Replacing thousands of old objects each minute would cost a full garbage collection.
      const known = this.#counters.get(is.address);
      const { address } = is;
      if (known) Object.assign(known, each, { address, gratuitousAt: each.gratuitousAt });
      else this.#counters.set(address, { ...each, address });
      this.#announcements.touch(is.address);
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
      addresses: this.layer2.list().concat(routes),
      history: this.history.list(),
      announcements: this.#announcements.list(),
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
    return {
      address,
      services,
      protocol: "layer2",
      interfaces: sentOn,
      since,
      requests: counters?.requests ?? 0,
      responses: counters?.responses ?? 0,
      gratuitous: counters?.gratuitous ?? 0,
      ...(gratuitousAt !== undefined && { gratuitousAt }),
      ...(isProbing && { phase: "probing" }),
      ...(state === "handing-over" && to !== undefined && { yieldingTo: to }),
    };
  }

  #moves(): Move[] {
    return this.history.changes(movesMax).flatMap(({ kind, protocol, ...move }) => {
      return protocol === "layer2" && kind !== "conflict" ? move : [];
    });
  }
}
