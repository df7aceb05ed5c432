import type { Reason } from "#core/reason/mod.ts";
import type { Report } from "../field_reader.ts";

export const prefix = "metallb.io/";
/** Used before MetalLB 0.15. */
export const formerPrefix = "metallb.universe.tf/";

/** A text in English and Korean; for the docs in Markdown. */
export interface Translated {
  readonly en: string;
  readonly ko: string;
}

/** `code` is the end of the code; by default that of the reason. */
export type RejectValue = (why: Reason, code?: string) => void;

/** The values that an annotation can have. */
export interface ValueType<Value> {
  /** Undefined if the text is rejected or says nothing. A list keeps its valid entries. */
  parse(text: string, reject: RejectValue, name: string): Value | undefined;
  readonly allowed: Translated;
  /** All allowed values, if a form can offer them. */
  readonly choices?: readonly string[];
}

/** A row of the table, without the name. */
export interface AnnotationRow<Value> {
  readonly value: ValueType<Value>;
  /** Applies if the annotation is absent or wrong. */
  readonly default?: string;
  readonly example?: string;
  readonly help: Translated;
  /** An annotation with a label is a field of the console's form. */
  readonly label?: Translated;
  /** MetalLB also has it with {@link formerPrefix}. */
  readonly hasFormerName?: true;
  /** The program for each annotation of other load balancers that says the same. */
  readonly foreignNames?: Readonly<Record<string, string>>;
  /** The product writes it; it is no configuration. */
  readonly isState?: true;
}

/** A view of a Service or a Node, or the `metadata` of any object. */
export interface Annotated {
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export interface Annotation<Value = unknown> extends AnnotationRow<Value> {
  /** The annotation's name, including its prefix. */
  readonly name: string;
  readonly formerName: string | undefined;
  /** The annotation's path, as validation errors name it. */
  readonly path: string;
  /** The value as it is written. The current spelling of the name takes precedence, even if its value is empty. */
  text(object: Annotated): string | undefined;
  /** The first of its foreign names that the object has, unless it has ours. */
  foreignOf(object: Annotated): { name: string; program: string; text: string } | undefined;
  /** The parsed value, or the default. */
  read(object: Annotated, reject?: RejectValue): Value;
  /** Reads the value, and reports each fault as a validation error whose code begins with `subject`, such as `pool`. */
  check(object: Annotated, subject: string, report: Report): Value;
  /** What is wrong with the value. */
  faults(object: Annotated): Reason[];
  /** A merge patch of `metadata.annotations` that sets it, or with null removes it. It removes the former spelling. */
  patch(text: string | null): Record<string, string | null>;
}

export function annotation<Value>(
  word: string,
  row: AnnotationRow<Value> & { default: string },
): Annotation<Value>;
export function annotation<Value>(word: string, row: AnnotationRow<Value>): Annotation<Value | undefined>;
export function annotation<Value>(word: string, row: AnnotationRow<Value>): Annotation<Value | undefined> {
  const name = prefix + word;
  const formerName = row.hasFormerName && formerPrefix + word;
  const path = `metadata.annotations["${name}"]`;
  const foreignNames = Object.entries(row.foreignNames ?? {});
  const fallback = row.default === undefined ? undefined : row.value.parse(row.default, ignore, name);

  function text({ annotations }: Annotated): string | undefined {
    // A manifest that no API server has checked can have a number or null here.
    const written: unknown = annotations?.[name] ?? (formerName && annotations?.[formerName]);
    return written === undefined || written === null ? undefined : String(written);
  }

  function read(object: Annotated, reject: RejectValue = ignore): Value | undefined {
    const written = text(object);
    return written === undefined ? fallback : (row.value.parse(written, reject, name) ?? fallback);
  }

  return {
    ...row,
    name,
    formerName,
    path,
    text,
    read,
    foreignOf(object) {
      const [name, program] = foreignNames.find(([each]) => object.annotations?.[each] !== undefined) ?? [];
      if (!name || !program || text(object) !== undefined) return undefined;
      return { name, program, text: String(object.annotations?.[name]) };
    },
    check: (object, subject, report) =>
      read(object, (why, code = why.code.replace("rule.", "")) => report(path, `${subject}.${code}`, why)),
    faults(object) {
      const faults: Reason[] = [];
      read(object, (why) => faults.push(why));
      return faults;
    },
    patch: (value) => ({ [name]: value, ...(formerName && { [formerName]: null }) }),
  };
}

/** Whether the object has one of the annotations. */
export function hasAny(object: Annotated, annotations: readonly Annotation[]): boolean {
  return annotations.some((each) => each.text(object) !== undefined);
}

function ignore(): void {}
