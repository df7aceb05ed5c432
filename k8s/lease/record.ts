import type { V1LeaseSpec } from "@kubernetes/client-node";
import * as v from "valibot";
import { textsOf } from "#core/config/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Json, KubeObject, OwnerReference } from "../types.ts";
import { timingOf } from "./timing.ts";

/** The content of a Lease (coordination.k8s.io/v1). Its times stay texts, because they are only shown. */
export interface LeaseRecord {
  /** Empty: released, so that any replica can take it. */
  readonly holder: string;
  /** How long others must wait after the holder's last renewal. */
  readonly durationMs: number;
  /** RFC 3339 with microseconds (metav1.MicroTime), by the holder's clock. */
  readonly acquireTime: string;
  readonly renewTime: string;
  /** How often the holder has changed. */
  readonly transitions: number;
  /** The UID of the holder's Pod. It is absent if the holder runs in no Pod, or if its release does not write the UID. */
  readonly podUid?: string;
  /** Why the holder cannot update the speakers' reports. If it cannot write this either, the Lease expires. */
  readonly publishError?: string;
}

/** Both are `<holderIdentity>=<value>`. A release that does not know one keeps it when the holder changes; then it is ignored. */
const holderPodAnnotation = "metallb.io/holder-pod";
export const publishErrorAnnotation = "metallb.io/publish-error";

/** `undefined` if a field is missing or does not match the API's schema; then the defaults of an empty Lease apply. */
export function readLease(object: KubeObject): LeaseRecord {
  const spec = (object.spec ?? {}) as Record<string, unknown>;
  const number = (name: keyof V1LeaseSpec) => (typeof spec[name] === "number" ? spec[name] : 0);
  const { holderIdentity: holder = "", acquireTime = "", renewTime = "" } = textsOf(spec);
  const ofHolder = (name: string): string | undefined => {
    const value = object.metadata.annotations?.[name];
    return holder !== "" && value?.startsWith(`${holder}=`) ? value.slice(holder.length + 1) : undefined;
  };
  return {
    holder,
    durationMs: number("leaseDurationSeconds") * 1_000,
    acquireTime,
    renewTime,
    transitions: number("leaseTransitions"),
    podUid: ofHolder(holderPodAnnotation),
    publishError: ofHolder(publishErrorAnnotation),
  };
}

/** The API server gives both the time of a write and the present time in whole seconds. */
const roundingMs = 2_000;

/** The time of the last write, to a second. The API server's record of it does not depend on the holder's clock. */
function writtenAt(object: KubeObject): WallMs {
  const entries = v.parse(
    v.fallback(v.array(v.object({ time: v.string() })), []),
    object.metadata.managedFields,
  );
  const times = [readLease(object).renewTime, ...entries.map(({ time }) => time)];
  return Math.max(...times.map((time) => Date.parse(time) || 0));
}

/** Whether the holder may still lead. It stops at its renewal deadline, which comes before the Lease expires. */
export function hasLeader(object: KubeObject, now: WallMs): boolean {
  const { holder, durationMs } = readLease(object);
  return holder !== "" && now < writtenAt(object) + timingOf(durationMs).renewDeadlineMs + roundingMs;
}

/** The metadata that a write changes; `owner`: the Lease is deleted with it. */
export function leaseMetadata({ holder, podUid, publishError }: LeaseRecord, owner?: OwnerReference) {
  const annotations: Record<string, string> = {};
  if (holder && podUid) annotations[holderPodAnnotation] = `${holder}=${podUid}`;
  if (holder && publishError) annotations[publishErrorAnnotation] = `${holder}=${publishError}`;
  return { annotations, ...(owner && { ownerReferences: [owner] }) };
}

export function leaseSpec(record: LeaseRecord): Json<V1LeaseSpec> {
  return {
    holderIdentity: record.holder,
    leaseDurationSeconds: Math.max(1, Math.ceil(record.durationMs / 1_000)),
    acquireTime: record.acquireTime,
    renewTime: record.renewTime,
    leaseTransitions: record.transitions,
  };
}

/** `2026-01-02T03:04:05.678000Z`: a MicroTime has six digits. */
export function microTime(epochMs: WallMs): string {
  return new Date(epochMs).toISOString().replace("Z", "000Z");
}
