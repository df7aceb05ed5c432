import { Reader, ShortReadError, unlessShort, Writer } from "#core/bytes/mod.ts";
import {
  type AttributeName,
  type AttributeRow,
  attributesByCode,
  type CodecContext,
  type PathAttributes,
  type UnknownAttribute,
} from "./attribute_table.ts";
import { BgpError, type Handling, notificationTable } from "./error.ts";

const OPTIONAL = 0x80;
const TRANSITIVE = 0x40;
const EXTENDED_LENGTH = 0x10;

/** Flags, code and an extended length. */
export const attributeHeaderLengthMax = 4;

const flagsOf = {
  "well-known": TRANSITIVE,
  "optional-transitive": OPTIONAL | TRANSITIVE,
  "optional-non-transitive": OPTIONAL,
} as const;

const updateError = notificationTable["UPDATE Message Error"];
const malformedList = updateError.subcodes["Malformed Attribute List"];

/** Records a problem of the current attribute, or throws it if it resets the session. */
type Note = (subcode: number, detail: string, handling: Handling) => void;

export interface DecodedAttributes {
  readonly attributes: PathAttributes;
  /** The errors in the order in which they were found. Each has its own handling. */
  readonly problems: readonly BgpError[];
}

/**
 * Reads the path attributes of an UPDATE (RFC 4271 §4.3) by the table, with RFC 7606's handling of each fault:
 *
 *   flags (1 octet) | code (1) | length (1, or 2 with the Extended Length bit) | value
 *
 * Throws only what must reset the session.
 */
export function decodeAttributes(bytes: Uint8Array, context: CodecContext): DecodedAttributes {
  const reader = new Reader(bytes);
  const known: Partial<Record<AttributeName, unknown>> = {};
  const unknown: UnknownAttribute[] = [];
  const problems: BgpError[] = [];
  const seen = new Set<number>();
  while (reader.remaining > 0) {
    const start = reader.offset;
    const header = unlessShort(() => readAttribute(reader));
    const note: Note = (subcode, detail, handling) => {
      const whole = bytes.slice(start, header && reader.offset);
      const problem = new BgpError(updateError.code, subcode, detail, whole, handling);
      if (handling === "session-reset") throw problem;
      problems.push(problem);
    };
    if (!header) {
      // RFC 7606 §4: the attributes overrun their field. Its end, and so the start of the NLRI, is known anyway, unless
      // the routes themselves are cut (§3 j).
      const handling = carriesRoutes(bytes[start + 1]) ? "session-reset" : "treat-as-withdraw";
      note(malformedList, "the last attribute is longer than the field of attributes", handling);
      break;
    }
    const { flags, code, value } = header;
    const entry = attributesByCode.get(code);
    if (seen.has(code)) {
      // RFC 7606 §3 g: the first one counts, except for attributes with routes.
      if (carriesRoutes(code)) note(malformedList, `attribute ${code} appears twice`, "session-reset");
      else note(malformedList, `attribute ${code} appears twice; the first counts`, "attribute-discard");
    } else if (entry) {
      const decoded = decodeKnown(entry, header, context, note);
      if (decoded !== undefined) known[entry[0]] = decoded;
    } else if (flags & OPTIONAL)
      unknown.push({ code, flags: flags & ~EXTENDED_LENGTH, value: value.slice() });
    else {
      const detail = `attribute ${code} is said to be well-known, but is not`;
      note(updateError.subcodes["Unrecognized Well-known Attribute"], detail, "session-reset");
    }
    seen.add(code);
  }
  const attributes = (unknown.length > 0 ? { ...known, unknown } : known) as PathAttributes;
  return { attributes, problems };
}

function carriesRoutes(code: number | undefined): boolean {
  return code !== undefined && attributesByCode.get(code)?.[1].carriesRoutes === true;
}

function readAttribute(reader: Reader): UnknownAttribute {
  const flags = reader.u8();
  const code = reader.u8();
  const length = flags & EXTENDED_LENGTH ? reader.u16() : reader.u8();
  return { flags, code, value: reader.bytes(length) };
}

/** Undefined if the attribute is dropped. */
function decodeKnown(
  [name, row]: readonly [AttributeName, AttributeRow<unknown>],
  { flags, value }: UnknownAttribute,
  context: CodecContext,
  note: Note,
): unknown {
  const discarded = row.discardedFrom?.(context);
  if (discarded) return note(malformedList, `${name} is dropped: ${discarded}`, "attribute-discard");
  if (((flags ^ flagsOf[row.category]) & (OPTIONAL | TRANSITIVE)) !== 0) {
    // RFC 7606 §3 c: this overrides the attribute's own handling. Routes are still read, to withdraw them.
    const detail = `${name} has flags 0x${flags.toString(16)}; it is ${row.category}`;
    note(updateError.subcodes["Attribute Flags Error"], detail, "treat-as-withdraw");
    if (!row.carriesRoutes) return undefined;
  }
  try {
    const reader = new Reader(value);
    const decoded = row.decode(reader, context);
    if (reader.remaining === 0) return decoded;
  } catch (error) {
    if (error instanceof BgpError) return note(error.subcode, `${name}: ${error.detail}`, row.whenMalformed);
    if (!(error instanceof ShortReadError)) throw error;
  }
  const detail = `${name} has a wrong length: ${value.length} octets`;
  return note(updateError.subcodes["Attribute Length Error"], detail, row.whenMalformed);
}

/** Writes the attributes ascending by code (RFC 4271 §5), those with routes first, unknown ones as received. */
export function encodeAttributes(attributes: PathAttributes, context: CodecContext): Uint8Array {
  const fields: UnknownAttribute[] = [...(attributes.unknown ?? [])];
  for (const [code, [name, row]] of attributesByCode) {
    const value = attributes[name];
    if (value === undefined) continue;
    fields.push({ code, flags: flagsOf[row.category], value: row.encode(value, context) });
  }
  const place = (code: number) => (carriesRoutes(code) ? 0 : code);
  fields.sort((a, b) => place(a.code) - place(b.code) || a.code - b.code);
  const writer = new Writer(fields.reduce((sum, { value }) => sum + 4 + value.length, 0));
  for (const { code, flags, value } of fields) {
    const isLong = value.length > 255;
    writer.u8(isLong ? flags | EXTENDED_LENGTH : flags).u8(code);
    (isLong ? writer.u16(value.length) : writer.u8(value.length)).bytes(value);
  }
  return writer.finish();
}
