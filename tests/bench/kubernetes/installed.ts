import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { Cluster, patienceMs, projectRoot } from "../../cluster/harness/cluster.ts";
import { removeDup } from "../../cluster/harness/kernel.ts";
import { metallb, web } from "../../cluster/harness/objects.ts";
import { nodes } from "../../cluster/harness/plan.ts";
import { Terminal } from "../../cluster/harness/terminal.ts";
import { eventually } from "../../e2e/support/eventually.ts";
import { LineProcess } from "../../integration/harness/line_process.ts";
import { type Usage, usageOf } from "../cost/usage.ts";
import type { Program } from "./programs.ts";

export const parts = ["controller", "speaker"] as const;
export type Part = (typeof parts)[number];

/** Speakers that start together need a moment to agree on the announcers. */
const agreementMs = 4_000;
/** One `kubectl apply` has the Services of so many seconds. */
const batchSeconds = 5;
const firstAddresses = [240, 241, 242, 243, 244].map((host) => `192.168.1.${host}`);
const firstObjects = [
  metallb("IPAddressPool", "first", { addresses: firstAddresses.map((address) => `${address}/32`) }),
  metallb("IPAddressPool", "many", { addresses: ["10.50.0.0/16"], autoAssign: false }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => web(node)),
  ...firstAddresses.map((_, index) => service(`first-${index}`, "first")),
];

/** One program with layer 2 Services and a Pod on every node, on a real cluster of its own. The cluster ends with this process. */
export class Installed {
  private constructor(
    readonly name: string,
    readonly cluster: Cluster,
    private readonly addresses: readonly string[],
  ) {}

  static async start(
    { name, manifest, images, variable, lacksDup }: Program,
    objects = firstObjects,
    addresses = firstAddresses,
  ): Promise<Installed> {
    const cluster = await Cluster.create({ keep: false, proxyMode: "nftables" });
    for (const node of nodes) await cluster.exec(node, "ctr", "-n", "k8s.io", "images", "import", images);
    if (lacksDup) removeDup(cluster);
    // Every controller runs on the same node.
    await cluster.kubectl("cordon", "node1", "node2");
    await cluster.kubectl("apply", statSync(manifest).isDirectory() ? "-k" : "-f", manifest);
    if (variable) await cluster.kubectl("-n", "metallb-system", "set", "env", "daemonset/speaker", variable);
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

  /** Scrapes every Pod as Prometheus would. The result ends that, and throws if a scrape has failed. */
  async scrape(): Promise<() => Promise<void>> {
    const { cluster } = this;
    await cluster.kubectl("create", "clusterrole", "scrape", "--verb=get", "--non-resource-url=/metrics");
    await cluster.kubectl(
      "create",
      "clusterrolebinding",
      "scrape",
      "--clusterrole=scrape",
      "--serviceaccount=default:default",
    );
    // MetalLB reviews the token, and only its manifests for Prometheus have that right.
    const ownAccounts = "--group=system:serviceaccounts:metallb-system";
    await cluster.kubectl(
      "create",
      "clusterrolebinding",
      "review",
      "--clusterrole=system:auth-delegator",
      ownAccounts,
    );
    const token = (await cluster.kubectl("create", "token", "default", "--duration=24h")).trim();
    const { items } = JSON.parse(await cluster.kubectl("-n", "metallb-system", "get", "pods", "-o=json"));
    const targets = items.map(
      ({ metadata, status }) => `${status.podIP}:${metadata.annotations["prometheus.io/port"]}`,
    );
    const child = new LineProcess(cluster.command("node1"), `${import.meta.dir}/scrape_child.ts`);
    await child.ask({ targets, token });
    return async () => {
      const failures = await child.ask({});
      await child.end();
      if (failures !== 0) throw new Error(`${failures} scrapes of ${this.name} have failed`);
    };
  }

  /** Resolves when each has its ServiceL2Status. */
  async createServices(count: number, perSecond: number): Promise<void> {
    const [startedAt, batchSize] = [performance.now(), batchSeconds * perSecond];
    for (let from = 0; from < count; from += batchSize) {
      await Bun.sleep(startedAt + (1e3 * from) / perSecond - performance.now());
      const length = Math.min(batchSize, count - from);
      await this.#apply(Array.from({ length }, (_, index) => service(`s${from + index}`, "many")));
    }
    const path = "/apis/metallb.io/v1beta1/namespaces/metallb-system/servicel2statuses?limit=1";
    const areWritten = async (): Promise<boolean> => {
      const { items, metadata } = JSON.parse(await this.cluster.kubectl("get", "--raw", path));
      return items.length + (metadata.remainingItemCount ?? 0) >= count + firstAddresses.length;
    };
    await eventually(`${count} Services are announced`, areWritten, 3_600_000, 2_000);
  }

  /** Waits until all Pods are ready, and the Services answer. Returns false if that was so at once. */
  async recover(): Promise<boolean> {
    let tries = 0;
    const isHealthy = async (): Promise<boolean> => {
      tries++;
      const { items } = JSON.parse(await this.cluster.kubectl("get", "--raw", "/api/v1/pods"));
      const ready = items.filter(({ status }) =>
        status.conditions?.some((each) => each.type === "Ready" && each.status === "True"),
      );
      // A speaker and a web server on each node, and the controller.
      if (ready.length < Math.max(items.length, 2 * nodes.length + 1)) return false;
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
      return !line.includes("no probe has shown") && line;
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
      `http://${address}/?[1-20]`,
    );
  }

  #apply(items: object[]): Promise<string> {
    return this.cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  }
}

function service(name: string, pool: string): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, annotations: { "metallb.io/address-pool": pool } },
    spec: {
      type: "LoadBalancer",
      // Node ports would run out at 2,768.
      allocateLoadBalancerNodePorts: pool === "first",
      selector: { app: "web" },
      ports: [{ port: 80 }],
    },
  };
}

/** Empty for what is no process, or has ended. */
function procFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return "";
  }
}
