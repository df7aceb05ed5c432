/**
 * Elects the replica that writes, by a Lease (coordination.k8s.io/v1), like client-go's leaderelection.
 * docs/decisions/011-elect-one-controller-by-a-lease.md explains its times, and why two replicas never lead at once.
 *
 * ```ts
 * const elector = new LeaseElector({ client, namespace, name: "metallb-controller", identity, timing: timingOf(30_000), log, clock });
 * elector.onChange(() => console.log(elector.role, elector.holder));
 * elector.start();
 * if (elector.leads) await write({ signal: elector.term });   // checked before each write
 * await elector.release();
 * ```
 */
export { podOf } from "./election.ts";
export { LeaseElector, type PodState } from "./lease_elector.ts";
export { hasLeader, readLease } from "./record.ts";
export { defaultLeaseMs, leaseMsMin, timingOf } from "./timing.ts";
