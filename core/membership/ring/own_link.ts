import { memberlistVerdictMs, reconnectMs, type SteadyMs } from "#core/time/mod.ts";
import type { Member } from "./members.ts";
import type { Timing } from "./timing.ts";
import type { Outbox } from "./wire.ts";

/**
 * The result of asking the default gateway, which tests this node's own link: the gateway "confirms" it, stays "silent", or
 * is "absent" because the node has none. Without a gateway, only the link's carrier counts.
 */
export type GatewayAnswer = "confirms" | "silent" | "absent";

/** How often a node asks its gateway while its isolation lasts. */
const isolatedAskEveryMs = 2_000;

/** A shorter isolation may be a lost answer of the gateway, and must not delay a failover. */
const longIsolationMs = 2_000;

/** Judges whether this node's own link works. If it does not, missing heartbeats are not the others' fault. */
export class OwnLink {
  /** Whether the network check finds packet loss on the card that carries the heartbeats. */
  isLossy = false;
  hasCarrier = true;
  /** Neither a monitored node nor the gateway answers. This lasts until one of them does, even if no monitored node is left. */
  isIsolated = false;
  /** The others get time to be heard again after the link has come back. Nobody is suspected before this time. */
  graceEndsAt: SteadyMs = -Infinity;
  #isolatedAt: SteadyMs = -Infinity;
  #gatewayAskedAt: SteadyMs = -Infinity;
  #gateway: { readonly answer?: GatewayAnswer; readonly at: SteadyMs } = { at: -Infinity };

  constructor(
    private readonly outbox: Outbox,
    private readonly timing: Timing,
  ) {}

  setCarrier(hasCarrier: boolean, now: SteadyMs): void {
    if (hasCarrier && !this.hasCarrier) this.graceEndsAt = now + reconnectMs;
    this.hasCarrier = hasCarrier;
  }

  /** Asks the gateway, unless it has confirmed the link lately or has been asked within `pauseMs`. */
  askGateway(now: SteadyMs, pauseMs: number = 2 * this.timing.intervalMs): void {
    const isFresh = this.#gatewayConfirms(now) && now - this.#gateway.at < this.timing.gatewayValidMs / 2;
    if (isFresh || now - this.#gatewayAskedAt < pauseMs) return;
    this.#gatewayAskedAt = now;
    this.outbox.put({ type: "ask-gateway" });
  }

  gatewayAnswered(answer: GatewayAnswer, now: SteadyMs): void {
    this.#gateway = { answer, at: now };
  }

  /** Returns the gateway's last answer, while it is fresh. */
  gatewayAnswer(now: SteadyMs): GatewayAnswer | undefined {
    return now - this.#gateway.at < this.timing.gatewayValidMs ? this.#gateway.answer : undefined;
  }

  /** Updates {@link isIsolated}, and asks the gateway while the link is in doubt or the node is isolated. */
  judgeIsolation(monitored: readonly Member[], isInDoubt: boolean, now: SteadyMs): void {
    const wasIsolated = this.isIsolated;
    const wasLongIsolated = wasIsolated && now - this.#isolatedAt >= longIsolationMs;
    if (isInDoubt && !wasLongIsolated) this.askGateway(now);
    else if (wasIsolated) this.askGateway(now, isolatedAskEveryMs);
    if (monitored.length === 0 && !wasIsolated) return;
    this.isIsolated =
      monitored.every(({ heardAt, loss }) => now - heardAt >= this.timing.silenceMs + loss.delayMs) &&
      !(this.hasCarrier && this.#gatewayConfirms(now));
    if (this.isIsolated && !wasIsolated) this.#isolatedAt = now;
    if (wasLongIsolated && !this.isIsolated) this.graceEndsAt = now + reconnectMs;
  }

  /** Whether the gateway, or memberlist's report of the same failure, shows that a member's silence is not this link's fault. */
  isConfirmed(silent: Member, monitored: readonly Member[], now: SteadyMs): boolean {
    // An earlier report is about a silence that has ended since, and may have been this node's own deafness.
    const isReported = silent.isGoneForMemberlist && now - silent.silentSince >= memberlistVerdictMs;
    return (isReported && !this.#wasFlooded(monitored, now)) || this.#gatewayConfirms(now);
  }

  #gatewayConfirms(now: SteadyMs): boolean {
    const answer = this.gatewayAnswer(now);
    return answer === "confirms" || answer === "absent";
  }

  /**
   * Whether most datagrams of several members were lost before they fell silent. The loss was then on this node's own link, so
   * memberlist's report shows only that this node receives nothing now. It would otherwise take the load back from the next node.
   */
  #wasFlooded(monitored: readonly Member[], now: SteadyMs): boolean {
    const lossy = monitored.filter(({ loss }) => loss.wasHeavySince(now - this.timing.floodDistrustMs));
    return lossy.length > 1 && lossy.length * 2 > monitored.length;
  }
}
