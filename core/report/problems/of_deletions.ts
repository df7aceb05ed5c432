/** Services that a finalizer keeps from being deleted. They hold their addresses until they are gone. */
import { byService, graceMs, type OfState } from "#core/cluster/mod.ts";
import { cleanupFinalizer, finalizerRemoval } from "#core/ipam/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import { isSilenced } from "../objects.ts";
import { type Detected, problemOf } from "./detected.ts";

export const stuckDeletions: OfState<Rows<Detected>> = byService((state, { key: service }) => {
  const view = state.book.view(service);
  const { deletedAtMs: since, finalizers = [] } = view ?? {};
  const finalizer = finalizers.find((each) => each === cleanupFinalizer) ?? finalizers[0];
  // The object has the time, so a snapshot can wait too.
  if (!view || !finalizer || since === undefined || !state.isPast(since + graceMs.deletion)) return undefined;
  const params = { service, finalizer, command: finalizerRemoval(view, finalizer) };
  const problem = problemOf("service.stuck-in-deletion", { kind: "Service", name: service }, params);
  return isSilenced(state, problem) ? undefined : { ...problem, since, services: [service] };
});
