/*
 * The objects that all drivers of a speaker share.
 */
import type { Logger } from "#io/mod.ts";
import type { ApiContact, ApiRoute, Clock, connectKubernetes, KubeClient, SpeakerCaches } from "#k8s/mod.ts";
import type { openDataPlane } from "./data_plane/mod.ts";
import type { Kernel } from "./kernel/mod.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { SpeakerOptions } from "./options.ts";
import type { Version } from "./status.ts";

/** The dependencies that tests replace. */
export interface SpeakerDependencies {
  /** Ends the process at once, so that the kubelet starts it again. */
  exit?: () => void;
  clock?: Clock;
  connect?: typeof connectKubernetes;
  dataPlaneOf?: typeof openDataPlane;
  openKernel?: () => Kernel;
}

/** A running speaker's connection to the Kubernetes API, with its options, log, metrics and clock. */
export interface Connection {
  readonly options: SpeakerOptions;
  readonly client: KubeClient;
  readonly contact: ApiContact;
  readonly route: ApiRoute;
  /** The namespace in which metallb-ts runs. */
  readonly namespace: string;
  readonly cluster: SpeakerCaches;
  readonly metrics: SpeakerMetrics;
  readonly version: Version;
  readonly log: Logger;
  readonly clock: Clock;
  /** Aborted when the speaker stops. */
  readonly signal: AbortSignal;
}
