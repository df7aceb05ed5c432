/** @jsxImportSource hono/jsx */

import type { EgressNode, ServiceDetail } from "#core/report/mod.ts";
import { egressText } from "../explanation.ts";
import { column, ListTable } from "./parts/list_table.tsx";
import { Mark, type Tone } from "./parts/mark.tsx";
import { t, words } from "./reader.ts";

const tones: Record<EgressNode["result"], Tone> = {
  answered: "good",
  unproven: "idle",
  unreported: "idle",
  failed: "warning",
};

export function ServiceEgress({ egress }: Pick<ServiceDetail, "egress">) {
  if (!egress) return null;
  return (
    <section aria-labelledby="egress-title">
      <h2 id="egress-title">{t("egress.title")}</h2>
      {egress.nodes.length === 0 ? (
        <p>{egress.why ? <Mark tone="warning" word={words.reason(egress.why)} /> : t("egress.noPods")}</p>
      ) : (
        <ListTable<EgressNode>
          caption={t("egress.title")}
          rows={egress.nodes}
          columns={[
            column.state(t("check.result"), 11, ({ result }) => (
              <Mark tone={tones[result]} word={t(`egress.${result}`)} />
            )),
            column.text(t("column.node"), 12, ({ node }) => node),
            column.address(t("egress.source"), 15, ({ address }) => address),
            column.long(t("egress.details"), "rest", (row) => egressText(row, words) || "–"),
          ]}
        />
      )}
    </section>
  );
}
