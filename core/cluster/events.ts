/** The events that change the cluster state, and the description of what one event has changed. */
import type { ConfigFinding } from "#core/config/mod.ts";
import type { Decision, EndpointView, NodeView, Remembered, ServiceView } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { StoppedFeature } from "#core/supervisor/mod.ts";
import type { ValidatedConfiguration } from "./configuration.ts";
import type { EndpointAge } from "./endpoint_history.ts";
import type { KnownFailure } from "./known_failures.ts";
import type { PodLoss } from "./lost_pods.ts";
import type { LoggedFault, OwnPod, PodRefusal } from "./own_pods.ts";
import type { Instant, MissingRight, SkippedService } from "./shapes/mod.ts";
import type { ReportEvent, SpeakerRefusal } from "./speaker_reports.ts";
import type { StaleRoutes } from "./types.ts";
import type { SelectorMatch, Workload } from "./workload.ts";

/** Everything that can change a `ClusterState`. An absent object was deleted. Services are named `namespace/name`. */
export type ClusterEvent =
  | { readonly type: "service"; readonly service: string; readonly view?: ServiceView }
  | {
      readonly type: "endpoints";
      readonly service: string;
      readonly endpoints: readonly EndpointView[];
      /** The number of endpoints that can serve. */
      readonly ready: number;
      /** The address of one of these. It shows whether the Service's Pods are on the host network. */
      readonly address?: string;
      /** For each slice with only a few such endpoints: their `pod node` pairs, separated by commas. */
      readonly pods?: readonly string[];
      /** The names of the Service's ports that these endpoints serve. */
      readonly ports?: readonly string[];
    }
  /** The ages of new endpoints, as the leader has published them. Only a process that reads the cluster once needs them. */
  | { readonly type: "endpointAges"; readonly ages: readonly EndpointAge[] }
  /** The Services that the leader has seen waiting too long for an announcement. */
  | { readonly type: "overdue"; readonly services: readonly string[] }
  /** Since when each of these Services has waited for its first ready Pod, as the leader has published it. */
  | { readonly type: "starting"; readonly services: readonly (readonly [string, number])[] }
  /** How each of these Services has lost its last endpoint, as the leader has published it. */
  | { readonly type: "podLosses"; readonly services: readonly (readonly [string, PodLoss])[] }
  | { readonly type: "node"; readonly name: string; readonly view?: NodeView }
  | { readonly type: "namespace"; readonly name: string; readonly labels?: Readonly<Record<string, string>> }
  | { readonly type: "configuration"; readonly configuration: ValidatedConfiguration }
  /** The configuration warnings that are stored in the status of a pool. */
  | { readonly type: "storedFindings"; readonly pool: string; readonly findings: readonly ConfigFinding[] }
  /** The stored record of who has, or had last, each address. */
  | { readonly type: "addressRecord"; readonly entries: readonly Remembered[] }
  /** The first list of every kind is complete. A leader allocates addresses, and a standby takes them from the Services' status. */
  | { readonly type: "role"; readonly role: "leader" | "standby" }
  /** Another program keeps undoing what the controller writes to the Service. Without `why`, it has stopped doing so. */
  | { readonly type: "otherWriter"; readonly service: string; readonly why?: Reason }
  /** The node's speaker and Pods are gone. Only predictions use this event. */
  | { readonly type: "nodeFailure"; readonly node: string }
  /** The feature that sets the Pods of dead nodes NotReady has stopped, so its events no longer apply. */
  | { readonly type: "settingNotReadyStopped" }
  /** Time has passed. */
  | { readonly type: "tick" }
  | LatestEvent
  | ReportEvent;

/** The events of which only the last one of each type matters. `ClusterState.latest` returns that one. */
export type LatestEvent =
  /** The problems that the leader has found with Services that have `metallb.io/endpoints-from`. */
  | {
      readonly type: "apiAddress";
      readonly findings: readonly { readonly service: string; readonly why: Reason }[];
    }
  /** Why the messages about incidents do not reach their webhook. */
  | { readonly type: "notifications"; readonly failure?: string }
  /** What the leader has found when it applied the Helm value `configuration`. */
  | {
      readonly type: "helmValues";
      /** Why a change of the values is not applied. */
      readonly refusal?: string;
      /** The edits by hand that are not reverted, each with the reason. */
      readonly keptEdits?: readonly { readonly kind: string; readonly name: string; readonly text: string }[];
      /** The pools that the values have. Only the leader knows them. */
      readonly pools?: readonly string[];
      /** The pools that are being written or deleted right now, and between which addresses may move. */
      readonly changingPools?: readonly string[];
    }
  /** The routes that routers may keep for restarting speakers, as the leader has published them. */
  | { readonly type: "staleRoutes"; readonly nodes: readonly StaleRoutes[] }
  /** The speakers that refuse the leader's polls, as the leader has published them. */
  | { readonly type: "refusingSpeakers"; readonly speakers: readonly { node: string; why: SpeakerRefusal }[] }
  /** The nodes that the speakers find dead, although their kubelets still write to the API server. */
  | { readonly type: "livingKubelets"; readonly nodes: readonly string[] }
  | {
      readonly type: "ownPods";
      readonly controllers: readonly OwnPod[];
      readonly refusals: readonly PodRefusal[];
    }
  /** A command has read the logs of the controllers that are not ready. */
  | { readonly type: "loggedFaults"; readonly byPod: Readonly<Record<string, LoggedFault>> }
  /** The name of the controller's Pod while it is close to its memory limit. */
  | { readonly type: "fullController"; readonly name: string | undefined }
  /**
   * A feature of this controller has stopped or has started again. This counts as a change of all facts, so that a restarted
   * feature catches up.
   */
  | {
      readonly type: "ownFailures";
      readonly pod: string;
      readonly stoppedFeatures: readonly StoppedFeature[];
    }
  /** What the leader has published about itself, for a standby or for the command line. */
  | { readonly type: "leaderFailures"; readonly failures: ControllerFailures | undefined }
  /** The addresses of the ready API servers, according to their EndpointSlices. */
  | { readonly type: "apiServers"; readonly addresses: readonly string[] }
  /** Whether the endpoints of all Services are watched. Among many other Services, only those of our own are. */
  | { readonly type: "watchedEndpoints"; readonly areAll: boolean; readonly ownNamespace: string }
  /** The nodes that run a ready controller, and those whose controller is not ready. */
  | { readonly type: "controllers"; readonly nodes: readonly string[]; readonly unready?: readonly string[] }
  /**
   * The controllers set the Pods of dead nodes NotReady (`--mark-dead-pods`). The safety limit keeps the Pods of the `heldBack`
   * nodes ready.
   */
  | { readonly type: "settingNotReady"; readonly heldBack?: readonly string[] }
  /** Whether the ConfigMap that turns on safe mode exists, and when it was created. No event is sent without the right to read it. */
  | { readonly type: "safeMode"; readonly isOn: boolean; readonly since?: Instant }
  /** The workloads by Service. Only the command line sends this, because the controller may not read them. */
  | {
      readonly type: "workloads";
      readonly byService: Readonly<Record<string, Workload>>;
      readonly withoutEndpoints: Readonly<Record<string, SelectorMatch>>;
    }
  /** The failures that the leader remembers, although no speaker lists them now. */
  | { readonly type: "knownFailures"; readonly failures: readonly KnownFailure[] }
  | { readonly type: "contact"; readonly contact: ApiStatus };

/** What a controller has stopped or skipped because of a bug. */
export interface ControllerFailures {
  readonly pod: string;
  readonly stoppedFeatures?: readonly StoppedFeature[];
  readonly skippedServices?: readonly SkippedService[];
}

/** This process's contact with the API server. */
export interface ApiStatus {
  /** Whether the watch of Services is connected. This field changes without a grace period. */
  readonly api: { readonly connected: boolean; readonly since: Instant };
  /** Since when the local copies may be out of date. `problem` is the error. */
  readonly cachedSince?: Instant;
  readonly problem?: string;
  /** Since when the API server has accepted connections without answering. This is checked only while a console is open. */
  readonly hangsSince?: Instant;
  /** The requests that RBAC has refused. */
  readonly denials: readonly MissingRight[];
}

/** The results of one event. */
export interface StateChanges {
  readonly event: ClusterEvent;
  /** The new allocation decisions, for the leader to carry out. */
  readonly decisions: readonly Decision[];
  /** Services whose object, decision, endpoints or announcers changed. */
  readonly services: ReadonlySet<string>;
  /**
   * Whether nodes, the configuration, or the speakers' reports about nodes have changed. Such a change may concern every Service.
   */
  readonly areFactsChanged: boolean;
  /** Whether `ClusterState.settledServices` has caught up with the changes. */
  readonly isSettled: boolean;
  /** Whether somebody else has changed the status or the pool annotation that the controller had written to the event's Service. */
  readonly isOverwritten: boolean;
}
