import { hiddenValue, type Reason, reason, reasonText } from "#core/reason/mod.ts";
import { foreignText, valueLengthMax } from "./foreign_text.ts";
import {
  formatCount,
  formatDuration,
  formatElapsed,
  formatNumber,
  formatRate,
  formatShare,
} from "./format.ts";
import type { Language } from "./language.ts";
import { messagesEn, messagesKo } from "./messages/mod.ts";
import { reasonsKo } from "./reasons_ko/mod.ts";
import { type Arguments, fill } from "./template.ts";

type Messages = typeof messagesEn;
export type MessageKey = keyof Messages;

/** Everything that a view needs for one language. */
export interface Words {
  readonly language: Language;
  /** A message of the catalogue; the compiler checks its placeholders. */
  t<Key extends MessageKey>(key: Key, ...values: Arguments<Messages[Key]>): string;
  /** The reason as a sentence without a full stop. */
  reason(why: Reason): string;
  number(value: number): string;
  count(decimal: string): string;
  share(used: number, totalDecimal: string): string;
  rate(bitsPerSecond: number): string;
  duration(ms: number): string;
  elapsed(ms: number): string;
}

/** A reason's values name protocols in English. */
const protocolsKo: Readonly<Record<string, string>> = { "layer 2": "L2", "layer 2 or BGP": "L2 또는 BGP" };

function wordsOf(language: Language): Words {
  const messages: Record<MessageKey, string> = language === "ko" ? messagesKo : messagesEn;
  return {
    language,
    t(key, ...values) {
      return fill(messages[key], grouped(language, values[0] ?? {}));
    },
    reason(why) {
      const template = language === "ko" ? reasonsKo[why.code] : undefined;
      const params = shown(reason(why.code, why.params).params);
      if (template === undefined) return reasonText({ ...why, params });
      const protocol = protocolsKo[String(params.protocol)];
      return fill(template, protocol === undefined ? params : { ...params, protocol }).replaceAll(
        hiddenValue,
        "(비공개)",
      );
    },
    number: (value) => formatNumber(language, value),
    count: (decimal) => formatCount(language, decimal),
    share: formatShare,
    rate: formatRate,
    duration: (ms) => formatDuration(language, ms),
    elapsed: (ms) => formatElapsed(language, ms),
  };
}

/** Groups the numbers of a message by thousands; texts stay as they are. */
function grouped(
  language: Language,
  values: Readonly<Record<string, string | number>>,
): Record<string, string> {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "number" ? formatNumber(language, value) : foreignText(value, valueLengthMax),
  ]);
  return Object.fromEntries(entries);
}

/** Texts among the values can come from outside. */
function shown(values: Reason["params"]): Reason["params"] {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "number" ? value : foreignText(value, valueLengthMax),
  ]);
  return Object.fromEntries(entries);
}

const both: Record<Language, Words> = { en: wordsOf("en"), ko: wordsOf("ko") };

export function words(language: Language): Words {
  return both[language];
}
