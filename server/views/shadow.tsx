/** @jsxImportSource hono/jsx */

import type { ShadowChange, ShadowChoice, ShadowElection, ShadowReport } from "#core/report/mod.ts";
import { region } from "./hx.ts";
import { MarkLine, Section } from "./parts/blocks.tsx";
import { Age, Mark, Sentence, ServiceLink, type Tone } from "./parts/inline.tsx";
import { column, type ListColumn, ListTable, type ListTableProps } from "./parts/table.tsx";
import { t, words } from "./reader.ts";

/** Rows on the page; the JSON API has all of them. */
const shownMax = 200;

/** How a controller with `--shadow` would decide differently from the active one. */
export function ShadowRegion({ report }: { report: ShadowReport }) {
  const { comparedAt, changes, choices = [], otherAnnouncers, services, elections, notCompared } = report;
  const kindColumn = column.text(t("shadow.kind"), 12, ({ kind }: ShadowChange) => (
    <Mark tone={tones[kind]} word={t(`shadow.${kind}`)} />
  ));
  const addressColumns: ListColumn<ShadowChoice>[] = [
    column.text(t("effects.before"), 12, ({ has }) => <Allocation {...has} />),
    column.text(t("shadow.wants"), 12, ({ wants }) => <Allocation {...wants} />),
  ];
  const nodeColumns: ListColumn<ShadowElection>[] = [
    column.text(t("effects.before"), 12, ({ has }) => has.join(", ") || t("announcer.nobody")),
    column.text(t("shadow.wants"), 12, ({ wants }) => wants ?? t("announcer.nobody")),
  ];
  return (
    <div {...region("shadow", "/shadow", ["services"])} class="stack">
      <p class="help">{t("shadow.hint")}</p>
      {comparedAt === undefined ? (
        <MarkLine kind="calm" tone="idle" word={t("shadow.waiting")} />
      ) : (
        <>
          <Differences
            section="shadow-services"
            caption={t("shadow.changes")}
            rows={changes}
            columns={[kindColumn, ...addressColumns]}
            empty={<MarkLine kind="calm" tone="good" word={t("shadow.same", { count: services })} />}
          />
          <Section name="shadow-elections" title={t("shadow.elections")}>
            {notCompared !== undefined ? (
              <MarkLine tone="idle" word={t("shadow.notCompared", { why: notCompared })} />
            ) : otherAnnouncers.length === 0 ? (
              <MarkLine kind="calm" tone="good" word={t("shadow.sameElections", { count: elections })} />
            ) : (
              <Differences caption={t("shadow.elections")} rows={otherAnnouncers} columns={nodeColumns} />
            )}
          </Section>
          {choices.length === 0 ? null : (
            <Section name="shadow-choices" title={t("shadow.choices")} hint={t("shadow.choicesHint")}>
              <Differences caption={t("shadow.choices")} rows={choices} columns={addressColumns} />
            </Section>
          )}
        </>
      )}
    </div>
  );
}

const tones: Readonly<Record<ShadowChange["kind"], Tone>> = {
  moves: "critical",
  loses: "critical",
  gains: "info",
  records: "idle",
};

/** Its columns stand between the Service and the reason. */
function Differences<Row extends ShadowChoice | ShadowElection>({ columns, ...table }: ListTableProps<Row>) {
  return (
    <ListTable<Row>
      {...table}
      shownMax={shownMax}
      more={(count) => t("nodes.more", { count })}
      columns={[
        column.header(t("column.service"), 15, ({ service }) => <ServiceLink service={service} />),
        ...columns,
        column.long(t("column.why"), "rest", ({ why }) => why && <Sentence text={words.reason(why)} />),
        column.number(t("column.age"), 6, ({ since }) => <Age at={since} />),
      ]}
    />
  );
}

function Allocation({ addresses, pool }: ShadowChange["has"]) {
  return (
    <>
      <span class="address">{addresses.join(", ") || t("effects.nothing")}</span>
      {pool === undefined ? null : <small class="muted"> {pool}</small>}
    </>
  );
}
