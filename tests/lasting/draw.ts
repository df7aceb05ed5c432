/** Draws a round. It depends only on the seed, the shape and its own number, so it can be played alone. */
import { cardsOf, type RouterTraits, type Shape } from "../network/shapes.ts";
import { Dice, randomFrom } from "../simulation/random.ts";
import { type Fault, faultKinds } from "./faults.ts";
import { targetsOf } from "./workload.ts";

/** The steps of each planned operation. tools/promises.ts has a row for each step. */
export const operations = {
  cordon: ["cordon", "uncordon"],
  reboot: ["drain", "shutDown", "boot", "uncordon"],
  "replace-node": ["drain", "delete", "shutDown", "boot", "uncordon"],
} as const;

export interface Operation {
  readonly name: keyof typeof operations;
  readonly node: string;
}

/** On full nodes, the Pods use all the CPU time, so a speaker gets only about its request. */
export type Round = (Fault | Operation) & { hasFullNodes: boolean };

export const roundNames: readonly string[] = [...Object.keys(faultKinds), ...Object.keys(operations)];

export function diceFor(...values: unknown[]): Dice {
  return new Dice(randomFrom(Bun.hash.murmur32v3(values.join())));
}

/** Rounds with load have the default hold time of BGP, because a full link delays keepalives by seconds. */
export function drawRouter(seed: number, hasLoad = false): RouterTraits {
  const dice = diceFor(seed);
  return {
    honoursGracefulShutdown: dice.chance(0.5),
    hasGracefulRestart: dice.chance(0.5),
    hasBfd: dice.chance(0.5),
    holdSeconds: hasLoad ? 90 : 9,
  };
}

/** Draws one of the named rounds. The result is undefined if the shape can have none of them. */
export function drawRound(shape: Shape, seed: number, number: number, names = roundNames): Round | undefined {
  const dice = diceFor(seed, number);
  const node = dice.pick(targetsOf(shape));
  const card = dice.pick(cardsOf(shape, node));
  const possible = names.flatMap((name) => {
    const round = name in operations ? { node } : faultKinds[name](shape, card);
    return round ? { name, ...round } : [];
  });
  const round = dice.pick(possible);
  return round && { ...round, hasFullNodes: dice.chance(0.25) };
}

/** Such as "no-vlan node2 eth1". */
export function describeRound(round: Round): string {
  return [round.name, round.node, round.nodes, round.card?.name, round.hasFullNodes && "on full nodes"]
    .filter(Boolean)
    .join(" ");
}
