/** @jsxImportSource hono/jsx */

import type { HistoryRow, Layer2Row, Page, Problem } from "#core/report/mod.ts";
import { MovesTimeline } from "./chart/moves_timeline.tsx";
import { region } from "./hx.ts";
import { LeaderTable } from "./leader_table.tsx";
import { Empty, Section } from "./parts/blocks.tsx";
import { HistoryList } from "./parts/history_list.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { type ListQuery, listPath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";
import { t } from "./reader.ts";

interface Layer2Props {
  rows: Page<Layer2Row>;
  /** Recent announcements and moves. */
  moves: readonly HistoryRow[];
  /** Conflicts and outages from all pages of the table. */
  alarms: readonly Problem[];
  query: ListQuery;
}

export function Layer2Region(props: Layer2Props) {
  const { rows, moves, alarms, query } = props;
  return (
    <div {...region("layer2", listPath("/layer2", query), ["layer2", "history"])} class="stack">
      {alarms.length === 0 ? null : (
        <Section name="attention" title={t("overview.attention")}>
          <ProblemCards problems={alarms} />
        </Section>
      )}
      {moves.length === 0 ? null : (
        <Section name="timeline" title={t("layer2.moves")} aside={<a href="#moves">{t("moves.list")}</a>}>
          <MovesTimeline rows={moves} />
        </Section>
      )}
      <ListToolbar list="layer2" urlOf={(page) => listPath("/layer2", { ...query, page })} shown={rows} />
      {rows.total === 0 ? (
        <Empty
          title={t("layer2.none")}
          command="kubectl -n metallb-system get l2advertisements,ipaddresspools"
          hint={t("layer2.noneHint")}
          search={query.search}
        />
      ) : (
        <LeaderTable rows={rows.rows} />
      )}
      <Section name="moves" title={t("moves.caption")} id="moves">
        <HistoryList rows={moves} />
      </Section>
    </div>
  );
}
