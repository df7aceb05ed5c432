/*
 * The part "serve-from" of the speaker. For Services with `metallb.io/serve-from: all-nodes`, it divides the clients
 * into hash buckets, and requests the nftables rules that forward each bucket to the node that owns it.
 */
import { assert } from "#core/bytes/mod.ts";
import {
  type AnnouncedService,
  isServedFromAll,
  type NodeFacts,
  type SpeakerState,
} from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { proxyDelayMs, rulesLimitMs, type SteadyMs, udpLearningMs } from "#core/time/mod.ts";
import {
  type BucketRules,
  type BucketTable,
  bucketNodesOf,
  bucketOwners,
  bucketTable,
  bucketTables,
  nodesWithConnections,
  type PortRule,
  portKey,
  shareOf,
} from "#core/traffic/mod.ts";
import {
  changedOrLimitedServices,
  hasNetAdmin,
  type Inputs,
  kernelStatus,
  optionalPart,
  type ViewOf,
} from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { beyondBucketLimit } from "./bucket_limit.ts";

/** This node, and the nodes on one link to which it can forward packets. */
interface Group {
  readonly nodes: readonly NodeFacts[];
  readonly gateways: ReadonlyMap<string, string | undefined>;
}

const reportedMax = 100;

const inputs = {
  needs: [
    "decision",
    "config",
    "beyondPortLimit",
    "nodeFacts",
    "paths",
    "forwardingNodes",
    "joiningNodes",
    "netAdmin",
    "applied",
  ],
  consults: ["announcements"],
} as const satisfies Inputs;
type ServeFromView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "serve-from". core/speaker/part.ts explains parts and their inputs. */
export const serveFromPart = optionalPart({
  inputs,
  provides: { bucketAddresses: new Set(), areBucketsPending: false },
  requests: ["kernel", "usedGateways", "startDelayMs"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  // The announcer then serves new connections itself, and the delayed resets find the existing ones on their nodes.
  whenStopped: { kernel: bucketTables({ node: "", ports: [] }) },
  staysInSafeMode: true,
  create: ({ settings }) => new ServeFrom(settings),
});

/**
 * Keeps this node's bucket tables. They depend on no history, so a speaker that starts computes the same tables as the
 * others. A changed Service recomputes those of its addresses, and a changed node recomputes all.
 */
class ServeFrom {
  readonly #services = new Map<string, readonly PortRule[]>();
  /** The Services that have lost the annotation, and until when their connections are still searched for. */
  readonly #ending = new Map<string, SteadyMs>();
  /** The Services for which some node's first Pod is too new to get connections, and when that ends. */
  readonly #awaitingProxy = new Map<string, SteadyMs>();
  #nodes: readonly NodeFacts[] = [];
  /** The group of each link. */
  readonly #groups = new Map<string, Group>();
  #addresses: ReadonlySet<string> = new Set();
  #beyondPortLimit: ReadonlySet<string> = new Set();
  #beyondBucketLimit: ReadonlySet<string> = new Set();
  #lacksDup = false;
  #isPending = false;
  rules: BucketRules | undefined;
  kernel: KernelState | undefined;
  usedGateways: ReadonlySet<string> | undefined;
  /** The speaker waits for these rules at its start, because the traffic that it attracts may belong to other nodes. */
  startDelayMs: number | undefined;

  constructor(private readonly settings: SpeakerSettings) {}

  results(): Pick<ProvidedValues, "bucketAddresses" | "areBucketsPending"> {
    return { bucketAddresses: this.#addresses, areBucketsPending: this.#isPending };
  }

  report(): Partial<SpeakerState> {
    const services = [...this.#beyondBucketLimit.values().take(reportedMax)];
    return { servicesBeyondBucketLimit: services.length > 0 ? services : undefined };
  }

  /**
   * Returns the rules that stay after shutdown. Without a speaker, nothing keeps track of the other nodes' Pods. This
   * node therefore accepts new connections itself, and forwards only existing ones. Ports with session affinity are
   * left unchanged, because their clients would lose their Pod.
   */
  leftBehind(now: SteadyMs): KernelState | undefined {
    if (!this.rules || this.#lacksDup) return this.kernel;
    const { node: own } = this.rules;
    const ports = this.rules.ports.map((rule): PortRule => {
      const { bucketNodes, isSticky } = rule.table;
      if (isSticky || !bucketNodes.some(({ node, weight }) => node === own && weight > 0)) return rule;
      const alone = bucketNodes.map((each) => ({ ...each, weight: Number(each.node === own) }));
      return { ...rule, table: bucketTable(alone, false), learnsUdpUntilMs: now + udpLearningMs };
    });
    return bucketTables({ ...this.rules, ports }, this.kernel);
  }

  /** Yields, for each Service, the fraction of the buckets of its first address that this node owns, if it owns any. */
  *shares(): Generator<[service: string, share: number]> {
    const known = new Map<string, number>();
    for (const [service, [first]] of this.#services) {
      const { name = "", bucketNodes = [] } = first?.table ?? {};
      const share = known.get(name) ?? shareOf(bucketOwners(bucketNodes), this.settings.nodeName);
      known.set(name, share);
      if (share > 0 && !this.#beyondBucketLimit.has(service)) yield [service, share];
    }
  }

  nextDeadline(): SteadyMs {
    return Math.min(...this.#ending.values(), ...this.#awaitingProxy.values());
  }

  decide(view: ServeFromView): void {
    const { paths, nodeFacts } = view;
    this.startDelayMs = rulesLimitMs;
    // The previous speaker's buckets stay until this one has probed its paths.
    if (!view.forwardingNodes) return;
    const areNodesNew = view.takeChanged("nodeFacts", "paths", "forwardingNodes", "joiningNodes");
    if (areNodesNew) {
      this.#nodes = servingNodes(view);
      this.#groups.clear();
    }
    const { lacksDup = false } = view.netAdmin ?? {};
    const isChanged = this.#updateServices(view, areNodesNew) || !this.rules || lacksDup !== this.#lacksDup;
    if (isChanged) {
      const ports = this.#rulesWithinLimit(view);
      this.#lacksDup = lacksDup;
      this.#addresses = new Set(ports.map(({ address }) => address));
      this.rules = { node: this.settings.nodeName, ports };
      this.kernel = bucketTables({ ...this.rules, ports: lacksDup ? [] : ports }, this.kernel);
    }
    if (isChanged || areNodesNew) {
      const byLink = new Map(this.#addresses.values().map((address) => [paths.linkOf(address), address]));
      const of = (address: string) =>
        nodeFacts.flatMap(({ name }) => paths.possibleGateway(name, address) ?? []);
      this.usedGateways = new Set(byLink.values().flatMap(of));
    }
    this.#isPending = this.#addresses.size > 0 && kernelStatus(view, this.kernel).isPending;
    if (this.#addresses.size === 0 || view.applied) this.startDelayMs = undefined;
  }

  /** The Services beyond the limit share a table without weights. It keeps new connections here, and finds the existing ones. */
  #rulesWithinLimit(view: ServeFromView): PortRule[] {
    this.#beyondBucketLimit = new Set(beyondBucketLimit(this.#services));
    const tables = new Map<Group, BucketTable>();
    const unweighted = (rule: PortRule): PortRule => ({
      ...rule,
      table: tables.getOrInsertComputed(this.#groupFor(rule.address, view), unweightedTable),
    });
    return [...this.#services].flatMap(([service, rules]) =>
      this.#beyondBucketLimit.has(service) ? rules.map(unweighted) : rules,
    );
  }

  /** Returns true if a rule has changed. */
  #updateServices(view: ServeFromView, areNodesNew: boolean): boolean {
    const known = this.#services;
    const changed = changedOrLimitedServices(view, known.keys(), this.#beyondPortLimit);
    this.#beyondPortLimit = view.beyondPortLimit;
    const open = new Set([...changed, ...(areNodesNew ? known.keys() : [])]);
    for (const [service, atMs] of [...this.#ending, ...this.#awaitingProxy])
      if (atMs <= view.now.steadyMs) open.add(service);
    let isChanged = false;
    // The loop also visits the Services that are added to the set meanwhile.
    for (const service of open) {
      const before = known.get(service) ?? [];
      const after = view.skipped.attempt([service], () => this.#rulesOf(service, before, view)) ?? [];
      if (view.skipped.has(service))
        for (const times of [this.#ending, this.#awaitingProxy]) times.delete(service);
      for (const { address } of [...before, ...after])
        for (const holder of view.announcements.holdersOf(address)) open.add(holder);
      if (isEqual(before, after)) continue;
      isChanged = true;
      if (after.length > 0) known.set(service, after);
      else known.delete(service);
    }
    // The table that these Services share lists all nodes.
    return isChanged || (areNodesNew && this.#beyondBucketLimit.size > 0);
  }

  #rulesOf(key: string, before: readonly PortRule[], view: ServeFromView): PortRule[] {
    const { announcements, settings, config, now } = view;
    const isOn = (each: AnnouncedService) =>
      isServedFromAll(each, config.l2Advertisements, config.bgpAdvertisements);
    const service = view.beyondPortLimit.has(key) ? undefined : announcements.announced(key);
    const holders = (service?.view.ingress ?? []).map((address) =>
      [...announcements.holdersOf(address)].flatMap((holder) =>
        holder === key ? (service ?? []) : (announcements.announced(holder) ?? []),
      ),
    );
    const isWanted = holders.flat().some(isOn);
    const endsAtMs = this.#ending.get(key) ?? now.steadyMs + (settings.netAdmin?.keepConnectionsMs ?? 0);
    for (const times of [this.#ending, this.#awaitingProxy]) times.delete(key);
    if (!service || (!isWanted && (before.length === 0 || endsAtMs <= now.steadyMs))) return [];
    if (!isWanted) this.#ending.set(key, endsAtMs);
    const leftMs = Array.from(
      service.endpointsSince?.values() ?? [],
      (since) => since + proxyDelayMs - now.wallMs,
    );
    if (leftMs.some((ms) => ms > 0))
      this.#awaitingProxy.set(key, now.steadyMs + Math.min(...leftMs.filter((ms) => ms > 0)) + 1);

    return service.view.ingress.map((address, at): PortRule => {
      const { nodes, gateways } = this.#groupFor(address, view);
      const sharing = holders[at] ?? [];
      const found = isOn(service)
        ? bucketNodesOf(service, sharing, { ...settings, nodes }, config, now.wallMs)
        : nodesWithConnections(sharing, nodes);
      // Other nodes may see this node's first Pod sooner, and send packets here. A table of all nodes forwards those.
      const bucketNodes = found.some(({ node }) => node === settings.nodeName)
        ? found
        : nodesWithConnections([], nodes);
      assert(
        bucketNodes.every(({ node }) => node === settings.nodeName || gateways.get(node)),
        "every other node has a gateway",
      );
      const table = bucketTable(
        bucketNodes.map((each) => ({ ...each, gateway: gateways.get(each.node) })),
        service.view.hasSessionAffinity === true,
      );
      const same = before.find((rule) => rule.address === address && rule.table.name === table.name);
      const learnsUdpUntilMs = same?.learnsUdpUntilMs ?? now.steadyMs + udpLearningMs;
      return { address, ports: service.view.ports.map(portKey), table, learnsUdpUntilMs };
    });
  }

  #groupFor(address: string, { paths, settings }: ServeFromView): Group {
    return this.#groups.getOrInsertComputed(paths.linkOf(address), () => {
      const gateways = new Map(this.#nodes.map(({ name }) => [name, paths.gatewayTo(name, address)]));
      const nodes = this.#nodes.filter(
        ({ name }) => name === settings.nodeName || gateways.get(name) !== undefined,
      );
      return { nodes: nodes.sort((a, b) => (a.name < b.name ? -1 : 1)), gateways };
    });
  }
}

/**
 * Returns this node and those that accept forwarded packets. A node that has just joined is listed without the fact
 * `passesOn` (it forwards packets), so it has no weight yet.
 */
function servingNodes({ nodeFacts, forwardingNodes, joiningNodes, settings }: ServeFromView): NodeFacts[] {
  return nodeFacts
    .filter(({ name }) => name === settings.nodeName || forwardingNodes?.has(name))
    .map((node) =>
      node.facts && joiningNodes.has(node.name)
        ? { ...node, facts: { ...node.facts, passesOn: undefined } }
        : node,
    );
}

function unweightedTable({ nodes, gateways }: Group): BucketTable {
  return bucketTable(
    nodes.map(({ name: node }) => ({ node, weight: 0, gateway: gateways.get(node) })),
    false,
  );
}
