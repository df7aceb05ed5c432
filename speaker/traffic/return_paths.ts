import { networkInterfaces } from "node:os";
import { isEqual, type ReturnGateway, type ReturnPathState } from "#core/cluster/mod.ts";
import { type Config, type NodeNetwork, peersOfPool } from "#core/config/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import type { SpeakerEvent } from "#core/speaker/mod.ts";
import { type ReturnFacts, returnPaths } from "#core/traffic/mod.ts";
import { defaultInterfaces, linkRoutes, strictInterfaces } from "#io/mod.ts";
import type { Connection } from "../options.ts";
import { type KernelPart, Reconciler } from "./reconciler.ts";
import { ReturnKernel } from "./return_kernel.ts";

/** Changes within this time are installed together. */
const batchMs = 100;
/** After a start, the previous speaker's rules stay for at most this time while sessions come up. */
const sessionsWaitMs = 30_000;

/** Keeps the rules of `metallb.io/return-via` in place. Without NET_ADMIN it only reports strict `rp_filter`. */
export class ReturnPaths implements KernelPart {
  readonly #kernel: ReturnKernel | undefined;
  readonly #reconciler: Reconciler;
  readonly #startedAt: number;
  #config: Config | undefined;
  #isAnnotated = false;
  /** Those that are not excluded by name. */
  #interfaces: readonly string[] = [];
  /** The kernel may have rules of ours; undefined until it was asked. */
  #hasRules: boolean | undefined;
  #isStarting = true;
  #installed: unknown;
  /** Gateways that had no MAC at the last check. */
  #unresolved = new Set<string>();
  #silent = new Set<string>();
  #state: ReturnPathState | undefined;

  constructor(
    private readonly connection: Connection,
    private readonly sessions: () => ReturnFacts["sessions"],
  ) {
    const { options, clock } = connection;
    const { returnNumbers, routeProtocol: protocol } = options;
    this.#kernel = returnNumbers && protocol ? new ReturnKernel({ ...returnNumbers, protocol }) : undefined;
    this.#startedAt = clock.steady();
    this.#reconciler = new Reconciler(this, clock, batchMs);
  }

  get state(): ReturnPathState | undefined {
    return this.#state;
  }

  /** Call it with each of the speaker's events. */
  see(event: SpeakerEvent): void {
    if (event.type === "config") {
      this.#config = event.config;
      this.#isAnnotated = event.config.pools.some(({ policy }) => policy?.returnVia);
    } else if (event.type === "interfaces") this.#interfaces = event.interfaces.map(({ name }) => name);
    else if (!this.#isAnnotated || !["bgp-sessions", "service", "node"].includes(event.type)) return;
    if (this.isInUse) this.#reconciler.changed();
  }

  stop(isUninstalled: () => Promise<boolean>): Promise<void> {
    return this.#reconciler.stop(isUninstalled);
  }

  get isKept(): boolean {
    return this.#hasRules === true;
  }

  async remove(): Promise<void> {
    if (this.#hasRules) await this.#kernel?.install([], []).catch((error) => this.#warn(error));
  }

  get isInUse(): boolean {
    const hasWork = this.#kernel !== undefined && (this.#isAnnotated || this.#hasRules !== false);
    return hasWork || this.#interfaces.length > 1 || this.#state !== undefined;
  }

  async reconcile(isCheck: boolean): Promise<void> {
    const strict = isCheck ? strictBesideDefault(this.#interfaces) : this.#state?.strictInterfaces;
    const { gateways, problem } = await this.#install(isCheck);
    const all = { strictInterfaces: strict, gateways, problem };
    const state = Object.values(all).some((value) => value !== undefined) ? all : undefined;
    if (isEqual(state, this.#state)) return;
    this.#state = state;
    this.connection.version.bump();
  }

  async #install(isCheck: boolean): Promise<ReturnPathState> {
    const [kernel, config] = [this.#kernel, this.#config];
    if (!kernel || !config) return {};
    this.#hasRules ??= await kernel.hasRules().catch(() => false);
    const { cluster, options, signal } = this.connection;
    // Sessions end when the speaker stops, and that must not change the rules.
    if (signal.aborted || (this.#hasRules && this.#awaitsSessions(config))) return this.#state ?? {};
    this.#isStarting = false;
    if (!this.#isAnnotated && !this.#hasRules) return {};
    const { paths, gateways } = returnPaths(config, {
      labels: cluster.nodes.get(options.nodeName)?.labels ?? {},
      interfaces: subnets(),
      sessions: this.sessions(),
      services: () => cluster.services.values(),
    });
    let { problem } = this.#state ?? {};
    if (isCheck || !Bun.deepEquals(paths, this.#installed)) {
      const strict = strictInterfaces(gateways.flatMap((gateway) => gateway.interface ?? []));
      this.#installed = paths;
      problem = await kernel.install(paths, strict).then(
        () => undefined,
        (error) => this.#warn(error),
      );
      this.#hasRules = paths.length > 0 || (this.#hasRules && problem !== undefined);
    }
    if (isCheck) await this.#findSilent(kernel, gateways);
    const reported = gateways.map((each) =>
      this.#silent.has(each.address) ? { ...each, isSilent: true } : each,
    );
    return { gateways: reported.length > 0 ? reported : undefined, problem };
  }

  #awaitsSessions(config: Config): boolean {
    if (!this.#isStarting || this.connection.clock.steady() - this.#startedAt > sessionsWaitMs) return false;
    const peers = config.pools.flatMap(({ name, policy }) =>
      policy?.returnVia === "peer" ? peersOfPool(config, name) : [],
    );
    const sessions = this.sessions().filter(({ peer }) => peers.includes(peer));
    return (
      peers.length > 0 && (sessions.length === 0 || sessions.some(({ state }) => state !== "Established"))
    );
  }

  /** A gateway is silent if it has no MAC at two checks in a row. A BGP peer has its session for that. */
  async #findSilent(kernel: ReturnKernel, gateways: readonly ReturnGateway[]): Promise<void> {
    const unresolved = new Set<string>();
    for (const { address, interface: name, peer } of gateways) {
      if (name === undefined || peer !== undefined) continue;
      const hop = { address: address.replace(/%.*/, ""), interface: name };
      if (!(await kernel.isResolved(hop).catch(() => true))) unresolved.add(address);
    }
    [this.#silent, this.#unresolved] = [unresolved.intersection(this.#unresolved), unresolved];
  }

  #warn(error: unknown): string {
    const problem = error instanceof Error ? error.message : `${error}`;
    if (problem !== this.#state?.problem)
      this.connection.log.warn("cannot change the return paths", { error: problem });
    return problem;
  }
}

function strictBesideDefault(names: readonly string[]): string[] | undefined {
  const strict = strictInterfaces(names);
  const used = strict.length > 0 ? defaultInterfaces() : [];
  const others = strict.filter((name) => !used.includes(name));
  return used.length > 0 && others.length > 0 ? others : undefined;
}

/** Also of the interfaces on which nothing is announced. */
function subnets(): NodeNetwork["interfaces"] {
  const addressed = Object.entries(networkInterfaces()).map(([label, addresses = []]) => ({
    name: label.replace(/:.*/, ""),
    connected: addresses.flatMap(({ cidr }) => parsePrefix(cidr ?? "") ?? []),
  }));
  return [...addressed, ...Array.from(linkRoutes(), ([name, connected]) => ({ name, connected }))];
}
