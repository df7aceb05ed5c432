import type { Reason } from "#core/reason/mod.ts";
import type { Conflict } from "./address_record.ts";
import type { Instant } from "./instant.ts";

export interface Move {
  at: Instant;
  address: string;
  from?: string;
  to?: string;
  why: Reason;
  /** Time to the first gratuitous frame, from the old announcer's last heartbeat or otherwise from the decision. */
  tookMs?: number;
}

/** Another host that uses an address of the cluster. */
export type AddressConflict = Conflict;
