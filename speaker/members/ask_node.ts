import type { SpeakerAction, SpeakerEvent } from "#core/speaker/mod.ts";
import { type FeatureScope, mayAnswerTcp } from "#io/mod.ts";

/** Less than the time after which Linux repeats a SYN, so that one question is one packet. */
const timeoutMs = 900;

/** Asks the kernel of another node whether it is there. */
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
