import type { BgpSessionRow, Instant } from "#core/cluster/mod.ts";
import type { Tone } from "./mark.tsx";

/** The state names of RFC 4271 are the same in both languages; the shape distinguishes up, connecting and down. */
export function sessionTone(state: BgpSessionRow["state"]): Tone {
  if (state === "Established") return "good";
  return state === "OpenSent" || state === "OpenConfirm" ? "warning" : "critical";
}

/** When the session came up, or when it was lost: a failed attempt to connect does not reset the time. */
export function stateSince({ downSince, since }: BgpSessionRow): Instant {
  return downSince ?? since;
}
