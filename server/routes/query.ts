/** Parses the query strings of the console and the API; an error lists the allowed values. */

import * as v from "valibot";
import {
  type HistoryGroup,
  type HistoryQuery,
  historyKinds,
  type IncidentQuery,
  type NodeEvent,
  nodeEvents,
  type Page,
  type ServiceQuery,
} from "#core/report/mod.ts";
import { incidentKinds, serviceSorts, serviceStates } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import {
  type ListQuery,
  type PoolQuery,
  pastHoursDefault,
  poolSorts,
  type RouteQuery,
  routeSorts,
  serviceQueryDefault,
} from "../views/paths.ts";

const historyGroups = Object.keys(historyKinds) as HistoryGroup[];
const searchLengthMax = 200;
const pageMax = 100_000;
const pageSizeMax = 500;

/** A query parameter with an invalid value. */
export class InvalidQuery extends Error {
  constructor(
    readonly parameter: string,
    readonly value: string,
    readonly allowed: string,
  ) {
    super(`query parameter ${parameter} is "${value}"; allowed: ${allowed}`);
    this.name = "InvalidQuery";
  }
}

function oneOf<const Options extends readonly string[]>(options: Options) {
  return v.picklist(options, options.join(", "));
}

function upTo(max: number) {
  const allowed = `1–${max}`;
  const digits = v.pipe(v.string(), v.regex(/^\d{1,9}$/, allowed), v.toNumber());
  return v.pipe(digits, v.minValue(1, allowed), v.maxValue(max, allowed));
}

const search = v.pipe(v.string(), v.maxLength(searchLengthMax, `≤ ${searchLengthMax}`), v.trim());

export const listSchema = v.object({
  search: v.exactOptional(search, ""),
  page: v.exactOptional(upTo(pageMax), "1"),
});

export const serviceSchema = v.object({
  search: v.exactOptional(search, ""),
  sort: v.exactOptional(oneOf(serviceSorts), serviceQueryDefault.sort),
  order: v.exactOptional(oneOf(["ascending", "descending"]), "ascending"),
  state: v.exactOptional(oneOf(serviceStates), serviceQueryDefault.state),
  page: v.exactOptional(upTo(pageMax), "1"),
  size: v.exactOptional(upTo(pageSizeMax), String(serviceQueryDefault.pageSize)),
});

const whatIfSchema = v.object({
  node: v.exactOptional(search, ""),
  if: v.exactOptional(oneOf(nodeEvents), "fails"),
});

/** Undefined if the overview shows the present. */
export function parseWhatIf(query: Record<string, string>): { node: string; event: NodeEvent } | undefined {
  const { node, if: event } = parse(whatIfSchema, query);
  return node === "" ? undefined : { node, event };
}

const hourMs = 3_600_000;
const hoursMax = 24 * 365;
export const routeSchema = v.object({
  peer: v.exactOptional(search, ""),
  search: v.exactOptional(search, ""),
  sort: v.exactOptional(oneOf(routeSorts), "state"),
  order: v.exactOptional(oneOf(["ascending", "descending"]), "ascending"),
  page: v.exactOptional(upTo(pageMax), "1"),
  size: v.exactOptional(upTo(pageSizeMax), String(serviceQueryDefault.pageSize)),
});

/** How many hours of a peer's sessions are shown. */
export const pastSchema = v.object({
  hours: v.exactOptional(upTo(hoursMax), String(pastHoursDefault)),
});

export const historySchema = v.object({
  search: v.exactOptional(search, ""),
  group: v.exactOptional(oneOf(["all", ...historyGroups, ...Object.values(historyKinds).flat()]), "all"),
  node: v.exactOptional(search, ""),
  until: v.exactOptional(v.pipe(v.string(), v.regex(/^(\d{4}-\d\d-\d\d)?$/, "YYYY-MM-DD")), ""),
  hours: v.exactOptional(
    v.pipe(
      v.string(),
      v.regex(/^\d{1,5}$/, `0–${hoursMax}`),
      v.toNumber(),
      v.maxValue(hoursMax, `0–${hoursMax}`),
    ),
    "0",
  ),
  page: v.exactOptional(upTo(pageMax), "1"),
  size: v.exactOptional(upTo(pageSizeMax), String(serviceQueryDefault.pageSize)),
});

export const availabilitySchema = v.object({
  service: v.exactOptional(v.pipe(search, v.regex(/^([a-z0-9-]+\/[a-z0-9-]+)?$/, "namespace/name")), ""),
  hours: v.exactOptional(upTo(720), "720"),
});

export const incidentSchema = v.object({
  ...availabilitySchema.entries,
  ...v.pick(historySchema, ["search", "page", "size"]).entries,
  kind: v.exactOptional(oneOf(incidentKinds), "all"),
});

export function parseIncidentQuery(
  query: Record<string, string>,
  now: WallMs,
): IncidentQuery & { hours: number } {
  const { service, size, ...rest } = parse(incidentSchema, query);
  return { service: service || undefined, since: now - rest.hours * hourMs, ...rest, pageSize: size };
}

function parse<Schema extends v.GenericSchema>(
  schema: Schema,
  query: Record<string, string>,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, query);
  if (result.success) return result.output;
  const issue = result.issues[0];
  const parameter = v.getDotPath(issue) ?? "";
  throw new InvalidQuery(parameter, query[parameter] ?? "", issue.message);
}

export const poolSchema = v.object({
  search: v.exactOptional(search, ""),
  sort: v.exactOptional(oneOf(poolSorts), "use"),
  order: v.exactOptional(oneOf(["ascending", "descending"]), "ascending"),
});

export function parsePoolQuery(query: Record<string, string>): PoolQuery {
  const { order, ...rest } = parse(poolSchema, query);
  return { ...rest, descending: order === "descending" };
}

/** An empty `peer` means all peers. */
export function parseRouteQuery(
  query: Record<string, string>,
): Omit<RouteQuery, "hours"> & { peer: string; pageSize: number } {
  const { order, size, ...rest } = parse(routeSchema, query);
  return { ...rest, pageSize: size, descending: order === "descending" };
}

export function parsePast(query: Record<string, string>): { hours: number } {
  return parse(pastSchema, query);
}

export function parseSearch(query: Record<string, string>): { q: string } {
  return parse(v.object({ q: v.exactOptional(search, "") }), query);
}

export function parseListQuery(query: Record<string, string>): ListQuery {
  return parse(listSchema, query);
}

export interface HistoryRequest extends HistoryQuery {
  hours: number;
  /** `2030-12-24`; empty: until now. */
  day: string;
}

/** `hours` counts back from now, or from the end of the day `until` in UTC. */
export function parseHistoryQuery(query: Record<string, string>, now: WallMs): HistoryRequest {
  const { size, hours, node, until: day, ...rest } = parse(historySchema, query);
  const until = day === "" ? undefined : Date.parse(day) + 24 * hourMs;
  if (Number.isNaN(until)) throw new InvalidQuery("until", day, "YYYY-MM-DD");
  return {
    ...rest,
    hours,
    day,
    pageSize: size,
    ...(node !== "" && { node }),
    until,
    ...(hours > 0 && { since: (until ?? now) - hours * hourMs }),
  };
}

export function parseServiceQuery(query: Record<string, string>): ServiceQuery {
  const { size, order, ...rest } = parse(serviceSchema, query);
  return { ...rest, pageSize: size, descending: order === "descending" };
}

/** The requested page, or the last one if there are fewer pages now. */
export function clampPage<Found extends Page<unknown>>(page: number, ask: (page: number) => Found): Found {
  const found = ask(page);
  if (found.rows.length > 0 || found.total === 0) return found;
  return ask(Math.ceil(found.total / found.pageSize));
}
