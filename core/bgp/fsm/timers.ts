import type { SteadyMs } from "#core/time/mod.ts";

/** The timers of RFC 4271 §8 and RFC 9687. A running timer is a deadline in the session. */
export type TimerName =
  | "ConnectRetryTimer"
  | "HoldTimer"
  | "KeepaliveTimer"
  | "IdleHoldTimer"
  | "SendHoldTimer";

export type Timers = { readonly [Name in TimerName]?: SteadyMs };

/** RFC 4271 §10: jitter of 0.75 to 1 for ConnectRetryTimer and KeepaliveTimer, so that peers do not act in step. */
export function withJitter(timeMs: number, random: () => number): number {
  return timeMs * (0.75 + 0.25 * random());
}

export function nextTimer(timers: Timers): SteadyMs {
  let next = Infinity;
  for (const deadline of Object.values(timers)) next = Math.min(next, deadline ?? Infinity);
  return next;
}

/** Names of the expired timers, earliest first. */
export function expired(timers: Timers, now: SteadyMs): TimerName[] {
  return (Object.entries(timers) as [TimerName, number | undefined][])
    .filter((entry): entry is [TimerName, number] => entry[1] !== undefined && entry[1] <= now)
    .sort((a, b) => a[1] - b[1])
    .map(([name]) => name);
}
