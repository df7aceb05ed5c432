import type { Clock } from "#clock/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { keptLog, ManualClock } from "../../testing/mod.ts";
import { type KubeClient, KubeError, type KubeObject } from "../../types.ts";
import { LeaseElector } from "../lease_elector.ts";
import { timingOf } from "../timing.ts";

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

/** The true time, machines with different clocks, and one API server with one Lease. */
export class LeaseSimulation extends ManualClock {
  isApiAway = false;
  writes = 0;
  lease: KubeObject | undefined;
  readonly machines: Machine[] = [];

  constructor(
    override readonly random: () => number,
    public faults: Faults,
  ) {
    super(0);
  }

  /** Runs until the end, event by event; `look` is called after each. */
  run(untilMs: SteadyMs, look: () => void): Promise<void> {
    return this.advance(untilMs - this.steady(), async () => {
      // Only promises are pending here, and these turns cost far less than those of the event loop.
      for (let turn = 0; turn < 25; turn++) await Promise.resolve();
      look();
    });
  }

  add(name: string): Machine {
    const machine = new Machine(this, name);
    this.machines.push(machine);
    return machine;
  }

  /** Carries out the request now and returns its answer. */
  carryOut(verb: "get" | "create" | "patch", body?: KubeObject): KubeObject | KubeError {
    if (verb === "get") return this.lease ?? new KubeError(404, "NotFound", "there is none");
    const asked = body?.metadata.resourceVersion;
    if (verb === "create" ? this.lease !== undefined : asked !== this.lease?.metadata.resourceVersion) {
      return new KubeError(409, "Conflict", "changed meanwhile");
    }
    const metadata = { name: "lease", namespace: "ns", resourceVersion: String(++this.writes) };
    this.lease = { metadata, spec: { ...(this.lease?.spec as object), ...(body?.spec as object) } };
    for (const machine of this.machines) machine.leaseChanged(this.lease);
    return this.lease;
  }

  /** From now on requests are quick and answered. */
  stopFaults(): void {
    this.isApiAway = false;
    this.faults = { lost: 0, unanswered: 0, slowestMs: 50, drift: this.faults.drift };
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
    return this.#wallOffset + this.simulation.steady();
  }

  steady(): SteadyMs {
    return this.#offset + this.simulation.steady() * this.#rate;
  }

  random(): number {
    return this.simulation.random();
  }

  after(delayMs: number, callback: () => void): () => void {
    return this.simulation.after(Math.max(0, delayMs) / this.#rate, () => this.#whenAwake(callback));
  }

  /** SIGSTOP, or a live migration: nothing runs while time passes. */
  pause(forMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.simulation.steady() + forMs);
  }

  setWall(byMs: number): void {
    this.#wallOffset += byMs;
  }

  /** SIGKILL. */
  kill(): void {
    this.isAlive = false;
  }

  leaseChanged(object: KubeObject): void {
    for (const notify of this.#watchers) this.#deliver(() => notify(structuredClone(object)));
  }

  #whenAwake(run: () => void): void {
    if (!this.isAlive) return;
    if (this.simulation.steady() >= this.#pausedUntil) run();
    else this.simulation.after(this.#pausedUntil - this.simulation.steady(), () => this.#whenAwake(run));
  }

  #deliver(run: () => void): void {
    this.simulation.after(this.simulation.delay(), () => this.#whenAwake(run));
  }

  #ask(verb: "get" | "create" | "patch", body?: KubeObject): Promise<KubeObject> {
    const { simulation } = this;
    return new Promise((resolve, reject) => {
      if (simulation.happens("lost")) return;
      simulation.after(simulation.delay(), () => {
        if (simulation.isApiAway) {
          if (simulation.random() < 0.5) this.#deliver(() => reject(new Error("connection refused")));
          return;
        }
        const answer = simulation.carryOut(verb, body);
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
        yield { items: simulation.lease ? [structuredClone(simulation.lease)] : [], resourceVersion: "1" };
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
