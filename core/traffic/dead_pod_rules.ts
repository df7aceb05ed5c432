/*
 * The nftables tables that keep requests away from a dead node's Pods until Kubernetes stops listing them as ready. The
 * rules choose a working Pod before kube-proxy can choose one, because the first NAT chain that translates a connection
 * wins. Packets that they do not match are left to kube-proxy.
 *
 * Small Services share their chains, and have one map element for each pair of a port and a Pod, because `nft` loads
 * elements much faster than chains and maps. For 1,000 ports and 24 Pods, that would be 24,000 elements. A large Service
 * therefore gets its own chain, which looks up the Pod in one map and the target port in another.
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
import type { AddressRange, Family } from "#core/net/mod.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import { acceptKnownConnections, familyOf, familyTables, nftSyntax } from "./forwarding.ts";
import { dummyAddresses } from "./path_probe.ts";
import { interval } from "./return_rules.ts";

/**
 * The ports of a Service for which the speaker chooses among the same Pods, because some of those are on dead nodes.
 * Addresses are in their canonical form.
 */
export interface SteeredPorts {
  readonly address: string;
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly ports: readonly number[];
  readonly living: readonly Backends[];
  /** The addresses of the Pods on dead nodes. */
  readonly dead: readonly string[];
  /** The Service has `sessionAffinity: ClientIP`. */
  readonly isSticky: boolean;
  /** The Service's `loadBalancerSourceRanges` of the address's family, without overlaps. Undefined admits every client. */
  readonly sources: readonly AddressRange[] | undefined;
}

/** Pods that listen on the same ports. A named target port may have another number in other Pods of the Service. */
export interface Backends {
  readonly pods: readonly string[];
  /** The target port for each of the Service's ports, in their order. */
  readonly targetPorts: readonly number[];
}

/** The sets and chains that choose the Pods, while they are collected. */
interface Choices {
  readonly sets: Record<string, NftSet>;
  readonly chains: Record<string, NftChain>;
  /** The name of the shared chain with each rule. */
  readonly names: Map<string, string>;
  /** The elements of the shared maps `living_0`, `living_1` and so on. */
  readonly living: [string, NftElement][][];
}

/** Ports get their own chain if they have more pairs of a port and a Pod than this, or more source ranges. */
const sharedMax = 32;
/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { prerouting: -104, forward: -1, forwarded: 99, postrouting: 101 } as const;
/**
 * The packet mark with which kube-proxy requests masquerading by default. In iptables mode, only packets with it pass a
 * FORWARD policy of DROP. If the firewall drops one of our packets, the retransmission is left to kube-proxy, and later
 * packets get the packet mark with which that one passed.
 */
const masqueradeMark = "0x4000";
const hasPorts = "meta l4proto { tcp, udp, sctp }";

/** Builds the tables. If the dead nodes `mayReturn`, existing connections to their Pods are not reset. */
export function deadPodTables(ports: readonly SteeredPorts[], mayReturn = false): KernelState {
  return familyTables("metallb_dead_pods", (family) => {
    const ours = ports.filter(({ address }) => familyOf(address) === family);
    return ours.length > 0 ? tableOf(family, ours, mayReturn) : noTable;
  });
}

/** Returns dummy ports that need every kind of rule and match no packet, to test whether the kernel accepts the rules. */
export function selfTestPorts(family: Family): SteeredPorts[] {
  const address = dummyAddresses[family];
  return [false, true].map((isSticky, at) => {
    const living = [{ pods: [address], targetPorts: [1] }];
    return {
      address,
      protocol: "tcp",
      ports: [at + 1],
      living,
      dead: [address],
      isSticky,
      sources: undefined,
    };
  });
}

function tableOf(family: Family, all: readonly SteeredPorts[], mayReturn: boolean): NftTable {
  const { type } = nftSyntax[family];
  const front = `${type} . inet_proto . inet_service`;
  const choices: Choices = { sets: {}, chains: {}, names: new Map(), living: [] };
  const verdicts = all.flatMap((ports) => {
    // The source ranges admit no client of this family.
    if (ports.sources?.length === 0) return [];
    const addChain = isLarge(ports) ? addOwnChain : addToSharedChain;
    const verdict = { value: `goto ${addChain(family, ports, choices)}` };
    return keysOf(ports).map((key) => [key, verdict] as const);
  });
  for (const [index, elements] of choices.living.entries())
    choices.sets[`living_${index}`] = nftSet(`type ${front} : ${type} . inet_service;`, elements);
  const sets = {
    choices: nftSet(`type ${front} : verdict;`, verdicts),
    steered: nftSet(`type ${front};`, all.flatMap(keysOf)),
    ...choices.sets,
    dead_pods: nftSet(
      `type ${type} . ${type};`,
      all.flatMap(({ address, dead }) => dead.map((pod) => `${address} . ${pod}`)),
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
  return nftTable(sets, { ...commonChains(family, mayReturn), ...choices.chains });
}

function keysOf({ address, protocol, ports }: SteeredPorts): string[] {
  return ports.map((port) => `${address} . ${protocol} . ${port}`);
}

function livingCount({ living }: SteeredPorts): number {
  return living.reduce((count, { pods }) => count + pods.length, 0);
}

function isLarge(steered: SteeredPorts): boolean {
  return Math.max(steered.ports.length * livingCount(steered), steered.sources?.length ?? 0) > sharedMax;
}

/**
 * Adds the ports' Pods to the shared maps, and returns the name of the chain that chooses among them.
 *
 * The map `living_0` has the first living Pod of each port, `living_1` the second, and so on. One map with the drawn number in its
 * key would be simpler. But the node's own nft also reads our maps, and version 0.9.8 crashes on an integer in a concatenation,
 * and on a verdict map whose keys are integers.
 */
function addToSharedChain(family: Family, steered: SteeredPorts, { chains, names, living }: Choices): string {
  const { isSticky, sources } = steered;
  for (const [at, key] of keysOf(steered).entries()) {
    const targets = steered.living.flatMap(({ pods, targetPorts }) =>
      pods.map((pod) => `${pod} . ${targetPorts[at]}`),
    );
    for (const [index, value] of targets.entries()) {
      living[index] ??= [];
      living[index].push([key, { value }]);
    }
  }
  const count = livingCount(steered);
  const draw = `${isSticky ? "hash" : "random"}_of_${count}`;
  const rule = choiceRule(family, isSticky, sources && `{ ${sources.map(interval).join(", ")} }`, draw);
  const name = names.getOrInsertComputed(rule, () => `choose_${ruleMark(rule)}`);
  chains[name] ??= { rules: [rule] };
  chains[draw] ??= sharedDrawChain(family, count, isSticky);
  return name;
}

/**
 * Builds the chain that picks one of `count` Pods with equal chances. With three Pods, the first gets a third of the
 * connections, the second half of the rest, and the last all that remain.
 */
function sharedDrawChain(family: Family, count: number, isSticky: boolean): NftChain {
  const { ip } = nftSyntax[family];
  const rules = Array.from({ length: count }, (_, index) => {
    const isDrawn = isSticky
      ? `jhash ${ip} saddr mod ${count} seed 0x1 == ${index}`
      : `numgen random mod ${count - index} == 0`;
    return `${isDrawn} dnat ${ip} to ${ip} daddr . meta l4proto . th dport map @living_${index}`;
  });
  return { rules };
}

/**
 * Adds chains and maps for these ports alone, and returns the name of the first chain. The Pods are numbered, and each
 * group of backends has one rule. The rule with the highest numbers comes first. If it draws a lower number, its lookup
 * fails, and the next rule draws among the remaining Pods.
 */
function addOwnChain(family: Family, steered: SteeredPorts, { sets, chains }: Choices): string {
  const { address, protocol, ports, living, isSticky, sources } = steered;
  const { ip, type } = nftSyntax[family];
  const id = ruleMark(`${address} ${protocol} ${ports[0]}`);
  const hash = `jhash ${ip} saddr mod ${livingCount(steered)} seed 0x1`;
  const rules: string[] = [];
  let count = 0;
  for (const [index, { pods, targetPorts }] of living.entries()) {
    const [podMap, portMap] = [`pods_${id}_${index}`, `ports_${id}_${index}`];
    // Any integer of 32 bits will do as the key. With `typeof jhash`, nft 1.0.6 crashes when it lists the map.
    sets[podMap] = nftSet(
      `typeof meta length : ${ip} daddr;`,
      pods.map((value, at) => [`${count + at}`, { value }]),
    );
    sets[portMap] = nftSet(
      "type inet_service : inet_service;",
      ports.map((port, at) => [`${port}`, { value: `${targetPorts[at]}` }]),
    );
    count += pods.length;
    const draw = isSticky ? hash : `numgen random mod ${count}`;
    rules.unshift(
      `meta l4proto ${protocol} dnat to ${draw} map @${podMap} : ${protocol} dport map @${portMap}`,
    );
  }
  if (sources) sets[`sources_${id}`] = nftSet(`type ${type}; flags interval;`, sources.map(interval));
  chains[`choose_${id}`] = {
    rules: [choiceRule(family, isSticky, sources && `@sources_${id}`, `draw_${id}`)],
  };
  chains[`draw_${id}`] = { rules };
  return `choose_${id}`;
}

function commonChains(family: Family, mayReturn: boolean): Record<string, NftChain> {
  const { ip } = nftSyntax[family];
  const front = `${ip} daddr . meta l4proto . th dport`;
  const original = `ct original ${ip} daddr . meta l4proto . ct original proto-dst`;
  const connection = `${original} . ${ip} saddr . th sport`;
  const isChosen = `ct status & confirmed == 0 ${hasPorts} ${connection} @chosen`;
  const toDeadPod = `ct direction original ${hasPorts} ct original ${ip} daddr . ${ip} daddr @dead_pods ${original} @steered goto to_dead_pod`;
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
 * Returns the rule that sends a new connection to the chain `draw`. The rule checks the set of `admitted` source ranges
 * itself, because kube-proxy in iptables mode would check them too late.
 *
 * With session affinity, only kube-proxy knows a client's Pod. It therefore keeps choosing for such a client until it
 * has chosen a dead Pod.
 */
function choiceRule(family: Family, isSticky: boolean, admitted: string | undefined, draw: string): string {
  const { ip } = nftSyntax[family];
  const front = `${ip} daddr . meta l4proto . th dport`;
  return [
    hasPorts,
    ...(admitted ? [`${ip} saddr ${admitted}`] : []),
    ...(isSticky ? [`${front} . ${ip} saddr @stuck`] : []),
    `update @chosen { ${front} . ${ip} saddr . th sport }`,
    `meta mark set meta mark | ${masqueradeMark} goto ${draw}`,
  ].join(" ");
}
