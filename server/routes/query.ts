/** Parses the query strings of the console and the API; an error lists the allowed values. */

import * as v from "valibot";
import {
  type HistoryGroup,
  type HistoryQuery,
  historyKinds,
  type IncidentQuery,
  kindsIn,
  type NodeEvent,
  nodeEvents,
} from "#core/report/mod.ts";
import { incidentKinds, serviceSorts, serviceStates } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { languages, words } from "../i18n/mod.ts";
import {
  type HistoryFilter,
  pastHoursDefault,
  poolSorts,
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

function upTo(max: number, min = 1) {
  const allowed = `${min}–${max}`;
  const digits = v.pipe(v.string(), v.regex(/^\d{1,9}$/, allowed), v.toNumber());
  return v.pipe(digits, v.minValue(min, allowed), v.maxValue(max, allowed));
}

const text = v.pipe(v.string(), v.maxLength(searchLengthMax, `≤ ${searchLengthMax}`), v.trim());
const search = v.exactOptional(text, "");
const page = v.exactOptional(upTo(pageMax), "1");
const size = v.exactOptional(upTo(pageSizeMax), String(serviceQueryDefault.pageSize));
const order = v.exactOptional(oneOf(["ascending", "descending"]), "ascending");

export const searchedSchema = v.object({ search });
export const listSchema = v.object({ search, page });

export const serviceSchema = v.object({
  search,
  sort: v.exactOptional(oneOf(serviceSorts), serviceQueryDefault.sort),
  order,
  state: v.exactOptional(oneOf(serviceStates), serviceQueryDefault.state),
  page,
  size,
});

const whatIfSchema = v.object({ node: search, if: v.exactOptional(oneOf(nodeEvents), "fails") });

/** Undefined if the overview shows the present. */
export function parseWhatIf(query: Record<string, string>): { node: string; event: NodeEvent } | undefined {
  const { node, if: event } = parseQuery(whatIfSchema, query);
  return node === "" ? undefined : { node, event };
}

const hourMs = 3_600_000;
const hoursMax = 24 * 365;
export const routeSchema = v.object({
  peer: search,
  search,
  sort: v.exactOptional(oneOf(routeSorts), "state"),
  order,
  page,
  size,
});

/** How many hours of a peer's sessions are shown. */
export const pastSchema = v.object({ hours: v.exactOptional(upTo(hoursMax), String(pastHoursDefault)) });

export const historySchema = v.object({
  search,
  group: v.exactOptional(oneOf(["all", ...historyGroups, ...Object.values(historyKinds).flat()]), "all"),
  node: search,
  until: v.exactOptional(v.pipe(v.string(), v.regex(/^(\d{4}-\d\d-\d\d)?$/, "YYYY-MM-DD")), ""),
  hours: v.exactOptional(upTo(hoursMax, 0), "0"),
  page,
  size,
});

export const availabilitySchema = v.object({
  service: v.exactOptional(v.pipe(text, v.regex(/^([a-z0-9-]+\/[a-z0-9-]+)?$/, "namespace/name")), ""),
  hours: v.exactOptional(upTo(720), "720"),
});

export const incidentSchema = v.object({
  ...availabilitySchema.entries,
  search,
  page,
  size,
  kind: v.exactOptional(oneOf(incidentKinds), "all"),
});

export function parseIncidentQuery(
  query: Record<string, string>,
  now: WallMs,
): IncidentQuery & { hours: number } {
  const { service, ...rest } = parseQuery(incidentSchema, query);
  return { service: service || undefined, since: now - rest.hours * hourMs, ...rest };
}

/** `order` and `size` have other names in the report. */
export type Parsed<Query> = Query &
  (Query extends { order: string } ? { descending: boolean } : unknown) &
  (Query extends { size: number } ? { pageSize: number } : unknown);

export function parseQuery<Query extends object>(
  schema: v.GenericSchema<unknown, Query>,
  query: Record<string, string>,
): Parsed<Query> {
  const result = v.safeParse(schema, query);
  if (!result.success) {
    const parameter = v.getDotPath(result.issues[0]) ?? "";
    throw new InvalidQuery(parameter, query[parameter] ?? "", result.issues[0].message);
  }
  const { order, size }: { order?: string; size?: number } = result.output;
  return { ...result.output, descending: order === "descending", pageSize: size } as Parsed<Query>;
}

export const searchSchema = v.object({ q: search });

export const poolSchema = v.object({ search, sort: v.exactOptional(oneOf(poolSorts), "use"), order });

/** `hours` counts back from now, or from the end of the day `until` in UTC. */
export function parseHistoryQuery(query: Record<string, string>, now: WallMs): HistoryQuery & HistoryFilter {
  const { hours, until: day, ...rest } = parseQuery(historySchema, query);
  const until = day === "" ? undefined : Date.parse(day) + 24 * hourMs;
  if (Number.isNaN(until)) throw new InvalidQuery("until", day, "YYYY-MM-DD");
  const wanted = rest.search.trim().toLowerCase();
  const titledKinds = kindsIn("all").filter((kind) =>
    languages.some(({ code }) => words(code).t(`history.kind.${kind}`).toLowerCase().includes(wanted)),
  );
  return {
    ...rest,
    titledKinds,
    hours,
    day,
    until,
    since: hours > 0 ? (until ?? now) - hours * hourMs : undefined,
  };
}
