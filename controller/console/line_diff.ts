import { diffArrays } from "diff";
import type { Preview } from "#server/ports.ts";

type Lines = Preview["lines"];

/** The search for the shortest diff takes time in the square of this number. */
const editsMax = 400;

/** The differences between two texts, line by line. Beyond {@link editsMax} they are correct, but not the shortest. */
export function lineDiff(before: string, after: string): Lines {
  const [old, written] = [linesOf(before), linesOf(after)];
  const parts = diffArrays(old, written, { maxEditLength: editsMax });
  if (!parts) return coarseDiff(old, written);
  return parts.flatMap(({ value, added, removed }) =>
    marked(value, added ? "added" : removed ? "removed" : "same"),
  );
}

/** Everything between the common start and the common end counts as replaced. */
function coarseDiff(old: readonly string[], written: readonly string[]): Lines {
  const start = commonLength(old, written);
  const end = commonLength(old.slice(start).reverse(), written.slice(start).reverse());
  return [
    ...marked(old.slice(0, start), "same"),
    ...marked(old.slice(start, old.length - end), "removed"),
    ...marked(written.slice(start, written.length - end), "added"),
    ...marked(old.slice(old.length - end), "same"),
  ];
}

function commonLength(one: readonly string[], other: readonly string[]): number {
  const first = one.findIndex((line, index) => line !== other[index]);
  return first < 0 ? one.length : first;
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}

function marked(lines: readonly string[], is: Lines[number]["is"]): Lines {
  return lines.map((text) => ({ text, is }));
}
