/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { HistoryRow, Incident, OutageRow } from "#core/report/mod.ts";
import { utcText } from "../i18n/mod.ts";
import {
  incidentSummary,
  lengthText,
  outageCauseText,
  preventions,
  reportedCauses,
  roundedLength,
} from "../incident_text.ts";
import { region } from "./hx.ts";
import { Section } from "./parts/blocks.tsx";
import { Folded } from "./parts/folded.tsx";
import { Clock, Mark, Sentence, ServiceLink } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { HistoryList } from "./parts/timeline.tsx";
import { incidentPath } from "./paths.ts";
import { now, t, words } from "./reader.ts";

const outagesShownMax = 100;

function Summary({ incident }: { incident: Incident }) {
  const { headlines, details } = incidentSummary(incident, now(), words);
  return (
    <div class="headlines">
      {headlines.map((headline) => (
        <p>{headline}</p>
      ))}
      <Folded details={details} />
    </div>
  );
}

/** Red is only for what is down now. */
export function Grade({ incident: { outages, endedAt, isMaintenance } }: { incident: Omit<Incident, "id"> }) {
  if (isMaintenance) return <Mark tone="info" word={t("incidents.kind.maintenance")} />;
  if (endedAt !== undefined) return <Mark tone="idle" word={t("incident.ended")} />;
  const isDown = outages.some((each) => !each.isPartial && each.endedAt === undefined);
  return (
    <Mark
      tone={isDown ? "critical" : "warning"}
      word={t(isDown ? "history.kind.down" : "incident.lasting")}
    />
  );
}

interface IncidentProps {
  incident: Incident;
  /** The oldest first. */
  timeline: readonly HistoryRow[];
}

export function IncidentRegion({ incident, timeline }: IncidentProps) {
  const advice = preventions(incident, words);
  return (
    <div {...region("incident", incidentPath(incident.id), ["history"])} class="stack">
      <div class="summary">
        <p class="muted" data-utc="">
          {utcText(incident.startedAt)}
        </p>
        <Summary incident={incident} />
      </div>
      {advice.length > 0 && (
        <Section name="prevention" title={t("incident.prevention")}>
          {advice.map((text) => (
            <p>
              <Sentence text={text} />
            </p>
          ))}
        </Section>
      )}
      <Outages outages={incident.outages} />
      <Section name="timeline" title={t("incident.timeline")}>
        <HistoryList rows={timeline} />
      </Section>
    </div>
  );
}

function Outages({ outages }: { outages: readonly OutageRow[] }) {
  const time = (label: "start" | "end", at: Instant | undefined, withinMs: number | undefined) =>
    at === undefined ? (
      "–"
    ) : (
      <span>
        <Clock at={at} />{" "}
        <span class="muted">
          {withinMs === undefined ? t(`incident.${label}Unseen`) : `± ${roundedLength(withinMs, words)}`}
        </span>
      </span>
    );
  return (
    <ListTable<OutageRow>
      section="outages"
      caption={t("incident.outages")}
      rows={outages}
      shownMax={outagesShownMax}
      columns={[
        column.state(t("column.state"), 9, (row) => <Grade incident={{ ...row, outages: [row] }} />),
        column.custom(t("column.service"), 15, ({ service }) => (
          <th scope="row" class="clip" title={service}>
            <ServiceLink service={service} />
          </th>
        )),
        column.text(t("incident.start"), 14, (row) => time("start", row.startedAt, row.startWithinMs)),
        column.text(t("incident.end"), 14, (row) => time("end", row.endedAt, row.endWithinMs)),
        column.text(t("history.length"), 8, (row) => lengthText(row, now(), words)),
        column.long(t("column.why"), "rest", (row) => (
          <>
            {row.isPartial && `${t("history.kind.partly-down")}. `}
            {outageCauseText(row, now(), words)}
            <Folded details={reportedCauses(row, words)} />
          </>
        )),
      ]}
    />
  );
}
