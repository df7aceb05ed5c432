import { existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { debianPrograms } from "#tools/image/foreign.ts";
import { parsePlatforms } from "#tools/image/platform.ts";
import {
  hasServersOnNodes,
  nodesOf,
  type RouterTraits,
  type Shape,
  serversOf,
  shapes,
} from "../../network/shapes.ts";
import { condaProgram } from "../../packages/conda.ts";
import { eventually } from "../../support/eventually.ts";
import { HelperFailed } from "../../support/helper_failure.ts";
import { must } from "../../support/run.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import {
  configureNode,
  configureProxy,
  configureRouter,
  type ProxyMode,
  usualMode,
  usualRouter,
} from "./configuration.ts";
import {
  type ControlPlaneLayout,
  type ControlPlanePart,
  commandOf,
  controlPlaneParts,
  missingPrograms,
  writeFiles,
} from "./control_plane.ts";
import type { Hosts } from "./hosts.ts";
import { writeBaseImages } from "./images.ts";
import { addressesOf, dualStack, type Families, isNode, type Machine, type NodeName } from "./plan.ts";
import { balancerCommand, configureControlPlane } from "./servers.ts";
import { addBridges, plugIn, removeCards } from "./wiring.ts";

export const projectRoot: string = resolve(import.meta.dir, "../../..");
/** What can be stopped and started. Where nodes run the control plane, the machine `control` has only the "api-balancer". */
export type Part = "router" | "api-balancer" | ControlPlanePart | NodeName;

/**
 * What one test file leaves for the next. `image`: the nodes have the checkout's image. `rights`: the product is installed
 * with these, and unchanged. `fault`: the speakers have seen one, and may still avoid a node for it.
 */
export type Note = "image" | "rights" | "fault";

interface Network {
  readonly shape: Shape;
  readonly router: RouterTraits;
  readonly families: Families;
}

export interface ClusterOptions extends Partial<Network> {
  readonly proxyMode?: ProxyMode;
  readonly hosts?: Hosts;
}

const usualNetwork: Network = { shape: shapes.flat, router: usualRouter, families: dualStack };
const keptState = join(tmpdir(), `mlbt-kept-cluster-${Bun.hash(projectRoot).toString(36)}`);
const sharedVariable = "MLBT_CLUSTER";
/** Long enough for a machine that is busy with other tests. */
export const patienceMs = 180_000;
/**
 * In nftables mode, kube-proxy 1.34 empties the chain of a removed endpoint, and deletes it only in a later update. After a restart it
 * takes every existing chain as complete, so an endpoint that has returned meanwhile gets no traffic.
 */
const deleteEmptyChains = `for family in ip ip6; do
  nft list table $family kube-proxy | grep -B1 '^[[:space:]]}' | grep -o 'endpoint-[^ ]* {$' | cut -d' ' -f1 |
    xargs -r -n1 nft delete chain $family kube-proxy
done 2>/dev/null`;

/**
 * Real Kubernetes without a container engine: a control plane, nodes, a router and a client, each in a network
 * namespace. The object has no state of its own, so several processes can use one cluster.
 */
export class Cluster {
  private constructor(readonly state: string) {}

  /** The reason to skip, if there is one. */
  static missing(): string | undefined {
    if (process.platform !== "linux") return "Linux";
    if (process.getuid?.() !== 0) return "root";
    const debian = [
      "containerd",
      "runc",
      "/usr/lib/cni/bridge",
      "nft",
      "iptables",
      "bird",
      "nginx",
      "busybox",
      "curl",
      "ping",
    ];
    return (
      debian.find((program) => !Bun.which(program, { PATH: process.env.PATH ?? "" })) ??
      missingPrograms(...controlPlaneParts, "kubelet", "kube-proxy", "helm3", "helm4")
    );
  }

  /** The cluster of `./run cluster up`, if it runs. */
  static kept(): Cluster | undefined {
    const cluster = new Cluster(keptState);
    return cluster.#isUp() ? cluster : undefined;
  }

  /** The cluster of the test run that started this process, or else the kept one, or else a new one. */
  static async ofRun(): Promise<Cluster> {
    const state = process.env[sharedVariable];
    if (state) return new Cluster(state);
    const kept = Cluster.kept();
    if (kept && !Bun.deepEquals(kept.shape, shapes.flat))
      throw new Error('The tests need the shape "flat". Stop the running cluster with ./run cluster down');
    const cluster = kept ?? (await Cluster.create({ keep: false }));
    // The checkout may have changed since the last run.
    for (const note of ["image", "rights"] as const) cluster.setNote(note, "");
    return cluster;
  }

  /** A new cluster. Unless it is kept, it ends with this process, however that ends. */
  static async create({
    keep,
    proxyMode = usualMode,
    hosts,
    ...options
  }: ClusterOptions & { keep: boolean }): Promise<Cluster> {
    // The docs' commands build the image on the client, which cannot download anything.
    for (const platform of parsePlatforms()) await debianPrograms(platform);
    if (keep) rmSync(keptState, { recursive: true, force: true });
    const state = keep ? keptState : temporaryDirectory("cluster");
    const network = { ...usualNetwork, ...options };
    const [cluster] = await Promise.all([
      Cluster.#withSite(state, "cluster", keep, network),
      writeBaseImages(join(state, "images")),
    ]);
    for (const node of cluster.nodes) configureNode(state, node, network.families, network.shape, hosts);
    if (hasServersOnNodes(network.shape))
      for (const node of cluster.nodes) configureControlPlane(cluster.layout, network.shape, node);
    configureProxy(state, proxyMode, network.families);
    await cluster.startAll();
    return cluster;
  }

  /** Only the LAN, the client and the API server. It ends with this process. */
  static async withoutNodes(name: string): Promise<Cluster> {
    const cluster = await Cluster.#withSite(temporaryDirectory(name), name, false, usualNetwork);
    for (const part of ["etcd", "kube-apiserver"] as const) await cluster.start(part);
    return cluster;
  }

  /** Its logs go to `.artifacts/NAME` at the end. */
  static async #withSite(state: string, name: string, keep: boolean, network: Network): Promise<Cluster> {
    mkdirSync(join(state, "logs"), { recursive: true, mode: 0o700 });
    writeFileSync(join(state, "network.json"), JSON.stringify(network));
    const cluster = new Cluster(state);
    const log = openSync(join(state, "logs", "site.log"), "a");
    const script = [join(import.meta.dir, "site.sh"), state, join(projectRoot, ".artifacts", name)];
    const site = Bun.spawn(["setsid", "bash", ...script, keep ? "keep" : "pipe"], {
      stdio: ["pipe", log, log],
    });
    site.unref();
    held.push(site.stdin);
    await writeFiles(cluster.layout);
    await cluster.#until("the namespaces exist", () => cluster.#isUp());
    const { shape, families } = network;
    await cluster.onSwitch(addBridges(shape));
    for (const machine of Object.keys(shape.machines))
      if (!isNode(machine)) await cluster.onSwitch(plugIn(shape, machine, families));
    return cluster;
  }

  /** With these variables, {@link ofRun} gives this cluster in another process. */
  get variables(): Record<string, string> {
    return { [sharedVariable]: this.state };
  }

  note(name: Note): string | undefined {
    return this.#read(`${name}.note`);
  }

  setNote(name: Note, text: string): void {
    writeFileSync(join(this.state, `${name}.note`), text);
  }

  get #network(): Network {
    return JSON.parse(readFileSync(join(this.state, "network.json"), "utf8"));
  }

  get families(): Families {
    return this.#network.families;
  }

  get shape(): Shape {
    return this.#network.shape;
  }

  get nodes(): NodeName[] {
    return nodesOf(this.shape);
  }

  get parts(): Part[] {
    return [
      "router",
      ...(hasServersOnNodes(this.shape) ? ["api-balancer"] : controlPlaneParts),
      ...this.nodes,
    ];
  }

  get isKept(): boolean {
    return this.state === keptState;
  }

  async remove(): Promise<void> {
    process.kill(Number(this.#pidOf("site")), "SIGKILL");
    await eventually("the cluster ends", () => !existsSync(this.state), patienceMs);
  }

  get kubeconfig(): string {
    return join(this.state, "kubeconfig");
  }

  /** The command that runs a program on a machine. A node has its own /run, /var and processes. */
  command(machine: Machine, ...argv: string[]): string[] {
    if (!isNode(machine)) return [...this.#onLan(machine), ...argv];
    return [...this.#inSite(), "nsenter", "--target", this.#pidOf(machine) ?? "", "--all", ...argv];
  }

  exec(machine: Machine, ...argv: string[]): Promise<string> {
    return must(this.command(machine, ...argv), { timeoutMs: patienceMs });
  }

  /** From the client. */
  kubectl(...args: string[]): Promise<string> {
    return this.exec("client", ...this.#kubectl, ...args);
  }

  apply(manifest: string): Promise<string> {
    return this.kubectlWith(manifest, "apply");
  }

  kubectlWith(manifest: string, ...args: string[]): Promise<string> {
    const command = this.command("client", ...this.#kubectl, ...args, "-f", "-");
    return must(command, { input: manifest, timeoutMs: patienceMs });
  }

  /** Starts what does not run, and waits for the nodes. */
  async startAll(): Promise<void> {
    const { parts, nodes } = this;
    if (parts.every((part) => this.isRunning(part))) return;
    for (const part of parts) await this.start(part);
    const ready = ["wait", "--for=condition=Ready", ...nodes.map((node) => `node/${node}`)];
    await this.#until("the nodes are ready", () => this.kubectl(...ready));
    await this.#until("Pods can be created", () => this.kubectl("get", "serviceaccount", "default"));
  }

  isRunning(name: string): boolean {
    return this.#pidOf(name) !== undefined && this.#read(`${name}.exit`) === undefined;
  }

  /** A value that changes with each boot of the node. It is undefined while the node is off. */
  bootOf(node: NodeName): string | undefined {
    return this.#pidOf(node);
  }

  /** Throws, once, if a program has ended that nobody stopped. */
  checkDaemons(): void {
    for (const file of readdirSync(this.state)) {
      const code = file.endsWith(".exit") && this.#read(file);
      if (!code) continue;
      const name = basename(file, ".exit");
      this.#forget(name);
      const lastLines = this.#read(`logs/${name}.log`)?.split("\n").slice(-7) ?? [];
      throw new HelperFailed([`${name} ended with exit code ${code}:`, ...lastLines].join("\n"));
    }
  }

  async start(part: Part): Promise<void> {
    if (this.isRunning(part)) return;
    if (isNode(part)) return this.#boot(part);
    if (part === "router")
      return this.startDaemon(part, "router", configureRouter(this.state, this.#network.router));
    if (part === "api-balancer")
      return this.startDaemon(part, "control", balancerCommand(this.layout, this.shape));
    await this.startDaemon(part, "control", commandOf(part, this.layout));
    if (part === "kube-apiserver")
      await this.#until(`${part} is ready`, () => this.kubectl("get", "--raw=/readyz"));
  }

  /** A program that runs until {@link stop} or the cluster's end, with its output in `logs/NAME.log`. */
  async startDaemon(name: string, machine: Machine | "switch", argv: string[]): Promise<void> {
    const enter = machine === "switch" ? [...this.#inSite(), "--net"] : this.#onLan(machine);
    await this.#detach(name, enter, this.#notingPid(name, argv));
  }

  /** Forwards a port of this machine's loopback to the API server, and returns a kubeconfig for it. */
  async relayApi(port: number): Promise<string> {
    const api = `${this.layout.address}:${this.layout.ports.api}`;
    const inner = `nsenter --net=/run/netns/client socat - TCP\\:${api.replace(":", "\\:")}`;
    const socat = ["socat", `TCP-LISTEN:${port},bind=127.0.0.1,fork`, `EXEC:${inner}`];
    await this.#detach("relay", this.#inSite(), this.#notingPid("relay", socat));
    return readFileSync(this.kubeconfig, "utf8").replace(api, `127.0.0.1:${port}`);
  }

  /** SIGKILL. For a node this is a power cut: its links go first, so that no peer sees its sockets close. */
  async stop(name: string): Promise<void> {
    const pid = this.#pidOf(name);
    if (pid === undefined) return;
    this.#forget(name);
    if (isNode(name)) this.setNote("fault", `${name} lost power`);
    const kill = `kill -KILL ${pid} || true; while [ -e /proc/${pid} ]; do sleep 0.05; done`;
    await this.onSwitch(
      isNode(name) ? `${removeCards(this.shape, name)}; ${kill}; ip netns delete ${name}` : kill,
    );
  }

  /** Loads an archive's images on every node. They survive a power cut. */
  async importImages(archive: string): Promise<void> {
    for (const node of this.nodes) await this.exec(node, "ctr", "-n", "k8s.io", "images", "import", archive);
  }

  async setProxyMode(mode: ProxyMode): Promise<void> {
    if (readFileSync(join(this.state, "kube-proxy.json"), "utf8").includes(`"${mode}"`)) return;
    configureProxy(this.state, mode, this.families);
    this.setNote("fault", "kube-proxy changed its mode");
    // It removes the rules of the other mode when it starts.
    await this.restartProxies();
    for (const node of this.nodes) {
      const modeOf = (): Promise<string> => this.exec(node, "curl", "-s", "http://127.0.0.1:10249/proxyMode");
      await this.#until(`kube-proxy on ${node} uses ${mode}`, async () => (await modeOf()) === mode);
    }
  }

  async restartProxies(): Promise<void> {
    for (const node of this.nodes.filter((each) => this.isRunning(each)))
      await this.#until(`kube-proxy on ${node} ends`, () =>
        this.exec(node, "sh", "-c", `${deleteEmptyChains}; kill $(cat /run/kube-proxy.pid)`),
      );
  }

  async #boot(node: NodeName): Promise<void> {
    await this.onSwitch(plugIn(this.shape, node, this.families));
    const programs = [condaProgram("kubelet") ?? "", condaProgram("kube-proxy") ?? ""];
    await this.#detach(node, this.#onLan(node), [
      "bash",
      join(import.meta.dir, "node.sh"),
      this.state,
      node,
      ...programs,
    ]);
  }

  #notingPid(name: string, argv: string[]): string[] {
    return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', this.#pidFile(name), ...argv];
  }

  async #detach(name: string, enter: string[], argv: string[]): Promise<void> {
    const log = openSync(join(this.state, "logs", `${name}.log`), "a");
    this.#forget(name);
    // The file is opened first, so that a program that was stopped writes to one that is deleted.
    const notingExit = ["sh", "-c", 'exec 9>"$0"; "$@" 9>&-; echo $? >&9', join(this.state, `${name}.exit`)];
    const command = [...enter, "setsid", "--fork", ...notingExit, ...argv];
    await Bun.spawn(command, { stdio: ["ignore", log, log], env: process.env }).exited;
    await this.#until(`${name} starts`, () => this.isRunning(name), 50);
  }

  get layout(): ControlPlaneLayout {
    const ports = { api: 6443, etcd: 2379, etcdPeer: 2380 };
    const { families, shape } = this;
    const [address, ...otherAddresses] = [...new Set(["control", ...serversOf(shape)])].map(
      (machine) => addressesOf(machine, shape)[families[0]],
    );
    return { directory: this.state, address, otherAddresses, families, ports };
  }

  get #kubectl(): string[] {
    return ["env", `KUBECONFIG=${this.kubeconfig}`, `HOME=${this.state}`, "kubectl"];
  }

  #inSite(): string[] {
    return ["nsenter", "--target", this.#pidOf("site") ?? "", "--pid", "--mount"];
  }

  #onLan(machine: Machine): string[] {
    return [...this.#inSite(), "nsenter", `--net=/run/netns/${machine}`];
  }

  /** In the network namespace of the bridges. */
  onSwitch(script: string): Promise<string> {
    return must([...this.#inSite(), "--net", "bash", "-ec", script]);
  }

  #until<T>(what: string, probe: () => T | false | Promise<T | false>, everyMs = 500): Promise<T> {
    return eventually(
      `${what} (logs: ${this.state}/logs, later .artifacts/cluster)`,
      () => {
        this.checkDaemons();
        return probe();
      },
      patienceMs,
      everyMs,
    );
  }

  /** After a reboot the id may be another process's. */
  #isUp(): boolean {
    const commandLine = `/proc/${this.#pidOf("site")}/cmdline`;
    return existsSync(commandLine) && readFileSync(commandLine, "utf8").includes(this.state);
  }

  #pidFile(name: string): string {
    return join(this.state, `${name}.pid`);
  }

  #pidOf(name: string): string | undefined {
    return this.#read(`${name}.pid`);
  }

  #forget(name: string): void {
    for (const kind of ["pid", "exit"]) rmSync(join(this.state, `${name}.${kind}`), { force: true });
  }

  #read(name: string): string | undefined {
    const file = join(this.state, name);
    return (existsSync(file) && readFileSync(file, "utf8").trim()) || undefined;
  }
}

/** The pipes whose closing would end a cluster, safe from the garbage collector. */
const held: unknown[] = [];
