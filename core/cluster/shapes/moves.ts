/** The schema in which a speaker reports that an address has moved from one node to another. */
import * as v from "valibot";
import type { Conflict } from "./address_record.ts";
import { about, durationMs, instant, reasonSchema, text } from "./fields.ts";

export const moveSchema = v.object({
  at: instant,
  address: text,
  from: v.optional(text),
  to: v.optional(text),
  why: reasonSchema,
  tookMs: v.optional(
    about("Until the first frame, from the old announcer's last heartbeat or from the decision", durationMs),
  ),
});
export type Move = v.InferOutput<typeof moveSchema>;

/** Another host that uses an address of the cluster. */
export type AddressConflict = Conflict;
