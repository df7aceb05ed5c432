import type { Connection } from "./connection.ts";
import type { PeerTarget } from "./peer_settings.ts";

/** Whether the peer accepts a new connection signed with the password. */
export type AcceptsPassword = (peer: PeerTarget) => Promise<boolean>;

const lookMs = 250;
/** The router may change its password a moment later, so a new connection is tried after this time, and then regularly. */
const firstAskMs = 1_000;
const askEveryMs = 2_000;
/**
 * If the peer took the key meanwhile, a segment that was lost while the keys differed is sent again within this time.
 */
const graceMs = 1_000;

/** The input and the callbacks of {@link rotatePassword}. */
export interface Rotation {
  readonly connection: Connection;
  /** The peer, with the new password. */
  readonly target: PeerTarget;
  readonly acceptsPassword: AcceptsPassword;
  /** Sends a message that the peer must acknowledge. */
  keepalive(): void;
  /** The connection is established and still uses this key. */
  isCurrent(): boolean;
  /** Called once with a message while nothing is acknowledged. */
  waiting(message: string): void;
  acknowledged(): void;
  /** The connection can no longer be used. */
  givenUp(reason: string): void;
}

/**
 * Changes the TCP MD5 key of a running connection. Routers either do the same on their side, or start a new session. In
 * the first case our data is acknowledged. In the second a new connection is accepted while the old one gets no answer.
 * If neither happens, the hold timers end the session, as after any mismatch.
 */
export async function rotatePassword(rotation: Rotation): Promise<void> {
  const { connection, target } = rotation;
  try {
    connection.rekey(target.address, target.password);
  } catch (error) {
    return rotation.givenUp(`TCP connection closed: ${error}`);
  }
  rotation.keepalive();
  let nextAskMs = firstAskMs;
  for (let waitedMs = lookMs; ; waitedMs += lookMs) {
    await pause(lookMs);
    if (!rotation.isCurrent()) return;
    if (connection.unacknowledged() === 0) return rotation.acknowledged();
    if (waitedMs < nextAskMs) continue;
    if (nextAskMs === firstAskMs) rotation.waiting(waitingText);
    nextAskMs += askEveryMs;
    if (!(await rotation.acceptsPassword(target))) continue;
    await pause(graceMs);
    if (rotation.isCurrent() && connection.unacknowledged() > 0) return rotation.givenUp(givenUpText);
  }
}

const waitingText =
  "the router acknowledges nothing since the password was changed here: the router likely has a different one; the session ends after the hold time unless both match";
const givenUpText = "TCP connection closed: the router accepts the new password on new connections only";

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
