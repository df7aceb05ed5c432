import { formatAddress, type IpAddress } from "#core/net/mod.ts";
import type { Ledger } from "./ledger.ts";
import type { NetworkAddresses } from "./types.ts";

/**
 * Returns the addresses of the pools that are occupied by the network, by their text. A Service gets one only if it asks for it.
 *
 * A range that consists only of hosts' addresses, such as a /32 with a node's address or with a floating IP, names them on
 * purpose. They do not count as occupied.
 */
export function occupiedAddresses(
  { gateways, hosts }: NetworkAddresses,
  ledger: Ledger,
): Map<string, IpAddress> {
  const inPools = (addresses: readonly IpAddress[]): [string, IpAddress][] =>
    addresses
      .filter((address) => ledger.blockOf(address)?.excludes(address.value) === false)
      .map((address) => [formatAddress(address), address]);
  const occupied = new Map(inPools(gateways));
  for (const [block, inside] of Map.groupBy(new Map(inPools(hosts)), ([, each]) => ledger.blockOf(each)))
    if (block?.size !== BigInt(inside.length))
      for (const [text, address] of inside) occupied.set(text, address);
  return occupied;
}
