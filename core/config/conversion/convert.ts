import { isRecord, valueText } from "#core/schema/mod.ts";
import { readStored } from "../stored_json.ts";
import { convertPeerSpec, type JsonObject, keptAnnotation, type PeerVersion } from "./bgp_peer.ts";

const group = "metallb.io";

/**
 * Converts a BGPPeer to another version of metallb.io, for a ConversionReview of apiextensions.k8s.io/v1, or returns
 * why it cannot be converted. Of the metadata only annotations change, as the API server requires.
 */
export function convertObject(
  object: unknown,
  desiredAPIVersion: string,
): { converted: JsonObject } | { failed: string } {
  if (!isRecord(object)) return { failed: `${JSON.stringify(object)} is not an object` };
  const to = versionOf(desiredAPIVersion);
  if (!to) return { failed: `"${desiredAPIVersion}" is not a version of BGPPeer; ${known}` };
  const { kind, apiVersion } = object;
  const metadata = isRecord(object.metadata) ? object.metadata : {};
  const name = `${valueText(kind)} "${valueText(metadata.name)}"`;
  if (kind !== "BGPPeer") {
    return { failed: `${name} cannot be converted: only BGPPeer has more than one version` };
  }
  const from = versionOf(apiVersion);
  if (!from) return { failed: `${name} has apiVersion ${JSON.stringify(apiVersion)}; ${known}` };
  if (from === to) return { converted: object };

  const annotations: Record<string, string> = isRecord(metadata.annotations)
    ? Object.fromEntries(Object.entries(metadata.annotations).map(([key, value]) => [key, valueText(value)]))
    : {};
  const before = readKept(annotations[keptAnnotation(to)]);
  delete annotations[keptAnnotation(to)];
  const { spec, kept } = convertPeerSpec(isRecord(object.spec) ? object.spec : {}, to, before);
  if (kept) annotations[keptAnnotation(from)] = JSON.stringify(kept);
  const { annotations: _annotations, ...rest } = metadata;
  const hasAnnotations = Object.keys(annotations).length > 0;
  return {
    converted: {
      ...object,
      apiVersion: desiredAPIVersion,
      metadata: { ...rest, ...(hasAnnotations && { annotations }) },
      spec,
    },
  };
}

const known = `known are ${group}/v1beta1 and ${group}/v1beta2`;

function versionOf(apiVersion: unknown): PeerVersion | undefined {
  if (apiVersion === `${group}/v1beta1`) return "v1beta1";
  return apiVersion === `${group}/v1beta2` ? "v1beta2" : undefined;
}

/** Anyone can edit the annotation, so an unreadable value counts as absent. */
function readKept(text: string | undefined): { fields: JsonObject; both: readonly string[] } | undefined {
  const { fields, both } = readStored(text) ?? {};
  if (!isRecord(fields)) return undefined;
  return { fields, both: Array.isArray(both) ? both.filter((name) => typeof name === "string") : [] };
}
