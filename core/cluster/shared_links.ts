import { formatPrefix, type Mac, type Prefix } from "#core/net/mod.ts";
import type { SpeakerFacts } from "./types.ts";

/** A subnet that two nodes have, with the interface of each. */
export interface SharedLink {
  readonly prefix: Prefix;
  readonly from: string;
  readonly to: string;
  /** Of the interface `to`. */
  readonly mac: Mac;
}

/** Where one node can send frames to another. Empty unless the other node's facts pair each interface with its MAC. */
export function sharedLinks(from: SpeakerFacts | undefined, to: SpeakerFacts | undefined): SharedLink[] {
  if (!from || !to?.knowsDelivery) return [];
  const own = new Map(
    from.interfaces
      .toReversed()
      .flatMap(({ name, connected }) => connected.map((prefix) => [formatPrefix(prefix), name] as const)),
  );
  return to.interfaces.flatMap(({ name, connected }, index) =>
    connected.flatMap((prefix) => {
      const [ownName, mac] = [own.get(formatPrefix(prefix)), to.macs?.[index]];
      return ownName === undefined || mac === undefined ? [] : { prefix, from: ownName, to: name, mac };
    }),
  );
}
