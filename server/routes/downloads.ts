import type { Context } from "hono";
import type * as v from "valibot";
import { instant, sessionSchema } from "#core/cluster/shapes/mod.ts";
import * as shapes from "#core/report/shapes/mod.ts";
import { type CsvColumn, toCsv } from "../csv.ts";
import { words } from "../i18n/mod.ts";
import type { ConsolePort } from "../ports.ts";
import { sortPools } from "../views/pool_order.ts";
import { findSessions, findSpeakers } from "./network_lists.ts";
import { findRoutes } from "./peer_page.ts";
import {
  listSchema,
  parseHistoryQuery,
  parseIncidentQuery,
  parseQuery,
  poolSchema,
  routeSchema,
  searchedSchema,
  serviceSchema,
} from "./query.ts";

/** A download contains the whole list, not one page. */
const rowsMax = 100_000;
const whole = { page: 1, pageSize: rowsMax };
const { reason } = words("en");

interface Table {
  readonly rows: readonly unknown[];
  readonly columns: readonly CsvColumn<unknown>[];
}

type List = (port: ConsolePort, query: Record<string, string>) => Table;

/** Lists by their name under /api/v1, with everything that the query finds. */
const lists: Record<string, List> = {
  services: list(
    shapes.serviceSchema,
    shapes.serviceColumns,
    (port, query) => port.services({ ...parseQuery(serviceSchema, query), ...whole }).rows,
  ),
  pools: list(shapes.poolSchema, shapes.poolColumns, (port, query) =>
    sortPools(port.pools(), parseQuery(poolSchema, query)),
  ),
  layer2: list(
    shapes.layer2Schema,
    shapes.layer2Columns,
    (port, query) => port.layer2({ search: parseQuery(listSchema, query).search, ...whole }).rows,
  ),
  bgp: list(sessionSchema, shapes.sessionColumns, (port, query) =>
    findSessions(port, parseQuery(searchedSchema, query)),
  ),
  routes: list(
    shapes.routeSchema,
    shapes.routeColumns,
    (port, query) => findRoutes(port, { ...parseQuery(routeSchema, query), ...whole }).rows,
  ),
  speakers: list(shapes.speakerSchema, shapes.speakerColumns, (port, query) =>
    findSpeakers(port, parseQuery(searchedSchema, query)),
  ),
  history: list(
    shapes.historyRowSchema,
    shapes.historyColumns,
    (port, query) => port.history({ ...parseHistoryQuery(query, port.now()), ...whole }).rows,
  ),
  incidents: list(shapes.incidentSchema, shapes.incidentColumns, incidents),
  outages: list(shapes.outageSchema, shapes.outageColumns, (port, query) =>
    incidents(port, query).flatMap(({ outages }) => outages),
  ),
};

function incidents(port: ConsolePort, query: Record<string, string>): shapes.Incident[] {
  return port.incidents({ ...parseIncidentQuery(query, port.now()), ...whole }).rows;
}

function list<Row>(
  schema: v.GenericSchema<unknown, Row> & { entries: v.ObjectEntries },
  declared: readonly shapes.Column<NoInfer<Row>>[],
  read: (...request: Parameters<List>) => readonly NoInfer<Row>[],
): List {
  const columns = declared.map((column): CsvColumn<Row> => {
    const [name, cellOf] =
      typeof column === "string" ? [column, (row: Row) => row[column] as shapes.CsvCell] : column;
    const isTime = typeof column === "string" && isInstant(schema.entries[name]);
    return { name, value: (row) => written(cellOf(row), isTime) };
  });
  return (port, query) => ({ rows: read(port, query), columns });
}

function isInstant(schema: unknown): boolean {
  if (schema === instant) return true;
  const { wrapped, pipe } = schema as { wrapped?: unknown; pipe?: unknown[] };
  const inner = wrapped ?? pipe?.[0];
  return inner !== undefined && isInstant(inner);
}

/** Times as RFC 3339, reasons as their English sentence. */
function written(cell: shapes.CsvCell, isTime: boolean): ReturnType<CsvColumn<unknown>["value"]> {
  if (isTime && typeof cell === "number") return new Date(cell).toISOString();
  return typeof cell === "object" && "code" in cell ? reason(cell) : cell;
}

/** The columns as fields; empty ones are left out. */
function toJson({ rows, columns }: Table): string {
  const fieldsOf = (row: unknown) =>
    columns.map(({ name, value }) => [name, value(row)]).filter(([, cell]) => cell !== "");
  return JSON.stringify(rows.map((row) => Object.fromEntries(fieldsOf(row))));
}

export const downloadLists = Object.keys(lists);
export const downloadTypes = { csv: "text/csv; charset=utf-8", json: "application/json" } as const;

/** `GET /api/v1/services.csv` or `.json`; undefined: there is no such list. */
export function sendList(c: Context, file: string, port: ConsolePort): Response | undefined {
  const [list = "", type = ""] = file.split(".");
  const found = Object.hasOwn(lists, list) ? lists[list]?.(port, c.req.query()) : undefined;
  if (!found || (type !== "csv" && type !== "json")) return undefined;
  return c.body(type === "csv" ? toCsv(found.rows, found.columns) : toJson(found), 200, {
    "Content-Type": downloadTypes[type],
    "Content-Disposition": `attachment; filename="metallb-${list}.${type}"`,
  });
}
