import * as v from "valibot";
import { about, count, type EntriesOf, protocol, reasonSchema, text } from "#core/cluster/shapes/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import { objectKinds, problemCodes } from "#core/problem/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/** What changed: regions of the console refresh when one of their topics is poked. */
export const topics = ["services", "pools", "layer2", "bgp", "speakers", "configuration", "history"] as const;
export type Topic = (typeof topics)[number];

const paging = v.object({
  total: about("Rows on all pages", count),
  page: about("From 1", count),
  pageSize: count,
});

/** The entries of one page of a longer list. */
export function pageOf<Row extends v.GenericSchema>(
  row: Row,
): { rows: v.ArraySchema<Row, undefined> } & typeof paging.entries {
  return { rows: v.array(row), ...paging.entries };
}

export interface Page<Row> extends v.InferOutput<typeof paging> {
  rows: Row[];
}

export type CsvCell = string | number | boolean | readonly string[] | Reason | undefined;

/**
 * A column of a list's download: the name of a field, or a title with the value for a row. Scripts count columns, so a
 * new one goes last.
 */
export type Column<Row> =
  | { [Name in keyof Row & string]: Row[Name] extends CsvCell ? Name : never }[keyof Row & string]
  | readonly [title: string, value: (row: Row) => CsvCell];

export const problemCodeSchema = about("Its entry in docs/problems.md", v.picklist(problemCodes));

/** The entries that name a Service. */
export const serviceName = { namespace: text, name: text };

/** The entries that name an object which users write. */
export const objectName = {
  kind: v.picklist(objectKinds),
  namespace: v.optional(about("Of a Service", text)),
  name: text,
};

export const announcerSchema = about(
  "A node that announces an address, by its speaker's report",
  v.object({ node: text, protocol }),
);

export const traceStepSchema = about(
  "One step of a decision",
  v.object({
    stage: v.picklist(["service", "pool", "address", "advertisement", "node", "announcer"]),
    subject: about("The name of the pool, advertisement or node, or the address", text),
    verdict: v.picklist(["chosen", "skipped", "blocked", "noted"]),
    why: reasonSchema,
  } satisfies EntriesOf<TraceStep>),
);

export const helmValuesSchema = v.optional(
  about("The values of the Helm chart that can define the object to change", v.array(text)),
);
