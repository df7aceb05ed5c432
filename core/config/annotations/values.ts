/** Values of one word: flags, choices, durations, names. Those with a grammar of their own are in lists.ts. */
import { assert } from "#core/bytes/mod.ts";
import { formatDuration, parseDuration } from "#core/duration/mod.ts";
import { isInterfacePattern } from "#core/net/mod.ts";
import { type Reason, type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
import { quote } from "../field_reader.ts";
import { isHostName } from "../pool_leases.ts";
import type { RejectValue, Translated, ValueType } from "./annotation.ts";

/**
 * Reads `true` or `false` in any letter case, with spaces around it, and also yes, no, on, off, 1 and 0. Undefined for
 * anything else; an empty text is `whenEmpty`.
 */
export function parseFlag(text: string, whenEmpty = false): boolean | undefined {
  const word = text.trim().toLowerCase();
  if (word === "") return whenEmpty;
  if (["true", "yes", "on", "1"].includes(word)) return true;
  return ["false", "no", "off", "0"].includes(word) ? false : undefined;
}

/** Rejects the value and returns undefined, for a parser that gives up. */
export function rejected(reject: RejectValue, why: Reason, code?: string): undefined {
  reject(why, code);
  return undefined;
}

export function anyText(allowed: Translated): ValueType<string> {
  return { allowed, parse: (text) => text };
}

/** A rejection names the field before its reason; a warning has only the reason, so that names the annotation. */
export function flag(wrong: ReasonCode, { whenEmpty = false } = {}): ValueType<boolean> {
  return {
    ...choices(["false", "true"]),
    parse(text, reject, name) {
      const params: ReasonParams =
        wrong === "annotation.flag" ? { name, value: text } : { text: quote(text) };
      return parseFlag(text, whenEmpty) ?? rejected(reject, reason(wrong, params));
    },
  };
}

export function oneOf<const Word extends string>(words: readonly Word[], wrong: ReasonCode): ValueType<Word> {
  return inAnyCase({
    ...choices(words),
    parse(text, reject) {
      if (text === "") return undefined;
      return words.find((word) => word === text) ?? rejected(reject, reason(wrong, { text: quote(text) }));
    },
  });
}

function choices(words: readonly string[]): Pick<ValueType<unknown>, "allowed" | "choices"> {
  const listed = words.map((word) => `\`${word}\``).join(", ");
  return { allowed: { en: listed, ko: listed }, choices: words };
}

/** The type of a duration, which is parsed to milliseconds. `named` has words for certain durations. */
export function duration(
  longest: string,
  wrong: ReasonCode,
  named: ReadonlyMap<string, number> = new Map(),
): ValueType<number> {
  const maxMs = parseDuration(longest);
  assert(maxMs !== undefined, `${longest} is a duration`);
  const most = formatDuration(maxMs);
  const words = [...named.keys()].map((word) => `\`${word}\`, `).join("");
  return {
    allowed: { en: `${words}\`0s\` to \`${longest}\``, ko: `${words}\`0s\`~\`${longest}\`` },
    parse(written, reject) {
      const text = written.trim();
      if (text === "" || named.has(text)) return named.get(text);
      const ms = parseDuration(text);
      if (ms !== undefined && ms >= 0 && ms <= maxMs) return ms;
      return rejected(reject, reason(wrong, { text: quote(text), most }));
    },
  };
}

export function inAnyCase<Value>(type: ValueType<Value>): ValueType<Value> {
  return { ...type, parse: (text, reject, name) => type.parse(text.trim().toLowerCase(), reject, name) };
}

export function wholeNumber(least: number, most: number): ValueType<number> {
  return {
    allowed: { en: `\`${least}\` to \`${most}\``, ko: `\`${least}\`~\`${most}\`` },
    parse(written, reject) {
      const text = written.trim();
      if (text === "") return undefined;
      if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
      return rejected(reject, reason("rule.annotation-number", { text: quote(text), least, most }));
    },
  };
}

export function addressCountUpTo(most: number): ValueType<number> {
  return {
    allowed: { en: `\`1\` to \`${most}\``, ko: `\`1\`~\`${most}\`` },
    parse(value, reject) {
      const count = /^\s*\d+\s*$/.test(value) ? Number(value) : 0;
      if (count >= 1 && count <= most) return count;
      return rejected(reject, reason("annotation.address-count", { value, most }));
    },
  };
}

export const poolName: ValueType<string> = {
  allowed: { en: "a pool's name", ko: "풀 이름" },
  parse: (text) => text.trim() || undefined,
};

export const nodeName: ValueType<string> = { ...poolName, allowed: { en: "a node's name", ko: "노드 이름" } };

export const hostName: ValueType<string> = {
  allowed: { en: "up to 63 letters, digits and hyphens", ko: "영문자, 숫자, 하이픈 63자 이하" },
  parse(value, reject) {
    const name = value.trim().toLowerCase();
    return isHostName(name) ? name : rejected(reject, reason("dhcp.host-name-malformed", { value }));
  },
};

/** A wrong name is returned too, so that the pool is not also rejected for lacking the annotation. */
export const interfaceName: ValueType<string> = {
  allowed: { en: "an interface, or a pattern with `*` and `?`", ko: "인터페이스, 또는 `*`와 `?`를 쓴 패턴" },
  parse(written, reject) {
    const text = written.trim();
    // "true" is a valid name, but was meant as a switch.
    if (!isInterfacePattern(text) || /^(true|false|yes|no|on|off)$/i.test(text))
      reject(reason("rule.interface-pattern", { text: quote(text) }));
    return text;
  },
};
