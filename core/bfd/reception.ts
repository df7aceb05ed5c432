import { bfdVersion, type ControlPacket, controlPacketBytes, decodeControlPacket } from "./packet.ts";

/** The payload of a UDP datagram with fields of its IP header. */
export interface BfdArrival {
  readonly payload: Uint8Array;
  readonly ttl: number;
  /** Minimum TTL of the port: 255 for a single hop (RFC 5881 §5), 1 for several. */
  readonly portMinimumTtl: number;
}

/** How a packet finds its session (RFC 5880 §6.3). */
export interface SessionIndex<Session> {
  byDiscriminator(localDiscr: number): Session | undefined;
  /** The session by sender address, for first packets, whose Your Discriminator is zero. */
  bySender(): Session | undefined;
}

export type Received<Session> =
  | { readonly packet: ControlPacket; readonly session: Session }
  /** `session` is set if the packet was matched to one. */
  | { readonly discarded: DiscardReason; readonly session?: Session; readonly packet?: ControlPacket };

/** Returns the packet and its session, or the reason to drop it silently. */
export function receiveControlPacket<Session extends { readonly minimumTtl: number }>(
  { payload, ttl, portMinimumTtl }: BfdArrival,
  index: SessionIndex<Session>,
): Received<Session> {
  const packet = decodeControlPacket(payload);
  if (!packet) return { discarded: "too short" };
  const { yourDiscriminator } = packet;
  const session = yourDiscriminator === 0 ? index.bySender() : index.byDiscriminator(yourDiscriminator);
  const reception = { packet, payload, ttl, portMinimumTtl, session };
  const rule = receptionTable.find(({ discards }) => discards(reception));
  if (rule) return { discarded: rule.reason, packet, session };
  // A packet that passes all rules has a session.
  return session ? { packet, session } : { discarded: "no session with the sender", packet };
}

/** A Control packet with fields of its IP header and its session. */
interface SelectedPacket extends BfdArrival {
  readonly packet: ControlPacket;
  /** RFC 5880 §6.3: by Your Discriminator if it is not zero, else by sender address. */
  readonly session: { readonly minimumTtl: number } | undefined;
}

export type DiscardReason = (typeof receptionTable)[number]["reason"] | "too short";

interface ReceptionRule {
  readonly reason: string;
  readonly discards: (reception: SelectedPacket) => boolean;
}

/**
 * The rules of reception, in order: the first one that a packet breaks is the reason to drop it. §6.8.6 of RFC 5880,
 * preceded by the hop limits of RFC 5881 §5, and followed by RFC 5883 §5 once the session is known. Authentication is
 * off (bfd.AuthType is 0).
 */
export const receptionTable = [
  {
    reason: "sent from too far away",
    discards: ({ ttl, portMinimumTtl }) => ttl < portMinimumTtl,
  },
  {
    reason: "version is not 1",
    discards: ({ packet }) => packet.version !== bfdVersion,
  },
  {
    reason: "length below the minimum",
    discards: ({ packet }) =>
      packet.length < (packet.authenticationPresent ? controlPacketBytes + 2 : controlPacketBytes),
  },
  {
    reason: "length above what arrived",
    discards: ({ packet, payload }) => packet.length > payload.length,
  },
  {
    reason: "Detect Mult is zero",
    discards: ({ packet }) => packet.detectMult === 0,
  },
  {
    reason: "Multipoint bit is set",
    discards: ({ packet }) => packet.multipoint,
  },
  {
    reason: "My Discriminator is zero",
    discards: ({ packet }) => packet.myDiscriminator === 0,
  },
  {
    reason: "Your Discriminator is of no session",
    discards: ({ packet, session }) => packet.yourDiscriminator !== 0 && session === undefined,
  },
  {
    reason: "Your Discriminator is zero in state Init or Up",
    discards: ({ packet }) =>
      packet.yourDiscriminator === 0 && packet.state !== "Down" && packet.state !== "AdminDown",
  },
  {
    reason: "no session with the sender",
    discards: ({ session }) => session === undefined,
  },
  {
    reason: "authenticated, and authentication is not in use",
    discards: ({ packet }) => packet.authenticationPresent,
  },
  {
    reason: "below the minimum TTL of the session",
    discards: ({ ttl, session }) => session !== undefined && ttl < session.minimumTtl,
  },
] as const satisfies readonly ReceptionRule[];
