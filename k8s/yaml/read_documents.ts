import { type Document, isNode, LineCounter, parseAllDocuments, visit, type YAMLError } from "yaml";
import { withPlainLines } from "./decode_text.ts";
import { binaryTag, kubernetesTags } from "./scalars.ts";

export interface YamlDocument {
  /** The content as JSON; undefined if there is a `fault`. */
  readonly value: unknown;
  /** Its first line with content, counted from 1. */
  readonly line: number;
  /** Why it cannot be read. */
  readonly fault?: YamlFault;
  /** Keys that a mapping has twice. kubectl silently uses the last one. */
  readonly repeatedKeys: readonly { readonly key: string; readonly line: number }[];
  /** Numbers with a leading 0, which are octal: `064500` is 26944. */
  readonly octalNumbers: readonly { readonly text: string; readonly value: number; readonly line: number }[];
  /** The line of the value at a path such as `["items", 0]`, or of its nearest existing parent. */
  lineOf(path: readonly (string | number)[]): number;
}

export interface YamlFault {
  readonly line: number;
  readonly message: string;
  /** The probable cause, copied from a web page or a chat: a character such as `U+00A0`, or a line of Markdown. */
  readonly copied?: string;
}

export interface ReadOptions {
  /** Every scalar stays a string, so that a password such as `007` does not become a number. */
  readonly asWritten?: boolean;
}

/**
 * How often a document may use anchors. A few anchors that each contain many others would otherwise grow to gigabytes;
 * kubectl refuses those, too.
 */
export const aliasesMax = 10_000;

/**
 * Every non-empty document of a text, read as kubectl reads it: YAML documents, or JSON objects in a row. A faulty
 * document does not hide the others.
 */
export function readDocuments(source: string, options: ReadOptions = {}): YamlDocument[] {
  const text = withPlainLines(source);
  return partsOf(text).flatMap(({ start, end }) => {
    const lines = new LineCounter();
    const firstLine = text.slice(0, start).split("\n").length;
    const lineAt = (offset: number) => firstLine + lines.linePos(offset).line - 1;
    const documents = parseAllDocuments(text.slice(start, end), {
      schema: "failsafe",
      customTags: [binaryTag, ...(options.asWritten === true ? [] : kubernetesTags)],
      // They would give sets, dates and buffers, which JSON lacks.
      resolveKnownTags: false,
      merge: true,
      prettyErrors: false,
      logLevel: "error",
      lineCounter: lines,
    });
    const keyAt = (offset: number) => /^["']?([^\s:"']*)/.exec(text.slice(start + offset))?.[1] ?? "";
    return [...documents].flatMap((document) => {
      const read = readDocument(document, lineAt, keyAt);
      if (!read?.fault) return read ?? [];
      return { ...read, fault: explained(read.fault, text.split("\n")) };
    });
  });
}

/**
 * The first document of a text, as for a program's configuration. Undefined if it is empty. Throws an Error with the
 * line if it is not YAML.
 */
export function readYaml(source: string): unknown {
  const [first] = readDocuments(source);
  if (first?.fault) throw new Error(`line ${first.fault.line}: it is not YAML: ${first.fault.message}`);
  return first?.value;
}

function readDocument(
  document: Document,
  lineAt: (offset: number) => number,
  keyAt: (offset: number) => string,
): YamlDocument | undefined {
  const { contents } = document;
  const isRepeated = ({ code }: YAMLError) => code === "DUPLICATE_KEY";
  const line = lineAt(contents?.range?.[0] ?? 0);
  const repeatedKeys = document.errors.filter(isRepeated).map(({ pos: [offset] }) => ({
    key: keyAt(offset),
    line: lineAt(offset),
  }));
  const lineOf = (path: readonly (string | number)[]): number => {
    for (let length = path.length; length > 0; length--) {
      const node = document.getIn(path.slice(0, length), true);
      if (isNode(node) && node.range) return lineAt(node.range[0]);
    }
    return line;
  };
  const common = { line, repeatedKeys, octalNumbers: octalsIn(document, lineAt), lineOf };
  const error = document.errors.find((each) => !isRepeated(each));
  if (error) {
    return { ...common, value: undefined, fault: { line: lineAt(error.pos[0]), message: error.message } };
  }
  try {
    refuseCycles(document);
    const value: unknown = document.toJS({ maxAliasCount: aliasesMax });
    return value === null || value === "" ? undefined : { ...common, value };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const message = /alias count/.test(cause.message)
      ? `anchors are used more than ${aliasesMax} times`
      : cause.message;
    return { ...common, value: undefined, fault: { line, message } };
  }
}

function refuseCycles(document: Document): void {
  visit(document, {
    Alias(_, alias, parents) {
      const isCycle = parents.some(
        (each) => isNode(each) && each.anchor === alias.source && each === alias.resolve(document),
      );
      if (isCycle) throw new Error(`the anchor "${alias.source}" contains itself`);
    },
  });
}

function octalsIn(document: Document, lineAt: (offset: number) => number): YamlDocument["octalNumbers"] {
  const found: { text: string; value: number; line: number }[] = [];
  visit(document, {
    Scalar(_key, { value, source, range }) {
      if (typeof value !== "number" || source === undefined || !/^[-+]?0[0-9_]/.test(source)) return;
      if (value !== Number(source)) found.push({ text: source, value, line: lineAt(range?.[0] ?? 0) });
    },
  });
  return found;
}

/** Look like a space or like nothing, and are not allowed in YAML. */
const unusualSpace = /[\u00a0\u1680\u2000-\u200f\u2028\u2029\u202f\u205f\u3000\ufeff]/;

/** The parser often reports a later line, or a consequence of the error. */
function explained(fault: YamlFault, lines: readonly string[]): YamlFault {
  for (let line = Math.max(1, fault.line - 1); line <= fault.line + 1; line++) {
    const text = lines[line - 1] ?? "";
    if (text.startsWith("```")) {
      return { line, message: "``` belongs to Markdown; remove the line", copied: "```" };
    }
    const code = unusualSpace.exec(text)?.[0].charCodeAt(0);
    if (code !== undefined) {
      const copied = `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
      return {
        line,
        message: `there is an unusual or invisible character (${copied}); write a space`,
        copied,
      };
    }
  }
  return fault;
}

/** Splits JSON objects in a row, as `jq` and `cat *.json` write them; any other text is one part. */
function partsOf(text: string): { start: number; end: number }[] {
  const whole = [{ start: 0, end: text.length }];
  if (!/^\s*\{/.test(text)) return whole;
  const objects: { start: number; end: number }[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}]/g)) {
    if (token === "{" && depth++ === 0) start = index;
    if (token === "}" && --depth === 0) objects.push({ start, end: index + 1 });
  }
  const between = objects.map(({ end }, index) => text.slice(end, objects[index + 1]?.start));
  return depth === 0 && between.every((gap) => gap.trim() === "") ? objects : whole;
}
