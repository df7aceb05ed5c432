import {
  type Datagram,
  decodeDatagram,
  encodeDatagram,
  type GatewayAnswer,
  hmacBytes,
  Ring,
  type RingAction,
} from "#core/membership/ring/mod.ts";
import { Agenda } from "./agenda.ts";
import { randomFrom } from "./random.ts";
import { snapshotOf, withSnapshots } from "./snapshots.ts";

export interface Station {
  readonly name: string;
  ring: Ring;
  isRunning: boolean;
  /** Until then it neither receives nor sends nor reads the clock, like a process without CPU time. */
  frozenUntil: number;
  /** It noticed that others may have found it dead. */
  isOverdue: boolean;
  /** How much faster its clock runs than the world's. */
  skew: number;
  /** How far its clock went back when it was reverted to a snapshot. */
  behindMs: number;
  inbox: Datagram[];
  wakeAt: number;
  /** Its view of each other member, from its last report. */
  readonly beliefs: Map<string, "alive" | "dead" | "left">;
  readonly facts: Map<string, string>;
}

export interface MemberReport {
  readonly by: string;
  readonly node: string;
  readonly state: "alive" | "dead" | "left";
  readonly at: number;
  readonly lastHeardAt: number;
}

export interface WorldOptions {
  readonly seed: number;
  readonly names: readonly string[];
  readonly intervalMs?: number;
  /** Every datagram goes through the codec. */
  readonly isEncoded?: boolean;
  /** Allows {@link RingWorld.snapshot}, at the cost of recording every call. */
  readonly hasSnapshots?: boolean;
  readonly zoneOf?: (name: string) => string;
  /** Starts are spread over this time. */
  readonly startWithinMs?: number;
}

type Event = { type: "wake"; station: Station } | { type: "arrive"; to: string; datagram: Datagram };

/** Speakers in one process on virtual time, with a network with configurable loss, delay and partitions. */
export class RingWorld {
  now = 0;
  readonly random: () => number;
  readonly stations = new Map<string, Station>();
  readonly reports: MemberReport[] = [];
  readonly delivered: { by: string; from: string; topic: number; text: string }[] = [];
  readonly settled = new Map<string, number>();
  readonly recorded: { to: string; datagram: Datagram }[] = [];
  readonly sent = { datagrams: 0, bytes: 0, kinds: new Map<string, number>() };
  readonly flaps = new Map<string, number>();
  isRecording = false;
  lossRate = 0;
  latencyMs = { least: 0.1, most: 2 };
  isCut = (_from: string, _to: string) => false;
  gateway: (name: string) => GatewayAnswer = () => "confirms";
  /** The members that each member is configured with. */
  listed: (name: string) => readonly string[];
  readonly #agenda = new Agenda<Event>();
  readonly #options: WorldOptions;
  #boots = 0;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.random = randomFrom(options.seed);
    this.listed = () => options.names;
    const within = options.startWithinMs ?? 300;
    for (const name of options.names) this.#add(name, this.random() * within);
  }

  get names(): readonly string[] {
    return this.#options.names;
  }

  station(name: string): Station {
    const station = this.stations.get(name);
    if (!station) throw new Error(`no station ${name}`);
    return station;
  }

  running(): Station[] {
    return [...this.stations.values()].filter((station) => station.isRunning);
  }

  kill(...names: string[]): void {
    for (const name of names) this.station(name).isRunning = false;
  }

  leave(name: string): void {
    const station = this.station(name);
    this.#carryOut(station, station.ring.leave(this.#clock(station)));
    this.#schedule(station);
  }

  /** A restart of the process. `startedAt` may be wrong, for a clock that went back. */
  start(name: string, startedAt?: number): void {
    this.#add(name, 0, startedAt);
  }

  list(name: string): void {
    const station = this.station(name);
    const { zoneOf } = this.#options;
    const peers = this.listed(name).map((node) => (zoneOf ? { node, zone: zoneOf(node) } : { node }));
    this.#carryOut(station, station.ring.setPeers(peers, this.#clock(station)));
    for (const node of station.beliefs.keys())
      if (!peers.some((each) => each.node === node)) station.beliefs.delete(node);
    this.#schedule(station);
  }

  act(name: string, act: (ring: Ring, now: number) => RingAction[]): void {
    const station = this.station(name);
    this.#carryOut(station, act(station.ring, this.#clock(station)));
    this.#schedule(station);
  }

  freeze(name: string, forMs: number): void {
    const station = this.station(name);
    station.frozenUntil = this.now + forMs;
    this.#agenda.add(station.frozenUntil, { type: "wake", station });
  }

  /** Takes a memory snapshot of the node. The result reverts the node to it, with its clock and its random numbers. */
  snapshot(name: string): () => void {
    const { ring, ...rest } = this.station(name);
    const saved = structuredClone(rest);
    const restore = snapshotOf(ring);
    const takenAt = this.now;
    return () => {
      const behindMs = saved.behindMs + (this.now - takenAt) * saved.skew;
      const station = { ...structuredClone(saved), ring: restore(), behindMs, wakeAt: Infinity };
      this.stations.set(name, station);
      this.#schedule(station);
    };
  }

  /** Puts a recorded datagram into a station's queue. */
  inject(to: string, datagram: Datagram): void {
    this.#agenda.add(this.now, { type: "arrive", to, datagram });
  }

  run(forMs: number): void {
    const end = this.now + forMs;
    for (;;) {
      const next = this.#agenda.nextAt();
      if (next > end) break;
      this.now = Math.max(this.now, next);
      const event = this.#agenda.take();
      if (event?.type === "arrive") this.#arrive(event.to, event.datagram);
      else if (event) this.#turn(event.station);
    }
    this.now = end;
  }

  /** The view that each other running speaker has of it. */
  beliefsOf(node: string): Set<string> {
    return new Set(
      this.running()
        .filter(({ name }) => name !== node)
        .map(({ beliefs }) => beliefs.get(node) ?? "none"),
    );
  }

  /** Speakers with a wrong view of another, for messages. */
  wrong(): string[] {
    const living = new Set(this.running().map(({ name }) => name));
    return this.running().flatMap(({ name, beliefs }) =>
      this.listed(name)
        .filter((node) => node !== name && (beliefs.get(node) === "alive") !== living.has(node))
        .map((node) => `${name} believes ${node} ${beliefs.get(node) ?? "unknown"}`),
    );
  }

  #add(name: string, afterMs: number, startedAt?: number): void {
    const { intervalMs = 150 } = this.#options;
    const boot = ++this.#boots;
    const options = {
      node: name,
      boot,
      intervalMs,
      startedAt: startedAt ?? 1e12 + Math.floor(this.now + afterMs),
      // Each run passes the limit of 32 bits at another moment of its first half minute.
      countersStartAt: 2 ** 32 - 1 - ((boot * 67) % 200),
    };
    const seed = this.random() * 2 ** 32;
    const create = () => new Ring({ ...options, random: randomFrom(seed) });
    const ring = this.#options.hasSnapshots ? withSnapshots(create) : create();
    const station: Station = {
      name,
      ring,
      isRunning: true,
      isOverdue: false,
      frozenUntil: this.now + afterMs,
      skew: this.stations.get(name)?.skew ?? 1,
      behindMs: 0,
      inbox: [],
      wakeAt: Infinity,
      beliefs: new Map(),
      facts: new Map(),
    };
    this.stations.set(name, station);
    this.list(name);
    this.#agenda.add(station.frozenUntil, { type: "wake", station });
  }

  #clock({ skew, behindMs }: Station): number {
    return this.now * skew - behindMs;
  }

  #arrive(to: string, datagram: Datagram): void {
    const station = this.station(to);
    if (!station.isRunning) return;
    station.inbox.push(datagram);
    this.#turn(station);
  }

  /** As the worker does: it first reads what is queued, and then does what is due. */
  #turn(station: Station): void {
    if (!station.isRunning || this.stations.get(station.name) !== station || this.now < station.frozenUntil)
      return;
    const now = this.#clock(station);
    station.isOverdue ||= station.ring.isOverdue(now);
    const inbox = station.inbox;
    station.inbox = [];
    for (const datagram of inbox) this.#carryOut(station, station.ring.receive(datagram, now));
    if (station.ring.nextDeadline() <= now) {
      this.#carryOut(station, station.ring.tick(now));
      station.wakeAt = Infinity;
    }
    this.#schedule(station);
  }

  #schedule(station: Station): void {
    const at = Math.max(
      (station.ring.nextDeadline() + station.behindMs) / station.skew,
      this.now + 0.001,
      station.frozenUntil,
    );
    if (at === Infinity || (at >= station.wakeAt && station.wakeAt > this.now)) return;
    station.wakeAt = at;
    this.#agenda.add(at, { type: "wake", station });
  }

  #carryOut(station: Station, actions: readonly RingAction[]): void {
    const by = station.name;
    for (const action of actions) {
      if (action.type === "send") this.#send(by, action.to, action.datagram);
      else if (action.type === "member") {
        const lastHeardAt = (action.lastHeardAt + station.behindMs) / station.skew;
        this.reports.push({ by, node: action.node, state: action.state, at: this.now, lastHeardAt });
        station.beliefs.set(action.node, action.state);
      } else if (action.type === "facts")
        station.facts.set(action.node, new TextDecoder().decode(action.facts));
      else if (action.type === "data") {
        const text = new TextDecoder().decode(action.payload);
        this.delivered.push({ by, from: action.node, topic: action.topic, text });
      } else if (action.type === "settled") this.settled.set(by, this.now);
      else if (action.type === "flaps") this.flaps.set(by, action.count);
      else if (action.type === "ask-gateway") {
        const answer = this.gateway(by);
        this.#carryOut(station, station.ring.gatewayAnswered(answer, this.#clock(station)));
      }
    }
  }

  #send(from: string, to: string, datagram: Datagram): void {
    const { sent } = this;
    sent.datagrams++;
    const { kind } = datagram.message;
    sent.kinds.set(kind, (sent.kinds.get(kind) ?? 0) + 1);
    if (this.isRecording) this.recorded.push({ to, datagram });
    const bytes = this.#options.isEncoded === false ? undefined : encodeDatagram(datagram);
    if (bytes) sent.bytes += bytes.length + hmacBytes;
    if (!this.stations.get(to)?.isRunning || this.isCut(from, to) || this.random() < this.lossRate) return;
    const arrived = bytes ? decodeDatagram(bytes) : datagram;
    if (typeof arrived === "string") throw new Error(`a datagram was not read: ${arrived}`);
    const { least, most } = this.latencyMs;
    this.#agenda.add(this.now + least + this.random() * (most - least), {
      type: "arrive",
      to,
      datagram: arrived,
    });
  }
}

export const nodes = (count: number) => Array.from({ length: count }, (_, index) => `node${index + 1}`);
