/** @jsxImportSource hono/jsx */

import type { HistoryRow, Layer2Row, Page, Problem } from "#core/report/mod.ts";
import { MovesTimeline } from "./chart/moves_timeline.tsx";
import { region } from "./hx.ts";
import { LeaderTable } from "./leader_table.tsx";
import { Empty } from "./parts/empty.tsx";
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
        <section aria-labelledby="attention-title">
          <h2 id="attention-title">{t("overview.attention")}</h2>
          <ProblemCards problems={alarms} />
        </section>
      )}
      {moves.length === 0 ? null : (
        <section aria-labelledby="timeline-title">
          <div class="title">
            <h2 id="timeline-title">{t("layer2.moves")}</h2>
            <a href="#moves">{t("moves.list")}</a>
          </div>
          <MovesTimeline rows={moves} />
        </section>
      )}
      <ListToolbar list="layer2" search={query.search} shown={rows} />
      {rows.total === 0 ? <NoResults query={query} /> : <LeaderTable rows={rows.rows} />}
      <section id="moves" aria-labelledby="moves-title">
        <h2 id="moves-title">{t("moves.caption")}</h2>
        <HistoryList rows={moves} />
      </section>
    </div>
  );
}

function NoResults({ query }: { query: ListQuery }) {
  if (query.search !== "") return <Empty title={t("search.nothing", { search: query.search })} />;
  return (
    <Empty title={t("layer2.none")} command="kubectl -n metallb-system get l2advertisements,ipaddresspools">
      <p>{t("layer2.noneHint")}</p>
    </Empty>
  );
}
