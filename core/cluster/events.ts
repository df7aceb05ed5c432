import type { ConfigFinding } from "#core/config/mod.ts";
import type { Decision, EndpointView, NodeView, ServiceView } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { StoppedFeature } from "#core/supervisor/mod.ts";
import type { ValidatedConfiguration } from "./configuration.ts";
import type { EndpointAge } from "./endpoint_history.ts";
import type { OwnPod, PodRefusal } from "./own_pods.ts";
import type { Instant, MissingRight, SkippedService } from "./shapes/mod.ts";
import type { ReportEvent } from "./speaker_reports.ts";
import type { Workload } from "./workload.ts";

/** Everything that can change a `ClusterState`. An absent object was deleted. Services are named `namespace/name`. */
export type ClusterEvent =
  | { readonly type: "service"; readonly service: string; readonly view?: ServiceView }
  | {
      readonly type: "endpoints";
      readonly service: string;
      readonly endpoints: readonly EndpointView[];
      /** How many can serve. */
      readonly ready: number;
      /** For each slice with few of these: `pod node`, separated by commas. */
      readonly pods?: readonly string[];
      /** The names of the Service's ports that these serve. */
      readonly ports?: readonly string[];
    }
  /** For a process that reads the cluster once: what the leader has seen. */
  | { readonly type: "endpointAges"; readonly ages: readonly EndpointAge[] }
  | { readonly type: "overdue"; readonly services: readonly string[] }
  /** For a snapshot: since when these wait for their first ready Pod. */
  | { readonly type: "starting"; readonly services: readonly (readonly [string, number])[] }
  | { readonly type: "node"; readonly name: string; readonly view?: NodeView }
  | { readonly type: "namespace"; readonly name: string; readonly labels?: Readonly<Record<string, string>> }
  | { readonly type: "configuration"; readonly configuration: ValidatedConfiguration }
  /** The findings in the status of a pool. */
  | { readonly type: "storedFindings"; readonly pool: string; readonly findings: readonly ConfigFinding[] }
  /** All lists are complete. A leader allocates; a standby takes the addresses from the Services' status. */
  | { readonly type: "role"; readonly role: "leader" | "standby" }
  /** Another program keeps undoing what we write to the Service; without `why` it has stopped. */
  | { readonly type: "otherWriter"; readonly service: string; readonly why?: Reason }
  /** Only in predictions: the node's speaker and Pods are gone. */
  | { readonly type: "nodeFailure"; readonly node: string }
  /** The feature that sends "marking" and "livingNodes" has stopped. */
  | { readonly type: "markingStopped" }
  /** Time has passed. */
  | { readonly type: "tick" }
  | LatestEvent
  | ReportEvent;

/** Each replaces the last one of its type, which `ClusterState.latest` returns. */
export type LatestEvent =
  /** All that the leader has found about Services with `metallb.io/endpoints-from`. */
  | {
      readonly type: "apiAddress";
      readonly findings: readonly { readonly service: string; readonly why: Reason }[];
    }
  /** The speakers find these dead, but their kubelets write to the API server. */
  | { readonly type: "livingNodes"; readonly nodes: readonly string[] }
  | {
      readonly type: "ownPods";
      readonly controllers: readonly OwnPod[];
      readonly refusals: readonly PodRefusal[];
    }
  /** The controller's Pod, while it has nearly reached its memory limit. */
  | { readonly type: "fullController"; readonly name: string | undefined }
  /** A feature of this controller has stopped or has started again. It counts as a change of all facts, so that the feature catches up. */
  | {
      readonly type: "ownFailures";
      readonly pod: string;
      readonly stoppedFeatures: readonly StoppedFeature[];
    }
  /** What the leader has published about itself, for a standby or for the command line. */
  | { readonly type: "leaderFailures"; readonly failures: ControllerFailures | undefined }
  /** Where these are ready, by their EndpointSlices. */
  | { readonly type: "apiServers"; readonly addresses: readonly string[] }
  | { readonly type: "controllers"; readonly nodes: readonly string[] }
  /** The controllers run with `--mark-dead-pods`. The safety limit keeps the Pods of the `heldBack` nodes ready. */
  | { readonly type: "marking"; readonly heldBack?: readonly string[] }
  /** The workloads by Service. Only the command line sends this, because the controller may not read them. */
  | { readonly type: "workloads"; readonly byService: Readonly<Record<string, Workload>> }
  | { readonly type: "contact"; readonly contact: ApiStatus };

export interface ControllerFailures {
  readonly pod: string;
  readonly stoppedFeatures?: readonly StoppedFeature[];
  readonly skippedServices?: readonly SkippedService[];
}

/** This process's contact with the API server. */
export interface ApiStatus {
  /** The watch of Services, without any delay. */
  readonly api: { readonly connected: boolean; readonly since: Instant };
  /** Since when the local copies may be out of date, and the error. */
  readonly cachedSince?: Instant;
  readonly problem?: string;
  /** Since when it has accepted connections without answering. Only checked while a console is open. */
  readonly hangsSince?: Instant;
  readonly denials: readonly MissingRight[];
}

/** The results of one event. */
export interface StateChanges {
  readonly event: ClusterEvent;
  /** New decisions with their events, for the leader to carry out. */
  readonly decisions: readonly Decision[];
  /** Services whose object, decision, endpoints or announcers changed. */
  readonly services: ReadonlySet<string>;
  /** Nodes, the configuration, or what speakers say about their nodes changed: that may concern every Service. */
  readonly areFactsChanged: boolean;
  /** `ClusterState.settledServices` has caught up. */
  readonly isSettled: boolean;
  /** The event's Service was as decided, and somebody has changed its status or removed our annotation. */
  readonly isOverwritten: boolean;
}
