import type { SpeakerAction, SpeakerEvent } from "#core/speaker/mod.ts";
import { type FeatureScope, mayAnswerTcp } from "#io/mod.ts";

/** This is less than the time after which Linux repeats a SYN, so that one probe is one packet. */
const timeoutMs = 900;

/**
 * Returns a handler that tests whether another node is alive, by TCP connections to the given ports. It sends an event for
 * each port at which the node's kernel answers, even with a refusal.
 */
export function nodeAsker(
  send: (event: SpeakerEvent) => void,
  { signal, spawn }: Pick<FeatureScope, "signal" | "spawn">,
): (action: Extract<SpeakerAction, { do: "ask-node" }>) => void {
  return ({ node, targets }) => {
    for (const target of targets)
      spawn(
        mayAnswerTcp({ ...target, timeoutMs, signal }).then(
          (hasAnswered) => hasAnswered && send({ type: "node-answered", node, target }),
        ),
      );
  };
}
