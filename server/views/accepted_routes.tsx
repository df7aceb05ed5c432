/** @jsxImportSource hono/jsx */
import type { AcceptedRoutes } from "#core/report/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { Mark } from "./parts/mark.tsx";
import { Table } from "./parts/table.tsx";

const nodesShownMax = 3;

/** The routes that nodes take from a peer, and those that they refuse. */
export function AcceptedRouteList({
  accepted,
  words,
}: {
  accepted: AcceptedRoutes | undefined;
  words: Words;
}) {
  if (!accepted) return null;
  const { t } = words;
  const { filter, limit, installed, problems, rows } = accepted;
  return (
    <section aria-labelledby="accepted-title">
      <h2 id="accepted-title">{t("accepted.title")}</h2>
      <p class="lead">{t("accepted.summary", { filter, count: installed, limit })}</p>
      {problems.map((why) => (
        <p class="lead error">{words.reason(why)}</p>
      ))}
      {rows.length === 0 ? null : (
        <Table
          caption={t("accepted.title")}
          columns={[
            { label: t("column.state"), width: 9 },
            { label: t("peer.prefix"), width: 17 },
            { label: t("accepted.detail") },
            { label: t("column.node"), width: 21 },
          ]}
        >
          {rows.map(({ prefix, why, nextHop, isStale, nodes }) => (
            <tr>
              <td>
                {why ? (
                  <Mark tone="idle" word={t("accepted.refused")} />
                ) : (
                  <Mark
                    tone={isStale ? "warning" : "good"}
                    word={t(isStale ? "accepted.stale" : "accepted.installed")}
                  />
                )}
              </td>
              <th scope="row" class="address">
                {prefix}
              </th>
              <td class={why ? "why" : "address"} data-label={t("accepted.detail")}>
                {why ? words.reason(why) : nextHop}
              </td>
              <td data-label={t("column.node")} title={nodes.join(", ")}>
                {nodes.length > nodesShownMax ? t("nodes.count", { count: nodes.length }) : nodes.join(", ")}
              </td>
            </tr>
          ))}
        </Table>
      )}
      <p class="more">{t("accepted.listed")}</p>
    </section>
  );
}
