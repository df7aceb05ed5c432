/** The simulator as a site for the rounds of tests/lasting. */

import { readPast } from "#cli/inspect/read_past.ts";
import { connectToInstallation, readHistory } from "#controller/mod.ts";
import { safeModeName } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import type { Device } from "../../../lasting/compared_draw.ts";
import { replayed } from "../../../lasting/history_rule.ts";
import type { Network } from "../../../lasting/rules.ts";
import {
  type Admin,
  type Client,
  type Damage,
  type Load,
  type Past,
  requestEveryMs,
  type Settings,
  type Site,
  type States,
  type Status,
  type Stream,
} from "../../../lasting/site.ts";
import {
  callerOf,
  type InnerService,
  innerServicesOf,
  labelsOf,
  objectsOf,
  servicesOf,
  type WatchedService,
} from "../../../lasting/workload.ts";
import { cardsOf, nodesOf, type Shape, serversOf } from "../../../network/shapes.ts";
import { ownNamespace, sliceOf } from "../../objects.ts";
import { readStatus } from "../invariants/problems.ts";
import type { Plug } from "../os/card.ts";
import { Host, type Lan } from "../os/lan.ts";
import { Api, adminToken } from "../world/api.ts";
import { clusterAsn, routers } from "../world/changes.ts";
import { processWithToken } from "../world/pod.ts";
import { Router } from "../world/router.ts";
import { installation } from "../world/world.ts";
import { ControlPlane } from "./control_plane.ts";
import { addDevice } from "./devices.ts";
import { Endpoints } from "./endpoints.ts";
import { SimulatedLoad } from "./load.ts";
import { Node } from "./node.ts";
import { type Outcome, sendToPod } from "./pod_traffic.ts";
import { startStreams } from "./streams.ts";
import { Traffic } from "./traffic.ts";
import { SimulatedUser } from "./user.ts";

const connectionsPerService = 20;
const segmentEveryMs = 200;
/** A client gives a connection up after this long without an answer, as it does on the real cluster. */
const patienceMs = 10_000;
/** The kubelet restarts a speaker whose liveness probe has failed three times, which takes about this long. */
const livenessMs = 40_000;
/** On a full node, each of these waits for the CPU again and again, for a random time up to this one. */
const fullNodeDelayMs = { main: 400, worker: 100, nft: 500 };

/** A connection that a round holds open. */
interface Held {
  readonly service: string;
  readonly owner: Host;
  send(): Outcome;
}

export function plugsOf(shape: Shape, machine: string): Plug[] {
  return cardsOf(shape, machine).map((card) => ({ ...card, prefixLength: 24 }));
}

export class SimulatedSite implements Site {
  readonly quietMs = 60_000;
  readonly admin: Admin = {
    cordon: (name) => this.#node(name).setCordoned(true),
    uncordon: (name) => this.#node(name).setCordoned(false),
    drain: (name) => this.#node(name).drain(),
    shutDown: (name) => this.#node(name).shutDown(),
    delete: (name) => this.#node(name).delete(),
    boot: (name) => this.#node(name).boot(),
    replaceSpeaker: (name) => this.#node(name).replaceSpeaker(),
    enterSafeMode: () =>
      this.#api.server.client.create(resources.configMaps, {
        metadata: { name: safeModeName, namespace: ownNamespace },
      }),
    leaveSafeMode: () => this.#api.server.client.remove(resources.configMaps, safeModeName, ownNamespace),
  };
  readonly user: SimulatedUser;
  readonly #api: Api;
  readonly #controlPlane: ControlPlane;
  readonly #endpoints: Endpoints;
  readonly #nodes: readonly Node[];
  readonly #services: readonly WatchedService[];
  readonly #innerServices: readonly InnerService[];
  /** The node of the Pod that calls the cluster IPs. */
  readonly #caller: Host;
  readonly #traffic: Traffic;
  readonly #writes: { at: number; text: string }[] = [];
  #breaks: Record<string, number[]> = {};

  constructor(
    private readonly lan: Lan,
    private readonly network: Network,
    readonly settings: Settings,
    private readonly isIdle = false,
  ) {
    const { shape } = network;
    const hostOf = (machine: string): Host => new Host(lan, machine, plugsOf(shape, machine));
    lan.hasLocalNodePorts = true;
    this.#api = new Api(lan.scheduler);
    this.#api.writeListeners.push(({ pod, method, path }) => {
      if (!path.includes("/leases"))
        this.#writes.push({ at: Date.now(), text: `${method} ${path} by ${pod}` });
    });
    this.#services = servicesOf(shape);
    this.#innerServices = innerServicesOf(shape);
    const names = nodesOf(shape);
    const hosts = new Map([
      ["control", lan.kernel.process.host],
      ...names.map((name) => [name, hostOf(name)]),
    ]);
    this.#caller = hosts.get(callerOf(shape));
    this.#controlPlane = new ControlPlane(
      lan,
      this.#api,
      serversOf(shape).map((name) => hosts.get(name)),
    );
    // Rounds break the first nodes, and sometimes the last one too, so that they hit one controller but not both.
    const withController = [names[0], names[Math.floor(names.length / 2)]];
    this.#nodes = names.map((name) => {
      const components = [
        withController.includes(name) && "controller",
        shape.machines[name].hasSpeaker && "speaker",
      ].filter(Boolean);
      const endpointsChanged = () => this.user.writeEndpoints();
      return new Node(hosts.get(name), this.#api, this.#controlPlane, {
        settings,
        labels: labelsOf(shape, name),
        components,
        endpointsChanged,
      });
    });
    this.#endpoints = new Endpoints(this.#controlPlane, this.#nodes);
    this.user = new SimulatedUser(lan, this.#api, this.#nodes, this.#endpoints, this.#allServices);
    const router = new Router(hostOf("router"), routers.external.asn);
    router.honoursGracefulShutdown = network.router.honoursGracefulShutdown;
    router.start();
    this.#traffic = new Traffic(hostOf("client"), router, this.#nodes, this.#endpoints, shape.poolSubnet);
  }

  /** The device is in the network before any node boots. */
  async install(device?: Device): Promise<void> {
    const hosts = this.#nodes.map(({ host }) => host);
    if (device) addDevice(this.lan, hosts, device);
    await this.#controlPlane.start({
      listedAt: (node) => this.#endpoints.apiServersAt(node),
      stepped: () => this.#endpoints.spread(),
      managerResumed: () => this.user.writeEndpoints(),
    });
    const objects = [
      ...installation,
      ...this.#allServices.map(({ name }) => sliceOf(name, [], true)),
      ...objectsOf(this.network.shape, this.network.router, {
        myASN: clusterAsn,
        peerASN: routers.external.asn,
      }),
    ];
    for (const object of objects) await this.user.create(object);
    for (const node of this.#nodes) await node.register();
    await Promise.all(this.#nodes.map((node) => Bun.sleep(Math.random() * 2_000).then(() => node.boot())));
  }

  async damage(damage: Damage): Promise<() => Promise<unknown>> {
    const { off = [], unplugged = [], drops = [], stalled = [] } = damage;
    const { lan } = this;
    lan.scheduler.trace("operator", JSON.stringify(damage));
    const cards = [...lan.cards.values()].filter(({ plug }) => unplugged.includes(plug.port));
    for (const name of off) this.#node(name).cutPower();
    for (const card of cards) card.change({ hasCarrier: false });
    for (const drop of drops) lan.drops.add(drop);
    for (const name of stalled) this.#stall(this.#node(name));
    return async () => {
      lan.scheduler.trace("operator", "repairs the fault");
      for (const drop of drops) lan.drops.delete(drop);
      for (const card of cards) card.change({ hasCarrier: true });
      for (const name of off) await this.#node(name).boot();
    };
  }

  async fillNodes(): Promise<AsyncDisposable> {
    const random = this.lan.scheduler.randomFor("full nodes");
    const timer = setInterval(() => {
      for (const { host, speaker } of this.#nodes) {
        const [main, worker] = speaker?.process?.threads ?? [];
        main?.pause(random() * fullNodeDelayMs.main);
        worker?.pause(random() * fullNodeDelayMs.worker);
        host.nftDelayMs = random() * fullNodeDelayMs.nft;
      }
    }, fullNodeDelayMs.main);
    return {
      [Symbol.asyncDispose]: async () => {
        clearInterval(timer);
        for (const { host } of this.#nodes) host.nftDelayMs = 0;
      },
    };
  }

  async addLoad(load: Load): Promise<AsyncDisposable> {
    this.lan.scheduler.trace("operator", "starts the load");
    return new SimulatedLoad(this.lan, this.#traffic, load);
  }

  async addStreams(streams: readonly Stream[]): Promise<AsyncDisposable> {
    return startStreams(this.lan, this.#traffic, this.isIdle ? [] : streams);
  }

  async startClient(): Promise<Client> {
    const lost = this.#emptyLists();
    const deadPaths = this.#emptyLists();
    const lose = (name: string): void => {
      lost[name].push(Date.now());
      this.lan.scheduler.trace("client", `loses a request to ${name}`);
    };
    const timer = setInterval(() => {
      for (const service of this.#services) {
        if (this.#traffic.hasDeadPath(service)) deadPaths[service.name].push(Date.now());
        if (!this.user.isServed(service) || !this.#traffic.connect(service)) lose(service.name);
      }
      for (const service of this.#caller.hasPower ? this.#innerServices : [])
        if (!this.#traffic.pods.throughProxy(this.#caller, service)) lose(service.name);
    }, requestEveryMs);
    return {
      lost: async () => structuredClone(lost),
      deadPaths: () => deadPaths,
      [Symbol.asyncDispose]: async () => clearInterval(timer),
    };
  }

  async holdConnections(work: () => Promise<unknown>, counted?: "resets"): Promise<Record<string, number>> {
    const all = this.#allServices
      .filter(({ transport }) => transport !== "UDP")
      .flatMap((service) => Array.from({ length: connectionsPerService }, () => this.#open(service)))
      .filter(Boolean);
    const answeredAt = new Map(all.map((connection) => [connection, Date.now()]));
    const breaks = this.#emptyLists();
    const timer = setInterval(() => {
      for (const [connection, lastAt] of answeredAt) {
        const outcome = connection.send();
        if (outcome === "answered") answeredAt.set(connection, Date.now());
        else if (outcome === "reset" || (!counted && Date.now() > lastAt + patienceMs)) {
          answeredAt.delete(connection);
          const { service, owner } = connection;
          breaks[service].push(Date.now());
          this.lan.scheduler.trace("client", `loses a connection to ${service} on ${owner.name}`);
        }
      }
    }, segmentEveryMs);
    await work();
    clearInterval(timer);
    for (const [{ service }, lastAt] of answeredAt)
      if (!counted && Date.now() > lastAt + segmentEveryMs) breaks[service].push(Date.now());
    this.#breaks = breaks;
    return Object.fromEntries(Object.entries(breaks).map(([name, { length }]) => [name, length]));
  }

  breaks(): Record<string, number[]> {
    return structuredClone(this.#breaks);
  }

  async notReadyNodes(): Promise<string[]> {
    return this.#nodes.filter(({ isReady }) => !isReady).map(({ host }) => host.name);
  }

  async status(): Promise<Status> {
    return (await this.states()).status;
  }

  async states(): Promise<States> {
    const controlPlane = this.lan.kernel.process.host;
    const reading = await readStatus({ controlPlane }).catch((error) => {
      // A server on a node can be dead, or behind a flooded link.
      if (!this.#controlPlane.isOnNodes || !error.message.includes("API server")) throw error;
    });
    if (!reading) return { status: { exitCode: 2, services: { reachable: 0 }, problems: [] }, healths: {} };
    const { status, text, needsAttention, explanations } = reading;
    this.lan.scheduler.trace("status", text);
    return {
      status: { ...status, exitCode: Number(needsAttention) },
      healths: Object.fromEntries(explanations.map(({ name, health }) => [name, health])),
    };
  }

  past(name: string): Promise<Past> {
    return processWithToken("incidents", this.lan.kernel.process.host, adminToken).run(async () => {
      const { past } = await readPast(
        { namespace: ownNamespace, version: "simulated", sinceMs: 86_400_000 },
        name,
      );
      this.lan.scheduler.trace("incidents", `${name} ${JSON.stringify(past)}`);
      return past;
    });
  }

  toldAnnouncers(): Promise<Record<string, string | undefined>> {
    return processWithToken("history", this.lan.kernel.process.host, adminToken).run(async () => {
      const history = await readHistory(
        await connectToInstallation({ namespace: ownNamespace, version: "simulated" }),
      );
      const { rows } = history({ search: "", group: "announcements", page: 1, pageSize: 1_000 });
      this.lan.scheduler.trace("history", JSON.stringify(rows));
      return replayed(rows.toReversed());
    });
  }

  async announcers(): Promise<Record<string, string | undefined>> {
    const layer2 = this.#services.filter(({ protocol }) => protocol === "layer2");
    return Object.fromEntries(
      layer2.map(({ name, address }) => [name, this.#traffic.announcerOf(address)?.host.name]),
    );
  }

  async writesSince(time: number): Promise<string[]> {
    return this.#writes.filter(({ at }) => at >= time).map(({ text }) => text);
  }

  get #allServices(): (WatchedService | InnerService)[] {
    return [...this.#services, ...this.#innerServices];
  }

  #emptyLists(): Record<string, number[]> {
    return Object.fromEntries(this.#allServices.map(({ name }) => [name, []]));
  }

  #open(service: WatchedService | InnerService): Held | undefined {
    const traffic = this.#traffic;
    if ("transport" in service) {
      const inner = traffic.pods.throughProxy(this.#caller, service);
      return inner && { service: service.name, owner: inner.from, send: () => sendToPod(inner) };
    }
    const outer = traffic.connect(service);
    return outer && { service: service.name, owner: outer.toPod.from, send: () => traffic.send(outer) };
  }

  #node(name: string): Node {
    return this.#nodes.find(({ host }) => host.name === name);
  }

  #stall({ speaker }: Node): void {
    speaker.process.main.pause(2 * livenessMs);
    setTimeout(() => speaker.process.kill(), livenessMs);
    setTimeout(() => speaker.start(), livenessMs + 1_000);
  }
}
