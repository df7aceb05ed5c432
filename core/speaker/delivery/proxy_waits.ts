import { proxyWaitMaxMs, type SteadyMs } from "#core/time/mod.ts";

/**
 * A check of whether kube-proxy on this node serves a Service. It uses the health check port, or a connection to the
 * Service.
 */
export interface ProxyCheck {
  /** The Service, as `namespace/name`. */
  readonly service: string;
  readonly healthCheckNodePort?: number;
  readonly address: string;
  /** A TCP port of the Service, if it has one. */
  readonly port?: number;
}

/** The state of a Service in this node's kube-proxy. */
export type ProxyCheckResult =
  /** kube-proxy sends traffic to an endpoint on this node. */
  | "serves"
  /**
   * kube-proxy does so for one IP family. It programs each family on its own, and only one of them has the health check
   * port.
   */
  | "serves-one-family"
  /** kube-proxy has not programmed the endpoint yet. */
  | "not-yet"
  /** Nothing answers the check, because the cluster uses another proxy that has no health check ports. */
  | "unknown";

/**
 * How long a Service waits at most with each result. All are below the 10 s for which the old announcing node keeps
 * answering.
 */
const waitsMs: Record<ProxyCheckResult, number> = {
  serves: 0,
  // This time starts with that result. kube-proxy pauses for 1 s between two changes of a family's rules.
  "serves-one-family": 1_500,
  "not-yet": proxyWaitMaxMs,
  unknown: 2_000,
};

interface Wait {
  /** The start of the wait. It is undefined until the next tick, which knows the time. */
  sinceMs?: SteadyMs;
  result: ProxyCheckResult;
}

/**
 * The Services with `externalTrafficPolicy: Local` that wait for kube-proxy, because their first endpoint on this node is so
 * new that it may not be programmed yet. The node takes no traffic for them until a check succeeds. After a time limit it
 * does so anyway, because the check itself may be what fails.
 */
export class ProxyWaits {
  readonly #pending = new Map<string, Wait>();

  /** Returns the waiting Services, oldest first. */
  services(): IterableIterator<string> {
    return this.#pending.keys();
  }

  isPending(service: string): boolean {
    return this.#pending.size > 0 && this.#pending.has(service);
  }

  /** Makes a Service wait for a successful check. */
  require(service: string): void {
    this.#pending.set(service, { result: "not-yet" });
  }

  drop(service: string): void {
    this.#pending.delete(service);
  }

  /** Applies a check's result. Returns true if the Service no longer waits, or has another time limit. */
  checked(service: string, result: ProxyCheckResult): boolean {
    const wait = this.#pending.get(service);
    if (!wait || wait.result === result) return false;
    if (wait.result === "serves-one-family" && result !== "serves") return false;
    wait.result = result;
    if (result === "serves-one-family") wait.sinceMs = undefined;
    if (result === "serves") this.#pending.delete(service);
    return true;
  }

  /** Advances to `nowMs`, and returns the Services whose limit has passed. */
  tick(nowMs: SteadyMs): string[] {
    const due: string[] = [];
    for (const [service, wait] of this.#pending) {
      wait.sinceMs ??= nowMs;
      if (endOf(wait) <= nowMs) due.push(service);
    }
    for (const service of due) this.#pending.delete(service);
    return due;
  }

  /** When the next limit passes. */
  get next(): SteadyMs {
    return Math.min(...this.#pending.values().map(endOf));
  }
}

function endOf({ sinceMs = Number.POSITIVE_INFINITY, result }: Wait): SteadyMs {
  return sinceMs + waitsMs[result];
}
