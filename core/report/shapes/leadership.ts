import * as v from "valibot";
import { about, instant, text } from "#core/cluster/shapes/mod.ts";

export const leadershipSchema = about(
  "Which replica of the controller leads, as the answering one sees it",
  v.object({
    /**
     * `leader`: this one. `standby`: another one, or none at the moment. `alone`: this one, without a Lease because its
     * account may not use Leases. `sole`: this one, because there is no election. `waiting`: the Lease has not been read
     * yet. `shadow`: never this one (`--shadow`).
     */
    role: v.picklist(["leader", "standby", "alone", "sole", "waiting", "shadow"]),
    self: about("The Pod that answers", text),
    leader: v.optional(about("The Pod that holds the Lease", text)),
    since: v.optional(about("When it took the Lease", instant)),
    problem: v.optional(about("Why the Lease cannot be used", text)),
    isOnly: v.optional(
      about("The Deployment has one replica, so any other holder of the Lease is gone", v.literal(true)),
    ),
  }),
);
export type LeadershipView = v.InferOutput<typeof leadershipSchema>;
