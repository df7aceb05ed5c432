import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { type ControlPacket, encodeControlPacket } from "./packet.ts";
import { receiveControlPacket } from "./reception.ts";
import type {
  BfdContext,
  BfdParameters,
  BfdSession,
  BfdStep,
  SessionAction,
  SessionEvent,
} from "./session.ts";
import { parameters } from "./testing/fixtures.ts";
import { detectionTime, toMs } from "./timing.ts";
import { newSession, nextDeadline, tick, transition } from "./transition.ts";

/** Two systems and a network on virtual time; everything follows from the seed. */
class Simulation {
  now = 0;
  /** Fraction of lost packets, and the maximum delay of the others. */
  loss = 0;
  delayMsMax = 0;
  isCut = false;
  /** BFD has no sequence numbers, so a packet that was overtaken brings back the intervals from before a change. */
  keepsOrder = false;
  readonly sides: [BfdSession, BfdSession];
  readonly moves: { now: number; side: number; to: string }[] = [];
  #flying: { at: number; to: 0 | 1; payload: Uint8Array }[] = [];
  #seed: number;
  #nextDiscr = 1;

  constructor(
    seed: number,
    readonly settings: [BfdParameters, BfdParameters],
  ) {
    this.#seed = seed;
    const begin = (side: 0 | 1) =>
      this.#carryOut(side, newSession(settings[side], this.#nextDiscr++, this.#context));
    this.sides = [begin(0), begin(1)];
  }

  /** mulberry32 */
  random = (): number => {
    this.#seed = (this.#seed + 0x6d2b79f5) | 0;
    let t = Math.imul(this.#seed ^ (this.#seed >>> 15), 1 | this.#seed);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };

  get #context(): BfdContext {
    return { now: this.now, random: this.random };
  }

  run(forMs: number): void {
    const end = this.now + forMs;
    for (;;) {
      const deadlines = this.sides.map(nextDeadline);
      const arrival = Math.min(...this.#flying.map(({ at }) => at));
      const next = Math.min(arrival, ...deadlines);
      if (next > end) break;
      // If a deadline did not move, the driver would loop forever.
      this.now = Math.max(this.now, next);
      const due = this.#flying.findIndex(({ at }) => at <= this.now);
      const [arrived] = due >= 0 ? this.#flying.splice(due, 1) : [];
      if (arrived) this.#deliver(arrived.to, arrived.payload);
      else
        for (const side of [0, 1] as const)
          this.sides[side] = this.#carryOut(side, tick(this.sides[side], this.#context));
    }
    this.now = end;
  }

  apply(side: 0 | 1, event: SessionEvent): void {
    this.sides[side] = this.#carryOut(side, transition(this.sides[side], event, this.#context));
  }

  /** The process restarts and loses all state. */
  restart(side: 0 | 1): void {
    this.sides[side] = this.#carryOut(
      side,
      newSession(this.sides[side].parameters, this.#nextDiscr++, this.#context),
    );
  }

  states(): string {
    return this.sides.map(({ bfd }) => bfd.SessionState).join(" ");
  }

  #deliver(to: 0 | 1, payload: Uint8Array): void {
    const session = this.sides[to];
    const target = { minimumTtl: 255 };
    const received = receiveControlPacket(
      { payload, ttl: 255, portMinimumTtl: 255 },
      {
        byDiscriminator: (discr) => (discr === session.bfd.LocalDiscr ? target : undefined),
        bySender: () => target,
      },
    );
    if (!("discarded" in received)) this.apply(to, { type: "packet", packet: received.packet });
  }

  #carryOut(side: 0 | 1, [session, actions]: BfdStep): BfdSession {
    for (const action of actions) this.#perform(side, action);
    return session;
  }

  #perform(side: 0 | 1, action: SessionAction): void {
    if (action.type === "state") this.moves.push({ now: this.now, side, to: action.to });
    if (action.type === "send" && !this.isCut && this.random() >= this.loss) this.#fly(side, action.packet);
  }

  #fly(side: 0 | 1, packet: ControlPacket): void {
    const to = side === 0 ? 1 : 0;
    const ahead = this.keepsOrder ? this.#flying.findLast((each) => each.to === to) : undefined;
    const at = Math.max(this.now + this.random() * this.delayMsMax, ahead?.at ?? 0);
    this.#flying.push({ at, to, payload: encodeControlPacket(packet) });
  }
}

const anyParameters = fc
  .record({
    desiredMinTxIntervalMs: fc.integer({ min: 10, max: 1_500 }),
    requiredMinRxIntervalMs: fc.integer({ min: 10, max: 1_500 }),
    detectMult: fc.integer({ min: 2, max: 10 }),
  })
  .map((change): BfdParameters => ({ ...parameters, ...change }));

const pair = fc
  .tuple(anyParameters, anyParameters, fc.boolean())
  .map(([one, other, isPassive]): [BfdParameters, BfdParameters] => [{ ...one, isPassive }, other]);
const seed = fc.integer();
/** The delay is shorter than the shortest interval; otherwise packets would always be late. */
const delayMsMax = fc.integer({ min: 0, max: 9 });

describe("two sessions on virtual time", () => {
  test("come up, agree on the interval, and stay up", () => {
    fc.assert(
      fc.property(seed, pair, delayMsMax, (seed, settings, delay) => {
        const simulation = new Simulation(seed, settings);
        simulation.delayMsMax = delay;
        simulation.run(10_000);
        expect(simulation.states()).toBe("Up Up");
        const moves = simulation.moves.length;
        simulation.run(60_000);
        expect(simulation.moves.length).toBe(moves);
        for (const [own, other] of [simulation.sides, simulation.sides.toReversed()] as [
          BfdSession,
          BfdSession,
        ][]) {
          expect(own.poll).toBe("none");
          const pace = Math.max(own.bfd.RequiredMinRxInterval, other.bfd.DesiredMinTxInterval);
          expect(detectionTime(own)).toBe(other.bfd.DetectMult * pace);
        }
      }),
      { numRuns: 60 },
    );
  });

  test("detect a cut within the Detection Time, and not earlier than for a lost packet", () => {
    fc.assert(
      fc.property(seed, pair, delayMsMax, (seed, settings, delay) => {
        const simulation = new Simulation(seed, settings);
        simulation.delayMsMax = delay;
        simulation.run(20_000);
        const times = simulation.sides.map((session) => toMs(detectionTime(session) ?? Number.NaN));
        const cutAt = simulation.now;
        simulation.isCut = true;
        simulation.run(20_000);
        expect(simulation.states()).toBe("Down Down");
        for (const side of [0, 1] as const) {
          const down = simulation.moves.findLast((move) => move.side === side);
          const after = (down?.now ?? Number.NaN) - cutAt;
          expect(after).toBeLessThanOrEqual((times[side] ?? 0) + delay + 0.001);
          // The last packet left at most one interval before the cut.
          const { detectMult } = settings[side === 0 ? 1 : 0];
          expect(after).toBeGreaterThanOrEqual(((times[side] ?? 0) * (detectMult - 1)) / detectMult - 0.001);
        }
      }),
      { numRuns: 60 },
    );
  });

  test("after any failure they come up again", () => {
    const trouble = fc.oneof(
      fc.record({ do: fc.constant("lose" as const), share: fc.double({ min: 0, max: 1, noNaN: true }) }),
      fc.record({ do: fc.constant("delay" as const), ms: fc.integer({ min: 0, max: 3_000 }) }),
      fc.record({ do: fc.constant("restart" as const), side: fc.constantFrom(0 as const, 1 as const) }),
      fc.record({ do: fc.constant("cut" as const) }),
      fc.record({ do: fc.constant("disable" as const), side: fc.constantFrom(0 as const, 1 as const) }),
      fc.record({
        do: fc.constant("change" as const),
        side: fc.constantFrom(0 as const, 1 as const),
        parameters: anyParameters,
      }),
    );
    fc.assert(
      fc.property(
        seed,
        pair,
        fc.array(fc.tuple(trouble, fc.integer({ min: 0, max: 5_000 })), { maxLength: 12 }),
        (seed, settings, troubles) => {
          const simulation = new Simulation(seed, settings);
          for (const [each, forMs] of troubles) {
            if (each.do === "lose") simulation.loss = each.share;
            else if (each.do === "delay") simulation.delayMsMax = each.ms;
            else if (each.do === "restart") simulation.restart(each.side);
            else if (each.do === "cut") simulation.isCut = !simulation.isCut;
            else if (each.do === "disable") simulation.apply(each.side, { type: "disable" });
            else simulation.apply(each.side, { type: "parameters", parameters: each.parameters });
            simulation.run(forMs);
          }
          simulation.isCut = false;
          simulation.loss = 0;
          simulation.delayMsMax = 1;
          for (const side of [0, 1] as const) simulation.apply(side, { type: "enable" });
          // Slow start, and the longest Detection Time of 10 × 1.5 s, twice.
          simulation.run(40_000);
          expect(simulation.states()).toBe("Up Up");
          const moves = simulation.moves.length;
          simulation.run(30_000);
          expect(simulation.moves.length).toBe(moves);
        },
      ),
      { numRuns: 60 },
    );
  });

  test("a change of parameters on a link without loss or reordering never ends the session", () => {
    const change = fc.tuple(
      fc.constantFrom(0 as const, 1 as const),
      anyParameters,
      fc.integer({ min: 0, max: 2_000 }),
    );
    fc.assert(
      fc.property(
        seed,
        pair,
        delayMsMax,
        fc.array(change, { minLength: 1, maxLength: 10 }),
        (seed, settings, delay, changes) => {
          const simulation = new Simulation(seed, settings);
          simulation.delayMsMax = delay;
          simulation.keepsOrder = true;
          simulation.run(10_000);
          const moves = simulation.moves.length;
          for (const [side, next, forMs] of changes) {
            simulation.apply(side, { type: "parameters", parameters: next });
            simulation.run(forMs);
          }
          simulation.run(60_000);
          expect(simulation.moves.slice(moves)).toEqual([]);
          expect(simulation.sides.map(({ poll }) => poll)).toEqual(["none", "none"]);
        },
      ),
      { numRuns: 60 },
    );
  });

  test("AdminDown on one side means Down on the other at once, without a Detection Time", () => {
    const simulation = new Simulation(1, [parameters, parameters]);
    simulation.run(10_000);
    simulation.apply(0, { type: "disable" });
    simulation.run(5);
    expect(simulation.states()).toBe("AdminDown Down");
    expect(simulation.sides[1].bfd).toMatchObject({ LocalDiag: 3, RemoteSessionState: "AdminDown" });
  });
});
