/** @jsxImportSource hono/jsx */

import type { AcceptedRoutes } from "#core/report/mod.ts";
import { Section } from "./parts/blocks.tsx";
import { Mark, Sentence } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { t, words } from "./reader.ts";

const nodesShownMax = 3;

/** The routes that nodes take from a peer, and those that they refuse. */
export function AcceptedRouteList({ accepted }: { accepted: AcceptedRoutes | undefined }) {
  if (!accepted) return null;
  const { filter, limit, installed, problems, rows } = accepted;
  return (
    <Section name="accepted" title={t("accepted.title")} isFolded isOpen={problems.length > 0}>
      <p>{t("accepted.summary", { filter, count: installed, limit })}</p>
      {problems.map((why) => (
        <p class="error">
          <Sentence text={words.reason(why)} />
        </p>
      ))}
      <ListTable<AcceptedRoutes["rows"][number]>
        caption={t("accepted.title")}
        rows={rows}
        columns={[
          column.state(t("column.state"), 9, ({ why, isStale }) =>
            why ? (
              <Mark tone="idle" word={t("accepted.refused")} />
            ) : (
              <Mark
                tone={isStale ? "warning" : "good"}
                word={t(isStale ? "accepted.stale" : "accepted.installed")}
              />
            ),
          ),
          column.addressHeader(t("peer.prefix"), 17, ({ prefix }) => prefix),
          column.custom(t("accepted.detail"), "rest", ({ why, nextHop }) => (
            <td class={why ? "why" : "address"} data-label={t("accepted.detail")}>
              {why ? <Sentence text={words.reason(why)} /> : nextHop}
            </td>
          )),
          column.custom(t("column.node"), 21, ({ nodes }) => (
            <td data-label={t("column.node")} title={nodes.join(", ")}>
              {nodes.length > nodesShownMax ? t("nodes.count", { count: nodes.length }) : nodes.join(", ")}
            </td>
          )),
        ]}
      />
      <p class="more">{t("accepted.listed")}</p>
    </Section>
  );
}
