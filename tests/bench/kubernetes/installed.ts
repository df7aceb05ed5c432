import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { Cluster, type ClusterOptions, patienceMs, projectRoot } from "../../cluster/harness/cluster.ts";
import { removeDup } from "../../cluster/harness/kernel.ts";
import { dualStackService, metallb, routerPeers, web } from "../../cluster/harness/objects.ts";
import { hostOf, nodes } from "../../cluster/harness/plan.ts";
import { Terminal } from "../../cluster/harness/terminal.ts";
import { speakersOf } from "../../network/shapes.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { type Usage, usageOf } from "../cost/usage.ts";
import type { Program } from "./programs.ts";

export const parts = ["controller", "speaker"] as const;
export type Part = (typeof parts)[number];

/** Speakers that start together need a moment to agree on the announcers. */
const agreementMs = 4_000;
const firstAddresses = [240, 241, 242, 243, 244].map((host) => `192.168.1.${host}`);
/** Six Services. Two have both families, and one is announced over BGP. */
const firstObjects = [
  metallb("IPAddressPool", "first", { addresses: ["192.168.1.240-192.168.1.244", "fd00:1::240/127"] }),
  metallb("IPAddressPool", "routed", { addresses: ["10.51.0.1/32"], autoAssign: false }),
  metallb(
    "IPAddressPool",
    "many",
    { addresses: ["10.50.0.0/16"], autoAssign: false },
    { "metallb.io/ignore-findings": "lint.outside-subnets" },
  ),
  metallb("L2Advertisement", "all", { ipAddressPools: ["first", "many"] }),
  metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
  routerPeers()[0],
  ...nodes.map((node) => web(node)),
  ...["first", "first", "first", "first", "first", "routed"].map((pool, at) =>
    dualStackService(
      `first-${at}`,
      { "metallb.io/address-pool": pool },
      "Cluster",
      { app: "web" },
      at >= 2 && { ipFamilyPolicy: "SingleStack" },
    ),
  ),
];

export interface InstallOptions extends ClusterOptions {
  /** Whether the scheduler places the controllers. Otherwise all of them run on the last node. */
  readonly spreadsControllers?: boolean;
  /** Provides what the objects need besides the program, such as images. */
  prepare?(cluster: Cluster): Promise<void>;
}

/** One program with layer 2 Services and a Pod on every node, on a real cluster of its own. The cluster ends with this process. */
export class Installed {
  private constructor(
    readonly name: string,
    readonly cluster: Cluster,
    readonly addresses: readonly string[],
  ) {}

  static async start(
    { name, manifest, images, variables, lacksDup }: Program,
    objects = firstObjects,
    addresses = firstAddresses,
    { spreadsControllers, prepare, ...options }: InstallOptions = {},
  ): Promise<Installed> {
    const cluster = await Cluster.create({ keep: false, proxyMode: "nftables", ...options });
    const { nodes, shape } = cluster;
    await cluster.importImages(images);
    await prepare?.(cluster);
    if (lacksDup) removeDup(cluster);
    if (!spreadsControllers) await cluster.kubectl("cordon", ...nodes.slice(0, -1));
    await cluster.kubectl("apply", ...applyArguments(manifest));
    if (speakersOf(shape).length < nodes.length) {
      const patch = JSON.stringify({ spec: { template: { spec: { nodeSelector: { speaker: "true" } } } } });
      await cluster.kubectl("-n", "metallb-system", "patch", "daemonset/speaker", "-p", patch);
    }
    if (variables)
      await cluster.kubectl("-n", "metallb-system", "set", "env", "daemonset/speaker", ...variables);
    const installed = new Installed(name, cluster, addresses);
    await installed.#untilReady();
    await cluster.kubectl("uncordon", ...nodes);
    // A webhook may refuse them until the API server has its certificate.
    await eventually("the objects are accepted", () => installed.#apply(objects), patienceMs, 1_000);
    await installed.recover();
    return installed;
  }

  /** One entry for each process of the part. */
  usage(part: Part): Usage[] {
    const inPod = new RegExp(`${basename(this.cluster.state)}/.*kubepods`);
    const isPart = new RegExp(`^(\\S*/|\\S+ )${part}( |$)`);
    const pids = readdirSync("/proc").filter(
      (pid) =>
        inPod.test(procFile(pid, "cgroup")) && isPart.test(procFile(pid, "cmdline").replaceAll("\0", " ")),
    );
    if (pids.length === 0) throw new Error(`${this.name} has no process "${part}"`);
    return pids.map((pid) => usageOf(Number(pid)));
  }

  /** See others_child.ts. */
  async play(verb: string, ...numbers: number[]): Promise<void> {
    const child = [process.execPath, `${import.meta.dir}/others_child.ts`, this.cluster.kubeconfig];
    await must(this.cluster.command("client", ...child, verb, ...numbers.map(String)), {
      timeoutMs: 3_600_000,
    });
  }

  /** Resolves when each has its ServiceL2Status. */
  async createServices(count: number, perSecond: number): Promise<void> {
    await this.play("expose", count, count / perSecond);
    await this.#untilStatuses(count);
  }

  async deleteServices(): Promise<void> {
    const path = "/api/v1/namespaces/default/services?labelSelector=exposed";
    // The API server ends a request after a minute. The next one deletes the rest.
    await eventually(
      "the Services are deleted",
      () => this.cluster.kubectl("delete", "--raw", path),
      600_000,
    );
    await this.#untilStatuses(0);
  }

  /** So that each run begins alike. */
  async replacePods(): Promise<void> {
    await this.cluster.kubectl("-n", "metallb-system", "delete", "pods", "--all");
    await this.#untilReady();
    await this.recover();
  }

  async #untilStatuses(count: number): Promise<void> {
    const path = "/apis/metallb.io/v1beta1/namespaces/metallb-system/servicel2statuses?limit=1";
    const areWritten = async (): Promise<boolean> => {
      const { items, metadata } = JSON.parse(await this.cluster.kubectl("get", "--raw", path));
      return items.length + (metadata.remainingItemCount ?? 0) === count + this.addresses.length;
    };
    await eventually(`${count} Services are announced`, areWritten, 600_000, 1_000);
  }

  /** Waits until all Pods are ready, and the Services answer. Returns false if that was so at once. */
  async recover(): Promise<boolean> {
    // The cluster needs its speakers, a web server on each node, and a controller.
    const podsMin = speakersOf(this.cluster.shape).length + this.cluster.nodes.length + 1;
    let tries = 0;
    const isHealthy = async (): Promise<boolean> => {
      tries++;
      const { items } = JSON.parse(await this.cluster.kubectl("get", "--raw", "/api/v1/pods"));
      const ready = items.filter(({ status }) =>
        status.conditions?.some((each) => each.type === "Ready" && each.status === "True"),
      );
      if (ready.length < Math.max(items.length, podsMin)) return false;
      for (const address of this.addresses) await this.#fetch(address);
      return true;
    };
    await eventually(`${this.name} is healthy`, isHealthy, patienceMs, 2_000);
    return tries > 1;
  }

  /** Also another build of ours. */
  async isOurs(): Promise<boolean> {
    return (
      await this.cluster.kubectl("-n", "metallb-system", "get", "daemonset/speaker", "-o=jsonpath={..image}")
    ).includes("metallb-ts");
  }

  /** What `metallb status` says about the takeover delay, once new speakers have chosen it. */
  async takeover(): Promise<string> {
    using terminal = new Terminal(this.cluster);
    const chosen = async (): Promise<string | false> => {
      const { stdout } = await terminal.tryRun("metallb status");
      const [line] = /Failover .*/.exec(stdout) ?? ["status names no takeover delay"];
      return !line.includes("no path probe has shown") && line;
    };
    return await eventually(`${this.name} has chosen its takeover delay`, chosen, patienceMs, 1_000);
  }

  async saveLogs(title: string): Promise<void> {
    const logs = await this.cluster.kubectl(
      "-n",
      "metallb-system",
      "logs",
      "-l",
      "component=speaker",
      "--prefix",
      "--tail=-1",
    );
    await Bun.write(`${projectRoot}/.artifacts/bench/${this.name}, ${title}.log`, logs);
  }

  /** The log lines of all its containers since then, in order, also of those that have restarted. */
  logsSince(at: number): string {
    const since = new Date(at).toISOString();
    const folder = join(this.cluster.state, "logs");
    const lines = [...new Bun.Glob("node*/pods/metallb-system_*/*/*.log").scanSync(folder)].flatMap(
      (path) => {
        const [node, , , container] = path.split("/");
        const all = readFileSync(join(folder, path), "utf8").split("\n");
        return all
          .filter((line) => line >= since)
          .map((line) => line.replace(/ std(out|err) F /, ` ${node} ${container} `));
      },
    );
    return lines.sort().join("\n");
  }

  /** All at once, so that none remembers a fault. */
  async replaceSpeakers(): Promise<void> {
    await this.cluster.kubectl("-n", "metallb-system", "delete", "pods", "-l", "component=speaker");
    await this.recover();
    await Bun.sleep(agreementMs);
  }

  async #untilReady(): Promise<void> {
    for (const workload of ["deployment/controller", "daemonset/speaker"])
      await this.cluster.kubectl("-n", "metallb-system", "rollout", "status", workload);
  }

  #fetch(address: string): Promise<string> {
    return this.cluster.exec(
      "client",
      "curl",
      "-fsS",
      "--fail-early",
      "-m1",
      "-HConnection: close",
      "--noproxy",
      "*",
      `http://${hostOf(address)}/?[1-20]`,
    );
  }

  #apply(items: object[]): Promise<string> {
    return this.cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  }
}

/** The arguments of `kubectl apply` for a file, or for a folder with a kustomization. */
export function applyArguments(manifest: string): string[] {
  return [statSync(manifest).isDirectory() ? "-k" : "-f", manifest];
}

/** Empty for what is no process, or has ended. */
function procFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return "";
  }
}
