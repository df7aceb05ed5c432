/** @jsxImportSource hono/jsx */

import type { Incident, IncidentPage } from "#core/report/mod.ts";
import { incidentKinds } from "#core/report/shapes/mod.ts";
import { utcText } from "../i18n/format.ts";
import { firstNames, incidentCauseText, lengthText } from "../incident_text.ts";
import { IncidentLanes, type Lanes } from "./chart/incident_lanes.tsx";
import { region } from "./hx.ts";
import { Grade } from "./incidents.tsx";
import { Quoted } from "./parts/inline.tsx";
import { choice, ListToolbar } from "./parts/list_toolbar.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { type IncidentFilter, incidentPath, incidentsPath } from "./paths.ts";
import { now, t, words } from "./reader.ts";

const regionId = "incidents";
const hourChoices = [1, 6, 24, 168, 720];

interface ListProps {
  query: IncidentFilter;
  incidents: IncidentPage;
  lanes: Lanes;
  isUnchecked: boolean;
}

export function IncidentsRegion(props: ListProps) {
  const { query, incidents } = props;
  const urlOf = (change: IncidentFilter): string => incidentsPath({ ...query, page: 1, ...change });
  const filter = (change: IncidentFilter, label: string) =>
    choice(regionId, urlOf(change), urlOf(change) === urlOf({}), label);
  return (
    <div {...region(regionId, incidentsPath(query), ["history"])} class="stack">
      <ListToolbar list="incidents" shown={incidents} urlOf={(page) => urlOf({ page })}>
        <nav class="switch" aria-label={t("history.period")}>
          {hourChoices.map((hours) => filter({ hours }, words.duration(hours * 3_600_000)))}
        </nav>
        <nav class="switch" aria-label={t("incidents.kind")}>
          {incidentKinds.map((kind) => filter({ kind }, t(`incidents.kind.${kind}`)))}
        </nav>
      </ListToolbar>
      <IncidentLanes {...props} title={query.service ?? t("incidents.allServices")} />
      {incidents.total === 0 ? <p class="calm muted">{t("incidents.none")}</p> : <IncidentTable {...props} />}
      <p class="muted">
        {t(incidents.storeError ? "incidents.notKept" : "incidents.kept")}{" "}
        {incidents.storeError && <Quoted text={incidents.storeError} />}
      </p>
    </div>
  );
}

function IncidentTable({ incidents }: ListProps) {
  return (
    <ListTable<Incident>
      caption={t("nav.incidents")}
      rows={incidents.rows}
      rowAttributes={() => ({ class: "linked" })}
      columns={[
        column.state(t("column.state"), 10, (incident) => <Grade incident={incident} />),
        column.header(t("incident.start"), 15, ({ id, startedAt }) => (
          <a href={incidentPath(id)} data-utc="">
            {utcText(startedAt)}
          </a>
        )),
        column.text(t("history.length"), 10, (incident) => lengthText(incident, now(), words)),
        column.long(t("incidents.cause"), "rest", (incident) => incidentCauseText(incident, now(), words)),
        column.long(
          t("nav.services"),
          "rest",
          ({ outages }) => firstNames([...new Set(outages.map(({ service }) => service))], words) || "–",
        ),
      ]}
    />
  );
}
