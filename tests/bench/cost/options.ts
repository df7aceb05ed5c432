import { parseArgs } from "node:util";

/** Reads `--program FILE`, and a positive number for each option that `defaults` names. */
export function readOptions<Name extends string>(
  defaults: Record<Name, number>,
): Record<Name, number> & { program: string | undefined } {
  const names = [...Object.keys(defaults), "program"];
  const options = Object.fromEntries(names.map((name) => [name, { type: "string" } as const]));
  const { program, ...given } = parseArgs({ options }).values;
  const numbers = Object.entries(given).map(([name, text]) => {
    if (!(Number(text) > 0)) throw new Error(`--${name} takes a number above 0, not "${text}"`);
    return [name, Number(text)];
  });
  return { ...defaults, ...Object.fromEntries(numbers), program };
}
