import { fillTemplate } from "#core/reason/mod.ts";

/** The placeholders of a message, taken from its text: `"{used} of {total}"` gives `used | total`. */
export type Placeholders<Text extends string> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;

type Needed<Text extends string> =
  | Placeholders<Text>
  | (Text extends `${string}|${string}` ? "count" : never);

/** The values that a message needs: none if it has no placeholders. */
export type Arguments<Text extends string> = [Needed<Text>] extends [never]
  ? []
  : [values: Readonly<Record<Needed<Text>, string | number>>];

/** Fills the placeholders. `one|many` chooses by `count`: the first form for exactly 1. */
export function fill(template: string, values: Readonly<Record<string, string | number>>): string {
  const [one = template, many = one] = template.split("|");
  const form = values.count === 1 || values.count === "1" ? one : many;
  return fillTemplate(form, values);
}

/** Whether a value was missing when the text was filled. */
export function hasPlaceholder(text: string): boolean {
  return /\{\w+\}/.test(text);
}
