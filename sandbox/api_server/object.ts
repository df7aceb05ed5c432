export type { KubeObject } from "#k8s/mod.ts";

/** A JSON object, as opposed to an array, null or a plain value. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The object under `key`, or an empty one: for reading optional fields. */
export function record(value: unknown, key: string): Record<string, unknown> {
  const field = isRecord(value) ? value[key] : undefined;
  return isRecord(field) ? field : {};
}

/** The array of objects under `key`, or an empty one. */
export function records(value: unknown, key: string): Record<string, unknown>[] {
  const field = isRecord(value) ? value[key] : undefined;
  return Array.isArray(field) ? field.filter(isRecord) : [];
}

/** The text under `key`, or an empty one. */
export function text(value: unknown, key: string): string {
  const field = isRecord(value) ? value[key] : undefined;
  return typeof field === "string" ? field : "";
}

/** Replaces a field that a client named. With plain assignment, "__proto__" would reach `Object.prototype`. */
export function updateField(
  target: Record<string, unknown>,
  key: string,
  update: (old: unknown) => unknown,
): void {
  if (Object.hasOwn(target, key)) target[key] = update(target[key]);
  else Object.defineProperty(target, key, { value: update(undefined), ...ordinary });
}

const ordinary: PropertyDescriptor = { writable: true, enumerable: true, configurable: true };
