import { isEqual } from "#core/cluster/mod.ts";
import type { ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { formatAddress, parseAddress, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { deadPodTables, type PodPort, type SteeredPort } from "#core/traffic/mod.ts";
import type { Announcements } from "../announcements.ts";
import type { SpeakerAction } from "../events.ts";
import type { TcpTarget } from "../members/dead_nodes.ts";
import type { Part, View } from "../part.ts";

/** kubernetes.io "Well-Known Labels": kube-proxy leaves such a Service alone. */
const otherProxyLabel = "service.kubernetes.io/service-proxy-name";
/** kube-proxy may choose a Pod for this long after Kubernetes has given it up. */
const proxyLagMs = 5_000;
const protocols = new Map([
  ["TCP", "tcp"],
  ["UDP", "udp"],
  ["SCTP", "sctp"],
] as const);

/** While a node is dead and Kubernetes still lists its Pods as ready, sends the requests to our addresses to the other Pods. */
export class DeadPods implements Part {
  decideAt: SteadyMs = Infinity;
  readonly #pods = new Map<string, readonly ReadyPods[]>();
  /** Pods of dead nodes that were listed until a moment ago, the oldest first. */
  #former: { service: string; slice: ReadyPods; untilMs: SteadyMs }[] = [];
  #deadNodes: ReadonlySet<string> = new Set();
  #rules: Parameters<typeof deadPodTables> | undefined;
  #wanted: KernelState | undefined;
  /** The UDP flows that were made to choose again, as `address pod`. */
  #forgotten = new Set<string>();

  /** `isOn`: the flag is, and no proxy takes the packets before nftables. Undefined without NET_ADMIN. */
  constructor(
    private readonly isOn: () => boolean | undefined,
    private readonly announcements: Pick<Announcements, "addressesOf">,
    private readonly actions: SpeakerAction[],
  ) {}

  setPods(service: string, pods: readonly ReadyPods[], now: SteadyMs): void {
    for (const slice of this.#deadNodes.size > 0 ? (this.#pods.get(service) ?? []) : []) {
      const dead = slice.pods.split(",").filter((pod) => this.#deadNodes.has(pod.split(" ")[1] ?? ""));
      if (dead.length > 0)
        this.#former.push({ service, slice: { ...slice, pods: dead.join() }, untilMs: now + proxyLagMs });
    }
    if (pods.length > 0) this.#pods.set(service, pods);
    else this.#pods.delete(service);
  }

  /** A port of a Pod on that node, behind one of our addresses. A Pod without TCP answers by a refusal. */
  podOn(node: string): TcpTarget | undefined {
    const former = this.#former.map(({ service, slice }) => [service, [slice]] as const);
    for (const [service, slices] of [...this.#pods, ...former])
      for (const slice of this.announcements.addressesOf(service).length > 0 ? slices : []) {
        const port = (slice.ports.find(({ protocol }) => protocol === "TCP") ?? slice.ports[0])?.port;
        const address = port && podsIn(slice).find((pod) => pod.node === node)?.address;
        if (port && address) return { address, port, isPod: true };
      }
    return undefined;
  }

  kernel(): KernelState | undefined {
    return this.#wanted;
  }

  leftBehind(): KernelState | undefined {
    return this.#wanted;
  }

  decide({ deadNodes, areDeadNodesKnown, isSettled, services, isPending, error }: View, now: SteadyMs): void {
    this.#deadNodes = deadNodes;
    const isKept = ({ slice, untilMs }: { slice: ReadyPods; untilMs: SteadyMs }) =>
      untilMs > now && podsIn(slice).every(({ node }) => deadNodes.has(node));
    this.#former = this.#former.filter(isKept);
    this.decideAt = this.#former[0]?.untilMs ?? Infinity;
    const former = Map.groupBy(this.#former, ({ service }) => service);
    // The previous speaker's rules stay until this one knows as much.
    if (this.isOn() === undefined || (!this.#wanted && !areDeadNodesKnown)) return;
    const all = this.isOn() && deadNodes.size > 0 ? [...this.#pods] : [];
    const ports = all.flatMap(([service, listed]) => {
      const slices = [...listed, ...(former.get(service) ?? []).map(({ slice }) => slice)];
      const view = services.get(service);
      return view ? steeredPorts(view, this.announcements.addressesOf(service), slices, deadNodes) : [];
    });
    const mayReturn = ports.length > 0 && !isSettled;
    if (!isEqual([ports, mayReturn], this.#rules)) {
      this.#rules = [ports, mayReturn];
      this.#wanted = deadPodTables(ports, mayReturn);
    } else if (!mayReturn && !isPending && error === undefined) this.#forgetFlows(ports);
  }

  /** UDP has no reset. A flow would stay with its dead Pod for as long as it sends. */
  #forgetFlows(ports: readonly SteeredPort[]): void {
    const all = new Map(
      ports
        .filter(({ protocol }) => protocol === "udp")
        .flatMap(({ address, dead }) =>
          dead.map((pod) => [`${address} ${pod.address}`, { address, pod: pod.address }] as const),
        ),
    );
    const flows = [...all].flatMap(([key, flow]) => (this.#forgotten.has(key) ? [] : flow));
    this.#forgotten = new Set(all.keys());
    if (flows.length > 0) this.actions.push({ do: "forget-udp-flows", flows });
  }
}

/** Under the policy Local a node sends nothing to another node's Pods. */
function steeredPorts(
  view: ServiceView,
  addresses: readonly string[],
  slices: readonly ReadyPods[],
  deadNodes: ReadonlySet<string>,
): SteeredPort[] {
  if (addresses.length === 0 || view.externalTrafficPolicy === "Local" || otherProxyLabel in view.labels)
    return [];
  const pods = slices.flatMap((slice) => podsIn(slice).map((pod) => ({ ...pod, ports: slice.ports })));
  if (!pods.some(({ node }) => deadNodes.has(node))) return [];
  const sources = view.sourceRanges?.flatMap((text) => parsePrefix(text.trim()) ?? []).map(prefixToRange);
  return addresses.flatMap((address) =>
    view.ports.flatMap(({ name, protocol: written, port }) => {
      // A named target port may have another number in each slice.
      const on = (isDead: boolean): PodPort[] => {
        const found = pods
          .filter(
            (pod) =>
              deadNodes.has(pod.node) === isDead && pod.address.includes(":") === address.includes(":"),
          )
          .flatMap(({ address, ports }) =>
            ports
              .filter((each) => each.name === name && each.protocol === written)
              .map(({ port }) => ({ address, port })),
          );
        return [...new Map(found.map((pod) => [pod.address, pod])).values()];
      };
      const [protocol, living, dead] = [protocols.get(written as "TCP"), on(false), on(true)];
      if (!protocol || living.length === 0 || dead.length === 0) return [];
      return { address, protocol, port, living, dead, isSticky: view.hasSessionAffinity === true, sources };
    }),
  );
}

/** Whoever may write an EndpointSlice chooses these texts, and they go into a script. */
function podsIn({ pods }: ReadyPods): { address: string; node: string }[] {
  return pods.split(",").flatMap((pod) => {
    const [text = "", node = ""] = pod.split(" ");
    const address = parseAddress(text);
    return address ? { address: formatAddress(address), node } : [];
  });
}
