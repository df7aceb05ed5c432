import type { Context } from "hono";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type {
  HistoryRow,
  Layer2Row,
  PeerRoute,
  PoolSummary,
  ServiceRow,
  SpeakerRow,
} from "#core/report/mod.ts";
import { type CsvColumn, toCsv } from "../csv.ts";
import { words } from "../i18n/mod.ts";
import type { ConsolePort } from "../ports.ts";
import { sortPools } from "../views/pool_order.ts";
import { findRoutes } from "./peer_page.ts";
import {
  parseHistoryQuery,
  parseListQuery,
  parsePoolQuery,
  parseRouteQuery,
  parseServiceQuery,
} from "./query.ts";

/** A download contains the whole list, not one page. */
const rowsMax = 100_000;
const whole = { page: 1, pageSize: rowsMax };
const { reason } = words("en");
const instant = (at: number | undefined) => (at === undefined ? "" : new Date(at).toISOString());

const services: CsvColumn<ServiceRow>[] = [
  { name: "namespace", value: (row) => row.namespace },
  { name: "name", value: (row) => row.name },
  { name: "addresses", value: (row) => row.addresses },
  { name: "pool", value: (row) => row.pool },
  { name: "announcedBy", value: (row) => row.announcers.map(({ node }) => node) },
  { name: "ports", value: (row) => row.ports },
  { name: "endpointsReady", value: (row) => row.endpointsReady },
  { name: "externalTrafficPolicy", value: (row) => row.externalTrafficPolicy },
  { name: "createdAt", value: (row) => instant(row.createdAt) },
  { name: "why", value: (row) => row.pending && reason(row.pending) },
];

const pools: CsvColumn<PoolSummary>[] = [
  { name: "name", value: (row) => row.name },
  { name: "ranges", value: (row) => row.ranges },
  { name: "usedIPv4", value: (row) => row.ipv4.used },
  { name: "totalIPv4", value: (row) => row.ipv4.total },
  { name: "usedIPv6", value: (row) => row.ipv6.used },
  { name: "totalIPv6", value: (row) => row.ipv6.total },
  { name: "services", value: (row) => row.serviceCount },
  { name: "advertisements", value: (row) => [...row.l2Advertisements, ...row.bgpAdvertisements] },
  { name: "fullAt", value: (row) => instant(row.fullAt) },
];

const layer2: CsvColumn<Layer2Row>[] = [
  { name: "address", value: (row) => row.address },
  { name: "services", value: (row) => row.services.map(({ namespace, name }) => `${namespace}/${name}`) },
  { name: "announcedBy", value: (row) => row.leaders.map(({ node }) => node) },
  { name: "macs", value: (row) => row.leaders.map(({ mac }) => mac) },
];

const sessions: CsvColumn<BgpSessionRow>[] = [
  { name: "node", value: (row) => row.node },
  { name: "peer", value: (row) => row.peer },
  { name: "address", value: (row) => row.address },
  { name: "state", value: (row) => row.state },
  { name: "since", value: (row) => instant(row.since) },
  { name: "prefixesSent", value: (row) => row.prefixesSent },
  { name: "prefixesReceived", value: (row) => row.prefixesReceived },
  { name: "flaps", value: (row) => row.flaps },
  { name: "lastError", value: (row) => row.lastError?.text },
];

const routes: CsvColumn<PeerRoute>[] = [
  { name: "peer", value: (row) => row.peer },
  { name: "prefix", value: (row) => row.prefix },
  { name: "state", value: (row) => row.state },
  { name: "services", value: (row) => row.services },
  { name: "nodes", value: (row) => row.nodes },
  { name: "nextHops", value: (row) => row.nextHops },
  { name: "communities", value: (row) => row.communities },
  { name: "localPref", value: (row) => row.localPref },
  { name: "why", value: (row) => row.why && reason(row.why) },
];

const speakers: CsvColumn<SpeakerRow>[] = [
  { name: "node", value: (row) => row.node },
  { name: "pod", value: (row) => row.pod },
  { name: "address", value: (row) => row.address },
  { name: "answers", value: (row) => row.answers },
  { name: "version", value: (row) => row.version },
  { name: "announcedLayer2", value: (row) => row.announcedLayer2 },
  { name: "announcedBgp", value: (row) => row.announcedBgp },
];

const history: CsvColumn<HistoryRow>[] = [
  { name: "at", value: (row) => instant(row.at) },
  { name: "kind", value: (row) => row.kind },
  { name: "count", value: (row) => row.count },
  { name: "about", value: (row) => row.subjects.map(({ name }) => name) },
  { name: "from", value: (row) => row.from },
  { name: "to", value: (row) => row.to },
  { name: "why", value: (row) => (row.why ? reason(row.why) : row.text) },
  { name: "user", value: (row) => row.user },
  { name: "tookMs", value: (row) => row.tookMs },
];

interface Written {
  csv(): string;
  /** The same columns as JSON fields; empty ones are left out. */
  json(): string;
}

function written<Row>(rows: readonly Row[], columns: readonly CsvColumn<Row>[]): Written {
  return {
    csv: () => toCsv(rows, columns),
    json: () =>
      JSON.stringify(
        rows.map((row) =>
          Object.fromEntries(
            columns.map(({ name, value }) => [name, value(row)]).filter(([, cell]) => cell !== ""),
          ),
        ),
      ),
  };
}

/** Lists by their name under /api/v1, with everything that the query finds. */
const lists: Record<string, (port: ConsolePort, query: Record<string, string>) => Written> = {
  services: (port, query) => written(port.services({ ...parseServiceQuery(query), ...whole }).rows, services),
  pools: (port, query) => written(sortPools(port.pools(), parsePoolQuery(query)), pools),
  layer2: (port, query) =>
    written(port.layer2({ search: parseListQuery(query).search, ...whole }).rows, layer2),
  bgp: (port) => written(port.sessions(), sessions),
  routes: (port, query) => written(findRoutes(port, { ...parseRouteQuery(query), ...whole }).rows, routes),
  speakers: (port) => written(port.speakers(), speakers),
  history: (port, query) => {
    const all = { ...parseHistoryQuery(query, port.now()), ...whole };
    return written(port.history?.(all).rows ?? [], history);
  },
};

export const downloadLists = Object.keys(lists);
export const downloadTypes = { csv: "text/csv; charset=utf-8", json: "application/json" } as const;

/** `GET /api/v1/services.csv` or `.json`; undefined: there is no such list. */
export function sendList(c: Context, file: string, port: ConsolePort): Response | undefined {
  const [list = "", type = ""] = file.split(".");
  const found = Object.hasOwn(lists, list) ? lists[list]?.(port, c.req.query()) : undefined;
  if (!found || (type !== "csv" && type !== "json")) return undefined;
  return c.body(found[type](), 200, {
    "Content-Type": downloadTypes[type],
    "Content-Disposition": `attachment; filename="metallb-${list}.${type}"`,
  });
}
