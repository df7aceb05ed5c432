/** The words of a problem, for its card and for `metallb status`. */
import type { Problem } from "#core/report/mod.ts";
import type { Words } from "./i18n/mod.ts";

export function problemTitle(
  { kind, subject, count, nodes }: Problem,
  { t }: Words,
): { title: string; subject: string } {
  const others = count > 1 ? ` ${t("attention.more", { count: count - 1 })}` : "";
  const where = nodes && (nodes.length > 3 ? t("nodes.count", { count: nodes.length }) : nodes.join(", "));
  return { title: t(`attention.${kind}`), subject: subject + (others || (where ? ` (${where})` : "")) };
}

/** Such as "178 Services are down"; empty if no Service suffers. */
export function effectTexts({ effect }: Problem, { t }: Words): string[] {
  return (["down", "waiting", "partial"] as const).flatMap((state) =>
    effect?.[state] ? t(`problems.${state}`, { count: effect[state] }) : [],
  );
}
