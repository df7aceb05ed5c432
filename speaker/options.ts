import type { SpeakerSettings } from "#core/speaker/mod.ts";
import type { SecureMetricsSettings } from "#server/secure_metrics/mod.ts";

/** The settings of `metallb speaker`, from flags and METALLB_* variables. */
export interface SpeakerOptions extends Omit<SpeakerSettings, "namespace" | "hasDataPlane"> {
  kubeconfig?: string;
  namespace?: string;
  podName: string;
  /** Address the HTTP server listens on. */
  host: string;
  /** The TCP port of the HTTP server. Undefined means none (`--port=0`), and 0 means any free port. */
  port: number | undefined;
  unixSocket?: string;
  /** Label selector of the speakers' Pods. */
  memberlistLabels?: string;
  /** Whether memberlist uses its WAN timings in place of those for a LAN. */
  isMemberlistWan?: boolean;
  /** A file with memberlist settings, which replace both sets of timings if it exists. */
  memberlistSettingsFile?: string;
  /** Folder with the file `secretkey`; without it heartbeats are not protected. */
  secretKeyPath?: string;
  /** The name of the Secret that is mounted at `secretKeyPath`. The default is "memberlist". */
  memberlistSecretName?: string;
  /** MetalLB's `excludel2.yaml`: interfaces on which nothing is announced. Default: the path in MetalLB's manifests. */
  excludedInterfacesFile?: string;
  /** Time between two heartbeats; a speaker fails after four missing ones. The same on all nodes. */
  ringIntervalMs?: number;
  /** Time between two announcements of an address: a Go duration, 0 for never. */
  gratuitousRefresh?: string;
  refreshesBothFrames?: boolean;
  /** Port of /livez and /readyz on loopback, which the manifests probe; 0: none. */
  healthPort?: number;
  /** /metrics over HTTPS, with authorization; undefined: not served. */
  secureMetrics?: SecureMetricsSettings;
  /** `--plain-metrics=false`: no /metrics over plain HTTP. */
  isPlainMetricsOff?: boolean;
  logLevel: "all" | "debug" | "info" | "warn" | "error" | "none";
  version: string;
}
