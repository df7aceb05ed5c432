/** The stored form of the record of incidents. */
import * as v from "valibot";
import {
  emptyRecord,
  endedAt,
  extended,
  type IncidentRecord,
  limits,
  merged,
  recordSchema,
  trimmed,
} from "#core/incidents/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { KubeClient } from "#k8s/mod.ts";
import { RecordFormat } from "../stored_record.ts";
import { withRestoredReasons, withStoredReasons } from "./stored_reasons.ts";

/**
 * The record was written `at` that time `by` that holder of the leader Lease. The leader writes every change, so nothing new has
 * happened for as long as it renews the Lease without writing.
 */
const storedSchema = v.object({ ...recordSchema.entries, at: v.number(), by: v.optional(v.string()) });

export const incidentsFormat: RecordFormat<typeof storedSchema> = new RecordFormat(
  "metallb-incidents",
  1,
  storedSchema,
);

/**
 * Compresses the record as of the time `at`, and drops outages until it fits. `by` is the writer's identity in the leader Lease.
 */
export function encode(record: IncidentRecord, at: WallMs, by: string | undefined): string {
  const ended = withStoredReasons(endedAt(record, at));
  const count = Math.min(limits.outages, record.outages.length + (record.planned?.length ?? 0));
  return incidentsFormat.encode(count, (outagesMax) => ({ at, by, ...trimmed(ended, at, { outagesMax }) }));
}

/**
 * Parses a stored record, and throws if it is unreadable. `leader` is a holder of the leader Lease, with the time until which it
 * is known to have written all that it saw.
 */
export function decode(text: string | undefined, leader?: { holder: string; until: WallMs }): IncidentRecord {
  if (text === undefined) return emptyRecord;
  const { at, by, ...stored } = incidentsFormat.decode(text);
  const record = withRestoredReasons(stored);
  return leader && leader.holder === by ? extended(record, at, leader.until) : record;
}

/**
 * Ends the stored record for a leader that has stopped observing. The record then names no holder of the Lease, so that the next
 * leader does not count this one's renewals as observed time.
 */
export async function closeStoredRecord(
  client: KubeClient,
  namespace: string,
  closed: IncidentRecord,
  now: WallMs,
): Promise<void> {
  const { text, resourceVersion } = await incidentsFormat.read(client, namespace);
  const record = merged(decode(text), closed);
  await incidentsFormat.write(client, namespace, { text: encode(record, now, undefined), resourceVersion });
}
