import type { Resource } from "./types.ts";

/**
 * The version of the object from which a value of the configuration was read. The next parse compares it: an
 * unchanged object is known to be in force.
 */
const origins = new WeakMap<object, Resource>();

export function setOrigin(value: object, resource: Resource): void {
  origins.set(value, resource);
}

export function originOf(value: object): Resource | undefined {
  return origins.get(value);
}
