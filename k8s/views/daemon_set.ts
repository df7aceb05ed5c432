import * as v from "valibot";
import type { DaemonSetView } from "#core/pod_readiness/mod.ts";
import type { KubeObject } from "../types.ts";
import { objectOf, readShape, text, textMap } from "./shape.ts";

const count = v.nullish(v.number(), 0);
const daemonSetSchema = v.object({
  metadata: v.object({ uid: v.string(), generation: count, annotations: textMap }),
  spec: v.object({ updateStrategy: objectOf({ type: text }) }),
  status: v.nullish(
    v.object({ observedGeneration: count, desiredNumberScheduled: count, updatedNumberScheduled: count }),
    {},
  ),
});

export function daemonSetView(object: KubeObject): DaemonSetView {
  const { metadata, spec, status } = readShape(daemonSetSchema, object);
  const isUpToDate =
    status.observedGeneration >= metadata.generation &&
    status.updatedNumberScheduled >= status.desiredNumberScheduled;
  return {
    uid: metadata.uid,
    isRollingOut: !isUpToDate && spec.updateStrategy?.type !== "OnDelete",
    templateGeneration: metadata.annotations["deprecated.daemonset.template.generation"],
  };
}
