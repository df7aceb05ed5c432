/*
 * The part "path-probes" of the speaker. It tests which paths to other nodes carry forwarded packets, which a switch or
 * firewall may drop as spoofed. A path is probed when it appears, when it comes into use, and regularly while it is in
 * use. An unused path that works is not probed again, unless `--takeover-delay=auto` depends on it.
 *
 * probe_targets.ts chooses the address of the probes, and probe_schedule.ts their time. This file keeps the state of each path.
 * Most faults concern a single node, and are found in seconds however large the cluster is: a node that loses probes tests all its
 * paths in use, and all nodes test a gateway that one of them reports as blocked.
 */

import { hasLossyCard, losesPacketsIn, type NodeFacts } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { emptied, type KernelState } from "#core/kernel/mod.ts";
import { type Family, formatPrefix, hostPrefix, type Prefix, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  familyOf,
  type PathProbe,
  pathProbeTables,
  pathTo,
  returnsProbes,
  subnetsIn,
} from "#core/traffic/mod.ts";
import { log } from "../events.ts";
import {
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
import { ProbeSchedule } from "./probe_schedule.ts";
import { ProbeTargets } from "./probe_targets.ts";
import { ProbedPaths } from "./probed_paths.ts";

/** An eBPF proxy lets the probes for the first Service through until it has learnt of that Service. */
const ebpfProxyLearnsMs = 1_500;
/** This many consecutive results change whether a path counts as working. A probe counts as lost after 250 ms. */
export const resultsToChange = 8;
/** After this many consecutive unexpected results, the other paths are probed too. */
const resultsToTryAll = 3;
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
  /** The number of consecutive probes that were lost. */
  losses: number;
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
   * The nodes whose speaker has lacked NET_ADMIN, and so returned no probes. They have connections when it gets that capability, so
   * their paths count as working until the probes have a result.
   */
  #trusted: ReadonlySet<string> = new Set();
  #subnets: readonly Prefix[] = [];
  readonly #targets = new ProbeTargets();
  readonly #schedule = new ProbeSchedule();
  #used: ReadonlySet<string> = new Set();
  #blocked: readonly string[] = [];
  #blockedForOthers: ReadonlySet<string> = new Set();
  /** A family keeps its table while its links have no carrier, because the first probes come with the carrier. */
  readonly #families = new Set<Family>();
  kernel: KernelState | undefined;
  #rules: "awaited" | "done" | "failed" = "awaited";
  /** The paths whose results are awaited. */
  #sent: readonly PathState[] = [];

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
      probing: { used: this.#used, awaited: new Set(this.#rules === "failed" ? [] : this.#schedule.inDoubt) },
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
    const areNodesNew = view.takeChanged("nodeFacts");
    if (areNodesNew) this.#setNodes(view.nodeFacts.map((node) => this.#withLastLinks(node)));
    const hadTargets = this.#targets.all.length > 0;
    const areTargetsNew = this.#targets.update(view, this.#subnets);
    if (this.#probesAll && view.phase === "running" && !hadTargets && areTargetsNew)
      this.#schedule.repeatAt = view.now.steadyMs + ebpfProxyLearnsMs;
    if (areNodesNew || areTargetsNew) yield* this.#findPaths();
    const used = new Set(view.usedGateways.values().flatMap((gateways) => gateways.values()));
    this.#doubt(used.difference(this.#used));
    this.#used = used;
    if (this.nextDeadline() <= view.now.steadyMs) yield* this.#probe(view.now.steadyMs);
  }

  nextDeadline(): SteadyMs {
    if (this.#rules !== "done" || this.#sent.length > 0) return Infinity;
    const hasIdleBatches = this.#blocked.length > 0 || (this.#probesAll && this.#paths.size > 0);
    return this.#schedule.nextDeadline(this.#used.size > 0, hasIdleBatches);
  }

  get #probesAll(): boolean {
    return this.settings.takeoverDelayMs === "auto";
  }

  #overallResult(): ProvidedValues["pathProbeResult"] {
    if (this.#paths.size === 0) {
      const returning = [...this.#nodes.values()].filter(returnsProbes);
      return this.#targets.all.length > 0 && returning.length > 1 ? "no-path" : undefined;
    }
    const results = [...this.#paths.values()]
      .filter(({ isProbed }) => isProbed)
      .map(({ isWorking }) => isWorking);
    if (results.includes(false)) return "blocked";
    return results.length > 0 && this.#schedule.inDoubt.size === 0 && this.#schedule.repeatAt === undefined
      ? "working"
      : undefined;
  }

  *#probe(now: SteadyMs): Yields {
    const probed = [...this.#paths.values()].filter(({ isProbed }) => isProbed);
    const regular = probed.filter(
      ({ probe, isWorking }) => !isWorking || this.#probesAll || this.#used.has(probe.gateway),
    );
    const gateways = this.#schedule.take(probed.map(gatewayOf), regular.map(gatewayOf), now);
    this.#sent = gateways.flatMap((gateway) => this.#paths.get(gateway) ?? []);
    if (this.#sent.length > 0) yield { do: "probe-paths", probes: this.#sent.map(({ probe }) => probe) };
  }

  /** Takes the gateways whose probes have `returned`. An isolated node learns nothing about single paths. */
  *#probed(returned: readonly string[], isIsolated: boolean): Yields {
    const sent = this.#sent;
    this.#sent = [];
    // A firewall may have removed this node's own rules.
    if (this.#rules !== "done" || (isIsolated && returned.length === 0)) return;
    this.#schedule.resultsArrived();
    const before = sent.map(({ isWorking }) => isWorking);
    for (const path of sent)
      if (path.isProbed) yield* this.#count(path, returned.includes(path.probe.gateway));
    if (sent.some(({ isWorking }, at) => isWorking !== before[at])) yield* this.#publish();
  }

  *#count(path: PathState, isBack: boolean): Yields {
    path.losses = isBack ? 0 : path.losses + 1;
    path.contradictions = isBack === path.isWorking ? 0 : path.contradictions + 1;
    // A link that has failed completely looks lossy at first. Its lost probes count as soon as that has become clear.
    if (path.isLossy && !isBack) {
      if (path.isWorking && path.contradictions >= resultsToChange)
        this.#schedule.inDoubt.delete(path.probe.gateway);
      else this.#schedule.inDoubt.add(path.probe.gateway);
      return;
    }
    path.hasWorked ||= isBack;
    if (path.contradictions === resultsToTryAll) this.#doubt(isBack ? this.#paths.keys() : this.#used);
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
    if (path.contradictions > 0) this.#doubt([path.probe.gateway]);
    else this.#schedule.inDoubt.delete(path.probe.gateway);
  }

  #doubt(gateways: Iterable<string>): void {
    for (const gateway of gateways)
      if (this.#paths.get(gateway)?.isProbed) this.#schedule.inDoubt.add(gateway);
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
    this.#doubt(blocked.symmetricDifference(this.#blockedForOthers));
    this.#blockedForOthers = blocked;
    for (const address of facts?.linkAddresses ?? []) this.#families.add(familyOf(address));
    const wanted = facts?.linkAddresses && pathProbeTables([...this.#families]);
    if (wanted && !isEqual(wanted, this.kernel)) this.kernel = wanted;
  }

  *#findPaths(): Yields {
    const before = this.#paths;
    const own = this.#nodes.get(this.settings.nodeName);
    this.#paths = new Map();
    const targets = this.#targets.all;
    for (const to of this.#nodes.values())
      if (own && to !== own && returnsProbes(to))
        for (const { address, port } of targets) this.#addPath(own, to, { address, port }, before);
    for (const gateway of this.#schedule.inDoubt)
      if (!this.#paths.get(gateway)?.isProbed) this.#schedule.inDoubt.delete(gateway);
    yield* this.#publish();
  }

  /** Adds the path on which packets for the target reach a node. A path that was known keeps its state. */
  #addPath(
    own: NodeFacts,
    to: NodeFacts,
    target: Pick<PathProbe, "address" | "port">,
    before: ReadonlyMap<string, PathState>,
  ): void {
    const { gateway, sender, subnet } = pathTo(to, own, target.address) ?? {};
    if (gateway === undefined || sender === undefined || this.#paths.has(gateway)) return;
    // A node with a `standIn` has no running speaker. Another speaker answers for it during a restart.
    const isProbed = to.hasSpeaker && to.standIn === undefined && to.facts?.passesOn === true;
    const isLossy = [own, to].some((each) => losesPacketsIn(each, parseAddress(gateway)));
    const known = before.get(gateway);
    if (known?.isProbed !== isProbed) this.#schedule.inDoubt.add(gateway);
    const found = { probe: { gateway, sender, ...target }, subnet, isProbed, isLossy };
    const path: PathState = Object.assign(known ?? { contradictions: 0, losses: 0 }, found);
    if (!isProbed) path.contradictions = 0;
    // A flood loses the probes for some seconds before its node reports it.
    const isJustBlocked = path.isWorking === false && path.losses < 2 * resultsToChange;
    if (path.hasWorked && ((isLossy && isJustBlocked) || [own, to].some(hasLossyCard))) {
      if (!path.isWorking) path.contradictions = path.losses;
      path.isWorking = true;
    }
    this.#paths.set(gateway, path);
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
      addresses: this.#targets.all.map(({ address }) => address),
      results: new Map(this.#paths.entries().map(([gateway, { isWorking }]) => [gateway, isWorking])),
      trusted: this.#trusted,
    });
  }
}

function gatewayOf({ probe }: PathState): string {
  return probe.gateway;
}
