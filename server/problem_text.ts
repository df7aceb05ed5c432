/** The words of a problem, for its card and for `metallb status`. */
import { type ProblemCode, problemTable, seeExplain } from "#core/problem/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { Problem, ServiceDetail } from "#core/report/mod.ts";
import type { Words } from "./i18n/mod.ts";
import { hasPlaceholder } from "./i18n/template.ts";

export function problemTitle(
  { kind, subject, count, nodes }: Problem,
  { t }: Words,
): { title: string; subject: string } {
  const others = count > 1 ? ` ${t("attention.more", { count: count - 1 })}` : "";
  const where = nodes && (nodes.length > 3 ? t("nodes.count", { count: nodes.length }) : nodes.join(", "));
  return { title: t(`attention.${kind}`), subject: subject + (others || (where ? ` (${where})` : "")) };
}

/** What stands below a problem's headline: the rest of its reason, and the words of a router or another program. */
export function problemDetails({ why, text }: Problem, words: Words): { ours: string[]; quoted?: string } {
  const ours = why ? words.details(why) : [];
  const isQuotedAlready = why !== undefined && Object.values(why.params).includes(text ?? "");
  return { ours, quoted: isQuotedAlready ? undefined : text };
}

/** Such as "178 Services are down"; empty if no Service suffers. */
export function effectTexts({ effect }: Problem, { t }: Words): string[] {
  const { down, waiting, losing = 0, mayLose = 0, partial } = effect ?? {};
  const counts = [
    ["down", down],
    ["waiting", waiting],
    ["losing", losing - mayLose],
    ["may-lose", mayLose],
    ["partial", partial],
  ] as const;
  return counts.flatMap(([state, count]) => (count ? t(`problems.${state}`, { count }) : []));
}

/** The remedy that stands in a Service's explanation, unless it needs values of another Service, or only leads to that explanation. */
export function serviceRemedy(problem: ServiceDetail["problem"], words: Words): string | undefined {
  const remedy = problem && words.remedy(problem);
  if (remedy === seeExplain[words.language]) return undefined;
  return remedy && (problem.why || !hasPlaceholder(remedy)) ? remedy : undefined;
}

/** The entry of a code in the console's help. */
export function problemEntry(
  code: ProblemCode,
  words: Words,
): { title: string; message: string; remedy: string; facts: string[] } {
  const { t } = words;
  const { kind, severity, effect, mayBeIntended, needsSpeakers, action } = problemTable[code];
  const facts = [
    `${t(`severity.${severity}`)}.`,
    t(`help.effect.${effect}`),
    mayBeIntended && t("help.intended"),
    mayBeIntended && effect === "unannounced" && t("help.elsewhere"),
    needsSpeakers && t("help.speakers"),
    action && action !== "remedy.edit" && t("help.action", { label: words.reason(reason(action)) }),
  ];
  return {
    title: t(`attention.${kind}`),
    message: words.cause(reason(code)),
    remedy: words.remedy({ code }),
    facts: facts.flatMap((fact) => fact || []),
  };
}
