import { shell } from "#core/shell/mod.ts";

type Values = Readonly<Record<string, string | number>>;

/** A placeholder, with the noun that introduces it, as in `node {node}`. */
const placeholder = /(?:(\bnode|\brouter|라우터) )?\{(\w+)\}/gi;
const isoTime = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/;
/** The parameters that hold a time. A time that a user wrote, in any other parameter, is quoted as it is. */
const timeParameters: ReadonlySet<string> = new Set(["until"]);

/**
 * Replaces each `{name}` in a text by its value. A placeholder without a value stays, so that the mistake is visible. Only a last
 * sentence of details is left out, because a stored reason may be older than its details.
 *
 * A name often says what it names. The noun before such a value is left out: `node {node}` becomes "node3" for the node
 * node3, and "node alpha" for the node alpha.
 *
 * A command with placeholders stands between backticks. Its values are quoted for a shell, and the backticks are left out.
 */
export function fillTemplate(template: string, values: Values): string {
  const text = values.details === undefined ? template.replace(/\. \{details\}$/, "") : template;
  const parts = text.split("`");
  return parts.map((part, index) => (index % 2 === 0 ? fillProse : fillCommand)(part, values)).join("");
}

function fillCommand(command: string, values: Values): string {
  return command.replace(/\{(\w+)\}/g, (whole, name: string) =>
    values[name] === undefined ? whole : shell`${values[name]}`,
  );
}

function fillProse(prose: string, values: Values): string {
  return prose.replace(placeholder, (whole, noun: string | undefined, name: string) => {
    if (values[name] === undefined) return whole;
    const value = readable(name, String(values[name]));
    return noun === undefined || repeats(value, noun) ? value : `${noun} ${value}`;
  });
}

/** Names are in Latin letters, also in a Korean text. */
function repeats(value: string, noun: string): boolean {
  return value.toLowerCase().includes(noun === "라우터" ? "router" : noun.toLowerCase());
}

/** A time stays in ISO format in the JSON, and is written like the console's other times in a sentence. */
function readable(name: string, value: string): string {
  return timeParameters.has(name) ? value.replace(isoTime, "$1 $2 UTC") : value;
}
