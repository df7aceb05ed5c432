import type { AddressChange, AddressRecord, Conflict } from "#core/cluster/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import {
  isAnswered,
  isElected,
  type Layer2Address,
  type Layer2Event,
  type NodeInterface,
  type NodeSituation,
  nextDeadline,
  transition,
} from "./address_state.ts";
import { DerivedRows } from "./derived_rows.ts";

/** An order to the data plane for one address. */
export interface AddressOrder {
  readonly address: string;
  /** Empty means every usable one. */
  readonly interfaces: readonly string[];
  readonly isProbed?: boolean;
  /** Answered only until this node answers. */
  readonly yieldingTo?: string;
}

/** The result of some events. */
export interface Layer2Outcome {
  /** {@link Layer2Records.orders} changed. */
  readonly areOrdersChanged: boolean;
  /** For the history. */
  readonly changes: readonly AddressChange[];
  /** Changed records, before and after. */
  readonly updates: readonly Layer2Update[];
}

export interface Layer2Update {
  readonly address: string;
  readonly before: Layer2Address | undefined;
  readonly after: Layer2Address | undefined;
}

const noOutcome: Layer2Outcome = { areOrdersChanged: false, changes: [], updates: [] };

/** The state of this node's addresses at layer 2. Takes events and returns the resulting orders and changes. */
export class Layer2Records {
  readonly #node: string;
  readonly #isRecordOnly: boolean;
  readonly #records = new Map<string, Layer2Address>();
  readonly #derived: DerivedRows<unknown>[] = [];
  readonly #listed = this.derive(listed);
  readonly #orders = this.derive(orderFor);
  readonly #conflicts = this.derive(({ conflicts }) => (conflicts.length > 0 ? conflicts : undefined));
  readonly #moving = this.derive((is) =>
    is.takenFor !== undefined || is.state === "handing-over" ? is : undefined,
  );
  /** Addresses by Service. */
  readonly #byService = new Map<string, readonly string[]>();
  /** Epoch ms, for addresses that wait for something. */
  readonly #deadlines = new Map<string, number>();
  /** At or before the earliest deadline; stored because it is read after each event. */
  #nextDeadline = Infinity;
  #interfaces: readonly NodeInterface[] | undefined;
  #speakerMacs: ReadonlySet<string> = new Set();

  constructor(node: string, { isRecordOnly = false }: { isRecordOnly?: boolean } = {}) {
    this.#node = node;
    this.#isRecordOnly = isRecordOnly;
  }

  get(address: string): Layer2Address | undefined {
    return this.#records.get(address);
  }

  values(): IterableIterator<Layer2Address> {
    return this.#records.values();
  }

  /** The Service's addresses that concern this node. */
  ofService(service: string): Layer2Address[] {
    return (this.#byService.get(service) ?? []).flatMap((address) => this.#records.get(address) ?? []);
  }

  /** Applies events in order. */
  apply(events: Iterable<readonly [address: string, event: Layer2Event]>, now: number): Layer2Outcome {
    const outcome = {
      areOrdersChanged: false,
      changes: [] as AddressChange[],
      updates: [] as Layer2Update[],
    };
    const situation = this.#situation(now);
    for (const [address, event] of events) {
      const before = this.#records.get(address);
      const family = before?.family ?? parseAddress(address)?.family;
      if (!family) continue;
      const [after, actions] = transition({ address, family, is: before }, event, situation);
      for (const action of actions) {
        if (action.do === "record") outcome.changes.push(action.change);
        else outcome.areOrdersChanged = true;
      }
      if (after === before) continue;
      this.#set(address, before, after);
      if (isNews(before, after)) outcome.updates.push({ address, before, after });
    }
    return outcome;
  }

  /** Sets the node's interfaces, with the faults from the self-check. */
  setInterfaces(interfaces: readonly NodeInterface[], now: number): Layer2Outcome {
    const before = this.#interfaces;
    this.#interfaces = interfaces;
    if (!before) return this.#look([...this.#records.keys()], now);
    const changed = new Set(
      [...before, ...interfaces]
        .filter((one) => ![before, interfaces].every((list) => list.some((each) => isSame(each, one))))
        .map(({ name }) => name),
    );
    if (changed.size === 0) return noOutcome;
    // Interfaces of Pods come and go; addresses announced on other interfaces are not affected.
    const touched = [...this.#records.values()].filter(
      ({ state, sentOn }) => state !== "announced" || sentOn.some(({ name }) => changed.has(name)),
    );
    return this.#look(
      touched.map(({ address }) => address),
      now,
    );
  }

  /** Sets the MACs of all speakers' interfaces. */
  setSpeakerMacs(macs: ReadonlySet<string>, now: number): Layer2Outcome {
    this.#speakerMacs = macs;
    const inConflict = [...this.#records.values()].filter(({ conflicts }) => conflicts.length > 0);
    return this.#look(
      inConflict.map(({ address }) => address),
      now,
    );
  }

  /** Call it at {@link nextDeadline}. */
  advance(now: number): Layer2Outcome {
    const due = [...this.#deadlines].flatMap(([address, at]) => (at <= now ? [address] : []));
    const outcome = this.#look(due, now);
    this.#nextDeadline = Infinity;
    for (const at of this.#deadlines.values()) this.#nextDeadline = Math.min(this.#nextDeadline, at);
    return outcome;
  }

  /** Epoch ms; Infinity if no change depends on time alone. */
  nextDeadline(): number {
    return this.#nextDeadline;
  }

  /** All addresses that the data plane should answer for. */
  orders(): AddressOrder[] {
    return this.#orders.list();
  }

  conflicts(): Conflict[] {
    return this.#conflicts.list().flat();
  }

  /** Addresses that are being handed over, or were taken over before the election decided so. */
  moving(): Layer2Address[] {
    return this.#moving.list();
  }

  list(): AddressRecord[] {
    return this.#listed.list();
  }

  /** Rows that follow the records. Call it before the first event. */
  derive<Row>(rowOf: (is: Layer2Address) => Row | undefined): DerivedRows<Row> {
    const rows = new DerivedRows((address) => {
      const is = this.#records.get(address);
      return is && rowOf(is);
    });
    this.#derived.push(rows);
    return rows;
  }

  #look(addresses: readonly string[], now: number): Layer2Outcome {
    return this.apply(
      addresses.map((address) => [address, { type: "look" }]),
      now,
    );
  }

  #situation(now: number): NodeSituation {
    return {
      now,
      node: this.#node,
      speakerMacs: this.#speakerMacs,
      isRecordOnly: this.#isRecordOnly,
      interfaces: this.#interfaces,
    };
  }

  #set(address: string, before: Layer2Address | undefined, after: Layer2Address | undefined): void {
    if (after) this.#records.set(address, after);
    else this.#records.delete(address);
    for (const rows of this.#derived)
      if (after) rows.touch(address);
      else rows.remove(address);
    const deadline = after ? nextDeadline(after) : Infinity;
    if (deadline < Infinity) this.#deadlines.set(address, deadline);
    else this.#deadlines.delete(address);
    this.#nextDeadline = Math.min(this.#nextDeadline, deadline);
    if (before?.services === after?.services) return;
    for (const service of before?.services ?? []) {
      const others = this.#byService.get(service)?.filter((each) => each !== address) ?? [];
      if (others.length > 0) this.#byService.set(service, others);
      else this.#byService.delete(service);
    }
    for (const service of after?.services ?? [])
      this.#byService.set(service, [...(this.#byService.get(service) ?? []), address]);
  }
}

function orderFor(is: Layer2Address): AddressOrder | undefined {
  if (is.state === "withdrawn") return undefined;
  const { address, isProbed, to, allowed: interfaces } = is;
  const order = isProbed ? { address, interfaces, isProbed } : { address, interfaces };
  return to !== undefined && !isElected(is) ? { ...order, yieldingTo: to } : order;
}

function listed(is: Layer2Address): AddressRecord {
  const { address, services, state, why, since, sentOn, to } = is;
  return {
    ...{ address, protocol: "layer2", services, state, why, since },
    ...(isAnswered(is) && { interfaces: sentOn.map(({ name }) => name) }),
    ...(to !== undefined && { to }),
  };
}

function isSame(a: NodeInterface, b: NodeInterface): boolean {
  return (
    a.name === b.name &&
    a.mac === b.mac &&
    a.families.join() === b.families.join() &&
    a.faults.ipv4 === b.faults.ipv4 &&
    a.faults.ipv6 === b.faults.ipv6
  );
}

function isNews(a: Layer2Address | undefined, b: Layer2Address | undefined): boolean {
  return (
    a?.state !== b?.state ||
    a?.why !== b?.why ||
    a?.sentOn !== b?.sentOn ||
    a?.services !== b?.services ||
    a?.conflicts !== b?.conflicts ||
    a?.to !== b?.to
  );
}
