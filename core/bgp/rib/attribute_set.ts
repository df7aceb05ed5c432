import { encodeRouteAttributes, type PathAttributes } from "../codec/mod.ts";
import { type ExportContext, exportAttributes, type Policy, policyKey, policyOf } from "./export_policy.ts";
import type { Route } from "./route.ts";

/** Octets left for prefixes in an UPDATE, or what the session lacks to send any. */
export type Room = number | "family" | "nextHop";

/** Attributes shared by many routes, so that one UPDATE carries hundreds of them. */
export class AttributeSet {
  /** Number of entries that want this set or were sent with it. */
  references = 0;
  /** Result of `roomOf()`; undefined until computed in this session. */
  room: Room | undefined;
  #attributes: PathAttributes | undefined;
  #bytes: Uint8Array | undefined;

  constructor(readonly policy: Policy) {}

  attributes(context: ExportContext): PathAttributes {
    this.#attributes ??= exportAttributes(this.policy, context);
    return this.#attributes;
  }

  bytes(context: ExportContext): Uint8Array {
    this.#bytes ??= encodeRouteAttributes(this.attributes(context), context);
    return this.#bytes;
  }

  /** A new session has a new context. */
  forgetContext(): void {
    this.#attributes = undefined;
    this.#bytes = undefined;
    this.room = undefined;
  }
}

/** One AttributeSet per distinct policy, as long as an entry refers to it; so policies compare by identity. */
export class AttributeSets {
  /** Placeholder for entries that must be sent again: it differs from every real set. */
  readonly outdated = new AttributeSet({
    key: "outdated",
    family: "ipv4",
    communities: [],
    largeCommunities: [],
  });
  readonly #sets = new Map<string, AttributeSet>();
  /** Consecutive routes usually share their communities, so the last result is cached. */
  #last: { route: Route; set: AttributeSet } | undefined;

  get size(): number {
    return this.#sets.size;
  }

  of(route: Route): AttributeSet {
    if (this.#last && isSamePolicy(this.#last.route, route)) return this.#last.set;
    const key = policyKey(route);
    const set = this.#sets.getOrInsertComputed(key, () => new AttributeSet(policyOf(route, key)));
    this.#last = { route, set };
    return set;
  }

  retain(set: AttributeSet): void {
    set.references++;
  }

  release(set: AttributeSet): void {
    set.references--;
    if (set.references > 0) return;
    this.#sets.delete(set.policy.key);
    if (this.#last?.set === set) this.#last = undefined;
  }

  forgetContext(): void {
    for (const set of this.#sets.values()) set.forgetContext();
  }
}

function isSamePolicy(a: Route, b: Route): boolean {
  return (
    (a.communities === b.communities || a.communities.length + b.communities.length === 0) &&
    a.localPref === b.localPref &&
    a.steering === b.steering &&
    a.prefix.address.family === b.prefix.address.family
  );
}
