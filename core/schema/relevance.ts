import type { Schema } from "./schema.ts";

/**
 * Finds the schemas that have a property, themselves or in a nested schema, so that a walk over a value can skip the
 * rest. The result is cached per schema, because schemas never change.
 */
export class Relevance {
  readonly #isRelevant: (schema: Schema) => boolean;
  readonly #known = new WeakMap<Schema, boolean>();
  readonly #properties = new WeakMap<Schema, [string, Schema][]>();

  /** `isRelevant` checks one schema without its nested ones. */
  constructor(isRelevant: (schema: Schema) => boolean) {
    this.#isRelevant = isRelevant;
  }

  has(schema: Schema): boolean {
    return this.#known.get(schema) ?? this.#search(schema, new Set());
  }

  /** The named fields to visit. */
  properties(schema: Schema): [string, Schema][] {
    return this.#properties.getOrInsertComputed(schema, () =>
      Object.entries(schema.properties ?? {}).filter(([, property]) => this.has(property)),
    );
  }

  /** `visiting` breaks the cycles of recursive types; only a final result is cached. */
  #search(schema: Schema, visiting: Set<object>): boolean {
    if (this.#isRelevant(schema)) {
      this.#known.set(schema, true);
      return true;
    }
    const identity = schema.properties ?? schema;
    if (visiting.has(identity)) return false;
    visiting.add(identity);
    const children = [
      ...Object.values(schema.properties ?? {}),
      ...(typeof schema.additionalProperties === "object" ? [schema.additionalProperties] : []),
      ...(schema.items ? [schema.items] : []),
    ];
    const found = children.some((child) => this.#known.get(child) ?? this.#search(child, visiting));
    visiting.delete(identity);
    if (found || visiting.size === 0) this.#known.set(schema, found);
    return found;
  }
}
