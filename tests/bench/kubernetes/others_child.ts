/**
 * `create` makes the rest of a large cluster: Services of type ClusterIP with ten endpoints each, which kube-proxy leaves alone.
 * `change` changes their slices. `expose` creates Services of type LoadBalancer, one by one.
 */
import { connectKubernetes, resources } from "#k8s/mod.ts";

const [kubeconfig, verb, ...numbers] = process.argv.slice(2);
const [count, seconds] = numbers.map(Number);
const changesPerSecond = 20;
const writers = 8;
const { client } = await connectKubernetes({ kubeconfig, namespace: "default", userAgent: "bench" });
const labels = { "service.kubernetes.io/service-proxy-name": "none" };
const targetOf = (index: number) => ({ name: `other-${index}`, namespace: "default" });

function endpointsOf(index: number, unready?: number): object[] {
  return Array.from({ length: 10 }, (_, at) => ({
    addresses: [`10.${100 + at}.${index >> 8}.${index & 255}`],
    nodeName: `node${(at % 3) + 1}`,
    conditions: { ready: at !== unready, serving: at !== unready, terminating: false },
    targetRef: {
      kind: "Pod",
      namespace: "default",
      name: `other-${index}-5f4bbc999d-${at}`,
      uid: crypto.randomUUID(),
    },
  }));
}

async function create(index: number): Promise<void> {
  const target = targetOf(index);
  await client.create(resources.services, {
    metadata: { ...target, labels },
    spec: { ports: [{ port: 80 }] },
  });
  await client.create(resources.endpointSlices, {
    metadata: { ...target, labels: { ...labels, "kubernetes.io/service-name": target.name } },
    ...{ addressType: "IPv4", ports: [{ port: 80 }], endpoints: endpointsOf(index) },
  });
}

const startedAt = performance.now();

async function change(turn: number): Promise<void> {
  await Bun.sleep(startedAt + (1_000 * turn) / changesPerSecond - performance.now());
  await client.patch(resources.endpointSlices, targetOf(turn % count), "merge", {
    endpoints: endpointsOf(turn % count, turn % 10),
  });
}

async function expose(index: number): Promise<void> {
  await Bun.sleep(startedAt + (1_000 * seconds * index) / count - performance.now());
  const annotations = { "metallb.io/address-pool": "many" };
  await client.create(resources.services, {
    metadata: { name: `s${index}`, namespace: "default", labels: { exposed: "true" }, annotations },
    // Node ports would run out at 2,768.
    spec: {
      type: "LoadBalancer",
      allocateLoadBalancerNodePorts: false,
      selector: { app: "web" },
      ports: [{ port: 80 }],
    },
  });
}

const turns = Array(verb === "change" ? seconds * changesPerSecond : count).keys();
await Promise.all(
  Array.from({ length: writers }, async () => {
    for (const turn of turns) await { create, change, expose }[verb](turn);
  }),
);
process.exit();
