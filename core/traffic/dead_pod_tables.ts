/*
 * Keeps the nftables tables `metallb_dead_pods` current. dead_pod_rules.ts has their chains, and rulesets/dead_pods.nft explains how
 * a packet passes through the maps.
 *
 * Every key begins with the address that clients call, so a change recomputes the elements of one address. A Pod keeps its slot while others
 * come and go, so the kernel gets only the few elements that differ.
 */
import { isEqual } from "#core/equal/mod.ts";
import {
  type Elements,
  formatClassId,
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
  shardedSet,
  withElements,
} from "#core/kernel/mod.ts";
import type { AddressRange, Family } from "#core/net/mod.ts";
import { clientSets } from "./clients.ts";
import { deadNodeSets, nodeNumber, nodeNumberCount } from "./dead_node_set.ts";
import { affinityChain, commonChains, sourceRangesChain } from "./dead_pod_rules.ts";
import { families, familyOf, familyTables, nftSyntax } from "./forwarding.ts";

/** One Service on one of its addresses. Addresses are in their canonical form. */
export interface SteeredService {
  /**
   * What the address is, unless the speakers announce it. A "backend" is a Pod that an ingress may call. Each of its groups begins
   * with that Pod, and goes on with those that may replace it.
   */
  readonly inside?: "cluster-ip" | "backend";
  readonly hasAffinity?: boolean;
  /** All of the Service's ports, also those without Pods. */
  readonly ports: readonly { readonly protocol: Protocol; readonly port: number }[];
  /** The Service's `loadBalancerSourceRanges` of the address's family, without overlaps. Undefined admits every client. */
  readonly sources: readonly AddressRange[] | undefined;
  readonly groups: readonly SteeredPorts[];
}

/** The ports of a Service that have the same Pods. */
export interface SteeredPorts {
  readonly protocol: Protocol;
  readonly ports: readonly number[];
  /** The target port for each of the ports, in their order. */
  readonly targetPorts: readonly number[];
  readonly pods: readonly SteeredPod[];
  /** The addresses of the Pods whose node has answered no TCP probe. Their connections are dropped or reset. */
  readonly dead: readonly string[];
}

export interface SteeredPod {
  readonly address: string;
  readonly node: string;
  /** The Pod's own target ports. They are set only if a named target port has another number here than in the group. */
  readonly targetPorts?: readonly number[];
  /** The Pod is no longer ready. The rules never choose it, but kube-proxy still may. */
  readonly isRemoved?: boolean;
}

type Protocol = "tcp" | "udp" | "sctp";

const shardedNames = [
  "choices",
  "groups",
  "slots",
  "pods",
  "target_ports",
  "other_ports",
  "dead_pods",
  "cluster_ips",
  "backends",
] as const;
type ShardedName = (typeof shardedNames)[number];
type AddressElements = Record<ShardedName, Map<string, NftElement>>;

/** What must be remembered of an address until its next change. */
interface KnownAddress {
  /** The addresses of each group's Pods, in the order of their slots. */
  readonly slots: Map<string, readonly string[]>;
  /** The chains that its elements in `choices` lead to. */
  readonly chains: Record<string, NftChain>;
}

/** A Pod's number has the bits that its node's number leaves. The number 0 stands for a removed Pod, and has no address. */
const podsPerNodeMax = 2 ** 32 / nodeNumberCount - 1;

export class DeadPodTables {
  readonly #families = { ipv4: new FamilyTable("ipv4"), ipv6: new FamilyTable("ipv6") };
  #state: KernelState | undefined;

  /** Replaces the Services of these addresses. Their ports must not overlap. */
  update(byAddress: ReadonlyMap<string, readonly SteeredService[]>): void {
    for (const [family, changed] of Map.groupBy(byAddress, ([address]) => familyOf(address)))
      this.#families[family].update(changed);
  }

  /** Replaces the addresses of the ingress Pods on this node. */
  setIngresses(addresses: readonly string[]): void {
    for (const family of families)
      this.#families[family].setIngresses(addresses.filter((address) => familyOf(address) === family));
  }

  /** Returns the same object while nothing has changed. Unless the rules `mayReset`, connections to dead Pods are kept. */
  state(mayReset: boolean): KernelState {
    const tables = new Map(families.map((family) => [family, this.#families[family].table(mayReset)]));
    const before = [...(this.#state?.tables?.values() ?? [])];
    if (!this.#state || tables.values().some((table, at) => table !== before[at]))
      this.#state = familyTables("metallb_dead_pods", (family) => tables.get(family) ?? noTable);
    return this.#state;
  }
}

class FamilyTable {
  readonly #addresses = new Map<string, KnownAddress>();
  readonly #withChains = new Set<KnownAddress>();
  readonly #sharded: Record<ShardedName, NftSet>;
  readonly #commonChains: Record<string, NftChain>;
  #table: NftTable | undefined;
  #isResetting = false;
  #ingresses: readonly string[] = [];

  constructor(private readonly family: Family) {
    this.#sharded = shardedSets(family);
    this.#commonChains = commonChains(family);
  }

  update(changed: readonly (readonly [string, readonly SteeredService[]])[]): void {
    const elements = changed.map(
      ([address, services]) => [address, this.#updateAddress(address, services)] as const,
    );
    for (const name of shardedNames) {
      const byAddress = new Map<string, Elements>(elements.map(([address, all]) => [address, all[name]]));
      const set = withElements(this.#sharded[name], byAddress);
      if (set !== this.#sharded[name]) this.#table = undefined;
      this.#sharded[name] = set;
    }
  }

  setIngresses(addresses: readonly string[]): void {
    if (!isEqual(addresses, this.#ingresses)) this.#table = undefined;
    this.#ingresses = addresses;
  }

  table(mayReset: boolean): NftTable {
    if (this.#addresses.size === 0) return noTable;
    const hasDeadPods = this.#sharded.dead_pods.shards?.some(({ size }) => size > 0) ?? false;
    const isResetting = hasDeadPods && mayReset;
    if (this.#table && isResetting === this.#isResetting) return this.#table;
    this.#isResetting = isResetting;
    const chains = { ...this.#commonChains };
    for (const known of this.#withChains) Object.assign(chains, known.chains);
    const ingresses = nftSet(`type ${nftSyntax[this.family].type};`, this.#ingresses);
    this.#table = nftTable(
      { ...this.#sharded, ingresses, ...smallSets(this.family, hasDeadPods, isResetting) },
      chains,
    );
    return this.#table;
  }

  #updateAddress(address: string, services: readonly SteeredService[]): AddressElements {
    const before = this.#addresses.get(address);
    const builder = new AddressBuilder(address, before);
    for (const service of services) builder.add(service);
    const { known, elements } = builder;
    if (before) this.#withChains.delete(before);
    if (elements.choices.size > 0) this.#withChains.add(known);
    if (services.length > 0) this.#addresses.set(address, known);
    else this.#addresses.delete(address);
    return elements;
  }
}

/** Computes the elements of one address. */
class AddressBuilder {
  readonly elements = Object.fromEntries(shardedNames.map((name) => [name, new Map()])) as AddressElements;
  readonly known: KnownAddress = { slots: new Map(), chains: {} };
  /** How many Pods have got a number on each node. */
  readonly #podCounts = new Map<number, number>();

  constructor(
    private readonly address: string,
    private readonly before: KnownAddress | undefined,
  ) {}

  add({ inside, hasAffinity, ports, sources, groups }: SteeredService): void {
    const family = familyOf(this.address);
    if (inside) this.elements[inside === "backend" ? "backends" : "cluster_ips"].set(this.address, {});
    if (sources) this.#chooseWith(sourceRangesChain(family, sources), ports);
    for (const group of groups) {
      const numbers = this.#addGroup(group);
      if (!hasAffinity) continue;
      const ownPorts = group.ports.map((port) => ({ protocol: group.protocol, port }));
      this.#chooseWith(affinityChain(family, numbersOfLivingPods(group, numbers)), ownPorts);
    }
  }

  #chooseWith(chain: NftChain, ports: SteeredService["ports"]): void {
    const name = `choose_${ruleMark(chain.rules.join())}`;
    this.known.chains[name] = chain;
    for (const { protocol, port } of ports)
      this.elements.choices.set(`${this.address} . ${protocol} . ${port}`, { value: `goto ${name}` });
  }

  /** Returns the numbers of the Pods by their addresses. */
  #addGroup({ protocol, ports, targetPorts, pods, dead }: SteeredPorts): Map<string, string> {
    const { address, elements } = this;
    const prefix = `${address} . ${protocol}`;
    const group = (ports[0] ?? 0) * 2 ** 16;
    const name = `${protocol} ${group}`;
    const byAddress = new Map(pods.map((pod) => [pod.address, pod]));
    const slots = inStableOrder(this.before?.slots.get(name) ?? [], new Set(byAddress.keys()));
    this.known.slots.set(name, slots);
    const highestSlot = 2 ** Math.ceil(Math.log2(slots.length)) - 1;
    const groupElement = { value: formatClassId(group + highestSlot) };
    for (const [at, port] of ports.entries()) {
      elements.groups.set(`${prefix} . ${port}`, groupElement);
      elements.target_ports.set(`${prefix} . ${port}`, { value: `${targetPorts[at]}` });
    }
    const numbers = new Map<string, string>();
    for (const [slot, podAddress] of slots.entries()) {
      const pod = byAddress.get(podAddress) as SteeredPod;
      const number = this.#addPod(pod);
      numbers.set(podAddress, number);
      elements.slots.set(`${prefix} . ${formatClassId(group + slot)}`, { value: number });
      for (const [at, targetPort] of pod.targetPorts?.entries() ?? [])
        if (targetPort !== targetPorts[at])
          elements.other_ports.set(`${prefix} . ${ports[at]} . ${number}`, { value: `${targetPort}` });
    }
    for (const pod of dead) elements.dead_pods.set(`${address} . ${pod}`, {});
    return numbers;
  }

  /** Returns the Pod's number, whose low bits are the number of its node. */
  #addPod({ address, node: name, isRemoved }: SteeredPod): string {
    const node = nodeNumber(name);
    const count = (this.#podCounts.get(node) ?? 0) + 1;
    if (isRemoved || count > podsPerNodeMax) return formatClassId(node);
    this.#podCounts.set(node, count);
    const number = formatClassId(count * nodeNumberCount + node);
    this.elements.pods.set(`${this.address} . ${number}`, { value: address });
    return number;
  }
}

/** The order of the slots differs between nodes, so the Pods are sorted by their addresses. */
function numbersOfLivingPods({ pods, dead }: SteeredPorts, numbers: ReadonlyMap<string, string>): string[] {
  const living = pods.filter(({ address, isRemoved }) => !isRemoved && !dead.includes(address));
  return living
    .map(({ address }) => address)
    .sort()
    .flatMap((address) => numbers.get(address) ?? []);
}

/** Lists the items so that most keep the position that they had `before`. New items fill the gaps, and then the last ones do. */
function inStableOrder(before: readonly string[], items: ReadonlySet<string>): string[] {
  const kept = before.slice(0, items.size).map((item) => (items.has(item) ? item : undefined));
  const others = [...items.difference(new Set(kept))];
  return Array.from({ length: items.size }, (_, at) => kept[at] ?? (others.shift() as string));
}

function shardedSets(family: Family): Record<ShardedName, NftSet> {
  const { type } = nftSyntax[family];
  const front = `${type} . inet_proto . inet_service`;
  return {
    choices: shardedSet(`type ${front} : verdict;`),
    groups: shardedSet(`type ${front} : classid;`),
    slots: shardedSet(`type ${type} . inet_proto . classid : classid;`),
    pods: shardedSet(`type ${type} . classid : ${type};`),
    target_ports: shardedSet(`type ${front} : inet_service;`),
    other_ports: shardedSet(`type ${front} . classid : inet_service;`),
    dead_pods: shardedSet(`type ${type} . ${type};`),
    cluster_ips: shardedSet(`type ${type};`),
    backends: shardedSet(`type ${type};`),
  };
}

function smallSets(family: Family, hasDeadPods: boolean, isResetting: boolean): Record<string, NftSet> {
  const { type } = nftSyntax[family];
  const client = `${type} . inet_proto . inet_service . ${type}`;
  return {
    ...deadNodeSets,
    resetting: nftSet("type mark;", isResetting ? ["0"] : []),
    // The clients for which kube-proxy has chosen a dead Pod. The set is emptied after a fault, so that kube-proxy chooses for them
    // again in the next one.
    stuck: nftSet(
      `type ${client}; flags dynamic, timeout; timeout 3h; size 65535;`,
      hasDeadPods ? undefined : [],
    ),
    // The connections whose first packet these rules have sent to a Pod, until that packet has passed the firewall.
    chosen: nftSet(`type ${client} . inet_service; flags dynamic, timeout; timeout 10s; size 65535;`),
    proxy_mark: nftSet("type mark : mark; flags dynamic, timeout; timeout 1h; size 1;"),
    own_pairs: nftSet(`type ${type} . ${type}; flags dynamic, timeout; timeout 1s; size 65535;`),
    interfaces: clientSets.interfaces,
    lease: leaseSet,
  };
}
