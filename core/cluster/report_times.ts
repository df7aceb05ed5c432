import type { WallMs } from "#core/time/mod.ts";
import type { SpeakerState } from "./shapes/mod.ts";

/** Clocks that differ by less count as equal. */
const toleranceMs = 500;

/**
 * Puts the times of one speaker's start and absences on the controller's clock, by their ages. A time that can be right stays, so
 * that all controllers record the same. Each is converted once, because every answer has another delay.
 */
export class ReportTimes {
  #known = new Map<WallMs, WallMs>();
  #offsetMs = 0;

  /** The report was made between `askedAt` and `answeredAt`. */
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
      return this.#known.getOrInsert(at, before.get(at) ?? (Math.abs(byAge - at) > toleranceMs ? byAge : at));
    };
    return {
      ...report,
      clockOffsetMs: this.#offsetMs,
      startedAt: own(startedAt, startedMsAgo),
      absences: absences?.map((each) => ({
        ...each,
        startedAt: own(each.startedAt, each.startedMsAgo),
        endedAt: each.endedAt && own(each.endedAt, each.endedMsAgo),
      })),
    };
  }
}
