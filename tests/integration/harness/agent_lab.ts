import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type KubeClient, type KubeObject, type ResourceType, resources } from "#k8s/mod.ts";
import {
  type ApiServer,
  createApiServer,
  createCertificates,
  serveApiServer,
  writeKubeconfig,
} from "#sandbox/api_server/mod.ts";
import {
  createNetwork,
  type LabPlan,
  markerVariable,
  nodesOf,
  planLab,
  removeLeftovers,
  stationNamed,
} from "#sandbox/lab/mod.ts";
import { startWorkload } from "#sandbox/workload/mod.ts";
import { throwIfRefused, unlessHelperFails } from "../../support/helper_failure.ts";
import { type SharedProcess, spawnShared } from "../../support/shared_process.ts";
import { untilListening } from "../../support/tcpdump.ts";
import { isAlive } from "../../support/temporary.ts";

const prefix = "mlbt-agent-";
const relayPort = 6443;
const token = "agent-test";

/** Result of a command in a namespace. */
export interface Outcome {
  exitCode: number;
  stdout: string;
  stderr: string;
}

/**
 * Nodes and a client on a bridge in namespaces, the sandbox's API and controllers in this process, and an
 * agent process on each node: the whole sandbox without speakers and router.
 */
export class AgentLab {
  readonly plan: LabPlan;
  readonly client: KubeClient;
  /** Warnings and errors that the controllers and agents logged. */
  readonly complaints: string[] = [];
  readonly #directory: string;
  readonly #api: ApiServer;
  readonly #stopServing: () => Promise<void>;
  readonly #abort = new AbortController();
  readonly #agents = new Map<string, SharedProcess<"ignore", "pipe", "inherit">>();

  private constructor(directory: string, plan: LabPlan, api: ApiServer, stopServing: () => Promise<void>) {
    this.#directory = directory;
    this.plan = plan;
    this.#api = api;
    this.client = api.client;
    this.#stopServing = stopServing;
  }

  static async start(nodes: number): Promise<AgentLab> {
    removeDeadRuns();
    const directory = join(tmpdir(), `${prefix}${process.pid}`);
    mkdirSync(directory, { recursive: true });
    const plan = planLab({
      stateDirectory: directory,
      nodes,
      nodePrefix: "node",
      lan: "192.168.1.0/24",
      podCidr: "10.244.0.0/16",
      hasRouter: false,
    });
    createNetwork(plan);
    const api = createApiServer({ now: Date.now });
    api.addToken(token, { username: "admin", groups: ["system:masters"] });
    const certificate = await createCertificates({
      names: ["localhost"],
      addresses: ["127.0.0.1"],
      now: new Date(),
    });
    const unixSocket = join(directory, "api.sock");
    const server = serveApiServer(api, { hostname: "127.0.0.1", port: 0, unixSocket, certificate });
    const lab = new AgentLab(directory, plan, api, () => server.stop());
    const kubeconfig = (url: string) => writeKubeconfig({ server: url, caPem: certificate.caPem, token });
    writeFileSync(join(directory, "ca.pem"), certificate.caPem);
    writeFileSync(join(directory, "kubeconfig"), kubeconfig(server.url));
    writeFileSync(join(directory, "relayed.kubeconfig"), kubeconfig(`https://127.0.0.1:${relayPort}`));
    return lab.orStopped(lab.#begin());
  }

  async #begin(): Promise<AgentLab> {
    const nodes = nodesOf(this.plan);
    for (const node of nodes) await this.makeNode(node.name);
    const complain = (message: string, fields?: object) =>
      this.complaints.push(`${message} ${JSON.stringify(fields ?? {})}`);
    const log = { debug() {}, info() {}, warn: complain, error: complain };
    await startWorkload(this.client, { log, signal: this.#abort.signal, now: Date.now }).ready;
    await Promise.all(nodes.map((node) => this.startAgent(node.name)));
    return this;
  }

  /** For steps that a test cannot do without: if one fails, nothing is left running. */
  async orStopped<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    for (const name of [...this.#agents.keys()]) await this.killAgent(name);
    this.#abort.abort();
    this.#api.close();
    await this.#stopServing();
    removeLeftovers(this.#directory);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  file(name: "ca.pem" | "kubeconfig" | "relayed.kubeconfig"): string {
    return join(this.#directory, name);
  }

  get token(): string {
    return token;
  }

  /** The Node object, as the sandbox creates it; ready once its agent reports it. */
  async makeNode(name: string): Promise<void> {
    const { address, podCidr } = stationNamed(this.plan, name);
    const labels = { "kubernetes.io/hostname": name };
    await this.client.create(resources.nodes, {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, labels },
      spec: { podCIDR: podCidr, podCIDRs: [podCidr] },
    });
    const addresses = [{ type: "InternalIP", address }];
    const target = { name, subresource: "status" } as const;
    await this.client.patch(resources.nodes, target, "merge", { status: { addresses } });
  }

  async startAgent(nodeName: string): Promise<void> {
    const options = {
      node: { name: nodeName, kubeconfig: this.file("relayed.kubeconfig") },
      relay: { listen: `127.0.0.1:${relayPort}`, unixSocket: join(this.#directory, "api.sock") },
    };
    const script = new URL("./agent_child.ts", import.meta.url).pathname;
    const inside = ["ip", "netns", "exec", stationNamed(this.plan, nodeName).namespace];
    const child = spawnShared([...inside, process.execPath, script, JSON.stringify(options)], {
      stdin: "ignore",
      stdout: "pipe",
      stderr: "inherit",
      // Without the user's environment: a proxy variable would misdirect the API's traffic.
      env: { PATH: process.env.PATH ?? "", [markerVariable]: this.plan.id },
    });
    this.#agents.set(nodeName, child);
    const started = Promise.withResolvers<void>();
    void this.#listen(nodeName, child.stdout, started.resolve);
    await unlessHelperFails(() => started.promise);
  }

  /** SIGKILL: its addresses and rules stay. */
  async killAgent(nodeName: string): Promise<void> {
    const child = this.#agents.get(nodeName);
    this.#agents.delete(nodeName);
    child?.kill("SIGKILL");
    await child?.exited;
  }

  async exec(station: string, ...command: string[]): Promise<Outcome> {
    const inside = ["ip", "netns", "exec", stationNamed(this.plan, station).namespace];
    const child = Bun.spawn([...inside, ...command], { stdin: "ignore", stdout: "pipe", stderr: "pipe" });
    const [exitCode, stdout, stderr] = await Promise.all([
      child.exited,
      new Response(child.stdout).text(),
      new Response(child.stderr).text(),
    ]);
    throwIfRefused(command, exitCode, stderr);
    return { exitCode, stdout, stderr };
  }

  /** Frames that a station receives, by tcpdump with link-level addresses; resolves once it captures. */
  async capture(station: string, filter: string): Promise<{ stop(): Promise<string[]> }> {
    const inside = ["ip", "netns", "exec", stationNamed(this.plan, station).namespace];
    const child = spawnShared([...inside, "tcpdump", "-letnni", "eth0", "--immediate-mode", filter], {
      stdin: "ignore",
      stdout: "pipe",
      stderr: "ignore",
      env: { PATH: process.env.PATH ?? "", [markerVariable]: this.plan.id },
    });
    const frames = new Response(child.stdout).text();
    await untilListening(child);
    return {
      async stop() {
        // Frames on their way to the capture buffer still count.
        await Bun.sleep(100);
        child.kill("SIGINT");
        return (await frames).split("\n").filter(Boolean);
      },
    };
  }

  /** Acts as if this node's speaker answered ARP for the address. */
  async announce(address: string, nodeName: string): Promise<void> {
    const { mac } = stationNamed(this.plan, nodeName);
    const entry = [address, "lladdr", mac, "dev", "eth0", "nud", "permanent"];
    await this.exec("client", "ip", "neighbour", "replace", ...entry);
  }

  /** First line of the answer, or curl's exit code if there is none (7 refused, 28 no answer). */
  async visit(station: string, url: string): Promise<string> {
    const { exitCode, stdout } = await this.exec(station, "curl", "-s", "-m", "1", url);
    return exitCode === 0 ? (stdout.split("\n")[0] ?? "") : `curl ${exitCode}`;
  }

  async apply(resource: ResourceType, object: KubeObject): Promise<KubeObject> {
    return this.client.create(resource, {
      ...object,
      metadata: { namespace: "default", ...object.metadata },
    });
  }

  async #listen(name: string, output: ReadableStream<Uint8Array>, started: () => void): Promise<void> {
    const decoder = new TextDecoder();
    for await (const part of output) {
      for (const line of decoder.decode(part).split("\n").filter(Boolean)) {
        if (line === "started") started();
        else this.complaints.push(`${name}: ${line}`);
      }
    }
  }
}

/** Namespaces, processes and files of crashed runs. */
function removeDeadRuns(): void {
  for (const name of readdirSync(tmpdir()).filter((each) => each.startsWith(prefix))) {
    const pid = Number(name.slice(prefix.length));
    if (!pid || isAlive(pid)) continue;
    removeLeftovers(join(tmpdir(), name));
    rmSync(join(tmpdir(), name), { recursive: true, force: true });
  }
}
