import { isSpeakerToken } from "#core/cluster/mod.ts";
import { type Clock, readText, remembered } from "#k8s/mod.ts";
import { defaultSpeakerTokenFile } from "./options.ts";

/** Returns the current token for the speakers, or undefined if the controller has none. */
export type SpeakerToken = () => Promise<string | undefined>;

/**
 * Reads the token from a file that the kubelet renews. A token with another audience is never returned, because the API server
 * might accept it from anyone who has recorded it on the network.
 */
export function speakerTokenIn(file: string | undefined, clock: Clock): SpeakerToken {
  const read = remembered(clock, () => readText(file ?? defaultSpeakerTokenFile));
  return async () => {
    const token = await read().catch(() => "");
    return isSpeakerToken(token) ? token : undefined;
  };
}
