/** The controller's options. */
import type { LogLevel } from "#io/mod.ts";
import type { ConsoleTls } from "#server/controller/mod.ts";
import type { SecureMetricsSettings } from "#server/secure_metrics/mod.ts";
import type { LeaderElection } from "./leader/leadership.ts";
import type { WebhookServerOptions } from "./webhooks/mod.ts";

/** Options of `metallb controller`; cli/parts/controller.ts sets them from flags and METALLB_* variables. */
export interface ControllerOptions {
  /** The path of a kubeconfig. By default, the Pod's service account is used. */
  kubeconfig?: string;
  /** The namespace of the configuration and the speakers. Default: the Pod's. */
  namespace?: string;
  /** Address on which console, JSON API and /metrics listen. */
  hostname: string;
  /** The TCP port. If it is undefined (`--port=0`), none is opened. The value 0 takes any free port. */
  port: number | undefined;
  /** The console's TLS settings. Without them it serves plain HTTP, perhaps behind a proxy with TLS. */
  consoleTls?: ConsoleTls;
  /** An additional port with only the console and the JSON API, for a proxy. */
  consolePort?: number;
  /** The console's address behind a proxy, perhaps with a path. */
  consoleUrl?: string;
  /** Where users log out if a proxy has logged them in. */
  consoleLogoutUrl?: string;
  /** A Unix socket that serves the same pages. */
  unixSocket?: string;
  /** The Pod's name, which its events give as their host. */
  podName?: string;
  /** The name of the controller's Deployment. */
  deployment?: string;
  /** Selects the speakers' Pods. Default: the labels of the manifests. */
  speakerLabels?: string;
  /** The file with the token that the controller shows to the speakers. The default is {@link defaultSpeakerTokenFile}. */
  speakerTokenFile?: string;
  /** Only Services of this class are served (`--lb-class`). An empty string selects the Services without a class. */
  loadBalancerClass: string;
  /** A port with only /livez and /readyz. The value 0 opens none. */
  healthPort?: number;
  /** The settings for serving /metrics over HTTPS to authorised clients. */
  secureMetrics?: SecureMetricsSettings;
  /** `--plain-metrics=false`: the HTTP port does not serve /metrics. */
  isPlainMetricsOff?: boolean;
  /**
   * The Secret with the speakers' key for memberlist and the heartbeat ring. If this is set, the controller creates a missing
   * one.
   */
  memberlistSecret?: { secretName: string; deployment?: string };
  /** The webhook server's settings. They are undefined with `--webhook-mode disabled`. */
  webhooks?: WebhookServerOptions;
  /** `--webhook-mode onlywebhook`: validates writes, and changes neither pools nor Services. */
  isWebhookOnly?: boolean;
  /** How replicas elect the one that writes. This is undefined if there is just one replica. */
  leaderElection?: LeaderElection;
  /** `--shadow`: compares its own decisions with the cluster, shows the differences, and writes nothing. */
  isShadow?: boolean;
  /** Whether the controller sets the Pods of dead nodes NotReady (`--mark-dead-pods`). */
  marksDeadPods?: boolean;
  /** Whether the controller applies the Helm value `configuration` (`--apply-helm-values`). */
  appliesHelmValues?: boolean;
  /** The SQLite file of the console's history, on a volume. Without it, the history is kept in memory. */
  historyFile?: string;
  /** The file with the URL of the webhook that is told of incidents. Without it, nothing is sent. */
  notificationUrlFile?: string;
  notificationLanguage?: "en" | "ko";
  logLevel: LogLevel;
  version: string;
}

/** Where the manifests and the chart mount the controller's token for the speakers. */
export const defaultSpeakerTokenFile = "/var/run/secrets/metallb/speakers/token";

/** The port where a speaker serves its state, on its Pod's address. */
export const speakerPort = 7472;
