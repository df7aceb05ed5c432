/**
 * The least that a part on Bun has to do: it answers probes, reads its watches, and writes what MetalLB's users expect
 * for a new Service. It has our HTTP client, but validates nothing, elects nobody, logs nothing and has no heartbeats.
 */
import { ConnectionPool } from "#k8s/http.ts";
import type { KubeObject } from "#k8s/mod.ts";

export interface BareOptions {
  readonly unix: string;
  readonly server: string;
  readonly ca: string;
  readonly namespace: string;
  readonly nodes: readonly string[];
  /** `controller`, or one of the nodes. Any other only watches, as a speaker does. */
  readonly station: string;
}

const { unix, server, ca, namespace, nodes, station }: BareOptions = JSON.parse(process.argv[2] ?? "");
const part = station === "controller" ? "controller" : "speaker";
const Authorization = `Bearer ${part}`;
const statuses = `apis/metallb.io/v1beta1/namespaces/${namespace}/servicel2statuses`;
/** As many writes at a time as ours have when they are busy. */
const writers = Array.from({ length: 8 }, () => Promise.resolve());
const pool = new ConnectionPool();
const common = { tls: { ca }, signal: new AbortController().signal };

const frames = nodes.includes(station) ? new Worker(new URL("./bare_worker.ts", import.meta.url)) : undefined;
frames?.addEventListener("error", ({ message }) => {
  throw new Error(message);
});

Bun.serve({ unix, fetch: () => new Response("ok") });
await Promise.all([
  watch("api/v1/services", serviceChanged),
  ...(part === "speaker" ? [watch("apis/discovery.k8s.io/v1/endpointslices"), watch(statuses)] : []),
]);

/** Keeps the name and the version of each object. */
async function watch(path: string, changed?: (object: KubeObject) => void): Promise<void> {
  const versions = new Map<string, number>();
  const init = { ...common, method: "GET", headers: { Authorization } };
  const { ok, status, body } = await pool.fetch(`${server}/${path}?watch=true`, init);
  if (!ok || !body) throw new Error(`Cannot watch ${path}: status ${status}`);
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines.filter(Boolean)) {
      const { object } = JSON.parse(line);
      versions.set(object.metadata.name, Number(object.metadata.resourceVersion));
      changed?.(object);
    }
  }
}

/** The benchmark's Services are named s0, s1 and so on. */
function serviceChanged({ metadata: { name, uid = "" }, status }: KubeObject): void {
  const index = Number(name.slice(1));
  if (Number.isNaN(index)) return;
  const hasAddress = (status as { loadBalancer?: { ingress?: unknown } }).loadBalancer?.ingress !== undefined;
  if (station !== (hasAddress ? nodes[index % nodes.length] : "controller")) return;
  frames?.postMessage(addressOf(index));
  const writer = writers.shift() ?? Promise.resolve();
  writers.push(writer.then(() => (hasAddress ? announce(name, uid) : allocate(name, uid, index))));
}

function addressOf(index: number): string {
  return `10.99.${128 + (index >> 8)}.${index & 255}`;
}

async function allocate(name: string, uid: string, index: number): Promise<void> {
  await write("PATCH", `api/v1/namespaces/default/services/${name}/status`, {
    metadata: { annotations: { "metallb.io/ip-allocated-from-pool": "bench" } },
    status: { loadBalancer: { ingress: [{ ip: addressOf(index) }] } },
  });
  await writeEvent(name, uid, "IPAllocated");
}

async function announce(name: string, uid: string): Promise<void> {
  await writeEvent(name, uid, "nodeAssigned");
  const labels = {
    "metallb.io/node": station,
    "metallb.io/service-name": name,
    "metallb.io/service-namespace": "default",
  };
  await write("POST", statuses, {
    apiVersion: "metallb.io/v1beta1",
    kind: "ServiceL2Status",
    metadata: { name, labels },
  });
  const status = { node: station, serviceName: name, serviceNamespace: "default" };
  await write("PATCH", `${statuses}/${name}/status`, { status });
}

function writeEvent(name: string, uid: string, reason: string): Promise<void> {
  const involvedObject = { apiVersion: "v1", kind: "Service", namespace: "default", name, uid };
  const event = { metadata: { name: `${name}.${part}` }, involvedObject, type: "Normal", reason };
  return write("POST", "api/v1/namespaces/default/events", event);
}

async function write(method: "POST" | "PATCH", path: string, object: object): Promise<void> {
  const headers = {
    Authorization,
    "Content-Type": method === "POST" ? "application/json" : "application/merge-patch+json",
  };
  const response = await pool.fetch(`${server}/${path}`, {
    ...common,
    method,
    headers,
    body: JSON.stringify(object),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`Cannot write ${path}: ${answer}`);
}
