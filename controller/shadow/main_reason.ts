import type { TraceStep } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/**
 * The step of a trace that explains the decision best: the reason against the current state, or else the reason for the
 * new choice.
 */
export function mainReason(trace: readonly TraceStep[]): { why?: Reason } {
  const step =
    trace.find(({ stage, verdict }) => stage === "address" && verdict === "blocked") ??
    trace.find(({ stage, verdict }) => stage === "announcer" && verdict === "chosen") ??
    trace.find(({ verdict }) => verdict === "blocked") ??
    trace.findLast(({ verdict }) => verdict === "chosen");
  return step ? { why: step.why } : {};
}
