/** The ConfigMap that says whether the chart's Job has applied the Helm value `configuration`. */
import * as v from "valibot";
import type { UnappliedValues } from "#core/cluster/mod.ts";
import type { KubeObject } from "../types.ts";
import { objectOf, readShape, text } from "./shape.ts";

export const chartStatusName = "metallb-chart-status";

const schema = v.object({
  data: objectOf({
    /** The revision of the value that the chart has rendered. A Job that fails removes it. */
    wanted: text,
    /** The revision with which a Job has last ended. */
    tried: text,
    /** Why that Job has failed. */
    error: text,
  }),
});

/** Undefined if the value is applied. */
export function unappliedValuesView(object: KubeObject): UnappliedValues | undefined {
  const { wanted, tried, error } = readShape(schema, object).data ?? {};
  const { namespace = "" } = object.metadata;
  if (wanted && wanted !== tried) return { namespace };
  return error ? { namespace, error } : undefined;
}
