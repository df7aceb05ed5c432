import { namedNodes, type SafeModeSummary } from "#core/report/mod.ts";
import { printable, table } from "../layout.ts";
import type { TextKey, Translate } from "./texts.ts";

const columns = ["feature", "nodes", "tables", "routes", "routingRules"] as const;

/** The section of `status` with which an admin verifies safe mode. Its length does not depend on the number of nodes. */
export function safeModeLines(summary: SafeModeSummary | undefined, translate: Translate): string[] {
  if (!summary) return [];
  const { entered, unfinished, unknown } = summary;
  const total = entered.length + unfinished.length + unknown.length;
  const aboutNodes = (mark: string, key: TextKey, nodes: readonly string[]): string[] =>
    nodes.length > 0 ? [printable(`  ${mark} ${translate(key, { nodes: namedNodes(nodes) })}`)] : [];
  return [
    translate("safeMode", { count: entered.length, total }),
    ...aboutNodes("!", "safeModeUnfinished", unfinished),
    ...aboutNodes("?", "safeModeUnknown", unknown),
    ...keptLines(summary, translate),
  ];
}

function keptLines({ entered, unfinished, unknown, kept }: SafeModeSummary, translate: Translate): string[] {
  if (kept.length === 0) {
    const isEverywhere = unfinished.length + unknown.length === 0;
    return entered.length > 0 ? [`  ✓ ${translate(isEverywhere ? "nothingKept" : "nothingKeptSoFar")}`] : [];
  }
  const headings = columns.map((name) => translate(`column.${name}`));
  const rows = kept.map(({ feature, nodes, tables, routes, routingRules }) => [
    feature,
    namedNodes(nodes),
    tables.join(", ") || "-",
    String(routes),
    String(routingRules),
  ]);
  return [`  ${translate("kept")}`, table([headings, ...rows].map((row) => ["", ...row]))];
}
