/*
 * Keeps a process's requests away from an API server whose node has died.
 *
 * A process has one connection for each watch, and the cluster IP spreads them over all API servers. A node that loses power closes
 * none of them, and a watch may be silent for minutes, so only TCP keepalive would notice, after 70 s. The process cannot tell which
 * connections lead to the dead server, and therefore ends all of them. Each watch then resumes from its resourceVersion.
 *
 * The cluster IP keeps leading to the dead server until Kubernetes has noticed. A short time limit for new connections would not
 * help, because `fetch` does not say whether a request waits for its connection or for a busy server. For that time, requests
 * therefore go directly to the other servers.
 */
import type { Clock } from "#clock/mod.ts";
import { apiService } from "#core/delivery/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";
import { hostPort } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { ConnectionPool, type Fetch } from "./http.ts";
import type { Informer } from "./informer.ts";
import type { Logger } from "./logger.ts";
import type { EndpointSliceView } from "./views/mod.ts";

/**
 * How long requests bypass the usual address. Kubernetes removes a dead API server from the endpoints within 25 s, and a kube-proxy
 * that was connected to that server needs 45 s to notice.
 */
export const bypassMs = 90_000;

interface Caches {
  readonly slices: Pick<Informer<EndpointSliceView>, "get">;
  readonly nodes: Pick<Informer<NodeView>, "get">;
}

/** Sends a process's requests to the API server. While no server's node is dead, they go to the usual address. */
export class ApiRoute {
  #pool = new ConnectionPool();
  /** Aborting this controller ends every request that is under way. */
  #connections = new AbortController();
  /** The API servers that Kubernetes lists, without those on dead nodes. */
  #living: { address: string; port: number }[] = [];
  /** The addresses of the API servers whose nodes are dead. They stay here when Kubernetes stops listing them. */
  #dead: ReadonlySet<string> = new Set();
  /** Until when each server that has died is bypassed, by its address. */
  readonly #bypassedUntil = new Map<string, SteadyMs>();

  constructor(private readonly options: { readonly clock: Clock; readonly log: Logger }) {}

  readonly fetch: Fetch = (url, request) => {
    const signal = AbortSignal.any([request.signal, this.#connections.signal]);
    const server = this.#directServer();
    if (server === undefined) return this.#pool.fetch(url, { ...request, signal });
    const { protocol, hostname, pathname, search } = new URL(url);
    // Every API server has a certificate for the usual name.
    const tls = { ...request.tls, serverName: request.tls?.serverName ?? hostname.replace(/^\[|\]$/g, "") };
    return this.#pool.fetch(`${protocol}//${server}${pathname}${search}`, { ...request, tls, signal });
  };

  /** Call this when the dead nodes or the API servers may have changed. A dead node without an API server changes nothing. */
  follow(deadNodes: Iterable<string>, { slices, nodes }: Caches): void {
    const { servingAddresses, port } = slices.get(apiService) ?? {};
    const listed = new Set(servingAddresses ? servingAddresses.split(",") : []);
    const onDeadNodes = new Set<string>([...deadNodes].flatMap((name) => nodes.get(name)?.internalIPs ?? []));
    const died = listed.intersection(onDeadNodes).difference(this.#dead);
    this.#dead = this.#dead.intersection(onDeadNodes).union(died);
    this.#living = port ? Array.from(listed.difference(onDeadNodes), (address) => ({ address, port })) : [];
    if (died.size > 0) this.#reconnect([...died]);
  }

  #reconnect(died: readonly string[]): void {
    const { clock, log } = this.options;
    log.warn("the node of an API server is dead, opening new connections", { servers: died });
    for (const address of died) this.#bypassedUntil.set(address, clock.steady() + bypassMs);
    const connections = this.#connections;
    this.#connections = new AbortController();
    // The idle connections of the old pool are never used again, and time out.
    this.#pool = new ConnectionPool();
    connections.abort(new Error(`the node of the API server ${died.join(" and ")} is dead`));
  }

  /** Returns undefined if the request goes to the usual address. The choice is random, so that the other servers share the load. */
  #directServer(): string | undefined {
    const { clock } = this.options;
    for (const [address, until] of this.#bypassedUntil)
      if (until <= clock.steady()) this.#bypassedUntil.delete(address);
    if (this.#bypassedUntil.size === 0) return undefined;
    const others = this.#living.filter(({ address }) => !this.#bypassedUntil.has(address));
    const chosen = others[Math.floor(clock.random() * others.length)];
    return chosen && hostPort(chosen.address, chosen.port);
  }
}
