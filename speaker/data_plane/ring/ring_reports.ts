import { type TimeSource, wallTimeOf } from "#clock/mod.ts";
import type { RingMessage, RingState } from "#core/membership/ring/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** The minimum time between two reports. */
const gapMs = 500;
/** How often values that change all the time, such as round trips, are reported. */
const refreshMs = 10_000;

/** Reports the heartbeat ring's state from the worker thread to the main thread, when it has changed and at a limited rate. */
export class RingReports {
  #dueAt: SteadyMs = Infinity;
  #lookedAt: SteadyMs = -Infinity;
  #reportedAt: SteadyMs = -Infinity;
  #reported = "";
  /** Some node's local health (`awareness`) is above 0. It returns to 0 without a message of its own. */
  #isRecovering = false;

  constructor(
    private readonly clock: TimeSource,
    private readonly report: (report: DataPlaneEvent) => void,
  ) {}

  nextDeadline(): SteadyMs {
    return this.#dueAt;
  }

  /** Schedules a look at the state, because something may have changed. */
  changed(now: SteadyMs): void {
    this.#dueAt = Math.min(this.#dueAt, Math.max(now, this.#lookedAt + gapMs));
  }

  /**
   * Notes a message that was sent or received. The messages of a healthy ring change only the values that are refreshed
   * anyway.
   */
  exchanged(message: RingMessage, now: SteadyMs): void {
    if (!isRoutine(message) || this.#isRecovering || now - this.#reportedAt >= refreshMs) this.changed(now);
  }

  /** Reports the state if it has changed, or if a refresh is due. Call it at {@link nextDeadline}. */
  look(state: RingState, now: SteadyMs): void {
    this.#dueAt = Infinity;
    this.#lookedAt = now;
    this.#isRecovering =
      state.awareness > 0 ||
      state.members.some(({ node, awareness }) => awareness > 0 && state.targets.includes(node));
    const text = steadyPart(state);
    const isRefresh = text === this.#reported;
    if (isRefresh && now - this.#reportedAt < refreshMs) return;
    this.#reported = text;
    this.#reportedAt = now;
    const verdicts = state.verdicts.map((each) => ({ ...each, at: wallTimeOf(this.clock, each.at) }));
    this.report({ type: "ring", ring: { ...state, verdicts }, isRefresh });
  }
}

const routineKinds: ReadonlySet<RingMessage["kind"]> = new Set(["probe", "ack", "backups", "data"]);

function isRoutine(message: RingMessage): boolean {
  return message.kind === "beat" ? message.awareness === 0 : routineKinds.has(message.kind);
}

function steadyPart({ members, sent: _sent, received: _received, ...rest }: RingState): string {
  const steady = members.map(({ roundTripMs: _trip, lateMs: _late, ...member }) => member);
  return JSON.stringify([rest, steady]);
}
