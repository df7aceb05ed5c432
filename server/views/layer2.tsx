/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { HistoryRow, Layer2Row, Page, Problem } from "#core/report/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { MovesTimeline } from "./chart/moves_timeline.tsx";
import { region } from "./hx.ts";
import { LeaderTable } from "./leader_table.tsx";
import { Empty } from "./parts/empty.tsx";
import { HistoryList } from "./parts/history_list.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { type ListQuery, listPath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";

interface Layer2Props {
  rows: Page<Layer2Row>;
  /** Recent announcements and moves. */
  moves: readonly HistoryRow[];
  /** Conflicts and outages from all pages of the table. */
  alarms: readonly Problem[];
  query: ListQuery;
  now: Instant;
  words: Words;
}

export function Layer2Region(props: Layer2Props) {
  const { rows, moves, alarms, query, now, words } = props;
  return (
    <div {...region("layer2", listPath("/layer2", query), ["layer2", "history"])} class="stack">
      {alarms.length === 0 ? null : (
        <section aria-labelledby="attention-title">
          <h2 id="attention-title">{words.t("overview.attention")}</h2>
          <ProblemCards problems={alarms} now={now} words={words} />
        </section>
      )}
      {moves.length === 0 ? null : (
        <section aria-labelledby="timeline-title">
          <div class="title">
            <h2 id="timeline-title">{words.t("layer2.moves")}</h2>
            <a href="#moves">{words.t("moves.list")}</a>
          </div>
          <MovesTimeline rows={moves} now={now} words={words} />
        </section>
      )}
      <ListToolbar list="layer2" search={query.search} shown={rows} words={words} />
      {rows.total === 0 ? (
        <NoResults query={query} words={words} />
      ) : (
        <LeaderTable rows={rows.rows} now={now} words={words} />
      )}
      <section id="moves" aria-labelledby="moves-title">
        <h2 id="moves-title">{words.t("moves.caption")}</h2>
        <HistoryList rows={moves} now={now} words={words} />
      </section>
    </div>
  );
}

function NoResults({ query, words }: { query: ListQuery; words: Words }) {
  if (query.search !== "") return <Empty title={words.t("search.nothing", { search: query.search })} />;
  return (
    <Empty
      title={words.t("layer2.none")}
      command="kubectl -n metallb-system get l2advertisements,ipaddresspools"
    >
      <p>{words.t("layer2.noneHint")}</p>
    </Empty>
  );
}
