/*
 * The text in which the leader stores who has, or had last, each address (address_memory.ts). This is format 1:
 *
 *     192.168.1.242 shop/old released 2027-01-09T12:00:00Z
 *     192.168.1.243 shop/cart released 2027-01-09T12:05:00Z lost-from=first-pool
 *     192.168.1.240 dns/tcp,dns/udp in-use
 *
 * The order of the lines is that of the releases, so their times matter only for `metallb.io/reuse-after`. The addresses in use are listed
 * too, because their Services may be deleted while no controller runs, or be restored into another cluster.
 */
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { isoSeconds, type Moment, parseIsoTime } from "#core/time/mod.ts";
import type { Remembered } from "./address_memory.ts";

/** Another format gets another key, so that no release overwrites what it cannot read. */
export const addressRecord = { configMap: "metallb-addresses", key: "format-1" } as const;

/** A ConfigMap holds 1 MiB. The rest is for its metadata. */
const lengthMax = 900 * 1024;
const linePattern = /^(\S+)\s+([a-z0-9/,-]+)\s+(in-use|released)(?:\s+(\d\S*))?(?:\s+lost-from=(\S+))?$/;

/** Returns the record's text, and the first entries that had to be left out of it. */
export function formatAddressRecord(
  entries: readonly Remembered[],
  now: Moment,
): { text: string; omitted: Remembered[] } {
  const lines = entries.map(
    (entry) => `${formatAddress(entry.address)} ${entry.services} ${stateOf(entry, now)}\n`,
  );
  let length = lines.reduce((sum, line) => sum + line.length, 0);
  let first = 0;
  while (length > lengthMax) length -= (lines[first++] as string).length;
  return { text: lines.slice(first).join(""), omitted: entries.slice(0, first) };
}

function stateOf({ releasedAt, lostFrom }: Remembered, now: Moment): string {
  if (releasedAt === undefined) return "in-use";
  const wallMs = 1_000 * Math.round((now.wallMs + releasedAt - now.steadyMs) / 1_000);
  return `released ${isoSeconds(wallMs)}${lostFrom === undefined ? "" : ` lost-from=${lostFrom}`}`;
}

/** Returns the entries of a record, and the lines that are none. A release in the future, or without a time, counts as just now. */
export function parseAddressRecord(
  text: string,
  now: Moment,
): { entries: Remembered[]; unreadable: string[] } {
  const entries: Remembered[] = [];
  const unreadable: string[] = [];
  for (const line of text.split("\n").map((each) => each.trim())) {
    if (line === "") continue;
    const [, written = "", services = "", state, time, lostFrom] = linePattern.exec(line) ?? [];
    const address = parseAddress(written);
    const ageMs = time === undefined ? 0 : Math.max(0, now.wallMs - (parseIsoTime(time) ?? now.wallMs));
    const releasedAt = state === "in-use" ? undefined : now.steadyMs - ageMs;
    if (address) entries.push({ address, services: services.split(","), releasedAt, lostFrom });
    else unreadable.push(line);
  }
  return { entries, unreadable };
}
