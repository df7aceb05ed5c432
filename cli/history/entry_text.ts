/** One entry of the history as the cells of a row. */
import { fieldLines } from "#core/history/mod.ts";
import type { HistoryRow, HistorySubject } from "#core/report/mod.ts";
import { utcText, type Words } from "#server/mod.ts";

const namedMax = 3;
const fieldsMax = 3;

export const entryHeadings: readonly string[] = ["TIME", "EVENT", "ABOUT", "NODES", "WHY"];

/** `asked` is what the reader wants to know about, which an entry about many Services may not list. */
export function entryCells(row: HistoryRow, words: Words, asked?: HistorySubject, isWide = false): string[] {
  const event = words.t(`history.kind.${row.kind}`) + (row.protocol === "bgp" ? " (BGP)" : "");
  return [utcText(row.at), event, aboutText(row, words, asked), nodesText(row), whyText(row, words, isWide)];
}

function aboutText({ subjects, count }: HistoryRow, { t }: Words, asked: HistorySubject | undefined): string {
  const namesOf = (kind: HistorySubject["is"]): string[] =>
    subjects.flatMap(({ is, name }) => (is === kind ? name : []));
  if (count <= 1) {
    const names = (["service", "address", "object", "peer"] as const).flatMap(namesOf);
    return (names.length > 0 ? names : namesOf("node")).slice(0, namedMax).join(" ");
  }
  const all = namesOf("service").length > 0 ? namesOf("service") : namesOf("address");
  const named = asked && asked.is !== "node" ? [asked.name] : all.slice(0, namedMax);
  const more = count > named.length ? [t("attention.more", { count: count - named.length })] : [];
  return [...named, ...more].join(" ");
}

function nodesText({ from, to }: HistoryRow): string {
  if (from === undefined || from === to?.join()) return to?.join(",") ?? "-";
  return `${from} → ${to?.join(",") ?? "-"}`;
}

function whyText(
  { why, text, edit, user, manager, tookMs, kind }: HistoryRow,
  words: Words,
  isWide: boolean,
): string {
  const { t } = words;
  const isOutage = kind === "down" || kind === "partly-down";
  const fields = kind === "created" || kind === "deleted" ? [] : (edit?.fields.map(fieldLines) ?? []);
  return [
    why && (isWide ? words.reason(why) : words.headline(why)),
    text,
    ...fields
      .slice(0, isWide ? undefined : fieldsMax)
      .map(({ name, removed, added }) => `${name}: ${removed.join(",") || "-"} → ${added.join(",") || "-"}`),
    user !== undefined && t("history.by", { user }),
    manager !== undefined && t("history.with", { manager }),
    isOutage && tookMs !== undefined && t("history.lasted", { length: words.elapsed(tookMs) }),
  ]
    .filter(Boolean)
    .join("; ");
}
