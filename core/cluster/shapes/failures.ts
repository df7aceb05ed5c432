/**
 * The schemas in which a process reports exceptions that it has caught and survived. Such an exception either stops one
 * optional feature, or makes the process skip one Service.
 */

import * as v from "valibot";
import type { StoppedFeature } from "#core/supervisor/mod.ts";
import { about, count, type EntriesOf, instant, text } from "./fields.ts";

export const stoppedFeatureSchema = v.object({
  feature: about("The optional feature that has stopped, such as `egress`", text),
  error: about("The message of the exception", text),
  since: instant,
  failures: about("How often the feature has failed in a row", count),
} satisfies EntriesOf<StoppedFeature>);

export const skippedServiceSchema = v.object({
  service: about("The Service that is skipped, because handling it throws an exception", text),
  error: about("The message of the exception", text),
  feature: v.optional(
    about("Set if only this optional feature skips the Service, which is still announced", text),
  ),
});
export type SkippedService = v.InferOutput<typeof skippedServiceSchema>;
