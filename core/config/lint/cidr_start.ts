/**
 * Finds CIDRs with host bits. As in MetalLB, `192.168.1.200/28` means `192.168.1.192/28`, although its author may have meant the
 * addresses from .200 on.
 */
import {
  type AddressRange,
  formatAddress,
  formatPrefix,
  parseAddress,
  parsePrefix,
  prefixToRange,
  rangeContains,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { poolAnnotations } from "../annotations/table.ts";
import { origins } from "../origins.ts";
import type { Pool } from "../types.ts";
import { type ConfigFinding, finding } from "./types.ts";

/** `isHarmless` gets the addresses that the CIDR covers below the written one. */
export function cidrStart(
  text: string,
  isHarmless: (below: AddressRange) => boolean = () => false,
): Reason | undefined {
  const prefix = parsePrefix(text);
  const written = parseAddress(text.split("/")[0] ?? "");
  if (!prefix || !written || written.value === prefix.address.value) return undefined;
  const { first, last } = prefixToRange(prefix);
  if (isHarmless({ first, last: { ...written, value: written.value - 1n } })) return undefined;
  return reason("lint.cidr-start", {
    text,
    first: formatAddress(first),
    last: formatAddress(last),
    address: formatAddress(written),
    prefix: formatPrefix(prefix),
  });
}

export function lintPoolCidrs(pool: Pool): ConfigFinding[] {
  const { spec, metadata = {} } = origins.get(pool) ?? {};
  const { addresses } = (spec ?? {}) as { addresses?: readonly string[] };
  const { exclude } = poolAnnotations;
  const about = (path: string, why: Reason | undefined): ConfigFinding[] =>
    why ? [finding("IPAddressPool", pool.name, path, why)] : [];
  return [
    ...(addresses ?? []).flatMap((text, index) =>
      about(
        `spec.addresses[${index}]`,
        cidrStart(text, (below) => isWithheld(pool, below)),
      ),
    ),
    ...(exclude.read(metadata) ?? []).flatMap(({ text }) => about(exclude.path, cidrStart(text))),
  ];
}

/** Whether the pool allocates none of these addresses. */
function isWithheld({ avoidBuggyIPs, policy }: Pool, { first, last }: AddressRange): boolean {
  const isAvoided = avoidBuggyIPs && first.family === "ipv4" && (first.value & 255n) === 0n;
  const start = isAvoided ? { ...first, value: first.value + 1n } : first;
  if (start.value > last.value) return true;
  return (policy?.excluded ?? []).some((range) => rangeContains(range, start) && rangeContains(range, last));
}
