/** The sandbox's API as a station of the LAN. Counts its requests, and answers each {@link ApiQuestion} with a JSON line. */

import { speakerAudience } from "#core/cluster/mod.ts";
import { type KubeObject, resources } from "#k8s/mod.ts";
import { createApiServer, createCertificates, serveApiServer } from "#sandbox/api_server/mod.ts";
import { applyBase, baseObjects } from "#sandbox/cluster/mod.ts";
import { readManifest, resourceOf } from "../../simulation/objects.ts";
import { exampleService, ownNamespace } from "../cluster.ts";

interface Begin {
  readonly listen: string;
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly secretKey: string;
}

export type ApiQuestion =
  | ({ do: "begin" } & Begin)
  /** Services with two endpoints each. */
  | { do: "services"; count: number; perSecond: number }
  | { do: "delete" }
  | { do: "put"; object: KubeObject }
  /** So far, by kind, such as `PATCH services/status`. */
  | { do: "requests" };

const api = createApiServer({ now: Date.now });
const { client } = api;
const requests: Record<string, number> = {};
/** Each Service has a new name. */
const services = { created: 0, names: [] as string[] };
let nodeNames: string[] = [];

for await (const line of console) {
  const question = JSON.parse(line) as ApiQuestion;
  if (question.do === "services") await createServices(question.count, question.perSecond);
  if (question.do === "delete") await deleteServices();
  if (question.do === "put") await put(question.object);
  console.log(JSON.stringify(question.do === "begin" ? await begin(question) : requests));
}
process.exit(0);

async function begin({
  listen,
  nodes,
  secretKey,
}: Begin): Promise<{ url: string; ca: string; speakerToken: string }> {
  nodeNames = nodes.map(({ name }) => name);
  await applyBase(client, baseObjects(nodes, secretKey, Date.now(), "10.244.0.0/16"));
  for (const object of readManifest("manifests/marked-pods/rights.yaml"))
    await client.create(resourceOf(object), object);
  for (const part of ["controller", "speaker"]) {
    const username = `system:serviceaccount:${ownNamespace}:${part}`;
    api.addToken(part, { username, groups: ["system:serviceaccounts", "system:authenticated"] });
  }
  for (const { name, address } of nodes) await createSpeakerPod(name, address);
  const metadata = { name: "bench", namespace: ownNamespace };
  await client.create(resources.ipAddressPools, { metadata, spec: { addresses: ["10.99.128.0/18"] } });
  await client.create(resources.l2Advertisements, { metadata, spec: {} });
  const certificate = await createCertificates({ names: [], addresses: [listen], now: new Date() });
  const fetch = (request: Request): Promise<Response> | Response => {
    const kind = kindOf(request);
    requests[kind] = (requests[kind] ?? 0) + 1;
    return api.fetch(request);
  };
  const { url } = serveApiServer({ ...api, fetch }, { hostname: listen, port: 6443, certificate });
  const speakerToken = api.accountToken(
    { namespace: ownNamespace, name: "controller" },
    speakerAudience,
    86_400,
  );
  return { url, ca: certificate.caPem, speakerToken };
}

function kindOf({ method, url }: Request): string {
  if (url.includes("watch=true")) return "WATCH";
  const path = new URL(url).pathname.replace(
    /^\/(api\/v1\/|apis\/[^/]+\/[^/]+\/)?(namespaces\/[^/]+\/)?/,
    "",
  );
  return `${method} ${path.replace(/\/[^/]+/, "")}`;
}

async function createSpeakerPod(nodeName: string, podIP: string): Promise<void> {
  const pod = { name: `speaker-${nodeName}`, namespace: ownNamespace };
  await client.create(resources.pods, {
    metadata: { ...pod, labels: { app: "metallb", component: "speaker" } },
    spec: { nodeName, containers: [{ name: "speaker", image: "metallb-ts" }] },
  });
  const status = { podIP, conditions: [{ type: "Ready", status: "True" }] };
  await client.patch(resources.pods, { ...pod, subresource: "status" }, "merge", { status });
}

async function put(object: KubeObject): Promise<void> {
  const { name, namespace } = object.metadata;
  const resource = resourceOf(object);
  const exists = await client.get(resource, name, namespace).catch(() => undefined);
  await (exists
    ? client.patch(resource, { name, namespace }, "merge", object)
    : client.create(resource, object));
}

async function deleteServices(): Promise<void> {
  for (const name of services.names.splice(0)) {
    await client.remove(resources.services, name, "default");
    await client.remove(resources.endpointSlices, `${name}-abcde`, "default");
  }
}

async function createServices(count: number, perSecond: number): Promise<void> {
  const startedAt = performance.now();
  for (let index = 0; index < count; index++) {
    const earlyMs = startedAt + (index * 1e3) / perSecond - performance.now();
    if (earlyMs > 0 || index % 8 === 0) await Bun.sleep(Math.max(0, earlyMs));
    const { name } = (await client.create(resources.services, exampleService(services.created++))).metadata;
    services.names.push(name);
    await client.create(resources.endpointSlices, {
      metadata: {
        name: `${name}-abcde`,
        namespace: "default",
        labels: { "kubernetes.io/service-name": name },
      },
      addressType: "IPv4",
      endpoints: [2 * index, 2 * index + 1].map((pod) => ({
        addresses: [`10.244.${pod >> 8}.${pod & 255}`],
        nodeName: nodeNames[pod % nodeNames.length],
        conditions: { ready: true, serving: true, terminating: false },
        targetRef: { kind: "Pod", namespace: "default", name: `${name}-${pod}`, uid: crypto.randomUUID() },
      })),
      ports: [{ name: "http", port: 8080, protocol: "TCP" }],
    });
  }
}
