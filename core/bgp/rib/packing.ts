import { concat } from "#core/bytes/mod.ts";
import type { Family, Prefix } from "#core/net/mod.ts";
import {
  type AddressFamily,
  assembleUpdate,
  describeMessage,
  describeUpdate,
  encodeMessage,
  encodeRouteAttributes,
  familyOf,
  type RouteRefreshMessage,
  reachLengthMin,
  sameFamily,
  type UpdateMessage,
  unicastOf,
  unreachLengthMin,
  updateLengthMin,
} from "../codec/mod.ts";
import { type AttributeSet, type ExportContext, isMultiprotocol, type Room } from "./export_policy.ts";

/** One UPDATE to send, or a ROUTE-REFRESH that marks a begin or an end. */
export interface EncodedUpdate {
  readonly type?: "UPDATE" | "ROUTE-REFRESH";
  readonly bytes: Uint8Array;
  /** Text for the log of messages. */
  readonly text: string;
}

/** The free space of an UPDATE, and how to build it. */
export interface Packing {
  /** Octets left for prefixes. */
  readonly free: number;
  readonly pack: (prefixes: readonly Prefix[]) => EncodedUpdate;
}

const nothing = { type: "UPDATE", nlri: [], withdrawn: [], attributes: {}, problems: [] } as const;

function encoded(message: UpdateMessage | RouteRefreshMessage): EncodedUpdate {
  return { type: message.type, bytes: encodeMessage(message), text: describeMessage(message) };
}

/** Prefixes of one attribute set (RFC 4271 §4.3, RFC 4760 §3, RFC 8950 §3). */
export function announcement(set: AttributeSet, context: ExportContext): Packing {
  const { family } = set.policy;
  const [attributes, bytes] = [set.attributes(context), set.bytes(context)];
  const nextHops = context.nextHops[family] ?? [];
  if (!isMultiprotocol(family, nextHops)) {
    return {
      free: context.messageLengthMax - updateLengthMin - bytes.length,
      pack: (nlri) => ({
        bytes: assembleUpdate([], bytes, nlri),
        text: describeUpdate({ ...nothing, nlri, attributes }),
      }),
    };
  }
  return {
    free: context.messageLengthMax - reachLengthMin(nextHops) - bytes.length,
    pack: (nlri) => {
      const MP_REACH_NLRI = { ...unicastOf(family), nextHops, nlri };
      return {
        bytes: assembleUpdate([], concat(encodeRouteAttributes({ MP_REACH_NLRI }, context), bytes), []),
        text: describeUpdate({ ...nothing, attributes: { ...attributes, MP_REACH_NLRI } }),
      };
    },
  };
}

/** The length of a message is limited (RFC 4271 §4), and there may be many communities. */
export function roomOf(set: AttributeSet, context: ExportContext): Room {
  const family = unicastOf(set.policy.family);
  if (!context.families.some((carried) => sameFamily(carried, family))) return "family";
  return context.nextHops[set.policy.family] ? announcement(set, context).free : "nextHop";
}

/** Withdraws in the way that the session announces the family (RFC 4271 §4.3, RFC 4760 §4). */
export function withdrawal(family: Family, { messageLengthMax, nextHops }: ExportContext): Packing {
  if (!isMultiprotocol(family, nextHops[family]))
    return {
      free: messageLengthMax - updateLengthMin,
      pack: (withdrawn) => encoded({ ...nothing, withdrawn }),
    };
  return {
    free: messageLengthMax - unreachLengthMin,
    pack: (withdrawn) => unreach(unicastOf(family), withdrawn),
  };
}

function unreach(family: AddressFamily, withdrawn: readonly Prefix[]): EncodedUpdate {
  return encoded({ ...nothing, attributes: { MP_UNREACH_NLRI: { ...family, withdrawn } } });
}

/** RFC 4724 §2: IPv4 unicast uses the empty UPDATE, also if its routes are in MP_REACH_NLRI. */
export function endOfRib(family: AddressFamily): EncodedUpdate {
  return familyOf(family) === "ipv4" ? encoded(nothing) : unreach(family, []);
}

/** RFC 7313 §3.2: BoRR and EoRR. */
export function refreshMark({ afi, safi }: AddressFamily, which: "begin" | "end"): EncodedUpdate {
  return encoded({ type: "ROUTE-REFRESH", afi, subtype: which === "begin" ? 1 : 2, safi });
}
