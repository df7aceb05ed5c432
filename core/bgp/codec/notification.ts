import { Reader, unlessShort } from "#core/bytes/mod.ts";
import { attributesByCode } from "./attribute_table.ts";
import { describeCapability, readCapabilities } from "./capabilities.ts";
import { type BgpError, type CeaseReason, notificationName, notificationTable } from "./error.ts";
import { familyName } from "./family.ts";
import { messageWriter, type NotificationMessage } from "./messages.ts";

export function decodeNotification(body: Reader): NotificationMessage {
  return { type: "NOTIFICATION", code: body.u8(), subcode: body.u8(), data: body.rest().slice() };
}

export function encodeNotification({ code, subcode, data }: NotificationMessage): Uint8Array {
  return messageWriter("NOTIFICATION", 2 + data.length)
    .u8(code)
    .u8(subcode)
    .bytes(data)
    .finish();
}

/** Maximum octets of an erroneous message to send back. */
const dataLengthMax = 1024;

export function notificationOf(error: BgpError): NotificationMessage {
  const data = error.data.subarray(0, dataLengthMax);
  return { type: "NOTIFICATION", code: error.code, subcode: error.subcode, data };
}

/** RFC 9003 §2: the longest text of a shutdown, in octets of UTF-8. */
const shutdownTextLengthMax = 255;

/** A Cease; `text` is used for Administrative Shutdown and Administrative Reset only (RFC 9003 §2), cut to fit. */
export function ceaseNotification(reason: CeaseReason, text = ""): NotificationMessage {
  const { code, subcodes } = notificationTable.Cease;
  const mayTalk = reason === "Administrative Shutdown" || reason === "Administrative Reset";
  const data = mayTalk && text !== "" ? shutdownData(text) : new Uint8Array(0);
  return { type: "NOTIFICATION", code, subcode: subcodes[reason], data };
}

/** Length (1 octet) and the text in UTF-8, cut between characters. */
function shutdownData(text: string): Uint8Array {
  const buffer = new Uint8Array(1 + shutdownTextLengthMax);
  const { written } = new TextEncoder().encodeInto(text, buffer.subarray(1));
  buffer[0] = written;
  return buffer.slice(0, 1 + written);
}

/** Name and data in one line: `OPEN Message Error, Bad Peer AS (peer was told AS 64999 and expects another)`. */
export function describeNotification({ code, subcode, data }: NotificationMessage): string {
  const name = notificationName(code, subcode);
  const detail =
    data.length === 0 ? undefined : (dataText(code, subcode, data) ?? sentence(data) ?? `data ${hex(data)}`);
  return detail === undefined ? name : `${name} (${detail})`;
}

/** Describes the data of a received NOTIFICATION by code and subcode; undefined if its meaning is not known. */
function dataText(code: number, subcode: number, data: Uint8Array): string | undefined {
  if (code === 3) return attributeText(data);
  return unlessShort(() => dataReaders[`${code}/${subcode}`]?.(new Reader(data)));
}

const dataReaders: Readonly<Record<string, (data: Reader) => string | undefined>> = {
  "1/2": (data) => (data.remaining === 2 ? `length ${data.u16()}` : undefined),
  "1/3": (data) => `message type ${data.u8()}`,
  // RFC 4271 §6.2: the largest version the peer supports.
  "2/1": (data) => `peer supports version ${data.u16()}`,
  // No RFC defines data here; BIRD sends back the AS number that it received.
  "2/2": (data) => {
    if (data.remaining !== 2 && data.remaining !== 4) return undefined;
    return `peer was told AS ${data.remaining === 4 ? data.u32() : data.u16()} and expects another`;
  },
  // RFC 5492 §5: the capabilities that the peer requires.
  "2/7": (data) => `peer requires ${readCapabilities(data).map(describeCapability).join(", ")}`,
  // RFC 4486 §4: AFI, SAFI and the limit.
  "6/1": (data) => {
    const family = familyName({ afi: data.u16(), safi: data.u8() });
    return `peer allows ${data.u32()} ${family} prefixes`;
  },
  "6/2": shutdownText,
  "6/4": shutdownText,
  // RFC 8538 §3.1: the actual reason is nested inside, one level deep.
  "6/9": (data) => {
    const [code, subcode] = [data.u8(), data.u8()];
    if (code === 6 && subcode === 9) return undefined;
    return describeNotification({ type: "NOTIFICATION", code, subcode, data: data.rest() });
  },
};

/** RFC 9003 §2: length and UTF-8; invalid UTF-8 is shown in hexadecimal. */
function shutdownText(data: Reader): string | undefined {
  const bytes = data.bytes(data.u8());
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    // A router's text is written to our logs: RFC 9003 §4 warns of control characters.
    return JSON.stringify(text.replace(/\p{Cc}|\p{Bidi_Control}/gu, " "));
  } catch {
    return undefined;
  }
}

/** Not in any RFC: ExaBGP puts a sentence into the data of all its NOTIFICATIONs. */
function sentence(data: Uint8Array): string | undefined {
  const isText = data.length >= 8 && data.every((octet) => octet >= 0x20 && octet < 0x7f);
  return isText ? JSON.stringify(new TextDecoder().decode(data.subarray(0, 128))) : undefined;
}

/** RFC 4271 §6.3: the erroneous attribute, or its code alone. */
function attributeText(data: Uint8Array): string | undefined {
  const code = data.length === 1 ? data[0] : data[1];
  const name = code === undefined ? undefined : attributesByCode.get(code)?.[0];
  return name && `attribute ${name}${data.length > 1 ? `, ${hex(data)}` : ""}`;
}

function hex(data: Uint8Array): string {
  const shown = data.subarray(0, 32).toHex();
  return data.length > 32 ? `${shown}… (${data.length} octets)` : shown;
}
