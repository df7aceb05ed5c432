import * as v from "valibot";
import { about, count, instant, text } from "#core/cluster/shapes/mod.ts";

const nodes = v.array(text);

export const safeModeSchema = about(
  "Present while safe mode is on",
  v.object({
    since: v.optional(instant),
    entered: about("The nodes whose speakers are in safe mode, and have removed what they must", nodes),
    unfinished: about(
      "The nodes whose speakers have not entered safe mode, or have not removed everything",
      nodes,
    ),
    unknown: about("The nodes whose speakers do not answer", nodes),
    kept: about(
      "What each feature has in the kernel. The numbers are the totals of its nodes",
      v.array(v.object({ feature: text, nodes, tables: v.array(text), routes: count, routingRules: count })),
    ),
  }),
);
export type SafeModeSummary = v.InferOutput<typeof safeModeSchema>;
