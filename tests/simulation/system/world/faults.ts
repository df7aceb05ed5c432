import { safeModeName } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import { ownNamespace } from "../../objects.ts";
import { type Exceptions, throwInFeatures } from "../bugs/fault.ts";
import { checkProblems } from "../invariants/problems.ts";
import { type Cut, gatewayAddress, type Host, type Noise } from "../os/lan.ts";
import type { ApiFault } from "./api.ts";
import { isOfPool, namespaceOf, objectOf, otherBalancerAddress } from "./changes.ts";
import type { Aspect } from "./disturbances.ts";
import type { Pod } from "./pod.ts";
import type { World } from "./world.ts";

interface OfNode {
  node: string;
}

interface OfPod extends OfNode {
  component: Pod["component"];
  /** Meanwhile the switch inspects ARP and NDP. */
  isInspected?: boolean;
}

interface Parameters {
  api: ApiFault;
  noise: Noise;
  /** The nodes reach only each other, and with `keepsUplinks` the routers and the API server. */
  partition: { nodes: string[]; keepsUplinks: boolean };
  "one-way": { from: string[]; to: string[] };
  /** Host firewalls close the ring's port, and leave memberlist's open. */
  firewall: { nodes: string[]; direction: "in" | "out" | "both" };
  /** What these nodes pass to those is dropped. */
  "source-guard": { from: string[]; to: string[] };
  /** A VPN takes the route to the LAN. ARP and NDP still work. */
  "vpn-route": OfNode;
  unplug: OfNode;
  freeze: OfNode;
  /** Only the speaker's worker thread stops. */
  hang: OfNode & { component: "speaker" };
  reboot: OfNode;
  /** The node has no power for so long that Kubernetes sets its Ready condition to Unknown. */
  "power-off": OfNode;
  /** The default gateway is a virtual machine on the node's host. */
  "reboot-with-gateway": OfNode;
  /** The node and its speaker run, but it drops the packets of Services. */
  "no-delivery": OfNode;
  /** A policy or a firewall admits only these nodes to the Service's endpoints. */
  "answers-through": { service: string; nodes: string[]; refused?: number };
  /** It hears no ARP or NDP requests. */
  deaf: OfNode;
  /** The routers' import policy refuses the Service's routes. */
  "router-drops": { service: string };
  /** The node gets another IPv6 address, which is the next hop of its IPv6 routes. */
  renumber: OfNode;
  /** The wall clock is wrong until NTP corrects it. */
  clock: OfNode & { byMs: number };
  /** The same, for the node's controller alone. */
  "controller-clock": OfNode & { byMs: number };
  /** SIGKILL; the container starts again in the same Pod. */
  crash: OfPod;
  /** SIGTERM; a new Pod follows, as in a rolling update. */
  replace: OfPod;
  /** Only the main thread stops. */
  stall: OfPod;
  /** The speaker's main thread stops, even if its node has another fault. */
  "late-thread": OfNode;
  /** Each run of `nft` takes this much longer. */
  "slow-nft": OfNode & { byMs: number };
  /** Optional features throw. */
  exceptions: Exceptions;
  /** This is no fault. An admin runs `metallb status`, whose output goes to the trace. */
  status: object;
  /** This is no fault. An admin turns safe mode on, and off again. */
  "safe-mode": object;
  "router-restart": { router: string };
  /** An invalid edit of a pool, which the operator takes back. */
  typo: { pool: string };
  /** Another load balancer writes the nodes' addresses and one of its own into the status of a Service, as K3s does. */
  "other-balancer": { service: string; isAppended: boolean };
}

type Name = keyof Parameters;
export type Fault<Of extends Name = Name> = { [N in Of]: { fault: N; forMs: number } & Parameters[N] }[Of];

/** Says what the fault disturbs, and resolves when its time is over. */
type Last = (...disturbed: Aspect[]) => Promise<void>;

const everything: readonly Aspect[] = ["members", "sessions", "copies"];

/** Then Kubernetes counts a silent node's Pods as not ready. */
const nodeGraceMs = 40_000;
const ringPort = 7947;
/** The ring finds its members dead, and then has 3 s to hear those that refute it in memberlist. */
const ringGivesUpMs = 2_000;

const faults: { readonly [N in Name]: (world: World, fault: Fault<N>, last: Last) => Promise<void> } = {
  async api({ api }, fault, last) {
    const end = api.inject(fault);
    await last("copies", fault.pods.startsWith("speaker") ? "copies" : "leader");
    end();
  },
  async noise({ lan }, noise, last) {
    lan.noises.add(noise);
    await last(...everything, "links");
    lan.noises.delete(noise);
  },
  partition(world, { nodes, keepsUplinks }, last) {
    const isCut: Cut = (from, to) =>
      nodes.includes(from.name) !== nodes.includes(to.name) &&
      (!keepsUplinks || (isNode(from) && isNode(to)));
    return cut(world, isCut, keepsUplinks ? last("members", "incidents") : last(...everything, "leader"));
  },
  "one-way": (world, { from, to }, last) =>
    cut(world, (a, b) => from.includes(a.name) && to.includes(b.name), last("members", "links")),
  async firewall({ lan, disturbances }, { nodes, direction, forMs }) {
    const isCut: Cut = (from, to) =>
      (direction !== "in" && nodes.includes(from.name)) || (direction !== "out" && nodes.includes(to.name));
    const firewall = { udpPort: ringPort, isCut };
    lan.firewalls.add(firewall);
    // Only the start and the end excuse anything. An address that an election extension has placed then moves without a handover.
    disturbances.add(["members", "links", "incidents"], ringGivesUpMs);
    await Bun.sleep(forMs);
    lan.firewalls.delete(firewall);
    disturbances.add(["members", "incidents"]);
  },
  async "source-guard"({ lan }, { from, to }, last) {
    const drops: Cut = (a, b) => from.includes(a.name) && to.includes(b.name);
    lan.guards.add(drops);
    await last("links", "takeover");
    lan.guards.delete(drops);
  },
  unplug: onPods(async (pods, last) => {
    pods[0]?.host.eth0.change({ hasCarrier: false });
    await last("copies");
    pods[0]?.host.eth0.change({ hasCarrier: true });
  }),
  freeze: onPods((pods, last, forMs) => {
    for (const thread of pods.flatMap(({ process }) => process?.threads ?? [])) thread.pause(forMs);
    return last();
  }),
  hang: onPods(([pod], last, forMs) => {
    pod?.process?.threads[1]?.pause(forMs);
    return last();
  }),
  async "reboot-with-gateway"(world, { node, forMs }, last) {
    const isCut: Cut = (from, to) => from.address === gatewayAddress || to.address === gatewayAddress;
    await Promise.all([inject(world, { fault: "reboot", node, forMs }), cut(world, isCut, last("sessions"))]);
  },
  async "power-off"(world, { node, forMs }) {
    const setReady = (status: string) =>
      world.api.server.client.patch(resources.nodes, { name: node, subresource: "status" }, "merge", {
        status: { conditions: [{ type: "Ready", status }] },
      });
    const unknown = setTimeout(() => setReady("Unknown"), nodeGraceMs);
    await inject(world, { fault: "reboot", node, forMs });
    clearTimeout(unknown);
    await setReady("True");
  },
  reboot: onPods(async (pods, last) => {
    for (const { host } of pods) host.hasPower = false;
    for (const { process } of pods) process?.kill();
    for (const { host } of pods) host.tables.clear();
    await last();
    for (const { host } of pods) host.hasPower = true;
    for (const pod of pods) await pod.start();
  }),
  async "no-delivery"({ nodes }, { node }, last) {
    const host = nodes.find(({ name }) => name === node);
    if (!host) return;
    host.isDelivering = false;
    await last("members", "delivery");
    host.isDelivering = true;
  },
  async "vpn-route"({ nodes, pods }, { node }, last) {
    const host = nodes.find(({ name }) => name === node);
    if (!host) return;
    host.isMisrouted = true;
    const speaker = pods.find((pod) => pod.host === host && pod.component === "speaker");
    const notReady = setTimeout(() => speaker?.setReady(false), nodeGraceMs);
    await last(...everything, "leader", "links", "delivery");
    host.isMisrouted = false;
    clearTimeout(notReady);
    await speaker?.setReady(true);
  },
  async deaf({ nodes }, { node }, last) {
    const host = nodes.find(({ name }) => name === node);
    if (!host) return;
    host.isDeaf = true;
    await last("members", "links", "delivery");
    host.isDeaf = false;
  },
  async "answers-through"({ api, lan, operator }, { service, nodes, refused }, last) {
    if (!operator.wanted.service.has(service)) return;
    const { spec, status } = await api.server.client.get(resources.services, service, namespaceOf(service));
    const filter = {
      isAbout: (address, port) =>
        port === spec.ports[0].port && status.loadBalancer.ingress?.some(({ ip }) => ip === address),
      nodes,
      refused,
    };
    lan.filters.add(filter);
    await last("members", "delivery");
    lan.filters.delete(filter);
  },
  async "router-drops"({ api, routers }, { service }, last) {
    const { status } = await api.server.client.get(resources.services, service, namespaceOf(service));
    for (const { refused } of routers)
      for (const { ip } of status.loadBalancer.ingress ?? []) refused.add(ip);
    await last("members", "delivery");
    for (const { refused } of routers) refused.clear();
  },
  async renumber({ nodes, disturbances }, { node }) {
    const host = nodes.find(({ name }) => name === node);
    host?.eth0.change({ ipv6: host.ipv6.replace(/::(1:)?/, (_, one) => (one ? "::" : "::1:")) });
    disturbances.add(["objects"]);
  },
  async clock({ nodes }, { node, byMs }, last) {
    const host = nodes.find(({ name }) => name === node);
    if (!host) return;
    host.clockErrorMs += byMs;
    await last("clocks");
    host.clockErrorMs -= byMs;
  },
  async "controller-clock"({ pods }, { node, byMs }, last) {
    const { process } = pods.find(({ host, component }) => host.name === node && component === "controller");
    process.clockErrorMs += byMs;
    await last("clocks");
    process.clockErrorMs -= byMs;
  },
  crash: onPods(async ([pod], last) => {
    pod?.process?.kill();
    await Promise.all([pod?.setReady(false), last()]);
    await pod?.start();
  }),
  replace: onPods(async ([pod], last) => {
    await Promise.all([pod?.remove(), last()]);
    await pod?.start();
  }),
  stall: onPods(([pod], last, forMs) => {
    pod?.process?.main.pause(forMs);
    return last("copies", "links", "rules");
  }),
  "late-thread"({ pods }, { node, forMs }, last) {
    const pod = pods.find(({ host, component }) => host.name === node && component === "speaker");
    pod?.process?.main.pause(forMs);
    return last(...everything, "links", "rules");
  },
  async "slow-nft"({ nodes, disturbances }, { node, byMs, forMs }, last) {
    const host = nodes.find(({ name }) => name === node);
    if (!host) return;
    host.nftDelayMs += byMs;
    disturbances.add(["rules", "members"], forMs + byMs);
    await last();
    host.nftDelayMs -= byMs;
  },
  exceptions: throwInFeatures,
  status: checkProblems,
  async "safe-mode"({ api }, _, last) {
    const { client } = api.server;
    await client.create(resources.configMaps, { metadata: { name: safeModeName, namespace: ownNamespace } });
    await last("members", "takeover", "features", "delivery");
    await client.remove(resources.configMaps, safeModeName, ownNamespace);
  },
  async "router-restart"({ routers }, fault, last) {
    const router = routers.find(({ host }) => host.name === fault.router);
    router?.stop();
    await last("sessions");
    router?.stop();
    router?.start();
  },
  async typo({ api, operator }, { pool: name }, last) {
    const write = async (mistake?: object) => {
      const range = operator.wanted.pool.get(name);
      if (!range) return;
      const spec = mistake ?? objectOf.pool(name, range).spec;
      await api.server.client.patch(resources.ipAddressPools, { name, namespace: ownNamespace }, "merge", {
        spec,
      });
    };
    await Promise.all([write({ addresses: ["192.168.200.1-"] }), last("copies", "objects")]);
    await write();
  },
  async "other-balancer"({ api, nodes, operator }, { service: name, isAppended }, last) {
    const service = operator.wanted.service.get(name);
    if (!service || service.isClusterIP) return;
    const { client } = api.server;
    const ingress = [...nodes.map(({ address }) => address), otherBalancerAddress].map((ip) => ({ ip }));
    const { status } = await client.get(resources.services, name, "default");
    const { loadBalancer } = status as { loadBalancer: { ingress?: { ip: string }[] } };
    const own = isAppended ? (loadBalancer.ingress ?? []).filter(({ ip }) => isOfPool(ip)) : [];
    operator.overwritten.add(name);
    await client
      .patch(
        resources.services,
        { name, namespace: "default", subresource: "status" },
        "merge",
        { status: { loadBalancer: { ingress: [...own, ...ingress] } } },
        { fieldManager: "other-balancer" },
      )
      // The Service was deleted meanwhile, or got another type.
      .catch((error) => [404, 422].includes(error.code) || Promise.reject(error));
    await last("objects", "leader");
  },
};

/** Resolves when the fault is over. */
export function inject<N extends Name>(world: World, fault: Fault<N>): Promise<void> {
  return faults[fault.fault](world, fault, (...disturbed) => {
    world.disturbances.add(disturbed, fault.forMs);
    return Bun.sleep(fault.forMs);
  });
}

const struck = new WeakSet<Pod>();

/** A fault of one Pod, or of all Pods of a node. It is left out if one of them has another such fault. */
function onPods(strike: (pods: Pod[], last: Last, forMs: number) => Promise<void>) {
  return async (
    world: World,
    fault: OfNode & Partial<OfPod> & { forMs: number },
    last: Last,
  ): Promise<void> => {
    const pods = world.pods.filter(
      ({ host, component }) => host.name === fault.node && component === (fault.component ?? component),
    );
    if (pods.length === 0 || pods.some((pod) => struck.has(pod))) return;
    const disturbed = pods.flatMap(({ component }): Aspect[] =>
      component === "speaker" ? ["members", "sessions"] : ["leader"],
    );
    for (const pod of pods) struck.add(pod);
    if (fault.isInspected) world.lan.inspections++;
    await strike(pods, (...more) => last(...disturbed, ...more), fault.forMs);
    if (fault.isInspected) world.lan.inspections--;
    for (const pod of pods) struck.delete(pod);
    world.disturbances.add(disturbed);
  };
}

async function cut({ lan }: World, isCut: Cut, over: Promise<void>): Promise<void> {
  lan.cuts.add(isCut);
  await over;
  lan.cuts.delete(isCut);
}

function isNode({ name }: Host): boolean {
  return name.startsWith("node");
}
