import * as v from "valibot";
import { about, count, instant, readonly, reasonSchema, text, texts } from "#core/cluster/shapes/mod.ts";
import { traceStepSchema } from "./common.ts";

const difference = {
  /** The most important reason. */
  why: v.optional(reasonSchema),
  trace: readonly(v.array(traceStepSchema)),
  since: about("When the difference was first seen", instant),
};

const heldSchema = v.object({ addresses: readonly(texts), pool: v.optional(text) });

const choiceSchema = v.object({ service: text, has: heldSchema, wants: heldSchema, ...difference });
export type ShadowChoice = v.InferOutput<typeof choiceSchema>;

const changeSchema = v.object({
  ...choiceSchema.entries,
  kind: about(
    "It would get other addresses, lose them, get its first, or only have another pool in its annotation",
    v.picklist(["moves", "loses", "gains", "records"]),
  ),
});
export type ShadowChange = v.InferOutput<typeof changeSchema>;
export type ShadowChangeKind = ShadowChange["kind"];

const electionSchema = v.object({
  service: text,
  has: about("Nodes in the ServiceL2Status, sorted", readonly(texts)),
  wants: v.optional(about("The node that this controller elects", text)),
  ...difference,
});
export type ShadowElection = v.InferOutput<typeof electionSchema>;

/** How a controller with `--shadow` would decide differently from the active one. */
export const shadowSchema = v.object({
  comparedAt: v.optional(about("Absent until everything has been listed", instant)),
  services: about("Of type LoadBalancer and of this controller's class", count),
  changes: about("Services that would get other addresses", v.array(changeSchema)),
  choices: v.optional(
    about(
      "Addresses given meanwhile that this controller would have chosen otherwise, newest first",
      v.array(choiceSchema),
    ),
  ),
  elections: about("Announcers that were compared", count),
  otherAnnouncers: v.array(electionSchema),
  notCompared: v.optional(about("Why announcers could not be compared", text)),
});
export type ShadowReport = v.InferOutput<typeof shadowSchema>;
