/** Reads and writes the record of incidents, which is stored as gzipped JSON in a ConfigMap. */
import { gunzipSync, gzipSync } from "node:zlib";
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
import { ignoreMissing, type KubeClient, resources } from "#k8s/mod.ts";
import { withRestoredReasons, withStoredReasons } from "./stored_reasons.ts";

/** The name of the ConfigMap. */
export const recordName = "metallb-incidents";
/** Another format gets another key and field manager, so no release overwrites what it cannot read. */
const format = { key: "format-1.json.gz", fieldManager: "metallb-incidents-1" };
/** The limit of the compressed record. */
export const storedBytesMax = 256 * 1024;
const jsonBytesMax = 16 * 1024 * 1024;

/**
 * The record was written `at` that time `by` that holder of the leader Lease. The leader writes every change, so nothing new has
 * happened for as long as it renews the Lease without writing.
 */
const storedSchema = v.object({ ...recordSchema.entries, at: v.number(), by: v.optional(v.string()) });

/** The record as the ConfigMap holds it. */
export interface Stored {
  /** The compressed record in base64. Both fields are undefined if there is no record yet. */
  readonly text?: string;
  readonly resourceVersion?: string;
}

/**
 * Compresses the record as of the time `at`, and drops outages until it fits. `by` is the writer's identity in the leader Lease.
 */
export function encode(record: IncidentRecord, at: WallMs, by: string | undefined): string {
  const ended = withStoredReasons(endedAt(record, at));
  for (
    let most = Math.min(limits.outages, record.outages.length + (record.planned?.length ?? 0));
    ;
    most = Math.floor(most * 0.7)
  ) {
    const json = Buffer.from(JSON.stringify({ at, by, ...trimmed(ended, at, most) }));
    const bytes = gzipSync(json);
    if (most === 0 || (bytes.length <= storedBytesMax && json.length <= jsonBytesMax))
      return bytes.toString("base64");
  }
}

/**
 * Parses a stored record, and throws if it is unreadable. `leader` is a holder of the leader Lease, with the time until which it
 * is known to have written all that it saw.
 */
export function decode(text: string | undefined, leader?: { holder: string; until: WallMs }): IncidentRecord {
  if (text === undefined) return emptyRecord;
  try {
    const json = gunzipSync(Buffer.from(text, "base64"), { maxOutputLength: jsonBytesMax }).toString();
    const { at, by, ...stored } = v.parse(storedSchema, JSON.parse(json), { abortEarly: true });
    const record = withRestoredReasons(stored);
    return leader && leader.holder === by ? extended(record, at, leader.until) : record;
  } catch (cause) {
    throw new Error(`Cannot read ${format.key} of the ConfigMap ${recordName}: ${cause}`, { cause });
  }
}

export async function readStored(client: KubeClient, namespace: string): Promise<Stored> {
  const found = await client.get(resources.configMaps, recordName, namespace).catch(ignoreMissing);
  return {
    text: (found?.binaryData as Record<string, string> | undefined)?.[format.key],
    resourceVersion: found?.metadata.resourceVersion,
  };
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
  const { text, resourceVersion } = await readStored(client, namespace);
  const record = merged(decode(text), closed);
  await writeStored(client, namespace, { text: encode(record, now, undefined), resourceVersion });
}

/** Writes the record by server-side apply, because RBAC can then limit "create" to one name. */
export async function writeStored(
  client: KubeClient,
  namespace: string,
  { text, resourceVersion }: Stored,
): Promise<void> {
  const target = { name: recordName, namespace };
  const object = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { ...target, resourceVersion },
    binaryData: { [format.key]: text },
  };
  await client.patch(resources.configMaps, target, "apply", object, {
    fieldManager: format.fieldManager,
    force: true,
  });
}
