/** The console of a real controller with an API server in the same process; only the speakers' reports are made up. */

import { ApiWatch } from "#controller/api_watch.ts";
import { Configuration } from "#controller/configuration.ts";
import { consoleOptions } from "#controller/console/mod.ts";
import { sharedLogins } from "#controller/console/shared_logins.ts";
import { EventLoop } from "#controller/event_loop.ts";
import { Features, LastingData, replicaFeatures } from "#controller/features/mod.ts";
import { Leadership } from "#controller/leader/leadership.ts";
import { SpeakerPolls } from "#controller/speaker_polls.ts";
import { watchObjects } from "#controller/watch_objects.ts";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { type KubeObject, resources, systemClock, watchForController } from "#k8s/mod.ts";
import { keptLog } from "#k8s/testing/mod.ts";
import { type ApiServer, createApiServer } from "#sandbox/api_server/mod.ts";
import { createConsole } from "#server/mod.ts";
import manifest from "../../package.json" with { type: "json" };
import { installDefinitions, ownNamespace } from "../integration/controller_support.ts";

export const realToken = "token-of-an-admin";
const clock = systemClock;

export interface ClusterSize {
  services: number;
  nodes: number;
  /** Adds a router with which every node has a session, and an advertisement for it. */
  hasBgp?: boolean;
  /** Each speaker reports a proof for each address that it announces. */
  hasProofs?: boolean;
}

const addressOf = (index: number) => `10.0.${(index + 1) >> 8}.${(index + 1) & 255}`;

/** An API server with this many Services that have an address, and a speaker's Pod on each node. */
export async function fillCluster({ services, nodes, hasBgp }: ClusterSize): Promise<ApiServer> {
  const api = createApiServer({ now: Date.now });
  api.addToken(realToken, { username: "admin", groups: ["system:masters"] });
  await installDefinitions(api.client);
  for (const name of [ownNamespace, "default"]) {
    await api.client.create(resources.namespaces, { metadata: { name } }).catch(() => {});
  }
  const { client } = api;
  await client.create(
    resources.ipAddressPools,
    configured("IPAddressPool", "first", { addresses: ["10.0.0.1-10.0.255.254"] }),
  );
  await client.create(resources.l2Advertisements, configured("L2Advertisement", "all", {}));
  if (hasBgp) {
    const spec = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.254" };
    await client.create(resources.bgpPeers, {
      ...configured("BGPPeer", "router", spec),
      apiVersion: "metallb.io/v1beta2",
    });
    await client.create(
      resources.bgpAdvertisements,
      configured("BGPAdvertisement", "everywhere", { communities: ["64512:7"] }),
    );
  }
  for (let index = 0; index < nodes; index++) await addNode(api, index);
  for (let index = 0; index < services; index++) await addService(api, index);
  return api;
}

function configured(kind: string, name: string, spec: object): KubeObject {
  return { apiVersion: "metallb.io/v1beta1", kind, metadata: { name, namespace: ownNamespace }, spec };
}

async function addNode({ client }: ApiServer, index: number): Promise<void> {
  const pod = { name: `speaker-${index}`, namespace: ownNamespace };
  await client.create(resources.nodes, { metadata: { name: `node${index}` } });
  await client.create(resources.pods, {
    metadata: { ...pod, labels: { app: "metallb", component: "speaker" } },
    spec: { nodeName: `node${index}`, containers: [{ name: "speaker", image: "none" }] },
  });
  const conditions = [{ type: "Ready", status: "True" }];
  const status = { phase: "Running", podIP: `192.0.2.${index + 1}`, conditions };
  await client.patch(resources.pods, { ...pod, subresource: "status" }, "merge", { status });
}

async function addService({ client }: ApiServer, index: number): Promise<void> {
  const name = `s${index}`;
  await client.create(resources.services, {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      ...{ name, namespace: "default", labels: { app: name } },
      annotations: { "metallb.io/ip-allocated-from-pool": "first" },
    },
    spec: {
      type: "LoadBalancer",
      // Node ports would run out at 2,768.
      allocateLoadBalancerNodePorts: false,
      selector: { app: name },
      ports: [{ name: "http", port: 80, protocol: "TCP", targetPort: 8080 }],
    },
  });
  const status = { loadBalancer: { ingress: [{ ip: addressOf(index) }] } };
  await client.patch(resources.services, { name, namespace: "default", subresource: "status" }, "merge", {
    status,
  });
  await client.create(resources.endpointSlices, {
    metadata: { name, namespace: "default", labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.244.0.9"], nodeName: "node0", conditions: { ready: true } }],
    ports: [{ name: "http", port: 8080, protocol: "TCP" }],
  });
}

/** The controller's console over this API server; its speakers announce the first `announced` Services. `reported` replaces fields of their states. */
export async function openRealConsole(
  api: ApiServer,
  size: ClusterSize,
  announced: number,
  reported: object = {},
) {
  const { nodes } = size;
  const ended = new AbortController();
  const { signal } = ended;
  const log = keptLog();
  const common = { client: api.client, namespace: ownNamespace, log, clock, signal };
  const caches = watchForController(common);
  const loop = new EventLoop(common, { loadBalancerClass: "" });
  const context = { ...common, caches, loop };
  watchObjects(context);
  const apiWatch = new ApiWatch(common, loop);
  apiWatch.start(caches, async () => {});
  const fetch = async (url, init) => {
    const request = new URL(url);
    // Nothing ever changes, so a long poll waits for its full time.
    if (Number(request.searchParams.get("after") ?? 0) > 0) {
      const { promise, reject } = Promise.withResolvers();
      init.signal.addEventListener("abort", reject, { once: true });
      await Promise.race([Bun.sleep(Number(request.searchParams.get("wait")) * 1_000), promise]);
      return new Response(null, { status: 304 });
    }
    return Response.json({
      ...stateOf(Number(request.hostname.split(".").at(-1)) - 1, size, announced),
      ...reported,
    });
  };
  const connection = {
    ...{ client: api.client, namespace: ownNamespace },
    as: () => api.client,
    ask: async () => {},
    podLog: async () => "",
  };
  const options = {
    hostname: "127.0.0.1",
    port: 0,
    loadBalancerClass: "",
    logLevel: "none",
    version: "test",
  } as const;
  const leadership = new Leadership(common, { podName: "controller", election: undefined });
  const features = new Features(common, (stoppedFeatures) =>
    loop.send({ type: "ownFailures", pod: "controller", stoppedFeatures }),
  );
  const lasting = new LastingData(common, undefined);
  const controller = { ...context, connection, options, leadership, apiWatch, features, lasting };
  // The API server is in memory, so there is no route to it.
  const { metrics: _, "dead-api-servers": __, ...others } = replicaFeatures;
  const polls = {
    ...replicaFeatures["speaker-polls"],
    // Without nodes the test sends the speakers' events itself.
    isEnabled: () => nodes > 0,
    start: (own) => new SpeakerPolls(own, fetch, async () => undefined),
  };
  await Promise.all(Object.values(caches).map((copy) => copy.whenAnswered()));
  new Configuration(context).start("leader");
  features.start({ ...others, "speaker-polls": polls }, controller);
  loop.send({ type: "role", role: "leader" });
  while (loop.state.speakers.announcers.states().length < nodes) await Bun.sleep(20);
  const app = createConsole({
    ...consoleOptions(controller),
    ...sharedLogins(context, "metallb-webhook-cert"),
    version: manifest.version,
  });
  return { app, loop, features, stop: () => ended.abort() };
}

function stateOf(index: number, { nodes, hasBgp, hasProofs }: ClusterSize, announced: number): SpeakerState {
  const own = Array.from({ length: announced }, (_, each) => each).filter((each) => each % nodes === index);
  return {
    ...{
      version: 1,
      node: `node${index}`,
      pod: `speaker-${index}`,
      build: "test",
      startedAt: 1,
      recordOnly: false,
    },
    announcements: own.map((each) => ({
      address: addressOf(each),
      services: [`default/s${each}`],
      protocol: "layer2",
      interfaces: [{ name: "eth0", mac: "02:00:00:00:00:01" }],
      ...{ since: 1, requests: 1, responses: 1, gratuitous: 1 },
    })),
    routes: Array.from({ length: hasBgp ? announced : 0 }, (_, each) => ({
      prefix: `${addressOf(each)}/32`,
      ...{ services: [`default/s${each}`], peers: ["router"], since: 1 },
    })),
    proofs: hasProofs
      ? (hasBgp ? [...Array(announced).keys()] : own).map((each) => ({
          ...{ service: `default/s${each}`, address: addressOf(each), result: "answers", port: 80 },
          ...{ by: "node0", isOnLink: true, since: 1, at: 1 },
        }))
      : undefined,
    sessions: hasBgp ? [sessionOf(announced)] : [],
    ...{ members: [], moves: [], issues: [] },
  };
}

function sessionOf(prefixesSent: number): SpeakerState["sessions"][number] {
  return {
    ...{
      peer: "router",
      address: "192.0.2.254",
      port: 179,
      myASN: 64512,
      peerASN: 64513,
      state: "Established",
    },
    ...{ since: 1, prefixesSent, prefixesReceived: 0, flaps: 0, capabilities: [] },
  };
}
