import { type TimeSource, wallTimeOf } from "#clock/mod.ts";
import type { RingMessage, RingState } from "#core/membership/ring/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** The minimum time between two reports. */
const gapMs = 500;
/** How often values that change all the time, such as round trips and local health, are reported. */
const refreshMs = 10_000;

/** Reports the heartbeat ring's state from the worker thread to the main thread, when it has changed and at a limited rate. */
export class RingReports {
  #dueAt: SteadyMs = Infinity;
  #lookedAt: SteadyMs = -Infinity;
  #reportedAt: SteadyMs = -Infinity;
  #reported = "";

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
   * Notes a message that was sent or received. Heartbeats, probes and their answers change only the values that are
   * refreshed anyway.
   */
  exchanged(message: RingMessage, now: SteadyMs): void {
    if (!routineKinds.has(message.kind) || now - this.#reportedAt >= refreshMs) this.changed(now);
  }

  /** Reports the state if it has changed, or if a refresh is due. Call it at {@link nextDeadline}. */
  look(state: RingState, now: SteadyMs): void {
    this.#dueAt = Infinity;
    this.#lookedAt = now;
    const text = steadyPart(state);
    const isRefresh = text === this.#reported;
    if (isRefresh && now - this.#reportedAt < refreshMs) return;
    this.#reported = text;
    this.#reportedAt = now;
    const verdicts = state.verdicts.map((each) => ({ ...each, at: wallTimeOf(this.clock, each.at) }));
    this.report({ type: "ring", ring: { ...state, verdicts }, isRefresh });
  }
}

const routineKinds: ReadonlySet<RingMessage["kind"]> = new Set([
  "beat",
  "probe",
  "probe-for",
  "second-port",
  "ack",
  "backups",
  "data",
]);

/** Local health changes each second on a node without spare CPU time, which can least afford a report of each change. */
function steadyPart({
  members,
  sent: _sent,
  received: _received,
  awareness: _own,
  ...rest
}: RingState): string {
  const steady = members.map(
    ({ roundTripMs: _trip, lateMs: _late, awareness: _health, ...member }) => member,
  );
  return JSON.stringify([rest, steady]);
}
