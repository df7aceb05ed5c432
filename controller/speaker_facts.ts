import type { SpeakerFacts, SpeakerFactsState } from "#core/cluster/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";

/**
 * The facts that a speaker sends to the others, in the form that the election needs. A route that cannot be parsed is
 * left out.
 */
export function speakerFacts(state: SpeakerFactsState): SpeakerFacts {
  const { interfaces, stableSince, ...rest } = state;
  return {
    ...rest,
    interfaces: interfaces.map(({ name, connected }) => ({
      name,
      connected: connected.flatMap((text) => parsePrefix(text) ?? []),
    })),
    stableSince: stableSince / 1000,
  };
}
