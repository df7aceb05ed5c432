/** Draws the faults of a round. A round depends only on the seed and its own number, so it can be played alone. */
import { createHash } from "node:crypto";
import { type NodeName, nodes } from "../harness/plan.ts";
import { type FaultName, faultKinds } from "./faults.ts";

export interface DrawnFault {
  readonly name: FaultName;
  readonly node: NodeName;
  readonly seconds: number;
  /** The time from the start of the round. */
  readonly afterSeconds: number;
}

/** The lengths lie on both sides of the product's timeouts. */
const lengthsInSeconds = [1, 2, 4, 8, 20];
const delaysInSeconds = [0, 1, 2, 4];

export function drawRound(seed: number, round: number): DrawnFault[] {
  let draws = 0;
  const oneOf = <Choice>(choices: readonly Choice[]): Choice => {
    const hash = createHash("sha256").update(`${seed} ${round} ${draws++}`).digest();
    return choices[hash.readUInt32BE() % choices.length];
  };
  const names = Object.keys(faultKinds) as FaultName[];
  const first = oneOf(names);
  const second = oneOf(names.filter((name) => name !== first));
  return [first, second].map((name, at) => ({
    name,
    node: oneOf(nodes),
    seconds: oneOf(lengthsInSeconds),
    afterSeconds: at === 0 ? 0 : oneOf(delaysInSeconds),
  }));
}

/** Such as "power-cut node2 8 s, and after 2 s api-down 4 s". */
export function describeRound(faults: readonly DrawnFault[]): string {
  const texts = faults.map(({ name, node, seconds, afterSeconds }) => {
    const { uses } = faultKinds[name];
    const words = [
      afterSeconds > 0 && `after ${afterSeconds} s`,
      name,
      uses.includes("node") && node,
      uses.includes("seconds") && `${seconds} s`,
    ];
    return words.filter(Boolean).join(" ");
  });
  return texts.join(", and ");
}
