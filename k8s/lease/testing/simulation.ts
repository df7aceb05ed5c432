import type { Clock } from "#clock/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { keptLog } from "../../testing/mod.ts";
import { type KubeClient, KubeError, type KubeObject } from "../../types.ts";
import { LeaseElector } from "../lease_elector.ts";
import { timingOf } from "../timing.ts";

/** Random numbers from a seed: mulberry32. */
export function chance(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** Faults, as fractions of all requests. */
export interface Faults {
  /** Never arrives. */
  readonly lost: number;
  /** Carried out, but the answer is lost. */
  readonly unanswered: number;
  /** Takes up to this long in each direction. */
  readonly slowestMs: number;
  /** How far a machine's steady clock may differ from the true time. */
  readonly drift: number;
}

interface Due {
  readonly at: SteadyMs;
  readonly run: () => void;
}

/** The true time, machines with different clocks, and one API server with one Lease. */
export class LeaseSimulation {
  now: SteadyMs = 0;
  isApiAway = false;
  writes = 0;
  /** The stored Lease. */
  lease: { version: number; spec: object } | undefined;
  readonly machines: Machine[] = [];
  /** In the order of scheduling, which decides between equal times. */
  readonly #agenda = new Set<Due>();
  #version = 100;

  constructor(
    readonly random: () => number,
    public faults: Faults,
  ) {}

  /** Returns the function that cancels it. */
  at(delayMs: number, run: () => void): () => void {
    const due = { at: this.now + delayMs, run };
    this.#agenda.add(due);
    return () => this.#agenda.delete(due);
  }

  /** Runs until the end, event by event; `look` is called after each. */
  async run(untilMs: SteadyMs, look: () => void): Promise<void> {
    for (;;) {
      let next: Due | undefined;
      for (const due of this.#agenda) {
        if (!next || due.at < next.at) next = due;
      }
      if (!next || next.at > untilMs) break;
      this.#agenda.delete(next);
      this.now = Math.max(this.now, next.at);
      next.run();
      await allPromises();
      look();
    }
    this.now = untilMs;
  }

  add(name: string): Machine {
    const machine = new Machine(this, name);
    this.machines.push(machine);
    return machine;
  }

  /** Carries out the request now and returns its answer. */
  carryOut(verb: "get" | "create" | "patch", body?: KubeObject): KubeObject {
    if (verb === "get") {
      if (!this.lease) throw new KubeError(404, "NotFound", "there is none");
      return this.object();
    }
    const asked = body?.metadata.resourceVersion;
    if (verb === "create" ? this.lease !== undefined : asked !== String(this.lease?.version)) {
      throw new KubeError(409, "Conflict", "changed meanwhile");
    }
    this.writes++;
    this.lease = { version: ++this.#version, spec: { ...this.lease?.spec, ...(body?.spec as object) } };
    for (const machine of this.machines) machine.leaseChanged();
    return this.object();
  }

  /** From now on requests are quick and answered. */
  stopFaults(): void {
    this.isApiAway = false;
    this.faults = { lost: 0, unanswered: 0, slowestMs: 50, drift: this.faults.drift };
  }

  object(): KubeObject {
    const { version = 0, spec = {} } = this.lease ?? {};
    return { metadata: { name: "lease", namespace: "ns", resourceVersion: String(version) }, spec };
  }

  happens(fault: "lost" | "unanswered"): boolean {
    return this.random() < this.faults[fault];
  }

  delay(): number {
    // Most requests are quick, some are slow.
    return this.random() < 0.8 ? this.random() * 20 : this.random() * this.faults.slowestMs;
  }
}

/** A replica on its own machine, which may stop for a while at any point. */
export class Machine implements Clock {
  readonly elector: LeaseElector;
  readonly #rate: number;
  readonly #offset: number;
  #wallOffset: number;
  #pausedUntil: SteadyMs = 0;
  isAlive = true;
  #watchers: ((object: KubeObject) => void)[] = [];

  constructor(
    readonly simulation: LeaseSimulation,
    readonly name: string,
  ) {
    const { random, faults } = simulation;
    this.#rate = 1 + (random() * 2 - 1) * faults.drift;
    this.#offset = random() * 1e9;
    this.#wallOffset = random() * 1e12;
    this.elector = new LeaseElector({
      client: this.#client(),
      namespace: "ns",
      name: "lease",
      identity: `${name}_1`,
      timing: timingOf(30_000),
      log: keptLog(),
      clock: this,
    });
  }

  now(): WallMs {
    return this.#wallOffset + this.simulation.now;
  }

  steady(): SteadyMs {
    return this.#offset + this.simulation.now * this.#rate;
  }

  random(): number {
    return this.simulation.random();
  }

  after(delayMs: number, callback: () => void): () => void {
    return this.simulation.at(Math.max(0, delayMs) / this.#rate, () => this.#whenAwake(callback));
  }

  /** SIGSTOP, or a live migration: nothing runs while time passes. */
  pause(forMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.simulation.now + forMs);
  }

  setWall(byMs: number): void {
    this.#wallOffset += byMs;
  }

  /** SIGKILL. */
  kill(): void {
    this.isAlive = false;
  }

  leaseChanged(): void {
    const object = this.simulation.object();
    for (const notify of this.#watchers) this.#deliver(() => notify(structuredClone(object)));
  }

  #whenAwake(run: () => void): void {
    if (!this.isAlive) return;
    if (this.simulation.now >= this.#pausedUntil) run();
    else this.simulation.at(this.#pausedUntil - this.simulation.now, () => this.#whenAwake(run));
  }

  #deliver(run: () => void): void {
    this.simulation.at(this.simulation.delay(), () => this.#whenAwake(run));
  }

  #ask(verb: "get" | "create" | "patch", body?: KubeObject): Promise<KubeObject> {
    const { simulation } = this;
    return new Promise((resolve, reject) => {
      if (simulation.happens("lost")) return;
      simulation.at(simulation.delay(), () => {
        if (simulation.isApiAway) {
          if (simulation.random() < 0.5) this.#deliver(() => reject(new Error("connection refused")));
          return;
        }
        const answer = attempt(() => simulation.carryOut(verb, body));
        if (simulation.happens("unanswered")) return;
        this.#deliver(() => (answer instanceof Error ? reject(answer) : resolve(structuredClone(answer))));
      });
    });
  }

  #client(): KubeClient {
    const { simulation } = this;
    const machine = this;
    const client: Partial<KubeClient> = {
      get: () => this.#ask("get"),
      create: (_resource, object) => this.#ask("create", object),
      patch: (_resource, _target, _type, body) => this.#ask("patch", body as KubeObject),
      async *pages() {
        yield { items: simulation.lease ? [simulation.object()] : [], resourceVersion: "1" };
      },
      async *watch(_resource, _version, { onOpen }) {
        onOpen?.();
        for (;;) {
          yield await new Promise((resolve) => {
            machine.#watchers = [(object) => resolve({ type: "MODIFIED", object })];
          });
        }
      },
    };
    return client as KubeClient;
  }
}

function attempt<T>(work: () => T): T | Error {
  try {
    return work();
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

/** Runs everything that needs neither time nor an answer. */
async function allPromises(): Promise<void> {
  for (let turn = 0; turn < 25; turn++) await Promise.resolve();
}
