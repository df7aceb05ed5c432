/*
 * Chooses this node's stand-in: the speaker that answers ARP and NDP on its behalf while its own speaker restarts
 * (core/delivery/stand_in.ts).
 */
import { assert } from "#core/bytes/mod.ts";
import { faultyNetworkOf, type NodeFacts, type SharedLink, sharedLinks } from "#core/cluster/mod.ts";
import {
  type AnswerTest,
  type Destination,
  type StandInRequest,
  testAnswersMax,
} from "#core/delivery/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import { isInPrefixes } from "#core/net/mod.ts";

const destinationsMax = 3;

/** The nodes to choose from. */
export interface StandInChoice {
  readonly own: NodeFacts;
  /** The possible stand-ins, in the order of preference. */
  readonly candidates: readonly NodeFacts[];
  /** The nodes that could confirm that a stand-in's test answers pass the switch, in the same order. */
  readonly observers: readonly NodeFacts[];
  /** Returns the destinations by which the other node could check that this node still delivers traffic. */
  destinationsFrom(other: NodeFacts): IteratorObject<Destination>;
}

/** One address, and the link on which the stand-in would answer for it. */
interface Example {
  readonly address: string;
  readonly link: SharedLink;
}

/** Returns the request to the first speaker that can answer for all of this node's addresses, and check the node meanwhile. */
export function chooseStandIn(
  { own, candidates, observers, destinationsFrom }: StandInChoice,
  records: readonly Layer2Address[],
): Omit<StandInRequest, "limitMs"> | undefined {
  const announced = records.filter(({ state, standIn }) => state === "announced" && !standIn);
  if (own.isShuttingDown || announced.length === 0) return undefined;
  for (const other of candidates) {
    if (other.facts?.standsInFor !== undefined || other.isShuttingDown) continue;
    if (
      other.faultyNetworks &&
      faultyNetworkOf(
        other,
        announced.map(({ address }) => address),
      )
    )
      continue;
    const examples = examplesOf(other, own, announced);
    const test = examples && testOf(other, examples.slice(0, testAnswersMax), observers);
    if (!test) continue;
    const destinations = [...destinationsFrom(other).take(destinationsMax)];
    if (destinations.length === 0) continue;
    assert(
      other.name !== own.name && other.name !== test.observer,
      "a stand-in is another node, and not its own observer",
    );
    return { node: other.name, destinations, test };
  }
  return undefined;
}

/**
 * Returns one example for each link and IP family. The result is undefined unless the other node is on a link on which each
 * address is announced. That must be the link of the address's subnet, if there is one.
 */
function examplesOf(
  other: NodeFacts,
  own: NodeFacts,
  announced: readonly Layer2Address[],
): Example[] | undefined {
  // Other subnets than the node's may only look the same on both nodes, as those of a local bridge do.
  const rank = ({ prefix }: SharedLink): number =>
    own.addresses?.some((each) => isInPrefixes(each, [prefix])) ? 0 : 1;
  const shared = sharedLinks(other.facts, own.facts).sort((a, b) => rank(a) - rank(b));
  const examples = new Map<string, Example>();
  for (const { address, family, sentOn } of announced) {
    const used = own.facts?.interfaces.filter(({ name }) => sentOn.some((on) => on.name === name)) ?? [];
    const home = used.length > 1 ? used.filter(({ connected }) => isInPrefixes(address, connected)) : [];
    const link = shared.find(({ to }) => (home.length > 0 ? home : used).some(({ name }) => name === to));
    if (!link) return undefined;
    const key = `${family} ${link.from}`;
    if (!examples.has(key)) examples.set(key, { address, link });
  }
  return [...examples.values()];
}

/** Plans the test with the first observer that is on all the links. */
function testOf(
  standIn: NodeFacts,
  examples: readonly Example[],
  observers: readonly NodeFacts[],
): AnswerTest | undefined {
  for (const { name, facts } of observers) {
    const links = name === standIn.name ? [] : sharedLinks(standIn.facts, facts);
    const answers = examples.flatMap(({ address, link: { from, mac } }) => {
      const to = links.find((link) => link.from === from)?.mac;
      return to === undefined ? [] : { address, mac, from, to };
    });
    if (answers.length === examples.length) return { observer: name, answers };
  }
  return undefined;
}
