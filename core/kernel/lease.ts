/*
 * A speaker that is killed, or replaced by one without NET_ADMIN, leaves its tables behind. So a table whose rules can
 * harm has a lease: a set with one element, which the speaker renews and the kernel ends.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { KernelState, NftSet, NftTable } from "./state.ts";

/** A table has it under the name `lease`. */
export const leaseSet: NftSet = { kind: "set", declaration: "type mark; flags timeout;" };

export const isLeased = "meta mark & 0 @lease";
/** A lookup during a renewal may find nothing, so there are two. */
export const isLeaseOver = "meta mark & 0 != @lease meta mark & 0 != @lease";

export function hasLease({ tables }: KernelState): boolean {
  return tables?.values().some(({ sets }) => sets.has("lease")) ?? false;
}

export function withLease(state: KernelState, untilMs: SteadyMs): KernelState {
  const lease: NftSet = { ...leaseSet, elements: new Map([["0", { untilMs }]]) };
  const renewed = (table: NftTable): NftTable =>
    table.sets.has("lease") ? { ...table, sets: new Map(table.sets).set("lease", lease) } : table;
  return {
    ...state,
    tables: new Map(state.tables?.entries().map(([name, table]) => [name, renewed(table)])),
  };
}
