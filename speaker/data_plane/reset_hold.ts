/*
 * Holds TCP resets back from a change in the heartbeat ring until the main thread has ended its hold-down
 * (core/speaker/members/hold_down.ts).
 *
 * The main thread gives the kernel a time until which resets are dropped. That fails if the thread or its `nft` is late: the time
 * is set too late, or it runs out while the rules still take a node for dead that is back. This thread sees each change first, so
 * it holds the resets itself, and the main thread has to release them. For example:
 *
 *      0.6 s  The ring declares node1 dead. This thread holds the resets.
 *      2.0 s  The main thread becomes busy.
 *      3.0 s  node1 is back.
 *      4.5 s  This node publishes that it is late, so the other nodes hold their resets too. Their searches lead through it.
 *     10.0 s  The main thread wakes, and asks for the release after one change. This thread has counted two, and refuses.
 */
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { mainThreadLateAfterMs, resetHoldMaxMs, type SteadyMs } from "#core/time/mod.ts";
import type { WorkerFeature } from "./features.ts";

interface Dependencies {
  /** Tells the nftables rules to hold or to release the resets. */
  signal(what: "hold" | "release", now: SteadyMs): void;
  setLate(isLate: boolean, now: SteadyMs): void;
  report(event: DataPlaneEvent): void;
}

export class ResetHold implements WorkerFeature {
  /** A speaker that delays resets begins with a hold-down. In any other, this feature stays idle. */
  #isUsed = false;
  #changes = 0;
  #isLate = false;
  #lateAt: SteadyMs = Infinity;
  /** When the kernel ends the hold by itself, or Infinity if there is none. */
  #expiresAt: SteadyMs = Infinity;

  constructor(private readonly dependencies: Dependencies) {}

  observe({ type }: DataPlaneEvent, now: SteadyMs): void {
    if (!this.#isUsed || (type !== "member" && type !== "isolated")) return;
    this.#changes++;
    if (!this.#isHeld) this.#lateAt = now + mainThreadLateAfterMs;
    this.#hold(now);
    this.#report();
  }

  /** Begins or renews the hold for the main thread, which thereby shows that it keeps up. */
  renew(now: SteadyMs): void {
    this.#isUsed = true;
    this.#lateAt = now + mainThreadLateAfterMs;
    this.#setLate(false, now);
    this.#hold(now);
    this.#report();
  }

  /** Ends the hold, unless the main thread has decided that without knowing of every change, or of its own lateness. */
  release(knownChanges: number, now: SteadyMs): void {
    if (knownChanges === this.#changes && !this.#isLate) this.#end(now);
    else this.#report();
  }

  #end(now: SteadyMs): void {
    if (this.#isHeld) this.dependencies.signal("release", now);
    this.#lateAt = Infinity;
    this.#expiresAt = Infinity;
    this.#setLate(false, now);
    this.#report();
  }

  nextDeadline(): SteadyMs {
    return this.#isLate ? this.#expiresAt : this.#lateAt;
  }

  tick(now: SteadyMs): void {
    if (this.#isLate) {
      this.#end(now);
      return;
    }
    this.#setLate(true, now);
    this.#report();
  }

  get #isHeld(): boolean {
    return this.#expiresAt < Infinity;
  }

  #hold(now: SteadyMs): void {
    this.#expiresAt = now + resetHoldMaxMs;
    this.dependencies.signal("hold", now);
  }

  #setLate(isLate: boolean, now: SteadyMs): void {
    if (isLate !== this.#isLate) this.dependencies.setLate(isLate, now);
    this.#isLate = isLate;
  }

  #report(): void {
    const hold = { changes: this.#changes, isHeld: this.#isHeld, isLate: this.#isLate };
    this.dependencies.report({ type: "reset-hold", ...hold });
  }
}
