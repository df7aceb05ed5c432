import * as v from "valibot";
import { servicePhases } from "#core/cluster/mod.ts";
import {
  about,
  count,
  durationMs,
  flag,
  type Instant,
  instant,
  reasonSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import { type Column, pageOf } from "./common.ts";
import { forecastCauseSchema } from "./forecast.ts";

/** If two reports about one fault have different kinds, the one that comes later in this list is more exact. */
export const faultKinds = ["not-delivering", "speaker", "silent", "restarted", "cut-off", "split"] as const;
export const blackoutKinds = ["all-speakers", "all-off"] as const;

const times = {
  startedAt: instant,
  endedAt: v.optional(about("Absent while it lasts", instant)),
  isOpen: v.optional(about("Nobody observed its end: it lasted at least until `endedAt`", flag)),
};

export const outageSchema = about(
  "A time in which a Service was down, or lost a share of its requests",
  v.object({
    service: about("`namespace/name`", text),
    isPartial: v.optional(flag),
    isFailover: v.optional(about("It lasted only until the traffic had left a faulty node", flag)),
    isBeforeFirstAnswer: v.optional(
      about("The Service had never answered, so this time is not downtime", flag),
    ),
    ...times,
    startWithinMs: v.optional(
      about("How exact the start is. Absent: it began while nobody observed", durationMs),
    ),
    endWithinMs: v.optional(about("How exact the end is", durationMs)),
    code: about(
      "The problem that caused it; see docs/problems.md. Or `all-off`, `failover`, `failover.unconfirmed` or `failover.waited`",
      text,
    ),
    why: v.optional(reasonSchema),
    later: v.optional(
      about(
        "The last three causes that followed while it lasted",
        v.array(v.object({ at: instant, code: text, why: v.optional(reasonSchema) })),
      ),
    ),
  }),
);
export type OutageRow = v.InferOutput<typeof outageSchema>;

export const outageColumns: readonly Column<OutageRow>[] = [
  "service",
  "startedAt",
  "endedAt",
  "isPartial",
  "isOpen",
  "startWithinMs",
  "endWithinMs",
  "code",
  "why",
];

export const faultSchema = v.object({
  kind: about(
    "`speaker`: only the speaker was gone; `silent`: the node answered nothing; `split`: these nodes lost each other; `all-off`: all nodes have booted; `all-speakers`: all speakers have restarted",
    v.picklist([...faultKinds, ...blackoutKinds]),
  ),
  nodes: texts,
  why: v.optional(
    about(
      "With `not-delivering`: the fault of a network card, as a problem `network.*` of the first node",
      reasonSchema,
    ),
  ),
  ...times,
  moved: v.optional(about("Layer 2 addresses that other nodes took", count)),
  addresses: v.optional(about("The first eight of them", texts)),
  movedMs: v.optional(about("The longest of these moves", durationMs)),
});

export const incidentSchema = about(
  "One cause, with all that followed",
  v.object({
    id: text,
    ...times,
    fault: v.optional(about("Absent if no node was the cause", faultSchema)),
    drainedNode: v.optional(about("It began while this node was cordoned or drained", text)),
    isMaintenance: v.optional(about("A drained node was away, and that cost nothing", flag)),
    isUnobserved: v.optional(about("No controller observed all of it, so outages may be missing", flag)),
    outages: v.array(outageSchema),
    preventable: v.optional(
      about("Those of its causes that the forecast still has", v.array(forecastCauseSchema)),
    ),
  }),
);
export type Incident = v.InferOutput<typeof incidentSchema>;

/** A kind of fault, or a problem's code. */
export function incidentCause({ isMaintenance, drainedNode, fault, outages }: Incident): string {
  return isMaintenance
    ? "maintenance"
    : drainedNode
      ? "drain"
      : (fault?.why?.code ?? fault?.kind ?? outages[0]?.code ?? "");
}

export const incidentColumns: readonly Column<Incident>[] = [
  "id",
  "startedAt",
  "endedAt",
  ["cause", incidentCause],
  ["nodes", ({ fault, drainedNode }) => fault?.nodes ?? drainedNode],
  ["services", ({ outages }) => [...new Set(outages.map(({ service }) => service))]],
];

export const incidentPageSchema = v.object({
  ...pageOf(incidentSchema),
  storeError: v.optional(about("Why they are not kept in the API server", text)),
});
export type IncidentPage = v.InferOutput<typeof incidentPageSchema>;

export const availabilitySchema = about(
  "When a Service was up. Without a Service: `down` means that at least one was",
  v.object({
    periods: v.array(
      v.object({
        from: instant,
        to: instant,
        state: v.picklist(["up", "partly", "down", "unknown"]),
        phase: v.optional(
          about(
            "Why the time does not count. `absent`: before the Service was last created",
            v.picklist([...servicePhases, "absent"]),
          ),
        ),
      }),
    ),
    upMs: durationMs,
    partlyMs: durationMs,
    downMs: durationMs,
    unknownMs: durationMs,
  }),
);
export type Availability = v.InferOutput<typeof availabilitySchema>;

export interface PastQuery {
  since: Instant;
  /** `namespace/name` */
  service?: string;
  /** When that Service was created. An earlier one with the same name is left out. It is Infinity for a deleted Service. */
  createdAt?: Instant;
  /** Only Services of these namespaces, and nothing about others; absent: everything. */
  namespaces?: readonly string[];
}

export const incidentKinds = ["all", "outages", "faults", "maintenance"] as const;

export interface IncidentQuery extends PastQuery {
  id?: string;
  /** Part of a node's or a Service's name, or of the cause's code. */
  search?: string;
  kind?: (typeof incidentKinds)[number];
  isWorstFirst?: boolean;
  page: number;
  pageSize: number;
}
