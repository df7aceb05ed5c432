import * as v from "valibot";
import { count, list, text } from "./fields.ts";

/** What one feature of a speaker has in the node's kernel while safe mode is on. */
export const keptInKernelSchema = v.object({
  feature: text,
  /** The nftables tables with their family, such as `inet metallb_return`. */
  tables: list(text),
  routes: count,
  routingRules: count,
  /** Why the kernel has refused the last change. An earlier state may then still be there. */
  error: v.optional(text),
});
export type KeptInKernel = v.InferOutput<typeof keptInKernelSchema>;
