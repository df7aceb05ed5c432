/* A part must replace a value to signal its change. The loader passes each value here whenever its part has been called. */
import { currentProcess } from "../os/process.ts";

/** The content that each value had when it was provided. */
const contents = new WeakMap<object, unknown[]>();

/** Lists the items of a collection, or those of a record's fields. Instances of other classes signal changes by a `revision`. */
function contentOf(value: unknown, isField = false): unknown[] {
  if (value instanceof Set || Array.isArray(value)) return [...value];
  if (value instanceof Map) return [...value.keys(), ...value.values()];
  if (isField || value?.constructor !== Object) return [value];
  return Object.values(value).flatMap((field) => contentOf(field, true));
}

export function checkReplaced(name: string, before: unknown, after: unknown): void {
  if (after instanceof Object && after !== before) contents.set(after, contentOf(after));
  const provided = contents.get(before);
  if (!provided) return;
  const current = contentOf(before);
  if (current.length !== provided.length || current.some((item, at) => !Object.is(item, provided[at])))
    currentProcess().scheduler.fail("values-replaced", `the value ${name} was changed in place`);
}
