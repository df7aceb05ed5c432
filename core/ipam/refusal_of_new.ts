import { formatAddress, type IpAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { isOpenToSharers } from "./address_block.ts";
import type { Ledger } from "./ledger.ts";
import type { Reservations } from "./reservations.ts";
import type { Claimant } from "./types.ts";

/** Why the pool's policy forbids a new allocation of the address; a Service that already has it keeps it. */
export function refusalOfNew(
  address: IpAddress,
  { service }: Claimant,
  ledger: Ledger,
  reservations: Reservations,
): Reason | undefined {
  const place = ledger.placeOf(address);
  const record = place?.block.at(address.value);
  if (!place || record?.holdings.some((holding) => holding.service === service)) return undefined;
  const { block, pool } = place;
  const params = { address: formatAddress(address), pool: pool.pool.name };
  if (block.excludes(address.value)) return reason("address.excluded", params);
  if (!record) return undefined;
  const { reservedFor, cooling, holdings } = record;
  const isShared = holdings.length > 0 && isOpenToSharers(record);
  if (reservedFor && !reservedFor.includes(service) && !isShared) {
    const code = reservations.isOnlyExternal(address) ? "external.reserved" : "address.reserved";
    return reason(code, { ...params, service: reservedFor.join(", ") });
  }
  if (cooling && cooling.service !== service) {
    return reason("address.cooling", { ...params, seconds: pool.reuseAfterMs / 1000 });
  }
  return undefined;
}
