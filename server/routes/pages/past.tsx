/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import { compareNames } from "#core/cluster/mod.ts";
import type { HistoryQuery, HistoryRow, Incident, IncidentQuery } from "#core/report/mod.ts";
import type { ConsolePort } from "../../ports.ts";
import { HistoryRegion } from "../../views/history.tsx";
import type { Lanes } from "../../views/incident_list.tsx";
import { IncidentsRegion } from "../../views/incident_list.tsx";
import { IncidentRegion } from "../../views/incidents.tsx";
import { historyPath, incidentPath, incidentsPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { parseHistoryQuery, parseIncidentQuery } from "../query.ts";
import { detailOf, showList, showMissing, showRegion } from "../show.tsx";

export const dayMs = 86_400_000;
/** An edit may come so long before its outage, and an address so long after the node. */
const aroundMs = { edits: 120_000, before: 2_000, after: 15_000 };
const lanesMax = { incidents: 500, ofKind: 12 };
const timelineMax = { read: 500, shown: 100 };

export const pastPages = new Hono<ConsoleEnv>();

pastPages.get("/incidents", (c) => {
  const { port } = c.var;
  const query = parseIncidentQuery(c.req.query(), port.now());
  const isUnchecked = port.overview().services.answering === 0;
  const props = { query, incidents: port.incidents(query), lanes: lanesOf(port, query), isUnchecked };
  return showList(c, "incidents", incidentsPath(query), <IncidentsRegion {...props} />, {
    heading: query.service ? `${t("nav.incidents")}: ${query.service}` : undefined,
  });
});

pastPages.get("/incidents/:id", (c) => {
  const { port } = c.var;
  const [incident] = port.incidents({ id: c.req.param("id"), since: 0, page: 1, pageSize: 1 }).rows;
  if (!incident) return showMissing(c, t("incident.gone"));
  const props = { incident, timeline: timelineOf(port, incident) };
  return showRegion(
    c,
    <IncidentRegion {...props} />,
    detailOf("incidents", t("incident.title"), incidentPath(incident.id)),
  );
});

/** All Services together, and then the nodes and Services of the worst incidents. */
function lanesOf(port: ConsolePort, query: IncidentQuery): Lanes {
  const { since, service } = query;
  const { rows } = port.incidents({ ...query, isWorstFirst: true, page: 1, pageSize: lanesMax.incidents });
  const ofNodes = rows.flatMap((incident) =>
    (incident.fault?.nodes ?? [incident.drainedNode ?? []].flat()).map((node) => ({ node, incident })),
  );
  const byNode = Map.groupBy(ofNodes, ({ node }) => node);
  const services = new Set(
    service ? [] : rows.flatMap(({ outages }) => outages.map((outage) => outage.service)),
  );
  const first = (names: Iterable<string>): string[] =>
    [...names].slice(0, lanesMax.ofKind).sort(compareNames);
  return {
    all: port.availability({ since, service }),
    nodes: first(byNode.keys()).map((name) => ({
      name,
      incidents: byNode.get(name)?.map(({ incident }) => incident) ?? [],
    })),
    services: first(services).map((name) => ({
      name,
      availability: port.availability({ since, service: name }),
    })),
    hidden: Math.max(0, byNode.size - lanesMax.ofKind) + Math.max(0, services.size - lanesMax.ofKind),
  };
}

/** The history's entries about its nodes, Services and peers, and the edits that caused it. */
function timelineOf(
  port: ConsolePort,
  { startedAt, endedAt = port.now(), fault, outages }: Incident,
): HistoryRow[] {
  const names = new Set([...(fault?.nodes ?? []), ...outages.map(({ service }) => service)]);
  const peers = new Set(outages.map(({ why }) => why?.params.peer));
  const isAbout = ({ subjects }: Pick<HistoryRow, "subjects">): boolean =>
    subjects.some(({ is, name }) => (is === "peer" ? peers.has(name.split("/")[1] ?? "") : names.has(name)));
  const times = { since: startedAt - aroundMs.edits, until: endedAt + aroundMs.after };
  return latest(port, { ...times, pageSize: timelineMax.read })
    .filter((row) =>
      row.edit ? row.outages?.some(isAbout) : row.at >= startedAt - aroundMs.before && isAbout(row),
    )
    .reverse()
    .slice(0, timelineMax.shown);
}

pastPages.get("/history", (c) => {
  const { port } = c.var;
  const requested = parseHistoryQuery(c.req.query(), port.now());
  // Who asks for allocations alone wants to see each.
  const isGrouped = requested.group === "all";
  let history = port.history({ ...requested, isGrouped });
  const last = Math.ceil(history.total / history.pageSize);
  if (last > 0 && requested.page > last) history = port.history({ ...requested, isGrouped, page: last });
  const query = { ...requested, page: history.page };
  const nodes = port.speakers().map(({ node }) => node);
  const props = { history, query, nodes: nodes.sort(compareNames) };
  return showList(c, "history", historyPath(query), <HistoryRegion {...props} />);
});

const shownMax = 6;

/** The last entries of the history. */
export function latest(port: ConsolePort, query: Partial<HistoryQuery>): HistoryRow[] {
  return port.history({ search: "", group: "all", isGrouped: true, page: 1, pageSize: shownMax, ...query })
    .rows;
}
