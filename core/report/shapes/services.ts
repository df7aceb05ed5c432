import * as v from "valibot";
import { servicePhases } from "#core/cluster/mod.ts";
import {
  about,
  count,
  egressSchema,
  flag,
  instant,
  reasonSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import {
  announcerSchema,
  type Column,
  helmValuesSchema,
  pageOf,
  problemCodeSchema,
  serviceName,
  traceStepSchema,
} from "./common.ts";
import { forecastSchema } from "./forecast.ts";
import { networkMapSchema, trafficSchema } from "./map.ts";

export const refusalSchema = about(
  "Why a pool has no address for the Service",
  v.object({ pool: text, why: reasonSchema }),
);
export type PoolRefusal = v.InferOutput<typeof refusalSchema>;

const missingSchema = v.object({ ...announcerSchema.entries, peer: v.optional(text), why: reasonSchema });
export type MissingAnnouncement = v.InferOutput<typeof missingSchema>;

const proofSchema = v.object({
  address: text,
  port: count,
  from: about("The node that sent a SYN", text),
  node: about("The announcer through which it was answered", text),
  peer: v.optional(about("The BGPPeer whose router forwarded another SYN", text)),
  since: about("Every try since then had this result", instant),
  at: v.optional(about("The last try. Only the controller knows it", instant)),
});
export type Proof = v.InferOutput<typeof proofSchema>;

const trySchema = v.object({
  node: about("The announcer", text),
  verdict: v.picklist(["passed", "failed", "skipped"]),
  why: reasonSchema,
  at: v.optional(instant),
});
export type ServiceTry = v.InferOutput<typeof trySchema>;

export const healths = ["answers", "announced", "down"] as const;
export type Health = (typeof healths)[number];

export const serviceSchema = v.object({
  ...serviceName,
  addresses: texts,
  pool: v.optional(text),
  ports: about("Such as `80/TCP`", texts),
  externalTrafficPolicy: v.picklist(["Cluster", "Local"]),
  endpointsReady: count,
  announcers: v.array(announcerSchema),
  missing: v.optional(
    about(
      "Nodes that are to announce it and do not, and peers that were not sent the route",
      v.array(missingSchema),
    ),
  ),
  asksForEgress: v.optional(about("It has `metallb.io/egress`", flag)),
  isServedFromAll: v.optional(about("It or its advertisement has `metallb.io/serve-from: all-nodes`", flag)),
  createdAt: instant,
  isReachable: about("It is announced, and nothing is known that keeps clients from it", flag),
  health: v.optional(
    about(
      "`answers`: a packet came back from each address. `announced`: reachable, but not checked or losing requests. Absent while it waits",
      v.picklist(healths),
    ),
  ),
  phase: v.optional(
    about(
      "It is `down` as planned: its first Pod is not ready yet, or it may have none",
      v.picklist(servicePhases),
    ),
  ),
  isLosing: v.optional(
    about("It is `announced`, and a share of its requests fails because of `problem`", flag),
  ),
  mayLose: v.optional(
    about("With `isLosing`: it is not known whether that problem concerns any client", flag),
  ),
  proofs: v.optional(about("While it answers: one for each address", v.array(proofSchema))),
  /** Why it is only announced. */
  unchecked: v.optional(reasonSchema),
  problem: v.optional(
    about(
      "Of `problems` in the overview, the one that has it in its effect",
      v.object({ code: problemCodeSchema, why: v.optional(reasonSchema), helmValues: helmValuesSchema }),
    ),
  ),
  /** Why it has no address, or why no node announces it. */
  pending: v.optional(reasonSchema),
  refusals: v.optional(
    about(
      "While it waits: the pools that serve it but have no free address, or else those that do not serve it",
      v.array(refusalSchema),
    ),
  ),
});
export type ServiceRow = v.InferOutput<typeof serviceSchema>;

/** The part of a Service's row that needs no login, because the metrics of the controller and the speakers show it too. */
export const servicePlaceSchema = v.object({
  ...v.pick(serviceSchema, [
    "namespace",
    "name",
    "addresses",
    "pool",
    "announcers",
    "health",
    "phase",
    "isLosing",
    "mayLose",
  ]).entries,
  /** The field is absent if no speaker counts traffic. */
  bitsPerSecond: v.optional(v.number()),
});
export type ServicePlace = v.InferOutput<typeof servicePlaceSchema>;

export const serviceColumns: readonly Column<ServiceRow>[] = [
  "namespace",
  "name",
  "addresses",
  "pool",
  ["announcedBy", (row) => row.announcers.map(({ node }) => node)],
  "ports",
  "endpointsReady",
  "externalTrafficPolicy",
  "createdAt",
  ["why", (row) => row.pending],
  "health",
];

export const serviceStates = [
  "all",
  "assigned",
  "pending",
  "answers",
  "unchecked",
  "losing",
  "down",
  "unannounced",
  "partial",
  ...servicePhases,
] as const;

export const serviceSorts = ["name", "address", "pool", "age", "state", "availability"] as const;

export interface ServiceQuery {
  /** Matches namespace/name, address, pool and announcer, ignoring case. `pool:NAME` matches exactly the Services of that pool. */
  search: string;
  sort: (typeof serviceSorts)[number];
  descending: boolean;
  /** "partial": announced, but not by every node or to every peer. "assigned" includes these, and "down" all that clients do not reach. */
  state: (typeof serviceStates)[number];
  /** Only Services of these namespaces; absent: of all. */
  namespaces?: readonly string[];
  /** The page number, starting at 1. */
  page: number;
  pageSize: number;
}

const countsSchema = about(
  "Services in each state that the search finds, regardless of the filter `state`",
  v.partial(v.object(v.entriesFromList(serviceStates, count)), [...servicePhases, "losing"]),
);
export type ServiceCounts = v.InferOutput<typeof countsSchema>;

export const servicePageSchema = v.object({ ...pageOf(serviceSchema), counts: v.optional(countsSchema) });
export type ServicePage = v.InferOutput<typeof servicePageSchema>;

const eventSchema = v.object({
  at: instant,
  type: v.picklist(["Normal", "Warning"]),
  reason: text,
  message: text,
  source: text,
  count,
});

const shareSchema = v.object({ node: text, percent: count });
export type Share = v.InferOutput<typeof shareSchema>;

const egressNodeSchema = v.object({
  node: text,
  address: about("The source address", text),
  result: about(
    "`answered`: a connection has had a reply. `unproven`: none has lately. `unreported`: its speaker has not said",
    v.picklist(["answered", "unproven", "unreported", "failed"]),
  ),
  ...v.partial(v.pick(egressSchema, ["why", "pods", "flows", "answered"])).entries,
  ports: v.optional(
    about("The source ports", v.union([v.object({ first: count, last: count }), v.literal("kept")])),
  ),
});
export type EgressNode = v.InferOutput<typeof egressNodeSchema>;

const serviceEgressSchema = about(
  "With `metallb.io/egress`: the nodes with its Pods, or why none calls out from its address",
  v.object({ why: v.optional(reasonSchema), nodes: v.array(egressNodeSchema) }),
);
export type EgressDetail = v.InferOutput<typeof serviceEgressSchema>;

export const serviceDetailSchema = v.object({
  ...serviceSchema.entries,
  asks: v.optional(
    about(
      "The annotations `metallb.io/address-pool`, `metallb.io/loadBalancerIPs`, `metallb.io/reserve` and `metallb.io/preferred-node`",
      v.object({
        pool: v.optional(text),
        addresses: v.optional(text),
        isReserved: v.optional(v.literal(true)),
        node: v.optional(text),
      }),
    ),
  ),
  selector: v.optional(about("`spec.selector`, such as `app=web,tier=front`", text)),
  targetPorts: v.optional(about("The `targetPort` of each of `ports`", texts)),
  owner: v.optional(
    about(
      "What writes the Service: the kind of an object such as `Gateway`, or a tool",
      v.object({ by: text, name: text }),
    ),
  ),
  shares: v.optional(
    about(
      "With `metallb.io/serve-from: all-nodes`: each node's part of the new connections",
      v.array(shareSchema),
    ),
  ),
  egress: v.optional(serviceEgressSchema),
  forecast: v.optional(forecastSchema),
  trace: about("Every step of the decision, in order", v.array(traceStepSchema)),
  tries: v.optional(about("The steps of the last delivery check", v.array(trySchema))),
  events: v.array(eventSchema),
  map: v.optional(networkMapSchema),
  throughput: v.optional(trafficSchema),
});
export type ServiceDetail = v.InferOutput<typeof serviceDetailSchema>;

export const explanationSchema = v.object({
  ...serviceName,
  state: about(
    "`announced` even if something is `missing`",
    v.picklist(["pending", "unannounced", "announced"]),
  ),
  summary: about("The result in one or two sentences", text),
  ...v.pick(serviceDetailSchema, [
    "addresses",
    "pool",
    "isReachable",
    "health",
    "phase",
    "proofs",
    "unchecked",
    "tries",
    "problem",
    "missing",
    "shares",
    "egress",
    "forecast",
    "refusals",
    "trace",
  ]).entries,
});
export type ServiceExplanation = v.InferOutput<typeof explanationSchema>;
