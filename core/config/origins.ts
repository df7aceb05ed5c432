import type { Resource } from "./types.ts";

/**
 * The version of the object from which a value of the configuration was read. The next parse compares it: an
 * unchanged object is known to be in force.
 */
export const origins = new WeakMap<object, Resource>();
