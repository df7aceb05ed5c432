import {
  Composer,
  CST,
  type Document,
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  Parser,
  visit,
  YAMLParseError,
} from "yaml";
import { type InputLimits, inputLimits, LimitError } from "#core/input/mod.ts";
import { type ReasonCode, reason } from "#core/reason/mod.ts";

type Options = NonNullable<ConstructorParameters<typeof Composer>[0]> & {
  /** The whole text has the limits of one object. */
  readonly isOneObject?: boolean | undefined;
  readonly limits?: InputLimits | undefined;
};

/** A line such as `- name: value` has four lexemes besides white space. */
const lexemesPerEntry = 4;
/** Only the first error of a document is shown, and each one takes a stack trace. */
const errorsMax = 100;

/**
 * The documents of a text, with their syntax errors; an empty text has an empty one. Throws a {@link LimitError}. Each
 * limit is tested before the work that it bounds.
 */
export function parseYaml(text: string, options: Options = {}): [Document.Parsed, ...Document.Parsed[]] {
  const { isOneObject = false, limits = inputLimits } = options;
  checkSizes(text, options);
  const lines = options.lineCounter ?? new LineCounter();
  const composer = new Composer({ ...options, uniqueKeys: false });
  const tokens = tokensOf(text, lines, isOneObject, limits);
  const documents = composer.compose(
    isOneObject ? withFewErrors(tokens, composer) : tokens,
    true,
    text.length,
  );
  return Array.from(documents, (document, index) => {
    if (index >= limits.documents)
      throw new LimitError(reason("input.documents", { limit: limits.documents }));
    const isWholeList = !isOneObject && isList(text.slice(document.range[0], document.range[2]));
    checkExpansion(document, isWholeList, lines, limits);
    findRepeatedKeys(document);
    return document;
  }) as [Document.Parsed, ...Document.Parsed[]];
}

/** Counts without parsing, so that 50 MB are refused at once. */
export function checkSizes(text: string, { isOneObject, limits = inputLimits }: Options = {}): void {
  const total = { documents: 0, entries: 0, lines: 1 };
  const refuse = (code: ReasonCode, limit: number): never => {
    throw new LimitError(reason(code, { limit }), total.lines);
  };
  // A line that begins with "{" starts the next of several JSON objects.
  const separator = /\n(?=---\s|\{)/g;
  for (let start = 0; start < text.length; ) {
    const end = !isOneObject && separator.exec(text) ? separator.lastIndex : text.length;
    const document = text.slice(start, end);
    const isObject = isOneObject || !isList(document);
    if (isObject && document.length > limits.objectBytes)
      refuse("input.object-size", limits.objectBytes / 2 ** 20);
    const { lines, entries } = count(document);
    if (isObject && entries > limits.objectEntries) refuse("input.object-entries", limits.objectEntries);
    total.entries += entries;
    if (total.entries > limits.textEntries) refuse("input.text-entries", limits.textEntries);
    if (++total.documents > limits.documents) refuse("input.documents", limits.documents);
    total.lines += lines;
    start = end;
  }
}

/** A List holds many objects, so only the limits of the whole text apply. */
function isList(document: string): boolean {
  return /\bkind"?: *["']?\w*List\b/.test(document);
}

function count(text: string): { lines: number; entries: number } {
  let lines = 0;
  let commas = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === "\n") lines++;
    else if (text[at] === "," && text[at + 1] !== "\n") commas++;
  }
  return { lines, entries: lines + commas };
}

/**
 * The parser keeps its own stack. Everything after it recurses, and takes quadratic time in the depth. One line can have any number
 * of nodes or errors without a comma, so the lexemes of an object are counted too.
 */
function* tokensOf(
  text: string,
  lines: LineCounter,
  isOneObject: boolean,
  limits: InputLimits,
): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  const refuse = (code: ReasonCode, limit: number): never => {
    throw new LimitError(reason(code, { limit }), lines.linePos(parser.offset).line);
  };
  let lexemes = 0;
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    // The stack also holds the document and a scalar.
    if (parser.stack.length > limits.depth + 2) refuse("input.depth", limits.depth);
    if (!isOneObject || lexeme === CST.SCALAR || lexeme.trim() === "") continue;
    if (++lexemes > lexemesPerEntry * limits.objectEntries)
      refuse("input.object-entries", limits.objectEntries);
  }
  yield* parser.end();
}

/** The library has no limit for errors, and finds one in every two characters of some texts. */
function* withFewErrors(tokens: Iterable<CST.Token>, composer: Composer): Generator<CST.Token> {
  let errors = 0;
  const report = Reflect.get(composer, "onError");
  Reflect.set(composer, "onError", (source: unknown, code: string, message: string, isWarning?: boolean) => {
    if (!isWarning && ++errors <= errorsMax) report(source, code, message);
  });
  for (const token of tokens) if (token.type !== "error" || ++errors <= errorsMax) yield token;
}

/** The library compares each key with all before it, which takes minutes for a mapping at the limit. */
function findRepeatedKeys(document: Document.Parsed): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0] = key.range ?? [];
        if (seen.has(key.value))
          document.errors.push(
            new YAMLParseError([start, start + 1], "DUPLICATE_KEY", "Map keys must be unique"),
          );
        seen.add(key.value);
      }
    },
  });
}

interface Size {
  depth: number;
  values: number;
  bytes: number;
}

/** The limits again, for the document with a copy in place of each alias. It makes no such copy. */
function checkExpansion(
  document: Document.Parsed,
  isWholeList: boolean,
  lines: LineCounter,
  limits: InputLimits,
): void {
  /** Undefined while the anchor's node is being measured. */
  const anchors = new Map<string, Size | undefined>();
  const added = { aliases: 0, values: 0, bytes: 0 };
  const valuesMax = isWholeList ? limits.textEntries : limits.objectEntries;
  const refuse = (node: Node, code: ReasonCode, params: Record<string, string | number>): never => {
    throw new LimitError(reason(code, params), lines.linePos(node.range?.[0] ?? 0).line);
  };

  function measure(node: unknown): Size {
    const size = { depth: 0, values: 1, bytes: isScalar(node) ? (node.source?.length ?? 0) : 0 };
    if (!isNode(node)) return size;
    if (isAlias(node)) {
      const copy = anchors.get(node.source);
      if (!copy)
        return anchors.has(node.source) ? refuse(node, "input.cycle", { anchor: node.source }) : size;
      added.values += copy.values;
      added.bytes += copy.bytes;
      if (++added.aliases > limits.aliases) refuse(node, "input.aliases", { limit: limits.aliases });
      if (added.values > valuesMax || added.bytes > limits.objectBytes)
        refuse(node, "input.expansion", { values: valuesMax, megabytes: limits.objectBytes / 2 ** 20 });
      return copy;
    }
    if (node.anchor) anchors.set(node.anchor, undefined);
    if (isCollection(node)) {
      size.depth = 1;
      for (const child of node.items.flatMap((item) => (isPair(item) ? [item.key, item.value] : [item]))) {
        const inner = measure(child);
        size.depth = Math.max(size.depth, inner.depth + 1);
        size.values += inner.values;
        size.bytes += inner.bytes;
      }
      if (size.depth > limits.depth) refuse(node, "input.depth", { limit: limits.depth });
    }
    // A node inside this one may have taken the name.
    if (node.anchor && !anchors.get(node.anchor)) anchors.set(node.anchor, size);
    return size;
  }
  measure(document.contents);
}
