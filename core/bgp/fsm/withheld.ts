import { Reader, unlessShort } from "#core/bytes/mod.ts";
import { capabilityCode, capabilityTable, type NotificationMessage, readCapabilities } from "../codec/mod.ts";
import { localCapabilities } from "./open_check.ts";
import type { Session } from "./session.ts";

const OPEN_ERROR = 2;
const UNSUPPORTED_OPTIONAL_PARAMETER = 4;
const UNSUPPORTED_CAPABILITY = 7;

/**
 * The capabilities to leave out after a peer refused our OPEN (RFC 5492 §3):
 *
 * - all, if the peer does not know the Capabilities parameter;
 * - those that it names as unsupported;
 * - if it names none, those that the session can do without, then all.
 *
 * Each refusal leaves fewer to offer, so the attempts end. Undefined if the NOTIFICATION has another reason, or names
 * nothing that we sent.
 */
export function withheldAfter(
  session: Session,
  message: NotificationMessage,
): Session["withheld"] | undefined {
  if (session.state === "Established" || message.code !== OPEN_ERROR) return undefined;
  const offered = localCapabilities(session).map(capabilityCode);
  if (offered.length === 0) return undefined;
  if (message.subcode === UNSUPPORTED_OPTIONAL_PARAMETER) return "all";
  if (message.subcode !== UNSUPPORTED_CAPABILITY) return undefined;
  const { withheld = [] } = session;
  if (withheld === "all") return undefined;
  const refused = message.data.length === 0 ? offered.filter(isOptional) : codesIn(message.data);
  const more = [...new Set(refused.filter((code) => offered.includes(code)))];
  if (more.length > 0) return [...withheld, ...more];
  return message.data.length === 0 ? "all" : undefined;
}

/** False for what the session needs: the family of its routes, and four octets for a large AS number. */
function isOptional(code: number): boolean {
  return code !== capabilityTable.Multiprotocol.code && code !== capabilityTable.FourOctetAs.code;
}

function codesIn(data: Uint8Array): number[] {
  return unlessShort(() => readCapabilities(new Reader(data)))?.map(capabilityCode) ?? [];
}
