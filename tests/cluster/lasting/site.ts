/** The real cluster as the site of the rounds in tests/lasting. */
import { availableParallelism } from "node:os";
import { servingSeconds } from "#tools/promises.ts";
import { callersOf } from "../../bench/kubernetes/callers.ts";
import { Installed } from "../../bench/kubernetes/installed.ts";
import type { Program } from "../../bench/kubernetes/programs.ts";
import { type HeldConnections, holdConnections } from "../../e2e/support/held_connections.ts";
import { replayed } from "../../lasting/history_rule.ts";
import type { Network } from "../../lasting/rules.ts";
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
  type User,
} from "../../lasting/site.ts";
import { innerServicesOf, objectsOf, servicesOf, type WatchedService } from "../../lasting/workload.ts";
import { cardsIn, hasServersOnNodes, nodesOf } from "../../network/shapes.ts";
import { AuditLog } from "../harness/audit.ts";
import type { Cluster } from "../harness/cluster.ts";
import { asns } from "../harness/configuration.ts";
import type { Hosts } from "../harness/hosts.ts";
import { fillNode } from "../harness/injections.ts";
import { drainable } from "../harness/objects.ts";
import { Terminal } from "../harness/terminal.ts";
import { adminOf } from "./admin.ts";
import { CallingPod } from "./calling_pod.ts";
import { inflict } from "./damage.ts";
import { loadContainer, loadPorts, loadVolumes, startLoad, startStreams } from "./load.ts";
import { platformPods, preparePlatform } from "./platform.ts";
import { userOf } from "./user.ts";

const connectionsPerService = 20;
/**
 * Held connections take their source ports in turn from this range, which is below the kernel's own. A port that a request has just
 * used would meet the limit "Reused source ports" of docs/internals/how_connections.md, which `bun run bench source_ports` measures.
 */
const heldPorts = { first: 10_000, count: 20_000 };
/** A connection that stalls on a full link is watched for longer, because its next retransmission may still get a reset. */
const patienceMs = { usual: 10_000, resets: 90_000 };
/** An evicted Pod keeps serving for as long as the manual advises. */
const serveOn = `if [ -e /full ]; then sleep ${servingSeconds.full}; else sleep ${servingSeconds.idle}; fi`;
const lifecycle = { preStop: { exec: { command: ["/bin/sh", "-c", serveOn] } } };
const emptyReport = { services: { reachable: 0 }, problems: [] };

/**
 * Returns the CPU request of each node's workload. A full node divides its CPU time by the requests of its Pods, and all nodes share
 * this machine. A speaker therefore gets about its own request only if the workloads together request most of the machine, and no more.
 */
export function workloadMillicores(nodeCount: number): number {
  return Math.floor((750 * availableParallelism()) / nodeCount);
}

export class ClusterSite implements Site {
  readonly quietMs = 20_000;
  readonly admin: Admin;
  readonly user: User;
  /** What each `metallb status` has printed. */
  readonly statuses: { readonly at: number; readonly status: Status; readonly stderr: string }[] = [];
  readonly #cluster: Cluster;
  readonly #services: readonly WatchedService[];
  /** It exists only on the shapes with cluster IPs to call. */
  readonly #callingPod: CallingPod | undefined;
  #usedPorts = 0;

  private constructor(
    readonly installed: Installed,
    /** Whether the promises apply, which they do neither to another program nor in safe mode. */
    readonly isJudged: boolean,
    readonly settings: Settings,
    workload: readonly object[],
  ) {
    this.#cluster = installed.cluster;
    this.#services = servicesOf(this.#cluster.shape);
    if (innerServicesOf(this.#cluster.shape).length > 0) this.#callingPod = new CallingPod(this.#cluster);
    this.admin = adminOf(this.#cluster);
    this.user = userOf(this.#cluster, workload);
  }

  /**
   * Starts one of `clusterCount` clusters, with the program and the workload. It ends with this process. The Services have the ports
   * for {@link addLoad} only with `hasLoad`, because a UDP port changes how soon the product sets a dead node's Pods NotReady.
   */
  static async start(
    program: Program,
    { shape, router, settings = "recommended" }: Network & { settings?: Settings },
    clusterCount: number,
    hasLoad: boolean,
    hosts: Hosts,
  ): Promise<ClusterSite> {
    const resources = { requests: { cpu: `${workloadMillicores(clusterCount * nodesOf(shape).length)}m` } };
    const container = { resources, lifecycle, ...(hasLoad && loadContainer) };
    const workload = nodesOf(shape).map((node) =>
      drainable(node, "web", container, hasLoad ? { volumes: loadVolumes } : {}),
    );
    const objects = [...objectsOf(shape, router, asns, hasLoad ? loadPorts : []), ...workload];
    if (hasServersOnNodes(shape)) objects.push(...platformPods(shape));
    const addresses = servicesOf(shape).map(({ address }) => address);
    const installed = await Installed.start(program, objects, addresses, {
      shape,
      router,
      hosts,
      spreadsControllers: true,
      prepare: hasServersOnNodes(shape) ? preparePlatform : undefined,
    });
    const site = new ClusterSite(
      installed,
      !program.isSafeMode && (await installed.isOurs()),
      settings,
      workload,
    );
    if (program.isSafeMode) await site.admin.enterSafeMode();
    return site;
  }

  async damage(damage: Damage): Promise<() => Promise<unknown>> {
    const resume = await this.#callingPod?.pauseIfAmong(damage.off ?? []);
    const repair = await inflict(this.#cluster, damage);
    return () => repair().then(resume);
  }

  async fillNodes(): Promise<AsyncDisposable> {
    const ends = await Promise.all(nodesOf(this.#cluster.shape).map((node) => fillNode(this.#cluster, node)));
    return { [Symbol.asyncDispose]: () => Promise.all(ends.map((end) => end())) };
  }

  addLoad(load: Load): Promise<AsyncDisposable> {
    return startLoad(this.#cluster, load, (line) => console.log(`  ${this.installed.name}: ${line}`));
  }

  addStreams(streams: readonly Stream[]): Promise<AsyncDisposable> {
    return startStreams(this.#cluster, streams);
  }

  async startClient(): Promise<Client> {
    const { addresses } = this.installed;
    const callers = await callersOf(this.#cluster, [
      { addresses, everyMs: requestEveryMs, hasFreshPorts: true },
    ]);
    await callers.begin();
    await this.#callingPod?.begin();
    return {
      lost: async () => ({ ...this.#byName(await callers.lost()), ...(await this.#callingPod?.lost()) }),
      [Symbol.asyncDispose]: () => Promise.all([callers.end(), this.#callingPod?.end()]),
    };
  }

  /** If the connections cannot be opened, as while the only node is off, all of them count as broken. */
  async holdConnections(work: () => Promise<unknown>, counted?: "resets"): Promise<Record<string, number>> {
    const answerWithinMs = patienceMs[counted ?? "usual"];
    await using outside = await this.#openConnections(answerWithinMs).catch(() => undefined);
    await using inside = await this.#callingPod
      ?.hold(connectionsPerService, answerWithinMs)
      .catch(() => undefined);
    await work();
    const results = Object.assign({}, ...(await Promise.all([outside?.end(), inside?.end()])));
    const broken = counted === "resets" ? "closed" : "cut";
    return Object.fromEntries(
      [...this.#services, ...(this.#callingPod?.heldServices ?? [])].map(({ name, address }) => [
        name,
        results[address]?.[broken] ?? connectionsPerService,
      ]),
    );
  }

  /** Another program has no such command. Where no promise applies, only the client decides whether the cluster is healthy. */
  async status(): Promise<Status> {
    if (!this.isJudged) return { ...emptyReport, exitCode: 0 };
    using terminal = new Terminal(this.#cluster);
    const { code, stdout, stderr } = await terminal.tryRun("metallb status --json");
    // The command prints no report if it fails.
    const status = { ...emptyReport, ...JSON.parse(stdout || "{}"), exitCode: code };
    this.statuses.push({ at: Date.now(), status, stderr });
    return status;
  }

  async states(): Promise<States> {
    using terminal = new Terminal(this.#cluster);
    const healths = [];
    // One at a time, so that the commands leave the speakers their CPU time.
    for (const { name } of this.#services) {
      const { stdout } = await terminal.tryRun(`metallb explain default/${name} --json`);
      healths.push(JSON.parse(stdout || "{}").health);
    }
    return { healths: this.#byName(healths), status: await this.status() };
  }

  async past(name: string): Promise<Past> {
    using terminal = new Terminal(this.#cluster);
    return JSON.parse(await terminal.run(`metallb incidents default/${name} --json`));
  }

  async toldAnnouncers(): Promise<Record<string, string | undefined>> {
    using terminal = new Terminal(this.#cluster);
    return replayed(JSON.parse(await terminal.run("metallb history --json")).items);
  }

  /** Reads the ARP and NDP caches of the machine that sends the requests into the pool's subnet. */
  async announcers(): Promise<Record<string, string | undefined>> {
    const { shape } = this.#cluster;
    const cards = cardsIn(shape, shape.poolSubnet);
    const lastHop = cards.some(({ machine }) => machine === "client") ? "client" : "router";
    const neighbours = JSON.parse(await this.#cluster.exec(lastHop, "ip", "-json", "neighbour"));
    const nodeFor = (address: string): string | undefined => {
      const entry = neighbours.find(({ dst }) => dst === address);
      return cards.find(({ mac }) => mac === entry?.lladdr)?.machine;
    };
    const atLayer2 = this.#services.filter(({ protocol }) => protocol === "layer2");
    return Object.fromEntries(atLayer2.map(({ name, address }) => [name, nodeFor(address)]));
  }

  async notReadyNodes(): Promise<string[]> {
    const listed = await this.#cluster.kubectl("get", "nodes", "--request-timeout=2s").catch(() => "");
    return Array.from(listed.matchAll(/^(\S+) +NotReady/gm), ([, node]) => node);
  }

  async writesSince(time: number): Promise<string[]> {
    const writes = await AuditLog.writesSince(this.#cluster.state, time);
    return writes.filter((write) => !/^controller \w+ leases\b/.test(write));
  }

  #openConnections(answerWithinMs: number): Promise<HeldConnections> {
    const { addresses } = this.installed;
    const pauseMs = 200;
    const firstPort = heldPorts.first + (this.#usedPorts % heldPorts.count);
    this.#usedPorts += addresses.length * connectionsPerService;
    return holdConnections(
      this.#cluster,
      addresses,
      connectionsPerService,
      answerWithinMs,
      pauseMs,
      firstPort,
    );
  }

  #byName<Value>(values: readonly Value[]): Record<string, Value> {
    return Object.fromEntries(this.#services.map(({ name }, at) => [name, values[at]]));
  }
}
