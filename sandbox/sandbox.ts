import type { KubeClient } from "#k8s/mod.ts";
import type { Component, ControllerPods, OwnPods, RunningPod } from "./cluster/mod.ts";
import { SandboxError } from "./error.ts";
import {
  type Child,
  type Cut,
  cutStation,
  cutsOf,
  findProgram,
  healStation,
  type LabPlan,
  type LabSupport,
  markerVariable,
  nodesOf,
  type Paths,
  removeLeftovers,
  stationNamed,
} from "./lab/mod.ts";
import type { HostPorts } from "./ports.ts";
import { type Processes, routerName, type StationPlaces } from "./processes/mod.ts";
import { type SandboxStatus, sandboxStatus } from "./status.ts";

/** The addresses for the host. */
export interface Addresses extends HostPorts {
  /** `https://127.0.0.1:6443`. */
  api: string;
  kubeconfig: string;
  prometheusFile: string;
}

/** What a running sandbox consists of. */
export interface Dependencies {
  stateDirectory: string;
  places: StationPlaces;
  client: KubeClient;
  ownPods: OwnPods;
  controllerPods: ControllerPods;
  /** Returns the socket on which the leading controller serves the console. */
  consoleSocket(): string;
  processes: Processes;
  addresses: Addresses;
  paths: Paths;
  /** A new token for one login. */
  loginToken(): string;
  /** A token that reads everything. */
  adminToken: string;
  /** Ends everything that runs in this process. */
  close(): Promise<void>;
}

/** A running sandbox, as the commands and the end-to-end tests control it. */
export class Sandbox {
  readonly stateDirectory: string;
  readonly addresses: Addresses;
  /** A member of system:masters, without a socket. */
  readonly client: KubeClient;
  readonly #dependencies: Dependencies;
  readonly #ended = Promise.withResolvers<void>();
  #stopping: Promise<void> | undefined;

  constructor(dependencies: Dependencies) {
    this.stateDirectory = dependencies.stateDirectory;
    this.addresses = dependencies.addresses;
    this.client = dependencies.client;
    this.#dependencies = dependencies;
  }

  get plan(): LabPlan {
    return this.#dependencies.places.plan;
  }

  /** Whether there is a LAN, and the reason if not. */
  get support(): LabSupport {
    return this.#dependencies.places.support;
  }

  get router(): Child | undefined {
    return this.#dependencies.processes.router;
  }

  /** By station. */
  agents(): ReadonlyMap<string, Child> {
    return this.#dependencies.processes.agents;
  }

  status(): Promise<SandboxStatus> {
    const { paths, adminToken: token } = this.#dependencies;
    return sandboxStatus(
      this,
      { unixSocket: this.#dependencies.consoleSocket(), token },
      paths.socket(routerName),
    );
  }

  /** A new URL, good for one login. */
  loginUrl(): string {
    return `${this.addresses.console}/login?token=${this.#dependencies.loginToken()}`;
  }

  pods(): readonly RunningPod[] {
    return this.#dependencies.ownPods.list();
  }

  /** The Pod of the controller that leads. */
  get leader(): string | undefined {
    return this.#dependencies.controllerPods.leader;
  }

  /** The process of a controller, by its Pod's name or else the leader's, or of a node's speaker. */
  pod(component: Component, which?: string): RunningPod {
    const { ownPods, controllerPods } = this.#dependencies;
    const found =
      component === "controller" ? controllerPods.find(which) : ownPods.find(component, this.#node(which));
    if (found) return found;
    const name = which === undefined ? "" : component === "controller" ? ` named ${which}` : ` on ${which}`;
    throw new SandboxError(`There is no Pod of the ${component}${name} just now.`);
  }

  /** The station on which the Pod's process runs. */
  stationOf(pod: RunningPod["pod"]): string {
    return this.#dependencies.processes.stationNameOf(pod);
  }

  agent(node: string | undefined): Child {
    const agent = this.agents().get(this.#node(node));
    if (agent) return agent;
    throw new SandboxError("This sandbox has no agents: it runs without network namespaces.");
  }

  /** SIGKILL: the process cannot notify others. */
  async kill(part: Component | "agent", node?: string): Promise<Child> {
    const child = part === "agent" ? this.agent(node) : this.pod(part, node).child;
    if (!child.isRunning) throw new SandboxError(`${child.name} does not run.`);
    await child.kill();
    return child;
  }

  /** Starts a killed or crashed process again. */
  start(part: Component | "agent", node?: string): Child {
    const { processes, ownPods } = this.#dependencies;
    const before = part === "agent" ? this.agent(node) : this.pod(part, node).child;
    if (before.isRunning) throw new SandboxError(`${before.name} runs already, as process ${before.pid}.`);
    return part === "agent" ? processes.startAgent(this.#node(node)) : ownPods.restart(this.pod(part, node));
  }

  cut(station: string, cut: Cut): void {
    cutStation(this.#lan(), stationNamed(this.plan, station), cut);
    this.#dependencies.processes.setKubeletCut(station, true);
  }

  heal(station: string): void {
    healStation(this.#lan(), stationNamed(this.plan, station));
    this.#dependencies.processes.setKubeletCut(station, false);
  }

  /** By station; a station that is missing here is connected. */
  cuts(): Map<string, Cut> {
    return this.support.ok ? cutsOf(this.plan) : new Map();
  }

  /** Runs a program at a station to its end. */
  async exec(
    station: string,
    argv: readonly string[],
  ): Promise<{ exitCode: number; stdout: string; stderr: string }> {
    const { namespace } = stationNamed(this.#lan(), station);
    const child = Bun.spawn([findProgram("ip") ?? "ip", "netns", "exec", namespace, ...argv], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, [markerVariable]: this.plan.id },
    });
    const [stdout, stderr] = await Promise.all([child.stdout.text(), child.stderr.text()]);
    return { exitCode: await child.exited, stdout, stderr };
  }

  /** Resolves when it has stopped. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** Stops every process in order, then removes every namespace and file. Safe to call again. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop().finally(() => this.#ended.resolve());
    return this.#stopping;
  }

  /** Kills every process at once and removes everything. */
  abandon(): void {
    removeLeftovers(this.stateDirectory);
  }

  async #stop(): Promise<void> {
    const { ownPods, processes, close } = this.#dependencies;
    await ownPods.stop();
    await processes.stop();
    await close();
    removeLeftovers(this.stateDirectory);
  }

  #node(name: string | undefined): string {
    const names = nodesOf(this.plan).map((node) => node.name);
    if (name !== undefined && names.includes(name)) return name;
    throw new SandboxError(`Name a node: ${names.join(", ")}.`);
  }

  #lan(): LabPlan {
    if (this.support.ok) return this.plan;
    throw new SandboxError("This sandbox has no LAN: it runs without network namespaces.");
  }
}
