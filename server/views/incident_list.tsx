/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { Availability, Incident, IncidentPage } from "#core/report/mod.ts";
import { incidentKinds } from "#core/report/shapes/mod.ts";
import { utcText } from "../i18n/format.ts";
import { firstNames, incidentCauseText, lastHoursText, lengthText } from "../incident_text.ts";
import { AvailabilityStrip, PastCaption, percentMin } from "./chart/past_strip.tsx";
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
          {hourChoices.map((hours) => filter({ hours }, lastHoursText(hours, words)))}
        </nav>
        <nav class="switch" aria-label={t("incidents.kind")}>
          {incidentKinds.map((kind) => filter({ kind }, t(`incidents.kind.${kind}`)))}
        </nav>
      </ListToolbar>
      <IncidentLanes {...props} />
      {incidents.total === 0 ? <p class="calm">{t("incidents.none")}</p> : <IncidentTable {...props} />}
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

export interface Lanes {
  all: Availability;
  nodes: readonly { name: string; incidents: readonly Incident[] }[];
  services: readonly { name: string; availability: Availability }[];
  hidden: number;
}

const stepsMs = [1, 5, 15, 30, 120, 360, 720, 1_440, 2_880, 5_760, 10_080].map((minutes) => minutes * 60_000);
const stepsMax = 4.5;

/** One time axis, with a lane for each node and Service. */
function IncidentLanes({ lanes: { all, nodes, services, hidden }, query, isUnchecked }: ListProps) {
  const from = all.periods[0]?.from ?? now() - 1;
  const percentOf = (at: Instant): number => Math.max(0, (100 * (at - from)) / (now() - from));
  const stepMs = stepsMs.find((ms) => now() - from <= stepsMax * ms) ?? now() - from;
  const ages = Array.from(
    { length: Math.floor((now() - from + 1_000) / stepMs) + 1 },
    (_, index) => index * stepMs,
  );
  const strip = (availability: Availability) => <AvailabilityStrip {...{ availability, isUnchecked }} />;
  return (
    <figure class="lanes">
      <PastCaption
        availability={all}
        hasShare={query.service !== undefined}
        also={nodes.length > 0 ? ["ended", "paused"] : []}
        isUnchecked={isUnchecked}
      />
      <strong>{query.service ?? t("incidents.allServices")}</strong>
      {strip(all)}
      {nodes.map(({ name, incidents }) => (
        <>
          <span>{name}</span>
          <svg
            class="past"
            role="img"
            aria-label={`${name}: ${t("nav.incidents")} ${incidents.length}`}
            width="100%"
            height="14"
          >
            <rect class="past-unknown" width="100%" y="13" height="1" />
            {incidents.toReversed().map((incident) => {
              const { startedAt, endedAt } = incident.fault ?? incident;
              const x = Math.min(100 - percentMin.wide, percentOf(startedAt));
              const width = Math.max(percentMin.wide, percentOf(endedAt ?? now()) - x);
              const kind = incident.drainedNode ? "paused" : endedAt === undefined ? "down" : "ended";
              return (
                <rect
                  class={`past-${kind}`}
                  x={`${x.toFixed(2)}%`}
                  width={`${width.toFixed(2)}%`}
                  y={incident.drainedNode ? "6" : "0"}
                  height="14"
                >
                  <title>{`${utcText(startedAt)}: ${incidentCauseText(incident, now(), words)}`}</title>
                </rect>
              );
            })}
          </svg>
        </>
      ))}
      {services.map(({ name, availability }) => (
        <>
          <a href={incidentsPath({ service: name })}>{name}</a>
          {strip(availability)}
        </>
      ))}
      <span class="muted">{hidden > 0 && t("policies.more", { count: hidden })}</span>
      <svg class="axis" aria-hidden="true" width="100%" height="22">
        {ages.map((age) => {
          const percent = percentOf(now() - age);
          const x = `${percent.toFixed(2)}%`;
          return (
            <>
              <line x1={x} x2={x} y2="5" />
              <text x={x} y="18" text-anchor={age === 0 ? "end" : percent < 10 ? "start" : "middle"}>
                {age === 0 ? t("timeline.now") : t("timeline.ago", { duration: words.duration(age) })}
              </text>
            </>
          );
        })}
      </svg>
    </figure>
  );
}
