/*
 * Lets a speaker rejoin the heartbeat ring after its virtual machine was reverted to a memory snapshot. Such a speaker
 * repeats its sequence numbers, or continues a run (a lifetime of its process) that has ended. The receiver cannot tell
 * these datagrams from replays, and must reject them. Only the sender can tell the difference.
 *
 * The receiver therefore answers with the highest number that it has seen. If the sender has not used that number yet, its
 * memory was rolled back, and it joins as a new run. A replay changes nothing: its answer names a number that the sender has
 * used, or is addressed to a run that no longer exists. The same holds for a replay of the answer.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { Member } from "./members.ts";
import type { RingContext } from "./ring.ts";
import { type Boot, type Datagram, type MessageOf, sequenceMax } from "./wire.ts";

/** Tells a member that its heartbeat or probe was rejected. */
export function reportRejection(
  { outbox, roster, self, timing }: RingContext,
  from: Member,
  { boot, message }: Datagram,
  now: SteadyMs,
): void {
  if (message.kind !== "beat" && message.kind !== "probe") return;
  if (self.state === "left" || now - from.rejectedAt < timing.intervalMs / 4) return;
  from.rejectedAt = now;
  outbox.send(
    from,
    { kind: "rejected", highest: highestSeen(from, boot), statuses: roster.reportsOf(from) },
    boot,
  );
}

/** A run that has ended has no valid sequence number left. */
function highestSeen({ retiredBoots, status, window, newRun }: Member, boot: Boot): number {
  if (retiredBoots.includes(boot)) return sequenceMax;
  if (boot !== status?.boot) return newRun?.window.highest ?? 0;
  return status.state === "left" ? sequenceMax : window.highest;
}

/** Begins a new run if a rejection that is addressed to this run proves a rollback. */
export function recoverFromRollback(
  { self, statuses, random }: RingContext,
  from: Member,
  rejection: MessageOf<"rejected">,
  now: SteadyMs,
): void {
  if (self.state === "left" || rejection.highest <= from.sequence) return;
  // The incarnation and the version of the facts were rolled back too.
  for (const report of rejection.statuses) statuses.learn(report, from, "change", now);
  self.beginRun(nextBoot(self.boot, random()));
  statuses.spreadOwnFacts(now);
}

/** The lower 32 bits stay, because the socket's filter matches them. A boot that was used before is rejected and replaced again. */
function nextBoot(boot: Boot, chance: number): Boot {
  const step = 1 + Math.floor(chance * 0xffff);
  return (boot + step * 2 ** 32) % 2 ** 48;
}
