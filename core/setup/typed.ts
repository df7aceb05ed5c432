/** Reads ranges and the setup's fields as people type them. Only what has a single meaning is changed. */
import { parseRange } from "#core/config/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import type { SetupRequest } from "./plan.ts";

export function normalized(request: SetupRequest): SetupRequest {
  const peerAddress = parseAddress(request.peerAddress.trim());
  return {
    protocol: request.protocol,
    pool: request.pool.trim(),
    addresses: request.addresses.trim(),
    peerAddress: peerAddress ? formatAddress(peerAddress) : request.peerAddress.trim(),
    peerASN: withoutAs(request.peerASN),
    myASN: withoutAs(request.myASN),
  };
}

/** Ranges are separated by commas, semicolons or spaces. What cannot be read stays as it was typed, so that an error can quote it. */
export function rangesIn(typed: string): string[] {
  return typed
    .split(/[,;]/)
    .map((part) => part.trim())
    .filter(Boolean)
    .flatMap((part) => {
      const joined = part.replace(/\s*[-–~]\s*|\s+to\s+/gi, "-").replace(/\s*\/\s*/g, "/");
      const ranges = joined.split(/\s+/).map(completed);
      return ranges.some((range) => "code" in parseRange(range)) ? part : ranges;
    });
}

/** A single address is a range too, and the end of an IPv4 range may be only its last number, as in 192.0.2.240-250. */
function completed(range: string): string {
  return parseAddress(range)
    ? `${range}-${range}`
    : range.replace(/^((?:\d+\.){3})(\d+)-(\d+)$/, "$1$2-$1$3");
}

function withoutAs(typed: string): string {
  return typed.trim().replace(/^ASN?\s*(?=\d)/i, "");
}
