/** The faults that last until they have been judged. tools/promises.ts has a row for each. */
import type { FaultName } from "#tools/promises.ts";
import { type Card, cardsIn, nodesOf, type Shape, speakersOf } from "../network/shapes.ts";
import type { Damage, Drop } from "./site.ts";

export interface Fault {
  readonly name: FaultName;
  /** The faulty nodes. All other nodes are healthy. */
  readonly nodes: readonly string[];
  /** The only faulty card, if the fault is one of a card. */
  readonly card?: Card;
  readonly damage: Damage;
}

/** Builds the fault for a card or for its node. The result is undefined if the shape cannot have it. */
type FaultKind = (shape: Shape, card: Card) => Omit<Fault, "name"> | undefined;

function between(some: readonly Card[], others: readonly Card[]): Drop[] {
  return [dropped(some, others), dropped(others, some)];
}

function dropped(from: readonly Card[], to: readonly Card[], share = 1): Drop {
  return { from: from.map(({ port }) => port), to: to.map(({ port }) => port), share };
}

function ofCard(damageOf: (card: Card, others: Card[]) => Damage): FaultKind {
  return (shape, card) => {
    const others = cardsIn(shape, card.subnet).filter(({ port }) => port !== card.port);
    return { nodes: [card.machine], card, damage: damageOf(card, others) };
  };
}

/** The uplink of the node's switch fails. Without an uplink, the node loses power together with the last one. */
const severalNodes: FaultKind = (shape, card) => {
  if (shape.switches[card.switch].uplink) {
    const { behind, others } = Object.groupBy(cardsIn(shape, card.subnet), (each) =>
      each.switch === card.switch ? "behind" : "others",
    );
    return { nodes: behind.map(({ machine }) => machine), damage: { drops: between(behind, others) } };
  }
  const nodes = [...new Set([card.machine, nodesOf(shape).at(-1)])];
  return speakersOf(shape).length > 2 ? { nodes, damage: { off: nodes } } : undefined;
};

export const faultKinds: Partial<Record<FaultName, FaultKind>> = {
  "node-off": (_, { machine }) => ({ nodes: [machine], damage: { off: [machine] } }),
  "several-nodes": severalNodes,
  "no-carrier": ofCard(({ port }) => ({ unplugged: [port] })),
  "no-vlan": ofCard((card, others) => ({ drops: between([card], others) })),
  "cannot-send": ofCard((card, others) => ({ drops: [dropped([card], others)] })),
  "cannot-receive": ofCard((card, others) => ({ drops: [dropped(others, [card])] })),
  "packet-loss": ofCard((card, others) => ({ drops: [dropped(others, [card], 0.3)] })),
  "no-gateway": ofCard((card, others) => ({
    drops: between(
      [card],
      others.filter(({ machine }) => machine === "router"),
    ),
  })),
  "main-thread": (_, { machine }) => ({ nodes: [machine], damage: { stalled: [machine] } }),
};

/** Faults of the pool's whole subnet, which no move can heal. */
export const sharedFaults = {
  gateway: (cards) => ({
    drops: between(
      cards.filter(({ machine }) => machine === "router"),
      cards,
    ),
  }),
  switch: (cards) => ({ drops: [dropped(cards, cards)] }),
  cables: (cards) => ({ unplugged: cards.map(({ port }) => port) }),
} satisfies Record<string, (cards: readonly Card[]) => Damage>;
