import type { Family, IpAddress } from "#core/net/mod.ts";
import { toTwoOctets } from "../codec/as_path.ts";
import {
  type AddressFamily,
  type CodecContext,
  encodeRouteAttributes,
  formatCommunity,
  type LargeCommunity,
  type PathAttributes,
} from "../codec/mod.ts";
import type { Route, Steering } from "./route.ts";

/** Session properties that the attributes depend on. */
export interface ExportContext extends CodecContext {
  readonly localAS: number;
  /**
   * Our next hops (next hop self). For IPv6 routes: the global address, followed by the
   * link-local one if the peer is on our link (RFC 2545 §3). For IPv4 routes: IPv6 addresses if both sides agreed on
   * RFC 8950. Routes of a family without a next hop are not announced.
   */
  readonly nextHops: NextHops;
  readonly families: readonly AddressFamily[];
  /** Octets of the longest message. */
  readonly messageLengthMax: number;
  /** The routes will soon be withdrawn (RFC 8326). */
  readonly gracefulShutdown?: boolean;
}

export type NextHops = Readonly<Partial<Record<Family, readonly IpAddress[]>>>;

/** RFC 4271 defines no default; routers use this one. */
const defaultLocalPref = 100;

/** RFC 8326 §5 */
const GRACEFUL_SHUTDOWN = 0xffff0000;

/** What the routes of one attribute set share: everything configured except the prefix. */
export interface Policy {
  /** Equal for equal policies. */
  readonly key: string;
  /** Family of the prefixes: an UPDATE never mixes families. */
  readonly family: Family;
  readonly localPref?: number;
  readonly steering?: Steering;
  /** Ascending, without repetition. */
  readonly communities: readonly number[];
  readonly largeCommunities: readonly LargeCommunity[];
}

function policyKey({ prefix, localPref, steering, communities }: Route): string {
  const { family } = prefix.address;
  if (communities.length === 0 && localPref === undefined && !steering) return family;
  const steered = [steering?.asPathPrepend, steering?.med, steering?.weight, steering?.isFallback].join();
  const names = [...new Set(communities.map(formatCommunity))].sort();
  return [family, localPref ?? "", steered, ...names].join(" ");
}

export function policyOf(route: Route, key: string): Policy {
  const { localPref, steering, communities, prefix } = route;
  const standard = new Set<number>();
  const large = new Map<string, LargeCommunity>();
  for (const community of communities) {
    if (community.kind === "standard") standard.add(community.value);
    else large.set(formatCommunity(community), community);
  }
  return {
    key,
    family: prefix.address.family,
    ...(localPref !== undefined && { localPref }),
    steering,
    communities: [...standard].sort((a, b) => a - b),
    largeCommunities: [...large.values()].sort(compareLarge),
  };
}

function compareLarge(a: LargeCommunity, b: LargeCommunity): number {
  return (
    a.globalAdministrator - b.globalAdministrator ||
    a.localData1 - b.localData1 ||
    a.localData2 - b.localData2
  );
}

/** RFC 4760 for IPv6; RFC 8950 for IPv4 with a next hop of IPv6; otherwise as in RFC 4271. */
export function isMultiprotocol(family: Family, nextHops: readonly IpAddress[] | undefined): boolean {
  return family === "ipv6" || nextHops?.[0]?.family === "ipv6";
}

/**
 * The path attributes for a peer (RFC 4271 §5.1): our AS and next hop self, LOCAL_PREF inside the AS only. For routes
 * in MP_REACH_NLRI, that attribute is added later and has the next hop.
 */
function exportAttributes(policy: Policy, context: ExportContext): PathAttributes {
  const { isExternal, localAS, gracefulShutdown = false } = context;
  const communities = gracefulShutdown
    ? [...new Set([...policy.communities, GRACEFUL_SHUTDOWN])].sort((a, b) => a - b)
    : policy.communities;
  // RFC 8326 §4.2: in our own AS this alone makes routers prefer other paths.
  const localPref = gracefulShutdown ? 0 : (policy.localPref ?? defaultLocalPref);
  const hops = context.nextHops[policy.family];
  const NEXT_HOP = isMultiprotocol(policy.family, hops) ? undefined : hops?.[0];
  const { asPathPrepend = 0, med, weight, isFallback } = policy.steering ?? {};
  return {
    ORIGIN: isFallback ? "INCOMPLETE" : "IGP",
    AS_PATH: isExternal ? [{ type: "AS_SEQUENCE", asns: Array(1 + asPathPrepend).fill(localAS) }] : [],
    ...(NEXT_HOP && { NEXT_HOP }),
    ...(med !== undefined && { MULTI_EXIT_DISC: med }),
    ...(weight !== undefined && { EXTENDED_COMMUNITIES: [linkBandwidth(localAS, weight)] }),
    ...(!isExternal && { LOCAL_PREF: localPref }),
    ...(communities.length > 0 && { COMMUNITIES: communities }),
    ...(policy.largeCommunities.length > 0 && { LARGE_COMMUNITY: policy.largeCommunities }),
  };
}

/**
 * draft-ietf-idr-link-bandwidth: type, subtype 4, an AS of two octets, and bytes per second as a float. The type is the
 * transitive one, which FRR sends too.
 */
function linkBandwidth(localAS: number, megabitsPerSecond: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(8));
  view.setUint16(0, 0x0004);
  view.setUint16(2, toTwoOctets(localAS));
  view.setFloat32(4, megabitsPerSecond * 125_000);
  return new Uint8Array(view.buffer);
}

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
