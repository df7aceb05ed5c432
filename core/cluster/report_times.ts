import type { WallMs } from "#core/time/mod.ts";
import type { SpeakerState } from "./shapes/mod.ts";

/** Clocks that differ by less than this count as equal. */
const toleranceMs = 500;
/** If a converted time no longer fits its age by this much, the controller's clock has been set. */
const setMs = 5_000;

/**
 * Converts the times in one speaker's reports to the controller's clock: when the speaker started, and when it could not reach
 * other speakers (its absences). The conversion uses the ages that the report gives. A time that is plausible stays unchanged, so
 * that all controllers record the same one. Each time is converted only once, because every answer has a different delay.
 */
export class ReportTimes {
  #known = new Map<WallMs, WallMs>();
  #offsetMs = 0;

  /** Returns the report with converted times. The speaker made it between `askedAt` and `answeredAt`. */
  convert(report: SpeakerState, askedAt: WallMs, answeredAt: WallMs): SpeakerState {
    const { reportedAt, startedAt, startedMsAgo, absences } = report;
    if (reportedAt === undefined) return report;
    const isPossible = (at: WallMs): boolean => askedAt - toleranceMs <= at && at <= answeredAt + toleranceMs;
    if (!isPossible(reportedAt + this.#offsetMs)) this.#offsetMs = answeredAt - reportedAt;
    const ownNow = reportedAt + this.#offsetMs;
    const before = this.#known;
    this.#known = new Map();
    const own = (at: WallMs, ageMs = reportedAt - at): WallMs => {
      const byAge = Math.round(ownNow - ageMs);
      const known = before.get(at) ?? Infinity;
      const converted = Math.abs(byAge - at) > toleranceMs ? byAge : at;
      return this.#known.getOrInsert(at, Math.abs(byAge - known) < setMs ? known : converted);
    };
    return {
      ...report,
      ...(Math.abs(this.#offsetMs) > toleranceMs && shiftedTimes(report, this.#offsetMs)),
      clockOffsetMs: this.#offsetMs,
      process: startedAt,
      startedAt: own(startedAt, startedMsAgo),
      absences: absences?.map((each) => ({
        ...each,
        startedAt: own(each.startedAt, each.startedMsAgo),
        endedAt: each.endedAt && own(each.endedAt, each.endedMsAgo),
      })),
    };
  }
}

/** Returns a converted report as it reads after the controller's clock has been set ahead by that time. */
export function shiftedReport(report: SpeakerState, byMs: number): SpeakerState {
  const { startedAt, absences, clockOffsetMs = 0 } = report;
  return {
    ...{ ...report, ...shiftedTimes(report, byMs) },
    clockOffsetMs: clockOffsetMs + byMs,
    startedAt: startedAt + byMs,
    absences: absences?.map((each) => ({
      ...each,
      startedAt: each.startedAt + byMs,
      endedAt: each.endedAt && each.endedAt + byMs,
    })),
  };
}

/** The speaker moves these times when its clock is set, so the present offset applies to them. */
function shiftedTimes({ facts, sessions }: SpeakerState, offsetMs: number): Partial<SpeakerState> {
  return {
    facts: facts && { ...facts, stableSince: facts.stableSince + offsetMs },
    sessions: sessions.map((each) => ({
      ...each,
      since: each.since + offsetMs,
      downSince: each.downSince && each.downSince + offsetMs,
      lastError: each.lastError && { ...each.lastError, at: each.lastError.at + offsetMs },
    })),
  };
}
