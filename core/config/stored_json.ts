import { parseJson } from "#core/input/mod.ts";
import { isRecord } from "#core/schema/mod.ts";

/** Undefined if the text is no JSON object. */
export function readStored(text: string | undefined): Record<string, unknown> | undefined {
  if (text === undefined) return undefined;
  try {
    return fieldsOf(parseJson(text));
  } catch {
    return undefined;
  }
}

export function fieldsOf(value: unknown): Record<string, unknown> | undefined {
  return isRecord(value) ? value : undefined;
}

/** The fields whose values are strings. */
export function textsOf(value: unknown): Record<string, string> {
  const entries = Object.entries(fieldsOf(value) ?? {});
  return Object.fromEntries(
    entries.filter((entry): entry is [string, string] => typeof entry[1] === "string"),
  );
}
