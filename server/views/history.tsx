/** @jsxImportSource hono/jsx */

import { type HistoryPage as Found, type HistoryGroup, historyKinds } from "#core/report/mod.ts";
import { lastHoursText } from "../incident_text.ts";
import { region } from "./hx.ts";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { HistoryList } from "./parts/timeline.tsx";
import { type HistoryFilter, historyPath } from "./paths.ts";
import { t, words } from "./reader.ts";

const regionId = "history";
/** Selectable periods in hours; 0: all. */
const periods = [0, 1, 24, 168, 720] as const;
const groups = Object.keys(historyKinds) as HistoryGroup[];

export interface HistoryProps {
  history: Found;
  query: HistoryFilter;
  /** Names to choose from. */
  nodes: readonly string[];
}

export function HistoryRegion({ history, query, nodes }: HistoryProps) {
  const { entriesMax, isLasting, sharedEntriesMax } = history.kept;
  return (
    <div {...region(regionId, historyPath(query), ["history"])} class="stack">
      <ListToolbar
        list="history"
        shown={history}
        urlOf={(page) => historyPath({ ...query, page })}
        filters={<Filters query={query} nodes={nodes} />}
      />
      <HistoryList rows={history.rows} />
      <p class="muted">
        {t(isLasting ? "history.lasting" : sharedEntriesMax ? "history.shared" : "history.memory", {
          shared: sharedEntriesMax ?? 0,
          count: entriesMax,
        })}
      </p>
    </div>
  );
}

/** Filters by kind, node and time; each choice takes effect at once. */
function Filters({ query, nodes }: Pick<HistoryProps, "query" | "nodes">) {
  const { group = "all", node = "", hours = 0, day = "" } = query;
  return (
    <>
      <select name="group" aria-label={t("history.filter")}>
        <option value="all">{t("history.everyKind")}</option>
        {groups.map((one) => (
          <optgroup label={t(`history.group.${one}`)}>
            <option value={one} selected={one === group}>
              {t("history.allOf", { group: t(`history.group.${one}`) })}
            </option>
            {historyKinds[one].map((kind) => (
              <option value={kind} selected={kind === group}>
                {t(`history.kind.${kind}`)}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
      <select name="node" aria-label={t("column.node")}>
        <option value="">{t("history.everyNode")}</option>
        {[...new Set([...nodes, ...(node === "" ? [] : [node])])].map((one) => (
          <option selected={one === node}>{one}</option>
        ))}
      </select>
      <select name="hours" aria-label={t("history.period")}>
        {periods.map((period) => (
          <option value={String(period)} selected={period === hours}>
            {period === 0 ? t("history.always") : lastHoursText(period, words)}
          </option>
        ))}
      </select>
      <label>
        {t("history.until")} <input type="date" name="until" value={day} />
      </label>
    </>
  );
}
