/*
 * The replay protection of the heartbeat ring. An HMAC shows that a speaker made a datagram, but not that the datagram is
 * fresh. Each datagram therefore has a sequence number, and names the runs of its sender and its receiver. A run is the
 * lifetime of one speaker process, and its random `boot` number identifies it.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { Member } from "./members.ts";
import { beatsToTrust, silentIntervals } from "./timing.ts";
import type { Boot, Datagram, RingMessage } from "./wire.ts";

/** How far behind the highest number duplicates are still recognised. RFC 4303 §3.4.3 requires at least 32. */
const windowSize = 32;

/**
 * Accepts each number once (RFC 4303 §3.4.3), also out of order. A number too far behind to check counts as a
 * duplicate.
 */
export class ReplayWindow {
  #highest = 0;
  /** Bit n: `#highest - n` was seen. */
  #seen = 0;

  get highest(): number {
    return this.#highest;
  }

  /** False for a duplicate and for a number too far behind. Numbers start at 1. */
  accept(number: number): boolean {
    const behind = this.#highest - number;
    if (behind >= windowSize) return false;
    if (behind >= 0) {
      if ((this.#seen & (1 << behind)) !== 0) return false;
      this.#seen |= 1 << behind;
      return true;
    }
    this.#seen = -behind >= windowSize ? 1 : (this.#seen << -behind) | 1;
    this.#highest = number;
    return true;
  }
}

/**
 * How far a datagram is trusted.
 *
 * - "nothing": it is a duplicate or a replay of an earlier run, or was sent after its sender had left.
 * - "misdirected": it is addressed to another run of this node. It is a replay, or the sender does not know this run yet.
 * - "unproven": it is addressed to this run, by a run that has not sent five heartbeats in a row yet.
 * - "proven": it is the fifth heartbeat in a row, or the first of a run that was trusted before or that sends over a flooded link.
 * - "known": it comes from the sender's trusted run.
 */
export type Trust = "nothing" | "misdirected" | "unproven" | "proven" | "known";

/** Decides how far an authenticated datagram is trusted, and updates when the member was last heard from. */
export function assess(member: Member, datagram: Datagram, ownBoot: Boot, now: SteadyMs): Trust {
  if (member.retiredBoots.includes(datagram.boot)) return "nothing";
  if (datagram.receiverBoot !== ownBoot) return "misdirected";
  return datagram.boot === member.status?.boot
    ? assessKnown(member, datagram, now)
    : assessNewRun(member, datagram, now);
}

function assessKnown(member: Member, { boot, sequence, message }: Datagram, now: SteadyMs): Trust {
  const gap = Math.max(0, sequence - member.window.highest - 1);
  if (!member.window.accept(sequence)) return "nothing";
  // If only these arrive, a firewall blocks the ring's port.
  if (message.kind !== "second-port") member.loss.received(gap, now);
  // After its goodbye a process only hands over addresses. Every other message is a late one.
  if (member.status?.state === "left") return message.kind === "data" ? "known" : "nothing";
  member.freshBoot = boot;
  if (isSignOfLife(message, member, now)) member.heardAt = now;
  // While the trusted run still sends, no other run of the node can be starting.
  member.newRun = undefined;
  return "known";
}

/**
 * Where datagrams pass in one direction only, both sides must lose each other, or they would elect different nodes. A probe
 * therefore does not count, because members also probe those that they consider dead. A member that memberlist has lost may
 * only be able to send, so only its acknowledgments count, unless a full link on either side explains why memberlist has lost it.
 */
function isSignOfLife(message: RingMessage, member: Member, now: SteadyMs): boolean {
  const { kind } = message;
  if (!member.isGoneForMemberlist) return kind !== "probe" && kind !== "second-port";
  return kind === "ack" || (kind === "beat" && (message.receivesLittle || member.loss.isHeavy(now)));
}

function assessNewRun(member: Member, { boot, sequence, message }: Datagram, now: SteadyMs): Trust {
  if (member.newRun?.boot !== boot)
    member.newRun = { boot, window: new ReplayWindow(), lastNumber: 0, inARow: 0, heardAt: now };
  const { newRun } = member;
  if (!newRun.window.accept(sequence)) return "nothing";
  newRun.heardAt = now;
  member.freshBoot = boot;
  if (message.kind !== "beat") return "unproven";
  // A full link loses single heartbeats. They interrupt the row only if a trusted run would have become suspect.
  const step = (message.number - newRun.lastNumber) >>> 0;
  newRun.inARow = step > 0 && step < silentIntervals ? newRun.inARow + 1 : 1;
  newRun.lastNumber = message.number;
  // While nine of ten datagrams are lost, no row would ever be complete, and this node would take the member's addresses.
  const isProven = newRun.inARow >= beatsToTrust || boot === member.provenBoot || member.loss.isHeavy(now);
  if (!isProven) return "unproven";
  member.heardAt = now;
  return "proven";
}
