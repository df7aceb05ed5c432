/*
 * The part "path-probes" of the speaker. It tests which paths to other nodes carry forwarded packets, which a switch or
 * firewall may drop as spoofed. A path is probed when it appears, when it comes into use, and regularly while it is in
 * use. An unused path that works is not probed again, unless `--takeover-delay=auto` depends on it.
 *
 * The regular probes are sent in batches of a fixed size, so the cluster's cost grows only linearly with the number of
 * nodes. Most faults concern a single node, and are still found in seconds: a node that loses probes tests all its
 * paths in use, and all nodes test a gateway that one of them reports as blocked.
 */

import { isOverloaded, isServedFromAll, losesPacketsIn, type NodeFacts } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { emptied, type KernelState } from "#core/kernel/mod.ts";
import { type Family, formatPrefix, hostPrefix, type Prefix, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  familyOf,
  linkOf,
  type PathProbe,
  pathProbeTables,
  pathTo,
  returnsProbes,
  subnetsIn,
} from "#core/traffic/mod.ts";
import { log } from "../events.ts";
import {
  changedServices,
  forwardsOnRequest,
  type Handlers,
  hasNetAdmin,
  type Inputs,
  optionalPart,
  type ViewOf,
  type Yields,
} from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { ProbedPaths } from "./probed_paths.ts";

/** The number of paths in each regular batch of probes. */
export const probesPerBatch = 16;
/** The interval between batches while some path is in use. */
export const batchEveryMs = 1_000;
/**
 * The interval between batches while no path is in use. They test only blocked paths, or all with
 * `--takeover-delay=auto`.
 */
export const idleBatchEveryMs = 10_000;
/** An eBPF proxy lets the probes for the first Service through until it has learnt of that Service. */
const ebpfProxyLearnsMs = 1_500;
/** This many consecutive results change whether a path counts as working. A probe counts as lost after 250 ms. */
export const resultsToChange = 8;
/** After this many consecutive unexpected results, the other paths are probed too. */
const resultsToTryAll = 3;
/** The socket's buffer holds this many probes. */
const probesAtOnceMax = 256;
/** A speaker's facts can list this many blocked gateways. With more, it reports their whole subnets as blocked. */
const blockedMax = 16;

interface PathState {
  probe: PathProbe;
  subnet: Prefix | undefined;
  /** Whether one of the two nodes loses packets anyway, so that only a probe that returns is evidence. */
  isLossy: boolean;
  /** Whether the other node's speaker runs and has its rules. Otherwise the path is not probed, and keeps its state. */
  isProbed: boolean;
  /** Whether the probes return. It is undefined until that is known. */
  isWorking?: boolean;
  hasWorked?: boolean;
  /** The number of consecutive results that contradict `isWorking`. */
  contradictions: number;
}

const inputs = {
  needs: ["nodeFacts", "decision", "config", "usedGateways"],
  consults: ["announcements", "phase", "isIsolated"],
} as const satisfies Inputs;
type ProbesView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "path-probes". core/speaker/part.ts explains parts and their inputs. */
export const pathProbesPart = optionalPart({
  inputs,
  provides: {
    paths: ProbedPaths.none,
    blockedPaths: [],
    pathProbeResult: undefined,
    probing: { used: new Set(), awaited: new Set() },
  },
  requests: ["kernel"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: {
    kernel: pathProbeTables([]),
    actions: () => [{ do: "set-facts", facts: { blockedPaths: [] } }],
  },
  staysInSafeMode: forwardsOnRequest,
  create: ({ settings }) => new PathProbes(settings),
});

class PathProbes {
  #snapshot = ProbedPaths.none;
  /** The paths by gateway. The order begins after this node, so that the nodes probe a given gateway at different times. */
  #paths = new Map<string, PathState>();
  #nodes: ReadonlyMap<string, NodeFacts> = new Map();
  /**
   * The nodes whose speaker was too old to return probes. They have connections when it is upgraded, so their paths
   * count as working until the probes have a result.
   */
  #trusted: ReadonlySet<string> = new Set();
  #subnets: readonly Prefix[] = [];
  /** For each link, the Service to which its probes are addressed. */
  readonly #targets = new Map<string, { service: string; address: string; port: number; isTcp: boolean }>();
  #used: ReadonlySet<string> = new Set();
  #blocked: readonly string[] = [];
  #blockedForOthers: ReadonlySet<string> = new Set();
  /** A family keeps its table while its links have no carrier, because the first probes come with the carrier. */
  readonly #families = new Set<Family>();
  kernel: KernelState | undefined;
  #rules: "awaited" | "done" | "failed" = "awaited";
  /** The gateways whose state is in doubt. They are probed without a pause. */
  readonly #due = new Set<string>();
  #sent: readonly PathState[] = [];
  #batchAt: SteadyMs = -Infinity;
  #nextInBatch = 0;
  /** The paths must be probed again at this time. It is cleared when the results of such a batch have arrived. */
  #reprobeAt: SteadyMs | undefined;

  constructor(private readonly settings: SpeakerSettings) {}

  readonly handles: Handlers<ProbesView> = {
    kernel: ({ parts: { "path-probes": probes }, lacking }) => {
      if (probes) this.#rules = probes === "done" && !lacking.includes("passing") ? "done" : "failed";
    },
    "paths-probed": ({ returned }, { isIsolated }) => this.#probed(returned, isIsolated),
  };

  results(): Pick<ProvidedValues, "paths" | "blockedPaths" | "pathProbeResult" | "probing"> {
    return {
      paths: this.#snapshot,
      blockedPaths: this.#blocked,
      pathProbeResult: this.#overallResult(),
      probing: { used: this.#used, awaited: new Set(this.#rules === "failed" ? [] : this.#due) },
    };
  }

  /**
   * The rules stay after shutdown if paths are in use, because other nodes keep probing until they learn of the
   * shutdown.
   */
  leftBehind(): KernelState | undefined {
    return this.#used.size > 0 ? this.kernel : this.kernel && emptied(this.kernel);
  }

  *decide(view: ProbesView): Yields {
    const subnets = this.#subnets;
    const areNodesNew = view.takeChanged("nodeFacts");
    if (areNodesNew) this.#setNodes(view.nodeFacts.map((node) => this.#withLastLinks(node)));
    const targets = [...this.#targets.values()];
    const targeted = targets.map(({ service }) => service);
    const changed = changedServices(view, targeted);
    const isAnew = !isEqual(subnets, this.#subnets) || targeted.some((service) => changed.has(service));
    if (isAnew) this.#targets.clear();
    for (const service of isAnew ? view.announcements.services() : changed)
      this.#considerTarget(service, view);
    if (this.#probesAll && view.phase === "running" && targets.length === 0 && this.#targets.size > 0)
      this.#reprobeAt = view.now.steadyMs + ebpfProxyLearnsMs;
    if (areNodesNew || !isEqual(targets, [...this.#targets.values()])) yield* this.#findPaths();
    const used = new Set(view.usedGateways.values().flatMap((gateways) => gateways.values()));
    this.#makeDue(used.difference(this.#used));
    this.#used = used;
    if (this.nextDeadline() <= view.now.steadyMs) yield* this.#probe(view.now.steadyMs);
  }

  nextDeadline(): SteadyMs {
    if (this.#rules !== "done" || this.#sent.length > 0) return Infinity;
    if (this.#due.size > 0) return -Infinity;
    if (this.#used.size > 0) return this.#batchAt + batchEveryMs;
    if (this.#reprobeAt !== undefined && this.#batchAt < this.#reprobeAt)
      return Math.max(this.#reprobeAt, this.#batchAt + batchEveryMs);
    const hasBatches = this.#blocked.length > 0 || (this.#probesAll && this.#paths.size > 0);
    return hasBatches ? this.#batchAt + idleBatchEveryMs : Infinity;
  }

  get #probesAll(): boolean {
    return this.settings.takeoverDelayMs === "auto";
  }

  #overallResult(): ProvidedValues["pathProbeResult"] {
    if (this.#paths.size === 0) {
      const returning = [...this.#nodes.values()].filter(returnsProbes);
      return this.#targets.size > 0 && returning.length > 1 ? "no-path" : undefined;
    }
    const results = [...this.#paths.values()]
      .filter(({ isProbed }) => isProbed)
      .map(({ isWorking }) => isWorking);
    if (results.includes(false)) return "blocked";
    return results.length > 0 && this.#due.size === 0 && this.#reprobeAt === undefined
      ? "working"
      : undefined;
  }

  *#probe(now: SteadyMs): Yields {
    const probed = [...this.#paths.values()].filter(({ isProbed }) => isProbed);
    const batch = now >= this.#batchAt + batchEveryMs ? this.#nextBatch(probed, now) : [];
    const due = probed.filter(({ probe }) => this.#due.has(probe.gateway));
    this.#sent = [...new Set([...batch, ...due])].slice(0, probesAtOnceMax);
    if (this.#sent.length > 0) yield { do: "probe-paths", probes: this.#sent.map(({ probe }) => probe) };
  }

  /** Takes the gateways whose probes have `returned`. An isolated node learns nothing about single paths. */
  *#probed(returned: readonly string[], isIsolated: boolean): Yields {
    const sent = this.#sent;
    this.#sent = [];
    // A firewall may have removed this node's own rules.
    if (this.#rules !== "done" || (isIsolated && returned.length === 0)) return;
    if (this.#batchAt >= (this.#reprobeAt ?? Infinity)) this.#reprobeAt = undefined;
    const before = sent.map(({ isWorking }) => isWorking);
    for (const path of sent)
      if (path.isProbed) yield* this.#count(path, returned.includes(path.probe.gateway));
    if (sent.some(({ isWorking }, at) => isWorking !== before[at])) yield* this.#publish();
  }

  *#count(path: PathState, isBack: boolean): Yields {
    path.contradictions = isBack === path.isWorking ? 0 : path.contradictions + 1;
    // A link that has failed completely looks lossy at first. Its lost probes count as soon as that has become clear.
    if (path.isLossy && !isBack) {
      if (path.isWorking && path.contradictions >= resultsToChange) this.#due.delete(path.probe.gateway);
      else this.#due.add(path.probe.gateway);
      return;
    }
    path.hasWorked ||= isBack;
    if (path.contradictions === resultsToTryAll) this.#makeDue(isBack ? this.#paths.keys() : this.#used);
    if (
      path.contradictions >= resultsToChange ||
      (isBack && (path.isWorking === undefined || path.isLossy))
    ) {
      const message = isBack ? "a path carries passed packets again" : "a path drops passed packets";
      if (!isBack || path.isWorking === false)
        yield log(isBack ? "info" : "warn", message, { ...path.probe });
      path.isWorking = isBack;
      path.contradictions = 0;
    }
    if (path.contradictions > 0) this.#makeDue([path.probe.gateway]);
    else this.#due.delete(path.probe.gateway);
  }

  #nextBatch(probed: readonly PathState[], now: SteadyMs): PathState[] {
    const all = probed.filter(
      ({ probe, isWorking }) => !isWorking || this.#probesAll || this.#used.has(probe.gateway),
    );
    const first = this.#nextInBatch % Math.max(1, all.length);
    this.#nextInBatch = first + probesPerBatch;
    this.#batchAt = now;
    return [...all.slice(first), ...all.slice(0, first)].slice(0, probesPerBatch);
  }

  #makeDue(gateways: Iterable<string>): void {
    for (const gateway of gateways) if (this.#paths.get(gateway)?.isProbed) this.#due.add(gateway);
  }

  /**
   * Keeps this node's links while the card of its heartbeats has no carrier. The rules that use its paths are needed as soon
   * as the carrier returns, and a speaker with little CPU time would need seconds to probe the paths and install them again.
   */
  #withLastLinks(node: NodeFacts): NodeFacts {
    const { nodeName, memberlistAddress } = this.settings;
    const last = this.#nodes.get(nodeName)?.facts;
    if (node.name !== nodeName || !node.facts || !last) return node;
    const { interfaces, linkAddresses } = last;
    const hasLostCard =
      linkAddresses?.includes(memberlistAddress) && !node.facts.linkAddresses?.includes(memberlistAddress);
    return hasLostCard ? { ...node, facts: { ...node.facts, interfaces, linkAddresses } } : node;
  }

  #setNodes(nodes: readonly NodeFacts[]): void {
    const sorted = nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const at = sorted.findIndex(({ name }) => name === this.settings.nodeName);
    this.#nodes = new Map(
      [...sorted.slice(at + 1), ...sorted.slice(0, at + 1)].map((each) => [each.name, each]),
    );
    const isTrusted = (node: NodeFacts): boolean =>
      this.#trusted.has(node.name) || (subnetsIn(node.facts).length > 0 && !returnsProbes(node));
    this.#trusted = new Set(nodes.filter(isTrusted).map(({ name }) => name));
    const facts = this.#nodes.get(this.settings.nodeName)?.facts;
    this.#subnets = subnetsIn(facts);
    const blocked = new Set(
      nodes.flatMap(({ name, facts }) =>
        name === this.settings.nodeName
          ? []
          : (facts?.blockedPaths ?? []).map((text) => text.replace(/\/.*/, "")),
      ),
    );
    this.#makeDue(blocked.symmetricDifference(this.#blockedForOthers));
    this.#blockedForOthers = blocked;
    for (const address of facts?.linkAddresses ?? []) this.#families.add(familyOf(address));
    const wanted = facts?.linkAddresses && pathProbeTables([...this.#families]);
    if (wanted && !isEqual(wanted, this.kernel)) this.kernel = wanted;
  }

  /**
   * Makes the Service the target of the probes on its link, if a better one is not known. Only a Service whose packets
   * may be forwarded qualifies, and without a target no probe is sent.
   */
  #considerTarget(service: string, { announcements, settings, config }: ProbesView): void {
    if (settings.netAdmin?.keepConnectionsMs === 0) {
      const found = announcements.announced(service);
      if (
        !found ||
        !(found.egressNodes || isServedFromAll(found, config.l2Advertisements, config.bgpAdvertisements))
      )
        return;
    }
    const { ports = [] } = announcements.known(service).view ?? {};
    const { port, protocol } = ports.find((each) => each.protocol === "TCP") ?? ports[0] ?? {};
    const isTcp = protocol === "TCP";
    for (const address of announcements.addressesOf(service)) {
      const known = this.#targets.get(linkOf(this.#subnets, address));
      if (port && (!known || (isTcp && !known.isTcp)))
        this.#targets.set(linkOf(this.#subnets, address), { service, address, port, isTcp });
    }
  }

  *#findPaths(): Yields {
    const before = this.#paths;
    const own = this.#nodes.get(this.settings.nodeName);
    this.#paths = new Map();
    for (const to of this.#nodes.values())
      for (const { address, port } of own && to !== own && returnsProbes(to) ? this.#targets.values() : []) {
        const { gateway, sender, subnet } = (own && pathTo(to, own, address)) ?? {};
        if (gateway === undefined || sender === undefined || this.#paths.has(gateway)) continue;
        // A node with a `standIn` has no running speaker. Another speaker answers for it during a restart.
        const isProbed = to.hasSpeaker && to.standIn === undefined && to.facts?.passesOn === true;
        const isLossy = [own, to].some((each) => losesPacketsIn(each, parseAddress(gateway)));
        const found = { probe: { gateway, sender, address, port }, subnet, isProbed, isLossy };
        const known = before.get(gateway);
        if (known?.isProbed !== isProbed) this.#due.add(gateway);
        // A flood loses the probes for some seconds before its node reports it.
        if (known?.hasWorked && [own, to].some((each) => each && isOverloaded(each))) known.isWorking = true;
        this.#paths.set(
          gateway,
          Object.assign(known ?? { contradictions: 0 }, found, !isProbed && { contradictions: 0 }),
        );
      }
    for (const gateway of this.#due) if (!this.#paths.get(gateway)?.isProbed) this.#due.delete(gateway);
    yield* this.#publish();
  }

  *#publish(): Yields {
    const failed = [...this.#paths.values()].filter(({ isWorking }) => isWorking === false);
    const texts = failed.map(({ probe: { gateway }, subnet }) =>
      subnet && failed.length > blockedMax ? formatPrefix(subnet) : hostPrefix(gateway),
    );
    const blockedPaths = [...new Set(texts)];
    if (!isEqual(blockedPaths, this.#blocked)) yield { do: "set-facts", facts: { blockedPaths } };
    this.#blocked = blockedPaths;
    // This node's own facts come back from the data plane only a moment later.
    const own = this.#nodes.get(this.settings.nodeName);
    this.#snapshot = new ProbedPaths({
      own: own?.facts && { ...own, facts: { ...own.facts, blockedPaths } },
      nodes: this.#nodes,
      subnets: this.#subnets,
      addresses: Array.from(this.#targets.values(), ({ address }) => address),
      results: new Map(this.#paths.entries().map(([gateway, { isWorking }]) => [gateway, isWorking])),
      trusted: this.#trusted,
    });
  }
}
