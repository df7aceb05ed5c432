import type { Reader } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";
import { wrapperCodes } from "./message_table.ts";

/**
 * The first type byte of a datagram or a stream. MetalLB's ring has no label, so one in its place is a fault:
 * type 244 | length u8, never 0 | label
 */
export function readUnlabelledType(reader: Reader): number {
  const type = reader.u8();
  if (type !== wrapperCodes.label) return type;
  if (reader.bytes(reader.u8()).length === 0)
    throw new WireError("bad-label", "a label header without a label");
  throw new WireError("wrong-label", "the label of another ring");
}
