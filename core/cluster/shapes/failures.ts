/**
 * The schemas in which a process reports exceptions that it has caught and survived. Such an exception either stops one
 * optional feature, or makes the process skip one Service. A speaker also reports its slow features.
 */

import * as v from "valibot";
import type { SlowFeature, StoppedFeature } from "#core/supervisor/mod.ts";
import { about, count, type EntriesOf, instant, text } from "./fields.ts";

export const stoppedFeatureSchema = v.object({
  feature: about("The optional feature that has stopped, such as `egress`", text),
  error: about("The message of the exception", text),
  since: instant,
  failures: about("How often the feature has failed in a row", count),
} satisfies EntriesOf<StoppedFeature>);

export const slowFeatureSchema = v.object({
  feature: about("The feature that has held the main thread for too long", text),
  cpuMs: about("The most CPU time that it has used without a break", count),
  since: instant,
} satisfies EntriesOf<SlowFeature>);

export const skippedServiceSchema = v.object({
  service: about("The Service that is skipped, because handling it throws an exception", text),
  error: about("The message of the exception", text),
  feature: v.optional(
    about("Set if only this optional feature skips the Service, which is still announced", text),
  ),
});
export type SkippedService = v.InferOutput<typeof skippedServiceSchema>;
