import type { ClusterState, Instant } from "#core/cluster/mod.ts";
import { compareNames } from "#core/cluster/mod.ts";
import type { ProblemCode, Subject } from "#core/problem/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Rows } from "#core/table/mod.ts";

/** A problem as its detector finds it. Everything else about it is in its row of `core/problem/table.ts`. */
export interface Detected {
  readonly code: ProblemCode;
  readonly subject: Subject;
  /** The details. */
  readonly why?: Reason;
  /** Words from outside, such as an error. */
  readonly text?: string;
  readonly since?: Instant;
  /** Where it happens, if the subject is no node. */
  readonly nodes?: readonly string[];
  /** A problem of one of these may explain it. */
  readonly causes?: readonly Subject[];
  /** The Services that suffer the problem's effect. If the subject is a Service, it is the first of them. */
  readonly services?: readonly string[];
}

export type Detector = (state: ClusterState) => Detected[];

/** A problem that its reason describes. */
export function problemOf(code: ProblemCode, subject: Subject, params: Reason["params"] = {}): Detected {
  return { code, subject, why: { code, params } };
}

/** The items that have the same key, each group with its first item. */
export function grouped<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): [Item, ...Item[]][] {
  return [...Map.groupBy(items, keyOf).values()] as [Item, ...Item[]][];
}

/** The table's rows sorted by name, so that every reader of the cluster shows the same order. */
export function inOrder<Row>(table: Rows<Row>): Row[] {
  return [...table].sort(([a], [b]) => compareNames(a, b)).map(([, row]) => row);
}

/** Equal for the copies of one problem in the rows of several Services. */
export function problemKey({ code, subject, why }: Detected): string {
  return JSON.stringify([code, subject, why]);
}
