import { isEqual } from "#core/equal/mod.ts";
import type { Mac, Prefix } from "#core/net/mod.ts";
import { faultyNetworksOf, isCutOff, isInNetwork } from "./networks.ts";
import type { SpeakerFacts } from "./types.ts";

/** A subnet that two nodes have, with the interface of each. */
export interface SharedLink {
  readonly prefix: Prefix;
  /** The names of the sending and the receiving interface. */
  readonly from: string;
  readonly to: string;
  /** The MAC of the interface `to`. */
  readonly mac: Mac;
}

/**
 * The links on which one node can send Ethernet frames directly to another. A network from which one of the nodes is cut off is
 * left out.
 */
export function sharedLinks(from: SpeakerFacts | undefined, to: SpeakerFacts | undefined): SharedLink[] {
  if (!from || !to) return [];
  const cut = [from, to].flatMap(({ networks }) => faultyNetworksOf(networks)).filter(isCutOff);
  const isCut = ({ address }: Prefix): boolean => cut.some((network) => isInNetwork(network, address));
  const links: SharedLink[] = [];
  to.interfaces.forEach(({ name, connected }, index) => {
    const mac = to.macs?.[index];
    for (const prefix of connected) {
      const own = from.interfaces.find((each) => each.connected.some((other) => isEqual(other, prefix)));
      if (own && mac !== undefined && !isCut(prefix)) links.push({ prefix, from: own.name, to: name, mac });
    }
  });
  return links;
}
