/** Rare values fill the table too, so it starts again when it is full; frequent ones are soon back. */
const sharedMax = 2_048;
const texts = new Map<string, string>();
const values = new Map<string, object>();

/** The first copy of a frequent string, because JSON parsing creates a new one each time. */
export function sharedText<Text extends string>(text: Text): Text {
  return firstOf(texts, text, text) as Text;
}

/** The same for JSON data that many objects have in common, such as ports. The result must not be changed. */
export function sharedValue<Value extends object>(value: Value): Value {
  return firstOf(values, JSON.stringify(value), value) as Value;
}

function firstOf<Value>(table: Map<string, Value>, key: string, value: Value): Value {
  const known = table.get(key);
  if (known !== undefined) return known;
  if (table.size >= sharedMax) table.clear();
  table.set(key, value);
  return value;
}
