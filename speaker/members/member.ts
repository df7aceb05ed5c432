import { decodeMetadata, type MemberView } from "#core/membership/memberlist/mod.ts";
import type { GossipMember } from "#core/speaker/mod.ts";

/** Every state that the speaker serves lists all members. */
const decoded = new WeakMap<Uint8Array, ReturnType<typeof decodeMetadata>>();

/** Converts a member for users and other threads; `wallOffsetMs` is the wall clock minus the monotonic one. */
export function gossipMember(view: MemberView, wallOffsetMs: number): GossipMember {
  const { name, addr, port, meta, vsn, incarnation, state, since, rttMs, accusers } = view;
  const described = decoded.getOrInsertComputed(meta, decodeMetadata);
  return {
    node: name,
    address: addr,
    port,
    state,
    since: Math.round(since + wallOffsetMs),
    incarnation,
    protocol: vsn.slice(0, 3),
    ...(described ? { capability: described.capability, fastPort: described.fastPort } : {}),
    rttMs,
    ...(accusers ? { accusers } : {}),
  };
}
