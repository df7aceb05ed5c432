import * as v from "valibot";
import { type SpeakerState, speakerStateSchema, unknownReason } from "#core/cluster/shapes/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/**
 * Reads a speaker's answer to `GET /api/v1/state`. Ignores fields of newer speakers, and moves and history entries
 * whose reason this version does not know. Throws an Error with the first invalid field.
 */
export function parseSpeakerState(json: unknown): SpeakerState {
  const result = v.safeParse(speakerStateSchema, json);
  if (!result.success) {
    const [issue] = result.issues;
    throw new Error(
      `cannot read the speaker's state: ${v.getDotPath(issue) ?? "document"}: ${issue.message}`,
    );
  }
  const state = result.output;
  state.moves = state.moves.filter(hasKnownReason);
  state.history &&= state.history.filter(hasKnownReason);
  return state;
}

function hasKnownReason({ why }: { why: Reason }): boolean {
  return why !== unknownReason;
}
