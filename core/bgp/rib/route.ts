import type { Prefix } from "#core/net/mod.ts";
import type { Community } from "../codec/mod.ts";

/** Attributes that make routers prefer a path, or share traffic unequally. */
export interface Steering {
  /** How many more times external peers get our AS. */
  readonly asPathPrepend?: number;
  readonly med?: number;
  /** Sent as link bandwidth, in Mbit/s. */
  readonly weight?: number;
  /**
   * Routers should use the route only if they have no other. It is sent with the ORIGIN INCOMPLETE, which loses against
   * IGP without a policy on the router, both inside an AS and between different ones (RFC 4271 §9.1.2.2 b).
   */
  readonly isFallback?: true;
}

/** A route that this speaker originates, as it is announced to a peer. */
export interface Route {
  readonly prefix: Prefix;
  /** Sent to internal peers only (RFC 4271 §5.1.5); default 100. */
  readonly localPref?: number;
  readonly steering?: Steering;
  /** A set: order and duplicates do not matter. */
  readonly communities: readonly Community[];
}

/** Equal for equal prefixes, and cheap: a number for IPv4, a bigint for IPv6. */
export type PrefixKey = number | bigint;

export function prefixKey({ address, length }: Prefix): PrefixKey {
  if (address.family === "ipv6") return (address.value << 8n) | BigInt(length);
  // Most routes are /32s, and 32-bit integers are the fastest keys of a Map.
  const word = Number(address.value) | 0;
  return length === 32 ? word : word + (length + 1) * 2 ** 32;
}
