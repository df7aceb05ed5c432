import { connect } from "node:net";
import { escalateRejection } from "#clock/mod.ts";
import type { ProxyCheck, ProxyCheckResult } from "#core/speaker/mod.ts";
import { type Clock, systemClock } from "#k8s/mod.ts";

const intervalMs = 50;
const timeoutMs = 500;
/** The maximum number of parallel checks. */
const concurrencyMax = 32;

export interface ProxyChecksOptions {
  /** Returns the addresses on which this node's kube-proxy listens: the node's own, and loopback. */
  nodeAddresses(): readonly string[];
  /** Called with the result of each check. */
  found(service: string, result: ProxyCheckResult): void;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
}

/**
 * Asks kube-proxy on this node every 50 ms whether it serves the given Services, until they are removed from the set.
 * The election decides which Services need a check, and applies the result.
 */
export class ProxyChecks {
  #wanted = new Map<string, ProxyCheck>();
  #isRunning = false;

  constructor(private readonly options: ProxyChecksOptions) {}

  /** Replaces the set of Services to check. */
  set(checks: readonly ProxyCheck[]): void {
    this.#wanted = new Map(checks.map((check) => [check.service, check]));
    if (!this.#isRunning && checks.length > 0)
      escalateRejection(this.options.clock ?? systemClock, this.#run());
  }

  async #run(): Promise<void> {
    const { signal, clock = systemClock } = this.options;
    this.#isRunning = true;
    while (this.#wanted.size > 0 && !signal.aborted) {
      const round = [...this.#wanted.values()];
      for (let at = 0; at < round.length; at += concurrencyMax)
        await Promise.all(round.slice(at, at + concurrencyMax).map((check) => this.#check(check)));
      if (this.#wanted.size > 0) await new Promise<void>((resolve) => clock.after(intervalMs, resolve));
    }
    this.#isRunning = false;
  }

  async #check(check: ProxyCheck): Promise<void> {
    const { nodeAddresses, found, signal } = this.options;
    const result = await checkProxy(check, nodeAddresses());
    if (!signal.aborted && this.#wanted.has(check.service)) found(check.service, result);
  }
}

/**
 * kube-proxy answers on a Service's health check port: 200 once its rules send traffic to an endpoint on its node, 503
 * before. If nothing listens there, a connection to the Service's address is tried instead: it proves that the node
 * knows the Service, but not that the endpoint is on this node.
 */
export async function checkProxy(
  { healthCheckNodePort, address, port }: ProxyCheck,
  nodeAddresses: readonly string[],
): Promise<ProxyCheckResult> {
  if (healthCheckNodePort !== undefined) {
    const results = await Promise.all(nodeAddresses.map((host) => askHealth(host, healthCheckNodePort)));
    if (results.includes("serves")) return "serves";
    if (results.includes("not-yet")) return "not-yet";
  }
  return port !== undefined && (await talk(address, port)) !== undefined ? "serves" : "unknown";
}

/** Does not use fetch(), which would go through the proxy of HTTP_PROXY. */
async function askHealth(host: string, port: number): Promise<ProxyCheckResult> {
  const answer = await talk(host, port, "GET / HTTP/1.0\r\n\r\n");
  // The kernel has accepted the connection for a kube-proxy that is too busy to answer, and so to program rules.
  if (answer === "") return "not-yet";
  const [, status] = /^HTTP\/1\.\d (\d{3})/.exec(answer ?? "") ?? [];
  if (status === undefined) return "unknown";
  return status === "200" ? "serves" : "not-yet";
}

/**
 * Returns the first bytes of the answer, or "" if the connection is open and silent. Returns undefined if the connection
 * fails, or is closed without an answer.
 */
function talk(host: string, port: number, request?: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (answer?: string) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => end(socket.connecting ? undefined : ""), timeoutMs);
    socket.on("error", () => end());
    socket.on("close", () => end());
    socket.on("connect", () => (request === undefined ? end("") : socket.write(request)));
    socket.on("data", (data) => end(data.toString("latin1")));
  });
}
