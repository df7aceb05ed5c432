import { type Annotated, hasAny } from "./annotations/annotation.ts";
import { l2Annotations } from "./annotations/table.ts";
import type { Report } from "./field_reader.ts";

/**
 * Annotations of an L2Advertisement that extend MetalLB's election. They apply only while every live speaker reports its
 * facts to the others. MetalLB's speakers ignore them, so in a mixed ring all speakers still elect the same winner.
 */
export interface L2Policy {
  /** How long a node must have been stable before it takes an address from another: 0 means at once, Infinity never. */
  readonly failbackAfterMs: number;
  readonly isSpread: boolean;
  readonly requiresConnectedRoute: boolean;
  /** How long a node must have had an endpoint before it counts like the others; 0 means at once. */
  readonly endpointDelayMs: number;
}

const { failback, spread, requireConnectedRoute, endpointDelay } = l2Annotations;

/** Undefined without such annotations. */
export function parseL2Policy(metadata: Annotated, report: Report): L2Policy | undefined {
  if (!hasAny(metadata, [failback, spread, requireConnectedRoute, endpointDelay])) return undefined;
  return {
    failbackAfterMs: failback.check(metadata, "advertisement", report),
    isSpread: spread.check(metadata, "advertisement", report) === "bounded",
    requiresConnectedRoute: requireConnectedRoute.check(metadata, "advertisement", report),
    endpointDelayMs: endpointDelay.check(metadata, "advertisement", report),
  };
}
