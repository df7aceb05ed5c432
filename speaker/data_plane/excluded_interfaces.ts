/* Parses MetalLB's file `excludel2.yaml`, which lists the interfaces on which no address is announced. */
import { nearestName } from "#core/schema/mod.ts";
import { decodeText, readYaml } from "#k8s/yaml/mod.ts";

const key = "announcedInterfacesToExclude";
const allowed = `allowed is "${key}:" with a list of regular expressions, such as "^docker.*"`;

/**
 * Returns the file's regular expressions in JavaScript's syntax. Throws an Error that names the file, the entry and what is
 * allowed.
 */
export function parseExcludedInterfaces(file: string | Uint8Array, path: string): string[] {
  return listOf(file, path).map((pattern, index) => {
    const problem = problemOf(pattern);
    if (problem === undefined) return translate(pattern);
    throw new Error(
      `cannot read ${path}: ${key}[${index}] is "${pattern}", which is no regular expression: ${problem}; allowed is one that matches names of interfaces, such as "^docker.*" or "^(eth1|bond0)$"`,
    );
  });
}

function listOf(file: string | Uint8Array, path: string): string[] {
  const fail = (what: string) => new Error(`cannot read ${path}: ${what}`);
  let content: unknown;
  try {
    content = readYaml(typeof file === "string" ? file : decodeText(file));
  } catch (cause) {
    throw fail((cause as Error).message);
  }
  if (content === undefined) return [];
  if (typeof content !== "object" || content === null || Array.isArray(content)) {
    throw fail(`the file has no keys; ${allowed}`);
  }
  const fields = content as Readonly<Record<string, unknown>>;
  if (!Object.hasOwn(fields, key)) throw fail(withoutKey(fields));
  const list = fields[key] ?? [];
  if (!Array.isArray(list)) throw fail(`${key} is no list; ${allowed}`);
  const wrong = list.findIndex((entry) => typeof entry !== "string");
  if (wrong !== -1) throw fail(`${key}[${wrong}] is no text; ${allowed}`);
  return list;
}

/** A misspelt key would exclude nothing, and the speaker would answer on the interfaces that should be excluded. */
function withoutKey(fields: Readonly<Record<string, unknown>>): string {
  const names = Object.keys(fields);
  if (fields.kind === "ConfigMap") {
    return `it holds a whole ConfigMap; only what stands under "excludel2.yaml:" belongs into the file; ${allowed}`;
  }
  const meant = names.find((name) => nearestName(name, [key]) !== undefined);
  if (meant !== undefined) return `unknown key "${meant}"; did you mean "${key}"?`;
  return `the key "${key}" is missing; there is only ${names.map((name) => `"${name}"`).join(", ")}; ${allowed}`;
}

function problemOf(pattern: string): string | undefined {
  const unknown = /\\[pPQEC]|\[:(?!(?:alpha|digit|alnum|lower|upper|space|word|xdigit):\])/.exec(pattern);
  if (unknown) return `"${unknown[0]}" is not understood here`;
  try {
    // Each pattern is compiled alone, because "a)(b" would compile inside the group that joins it with the others.
    new RegExp(translate(pattern));
    return undefined;
  } catch (error) {
    return (error as SyntaxError).message.replace(/^Invalid regular expression: /, "");
  }
}

const classes: Record<string, string> = {
  alpha: "a-zA-Z",
  digit: "0-9",
  alnum: "0-9a-zA-Z",
  lower: "a-z",
  upper: "A-Z",
  space: "\\s",
  word: "\\w",
  xdigit: "0-9a-fA-F",
};

/** Translates MetalLB's RE2 expressions (github.com/google/re2/wiki/Syntax) where JavaScript's syntax differs. */
function translate(pattern: string): string {
  const flags = /^\(\?([is]+)\)/.exec(pattern);
  const rest = (flags ? pattern.slice(flags[0].length) : pattern)
    .replace(/\[:(\w+):\]/g, (whole, name: string) => classes[name] ?? whole)
    .replaceAll("\\A", "^")
    .replaceAll("\\z", "$")
    .replaceAll("(?P<", "(?<");
  return flags ? `(?${flags[1]}:${rest})` : rest;
}
