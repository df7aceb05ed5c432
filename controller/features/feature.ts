/*
 * The types with which an optional feature of the controller is declared. Such a feature stops alone if it throws, and is
 * restarted.
 */

import type { Topic } from "#core/report/mod.ts";
import type { ApiRoute, Connection, EventRecorder } from "#k8s/mod.ts";
import type { AddressRecordKeeper } from "../address_record.ts";
import type { ApiWatch } from "../api_watch.ts";
import type { Configuration } from "../configuration.ts";
import type { ServiceEvents } from "../console/service_events.ts";
import type { Context, Spawning } from "../context.ts";
import type { DeadPodReadiness } from "../dead_pod_readiness.ts";
import type { HistoryRecorder } from "../history/mod.ts";
import type { IncidentRecorder } from "../incidents/mod.ts";
import type { Leadership } from "../leader/leadership.ts";
import type { OtherWriters } from "../leader/other_writers.ts";
import type { StatusWriter } from "../leader/status_writer.ts";
import type { ControllerMetrics } from "../metrics.ts";
import type { Notifier } from "../notifications/mod.ts";
import type { ControllerOptions } from "../options.ts";
import type { Shadow } from "../shadow/mod.ts";
import type { SpeakerPolls } from "../speaker_polls.ts";
import type { WebhookServer } from "../webhooks/mod.ts";
import type { LastingData } from "./lasting_data.ts";
import type { Features } from "./supervision.ts";

/** The essential parts of a running controller, which its optional features and its servers use. */
export interface ControllerContext extends Context {
  readonly options: ControllerOptions;
  readonly podName: string;
  readonly connection: Connection;
  readonly route: ApiRoute;
  readonly leadership: Pick<
    Leadership,
    "leads" | "client" | "holders" | "view" | "setPublishError" | "onChange"
  >;
  readonly metrics: ControllerMetrics;
  readonly apiWatch: ApiWatch;
  readonly webhooks: WebhookServer | undefined;
  readonly features: Features;
  readonly lasting: LastingData;
}

/** The context of a feature that runs only on the leader. Its client and its signal end with the leader's term. */
export interface LeaderContext extends ControllerContext {
  readonly configuration: Configuration;
  readonly writer: StatusWriter;
}

/** What other code can call in an optional feature, by the feature's name. See `Features.call`. */
export interface FeatureInterfaces {
  "address-record": AddressRecordKeeper;
  "speaker-polls": SpeakerPolls;
  "dead-node-pods": DeadPodReadiness;
  "pod-readiness-restore": Context & Spawning;
  shadow: Shadow;
  incidents: IncidentRecorder;
  history: HistoryRecorder;
  notifications: Notifier;
  "console-updates": (topics: readonly Topic[]) => void;
  "console-events": ServiceEvents;
  "controller-pods": () => Promise<void>;
  events: EventRecorder;
  "other-writers": OtherWriters;
  // These features have no state. Their callers bring the code that runs under the feature's name.
  metrics: unknown;
  "admission-warnings": unknown;
  "published-reports": unknown;
}

export interface Feature<Base extends ControllerContext, Instance = unknown> {
  /** Whether the feature runs at all. By default it does. */
  isEnabled?(context: Base): boolean;
  /**
   * Starts a run with fresh state. The context's clock, loop, caches and leadership pass exceptions to the supervisor, and their
   * timers and subscriptions end with the run. After a restart the loop sends an event with `areFactsChanged` and `isSettled`.
   */
  start(context: Base & Spawning): Instance;
  /** Withdraws what would mislead users while the feature is stopped. `failed` is undefined if `start` threw. */
  whenStopped?(context: Base, failed: Instance | undefined): void | Promise<void>;
}

/** Features by the name that users see in `status`, in the log and in metrics. */
export type FeatureList<Base extends ControllerContext> = {
  readonly [Name in keyof FeatureInterfaces]?: Feature<Base, FeatureInterfaces[Name]>;
} & Readonly<Record<string, Feature<Base>>>;
