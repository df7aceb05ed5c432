/* Connects the state machine of one BFD session (core/bfd) to its sending socket, and keeps its counters. */
import { type TimeSource, wallTimeOf } from "#clock/mod.ts";
import {
  type BfdContext,
  type BfdParameters,
  type BfdSession,
  type BfdStep,
  type ControlPacket,
  type DiscardReason,
  detectionTime,
  diagnosticName,
  echoInterval,
  encodeControlPacket,
  isEchoActive,
  newSession,
  nextDeadline,
  remoteDetectionTime,
  type SessionAction,
  type SessionEvent,
  singleHopTtl,
  tick,
  toMs,
  transition,
  transmitInterval,
} from "#core/bfd/mod.ts";
import { addressToBytes, type IpAddress, isLinkLocal, parseAddress } from "#core/net/mod.ts";
import type { BfdCounters, BfdSessionSettings, BfdSessionStatus } from "#core/speaker/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { isForwarding } from "#io/mod.ts";
import type { Arrival } from "./full_link.ts";
import type { Sender } from "./sockets.ts";

/**
 * Periodic packets leave at multiples of this, so that sessions share wake-ups. At an interval of 50 ms, three lie within the
 * jitter.
 */
export const tickMs = 4;

const contextAt = (now: SteadyMs): BfdContext => ({ now, random: Math.random, tickMs });

/** What a session needs from its driver. */
export interface BfdSessionDriver {
  /**
   * Called after a change. It is urgent if the session's state has changed, which the main thread must learn at once, and
   * not if only a counter or an interval has.
   */
  readonly changed: (session: DrivenSession, isUrgent: boolean) => void;
  readonly sendEcho: (session: DrivenSession, sequence: number) => boolean;
}

/** One running BFD session. */
export class DrivenSession {
  readonly counters: BfdCounters = {
    controlIn: 0,
    controlOut: 0,
    echoIn: 0,
    echoOut: 0,
    up: 0,
    down: 0,
    discarded: 0,
  };
  /** The local address of the session, or undefined if any address of this node will do. */
  readonly localBytes: Uint8Array | undefined;
  /** Identifies this session's Echo packets. */
  readonly echoSecret = crypto.getRandomValues(new Uint32Array(1))[0] ?? 0;
  lastDown: { at: SteadyMs; why: string } | undefined;
  lastDiscard: { at: SteadyMs; why: DiscardReason } | undefined;
  lastPacket: Arrival | undefined;
  #session: BfdSession;
  #deadline: SteadyMs = Infinity;

  constructor(
    public settings: BfdSessionSettings,
    parameters: BfdParameters,
    readonly localDiscr: number,
    private readonly sender: Sender,
    private readonly driver: BfdSessionDriver,
    now: SteadyMs,
  ) {
    const local = parseAddress(settings.localAddress ?? "");
    this.localBytes = local && addressToBytes(local);
    const [session, actions] = newSession(parameters, localDiscr, contextAt(now));
    this.#session = session;
    this.#carryOut([session, actions], now);
  }

  get session(): BfdSession {
    return this.#session;
  }

  get minimumTtl(): number {
    return this.#session.parameters.minimumTtl;
  }

  status(clock: TimeSource): BfdSessionStatus {
    const { settings, session, counters, lastDown, lastDiscard } = this;
    const toWall = (at: SteadyMs): WallMs => wallTimeOf(clock, at);
    const { bfd, since, remote, transmitAt } = session;
    const detectionUs = detectionTime(session);
    const echoUs = isEchoActive(session) ? echoInterval(session) : undefined;
    return {
      key: settings.key,
      state: bfd.SessionState,
      remoteState: bfd.RemoteSessionState,
      since: toWall(since),
      localDiscr: bfd.LocalDiscr,
      remoteDiscr: bfd.RemoteDiscr,
      ...(bfd.LocalDiag !== 0 && { diagnostic: diagnosticName(bfd.LocalDiag) }),
      ...(remote && remote.diag !== 0 && { remoteDiagnostic: diagnosticName(remote.diag) }),
      ...(transmitAt !== undefined && { transmitIntervalMs: toMs(transmitInterval(session)) }),
      ...(detectionUs !== undefined && { detectionTimeMs: toMs(detectionUs) }),
      ...(echoUs !== undefined && { echoIntervalMs: toMs(echoUs) }),
      ...(lastDown && { lastDown: { ...lastDown, at: toWall(lastDown.at) } }),
      ...(lastDiscard && { lastDiscard: { ...lastDiscard, at: toWall(lastDiscard.at) } }),
      problem: this.sender.problem,
      counters: { ...counters },
    };
  }

  nextDeadline(): SteadyMs {
    return this.#deadline;
  }

  tick(now: SteadyMs): void {
    this.#carryOut(tick(this.#session, contextAt(now)), now);
  }

  receive(packet: ControlPacket, now: SteadyMs): void {
    this.counters.controlIn++;
    this.apply({ type: "packet", packet }, now);
  }

  discarded(why: DiscardReason, now: SteadyMs): void {
    this.counters.discarded++;
    this.lastDiscard = { at: now, why };
    this.driver.changed(this, false);
  }

  apply(event: SessionEvent, now: SteadyMs): void {
    this.#carryOut(transition(this.#session, event, contextAt(now)), now);
  }

  /** Sends AdminDown, so that the peer does not see a failure. Returns until when to repeat it (RFC 5880 §6.8.16). */
  leave(now: SteadyMs): number {
    this.apply({ type: "disable" }, now);
    return now + toMs(remoteDetectionTime(this.#session));
  }

  close(): void {
    this.sender.close();
  }

  #carryOut([session, actions]: BfdStep, now: SteadyMs): void {
    const before = this.#session;
    this.#session = session;
    this.#deadline = nextDeadline(session);
    for (const action of actions) this.#perform(action, now);
    const isUrgent = before.bfd.SessionState !== session.bfd.SessionState;
    if (isUrgent || before !== session) this.driver.changed(this, isUrgent);
  }

  #perform(action: SessionAction, now: SteadyMs): void {
    if (action.type === "send") {
      if (this.sender.send(encodeControlPacket(action.packet), now)) this.counters.controlOut++;
    } else if (action.type === "sendEcho") {
      if (this.driver.sendEcho(this, action.sequence)) this.counters.echoOut++;
    } else if (action.to === "Up") this.counters.up++;
    else if (action.from === "Up") {
      this.counters.down++;
      this.lastDown = { at: now, why: diagnosticName(this.#session.bfd.LocalDiag) };
    }
  }
}

/** Converts the settings to the session's parameters. */
export function sessionParameters(settings: BfdSessionSettings, address: IpAddress): BfdParameters {
  // As in MetalLB, echoMode only makes this node send. The peer's Echo packets are returned in any case.
  const isReturned =
    allowsEcho(settings, address) && isForwarding(address.family, settings.interface ?? "all");
  return {
    desiredMinTxIntervalMs: settings.transmitIntervalMs,
    requiredMinRxIntervalMs: settings.receiveIntervalMs,
    detectMult: settings.detectMultiplier,
    isPassive: settings.passiveMode,
    minimumTtl: settings.isMultihop ? settings.minimumTtl : singleHopTtl,
    ...(sendsEcho(settings, address) && { echoIntervalMs: settings.echoIntervalMs }),
    requiredMinEchoRxIntervalMs: isReturned ? settings.echoIntervalMs : 0,
  };
}

/** Returns whether this node sends Echo packets in the session. */
export function sendsEcho(settings: BfdSessionSettings, address: IpAddress): boolean {
  return settings.echoMode && allowsEcho(settings, address);
}

/**
 * Echo works neither over several hops (RFC 5883 §3) nor with link-local addresses, which are not forwarded (RFC 4291
 * §2.5.6).
 */
function allowsEcho({ isMultihop }: BfdSessionSettings, address: IpAddress): boolean {
  return !isMultihop && !isLinkLocal(address);
}
