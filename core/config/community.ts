import { type Reason, reason } from "#core/reason/mod.ts";
import type { FieldReader } from "./field_reader.ts";
import type { CommunityText } from "./types.ts";

/** Returns RFC 1997 `A:B` or RFC 8092 `large:X:Y:Z` in canonical form, or the fault in the text. */
export function parseCommunity(text: string): { value: CommunityText } | { wrong: Reason } {
  const parts = text.split(":");
  const isLarge = parts.length === 4;
  if (!isLarge && parts.length !== 2) return { wrong: reason("rule.community-form", { text }) };
  if (isLarge && parts[0] !== "large") {
    return { wrong: reason("rule.community-large", { text, first: parts[0] ?? "" }) };
  }
  const numbers = isLarge ? parts.slice(1) : parts;
  const max = isLarge ? 0xffff_ffff : 0xffff;
  const bad = numbers.find((part) => !/^\d{1,12}$/.test(part) || Number(part) > max);
  if (bad !== undefined) return { wrong: reason("rule.community-number", { text, bad, max }) };
  return { value: `${isLarge ? "large:" : ""}${numbers.map(Number).join(":")}` };
}

export interface Alias {
  readonly name: string;
  readonly value: CommunityText;
  readonly path: string;
}

/** The aliases of one Community object. */
export function parseAliases(spec: FieldReader): Alias[] {
  const aliases: Alias[] = [];
  for (const entry of spec.objects("communities")) {
    const name = entry.text("name");
    if (name === "") entry.reject("name", "rule.community-name-missing");
    const first = aliases.find((alias) => alias.name === name);
    if (first) {
      entry.reject("name", "rule.community-duplicate-2", { name, path: first.path });
    }
    const text = entry.text("value");
    const parsed = parseCommunity(text);
    if ("wrong" in parsed) entry.report(entry.at("value"), "community.malformed", parsed.wrong);
    else aliases.push({ name, value: parsed.value, path: entry.at("name") });
  }
  return aliases;
}
