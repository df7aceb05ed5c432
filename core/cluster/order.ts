import { compareText } from "#core/equal/mod.ts";

/** Compares like {@link compareText}, but a number within a name counts by its value: `edge-2` comes before `edge-10`. */
export function compareNames(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  const [digitsA, digitsB] = [digitsFrom(a, at), digitsFrom(b, at)];
  const isInNumber = (digitsA > 0 && digitsB > 0) || digitsFrom(a, at - 1) > 0;
  return (isInNumber && digitsA - digitsB) || compareText(a, b);
}

function digitsFrom(text: string, start: number): number {
  let end = start;
  while (text.charCodeAt(end) >= 48 && text.charCodeAt(end) <= 57) end++;
  return end - start;
}
