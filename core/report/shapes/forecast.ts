import * as v from "valibot";
import { about, count, flag, text, texts } from "#core/cluster/shapes/mod.ts";

export const forecastLengths = ["nothing", "second", "seconds", "minute", "minutes", "until-back"] as const;
export type ForecastLength = (typeof forecastLengths)[number];

export const forecastCauseSchema = about(
  "See docs/forecast.md",
  v.picklist([
    "failover",
    "takeover-waits",
    "no-bfd",
    "stale-routes",
    "dead-pods",
    "dead-backends",
    "only-pods",
    "only-announcer",
    "only-controller",
    "api-server",
    "one-of-two",
    "only-api-server",
  ]),
);
export type ForecastCause = v.InferOutput<typeof forecastCauseSchema>;

const excludedNodesSchema = v.object({
  code: about("The code of the election's reason, such as `announce.node-excluded`", text),
  nodes: about("The first three nodes by name, and the number of the others", text),
});
export type ExcludedNodes = v.InferOutput<typeof excludedNodesSchema>;

const costSchema = v.object({
  cause: forecastCauseSchema,
  length: v.picklist(forecastLengths),
  seconds: v.optional(about("An estimate. Absent: until the node is back", count)),
  isPartial: v.optional(about("Only a share of the requests fails", flag)),
  storage: v.optional(
    about(
      "Pods with persistent storage may not start on another node. If their storage is unknown, `seconds` is a lower bound",
      v.picklist(["persistent", "unknown"]),
    ),
  ),
  excluded: v.optional(
    about("For `only-announcer`: why the other nodes would not take over", v.array(excludedNodesSchema)),
  ),
  isRemedyInUse: v.optional(
    about(
      "The usual remedy for this cause is already applied, such as a second controller whose node is down",
      flag,
    ),
  ),
  avoidsDeadPods: v.optional(
    about("For the loss of the API server: calls inside the cluster avoid the node's Pods meanwhile", flag),
  ),
  isDns: v.optional(about("The Service is the cluster's DNS", flag)),
  isAccepted: v.optional(about("The Services have `metallb.io/accept-outage`", flag)),
  count: about("Of the Services. 0 for a cost of the whole cluster", count),
  services: about("The first three", texts),
  commands: v.optional(
    about(
      "Commands that add a Pod on a second node. Only `status` and `explain` read the workloads, so the list is empty elsewhere",
      texts,
    ),
  ),
});
export type FailureCost = v.InferOutput<typeof costSchema>;

const nodeForecastSchema = v.object({
  node: text,
  length: about("The longest of the costs that are not accepted", v.picklist(forecastLengths)),
  costs: about("The longest first. Each Service has only its longest", v.array(costSchema)),
});
export type NodeForecast = v.InferOutput<typeof nodeForecastSchema>;

export const forecastSchema = about(
  "What each node's failure would cost. Scheduling constraints, tolerations, and which Services are behind an ingress are not known",
  v.object({
    isSingleNode: flag,
    isSafeMode: v.optional(about("Safe mode is on, so no setting shortens a failover", flag)),
    unaffectedCount: v.optional(
      about("Nodes that are not listed, because their failure costs these Services nothing", count),
    ),
    nodes: v.array(nodeForecastSchema),
  }),
);
export type Forecast = v.InferOutput<typeof forecastSchema>;
