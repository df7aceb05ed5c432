import { type CheckTarget, isIpv6 } from "./target.ts";

/** The limit of attempts by ARP or NDP in one interval, because every host on the link receives their requests. */
const broadcastsMax = 4;
/** The refreshes of this many IPv4 addresses take one frame a second from the budget, so the node makes one attempt fewer. */
const addressesPerAttempt = 60;
/** Refreshes leave room in the budget for this many attempts, however many addresses there are. */
const arpAttemptsMin = 2;

/**
 * Counts the attempts of the delivery check (check_table.ts) on the link within one interval.
 *
 * A node with many IPv4 addresses makes fewer attempts by ARP, because their frames share a budget with the refreshes
 * (core/l2/arp_budget.ts). An attempt whose answer has no room is repeated with more frames, which crowd out further answers.
 * More attempts would therefore give fewer results.
 */
export class BroadcastQuota {
  #left = broadcastsMax;
  #leftForArp = broadcastsMax;

  /** Begins an interval. */
  renew(targets: Iterable<CheckTarget>): void {
    let addresses = 0;
    for (const target of targets) if (target.path === "link" && !isIpv6(target)) addresses++;
    this.#left = broadcastsMax;
    this.#leftForArp = Math.max(arpAttemptsMin, broadcastsMax - Math.floor(addresses / addressesPerAttempt));
  }

  allows(target: CheckTarget): boolean {
    return this.#left > 0 && (isIpv6(target) || this.#leftForArp > 0);
  }

  /** Counts an attempt, and returns true, if it is allowed. */
  take(target: CheckTarget): boolean {
    if (!this.allows(target)) return false;
    this.#left--;
    if (!isIpv6(target)) this.#leftForArp--;
    return true;
  }
}
