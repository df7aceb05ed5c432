import * as v from "valibot";
import {
  about,
  changeKinds,
  count,
  durationMs,
  flag,
  type Instant,
  instant,
  protocol,
  reasonSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import { type Column, objectName, pageOf } from "./common.ts";

/** The kinds of events, grouped by what they are about. */
export const historyKinds = {
  addresses: ["allocated", "released"],
  announcements: changeKinds,
  sessions: ["session-up", "session-down"],
  speakers: ["speaker-silent", "speaker-back"],
  configuration: ["created", "changed", "deleted"],
  actions: [
    "drained",
    "undrained",
    "pinned",
    "unpinned",
    "pool-changed",
    "safe-mode-entered",
    "safe-mode-left",
  ],
  outages: ["down", "partly-down", "unobserved"],
} as const;

export type HistoryGroup = keyof typeof historyKinds;
export type HistoryKind = (typeof historyKinds)[HistoryGroup][number];

/** The kinds that a filter includes. */
export function kindsIn(group: "all" | HistoryGroup | HistoryKind): readonly HistoryKind[] {
  if (group === "all") return Object.values(historyKinds).flat();
  return group in historyKinds ? historyKinds[group as HistoryGroup] : [group as HistoryKind];
}

/** An object that an entry is about. */
const subjectSchema = v.object({
  is: v.picklist(["service", "address", "node", "pool", "peer", "object"]),
  name: about("`namespace/name`, `node/peer` or `Kind/name`, where one name is not enough", text),
});
export type HistorySubject = v.InferOutput<typeof subjectSchema>;

const editSchema = about(
  "The difference between two versions of an object",
  v.object({
    object: v.object({ apiVersion: text, ...objectName }),
    fields: v.array(
      v.object({
        path: texts,
        before: v.optional(about("Absent: the field was not set", v.unknown())),
        after: v.optional(about("Absent: the field was removed", v.unknown())),
        withheld: v.optional(about("Why the values are not stored", v.picklist(["password", "size"]))),
      }),
    ),
    more: v.optional(about("Further fields, for which there was no room", count)),
  }),
);

const outageSchema = about(
  "All entries of one kind; the details are those of the first",
  v.object({
    kind: v.picklist(kindsIn("all")),
    at: instant,
    count: about("Services or sessions", count),
    subjects: v.array(subjectSchema),
    why: v.optional(reasonSchema),
    text: v.optional(text),
  }),
);

export const historyRowSchema = about(
  "One change, or many with the same cause",
  v.object({
    kind: v.picklist(kindsIn("all")),
    at: about("Of the last of them", instant),
    startedAt: instant,
    count: about("Addresses, or the Services of an outage; 1 for other changes", count),
    subjects: about("The first addresses, and their Services", v.array(subjectSchema)),
    from: v.optional(about("The node before, or the pool", text)),
    to: v.optional(about("The node after a move, or the nodes of a group of entries", texts)),
    protocol: v.optional(protocol),
    why: v.optional(reasonSchema),
    text: v.optional(about("In the words of the component that reported it", text)),
    user: v.optional(about("Who changed the object", text)),
    manager: v.optional(about("The field manager that changed it, such as `kubectl-edit`", text)),
    edit: v.optional(editSchema),
    isChangedAgain: v.optional(about("A later entry changed one of the same fields", flag)),
    outages: v.optional(
      about("Those within two minutes that the prediction of the change has named", v.array(outageSchema)),
    ),
    tookMs: v.optional(durationMs),
    upSince: v.optional(about("Of a session that ended: since when it was up", instant)),
  }),
);
export type HistoryRow = v.InferOutput<typeof historyRowSchema>;

export const historyColumns: readonly Column<HistoryRow>[] = [
  "at",
  "kind",
  "count",
  ["about", (row) => row.subjects.map(({ name }) => name)],
  "from",
  "to",
  ["why", (row) => row.why ?? row.text],
  "user",
  "tookMs",
  "manager",
];

export interface HistoryQuery {
  /** Part of the name of any subject, of the author, or of the kind. */
  search: string;
  /** The kinds whose title has the searched text, in any language of the console. */
  titledKinds?: readonly HistoryKind[];
  /** A group of kinds, or one kind. */
  group: "all" | HistoryGroup | HistoryKind;
  /** Only entries about this subject. */
  subject?: HistorySubject;
  /** Also includes the events on this node. */
  node?: string;
  /** Only Services of these namespaces, and nothing about others; absent: everything. */
  namespaces?: readonly string[];
  /** Entries that are alike and close in time are one row, such as the allocations of one minute. */
  isGrouped?: boolean;
  /** Inclusive. */
  since?: Instant;
  /** Exclusive. */
  until?: Instant;
  page: number;
  pageSize: number;
}

export const historyPageSchema = v.object({
  ...pageOf(historyRowSchema),
  kept: about(
    "How far back the history goes at most",
    v.object({
      entriesMax: count,
      isLasting: about("All of it is kept over a restart of the controller", flag),
      sharedEntriesMax: v.optional(
        about("How many recent entries all controllers share, and keep over a restart", count),
      ),
    }),
  ),
});
export type HistoryPage = v.InferOutput<typeof historyPageSchema>;
