import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterApi, kubelet, type Launcher, type OwnPod, serviceAccount } from "../cluster/mod.ts";
import {
  birdCommand,
  birdConfig,
  Child,
  type Ledger,
  type Output,
  type Paths,
  type Station,
  stationNamed,
} from "../lab/mod.ts";
import type { SandboxOptions } from "../options.ts";
import { agentCommand, controllerCommand, speakerCommand } from "./commands.ts";
import type { Place, StationPlaces } from "./places.ts";

interface ProcessesOptions {
  options: SandboxOptions;
  places: StationPlaces;
  paths: Paths;
  cluster: ClusterApi;
  ledger: Ledger;
  /** A process has ended on its own. */
  died(child: Child, how: string): void;
}

const stopGraceMs = 2000;
const relayLimitMs = 10_000;
const relayPollMs = 15;
const portsBeside = 100;

/** Starts the sandbox's processes, each at its place and with its own credentials. */
export class Processes implements Launcher {
  readonly #given: ProcessesOptions;
  /** By the station's name. */
  readonly #agents = new Map<string, Child>();
  readonly #slots = new ControllerSlots();
  #router: Child | undefined;

  constructor(given: ProcessesOptions) {
    this.#given = given;
  }

  /** Writes the file that speakers use as the mounted Secret `memberlist`; returns its text. */
  writeSecretKey(): string {
    const text = Buffer.from(crypto.getRandomValues(new Uint8Array(96))).toString("base64");
    mkdirSync(this.#secretDirectory, { mode: 0o700 });
    writeFileSync(join(this.#secretDirectory, "secretkey"), text, { mode: 0o600 });
    return text;
  }

  /** The router, and an agent wherever the API is needed. */
  startStations(): void {
    const { plan } = this.#given.places;
    for (const station of plan.stations) {
      if (station.role === "router") this.#router = this.#startRouter(station);
      else if (station.role !== "client") this.startAgent(station.name);
    }
  }

  startAgent(name: string): Child {
    const { places, cluster, options } = this.#given;
    const station = stationNamed(places.plan, name);
    const { apiServer } = places.placeOf(station);
    const user = kubelet(name);
    const node = station.role === "node" && {
      name,
      kubeconfig: cluster.credentials.kubeconfig(`agent-${name}`, user, apiServer),
    };
    const { unixSocket } = cluster;
    const { logLevel } = options;
    const dialSocket = this.dialSocketOf(station);
    // A socket of an earlier agent would be in the way.
    rmSync(dialSocket, { force: true });
    const argv = agentCommand({ apiSocket: unixSocket, dialSocket, logLevel, ...(node && { node }) });
    const agent = this.#start(`agent-${name}`, station, argv);
    this.#agents.set(name, agent);
    return agent;
  }

  /** Resolves when every station can reach the API, or at the time limit; then the logs have the reason. */
  async whenApiIsReachable(): Promise<void> {
    const deadline = performance.now() + relayLimitMs;
    const isWaiting = ([name, agent]: [string, Child]) =>
      agent.isRunning && !existsSync(this.dialSocketOf({ name }));
    while ([...this.#agents].some(isWaiting) && performance.now() < deadline) await Bun.sleep(relayPollMs);
  }

  /** A kubelet reaches the API by a socket, which no cut affects. It would undo the marks of its Pods at once. */
  setKubeletCut(name: string, isCut: boolean): void {
    const agent = this.#agents.get(name);
    if (this.#given.options.markDeadPods && agent?.isRunning)
      process.kill(agent.pid, isCut ? "SIGSTOP" : "SIGCONT");
  }

  get agents(): ReadonlyMap<string, Child> {
    return this.#agents;
  }

  get router(): Child | undefined {
    return this.#router;
  }

  /** MetalLB's controller or one of its speakers, under the Pod's name. */
  launch(pod: OwnPod, output?: Output): Child {
    const { places, cluster, options } = this.#given;
    const station = this.#stationOf(pod);
    const place = this.placeOf(pod);
    const user = serviceAccount(pod.component, pod.name);
    const name = this.#nameOf(pod);
    const common = {
      kubeconfig: cluster.credentials.kubeconfig(name, user, place.apiServer),
      podName: pod.name,
      place,
      unixSocket: this.socketOf(pod),
      logLevel: options.logLevel,
    };
    const speaker = { node: pod.node, secretDirectory: this.#secretDirectory, recordOnly: !places.hasLan };
    const isController = pod.component === "controller";
    const controller = {
      webhookSocket: this.webhookSocketOf(pod),
      leaseDuration: options.leaseDuration,
      markDeadPods: options.markDeadPods,
    };
    const argv = isController
      ? controllerCommand({
          ...common,
          ...controller,
          speakerTokenFile: cluster.credentials.speakerTokenFile(name),
        })
      : speakerCommand({ ...common, ...speaker, standInTime: options.standInTime });
    const child = this.#start(name, station, argv, output);
    if (isController) this.#slots.started(pod.uid, child);
    return child;
  }

  socketOf(pod: OwnPod): string {
    return this.#given.paths.socket(this.#nameOf(pod));
  }

  /** Where a controller answers the API's webhooks: the host's TCP does not reach its namespace. */
  webhookSocketOf(pod: OwnPod): string {
    return this.#given.paths.socket(`webhooks-${this.#nameOf(pod)}`);
  }

  stationNameOf(pod: OwnPod): string {
    return this.#stationOf(pod).name;
  }

  placeOf(pod: OwnPod): Place {
    const place = this.#given.places.placeOf(this.#stationOf(pod));
    if (pod.component !== "controller") return place;
    // During a rollout there can be one more Pod than stations: it shares a station and uses other ports.
    const round = Math.floor(this.#slots.of(pod.uid) / this.#given.options.controllers);
    return { ...place, port: place.port + round * portsBeside };
  }

  /** The socket through which the station's agent opens connections into its namespace. */
  dialSocketOf({ name }: Pick<Station, "name">): string {
    return this.#given.paths.socket(`dial-${name}`);
  }

  dialSocketOfPod(pod: OwnPod): string {
    return this.dialSocketOf(this.#stationOf(pod));
  }

  addressOf(pod: OwnPod): { podIP: string; hostIP: string } {
    const { places } = this.#given;
    const { address: hostIP } = stationNamed(places.plan, pod.node);
    return { podIP: this.placeOf(pod).address, hostIP };
  }

  /** Stops agents and router. MetalLB's own Pods are stopped before, while they still have a network. */
  async stop(): Promise<void> {
    const all = [...this.#agents.values(), ...(this.#router ? [this.#router] : [])];
    await Promise.all(all.filter((child) => child.isRunning).map((child) => child.stop(stopGraceMs)));
  }

  #startRouter(station: Station): Child {
    const { paths, places } = this.#given;
    const files = {
      config: join(paths.sockets, "bird.conf"),
      control: paths.socket(routerName),
      pid: join(paths.sockets, "bird.pid"),
      log: paths.log(routerName),
    };
    writeFileSync(files.config, birdConfig(places.plan, station, files), { mode: 0o600 });
    return this.#start(`${routerName}-output`, station, birdCommand(files));
  }

  #start(name: string, station: Station, argv: string[], output?: Output): Child {
    const { places, paths, ledger, died } = this.#given;
    const { namespace } = places.placeOf(station);
    const child = new Child(
      { name, argv, logFile: paths.log(name), ...(namespace && { namespace }), ...(output && { output }) },
      ledger,
    );
    void child.ended.then((how) => {
      if (!child.isEnding) died(child, how);
    });
    return child;
  }

  #stationOf(pod: OwnPod): Station {
    const { places, options } = this.#given;
    const at = () => controllerAt(this.#slots.of(pod.uid) % options.controllers);
    return stationNamed(places.plan, pod.component === "controller" ? at() : pod.node);
  }

  /** Returns the name that a Pod's process, log and socket share. */
  #nameOf(pod: OwnPod): string {
    return pod.component === "controller" ? controllerAt(this.#slots.of(pod.uid)) : speakerName(pod.node);
  }

  get #secretDirectory(): string {
    return join(this.#given.paths.credentials, "memberlist");
  }
}

export const routerName = "bird";
export function speakerName(node: string): string {
  return `speaker-${node}`;
}

interface Running {
  readonly isRunning: boolean;
}

/**
 * The station of each controller Pod: the first free one, and the same one after a restart, unless another
 * Pod uses it by then.
 */
export class ControllerSlots {
  readonly #slots = new Map<string, number>();
  readonly #children = new Map<string, Running>();

  /** 0, 1, … */
  of(uid: string): number {
    const known = this.#slots.get(uid);
    if (known !== undefined && !this.#takenByOthers(uid).has(known)) return known;
    const taken = this.#takenByOthers(uid);
    let free = 0;
    while (taken.has(free)) free++;
    this.#slots.set(uid, free);
    return free;
  }

  started(uid: string, child: Running): void {
    this.#children.set(uid, child);
  }

  #takenByOthers(uid: string): Set<number> {
    const others = [...this.#slots].filter(
      ([other]) => other !== uid && this.#children.get(other)?.isRunning,
    );
    return new Set(others.map(([, slot]) => slot));
  }
}

/** The station, the log and the sockets of the controller at that place: `controller`, `controller-2`, … */
export function controllerAt(slot: number): string {
  return slot === 0 ? "controller" : `controller-${slot + 1}`;
}
