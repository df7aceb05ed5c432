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
} from "./layer2.ts";
import type { AddressChange, AddressRecord, Conflict } from "./types.ts";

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
  readonly before?: Layer2Address;
  readonly after?: Layer2Address;
}

const noOutcome: Layer2Outcome = { areOrdersChanged: false, changes: [], updates: [] };

/** The state of this node's addresses at layer 2. Takes events and returns the resulting orders and changes. */
export class Layer2Records {
  readonly #node: string;
  readonly #isRecordOnly: boolean;
  readonly #records = new Map<string, Layer2Address>();
  readonly #listed = new WeakMap<Layer2Address, AddressRecord>();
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
    for (const [address, event] of events) {
      const before = this.#records.get(address);
      const family = before?.family ?? parseAddress(address)?.family;
      if (!family) continue;
      const [after, actions] = transition({ address, family, is: before }, event, this.#situation(now));
      for (const action of actions) {
        if (action.do === "record") outcome.changes.push(action.change);
        else outcome.areOrdersChanged = true;
      }
      if (after === before) continue;
      this.#set(address, before, after);
      if (isNews(before, after))
        outcome.updates.push({ address, ...(before && { before }), ...(after && { after }) });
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
    const orders: AddressOrder[] = [];
    for (const is of this.#records.values()) {
      if (is.state === "withdrawn") continue;
      const { address, isProbed, to, allowed: interfaces } = is;
      const order = isProbed ? { address, interfaces, isProbed } : { address, interfaces };
      orders.push(to !== undefined && !isElected(is) ? { ...order, yieldingTo: to } : order);
    }
    return orders;
  }

  conflicts(): Conflict[] {
    return [...this.#records.values()].flatMap(({ conflicts }) => conflicts);
  }

  /** An address that did not change has the same object as in the last list. */
  list(): AddressRecord[] {
    return Array.from(this.#records.values(), (is) => this.#listed.get(is) ?? this.#list(is));
  }

  #list(is: Layer2Address): AddressRecord {
    const { address, services, state, why, since, sentOn, to } = is;
    const record: AddressRecord = {
      ...{ address, protocol: "layer2", services, state, why, since },
      ...(isAnswered(is) && { interfaces: sentOn.map(({ name }) => name) }),
      ...(to !== undefined && { to }),
    };
    this.#listed.set(is, record);
    return record;
  }

  #look(addresses: readonly string[], now: number): Layer2Outcome {
    return this.apply(
      addresses.map((address) => [address, { type: "look" }]),
      now,
    );
  }

  #situation(now: number): NodeSituation {
    const interfaces = this.#interfaces;
    return {
      now,
      node: this.#node,
      speakerMacs: this.#speakerMacs,
      isRecordOnly: this.#isRecordOnly,
      ...(interfaces && { interfaces }),
    };
  }

  #set(address: string, before: Layer2Address | undefined, after: Layer2Address | undefined): void {
    if (after) this.#records.set(address, after);
    else this.#records.delete(address);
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
