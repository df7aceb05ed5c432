import { afterEach, describe, expect, test } from "bun:test";
import {
  createInformer,
  type Informer,
  type KubeClient,
  type KubeObject,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import { type ApiServer, createApiServer } from "../api_server/mod.ts";
import { leases, nodeLeaseNamespace, startWorkload } from "./mod.ts";
import { replicaSets } from "./objects.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {} };

/** The real API and the real controllers in this process; the test acts as the kubelets. */
class TestCluster {
  readonly api: ApiServer;
  readonly client: KubeClient;
  readonly #abort = new AbortController();
  readonly #seen = new Map<ResourceType, Informer<KubeObject>>();
  #changed = Promise.withResolvers<void>();
  nowMs = Date.parse("2026-01-01T00:00:00Z");
  /** Whether pods become ready by themselves. */
  hasKubelets = true;

  private constructor() {
    this.api = createApiServer({ now: () => this.nowMs });
    this.client = this.api.client;
    const kinds = [
      resources.deployments,
      replicaSets,
      resources.pods,
      resources.nodes,
      resources.endpointSlices,
    ];
    for (const resource of kinds) {
      const options = {
        resource,
        project: (object: KubeObject) => object,
        log: silent,
        signal: this.#abort.signal,
      };
      const informer = createInformer(this.client, options);
      this.#seen.set(resource, informer);
      const wake = () => {
        this.#changed.resolve();
        this.#changed = Promise.withResolvers<void>();
      };
      informer.subscribe({ changed: wake, removed: wake });
    }
    this.#seen.get(resources.pods)?.subscribe({
      changed: (pod) => void (this.hasKubelets && this.#play(pod)),
      removed() {},
    });
  }

  static async start(nodes: readonly string[]): Promise<TestCluster> {
    const cluster = new TestCluster();
    for (const name of nodes) await cluster.addNode(name);
    const options = { log: silent, signal: cluster.#abort.signal, now: () => cluster.nowMs };
    await startWorkload(cluster.client, options).ready;
    return cluster;
  }

  stop(): void {
    this.#abort.abort();
    this.api.close();
  }

  all(resource: ResourceType): KubeObject[] {
    return [...(this.#seen.get(resource)?.values() ?? [])];
  }

  /** Waits until the cluster matches; the test's own time limit applies. */
  async until(claim: () => boolean): Promise<void> {
    while (!claim()) await this.#changed.promise;
  }

  async addNode(name: string): Promise<void> {
    await this.client.create(resources.nodes, { metadata: { name } });
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    await this.client.patch(resources.nodes, { name, subresource: "status" }, "merge", { status });
  }

  async deploy(replicas: number, spec: object = {}): Promise<void> {
    const labels = { app: "web" };
    await this.client.create(resources.deployments, {
      metadata: { name: "web", namespace: "default" },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: { containers: [{ name: "web", image: "web", ports: [{ name: "http", containerPort: 80 }] }] },
        },
        ...spec,
      },
    });
  }

  async edit(spec: object): Promise<void> {
    const target = { name: "web", namespace: "default" };
    await this.client.patch(resources.deployments, target, "merge", { spec });
  }

  readyPods(): KubeObject[] {
    return this.all(resources.pods).filter(isReady);
  }

  async #play(pod: KubeObject): Promise<void> {
    const { nodeName } = pod.spec as { nodeName?: string };
    const { name, namespace, deletionTimestamp } = pod.metadata;
    if (nodeName && deletionTimestamp !== undefined)
      await this.client.remove(resources.pods, name, namespace, { gracePeriodSeconds: 0 }).catch(() => {});
    if (!nodeName || isReady(pod)) return;
    const last = this.all(resources.pods).findIndex((other) => other.metadata.name === name);
    const at = new Date(this.nowMs).toISOString();
    const status = {
      phase: "Running",
      podIP: `10.244.0.${last + 2}`,
      conditions: [{ type: "Ready", status: "True", lastTransitionTime: at }],
    };
    const target = { name, namespace: namespace ?? "", subresource: "status" } as const;
    await this.client.patch(resources.pods, target, "merge", { status }).catch(() => {});
  }
}

function isReady({ status }: KubeObject): boolean {
  const { conditions = [] } = (status ?? {}) as { conditions?: { type: string; status: string }[] };
  return conditions.some((condition) => condition.type === "Ready" && condition.status === "True");
}

function nodeOf({ spec }: KubeObject): string {
  return (spec as { nodeName?: string }).nodeName ?? "";
}

function endpoints(slice: KubeObject | undefined): { ready: boolean; nodeName: string }[] {
  const list = (slice?.endpoints ?? []) as { conditions: { ready: boolean }; nodeName: string }[];
  return list.map(({ conditions, nodeName }) => ({ ready: conditions.ready, nodeName }));
}

describe("startWorkload()", () => {
  let cluster: TestCluster;
  afterEach(() => cluster.stop());

  test("a Deployment gets ready pods, one on each node, and reports them", async () => {
    cluster = await TestCluster.start(["node1", "node2", "node3"]);
    await cluster.deploy(3);
    const complete = ({ status }: KubeObject) =>
      (status as { availableReplicas?: number }).availableReplicas === 3;
    await cluster.until(() =>
      [resources.deployments, replicaSets].every((kind) => cluster.all(kind).some(complete)),
    );
    expect(cluster.readyPods().map(nodeOf).sort()).toEqual(["node1", "node2", "node3"]);
    const [set] = cluster.all(replicaSets);
    expect(set?.status).toMatchObject({ replicas: 3, readyReplicas: 3, availableReplicas: 3 });
    expect(cluster.readyPods().map(({ metadata }) => metadata.ownerReferences?.[0]?.uid)).toEqual(
      Array(3).fill(set?.metadata.uid),
    );
  });

  test("the number of pods is exact, however often the size changes", async () => {
    cluster = await TestCluster.start(["node1", "node2"]);
    await cluster.deploy(5);
    for (const replicas of [9, 2, 7, 0, 4]) await cluster.edit({ replicas });
    await cluster.until(() => cluster.readyPods().length === 4 && cluster.all(resources.pods).length === 4);
    const names = new Set(cluster.all(resources.pods).map(({ metadata }) => metadata.name));
    expect(names.size).toBe(4);
  });

  test("a new template is rolled out, and the old set is kept for a rollback", async () => {
    cluster = await TestCluster.start(["node1"]);
    await cluster.deploy(3);
    await cluster.until(() => cluster.readyPods().length === 3);
    await cluster.edit({ template: { metadata: { annotations: { version: "2" } } } });
    const sizes = () => cluster.all(replicaSets).map(({ spec }) => (spec as { replicas: number }).replicas);
    await cluster.until(() => cluster.readyPods().length === 3 && sizes().sort().join() === "0,3");
    expect(cluster.readyPods().map(({ metadata }) => metadata.annotations)).toEqual(
      Array(3).fill({ version: "2" }),
    );
  });

  test("a deleted pod is replaced", async () => {
    cluster = await TestCluster.start(["node1"]);
    await cluster.deploy(2);
    await cluster.until(() => cluster.readyPods().length === 2);
    const [victim] = cluster.readyPods();
    await cluster.client.remove(resources.pods, victim?.metadata.name ?? "", "default");
    await cluster.until(
      () =>
        cluster.readyPods().length === 2 &&
        !cluster.readyPods().some(({ metadata }) => metadata.uid === victim?.metadata.uid),
    );
  });

  test("pods of a deleted Node are replaced on other nodes", async () => {
    cluster = await TestCluster.start(["node1", "node2"]);
    await cluster.deploy(4);
    await cluster.until(() => cluster.readyPods().length === 4);
    await cluster.client.remove(resources.nodes, "node2");
    await cluster.until(() => cluster.readyPods().filter((pod) => nodeOf(pod) === "node1").length === 4);
    expect(cluster.all(resources.pods)).toHaveLength(4);
  });

  test("a pod that fits no node has the reason, and gets a node once one fits", async () => {
    cluster = await TestCluster.start(["node1"]);
    const spec = { containers: [{ name: "c", image: "c" }], nodeSelector: { disk: "ssd" } };
    await cluster.client.create(resources.pods, { metadata: { name: "picky", namespace: "default" }, spec });
    const message = () => {
      const { conditions = [] } = (cluster.all(resources.pods)[0]?.status ?? {}) as {
        conditions?: { type: string; message?: string }[];
      };
      return conditions.find(({ type }) => type === "PodScheduled")?.message;
    };
    await cluster.until(() => message() !== undefined);
    expect(message()).toBe("0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.");
    await cluster.client.patch(resources.nodes, { name: "node1" }, "merge", {
      metadata: { labels: { disk: "ssd" } },
    });
    await cluster.until(() => cluster.readyPods().length === 1);
  });

  test("EndpointSlices follow pods and Service, and are deleted with the Service", async () => {
    cluster = await TestCluster.start(["node1", "node2"]);
    const service = {
      metadata: { name: "web", namespace: "default" },
      spec: { selector: { app: "web" }, ports: [{ name: "http", port: 80, targetPort: "http" }] },
    };
    await cluster.client.create(resources.services, service);
    const slices = () => cluster.all(resources.endpointSlices);
    await cluster.until(() => slices().length === 1);
    await cluster.deploy(2);
    await cluster.until(() => endpoints(slices()[0]).filter(({ ready }) => ready).length === 2);
    expect(slices()).toHaveLength(1);
    expect(slices()[0]).toMatchObject({
      addressType: "IPv4",
      ports: [{ name: "http", port: 80, protocol: "TCP" }],
      metadata: {
        labels: { "kubernetes.io/service-name": "web" },
        ownerReferences: [{ kind: "Service", name: "web" }],
      },
    });
    await cluster.edit({ replicas: 1 });
    await cluster.until(() => endpoints(slices()[0]).length === 1);
    const target = { name: "web", namespace: "default" };
    await cluster.client.patch(resources.services, target, "merge", { spec: { selector: { app: "other" } } });
    await cluster.until(() => endpoints(slices()[0]).length === 0);
    await cluster.client.remove(resources.services, "web", "default");
    await cluster.until(() => slices().length === 0);
  });

  test("a node whose Lease expires becomes Unknown, and its pods leave the slices", async () => {
    cluster = await TestCluster.start(["node1", "node2"]);
    const renewTime = () => new Date(cluster.nowMs).toISOString().replace("Z", "000Z");
    for (const name of ["node1", "node2"]) {
      const metadata = { name, namespace: nodeLeaseNamespace };
      await cluster.client.create(leases, {
        metadata,
        spec: { holderIdentity: name, renewTime: renewTime() },
      });
    }
    await cluster.client.create(resources.services, {
      metadata: { name: "web", namespace: "default" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    });
    await cluster.deploy(2);
    const ready = () => endpoints(cluster.all(resources.endpointSlices)[0]).filter(({ ready }) => ready);
    await cluster.until(() => ready().length === 2);
    cluster.hasKubelets = false;
    cluster.nowMs += 51_000;
    const target = { name: "node1", namespace: nodeLeaseNamespace };
    await cluster.client.patch(leases, target, "merge", { spec: { renewTime: renewTime() } });
    await cluster.client.patch(resources.nodes, { name: "node2" }, "merge", {
      metadata: { labels: { look: "again" } },
    });
    await cluster.until(() => ready().length === 1);
    expect(ready()[0]?.nodeName).toBe("node1");
    const node2 = cluster.all(resources.nodes).find(({ metadata }) => metadata.name === "node2");
    expect(node2?.status).toMatchObject({ conditions: [{ type: "Ready", status: "Unknown" }] });
    expect(cluster.all(resources.nodes).filter(isReady)).toHaveLength(1);
  });

  test("nothing is written while nothing changes", async () => {
    cluster = await TestCluster.start(["node1", "node2"]);
    await cluster.client.create(resources.services, {
      metadata: { name: "web", namespace: "default" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    });
    await cluster.deploy(3);
    await cluster.until(() => endpoints(cluster.all(resources.endpointSlices)[0]).length === 3);
    const revision = async () => (await cluster.client.list(resources.nodes)).resourceVersion;
    let before = "";
    // Waits for the last events about the start; from then on the revision of the whole store stays the same.
    for (let same = 0; same < 3; ) {
      const now = await revision();
      same = now === before ? same + 1 : 0;
      before = now;
      for (let turn = 0; turn < 50; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
    }
    await cluster.client.patch(resources.nodes, { name: "node1" }, "merge", {
      metadata: { labels: { look: "again" } },
    });
    for (let turn = 0; turn < 200; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
    expect(Number(await revision()) - Number(before)).toBe(1);
  });
});
