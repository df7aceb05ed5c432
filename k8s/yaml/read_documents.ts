import { type Document, isNode, LineCounter, visit, type YAMLError } from "yaml";
import { type InputLimits, inputLimits, LimitError } from "#core/input/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { checkSizes, parseYaml } from "#yaml/mod.ts";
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
  /** The limit that the text exceeds. */
  readonly limit?: Reason;
}

export interface ReadOptions {
  /** Every scalar stays a string, so that a password such as `007` does not become a number. */
  readonly asWritten?: boolean;
  /** The whole text has the limits of one object. */
  readonly isOneObject?: boolean;
  readonly limits?: InputLimits;
}

/**
 * Every non-empty document of a text, read as kubectl reads it: YAML documents, or JSON objects in a row. A faulty
 * document does not hide the others, unless it exceeds a limit.
 */
export function readDocuments(source: string, options: ReadOptions = {}): YamlDocument[] {
  const text = withPlainLines(source);
  const { limits = inputLimits } = options;
  let firstLine = 1;
  try {
    const parts = partsOf(text, limits);
    if (options.isOneObject && parts.length > limits.documents)
      throw new LimitError(reason("input.documents", { limit: limits.documents }));
    if (parts.length > 1) checkSizes(parts.map((part) => part.trimStart()).join("\n"), options);
    return parts.flatMap((part) => {
      const documents = readPart(part, firstLine, options);
      if (parts.length > 1) firstLine += part.split("\n").length - 1;
      return documents;
    });
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    const line = firstLine + error.line - 1;
    const fault = { line, message: error.message, limit: error.why };
    return [{ value: undefined, line, fault, repeatedKeys: [], octalNumbers: [], lineOf: () => line }];
  }
}

function readPart(text: string, firstLine: number, options: ReadOptions): YamlDocument[] {
  const lines = new LineCounter();
  const lineAt = (offset: number): number => firstLine + lines.linePos(offset).line - 1;
  const textOf = (line: number): string => {
    const start = lines.lineStarts[line - firstLine];
    return start === undefined ? "" : text.slice(start, lines.lineStarts[line - firstLine + 1]);
  };
  const documents = parseYaml(text, {
    schema: "failsafe",
    customTags: [binaryTag, ...(options.asWritten === true ? [] : kubernetesTags)],
    // They would give sets, dates and buffers, which JSON lacks.
    resolveKnownTags: false,
    merge: true,
    isOneObject: options.isOneObject,
    limits: options.limits,
    logLevel: "error",
    lineCounter: lines,
  });
  return documents.flatMap((document) => {
    const read = readDocument(document, text, lineAt);
    return read?.fault ? { ...read, fault: explained(read.fault, textOf) } : (read ?? []);
  });
}

/**
 * The first document of a text, as for a program's configuration. Undefined if it is empty. Throws an Error with the
 * line if it is not YAML.
 */
export function readYaml(source: string): unknown {
  const [first] = readDocuments(source);
  const { fault } = first ?? {};
  if (fault) throw new Error(`line ${fault.line}: ${fault.limit ? "" : "it is not YAML: "}${fault.message}`);
  return first?.value;
}

type LineAt = (offset: number) => number;

function readDocument(document: Document, text: string, lineAt: LineAt): YamlDocument | undefined {
  const { contents } = document;
  const isRepeated = ({ code }: YAMLError) => code === "DUPLICATE_KEY";
  const line = lineAt(contents?.range?.[0] ?? 0);
  const repeatedKeys = document.errors.filter(isRepeated).map(({ pos: [offset] }) => ({
    key: /^["']?([^\s:"']*)/.exec(text.slice(offset))?.[1] ?? "",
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
    const value: unknown = document.toJS({ maxAliasCount: -1 });
    return value === null || value === "" ? undefined : { ...common, value };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    return { ...common, value: undefined, fault: { line, message: cause.message } };
  }
}

function octalsIn(document: Document, lineAt: LineAt): YamlDocument["octalNumbers"] {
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
function explained(fault: YamlFault, textOf: (line: number) => string): YamlFault {
  for (let line = Math.max(1, fault.line - 1); line <= fault.line + 1; line++) {
    const text = textOf(line);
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
function partsOf(text: string, limits: InputLimits): string[] {
  if (!/^\s*\{/.test(text)) return [text];
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  let isInString = false;
  for (let at = 0; at < text.length && parts.length <= limits.documents; at++) {
    const character = text.charAt(at);
    if (isInString && character === "\\") at++;
    else if (depth === 0 && character !== "{" && character.trim() !== "") return [text];
    else if (character === '"') isInString = !isInString;
    else if (!isInString && character === "{") depth++;
    else if (!isInString && character === "}" && --depth === 0) {
      parts.push(text.slice(start, at + 1));
      start = at + 1;
    }
  }
  return depth === 0 ? parts : [text];
}
