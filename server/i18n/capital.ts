/**
 * Our English texts begin with a small letter, because a terminal shows them after a label. A page shows them as sentences.
 *
 * The first word alone does not tell whether it may get a capital: a node can be called "master", and a BGPPeer "router". So a
 * text gets one only if it begins like one of our templates that begins with a plain word. "router core-1 refuses the session"
 * begins like `router {name} refuses the session`, and "router refuses the session", in which "router" is the name, does not.
 */

import { outageCauses, problemTable } from "#core/problem/mod.ts";
import { reasonTexts } from "#core/reason/mod.ts";
import { messagesEn } from "./messages/mod.ts";

/** Names of programs and fields that look like plain words. */
const names: ReadonlySet<string> = new Set([
  "helm",
  "ip",
  "kind",
  "kubectl",
  "memberlist",
  "metallb",
  "nft",
  "nftables",
]);
const plainFirstWord = /^[a-z]+(?=[,:;.]?(?: |$))/;
const comparedWords = 4;

let openings: ReadonlyMap<string, RegExp> | undefined;

export function withCapital(text: string): string {
  const [word] = plainFirstWord.exec(text) ?? [];
  if (word === undefined || names.has(word)) return text;
  openings ??= openingsByFirstWord();
  return openings.get(word)?.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
}

function openingsByFirstWord(): Map<string, RegExp> {
  const templates = [
    ...Object.values(problemTable).flatMap(({ text, remedy }) => [text.en, remedy.en]),
    ...Object.values(outageCauses).map(({ en }) => en),
    ...Object.values(reasonTexts),
    ...Object.values(messagesEn),
  ].flatMap((template) => template.split("|"));
  const plain = templates.filter((template) => plainFirstWord.test(template));
  const groups = Map.groupBy(plain, (template) => plainFirstWord.exec(template)?.[0] ?? "");
  return new Map(
    Array.from(groups, ([word, own]) => [word, new RegExp(`^(?:${own.map(openingOf).join("|")})`)]),
  );
}

/** A pattern for the first words of a template. */
function openingOf(template: string): string {
  // A headline ends with the first sentence. `fillTemplate` drops backticks, and may drop the noun before a name.
  const [sentence = ""] = template.replaceAll("`", "").split(/\.(?: |$)/);
  const words = sentence.replace(/(?<= )(?:node|router) (?=\{)/g, "").split(" ");
  const literals = words
    .slice(0, comparedWords)
    .join(" ")
    .split(/\{\w+\}/);
  // The name after a noun is one word. Any other value may have several.
  const value = /^(?:node|router|pool) /.test(sentence) ? "\\S+" : ".*";
  // A single word is a label, and says nothing about a longer text.
  return literals.map(RegExp.escape).join(value) + (words.length === 1 ? "\\.?$" : "");
}
