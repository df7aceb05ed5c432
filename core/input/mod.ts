/**
 * The limits for YAML and JSON from users, which docs/configuration.md lists.
 *
 * ```ts
 * parseJson('{"a": [1, 2]}'); // throws a LimitError for a thousand lists in each other
 * ```
 */
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";

/** An entry is a line, or an item after a comma. A parsed entry takes about 1 kB. */
export const inputLimits = {
  /** The largest CustomResourceDefinitions in use are about 40 deep. */
  depth: 200,
  /** The API server's limit for a request. */
  objectBytes: 3 * 2 ** 20,
  objectEntries: 100_000,
  /** Enough for 10,000 Services as `kubectl get -o json` prints them. */
  textEntries: 2_000_000,
  documents: 100_000,
  aliases: 10_000,
};

export type InputLimits = Readonly<typeof inputLimits>;

/** The console parses on the controller's thread and in its memory. A pool with the most ranges and reservations fits. */
export const formLimits: InputLimits = {
  depth: 32,
  /** etcd's default limit for an object. */
  objectBytes: 1.5 * 2 ** 20,
  objectEntries: 15_000,
  textEntries: 15_000,
  documents: 100,
  aliases: 100,
};

export class LimitError extends Error {
  constructor(
    readonly why: Reason,
    /** Counted from 1. */
    readonly line = 1,
  ) {
    super(reasonText(why));
  }
}

/** `JSON.parse`, which itself takes any depth and any number of values; the code that walks the result does not. */
export function parseJson(
  text: string,
  limits: Pick<InputLimits, "depth" | "textEntries"> = inputLimits,
): unknown {
  checkJson(text, limits);
  return JSON.parse(text);
}

/** Throws a {@link LimitError}. An entry is a list, a mapping, or an item after a comma. */
export function checkJson(text: string, limits: Pick<InputLimits, "depth" | "textEntries">): void {
  let depth = 0;
  let entries = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += Number(character === "\\");
    else if (character === "]" || character === "}") depth--;
    else if (character === "[" || character === "{" || character === ",") {
      if (character !== "," && ++depth > limits.depth)
        throw new LimitError(reason("input.depth", { limit: limits.depth }));
      if (++entries > limits.textEntries)
        throw new LimitError(reason("input.object-entries", { limit: limits.textEntries }));
    }
  }
}
