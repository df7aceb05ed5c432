/**
 * Addresses and prefixes as canonical text. Text takes less memory than {@link IpAddress}, and works as a key of a map. Only the
 * functions of this folder create these types, so code that has such a value can rely on it being valid.
 */
import { type AddressText, formatAddress, type IpAddress, parseAddress } from "./address.ts";
import { formatPrefix, type Prefix, type PrefixText, parsePrefix } from "./prefix.ts";

/** The canonical form of the text, or undefined if {@link parseAddress} refuses it. */
export function canonicalAddress(text: string): AddressText | undefined {
  const address = parseAddress(text);
  if (!address) return undefined;
  const canonical = formatAddress(address);
  // The given string is returned if possible, because the caller's object may keep it alive anyway.
  return canonical === text ? (text as AddressText) : canonical;
}

export function canonicalPrefix(text: string): PrefixText | undefined {
  const prefix = parsePrefix(text);
  return prefix && formatPrefix(prefix);
}

export function addressOfText(text: AddressText): IpAddress {
  const address = parseAddress(text);
  if (!address) throw new Error(`"${text}" has the type AddressText, but is not an address`);
  return address;
}

export function prefixOfText(text: PrefixText): Prefix {
  const prefix = parsePrefix(text);
  if (!prefix) throw new Error(`"${text}" has the type PrefixText, but is not a prefix`);
  return prefix;
}
