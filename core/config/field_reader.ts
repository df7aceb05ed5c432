import { type Reason, type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
/** Reports a fault at a path. */
export type Report = (path: string, code: string, why: Reason) => void;

export type Rule = Extract<ReasonCode, `rule.${string}`>;

/** The issue is named after the rule: `rule.peer-zone` gives `peer.zone`, and `rule.field-type-2` gives `field.type`. */
export function reject(report: Report, path: string, rule: Rule, params?: ReasonParams): void {
  report(path, rule.replace(/^rule\.(\w+)-(.*?)(-\d)?$/, "$1.$2"), reason(rule, params));
}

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
    if (!isRecord(value) && value !== undefined && value !== null) {
      reject(report, path, "rule.field-type", { value: quote(value) });
    }
    this.#fields = isRecord(value) ? value : {};
  }

  at(name: string): string {
    return `${this.path}.${name}`;
  }

  /** Reports a field that breaks a rule. */
  reject(name: string, rule: Rule, params?: ReasonParams): void {
    reject(this.report, this.at(name), rule, params);
  }

  has(name: string): boolean {
    return this.#get(name) !== undefined;
  }

  text(name: string): string {
    const value = this.#get(name);
    if (value === undefined || typeof value === "string") return value ?? "";
    this.reject(name, "rule.field-type-2", { value: quote(value) });
    return "";
  }

  flag(name: string, fallback: boolean): boolean {
    const value = this.#get(name);
    if (value === undefined || typeof value === "boolean") return value ?? fallback;
    this.reject(name, "rule.field-type-3", { value: quote(value) });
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
      this.reject(`${name}[${index}]`, "rule.field-type-2", { value: quote(value) });
      return [];
    });
  }

  /** Like {@link texts}, but also reports duplicates. */
  uniqueTexts(name: string): string[] {
    const texts = this.texts(name);
    for (const [index, text] of texts.entries()) {
      const first = texts.indexOf(text);
      if (first === index) continue;
      this.reject(`${name}[${index}]`, "rule.list-duplicate", { text, path: this.at(name), first });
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
      if (value === null || value === undefined) reject(this.report, path, "rule.field-type-4");
      return new FieldReader(value, path, this.report);
    });
  }

  #list(name: string): readonly unknown[] {
    const value = this.#get(name);
    if (value === undefined || Array.isArray(value)) return value ?? [];
    this.reject(name, "rule.field-type-5", { value: quote(value) });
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
