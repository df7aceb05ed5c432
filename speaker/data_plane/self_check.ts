import { type Owned, type OwnedTable, sameMacBytes } from "#core/l2/mod.ts";
import type { SelfCheckFault } from "#core/speaker/mod.ts";
import { checkSlackMs, type SteadyMs } from "#core/time/mod.ts";
import { bpfInstructionBytes, groupsOf, runBpf, SystemError } from "#io/mod.ts";
import type { Timed } from "./loop.ts";
import type { Port } from "./port.ts";
import type { Ports } from "./ports.ts";

const intervalMs = 1_000;
/** A fault of one interface and protocol is reported after this many failures in a row. Each failure replaces the socket. */
const failuresMax = 3;
/** How many addresses are checked in one run. The next run continues with the others. */
const triedAtOnce = 16;
/** Reading the kernel's groups takes milliseconds if there are thousands. */
const groupsIntervalMs = 10_000;
const manyGroups = 1_000;
const manyGroupsIntervalMs = 60_000;
/** This is enough for the requests of RFC 826 and RFC 4861. */
const frameBytesMax = 256;
/** SKF_AD_PKTTYPE and SKF_AD_IFINDEX, as the kernel sets them for a broadcast frame on the interface. */
const broadcastTo = (index: number) => ({ 4: 1, 8: index });

/** What the self-check needs from the worker. A port is the ARP or NDP socket of one interface. */
export interface SelfCheckUser {
  /** Called when the persistent faults have changed. An empty list means that there are none. */
  changed(faults: SelfCheckFault[], now: SteadyMs): void;
  /** Called for an address that no interface carries, which is not a socket's fault. */
  uncarried(entry: Owned, now: SteadyMs): void;
  /** Replaces the port's socket. */
  reopen(port: Port, now: SteadyMs): void;
  openMissing(now: SteadyMs): void;
  /** Passes a request to the responder, and returns its outcome. */
  respond(port: Port, request: Uint8Array, reply: Uint8Array): unknown;
}

/**
 * Checks each second that this node would answer ARP and NDP for its addresses. Each socket must belong to the interface
 * with the expected name and MAC, and must run the right filter. Requests must pass that filter and get an answer, and their
 * multicast groups must be joined. A socket that fails is replaced, and persistent faults are reported.
 *
 * This covers everything between the network driver and this thread. It does not cover a switch that drops frames, because a
 * node does not receive its own broadcasts.
 */
export class SelfCheck implements Timed {
  readonly slackMs = checkSlackMs;
  readonly #reply = new Uint8Array(frameBytesMax);
  /** The present faults by interface and protocol, with the number of failures in a row. */
  #failures = new Map<string, SelfCheckFault & { count: number }>();
  #dueAt: SteadyMs;
  #groupsAt: SteadyMs;
  /** The position at which the last run stopped. */
  #cursor: Iterator<Owned> | undefined;
  /** The addresses whose request each filter has passed. A filter is replaced when it changes, so its verdicts stay valid. */
  readonly #passed = new WeakMap<Uint8Array, WeakSet<Owned>>();
  #reported: SelfCheckFault[] = [];

  constructor(
    private readonly owned: OwnedTable,
    private readonly ports: Pick<Ports, "all" | "carries" | "missing">,
    private readonly user: SelfCheckUser,
    now: SteadyMs,
  ) {
    this.#dueAt = now + intervalMs;
    this.#groupsAt = now + groupsIntervalMs;
  }

  nextDeadline(): SteadyMs {
    return this.#dueAt;
  }

  tick(now: SteadyMs): void {
    this.#dueAt = Math.max(this.#dueAt, now - checkSlackMs) + intervalMs;
    const sample = this.#sample();
    for (const entry of sample) if (!this.ports.carries(entry)) this.user.uncarried(entry, now);
    const isGroupsTurn = now >= this.#groupsAt;
    const faults: SelfCheckFault[] = [];
    for (const port of this.ports.all) {
      const why = this.#fault(port, sample, isGroupsTurn);
      if (why === undefined) continue;
      faults.push({ interface: port.name, family: port.protocol.family, why });
      this.user.reopen(port, now);
    }
    for (const { link, protocol } of this.ports.missing())
      faults.push({ interface: link.name, family: protocol.family, why: "its socket cannot be opened" });
    if (isGroupsTurn)
      this.#groupsAt = now + (this.owned.size > manyGroups ? manyGroupsIntervalMs : groupsIntervalMs);
    if (faults.length === 0 && this.#failures.size === 0) return;
    this.user.openMissing(now);
    this.#count(faults, now);
  }

  #count(found: readonly SelfCheckFault[], now: SteadyMs): void {
    const before = this.#failures;
    this.#failures = new Map();
    for (const fault of found) {
      const id = `${fault.interface} ${fault.family}`;
      this.#failures.set(id, { ...fault, count: (before.get(id)?.count ?? 0) + 1 });
    }
    const lasting = [...this.#failures.values()].filter(({ count }) => count >= failuresMax);
    const faults = this.owned.size === 0 ? [] : lasting.map(({ count: _, ...fault }) => fault);
    if (Bun.deepEquals(faults, this.#reported)) return;
    this.#reported = faults;
    this.user.changed(faults, now);
  }

  #fault(port: Port, sample: readonly Owned[], isGroupsTurn: boolean): string | undefined {
    try {
      const { interfaceIndex, mac, filterSteps } = port.socket.look();
      if (interfaceIndex !== port.index) return "its socket hangs on an interface that is gone";
      if (mac.length !== 6 || !sameMacBytes(mac, 0, port.mac, 0))
        return "it has another MAC than it answers with";
      if (filterSteps !== port.filter.length / bpfInstructionBytes) return "its socket has another filter";
    } catch (error) {
      if (error instanceof SystemError) return error.message;
      throw error;
    }
    for (const entry of sample)
      if (port.carries(entry) && !this.#isAnswered(port, entry))
        return `it does not answer for ${entry.address}`;
    if (!isGroupsTurn) return undefined;
    let joined: Set<string> | undefined;
    for (const group of port.groups.joined()) {
      joined ??= groupsOf(port.name);
      if (!joined.has(group)) return `it has left the group ${group}`;
    }
    return undefined;
  }

  /** Passes a request through the filter and the responder, as the kernel and the loop do. */
  #isAnswered(port: Port, entry: Owned): boolean {
    const selfCheckRequest = port.protocol.selfCheckRequest(port, entry);
    const passed = this.#passed.getOrInsertComputed(port.filter, () => new WeakSet());
    if (!passed.has(entry) && runBpf(port.filter, selfCheckRequest, broadcastTo(port.index)) === 0)
      return false;
    passed.add(entry);
    const outcome = this.user.respond(port, selfCheckRequest, this.#reply);
    return outcome === entry && sameMacBytes(this.#reply, 6, port.mac, 0);
  }

  /** Returns the next answered addresses, and starts over after the last one. */
  #sample(): Owned[] {
    const sample: Owned[] = [];
    this.#cursor ??= this.owned.values();
    while (this.#cursor && sample.length < triedAtOnce) {
      const { done, value } = this.#cursor.next();
      if (done) this.#cursor = undefined;
      else if (value.isAnswered) sample.push(value);
    }
    return sample;
  }
}
