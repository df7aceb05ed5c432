import type { SpeakerSettings } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Clock, connectKubernetes, EventRecorder, KubeClient, SpeakerCaches } from "#k8s/mod.ts";
import type { SecureMetricsSettings } from "#server/secure_metrics/mod.ts";
import type { openDataPlane } from "./data_plane/mod.ts";
import type { Kernel } from "./kernel/mod.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { Version } from "./status.ts";

/** What tests replace: the clock, the connection to the API server, the data plane, the kernel. */
export interface SpeakerDependencies {
  /** Ends the process at once, so that the kubelet starts it again. */
  exit?: () => void;
  clock?: Clock;
  connect?: typeof connectKubernetes;
  dataPlaneOf?: typeof openDataPlane;
  kernel?: Kernel;
}

/** A running speaker's connection to the cluster, with what it is observed by. */
export interface Connection {
  readonly options: SpeakerOptions;
  readonly client: KubeClient;
  /** MetalLB's namespace. */
  readonly namespace: string;
  readonly cluster: SpeakerCaches;
  readonly recorder: EventRecorder;
  readonly metrics: SpeakerMetrics;
  readonly version: Version;
  readonly log: Logger;
  readonly clock: Clock;
  /** Aborted when the speaker stops. */
  readonly signal: AbortSignal;
}

/** The settings of `metallb speaker`, from flags and METALLB_* variables. */
export interface SpeakerOptions extends Omit<SpeakerSettings, "namespace" | "hasDataPlane"> {
  kubeconfig?: string;
  namespace?: string;
  podName: string;
  /** Address the HTTP server listens on. */
  host: string;
  /** Undefined: no TCP port (`--port=0`). 0: any free port. */
  port: number | undefined;
  unixSocket?: string;
  /** As in MetalLB: without a bind address, or without labels. */
  isMemberlistDisabled?: boolean;
  /** Label selector of the speakers' Pods. */
  memberlistLabels?: string;
  /** The WAN profile in place of the LAN one. */
  isMemberlistWan?: boolean;
  /** Replaces both profiles if the file exists. */
  memberlistSettingsFile?: string;
  /** Folder with the file `secretkey`; without it heartbeats are not protected. */
  secretKeyPath?: string;
  /** The Secret mounted there. Default: memberlist. */
  memberlistSecretName?: string;
  /** MetalLB's `excludel2.yaml`: interfaces on which nothing is announced. Default: the path in MetalLB's manifests. */
  excludedInterfacesFile?: string;
  /** Time between two heartbeats; a speaker fails after four missing ones. The same on all nodes. */
  ringIntervalMs?: number;
  /** A silent speaker fails this much later. The same on all nodes. */
  takeoverDelayMs?: number;
  /** Time between two announcements of an address: a Go duration, 0 for never. */
  gratuitousRefresh?: string;
  /** Port of /livez and /readyz on loopback, which the manifests probe; 0: none. */
  healthPort?: number;
  /** /metrics over HTTPS, with authorization; undefined: not served. */
  secureMetrics?: SecureMetricsSettings;
  /** `--plain-metrics=false`: no /metrics over plain HTTP. */
  isPlainMetricsOff?: boolean;
  logLevel: "all" | "debug" | "info" | "warn" | "error" | "none";
  version: string;
}
