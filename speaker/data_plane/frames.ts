import type { TimeSource } from "#clock/mod.ts";
import {
  checkRequest,
  defendIntervalMs,
  type Owned,
  type OwnedTable,
  type Rival,
  requesterOf,
} from "#core/l2/mod.ts";
import { addressInField, macToBytes } from "#core/net/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { errnoName, MemoryBlock } from "#io/mod.ts";
import type { Layer2Reports } from "./layer2_reports.ts";
import type { Port } from "./port.ts";
import { type Ports, protocols } from "./ports.ts";
import type { Problems } from "./problems.ts";

const frameBytesMax = 2_048;
/** The limit of frames that are read at once after a pause. It ends the reading during a flood. */
const waitingMax = 4_096;

/**
 * Receives and sends the worker's ARP and NDP frames: it answers requests for this node's addresses, and sends gratuitous
 * announcements and ARP probes. A port is one protocol's socket on one interface, and a rival is another host that uses an
 * address.
 */
export class Frames {
  readonly #defences = new RateLimit({ capacity: 1, refillMs: defendIntervalMs, keysMax: 1_024 });
  readonly #block = new MemoryBlock(2 * frameBytesMax);
  readonly #received = this.#block.carve(frameBytesMax);
  readonly #sent = this.#block.carve(Math.max(...protocols.map((each) => each.frameBytes)));

  constructor(
    private readonly clock: TimeSource,
    private readonly owned: OwnedTable,
    private readonly reports: Layer2Reports,
    private readonly problems: Problems,
    private readonly ports: Ports,
    /** Called when another host uses one of the addresses, or probes for it. */
    private readonly conflict: (rival: Rival, port: Port, now: SteadyMs) => void,
  ) {}

  /** Reads and handles the waiting frames. It runs for every request, and allocates nothing. */
  serve(port: Port, framesMax: number, isProbing: boolean, now: SteadyMs): void {
    for (let count = 0; count < framesMax; count++) {
      const length = this.#receive(port, now);
      if (length <= 0) return;
      this.#handle(port, length, isProbing, now);
    }
  }

  /**
   * Serves the frames that arrived while this thread was paused. Before any is answered, `claimed` gets each other host that
   * has used one of the addresses.
   */
  catchUp(port: Port, claimed: (rival: Rival) => void, now: SteadyMs): void {
    const { protocol } = port;
    const frame = this.#received.bytes;
    const waiting: Uint8Array[] = [];
    for (let count = 0; count < waitingMax; count++) {
      const length = this.#receive(port, now);
      if (length < 0) return;
      if (length === 0) break;
      if (protocol.respond(frame, length, port, this.owned, this.#sent.bytes) === "invalid") continue;
      waiting.push(frame.slice(0, length));
      const rival = protocol.claim(frame, port, this.owned, this.ports.ownMacs);
      if (rival) claimed(rival);
    }
    for (const each of waiting) {
      frame.set(each);
      this.#handle(port, each.length, true, now);
    }
  }

  /**
   * Returns true for the first announcement since the address was taken. With `singleFrames` above 0 it sends only one of
   * the protocol's frames, each in turn: a switch learns from any, and every host on the network has to receive them.
   */
  announce(port: Port, entry: Owned, now: SteadyMs, singleFrames = 0): boolean {
    this.reports.counted(entry, "gratuitous");
    const { announcement } = port.protocol;
    for (const write of announcement) {
      if (singleFrames > 0 && write !== announcement[(singleFrames - 1) % announcement.length]) continue;
      write(port, entry, this.#sent.bytes);
      if (!this.#sendWritten(port, port.protocol.frameBytes, "announce", now)) return false;
      entry.gratuitous++;
    }
    entry.gratuitousAt = this.clock.now();
    return this.reports.announced(entry, port);
  }

  /**
   * Defends the address by announcing it again, at most every ten seconds (RFC 5227 §2.4, option c). Returns true if it did.
   */
  defend(port: Port, entry: Owned, now: SteadyMs): boolean {
    const isDue = this.#defences.admit(now, `${entry.address} ${port.name}`);
    if (isDue) this.announce(port, entry, now);
    return isDue;
  }

  /**
   * Announces the other host's MAC for an address that this node leaves to it, because neighbours may have cached this
   * node's.
   */
  announceRival(port: Port, { entry, mac }: Rival, now: SteadyMs): void {
    const ofRival: Owned = { ...entry, macs: new Map([[port.name, macToBytes(mac)]]) };
    for (const write of port.protocol.announcement) {
      write(port, ofRival, this.#sent.bytes);
      this.#sendWritten(port, port.protocol.frameBytes, "announce", now);
    }
  }

  /** Asks for the address as a client does. */
  ask(port: Port, { bytes }: Owned, now: SteadyMs): void {
    const request = checkRequest(port.macText, port.ownAddress, addressInField(bytes));
    this.send(port, request, "ask for an address", now);
  }

  send(port: Port, frame: Uint8Array, what: string, now: SteadyMs): boolean {
    this.#sent.bytes.set(frame);
    return this.#sendWritten(port, frame.length, what, now);
  }

  /** Returns the frame's length, 0 if there is no frame, and a negative number if the socket is broken. */
  #receive(port: Port, now: SteadyMs): number {
    const length = port.socket.receive(this.#received);
    if (length < 0) {
      this.problems.report(`Cannot receive on ${port.name}: recv: ${errnoName(-length)}`, now);
      this.ports.close(port);
    }
    return length;
  }

  #handle(port: Port, length: number, isProbing: boolean, now: SteadyMs): void {
    const { protocol } = port;
    const frame = this.#received.bytes;
    const outcome = protocol.respond(frame, length, port, this.owned, this.#sent.bytes);
    if (outcome === "invalid") return;
    port.listener?.(frame, now);
    if (outcome !== "unanswered") this.#answer(port, outcome, now);
    const rival = protocol.claim(frame, port, this.owned, this.ports.ownMacs);
    if (rival) this.conflict(rival, port, now);
    else if (isProbing && outcome === "unanswered") {
      const prober = protocol.rivalProbe(frame, port, this.owned, this.ports.ownMacs);
      if (prober) this.conflict({ ...prober, isProbe: true }, port, now);
    }
  }

  #sendWritten(port: Port, length: number, what: string, now: SteadyMs): boolean {
    const errno = port.socket.send(this.#sent, length);
    if (errno === 0) port.budget?.count(now);
    else this.problems.report(`Cannot ${what} on ${port.name}: send: ${errnoName(errno)}`, now);
    return errno === 0;
  }

  #answer(port: Port, entry: Owned, now: SteadyMs): void {
    const { budget } = port;
    const requester = requesterOf(this.#received.bytes);
    if (requester !== "check") budget?.countRequest(now);
    if (requester === "check" && !port.hasRoom("checkAnswer", 1, now)) return;
    // A host that announces the address is either its next node, or is told by a defence later.
    if (requester === "announcer" && !port.hasRoom("repetition", 1, now)) return;
    const errno = port.socket.send(this.#sent, port.protocol.frameBytes);
    if (requester === "client") budget?.countClientAnswer(now);
    else budget?.count(now);
    if (errno === 0 && requester === "check") return;
    entry.requests++;
    this.reports.counted(entry);
    if (errno === 0) entry.responses++;
    else this.problems.report(`Cannot answer requests on ${port.name}: send: ${errnoName(errno)}`, now);
  }
}
