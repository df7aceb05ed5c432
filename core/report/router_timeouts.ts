/** For how long routers keep sending to a node that has died. The forecast, the problems and the incidents all use this one estimate. */
import type { SpeakerState } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";

export const defaultHoldSeconds = 90;

export interface RouterTimeout {
  readonly peer: string;
  /** With "failover", BFD ends the session. Otherwise the hold timer does. */
  readonly cause: "failover" | "no-bfd";
  readonly seconds: number;
}

/** One for each established session of the speaker, the longest first. */
export function routerTimeouts(config: Config, { sessions }: SpeakerState): RouterTimeout[] {
  return sessions
    .filter(({ state }) => state === "Established")
    .map(({ peer, bfd, holdTimeMs: negotiatedMs }): RouterTimeout => {
      const { bfdProfile, holdTimeMs = defaultHoldSeconds * 1_000 } =
        config.peers.find(({ name }) => name === peer) ?? {};
      const profile = bfd === "up" ? config.bfdProfiles.find(({ name }) => name === bfdProfile) : undefined;
      const ms = profile
        ? profile.detectMultiplier * profile.transmitIntervalMs
        : (negotiatedMs ?? holdTimeMs) || Infinity;
      return { peer, cause: profile ? "failover" : "no-bfd", seconds: Math.ceil(ms / 1_000) };
    })
    .sort((a, b) => b.seconds - a.seconds);
}
