import { shell } from "#core/shell/mod.ts";
import { printable } from "./layout.ts";

/** Returns a text of a catalogue in the user's language; `{name}` is a placeholder, `{name file|files}` a count. */
export type Translate<Key extends string> = (
  key: Key,
  values?: Readonly<Record<string, string | number>>,
) => string;

export type Environment = Readonly<Record<string, string | undefined>>;

const placeholder = /\{(\w+)(?: (\w+)\|(\w+))?\}/g;

/** Korean if the locale is (POSIX: LC_ALL before LC_MESSAGES before LANG), else English. */
export function languageOf({ LC_ALL, LC_MESSAGES, LANG }: Environment): "en" | "ko" {
  return (LC_ALL || LC_MESSAGES || LANG || "").startsWith("ko") ? "ko" : "en";
}

/** Creates the function for a catalogue that has every text in both languages. */
export function translator<Key extends string>(
  texts: Readonly<Record<"en" | "ko", Readonly<Record<Key, string>>>>,
  environment: Environment,
): Translate<Key> {
  const catalogue = texts[languageOf(environment)];
  return (key, values = {}) =>
    catalogue[key].replaceAll(placeholder, (whole, name: string, one?: string, many?: string) => {
      const value = values[name] ?? whole;
      return one === undefined ? printable(String(value)) : `${value} ${value === 1 ? one : many}`;
    });
}

/** How the user calls the program: `./run`, `kubectl metallb` or `metallb`. */
export function commandName(environment: Environment = process.env): string {
  const name = environment.METALLB_COMMAND ?? "metallb";
  // A path is one word, even if it has spaces.
  return shell`${name.includes("/") ? name : name.split(" ")}`;
}
