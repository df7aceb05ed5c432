/** Options of `metallb sandbox`. */
export interface SandboxOptions {
  /** Everything the sandbox writes is in here; it is removed at the end. */
  stateDirectory: string;
  nodes: number;
  nodePrefix: string;
  /** Replicas of MetalLB's controller, each at its own station. */
  controllers: number;
  /** Duration of the controllers' Lease; by default as in a real cluster. */
  leaseDuration?: string | undefined;
  /** The speakers' `--stand-in-time`. */
  standInTime?: string | undefined;
  /** The controllers' `--mark-dead-pods`. */
  markDeadPods?: boolean;
  lan: string;
  lan6: string;
  podCidr: string;
  /** Loopback ports that are used if they are free; otherwise any other. */
  apiPort: number;
  consolePort: number;
  /** Applies the examples of docs/examples at the start. */
  demo: boolean;
  /**
   * An SQLite file for all objects of the API, so that the next sandbox continues with them; in memory if
   * absent.
   */
  data?: string | undefined;
  /** A file for the log of API requests. */
  auditLog?: string | undefined;
  logLevel: "all" | "debug" | "info" | "warn" | "error" | "none";
  /** No network namespaces, even if the machine allows them. */
  recordOnly: boolean;
  version: string;
}

export const defaultOptions = {
  stateDirectory: ".sandbox",
  nodes: 3,
  nodePrefix: "node",
  controllers: 1,
  lan: "192.168.1.0/24",
  lan6: "fd00:1::/64",
  podCidr: "10.244.0.0/16",
  apiPort: 6443,
  consolePort: 7472,
  demo: false,
  logLevel: "info",
  recordOnly: false,
} as const satisfies Omit<SandboxOptions, "version" | "auditLog" | "data" | "leaseDuration" | "standInTime">;

export const metallbNamespace = "metallb-system";
/** The port of /metrics and the console, in every network namespace. */
export const httpPort = 7472;
/** Address of the API in each namespace, relayed from a Unix socket. */
export const relayedApi = "127.0.0.1:6443";
