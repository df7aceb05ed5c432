/**
 * Equal values of thousands of objects are stored once. Without this a controller with 6,000 Services has 14 % more
 * private memory at rest (94 instead of 82 MiB, `bun run bench scale`).
 */

/** Rare values fill the table too, so it starts again when it is full; frequent ones are soon back. */
const sharedMax = 2_048;
const texts = new Map<string, string>();
const keysMax = 16_384;
const keys = new Map<string, string>();
const values = new Map<string, object>();
/** One list of ports or source ranges can take a megabyte, and each edit adds another, so their length is limited too. */
const valueCharactersMax = 1_000_000;
let valueCharacters = 0;

/** The first copy of a frequent string, because JSON parsing creates a new one each time. */
export function sharedText<Text extends string>(text: Text): Text {
  return firstOf(texts, text, text) as Text;
}

/** The same for JSON data that many objects have in common, such as ports. The result must not be changed. */
export function sharedValue<Value extends object>(value: Value): Value {
  const key = JSON.stringify(value);
  if (!values.has(key)) {
    if (valueCharacters > valueCharactersMax) {
      values.clear();
      valueCharacters = 0;
    }
    valueCharacters += key.length;
  }
  return firstOf(values, key, value) as Value;
}

/** The first copy of a Service's `namespace/name`, which a dozen indexes hold. */
export function sharedKey(key: string): string {
  return firstOf(keys, key, key, keysMax);
}

/** Like {@link sharedKey}, but it stores nothing. A speaker's report may name a Service that was deleted already. */
export function knownKey(key: string): string {
  return keys.get(key) ?? key;
}

/** The Service was deleted. */
export function forgetKey(key: string): void {
  keys.delete(key);
}

function firstOf<Value>(table: Map<string, Value>, key: string, value: Value, sizeMax = sharedMax): Value {
  const known = table.get(key);
  if (known !== undefined) return known;
  if (table.size >= sizeMax) table.clear();
  table.set(key, value);
  return value;
}
