/*
 * The nftables tables that keep requests away from a dead node's Pods until Kubernetes stops listing them as ready. The
 * rules choose a working Pod before kube-proxy can choose one, because the first NAT chain that translates a connection
 * wins. Packets that they do not match are left to kube-proxy.
 */
import {
  isLeaseOver,
  type KernelState,
  leaseSet,
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  nftSet,
  nftTable,
  noTable,
  ruleMark,
} from "#core/kernel/mod.ts";
import { type AddressRange, type Family, mergeRanges } from "#core/net/mod.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import { acceptKnownConnections, familyOf, familyTables, nftSyntax } from "./forwarding.ts";
import { dummyAddresses } from "./path_probe.ts";
import { interval } from "./return_rules.ts";

/**
 * A Service port for which the speaker chooses the Pod, because it has Pods on both living and dead nodes. Addresses
 * are in their canonical form.
 */
export interface SteeredPort {
  readonly address: string;
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly port: number;
  readonly living: readonly PodPort[];
  readonly dead: readonly PodPort[];
  /** The Service has `sessionAffinity: ClientIP`. */
  readonly isSticky: boolean;
  /** The Service's `loadBalancerSourceRanges`. Undefined admits every client. */
  readonly sources: readonly AddressRange[] | undefined;
}

export interface PodPort {
  readonly address: string;
  readonly port: number;
}

/** The priorities are explained in docs/kernel.md. */
const priorities = { prerouting: -104, forward: -1, forwarded: 99, postrouting: 101 } as const;
/**
 * The packet mark with which kube-proxy requests masquerading by default. In iptables mode, only packets with it pass a
 * FORWARD policy of DROP. If the firewall drops one of our packets, the retransmission is left to kube-proxy, and later
 * packets get the packet mark with which that one passed.
 */
const masqueradeMark = "0x4000";
const hasPorts = "meta l4proto { tcp, udp, sctp }";

/** Builds the tables. If the dead nodes `mayReturn`, existing connections to their Pods are not reset. */
export function deadPodTables(ports: readonly SteeredPort[], mayReturn = false): KernelState {
  return familyTables("metallb_dead_pods", (family) => {
    const ours = ports.filter(({ address }) => familyOf(address) === family);
    return ours.length > 0 ? tableOf(family, ours, mayReturn) : noTable;
  });
}

/** Returns dummy ports that need every kind of rule and match no packet, to test whether the kernel accepts the rules. */
export function selfTestPorts(family: Family): SteeredPort[] {
  const address = dummyAddresses[family];
  const pods = [{ address, port: 1 }];
  return [false, true].map((isSticky, at) => {
    return { address, protocol: "tcp", port: at + 1, living: pods, dead: pods, isSticky, sources: undefined };
  });
}

function tableOf(family: Family, ports: readonly SteeredPort[], mayReturn: boolean): NftTable {
  const { type } = nftSyntax[family];
  const front = `${type} . inet_proto . inet_service`;
  const chains = commonChains(family, mayReturn);
  const named = new Map<string, string>();
  const choices = ports.flatMap((port): [string, NftElement][] => {
    const rule = choiceRule(family, port);
    if (rule === undefined) return [];
    const name = named.get(rule) ?? `choose_${ruleMark(rule)}`;
    named.set(rule, name);
    chains[name] = { rules: [rule] };
    chains[drawChainName(port)] ??= drawChain(family, port);
    return [[keyOf(port), { value: `goto ${name}` }]];
  });
  const sets = {
    choices: nftSet(`type ${front} : verdict;`, choices),
    steered: nftSet(`type ${front};`, ports.map(keyOf)),
    ...livingMaps(family, ports),
    dead: nftSet(
      `type ${front} . ${type};`,
      ports.flatMap((port) => port.dead.map((pod) => `${keyOf(port)} . ${pod.address}`)),
    ),
    // The clients for which kube-proxy has chosen a dead Pod. The timeout is Kubernetes' default for session affinity.
    stuck: nftSet(`type ${front} . ${type}; flags dynamic, timeout; timeout 3h; size 65535;`),
    // The connections whose first packet these rules have sent to a Pod, until that packet has passed the firewall.
    chosen: nftSet(
      `type ${front} . ${type} . inet_service; flags dynamic, timeout; timeout 10s; size 65535;`,
    ),
    proxy_mark: nftSet("type mark : mark; flags dynamic, timeout; timeout 1h; size 1;"),
    ...clientSets,
    lease: leaseSet,
  };
  return nftTable(sets, chains);
}

function keyOf({ address, protocol, port }: SteeredPort): string {
  return `${address} . ${protocol} . ${port}`;
}

/**
 * The map `living_0` has the first living Pod of each port, `living_1` the second, and so on. One map with the drawn number in its
 * key would be simpler. But the node's own nft also reads our maps, and version 0.9.8 crashes on an integer in a concatenation,
 * and on a verdict map whose keys are integers.
 */
function livingMaps(family: Family, ports: readonly SteeredPort[]): Record<string, NftSet> {
  const { type } = nftSyntax[family];
  const declaration = `type ${type} . inet_proto . inet_service : ${type} . inet_service;`;
  const byIndex: [string, NftElement][][] = [];
  for (const port of ports)
    for (const [index, pod] of port.living.entries()) {
      byIndex[index] ??= [];
      byIndex[index].push([keyOf(port), { value: `${pod.address} . ${pod.port}` }]);
    }
  return Object.fromEntries(
    byIndex.map((elements, index) => [`living_${index}`, nftSet(declaration, elements)]),
  );
}

/** Ports with the same number of living Pods share the chain that draws one of them. */
function drawChainName({ living, isSticky }: SteeredPort): string {
  return `${isSticky ? "hash" : "random"}_of_${living.length}`;
}

/** Of three Pods, the first gets a third of the connections, the second half of the rest, and the last all that remain. */
function drawChain(family: Family, { living, isSticky }: SteeredPort): NftChain {
  const { ip } = nftSyntax[family];
  const rules = living.map((_, index) => {
    const isDrawn = isSticky
      ? `jhash ${ip} saddr mod ${living.length} seed 0x1 == ${index}`
      : `numgen random mod ${living.length - index} == 0`;
    return `${isDrawn} dnat ${ip} to ${ip} daddr . meta l4proto . th dport map @living_${index}`;
  });
  return { rules };
}

function commonChains(family: Family, mayReturn: boolean): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const front = `${ip} daddr . meta l4proto . th dport`;
  const original = `ct original ${ip} daddr . meta l4proto . ct original proto-dst`;
  const connection = `${original} . ${ip} saddr . th sport`;
  const isChosen = `ct status & confirmed == 0 ${hasPorts} ${connection} @chosen`;
  const toDeadPod = `ct direction original ${hasPorts} ${original} . ${ip} daddr @dead goto to_dead_pod`;
  return {
    prerouting: {
      hook: { type: "nat", name: "prerouting", priority: priorities.prerouting },
      rules: [
        `${isLeaseOver} accept`,
        `${front} . ${ip} saddr . th sport @chosen accept`,
        // A request from a Pod is left to kube-proxy until kube-proxy has chosen a dead Pod for it.
        `${front} . ${ip} saddr @stuck ${front} vmap @choices`,
        ...unlessFromClient("accept"),
        `${front} vmap @choices`,
      ],
    },
    forward: {
      hook: { type: "filter", name: "forward", priority: priorities.forward },
      rules: [
        toDeadPod,
        `${isChosen} meta mark & ${masqueradeMark} != 0 meta mark set meta mark & 0 map @proxy_mark`,
      ],
    },
    // IPVS sends its packets to the Pods through this hook.
    output: { hook: { type: "filter", name: "output", priority: priorities.forward }, rules: [toDeadPod] },
    to_dead_pod: {
      rules: [
        `${isLeaseOver} accept`,
        // kube-proxy has chosen a dead Pod. Conntrack forgets a dropped first packet, so the retransmission gets a new
        // choice.
        `ct status & confirmed == 0 ${hasPorts} update @stuck { ${original} . ${ip} saddr } drop`,
        ...(mayReturn ? acceptKnownConnections : []),
        "goto refuse",
      ],
    },
    refuse: { feature: "reset", rules: ["meta l4proto tcp reject with tcp reset"] },
    forwarded: {
      hook: { type: "filter", name: "postrouting", priority: priorities.forwarded },
      rules: [
        `${isChosen} delete @chosen { ${connection} } meta mark & ${masqueradeMark} == 0 add @proxy_mark { meta mark & 0 : meta mark }`,
      ],
    },
    // This chain masquerades the connections if kube-proxy is configured with another packet mark.
    postrouting: {
      hook: { type: "nat", name: "postrouting", priority: priorities.postrouting },
      rules: [`${isLeaseOver} accept`, `ct status dnat ${hasPorts} ${original} @steered masquerade`],
    },
  };
}

/**
 * Returns the rule that chooses a Pod for a port, or undefined if the source ranges admit no client of this family. The
 * rule checks the source ranges itself, because kube-proxy in iptables mode would check them too late.
 *
 * With session affinity, only kube-proxy knows a client's Pod. It therefore keeps choosing for such a client until it
 * has chosen a dead Pod.
 */
function choiceRule(family: Family, port: SteeredPort): string | undefined {
  const { isSticky, sources } = port;
  const { ip } = nftSyntax[family];
  const front = `${ip} daddr . meta l4proto . th dport`;
  const admitted = sources && mergeRanges(sources.filter(({ first }) => first.family === family));
  if (admitted?.length === 0) return undefined;
  return [
    hasPorts,
    ...(admitted ? [`${ip} saddr { ${admitted.map(interval).join(", ")} }`] : []),
    ...(isSticky ? [`${front} . ${ip} saddr @stuck`] : []),
    `update @chosen { ${front} . ${ip} saddr . th sport }`,
    `meta mark set meta mark | ${masqueradeMark} goto ${drawChainName(port)}`,
  ].join(" ");
}
