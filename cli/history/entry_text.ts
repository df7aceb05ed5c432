/** One entry of the history as the cells of a row. */
import { type Edit, fieldLines } from "#core/history/mod.ts";
import { type HistoryRow, type HistorySubject, kindsIn } from "#core/report/mod.ts";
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
    return (names.length > 0 ? names : namesOf("node")).slice(0, namedMax).join(" ") || "-";
  }
  const all = namesOf("service").length > 0 ? namesOf("service") : namesOf("address");
  const named = asked && asked.is !== "node" ? [asked.name] : all.slice(0, namedMax);
  const more = count > named.length ? [t("attention.more", { count: count - named.length })] : [];
  return [...named, ...more].join(" ");
}

function nodesText({ from, to, protocol }: HistoryRow): string {
  // Each node has a route of its own.
  if (protocol === "bgp" && to === undefined) return from ?? "-";
  if (from === undefined || from === to?.join()) return to?.join(",") ?? "-";
  return `${from} → ${to?.join(",") ?? "-"}`;
}

function whyText(
  { why, text, edit, user, manager, tookMs, kind }: HistoryRow,
  words: Words,
  isWide: boolean,
): string {
  const { t } = words;
  const isSpan = kindsIn("outages").includes(kind) || kind === "speaker-silent";
  const fields = kind === "created" || kind === "deleted" ? [] : (edit?.fields ?? []);
  return [
    why && (isWide ? words.reason(why) : words.headline(why)),
    text,
    ...fields.slice(0, isWide ? undefined : fieldsMax).map(fieldText),
    user !== undefined && t("history.by", { user }),
    manager !== undefined && t("history.with", { manager }),
    isSpan && tookMs !== undefined && t("history.lasted", { length: words.elapsed(tookMs) }),
  ]
    .filter(Boolean)
    .join("; ");
}

/** If only some items of a list have changed, the text shows each added item with + and each removed item with -. */
function fieldText(field: Edit["fields"][number]): string {
  const { name, removed, added } = fieldLines(field);
  const keepsItems = Array.isArray(field.before) && field.before.length > removed.length;
  const signed = [...removed.map((item) => `-${item}`), ...added.map((item) => `+${item}`)];
  return `${name}: ${keepsItems ? signed.join(" ") : `${removed.join(",") || "-"} → ${added.join(",") || "-"}`}`;
}
