import type { SteadyMs } from "#core/time/mod.ts";

/**
 * A check whether kube-proxy on this node serves a Service, by the health check port or by a connection to the Service.
 */
export interface ProxyCheck {
  /** `namespace/name`. */
  readonly service: string;
  readonly healthCheckNodePort?: number;
  readonly address: string;
  /** A TCP port of the Service, if it has one. */
  readonly port?: number;
}

/** The state of a Service in this node's kube-proxy. */
export type ProxyCheckResult =
  /** It sends traffic to an endpoint on this node. */
  | "serves"
  /** The same, but kube-proxy programs each family on its own, and only one of them has the health check port. */
  | "serves-one-family"
  /** It has not programmed the endpoint yet. */
  | "not-yet"
  /** Nothing answers the check: the cluster uses another proxy, without health check ports. */
  | "unknown";

/** Less than the 10 s for which the old announcer keeps answering. */
const waitsMs: Record<ProxyCheckResult, number> = {
  serves: 0,
  // From that answer on. kube-proxy pauses for 1 s between two changes of a family's rules.
  "serves-one-family": 1_500,
  "not-yet": 8_000,
  unknown: 2_000,
};

interface Proof {
  /** Undefined until the next decision, which knows the time. */
  sinceMs?: SteadyMs;
  result: ProxyCheckResult;
}

/**
 * The Services with externalTrafficPolicy Local whose first endpoint on this node is so new that kube-proxy may not
 * have programmed it. The node takes no traffic for them until a check succeeds. After a limit it does so anyway,
 * because the check itself may be what fails.
 */
export class ProxyProofs {
  readonly #pending = new Map<string, Proof>();

  /** In insertion order. */
  services(): IterableIterator<string> {
    return this.#pending.keys();
  }

  isPending(service: string): boolean {
    return this.#pending.size > 0 && this.#pending.has(service);
  }

  require(service: string): void {
    this.#pending.set(service, { result: "not-yet" });
  }

  drop(service: string): void {
    this.#pending.delete(service);
  }

  /** Applies a check's result; returns true if the Service no longer waits, or has another limit. */
  checked(service: string, result: ProxyCheckResult): boolean {
    const proof = this.#pending.get(service);
    if (!proof || proof.result === result) return false;
    if (proof.result === "serves-one-family" && result !== "serves") return false;
    proof.result = result;
    if (result === "serves-one-family") proof.sinceMs = undefined;
    if (result === "serves") this.#pending.delete(service);
    return true;
  }

  /** Advances to `nowMs`, and returns the Services whose limit has passed. */
  tick(nowMs: SteadyMs): string[] {
    const due: string[] = [];
    for (const [service, proof] of this.#pending) {
      proof.sinceMs ??= nowMs;
      if (endOf(proof) <= nowMs) due.push(service);
    }
    for (const service of due) this.#pending.delete(service);
    return due;
  }

  /** When the next limit passes. */
  get next(): SteadyMs {
    return Math.min(...this.#pending.values().map(endOf));
  }
}

function endOf({ sinceMs = Number.POSITIVE_INFINITY, result }: Proof): SteadyMs {
  return sinceMs + waitsMs[result];
}
