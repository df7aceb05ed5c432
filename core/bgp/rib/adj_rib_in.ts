import type { Family, Prefix } from "#core/net/mod.ts";
import { announcedPrefixes, type UpdateMessage, withdrawnPrefixes } from "../codec/mod.ts";
import { type PrefixKey, prefixKey } from "./route.ts";

/** Limits the memory if a router sends the full Internet table. */
const prefixesMax = 200_000;

/** Adj-RIB-In of one peer: only counts its prefixes. They are never installed, selected or passed on. */
export class AdjRibIn {
  readonly #prefixes: Readonly<Record<Family, Set<PrefixKey>>> = { ipv4: new Set(), ipv6: new Set() };

  /** Distinct prefixes that the peer announces; a lower bound once the limit is reached. */
  get count(): number {
    return this.#prefixes.ipv4.size + this.#prefixes.ipv6.size;
  }

  countOf(family: Family): number {
    return this.#prefixes[family].size;
  }

  get isFull(): boolean {
    return this.count >= prefixesMax;
  }

  receive(update: Pick<UpdateMessage, "nlri" | "withdrawn" | "attributes">): void {
    // RFC 4271 §4.3: a prefix that is both withdrawn and announced is announced.
    for (const prefix of withdrawnPrefixes(update)) this.#of(prefix).delete(prefixKey(prefix));
    for (const prefix of announcedPrefixes(update)) if (!this.isFull) this.#of(prefix).add(prefixKey(prefix));
  }

  clear(): void {
    this.#prefixes.ipv4.clear();
    this.#prefixes.ipv6.clear();
  }

  #of(prefix: Prefix): Set<PrefixKey> {
    return this.#prefixes[prefix.address.family];
  }
}
