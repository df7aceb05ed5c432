import type { Instant } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Page } from "./common.ts";

/** The kinds of events, grouped by what they are about. */
export const historyKinds = {
  addresses: ["allocated", "released"],
  announcements: ["started", "moved", "lost", "returned", "withdrawn", "conflict"],
  sessions: ["session-up", "session-down"],
  speakers: ["speaker-silent", "speaker-back"],
  configuration: ["created", "changed", "deleted"],
} as const;

export type HistoryGroup = keyof typeof historyKinds;
export type HistoryKind = (typeof historyKinds)[HistoryGroup][number];

/** The kinds that a filter includes. */
export function kindsIn(group: "all" | HistoryGroup | HistoryKind): readonly HistoryKind[] {
  if (group === "all") return Object.values(historyKinds).flat();
  return group in historyKinds ? historyKinds[group as HistoryGroup] : [group as HistoryKind];
}

/** An object that an entry is about. */
export interface HistorySubject {
  is: "service" | "address" | "node" | "pool" | "peer" | "object";
  /** `namespace/name` of a Service, `node/peer` of a session, `Kind/name` of an object. */
  name: string;
}

/** One event, or several with the same cause at the same time. */
export interface HistoryRow {
  kind: HistoryKind;
  /** The time of the last event, if there are several. */
  at: Instant;
  startedAt: Instant;
  /** Number of addresses; 1 if the event is not about addresses. */
  count: number;
  /** The first addresses, and their Services. */
  subjects: HistorySubject[];
  /** For a move: the node before and the nodes after. For an address: the pool. */
  from?: string;
  /** How the addresses are announced. */
  protocol?: "layer2" | "bgp";
  to?: string[];
  why?: Reason;
  /** The original text of the component that reported it. */
  text?: string;
  /** The user who wrote the object, as the API server names them. */
  user?: string;
  tookMs?: number;
  /** For a session that ended: when it came up. */
  upSince?: Instant;
}

export interface HistoryQuery {
  /** Part of the name of any subject. */
  search: string;
  /** A group of kinds, or one kind. */
  group: "all" | HistoryGroup | HistoryKind;
  /** Only entries about this subject. */
  subject?: HistorySubject;
  /** Also includes the events on this node. */
  node?: string;
  /** Only Services of these namespaces, and nothing about others; absent: everything. */
  namespaces?: readonly string[];
  /** Inclusive. */
  since?: Instant;
  /** Exclusive. */
  until?: Instant;
  page: number;
  pageSize: number;
}

export interface HistoryPage extends Page<HistoryRow> {
  /** How far back the history goes at most, and whether it survives a restart. */
  kept: { entriesMax: number; ageMaxMs: number; isLasting: boolean };
}
