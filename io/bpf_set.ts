import type { BpfStep } from "./bpf.ts";

/** Slots that one 32-bit word represents. */
const blockSlots = 32;
/** Few enough that a conditional jump, which reaches 255 steps, gets from the first to the last. */
const leavesPerRun = 48;
const numbersEnd = 2 ** 32;

/** Numbers from `start` (inclusive) to the end (exclusive); bit n of `bits` represents the n-th slot. */
interface Block {
  readonly start: number;
  end: number;
  readonly bits: number;
  /** True if the next block begins where this one ends. */
  isFollowed: boolean;
}

/**
 * Steps that jump to `hit` if the 32-bit word at an offset of the packet is in the set, and else to `miss`.
 *
 * Addresses come from pools, so many are close together: one 32-bit word represents 32 neighbouring numbers, full words
 * in a row form a range, and a binary search finds both. If the set is too scattered for `stepsMax`, each bit
 * represents 2, 4, 8 … neighbours: then some numbers outside the set match too, but none in the set is missed.
 */
export function memberSteps(
  numbers: readonly number[],
  at: number,
  stepsMax: number,
  labels: Labels,
): BpfStep[] {
  if (numbers.length === 0) return [{ goto: labels.miss }];
  const sorted = numbers.toSorted((a, b) => a - b);
  for (let slotBits = 0; ; slotBits++) {
    const steps = stepsOf(blocksOf(sorted, slotBits), at, slotBits, labels);
    const count = steps.reduce((sum, step) => ("label" in step ? sum : sum + 1), 0);
    if (count <= stepsMax) return steps;
  }
}

function stepsOf(
  blocks: readonly Block[],
  at: number,
  slotBits: number,
  { hit, miss, name }: Labels,
): BpfStep[] {
  const tail = `${name} bit`;
  return [
    { load: 4, at },
    ...(slotBits > 0 ? [{ shiftRight: slotBits } as const] : []),
    { and: blockSlots - 1 },
    { copyToX: true },
    { load: 4, at },
    // Numbers below the first block are not in the set; the search below finds the last block that starts at or before
    // a number.
    { ifAtLeast: blocks[0]?.start ?? 0, matched: `${name} in` },
    { goto: miss },
    { label: `${name} in` },
    ...search(blocks, { hit, miss, tail, name }),
    { label: tail },
    { shiftRight: "x" },
    { and: 1 },
    { ifEqual: 1, otherwise: `${name} no` },
    { goto: hit },
    { label: `${name} no` },
    { goto: miss },
  ];
}

function blocksOf(sorted: readonly number[], slotBits: number): Block[] {
  const slot = 2 ** slotBits;
  const size = slot * blockSlots;
  const blocks: Block[] = [];
  for (const [start, numbers] of Map.groupBy(sorted, (number) => Math.floor(number / size) * size)) {
    const bits = numbers.reduce((all, number) => all | (1 << Math.floor((number - start) / slot)), 0);
    const last = blocks.at(-1);
    if (last?.end === start && (last.bits & bits) >>> 0 === numbersEnd - 1) last.end += size;
    else {
      if (last) last.isFollowed = last.end === start;
      blocks.push({ start, end: start + size, bits, isFollowed: false });
    }
  }
  return blocks;
}

interface Labels {
  hit: string;
  miss: string;
  name: string;
}

type SearchLabels = Labels & { tail: string };

/** Binary search, until so few blocks are left that every jump between them is short. */
function search(blocks: readonly Block[], labels: SearchLabels): BpfStep[] {
  if (blocks.length <= leavesPerRun) {
    const { name, miss, hit } = labels;
    const near = { ...labels, miss: `${name} near miss`, hit: `${name} near hit` };
    return [
      ...leaves(blocks, near),
      { label: near.miss },
      { goto: miss },
      { label: near.hit },
      { goto: hit },
    ];
  }
  const middle = blocks.length >> 1;
  const { name } = labels;
  return [
    { ifAtLeast: blocks[middle]?.start ?? 0, otherwise: `${name}0` },
    { goto: `${name}1` },
    { label: `${name}0` },
    ...search(blocks.slice(0, middle), { ...labels, name: `${name}0` }),
    { label: `${name}1` },
    ...search(blocks.slice(middle), { ...labels, name: `${name}1` }),
  ];
}

function leaves(blocks: readonly Block[], labels: SearchLabels): BpfStep[] {
  const [only] = blocks;
  if (only && blocks.length === 1) return leaf(only, labels);
  const middle = blocks.length >> 1;
  const right = `${labels.name} ${blocks[middle]?.start}`;
  return [
    { ifAtLeast: blocks[middle]?.start ?? 0, matched: right },
    ...leaves(blocks.slice(0, middle), labels),
    { label: right },
    ...leaves(blocks.slice(middle), labels),
  ];
}

function leaf({ end, bits, isFollowed }: Block, { hit, miss, tail }: SearchLabels): BpfStep[] {
  const bound: BpfStep[] = isFollowed || end === numbersEnd ? [] : [{ ifAtLeast: end, matched: miss }];
  if (bits >>> 0 === numbersEnd - 1) return [...bound, { goto: hit }];
  return [...bound, { value: bits >>> 0 }, { goto: tail }];
}
