/*
 * The part "egress" of the speaker, which implements `metallb.io/egress`. It requests the nftables rules that give the
 * outgoing connections of this node's Pods their Service's address, and those that forward replies to the nodes of
 * other Pods.
 *
 * Pods on several nodes may share one address, and a reply arrives at whichever node announces it. Each node therefore
 * uses its own range of source ports, its slice, so that a reply's port shows to which node it must be forwarded.
 * core/traffic/egress_rules.ts has the rules.
 */
import type { AnnouncedService, EgressState, SpeakerState } from "#core/cluster/mod.ts";
import { asksForEgress, egressDestinations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { FlowSelection, KernelState } from "#core/kernel/mod.ts";
import {
  type AddressRange,
  hostPrefix,
  isInPrefixes,
  mergeRanges,
  parsePrefix,
  prefixToRange,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  type EgressRules,
  egressTables,
  familyOf,
  type PortRange,
  packetMarkStatementFor,
  portsOfSlices,
  type ReplyRule,
  type SourceRule,
  sourceAddresses,
  whyNoEgress,
  withoutPorts,
} from "#core/traffic/mod.ts";
import { clusterIpBlocksOf } from "../known_service.ts";
import {
  type Handlers,
  hasNetAdmin,
  type Inputs,
  kernelStatus,
  optionalPart,
  type ViewOf,
  type Yields,
} from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/** One source address, with all Services whose Pods use it for egress. */
interface Source {
  readonly address: string;
  readonly services: readonly (readonly [key: string, service: AnnouncedService])[];
  /** The nodes that have Pods of these Services, sorted. */
  readonly egressNodes: readonly string[];
  /** The source port range of each node. */
  readonly slices: ReadonlyMap<string, PortRange>;
  readonly servicePorts: readonly number[];
}

type PodRule = Pick<SourceRule, "address" | "destinations"> & { readonly isPaused?: true };
type Counts = ReadonlyMap<string, Pick<EgressState, "flows" | "answered">>;

const allPorts: PortRange = { first: 1, last: 65_535 };

const inputs = {
  needs: [
    "decision",
    "services",
    "localPods",
    "beyondPortLimit",
    "otherBlocks",
    "config",
    "nodes",
    "nodeFacts",
    "found",
    "applied",
    "netAdmin",
    "paths",
    "forwardingNodes",
    "deadNodes",
    "isHoldDownOver",
    "returnPacketMarks",
  ],
  consults: ["announcements"],
} as const satisfies Inputs;
type EgressView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "egress". core/speaker/part.ts explains parts and their inputs. */
export const egressPart = optionalPart({
  inputs,
  provides: { isEgressUsed: false },
  requests: ["kernel", "usedGateways"],
  from: "starting",
  pauseMs: 100,
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  // An outdated rule would give the Service's address to whichever Pod gets the same IP next.
  whenStopped: { kernel: egressTables({ sources: [], replies: [], inside: [] }) },
  staysInSafeMode: true,
  create: (view) => new Egress(view),
});

class Egress {
  usedGateways: ReadonlySet<string> | undefined;
  /** The Services that have the annotation. */
  readonly #asking = new Set<string>();
  /** Whether no Service had the annotation at the last decision. */
  isIdle = true;
  #rules: EgressRules | undefined;
  kernel: KernelState | undefined;
  #states: readonly EgressState[] = [];
  /** The parsed destinations for each Service's annotations, because the list may be long. */
  readonly #destinations = new WeakMap<object, SourceRule["destinations"]>();
  #counts: Counts = new Map();
  /** For each Pod, the rule to which its conntrack entries were last adjusted. */
  #inForce: ReadonlyMap<string, PodRule> = new Map();

  constructor({ services }: EgressView) {
    for (const [key, { view }] of services) if (asksForEgress(view ?? {})) this.#asking.add(key);
  }

  readonly handles: Handlers<EgressView> = {
    service: ({ service, view }) => {
      if (asksForEgress(view ?? {})) this.#asking.add(service);
      else this.#asking.delete(service);
    },
    "flows-counted": ({ counts }) => {
      this.#counts = counts;
    },
  };

  results(): Pick<ProvidedValues, "isEgressUsed"> {
    return { isEgressUsed: this.#asking.size > 0 };
  }

  /** Reports the state of the Services that have Pods on this node. */
  report(): Partial<SpeakerState> {
    const states = this.#states.map((each) => ({ ...each, ...this.#counts.get(each.address) }));
    return { egress: states.length > 0 ? states : undefined };
  }

  /** The source addresses that Pods on this node use. */
  get addresses(): ReadonlySet<string> {
    return new Set(this.#rules?.sources.map(({ address }) => address));
  }

  /** Returns the source address of a Pod on this node, once its rule is in the kernel. */
  sourceOf(pod: string): string | undefined {
    const rule = this.#inForce.get(pod);
    return rule?.isPaused ? undefined : rule?.address;
  }

  nextDeadline(): SteadyMs {
    return this.isIdle && this.#asking.size > 0 ? -Infinity : Infinity;
  }

  *decide(view: EgressView): Yields {
    this.isIdle = this.#asking.size === 0;
    if (!view.found.links) return;
    const { isPending, error } = kernelStatus(view, this.kernel);
    const plan = new Plan();
    const all = this.#asking.size > 0 ? this.#sources(view) : [];
    for (const source of all) {
      const services = source.services.map(([key]) => key);
      view.skipped.attempt(services, () => this.#planSource(source, view, plan));
    }
    this.usedGateways = plan.gateways;
    const rules: EgressRules = {
      sources: plan.sources,
      replies: all.map((source) => this.#replyRule(source, view)),
      inside: plan.sources.length > 0 ? insideOf(view, [...plan.pods.keys()]) : [],
    };
    this.#states = plan.states;
    if (!isEqual(rules, this.#rules)) {
      this.#rules = rules;
      this.kernel = egressTables(rules);
    } else if (!isPending && error === undefined) yield* this.#renewFlows(plan, rules.inside);
  }

  /** A Pod of several Services gets the address of the first by name. */
  #sources({ config, announcements, beyondPortLimit }: EgressView): Source[] {
    const holdersOf = (address: string): AnnouncedService[] =>
      [...announcements.holdersOf(address)].flatMap((key) => announcements.announced(key) ?? []);
    // The rules of an address list the ports of all its Services.
    const skipped = new Set<string>(
      beyondPortLimit.values().flatMap((key) => announcements.addressesOf(key)),
    );
    const allowed = [...this.#asking].sort().flatMap((key) => {
      const service = announcements.announced(key);
      if (!service || whyNoEgress(service, service.view.ingress.flatMap(holdersOf))) return [];
      return sourceAddresses(service)
        .filter((address) => !skipped.has(address))
        .map((address) => ({ address, key, service }));
    });
    return Array.from(
      Map.groupBy(allowed, ({ address }) => address),
      ([address, same]) => {
        const pool = config.pools.find(({ name }) => name === same[0]?.service.pool);
        const ports = holdersOf(address).flatMap(({ view }) => view.ports.map(({ port }) => port));
        return {
          address,
          services: same.map(({ key, service }) => [key, service] as const),
          egressNodes: [...new Set(same.flatMap(({ service }) => service.egressNodes ?? []))].sort(),
          slices: portsOfSlices(pool?.policy?.egressSlices ?? []),
          servicePorts: [...new Set(ports)].sort((a, b) => a - b),
        };
      },
    );
  }

  #planSource(source: Source, view: EgressView, plan: Plan): void {
    const { address, services, egressNodes, slices, servicePorts } = source;
    const node = view.settings.nodeName;
    const { error } = kernelStatus(view, this.kernel);
    if (!egressNodes.includes(node)) return;
    const receivers = new Set(services.flatMap(([key]) => view.announcements.receiversOf(key, address)));
    const others = [...receivers].filter((name) => name !== node);
    for (const gateway of others.flatMap((name) => view.paths.possibleGateway(name, address) ?? []))
      plan.gateways.add(gateway);
    const slice = slices.get(node);
    const ports = egressNodes.length > 1 && slice ? withoutPorts(slice, servicePorts) : undefined;
    const onLinks = view.found.links?.addresses.flatMap((each) => (each.name === "lo" ? [] : each.address));
    const own = new Set([...(onLinks ?? []), ...(view.nodes.get(node)?.internalIPs ?? [])]);
    // An existing rule stays during a hold-down. A connection can wait for its reply, but not take back a wrong source
    // address.
    const isKept = !view.isHoldDownOver && this.addresses.has(address);
    for (const [key, service] of services) {
      const destinations = this.#destinations.getOrInsertComputed(service.view.annotations, () =>
        egressDestinations(service.view),
      );
      if (destinations?.every(({ first }) => first.family !== familyOf(address))) continue;
      const params = { service: key, node };
      const listed = (view.localPods.get(key) ?? []).filter(
        (pod) => familyOf(pod.address) === familyOf(address),
      );
      const whyNot =
        (isKept ? undefined : this.#whyNoReplies(params, address, receivers.size, others, view)) ??
        (error === undefined ? undefined : reason("egress.rules-fail", { ...params, problem: error })) ??
        (egressNodes.length > 1 && !ports
          ? reason("egress.no-slice", { ...params, pool: service.pool })
          : undefined);
      const state: EgressState = { service: key, address, pods: 0, ports, why: whyNot };
      const pods: string[] = [];
      for (const { address: pod, isTerminating } of listed) {
        const first = plan.pods.get(pod);
        if (own.has(pod)) state.why ??= reason("egress.host-network", params);
        else if (first && first.address !== address)
          state.why ??= reason("egress.two-services", { ...params, pod, other: first.service });
        else if (!first) {
          plan.pods.set(pod, { address, service: key, isPaused: whyNot !== undefined });
          // The address of a terminating Pod is free again before Kubernetes says so. Its existing connections
          // continue.
          if (!isTerminating) pods.push(pod);
        }
      }
      // Another Service on the address may have given these Pods their rule.
      const { length } = listed.filter(
        (pod) => !pod.isTerminating && plan.pods.get(pod.address)?.address === address,
      );
      if (listed.length > 0) plan.states.push({ ...state, pods: whyNot ? 0 : length });
      // A rule that fails is tried again.
      if (pods.length === 0 || (whyNot && whyNot.code !== "egress.rules-fail")) continue;
      plan.sources.push({
        address,
        pods,
        ports,
        isAnyProtocol: !ports && others.length === 0,
        destinations,
        setMark: packetMarkStatementFor(view.returnPacketMarks, address),
      });
    }
  }

  /**
   * Returns why replies would be lost, if so. Every node that may receive a reply must be able to forward it to this
   * one.
   */
  #whyNoReplies(
    params: { service: string; node: string },
    address: string,
    receiverCount: number,
    others: readonly string[],
    { netAdmin, forwardingNodes, paths }: EgressView,
  ): Reason | undefined {
    if (netAdmin?.ebpfProxy) return reason("egress.bypassed", params);
    if (receiverCount === 0) return reason("egress.unannounced", params);
    const isAble = (name: string): boolean =>
      forwardingNodes?.has(name) === true && paths.gatewayTo(name, address) !== undefined;
    const announcer = others.find((name) => !isAble(name));
    return announcer === undefined ? undefined : reason("egress.no-path", { ...params, announcer });
  }

  /** The rule has the port ranges of all nodes, so that even the first reply to a new Pod finds its way. */
  #replyRule({ address, egressNodes, slices, servicePorts }: Source, view: EgressView): ReplyRule {
    const node = view.settings.nodeName;
    const gatewayTo = (name: string): string | undefined =>
      view.deadNodes.has(name) ? undefined : view.paths.gatewayTo(name, address);
    const [only, ...more] = egressNodes;
    const owners =
      only !== undefined && only !== node && more.length === 0 ? [[only, allPorts] as const] : [...slices];
    // If the slice's node has no conntrack entry for a reply, the reply visits the nodes with Pods in the order of
    // their names. `first` leads to the first reachable one, where that search starts, unless this node comes earlier.
    // `next` leads to the next one after this node.
    const [first, next] = [
      egressNodes.filter((name) => name < node),
      egressNodes.filter((name) => name > node),
    ].map((names) => names.map(gatewayTo).find(Boolean));
    return {
      address,
      servicePorts,
      slices: owners.flatMap(([name, ports]) => {
        const gateway = gatewayTo(name);
        return gateway ? { ...ports, gateway } : [];
      }),
      first,
      next,
    };
  }

  /** Deletes the conntrack entries that contradict the current rules, so that those flows begin again. */
  *#renewFlows({ pods, sources }: Plan, inside: readonly AddressRange[]): Yields {
    const inForce = new Map<string, PodRule>();
    for (const { address, pods, destinations } of sources)
      for (const pod of pods) inForce.set(pod, { address, destinations });
    const flows: FlowSelection[] = [];
    for (const [source, before] of this.#inForce) {
      const { address, isPaused } = pods.get(source) ?? {};
      if (address !== before.address) flows.push({ source, replyDestination: before.address });
      else if (!inForce.has(source)) inForce.set(source, isPaused ? { ...before, isPaused } : before);
    }
    for (const [source, rule] of inForce) {
      if (isEqual(rule, this.#inForce.get(source))) continue;
      // Replies may not arrive during a pause. TCP finds that out by itself, or outlasts it.
      if (rule.isPaused) flows.push({ source, protocol: "udp", replyDestination: rule.address });
      else flows.push({ source, lackingSource: { ...rule, inside } });
    }
    this.#inForce = inForce;
    if (flows.length > 0) yield { do: "delete-flows", flows };
  }
}

/** Collects the results of one decision. */
class Plan {
  readonly sources: SourceRule[] = [];
  readonly states: EgressState[] = [];
  /** The Pods by their address, including terminating ones. */
  readonly pods = new Map<string, { address: string; service: string; isPaused: boolean }>();
  readonly gateways = new Set<string>();
}

/** Returns the addresses of the cluster's Pods, Services and nodes. */
function insideOf(view: EgressView, pods: readonly string[]): AddressRange[] {
  const hosts = view.nodeFacts.flatMap(({ addresses = [], facts }) => [
    ...addresses,
    ...(facts?.linkAddresses ?? []),
  ]);
  const prefixes = [
    ...podRangesOf(view, pods),
    ...clusterIpBlocksOf(view).map((block) => `${block}/${familyOf(block) === "ipv4" ? 24 : 112}`),
    ...hosts.map(hostPrefix),
  ];
  return mergeRanges(prefixes.flatMap((text) => parsePrefix(text) ?? []).map(prefixToRange));
}

/**
 * Returns the Nodes' `podCIDRs`, or none if the Pod network ignores them, as Calico does. They may then overlap the
 * LAN.
 */
function podRangesOf({ nodes, settings }: EgressView, pods: readonly string[]): string[] {
  const isIn = (ranges: readonly string[], text: string): boolean =>
    isInPrefixes(
      text,
      ranges.flatMap((range) => parsePrefix(range) ?? []),
    );
  const all = [...nodes.values()].flatMap(({ podCIDRs = [] }) => podCIDRs);
  const { podCIDRs: own = [], internalIPs = [] } = nodes.get(settings.nodeName) ?? {};
  return pods.some((pod) => isIn(own, pod)) && !internalIPs.some((address) => isIn(all, address)) ? all : [];
}
