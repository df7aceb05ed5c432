import { encodeMessage } from "../codec/mod.ts";

/**
 * The liveness probe ends a stuck speaker within 45 s, and with graceful restart its routes then last until the next speaker
 * runs. A shorter limit would withdraw them first.
 */
const limitMs = 60_000;

/** The state machine sends a KEEPALIVE after a third of the hold time at most, so this share is reached only if it is late. */
const holdTimeShare = 0.4;

/** The KEEPALIVEs that another thread sends for a session while the thread of its state machine is busy. */
export interface BackupKeepalives {
  readonly message: Uint8Array;
  /** The message is sent when nothing has been written for this long. */
  readonly intervalMs: number;
  /** The messages end this long after the state machine's last write, because nobody keeps the routes up to date. */
  readonly limitMs: number;
}

/** The hold time is the negotiated one, and must not be zero. */
export function backupKeepalives(holdTimeMs: number): BackupKeepalives {
  return { message: encodeMessage({ type: "KEEPALIVE" }), intervalMs: holdTimeShare * holdTimeMs, limitMs };
}
