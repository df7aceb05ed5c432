/*
 * Postpones a speaker's reports until it has done the urgent work of a failover.
 *
 * On a node whose Pods use all the CPU time, a speaker gets about 50 ms of it each second, which its threads share with `nft`.
 * Writing status objects and events, and answering the controller, would then delay the rules that clients wait for.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import type { Values } from "./values.ts";

/** Reports wait no longer than this, even if `nft` hangs or more nodes fail. */
export const postponedMaxMs = 2_000;

const reports = new Set<SpeakerAction["do"]>([
  "write-l2-status",
  "write-bgp-status",
  "delete-old-statuses",
  "report-assigned",
  "report-failure",
  "report-takeover",
  "record-change",
  "publish-measurements",
]);

export class PostponedReports {
  /** When the current wait ends at the latest. This is undefined while reports do not wait. */
  untilMs: SteadyMs | undefined;
  readonly #waiting: SpeakerAction[] = [];

  observe(event: SpeakerEvent, now: SteadyMs): void {
    if (event.type === "member" && event.state === "dead") this.untilMs ??= now + postponedMaxMs;
  }

  /** Returns true if the action must wait, and keeps it. */
  postpone(action: SpeakerAction): boolean {
    const mustWait = this.untilMs !== undefined && reports.has(action.do);
    if (mustWait) this.#waiting.push(action);
    return mustWait;
  }

  /** Returns the reports in their order once the wait is over. `decideAt` is the speaker's next deadline. */
  takeDue(view: Values, decideAt: SteadyMs, now: SteadyMs): SpeakerAction[] {
    if (this.untilMs === undefined) return [];
    const awaitsRules = view.netAdmin && (!view.areDeadNodesKnown || view.kernelAwaitedSince < Infinity);
    const isFailingOver = !view.isStopped && (decideAt <= now || awaitsRules);
    if (isFailingOver && now < this.untilMs) return [];
    this.untilMs = undefined;
    return this.#waiting.splice(0);
  }
}
