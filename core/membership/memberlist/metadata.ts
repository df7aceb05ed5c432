import { Reader } from "#core/bytes/mod.ts";
import { guarded } from "./fault.ts";
import { type MsgpackValue, MsgpackWriter, readMsgpack } from "./msgpack.ts";

/** memberlist's limit. */
export const metadataBytesMax = 512;

/** What our speakers publish beside their name and address. MetalLB's publish no metadata. */
export interface SpeakerMetadata {
  /** Version of the protocol that only our speakers use among themselves. */
  readonly capability: number;
  /** UDP port of the ring of watchers. */
  readonly fastPort: number;
}

export const capabilityVersion = 1;

/** A MessagePack map { "mlbt": capability, "fast": port }, so that later versions can add fields. */
export function encodeMetadata({ capability, fastPort }: SpeakerMetadata): Uint8Array {
  return new MsgpackWriter().map(2).text("mlbt").uint(capability).text("fast").uint(fastPort).finish();
}

/** Undefined if it is not one of our speakers, or malformed. */
export function decodeMetadata(bytes: Uint8Array): SpeakerMetadata | undefined {
  if (bytes.length === 0 || bytes.length > metadataBytesMax) return undefined;
  const map = guarded(() => readMsgpack(new Reader(bytes)));
  if (!(map instanceof Map)) return undefined;
  const [capability, fastPort] = [map.get("mlbt"), map.get("fast")];
  if (!isWhole(capability, 0xffff) || !isWhole(fastPort, 0xffff)) return undefined;
  return { capability, fastPort };
}

function isWhole(value: MsgpackValue | undefined, max: number): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 1 && value <= max;
}
