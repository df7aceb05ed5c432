import { formatAddress, parseAddress } from "#core/net/mod.ts";

/**
 * The canonical form, so that a node recognizes its own and other members' addresses; undefined if the text is no
 * address.
 */
export function canonicalAddress(text: string): string | undefined {
  const address = parseAddress(text);
  return address && formatAddress(address);
}
