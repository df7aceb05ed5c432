import { InvalidArgumentError } from "commander";

/** Parses the value of a flag such as `--seed`. */
export function wholeNumber(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError("Use a whole number from 1 to 999999999.");
  return Number(text);
}
