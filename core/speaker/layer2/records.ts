/*
 * Stores the layer 2 state of each address that this node announces, and derives from it what the data plane should
 * answer for and what the speaker reports. The state machine itself is in core/l2/announcement.
 *
 * A stand-in is a speaker that answers ARP and NDP on behalf of a node whose speaker restarts.
 */
import type {
  AddressChange,
  AddressRecord,
  Conflict,
  ReportTables,
  SpeakerState,
} from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Layer2Address, Layer2Event, NodeInterface } from "#core/l2/announcement/mod.ts";
import { isAnswered, nextDeadline, shownConflict, transition } from "#core/l2/announcement/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { DerivedTable, neverSame, type Rows, Table } from "#core/table/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import type { AddressCounters, OwnedAddress } from "../data_plane.ts";
import { type KnownAddress, KnownAddresses } from "./addresses.ts";

type Announcement = SpeakerState["announcements"][number];

/** The effect of some events on the records. */
export interface Layer2Outcome {
  /** Whether the result of {@link Layer2Records.orders} has changed. */
  readonly areOrdersChanged: boolean;
  /** The changes that belong in the history. */
  readonly changes: readonly AddressChange[];
  /** Changed records, before and after. */
  readonly updates: readonly Layer2Update[];
}

/** The record of an address before and after a change. */
export interface Layer2Update {
  readonly address: string;
  readonly before: Layer2Address | undefined;
  readonly after: Layer2Address | undefined;
}

const noGateways: readonly string[] = [];
const noOutcome: Layer2Outcome = { areOrdersChanged: false, changes: [], updates: [] };

/** The state of this node's addresses at layer 2. Its methods take events, and return what has changed. */
export class Layer2Records {
  readonly #addresses: KnownAddresses;
  /** The records by address, the newest last. */
  readonly #records = new Table<Layer2Address>(Object.is);
  readonly #counters = new Table<AddressCounters>(neverSame);
  /** The addresses of each Service. A row also changes with the state of one of these addresses. */
  readonly #byService = new Table<readonly string[]>(neverSame);
  readonly #rows = this.#derive(rowOf);
  readonly #announcements = this.#derive((record) =>
    announcementOf(record, this.#counters.get(record.address)),
  );
  readonly #orders = this.#derive(orderOf);
  readonly #conflicts = this.#derive(({ conflicts }) =>
    conflicts.length > 0 ? conflicts.map(shownConflict) : undefined,
  );
  readonly #moving = this.#derive((record) =>
    record.takenFor !== undefined || record.state === "handing-over" ? record : undefined,
  );
  readonly tables: ReportTables = [
    ["addresses", this.#rows],
    ["announcements", this.#announcements],
  ];
  /** A time at or before the earliest deadline. It is stored, because it is read after each event. */
  #nextDeadline: SteadyMs = Infinity;
  #situation: Omit<Parameters<typeof transition>[2], "now">;

  constructor(
    node: string,
    { isRecordOnly = false, addresses = new KnownAddresses(), gateways = noGateways } = {},
  ) {
    this.#situation = { node, isRecordOnly, interfaces: undefined, speakerMacs: new Set(), gateways };
    this.#addresses = addresses;
  }

  get revision(): number {
    return this.#byService.revision;
  }

  get(address: string): Layer2Address | undefined {
    return this.#addresses.get(address)?.record;
  }

  values(): Layer2Address[] {
    return [...this.#records.values()];
  }

  /** The Service's addresses that concern this node. */
  ofService(service: string): Layer2Address[] {
    return (this.#byService.get(service) ?? []).flatMap((address) => this.get(address) ?? []);
  }

  /** Applies events in order. */
  apply(events: Iterable<readonly [address: string, event: Layer2Event]>, now: Moment): Layer2Outcome {
    const outcome = {
      areOrdersChanged: false,
      changes: [] as AddressChange[],
      updates: [] as Layer2Update[],
    };
    const situation = { ...this.#situation, now };
    for (const [address, event] of events) {
      const before = this.get(address);
      const family = before?.family ?? parseAddress(address)?.family;
      if (!family) continue;
      const [after, actions] = transition({ address, family, record: before }, event, situation);
      for (const action of actions) {
        if (action.do === "record") outcome.changes.push(action.change);
        else outcome.areOrdersChanged = true;
      }
      if (after === before) continue;
      this.#set(this.#addresses.of(address), after);
      if (hasVisibleChange(before, after)) outcome.updates.push({ address, before, after });
    }
    return outcome;
  }

  /** Sets the node's interfaces, with the faults from the self-check. */
  setInterfaces(interfaces: readonly NodeInterface[], now: Moment): Layer2Outcome {
    const before = this.#situation.interfaces;
    this.#situation = { ...this.#situation, interfaces };
    if (!before) return this.#recheck(() => true, now);
    const changed = new Set(
      [...before, ...interfaces]
        .filter((one) => ![before, interfaces].every((list) => list.some((each) => isEqual(each, one))))
        .map(({ name }) => name),
    );
    if (changed.size === 0) return noOutcome;
    // Interfaces of Pods come and go; addresses announced on other interfaces are not affected.
    return this.#recheck(
      ({ state, sentOn }) => state !== "announced" || sentOn.some(({ name }) => changed.has(name)),
      now,
    );
  }

  /** Sets the MACs of all speakers' interfaces. */
  setSpeakerMacs(macs: ReadonlySet<string>, now: Moment): Layer2Outcome {
    this.#situation = { ...this.#situation, speakerMacs: macs };
    return this.#recheck(({ conflicts }) => conflicts.length > 0, now);
  }

  /** Sets the node's gateways, whose addresses it never answers for. */
  setGateways(gateways: readonly string[], now: Moment): Layer2Outcome {
    const changed = new Set(gateways).symmetricDifference(new Set(this.#situation.gateways));
    this.#situation = { ...this.#situation, gateways };
    const outcome = this.#recheck(({ address }) => changed.has(address), now);
    return { ...outcome, areOrdersChanged: outcome.updates.length > 0 };
  }

  /** Stores counters that changed. */
  count(counters: readonly AddressCounters[]): void {
    for (const each of counters) {
      const { address, state } = this.get(each.address) ?? {};
      if (address === undefined || state === "withdrawn") continue;
      // Replacing thousands of old objects each minute would cost a full garbage collection.
      const kept = Object.assign(this.#counters.get(address) ?? {}, each, {
        address,
        gratuitousAt: each.gratuitousAt,
      });
      this.#counters.put(address, kept);
    }
  }

  /** Applies the changes that depend on time. Call it at {@link nextDeadline}. */
  tick(now: Moment): Layer2Outcome {
    const outcome = this.#recheck((record) => nextDeadline(record) <= now.steadyMs, now);
    this.#nextDeadline = this.values().reduce(
      (first, record) => Math.min(first, nextDeadline(record)),
      Infinity,
    );
    return outcome;
  }

  /** Infinity if no change depends on time alone. */
  nextDeadline(): SteadyMs {
    return this.#nextDeadline;
  }

  /** All addresses that the data plane should answer for. */
  orders(): OwnedAddress[] {
    return [...this.#orders.values()];
  }

  /** Addresses that are being handed over, or were taken over before the election decided so. */
  moving(): Layer2Address[] {
    return [...this.#moving.values()];
  }

  list(): AddressRecord[] {
    return [...this.#rows.values()];
  }

  conflicts(): Conflict[] {
    return [...this.#conflicts.values()].flat();
  }

  counters(): AddressCounters[] {
    return [...this.#counters.values()];
  }

  #derive<Row>(of: (record: Layer2Address) => Row | undefined): Rows<Row> {
    return new DerivedTable(this.#records, (address) => of(this.get(address) as Layer2Address));
  }

  #recheck(isAffected: (record: Layer2Address) => boolean, now: Moment): Layer2Outcome {
    return this.apply(
      this.values()
        .filter(isAffected)
        .map(({ address }) => [address, { type: "recheck" }]),
      now,
    );
  }

  #set(known: KnownAddress, after: Layer2Address | undefined): void {
    const { address, record: before } = known;
    known.record = after;
    this.#records.put(address, after);
    if (!after || after.state === "withdrawn") this.#counters.put(address, undefined);
    if (after) this.#nextDeadline = Math.min(this.#nextDeadline, nextDeadline(after));
    else this.#addresses.prune(known);
    if (!hasVisibleChange(before, after)) return;
    for (const service of new Set([...(before?.services ?? []), ...(after?.services ?? [])])) {
      const addresses = new Set(this.#byService.get(service)).add(address);
      if (!after?.services.includes(service)) addresses.delete(address);
      this.#byService.put(service, addresses.size > 0 ? [...addresses] : undefined);
    }
  }
}

function orderOf({
  address,
  state,
  why,
  needsProbe,
  to,
  allowed: interfaces,
  standIn,
}: Layer2Address): OwnedAddress | undefined {
  if (state === "withdrawn" || why.code === "conflict.gateway") return undefined;
  const order: OwnedAddress = { address, interfaces };
  if (needsProbe) order.needsProbe = needsProbe;
  if (standIn) order.macs = standIn.macs;
  if (state === "handing-over") order.yieldingTo = to;
  return order;
}

function rowOf(record: Layer2Address): AddressRecord {
  const { address, services, state, why, since, sentOn, to } = record;
  const interfaces = isAnswered(record) ? sentOn.map(({ name }) => name) : undefined;
  return { address, protocol: "layer2", services, state, why, since: since.wallMs, interfaces, to };
}

function announcementOf(
  record: Layer2Address,
  counters: AddressCounters | undefined,
): Announcement | undefined {
  const { address, services, state, since, sentOn, sentAt, conflicts, to, standIn } = record;
  const isProbing = state === "probing" || conflicts.some(({ phase }) => phase === "probe");
  if (!isAnswered(record) && !isProbing) return undefined;
  return {
    address,
    services,
    protocol: "layer2",
    interfaces: sentOn,
    since: since.wallMs,
    requests: counters?.requests ?? 0,
    responses: counters?.responses ?? 0,
    gratuitous: counters?.gratuitous ?? 0,
    gratuitousAt: counters?.gratuitousAt ?? sentAt?.wallMs,
    phase: isProbing ? "probing" : undefined,
    yieldingTo: state === "handing-over" ? to : undefined,
    standsInFor: standIn?.node,
  };
}

function hasVisibleChange(a: Layer2Address | undefined, b: Layer2Address | undefined): boolean {
  return (
    a?.state !== b?.state ||
    a?.why !== b?.why ||
    a?.sentOn !== b?.sentOn ||
    a?.services !== b?.services ||
    a?.conflicts !== b?.conflicts ||
    a?.to !== b?.to
  );
}
