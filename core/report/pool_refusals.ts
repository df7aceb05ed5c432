import type { TraceStep } from "#core/ipam/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import type { PoolRefusal } from "./shapes/services.ts";

const full: readonly ReasonCode[] = ["pool.exhausted", "pool.exhausted-kept-back"];
const lacking: readonly ReasonCode[] = [
  ...full,
  "pool.sharing-port",
  "pool.sharing-policy",
  "pool.quota",
  "pool.held",
];

/** The pools that would serve the Service if they had a free address, or else the pools that do not serve it. */
export function poolRefusals(trace: readonly TraceStep[]): PoolRefusal[] {
  const refusing = trace.filter(({ stage, verdict }) => stage === "pool" && verdict !== "chosen");
  const eligible = refusing.filter(({ why }) => lacking.includes(why.code));
  return (eligible.length > 0 ? eligible : refusing).map(({ subject, why }) => ({ pool: subject, why }));
}

/** Pools that serve the Service and have no free address. */
export function fullPools(trace: readonly TraceStep[]): string[] {
  return trace
    .filter(({ stage, why }) => stage === "pool" && full.includes(why.code))
    .map((step) => step.subject);
}
