import { type Reason, type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
/** Reports a fault at a path. */
export type Report = (path: string, code: string, why: Reason) => void;

/**
 * Reads the fields of an object from outside, and reports those of the wrong type. The API server's schema rejects most
 * of them, but a file for the command line, or a cluster with older CRDs, is not checked.
 */
export class FieldReader {
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(
    value: unknown,
    readonly path: string,
    readonly report: Report,
  ) {
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    if (!isObject && value !== undefined && value !== null) {
      report(path, "field.type", reason("rule.field-type", { value: quote(value) }));
    }
    this.#fields = isObject ? (value as Readonly<Record<string, unknown>>) : {};
  }

  at(name: string): string {
    return `${this.path}.${name}`;
  }

  /** Reports a field that breaks a rule. The issue is named after it: `rule.peer-zone` gives `peer.zone`. */
  reject(name: string, rule: Extract<ReasonCode, `rule.${string}`>, params?: ReasonParams): void {
    this.report(this.at(name), rule.replace(/^rule\.(\w+)-/, "$1."), reason(rule, params));
  }

  has(name: string): boolean {
    return this.#get(name) !== undefined;
  }

  text(name: string): string {
    const value = this.#get(name);
    if (value === undefined || typeof value === "string") return value ?? "";
    this.report(this.at(name), "field.type", reason("rule.field-type-2", { value: quote(value) }));
    return "";
  }

  flag(name: string, fallback: boolean): boolean {
    const value = this.#get(name);
    if (value === undefined || typeof value === "boolean") return value ?? fallback;
    this.report(this.at(name), "field.type", reason("rule.field-type-3", { value: quote(value) }));
    return fallback;
  }

  /** A whole number from `min` to `max`; undefined if the field is absent or wrong. */
  integer(name: string, min: number, max: number): number | undefined {
    const value = this.#get(name);
    if (value === undefined) return undefined;
    if (typeof value === "number" && Number.isInteger(value) && min <= value && value <= max) return value;
    this.reject(name, "rule.field-range", { value: quote(value), min, max });
    return undefined;
  }

  texts(name: string): string[] {
    return this.#list(name).flatMap((value, index) => {
      if (typeof value === "string") return [value];
      this.report(
        `${this.at(name)}[${index}]`,
        "field.type",
        reason("rule.field-type-2", { value: quote(value) }),
      );
      return [];
    });
  }

  /** Like {@link texts}, but also reports duplicates. */
  uniqueTexts(name: string): string[] {
    const texts = this.texts(name);
    for (const [index, text] of texts.entries()) {
      const first = texts.indexOf(text);
      if (first === index) continue;
      const sentence = reason("rule.list-duplicate", { text, path: this.at(name), first });
      this.report(`${this.at(name)}[${index}]`, "list.duplicate", sentence);
    }
    return texts;
  }

  textMap(name: string): Record<string, string> {
    const reader = this.object(name);
    return Object.fromEntries(Object.keys(reader.#fields).map((key) => [key, reader.text(key)]));
  }

  /** An absent object reads as an empty one. */
  object(name: string): FieldReader {
    return new FieldReader(this.#get(name), this.at(name), this.report);
  }

  objects(name: string): FieldReader[] {
    return this.#list(name).map((value, index) => {
      const path = `${this.at(name)}[${index}]`;
      if (value === null || value === undefined) this.report(path, "field.type", reason("rule.field-type-4"));
      return new FieldReader(value, path, this.report);
    });
  }

  #list(name: string): readonly unknown[] {
    const value = this.#get(name);
    if (value === undefined || Array.isArray(value)) return value ?? [];
    this.report(this.at(name), "field.type", reason("rule.field-type-5", { value: quote(value) }));
    return [];
  }

  /** Null counts as absent, as in the API server. */
  #get(name: string): unknown {
    return Object.hasOwn(this.#fields, name) ? (this.#fields[name] ?? undefined) : undefined;
  }
}

/** A value as JSON, cut to a length that fits a message. */
export function quote(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value);
  return text.length > 80 ? `${text.slice(0, 77)}...` : text;
}
