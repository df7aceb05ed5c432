import type { LogLevel } from "#io/mod.ts";
import type { ConsoleTls } from "#server/controller/mod.ts";
import type { SecureMetricsSettings } from "#server/secure_metrics/mod.ts";
import type { LeaderElection } from "./leader/leadership.ts";
import type { WebhookServerOptions } from "./webhooks/mod.ts";

/** Options of `metallb controller`; cli/parts/controller.ts sets them from flags and METALLB_* variables. */
export interface ControllerOptions {
  /** Default: the Pod's service account. */
  kubeconfig?: string;
  /** The namespace of the configuration and the speakers. Default: the Pod's. */
  namespace?: string;
  /** Address on which console, JSON API and /metrics listen. */
  hostname: string;
  /** Undefined: no TCP port is opened (`--port=0`). 0: any free port. */
  port: number | undefined;
  /** The console serves TLS on its port; undefined: plain HTTP, perhaps behind a proxy with TLS. */
  consoleTls?: ConsoleTls;
  /** A port with the console and the JSON API alone, for a proxy; undefined: none. */
  consolePort?: number;
  /** The console's address behind a proxy, perhaps with a path. */
  consoleUrl?: string;
  /** Where users log out if a proxy has logged them in. */
  consoleLogoutUrl?: string;
  /** A Unix socket that serves the same pages. */
  unixSocket?: string;
  /** The Pod's name; the host of its events. */
  podName?: string;
  /** The name of the controller's Deployment. */
  deployment?: string;
  /** Selects the speakers' Pods. Default: the labels of the manifests. */
  speakerLabels?: string;
  /** `--lb-class`: only Services of this class are served; empty: only Services that name none. */
  loadBalancerClass: string;
  /** Port of /livez and /readyz alone; 0: none. */
  healthPort?: number;
  /** /metrics over HTTPS for clients with the right to read it; undefined: not served. */
  secureMetrics?: SecureMetricsSettings;
  /** `--plain-metrics=false`: the HTTP port does not serve /metrics. */
  isPlainMetricsOff?: boolean;
  /**
   * The Secret with the key of the speakers' ring, created if missing; undefined: the controller does not create it.
   */
  memberlistSecret?: { secretName: string; deployment?: string };
  /** Undefined: no webhooks are served (`--webhook-mode disabled`). */
  webhooks?: WebhookServerOptions;
  /** `--webhook-mode onlywebhook`: validates writes, and changes neither pools nor Services. */
  isWebhookOnly?: boolean;
  /** How replicas elect the one that writes; undefined: there is one replica. */
  leaderElection?: LeaderElection;
  /** `--shadow`: compares its own decisions with the cluster, shows the differences, and writes nothing. */
  isShadow?: boolean;
  /** `--mark-dead-pods`. */
  marksDeadPods?: boolean;
  /** SQLite file of the console's history, on a volume; undefined: kept in memory. */
  historyFile?: string;
  logLevel: LogLevel;
  version: string;
}

/** The port where a speaker serves its state, on its Pod's address. */
export const speakerPort = 7472;
