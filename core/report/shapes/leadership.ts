import type { Instant } from "#core/cluster/mod.ts";

/** Which controller replica allocates addresses and writes, as the answering replica sees it. */
export interface LeadershipView {
  /**
   * `leader`: this one. `standby`: another one, or none at the moment. `alone`: this one, without a Lease because its
   * account may not use Leases. `sole`: this one, because there is no election. `waiting`: the Lease has not been read
   * yet. `shadow`: never this one (`--shadow`).
   */
  role: "leader" | "standby" | "alone" | "sole" | "waiting" | "shadow";
  /** The Pod that answers. */
  self: string;
  /** The Pod that holds the Lease. */
  leader?: string;
  /** When it took the Lease. */
  since?: Instant;
  /** Why the Lease cannot be used, in the API server's words. */
  problem?: string;
  /** This is the only replica (`spec.replicas` of the Deployment is 1), so any other holder of the Lease is gone. */
  isOnly?: true;
}
