import type { SteadyMs } from "#core/time/mod.ts";
import type { ControlPacket, SessionState } from "./packet.ts";

/** Configuration of one session. */
export interface BfdParameters {
  readonly desiredMinTxIntervalMs: number;
  readonly requiredMinRxIntervalMs: number;
  /** 1 to 255. */
  readonly detectMult: number;
  /** Sends only after it received a packet (RFC 5880 §6.1). */
  readonly isPassive: boolean;
  /** Packets with a lower TTL are dropped: 255 for a single hop (RFC 5881 §5). */
  readonly minimumTtl: number;
  /** Minimum interval of Echo packets; if absent, none are sent. */
  readonly echoIntervalMs?: number;
  /** Minimum interval of the peer's Echo packets; 0: this node does not loop them back. */
  readonly requiredMinEchoRxIntervalMs: number;
}

/** The state variables of RFC 5880 §6.8.1 by their names. Intervals are in microseconds. */
export interface SessionVariables {
  readonly SessionState: SessionState;
  readonly RemoteSessionState: SessionState;
  readonly LocalDiscr: number;
  readonly RemoteDiscr: number;
  /** Diagnostic code of why the session last went down. */
  readonly LocalDiag: number;
  readonly DesiredMinTxInterval: number;
  readonly RequiredMinRxInterval: number;
  readonly RemoteMinRxInterval: number;
  readonly RemoteDemandMode: boolean;
  readonly DetectMult: number;
}

/**
 * State of a Poll Sequence (RFC 5880 §6.5).
 *
 * - `next`: the next packet is the first with the Poll bit;
 * - `active`: waiting for Final;
 * - `again`: another sequence follows, because something changed during this one;
 * - `pause`: a packet without the bit separates the two.
 */
export type PollSequence = "none" | "next" | "active" | "again" | "pause";

/** State of the Echo function (RFC 5880 §6.8.8, §6.8.9); times are of the caller's clock. */
export interface EchoState {
  /** True if the driver can send Echo packets. */
  readonly hasPath: boolean;
  /** Sequence number of the last one sent. It wraps around after 32 bits. */
  readonly sequence: number;
  /** True after one came back: the peer does loop them back, so missing ones are a failure. */
  readonly isProven: boolean;
  /** When to send the next one; absent while none may be sent. */
  readonly sendAt?: SteadyMs;
  /** Deadline for the next one to come back; absent while missing ones do not count. */
  readonly detectAt?: SteadyMs;
}

/** One BFD session, an immutable value. Times are milliseconds of the caller's clock. */
export interface BfdSession {
  readonly parameters: BfdParameters;
  readonly bfd: SessionVariables;
  /** When the current state began. */
  readonly since: SteadyMs;
  /** The peer's last packet that had news. Absent until its first, and after silence for the Detection Time. */
  readonly remote?: ControlPacket;
  readonly poll: PollSequence;
  /** The intervals in use. A change that could end the session waits until the peer has confirmed it (§6.8.3). */
  readonly inUse: { readonly DesiredMinTxInterval: number; readonly RequiredMinRxInterval: number };
  readonly echo: EchoState;
  /** When the last accepted packet arrived. */
  readonly receivedAt?: SteadyMs;
  /** Missing control packets and Echo packets do not end the session before this time. */
  readonly postponedUntil?: SteadyMs;
  readonly sentAt?: SteadyMs;
  readonly lastSent?: ControlPacket;
  /** When the next periodic packet is due, and the interval used for it, in microseconds. */
  readonly transmitAt?: SteadyMs;
  readonly transmitInterval?: number;
}

export type SessionEvent =
  /** A packet that passed the rules of reception. */
  | { readonly type: "packet"; readonly packet: ControlPacket }
  /** An Echo packet of this session came back. */
  | { readonly type: "echo"; readonly sequence: number }
  /** The peer's silence does not end the session before this time. */
  | { readonly type: "postpone"; readonly until: SteadyMs }
  /** Whether Echo packets can be sent. */
  | { readonly type: "echoPath"; readonly isOpen: boolean }
  /** The administrator changed something; the session stays up (§6.8.3, §6.8.12). */
  | { readonly type: "parameters"; readonly parameters: BfdParameters }
  /** §6.8.16 */
  | { readonly type: "disable" }
  | { readonly type: "enable" };

/** Actions for the driver, in order. */
export type SessionAction =
  | { readonly type: "send"; readonly packet: ControlPacket }
  | { readonly type: "sendEcho"; readonly sequence: number }
  | { readonly type: "state"; readonly from: SessionState; readonly to: SessionState };

/** Time and randomness are arguments. */
export interface BfdContext {
  /** Milliseconds of a clock that never goes back. */
  readonly now: SteadyMs;
  /** Uniform, 0 included, 1 excluded. */
  readonly random: () => number;
  /** Periodic packets are due at multiples of this where the jitter allows, so that many sessions share a wake-up. */
  readonly tickMs?: number;
}

export type BfdStep = readonly [BfdSession, readonly SessionAction[]];
