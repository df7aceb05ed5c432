import {
  generalOutageCause,
  isProblemCode,
  outageCauses,
  type ProblemCode,
  problemTable,
  rowOf,
  seeExplain,
} from "#core/problem/mod.ts";
import { causeIn, formatRate, hiddenValue, type Reason, reason, reasonTexts } from "#core/reason/mod.ts";
import { exclusionRemedyKey } from "./exclusion_remedies.ts";
import { foreignText, valueLengthMax } from "./foreign_text.ts";
import { formatCount, formatDuration, formatElapsed, formatShare, numberFormats } from "./format.ts";
import type { Language } from "./language.ts";
import { messagesEn, messagesKo } from "./messages/mod.ts";
import { reasonsKo } from "./reasons_ko/mod.ts";
import { type Arguments, fill, hasPlaceholder } from "./template.ts";

type Messages = typeof messagesEn;
export type MessageKey = keyof Messages;

/** The parameter `error` of these reasons is the English text of a session's last error. Other languages show its cause instead. */
const withSessionError: readonly string[] = ["bgp.session-failing", "bgp.session-lost", "bgp.multihop"];

/** Everything that a view needs for one language. */
export interface Words {
  readonly language: Language;
  /** A message of the catalogue; the compiler checks its placeholders. */
  t<Key extends MessageKey>(key: Key, ...values: Arguments<Messages[Key]>): string;
  /** The reason as a sentence without a full stop. */
  reason(why: Reason): string;
  /** The same without a remedy, for where that has its own place. */
  cause(why: Reason): string;
  /** The first sentence of the cause, which fits on a line. It has no full stop. */
  headline(why: Reason): string;
  /** The other sentences of the cause, with a full stop. The list is empty if there are none. */
  details(why: Reason): string[];
  /** The clause after "was down because". `code` is that of the problem that caused the outage. */
  outageCause(outage: { readonly code: string; readonly why?: Reason }, form?: "clause" | "sentence"): string;
  /** Why a BGP session has failed, without the protocol's own words. */
  sessionCause(error: { readonly why?: Reason }): string;
  /** What to do about a problem. If its reason is a problem too, that one's remedy is more exact. */
  remedy(problem: {
    readonly code: ProblemCode;
    readonly why?: Reason;
    readonly helmValues?: readonly string[];
  }): string;
  /** "a or b". */
  either(choices: readonly string[]): string;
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
  const reasons = language === "ko" ? reasonsKo : reasonTexts;
  const number = numberFormats[language].format;
  /** The messages without placeholders, which are most of a page. */
  const labels = new Map<MessageKey, string>();
  const sentence = (template: string, why: Reason): string => {
    const cause = causeIn(why);
    const params: Reason["params"] = {
      ...shown(why.params, String),
      ...(cause && { details: sentence(reasons[cause.code], cause) }),
    };
    if (language === "en") return fill(template, params);
    const protocol = protocolsKo[String(params.protocol)];
    const error = withSessionError.includes(why.code) && (params.details ?? reasons["session.other"]);
    const text = fill(template, { ...params, ...(protocol && { protocol }), ...(error && { error }) });
    return text.replaceAll(hiddenValue, "(비공개)");
  };
  const either = (choices: readonly string[]): string => choices.join(language === "ko" ? " 또는 " : " or ");
  const remedyOf = (code: ProblemCode, why: Reason): string => {
    const { remedy } = rowOf(why) ?? problemTable[code];
    const { node } = why.params;
    const ofNode = remedy === seeExplain && node !== undefined && exclusionRemedyKey(why.code);
    if (!ofNode) return sentence(remedy[language], why);
    return sentence(messages[ofNode].replace(/\.$/, ""), reason(why.code, { nodes: node }));
  };
  const causeTemplate = (why: Reason): string => rowOf(why)?.text[language] ?? reasons[why.code];
  return {
    language,
    t: (key, ...[values]) =>
      values
        ? fill(messages[key], shown(values, number))
        : labels.getOrInsertComputed(key, () => fill(messages[key], {})),
    reason: (why) => sentence(reasons[why.code], why),
    cause: (why) => sentence(causeTemplate(why), why),
    headline: (why) => sentence(firstAndRest(causeTemplate(why))[0], why),
    details(why) {
      const [, rest] = firstAndRest(causeTemplate(why));
      return rest === "" ? [] : [`${sentence(rest, why)}.`];
    },
    outageCause({ code, why = reason("state.other") }, form = "clause") {
      // The template is capitalised and not the text, which may begin with a name.
      const inForm = (template: string): string =>
        form === "clause" ? template : `${template.charAt(0).toUpperCase()}${template.slice(1)}.`;
      // The reason is more exact than the problem, if it is a problem too.
      const exact = [why.code, code]
        .flatMap((each) => (isProblemCode(each) && outageCauses[each]) || [])
        .map((cause) => sentence(inForm(cause[language]), why))
        .find((text) => !hasPlaceholder(text));
      return exact ?? inForm(generalOutageCause(code)[language]);
    },
    sessionCause: ({ why = reason("session.other") }) => sentence(reasons[why.code], why),
    remedy({ code, why = reason(code), helmValues }) {
      const text = remedyOf(code, why);
      return helmValues
        ? `${text}. ${fill(messages["problems.inHelmValue"], { value: either(helmValues) })}`
        : text;
    },
    either,
    number,
    count: (decimal) => formatCount(language, decimal),
    share: formatShare,
    rate: formatRate,
    duration: (ms) => formatDuration(language, ms),
    elapsed: (ms) => formatElapsed(language, ms),
  };
}

/** Splits a template after its first sentence. A template is split before it is filled, because values can contain full stops. */
function firstAndRest(template: string): [first: string, rest: string] {
  const [first = "", ...rest] = template.split(". ");
  return [first, rest.join(". ")];
}

/** Texts among the values can come from outside. A caller may pass a row that has further fields of any type. */
function shown(values: Reason["params"], numberText: (value: number) => string): Reason["params"] {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "number" ? numberText(value) : foreignText(String(value), valueLengthMax),
  ]);
  return Object.fromEntries(entries);
}

const both: Record<Language, Words> = { en: wordsOf("en"), ko: wordsOf("ko") };

export function words(language: Language): Words {
  return both[language];
}
