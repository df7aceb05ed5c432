import * as v from "valibot";
import { type NodePod, notReadyReason } from "#core/pod_readiness/mod.ts";
import type { KubeObject } from "../types.ts";
import { flag, listOf, objectOf, readShape, text, textMap } from "./shape.ts";

const present = v.optional(v.unknown());
const containers = listOf({
  securityContext: objectOf({ privileged: flag }),
  volumeMounts: listOf({ name: v.string(), readOnly: flag }),
});
const podSchema = v.object({
  metadata: v.object({
    namespace: v.string(),
    name: v.string(),
    uid: v.string(),
    resourceVersion: v.string(),
    deletionTimestamp: text,
    labels: textMap,
    annotations: textMap,
    ownerReferences: listOf({ kind: v.string(), uid: v.string(), controller: flag }),
  }),
  spec: v.object({
    containers,
    volumes: listOf({
      name: v.string(),
      hostPath: present,
      persistentVolumeClaim: present,
      ephemeral: present,
    }),
  }),
  status: v.nullish(
    v.object({ conditions: v.nullish(v.array(v.looseObject({ type: v.string(), status: v.string() })), []) }),
    {},
  ),
});

export interface StoredPod extends NodePod {
  readonly resourceVersion: string;
  /** With all their fields. */
  readonly conditions: readonly { readonly type: string }[];
}

export function nodePodView(object: KubeObject): StoredPod {
  const { metadata, spec, status } = readShape(podSchema, object);
  const { conditions } = status;
  const owner = metadata.ownerReferences.find(({ controller }) => controller);
  const hostPaths = spec.volumes.flatMap(({ name, hostPath }) => (hostPath ? name : []));
  return {
    ...metadata,
    conditions,
    isReady:
      !metadata.deletionTimestamp &&
      conditions.some((each) => each.type === "Ready" && each.status === "True"),
    wasSetNotReady: conditions.some(({ reason }) => reason === notReadyReason),
    owner: owner?.kind,
    ownerUid: owner?.uid,
    hasVolumeClaim: spec.volumes.some(
      ({ persistentVolumeClaim, ephemeral }) => persistentVolumeClaim || ephemeral,
    ),
    changesNode: spec.containers.some(
      ({ securityContext, volumeMounts }) =>
        securityContext?.privileged ||
        volumeMounts.some(({ name, readOnly }) => !readOnly && hostPaths.includes(name)),
    ),
  };
}
