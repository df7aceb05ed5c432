import { assert } from "#core/bytes/mod.ts";
import type { NodeFacts, SpeakerState } from "#core/cluster/mod.ts";
import { decodeSpeakerFacts, isDraining, nodeFacts, peersOf, ReportedFacts } from "#core/cluster/mod.ts";
import { type Config, serviceAnnotations } from "#core/config/mod.ts";
import type { StandInRequest } from "#core/delivery/mod.ts";
import type { NodeView, ServiceView } from "#core/ipam/mod.ts";
import { electDhcpNode } from "#core/l2/election/mod.ts";
import type { IpAddress } from "#core/net/mod.ts";
import { type Moment, momentAt, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import { Announcements } from "./announcements.ts";
import { AcceptedRoutesPart } from "./bgp/accepted_routes.ts";
import { BgpAnnouncer } from "./bgp/announcer.ts";
import { BfdPeers } from "./bgp/bfd_peers.ts";
import { AdvanceRequest } from "./delivery/advance_request.ts";
import { Delivery, type DeliverySettings } from "./delivery/delivery.ts";
import { RouterPaths } from "./delivery/router_paths.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import { History } from "./history.ts";
import { WantedKernel } from "./kernel.ts";
import { Layer2Announcer } from "./layer2/announcer.ts";
import { LocalNode } from "./local_node.ts";
import { DeadNodes } from "./members/dead_nodes.ts";
import { Members } from "./members/members.ts";
import { type RingSettings, ringPeers } from "./members/ring_peers.ts";
import { Settling } from "./members/settling.ts";
import type { BgpView, Part } from "./part.ts";
import type { TrafficSettings } from "./traffic/bucket_tables.ts";
import { DeadPods } from "./traffic/dead_pods.ts";
import { Egress } from "./traffic/egress.ts";
import { restartLimitMs } from "./traffic/passing_nodes.ts";
import { Resets } from "./traffic/resets.ts";
import { ReturnPaths } from "./traffic/return_paths.ts";
import { Traffic } from "./traffic/traffic.ts";

/*
 * The state of one speaker. Call `apply` with each event, carry out the actions that it returns, and send "tick" at
 * `nextDeadline`.
 *
 * Events only store facts. What to announce is decided in the next tick, so the changes of one turn of the event loop
 * are decided together. Nothing is decided until the caches are complete and the live speakers are known: a node that
 * restarts would otherwise answer at the same time as its backup. Then the node is checked once, so that it takes no
 * address before its proxy works. The previous announcers go on answering meanwhile.
 */

export interface SpeakerSettings extends RingSettings, TrafficSettings, DeliverySettings {
  /** The product's own. */
  readonly namespace: string;
  readonly loadBalancerClass: string;
  readonly ignoreExcludeLabel: boolean;
  /** Decides and shows everything, but sends nothing on the network. */
  readonly recordOnly: boolean;
  /** Without a data plane there are no heartbeats to wait for. */
  readonly hasDataPlane: boolean;
}

/** Tables of the kernel that are too large to send with events, and rarely needed. */
export interface KernelTables {
  /** By address. */
  neighbourMacs(): ReadonlyMap<string, string>;
  /** The address is in the subnet of one of the node's interfaces. */
  isConnected(address: IpAddress): boolean;
}

type EventOf<Type extends SpeakerEvent["type"]> = Extract<SpeakerEvent, { type: Type }>;

/** Changes that may concern all Services. They are decided at once. */
type Outdated = "config" | "nodes" | "peers" | "announcements";

/**
 * After a decision about Services the next one waits, because the data plane's orders are compared as a whole: 1 ms for
 * each 40 Services.
 */
const servicesPerPauseMs = 40;
const pauseMaxMs = 250;
/** How often a speaker that starts looks whether its first check is over. */
const checkingStepMs = 20;
/** The latest changes are listed one by one; the history has all of them. */
const movesMax = 200;
/** The events that change what the parts with a share of the kernel see. Services matter only with NET_ADMIN. */
const viewEvents = new Set<SpeakerEvent["type"]>([
  "config",
  "node",
  "interfaces",
  "bgp-sessions",
  "neighbours",
]);
const memberMessages = { alive: "speaker joined", dead: "speaker failed", left: "speaker left" } as const;

export class Speaker {
  readonly members: Members;
  readonly node: LocalNode;
  readonly layer2: Layer2Announcer;
  readonly bgp: BgpAnnouncer;
  readonly bfd: BfdPeers;
  readonly traffic: Traffic;
  readonly egress: Egress;
  readonly delivery: Delivery;
  readonly kernel: WantedKernel;
  readonly history = new History();
  readonly #settings: SpeakerSettings;
  readonly #tables: KernelTables;
  readonly #deadNodes: DeadNodes;
  readonly #settling: Settling;
  readonly #deadPods: DeadPods;
  readonly #returnPaths: ReturnPaths;
  readonly #accepted: AcceptedRoutesPart;
  readonly #actions: SpeakerAction[] = [];
  readonly #announcements: Announcements;
  readonly #routers: RouterPaths;
  readonly #advance: AdvanceRequest;
  readonly #facts: ReportedFacts;
  readonly #nodes = new Map<string, NodeView>();
  readonly #services = new Map<string, ServiceView>();
  #bgpView: BgpView | undefined;
  #nodeFacts: readonly NodeFacts[] = [];
  #config: Config | undefined;
  #configInForce: Config | undefined;
  /** "starting" lasts from the first decision to the next tick. */
  #phase: "waiting" | "checking" | "starting" | "running" | "stopped" = "waiting";
  readonly #awaited: Set<"synced" | "settled">;
  /** They say which addresses were announced, which is known only with the configuration. */
  readonly #earlyStatuses: EventOf<"l2-status">[] = [];
  readonly #outdated = new Set<Outdated>(["config", "nodes", "peers"]);
  #areServicesChanged = false;
  /** Until when changes of Services wait, and when a result changes by time alone. */
  #pausedUntil: SteadyMs = 0;
  #decideAgainAt: SteadyMs = Infinity;
  #backups = "";
  #deadNames = "";
  #isCutOff = false;

  constructor(settings: SpeakerSettings, tables: KernelTables) {
    const { nodeName: node, ignoreExcludeLabel, recordOnly: isRecordOnly } = settings;
    const { history } = this;
    const actions = this.#actions;
    this.#settings = settings;
    this.#awaited = new Set(settings.hasDataPlane ? ["synced", "settled"] : ["synced"]);
    this.#announcements = new Announcements({ node, ignoreExcludeLabel, checksProxy: !isRecordOnly });
    this.#facts = new ReportedFacts(node);
    this.members = new Members(node, { isDisabled: settings.isMemberlistDisabled });
    this.node = new LocalNode(this.members, settings.memberlistPort + 1);
    this.layer2 = new Layer2Announcer(
      { node, isRecordOnly },
      this.#announcements,
      this.members,
      history,
      actions,
    );
    this.bgp = new BgpAnnouncer({ node, isRecordOnly }, history, actions);
    this.bfd = new BfdPeers(tables.isConnected, actions);
    const avoids = () => settings.netAdmin?.avoidsDeadNodes && !this.traffic.state?.ebpfProxy;
    this.#deadPods = new DeadPods(avoids, this.#announcements, actions);
    this.#deadNodes = new DeadNodes(
      this.members,
      settings.memberlistPort,
      (name) => this.#deadPods.podOn(name),
      (now) => this.#deadNodesChanged(now),
      actions,
    );
    this.#settling = new Settling(settings.netAdmin?.resetDelayMs ?? 0);
    this.traffic = new Traffic(
      settings,
      this.#announcements,
      this.members,
      this.#deadNodes,
      this.#settling,
      actions,
      (now) => this.kernel.update(now),
    );
    const checking = settings.hasDataPlane ? settings : {};
    this.#routers = new RouterPaths(this.bgp.records, tables.neighbourMacs, settings.memberlistPort);
    this.delivery = new Delivery(
      node,
      settings.namespace,
      checking,
      this.#announcements,
      actions,
      this.#routers,
      (service, address) => {
        const { state, standIn } = this.layer2.records.get(address) ?? {};
        return (state === "announced" && !standIn) || this.bgp.records.isAnnounced(service);
      },
    );
    this.#advance = new AdvanceRequest(
      (watchers) => this.delivery.standInFor(this.layer2.records.values(), watchers),
      actions,
    );
    this.#tables = tables;
    this.#returnPaths = new ReturnPaths(node, settings.netAdmin?.returnNumbers, actions);
    this.#accepted = new AcceptedRoutesPart(settings.netAdmin !== undefined, actions);
    this.egress = new Egress(node, this.#announcements, this.traffic, this.#returnPaths, actions);
    // After a failure, traffic waits for the first two.
    const parts: Record<string, Part> = {
      "dead-pods": this.#deadPods,
      buckets: this.traffic.buckets,
      resets: new Resets(node, settings.netAdmin, this.traffic),
      counters: this.traffic,
      probes: this.traffic.paths,
      "return-paths": this.#returnPaths,
      egress: this.egress,
      "accepted-routes": this.#accepted,
    };
    const view = (now: SteadyMs) =>
      this.#config && {
        config: this.#config,
        nodes: this.#nodes,
        nodeFacts: this.#nodeFacts,
        isSettled: this.#settling.isSettled(now),
        settlingUntilMs: this.#settling.untilMs,
        services: this.#services,
        interfaces: this.node.interfaces ?? [],
        bgp: this.#bgpView,
        deadNodes: this.#deadNodes.names,
        areDeadNodesKnown: this.#deadNodes.isKnown && this.#phase !== "waiting",
      };
    // For so long other nodes may send packets here while this speaker restarts.
    const restartMs = Math.max(restartLimitMs, settings.standInMs ?? 0);
    this.kernel = new WantedKernel(parts, view, restartMs, actions);
  }

  apply(event: SpeakerEvent, now: Moment): SpeakerAction[] {
    this.#handlers[event.type](event as never, now);
    if (viewEvents.has(event.type)) this.kernel.changed();
    for (const action of this.#actions)
      if (action.do === "write-l2-status") this.delivery.proofs?.changed(action.service);
    return this.#actions.splice(0).map((action) => this.traffic.withoutHeld(action));
  }

  /** When to send "tick". */
  nextDeadline({ steadyMs }: Moment): SteadyMs {
    if (this.#phase === "waiting" || this.#phase === "stopped")
      return Math.max(this.kernel.nextDeadline(), steadyMs);
    if (this.#phase === "starting") return steadyMs;
    if (this.#phase === "checking") return steadyMs + checkingStepMs;
    const at = Math.min(
      this.#nextDecision(),
      this.members.nextDeadline(),
      this.traffic.nextDeadline(),
      this.traffic.paths.nextDeadline(),
      this.kernel.nextDeadline(),
      this.#deadNodes.nextDeadline(),
      this.delivery.nextDeadline(),
      this.delivery.proofs?.nextDeadline() ?? Infinity,
      this.#advance.nextDeadline(),
      this.layer2.nextDeadline(),
      this.bgp.records.nextDeadline(),
    );
    return Math.max(at, steadyMs);
  }

  /** Whether every cache is complete. */
  get isSynced(): boolean {
    return !this.#awaited.has("synced");
  }

  /** Whether it has not taken its addresses yet. An update must not stop the next speaker, which may be its stand-in. */
  get isTakingOver(): boolean {
    if (this.#phase === "waiting" || this.#phase === "checking") return true;
    const isAway = (node: string) => this.#facts.last(node)?.standsInFor === this.#settings.nodeName;
    return this.members.list().some(({ node, state }) => state === "alive" && isAway(node));
  }

  /** The speaker to ask when this one stops. */
  standIn(): StandInRequest | undefined {
    return this.delivery.standInFor(this.layer2.records.values());
  }

  /** Whether another speaker takes this one's addresses in a handover. */
  get canHandOver(): boolean {
    return this.members.list().some(({ state, isCapable }) => state === "alive" && isCapable);
  }

  /** Its part of `GET /api/v1/state`. */
  state() {
    const routes = this.bgp.records.list();
    const { records } = this.layer2;
    const own = this.node.state((address) => this.#announcements.isOfLayer2(address));
    return {
      addresses: records.list().concat(routes),
      history: this.history.list(),
      announcements: records.announcements(),
      routes: routes.flatMap(({ address: prefix, state, services, peers = [], since }) =>
        state === "announced" ? { prefix, services: [...services], peers: [...peers], since } : [],
      ),
      moves: this.history
        .changes(movesMax)
        .flatMap(({ kind, protocol, ...move }) => (protocol === "layer2" && kind !== "conflict" ? move : [])),
      conflicts: records.conflicts(),
      bfd: this.bfd.list(),
      delivery: this.delivery.view(),
      proofs: this.delivery.proofs?.list(),
      netAdmin: this.traffic.state,
      egress: this.egress.state,
      returnPath: this.#returnPaths.state,
      accepted: this.#accepted.states.length > 0 ? [...this.#accepted.states] : undefined,
      ...own,
      members: own.members.map((each) =>
        this.#deadNodes.isDead(each.node) ? { ...each, isNodeDead: true as const } : each,
      ),
    } satisfies Partial<SpeakerState>;
  }

  readonly #handlers: {
    readonly [Type in SpeakerEvent["type"]]: (event: EventOf<Type>, now: Moment) => void;
  } = {
    tick: (_, now) => this.#tick(now),
    synced: ({ type }, now) => this.#arrived(type, now),
    settled: ({ type }, now) => this.#arrived(type, now),
    stop: () => {
      this.#phase = "stopped";
      this.kernel.stop();
    },
    uninstalled: () => this.kernel.uninstall(),

    config: ({ config }) => {
      this.#config = config;
      this.#outdated.add("config");
    },
    node: ({ name, view }) => {
      if (view) this.#nodes.set(name, view);
      else this.#nodes.delete(name);
      this.#outdated.add("nodes").add("peers");
    },
    service: (event) => this.#setService(event),
    endpoints: ({ service, endpoints, pods = [], local = [] }, { steadyMs }) => {
      this.egress.setPods(service, local);
      this.#deadPods.setPods(service, pods, steadyMs);
      this.#announcements.setEndpoints(service, endpoints);
      this.#serviceChanged(service);
    },
    incumbent: ({ service, node }, now) => {
      // The status objects of a speaker are deleted with its Pod, perhaps before its stand-in has written its own.
      const last = this.#announcements.incumbentOf(service);
      if (node === undefined && this.#nodeFacts.some(({ name, standIn }) => standIn && name === last)) return;
      this.#servicesChanged(this.#announcements.setIncumbent(service, node));
      this.layer2.incumbentChanged(service, node, now);
    },
    "l2-status": (event) => {
      if (this.#phase === "waiting") this.#earlyStatuses.push(event);
      this.#servicesChanged(this.#announcements.setAnnounced(event.service, event.addresses));
    },
    "proxy-check": ({ service, result }) =>
      this.#servicesChanged(this.#announcements.setProxyCheck(service, result)),

    pods: (event, { wallMs }) => this.#setPods(event, wallMs),
    member: (event, now) => this.#setRingMember(event, now),
    "ask-member": ({ node }) => this.#do({ do: "ask-member", node }),
    gossip: (event, now) => this.#setGossipMember(event, now),
    suspects: ({ nodes }) => this.#deadNodes.setSuspects(nodes),
    "cut-off": ({ isCutOff }) => {
      this.#isCutOff = isCutOff;
      this.#outdated.add("nodes");
    },
    "node-answered": ({ node, target }, { steadyMs }) => this.#deadNodes.answered(node, target, steadyMs),
    facts: (event, now) => this.#setFacts(event, now),
    ring: ({ ring, isRefresh }) => {
      const services = this.#announcements.serviceCount;
      this.#advance.setWatchers(ring.watchers);
      this.#do({ do: "count-ring-verdicts", count: this.node.setRing(ring) }, this.#probeRate());
      this.#do(isRefresh ? { do: "publish-measurements", services } : { do: "publish" });
    },

    gateways: ({ gateways }) => {
      this.node.gateways = gateways;
    },
    interfaces: ({ interfaces }, now) => {
      this.node.interfaces = interfaces;
      this.layer2.setInterfaces(this.node.usableInterfaces(), now);
      this.#do({ do: "publish" });
    },
    "kernel-answers": ({ interfaces }) => {
      this.node.kernelAnswers = interfaces;
      this.#do({ do: "publish" });
    },
    "self-check": ({ faults }, now) => {
      if (faults.length > 0) this.#log("warn", "the self-check fails", { faults });
      this.node.faults = faults;
      this.layer2.setInterfaces(this.node.usableInterfaces(), now);
    },
    delivery: ({ state }, { wallMs }) => {
      this.delivery.setState(state, wallMs);
      this.traffic.bypass.setAnswered(state.isAddressAnswered ?? false);
      this.#advance.changed();
    },
    tried: ({ id, tallies }, { steadyMs }) => this.delivery.proofs?.result(id, tallies, steadyMs),
    taken: (event, now) => this.layer2.confirm(event, now),
    announced: (event, now) => {
      this.layer2.confirm(event, now);
      this.#advance.changed();
    },
    released: (event, now) => {
      this.layer2.confirm(event, now);
      this.traffic.released(event.address, event.to, now.steadyMs);
    },
    conflict: (event, now) => {
      if (!this.#isMetallbSpeaker(event.mac)) this.layer2.conflict(event, now);
    },
    // Counters alone do not wake readers; they are delivered with the next change.
    counters: ({ addresses }) => this.layer2.records.count(addresses),

    "announced-by": ({ node, addresses }, { steadyMs }) =>
      this.traffic.announcedBy(node, addresses, steadyMs),
    "kernel-found": ({ found }, { steadyMs }) => this.kernel.found(found, steadyMs),
    kernel: (event) => {
      this.kernel.applied(event);
      this.traffic.applied(event);
    },
    neighbours: ({ unresolved }) => this.#returnPaths.setUnresolved(unresolved),
    "paths-probed": ({ returned }, now) => {
      const { revision } = this.traffic.paths;
      this.traffic.probed(returned, this.#isCutOff, now);
      if (this.traffic.paths.revision !== revision) this.kernel.changed();
    },
    "flows-counted": ({ counts }) => this.egress.counted(counts),
    "checks-counted": ({ count }, { steadyMs }) => {
      if (this.traffic.checksCounted(count, steadyMs)) this.kernel.changed();
    },

    "routes-progressed": ({ services }, now) => {
      this.bgp.progressed(services, { now, isStarting: this.#phase === "starting" });
      for (const service of services.keys()) this.delivery.proofs?.changed(service);
    },
    "bgp-sessions": ({ sessions, imports }) => {
      this.#bgpView = { sessions, imports };
      this.bfd.setSessions(sessions);
      if (this.#routers.setSessions(sessions)) this.delivery.proofs?.allChanged();
      const isRouting = sessions.some(({ state }) => state === "Established") || undefined;
      this.#do({ do: "set-facts", facts: { isRouting } });
      this.#do({ do: "publish" });
    },
    // Routers may take the end of BFD for a failure, so it ends after BGP.
    "bgp-stopped": (_, { steadyMs }) => {
      this.bfd.setPeers([], []);
      this.kernel.leave(steadyMs);
    },
    bfd: ({ sessions }) => this.bfd.update(sessions),
    problem: ({ message }) => this.#log("warn", message),
    ready() {},
  };

  // Deciding

  #arrived(what: "synced" | "settled", now: Moment): void {
    if (what === "settled") {
      this.members.settle();
      this.#deadNodes.start();
      this.#outdated.add("nodes");
      this.#do({ do: "publish" });
    }
    this.#awaited.delete(what);
    if (this.#awaited.size > 0 || this.#phase !== "waiting") return;
    this.#phase = "checking";
    this.#updateFacts(now);
    this.#findAnnounced();
    this.#startIfChecked(now);
  }

  #startIfChecked(now: Moment): void {
    const { checksDelivery, netAdmin, hasDataPlane } = this.#settings;
    if (hasDataPlane && (checksDelivery || netAdmin)) {
      this.#updateFacts(now);
      // Only their facts tell which speakers can check this node, and which take packets from it.
      const awaitsFacts =
        this.#announcements.serviceCount > 0 && this.#facts.nextDeadline(now.steadyMs) < Infinity;
      if (awaitsFacts) return;
      if (this.delivery.nextDeadline() <= now.steadyMs) this.delivery.tick(now.steadyMs);
      const { knowsNodes } = this.traffic;
      const isPrepared = this.traffic.prepare(this.#nodeFacts, now);
      if (this.traffic.knowsNodes !== knowsNodes) this.kernel.decide(now.steadyMs);
      if (!isPrepared || this.delivery.isAwaited) return;
    }
    this.#phase = "starting";
    this.#outdated.add("nodes").add("peers");
    this.#decide(now);
    this.#pausedUntil = 0;
    this.#do({ do: "publish" });
    this.#log("info", "caches complete", {
      services: this.#announcements.serviceCount,
      nodes: this.#nodes.size,
    });
  }

  /** What was announced before this speaker started. MetalLB's speakers never probe, and old ones write no status. */
  #findAnnounced(): void {
    const statuses = this.#earlyStatuses.splice(0);
    for (const { service, addresses } of statuses) this.#announcements.setAnnounced(service, addresses);
    const isMetallbThere = this.members.list().some(({ gossip, isCapable }) => gossip && !isCapable);
    if (!isMetallbThere || statuses.length > 0) return;
    for (const service of this.#announcements.services()) this.#announcements.setAnnounced(service);
  }

  #tick(now: Moment): void {
    if (this.kernel.nextDeadline() <= now.steadyMs) this.kernel.decide(now.steadyMs);
    if (this.#phase === "waiting" || this.#phase === "stopped") return;
    if (this.members.nextDeadline() <= now.steadyMs) this.#reviewMembers(now.steadyMs);
    if (this.#deadNodes.nextDeadline() <= now.steadyMs) this.#deadNodes.tick(now.steadyMs);
    if (this.#phase === "checking") {
      this.#startIfChecked(now);
      return;
    }
    // Not earlier: the first routes are reported in between.
    if (this.#phase === "starting") this.#do({ do: "delete-old-statuses" });
    this.#phase = "running";
    this.layer2.tick(now);
    this.bgp.records.tick(now);
    this.traffic.tick(now.steadyMs);
    this.traffic.paths.tick(now.steadyMs);
    if (this.#decideAgainAt <= now.steadyMs) this.#outdated.add("nodes");
    if (this.#nextDecision() <= now.steadyMs) this.#decide(now);
    else if (this.delivery.nextDeadline() <= now.steadyMs) {
      if (this.delivery.isOutdated) this.#advance.changed();
      this.delivery.tick(now.steadyMs);
    } else if (this.#advance.nextDeadline() <= now.steadyMs) this.#advance.tick(now.steadyMs);
    const { proofs } = this.delivery;
    if (proofs && proofs.nextDeadline() <= now.steadyMs) proofs.tick(now);
  }

  #nextDecision(): SteadyMs {
    if (this.#outdated.size > 0) return -Infinity;
    return Math.min(this.#decideAgainAt, this.#areServicesChanged ? this.#pausedUntil : Infinity);
  }

  #decide(now: Moment): void {
    const { steadyMs } = now;
    const isAnnouncedAgain = this.#outdated.has("announcements");
    const wasOutdated = this.#outdated.size > 0;
    this.#refresh(now);
    const { layer2, routes, areBackupsChanged } = this.#announcements.decide(now);
    this.traffic.decided(layer2, this.#nodeFacts, now);
    this.egress.setNodes(this.#nodeFacts);
    if (this.#settings.netAdmin) this.kernel.changed();
    this.layer2.decided(layer2, { now, isStarting: this.#phase === "starting" });
    if (areBackupsChanged) this.#sendBackups();
    if (isAnnouncedAgain) this.layer2.announceAgain();
    if (routes.length > 0) this.#do({ do: "change-routes", changes: routes });
    this.#do({ do: "check-proxy", checks: this.#announcements.proxyChecks() }, { do: "count-decision" });
    if (wasOutdated || routes.length > 0) this.#do({ do: "publish" });

    this.#areServicesChanged = false;
    const pauseMs = Math.floor(this.#announcements.serviceCount / servicesPerPauseMs);
    this.#pausedUntil = steadyMs + Math.min(pauseMaxMs, pauseMs);
    const at = Math.min(this.#announcements.nextDeadline(), this.#facts.nextDeadline(steadyMs));
    // Elections read the wall clock, which counts whole milliseconds, and may be one behind when the timer fires.
    this.#decideAgainAt = Math.min(
      Math.max(steadyMs, at) + 1,
      this.traffic.nextDecision(),
      this.#settling.untilMs > steadyMs ? this.#settling.untilMs : Infinity,
    );
  }

  /** Stores what changed about the configuration and the nodes, for elections and routes. */
  #updateFacts(now: Moment): void {
    assert(this.#config, "the configuration comes before the first decision");
    if (this.#config !== this.#configInForce)
      for (const each of [this.#announcements, this.traffic]) each.setConfig(this.#config);
    this.#configInForce = this.#config;
    if (this.#outdated.has("nodes")) {
      this.#nodeFacts = nodeFacts(this.#nodes.values(), (name) => this.#speakerOn(name, now));
      this.#announcements.setNodes(this.#nodeFacts);
      this.#updateSettling(now.steadyMs);
    }
    if (this.#outdated.size === 0) return;
    const macs = this.node.interfaces?.map(({ mac }) => mac).filter((mac) => mac !== "");
    this.delivery.setNodes(this.#nodeFacts, macs ?? []);
    const { nodeName } = this.#settings;
    if (this.#nodeFacts.some(({ standIn, isShuttingDown }) => standIn === nodeName && isShuttingDown))
      this.#do({ do: "end-stand-in" });
  }

  /** Passes on what changed about the configuration and the nodes. */
  #refresh(now: Moment): void {
    this.#updateFacts(now);
    const [config, outdated] = [this.#config as Config, this.#outdated];
    const { nodeName: name, recordOnly } = this.#settings;
    if (!recordOnly && outdated.size > 0) {
      const { pools, l2Advertisements } = config;
      const own = pools.filter((pool) => electDhcpNode(pool, l2Advertisements, this.#nodeFacts) === name);
      this.#do({ do: "run-dhcp", own, pools });
    }
    if (!recordOnly && (outdated.has("config") || outdated.has("peers"))) {
      const node = this.#nodes.get(name) ?? { name, labels: {}, annotations: {} };
      const peers = peersOf(node, config.peers);
      this.#do({ do: "set-peers", peers, isDraining: isDraining(node) });
      this.bfd.setPeers(peers, config.bfdProfiles);
    }
    outdated.clear();
  }

  #speakerOn(name: string, now: Moment): Pick<NodeFacts, "hasSpeaker" | "facts"> {
    const isAlive = this.members.isAlive(name);
    const { state, by } = this.members.get(name) ?? {};
    const standing = {
      isAlive,
      hasFailed: state === "dead" && by !== "pod",
      isCapable: this.members.isCapable(name),
    };
    return { hasSpeaker: isAlive, facts: this.#facts.of(name, standing, now) };
  }

  /** A member that finds this node dead informs its backups first. */
  #sendBackups(): void {
    const nodes = this.#announcements.backups();
    if (nodes.join() === this.#backups) return;
    this.#backups = nodes.join();
    this.#do({ do: "set-backups", nodes });
  }

  // Services

  #setService({ service, view, previous }: EventOf<"service">): void {
    if (view) this.#services.set(service, view);
    else this.#services.delete(service);
    // Other types have no class; their external IPs are announced if a pool allows it.
    const isOurs =
      view?.type !== "LoadBalancer" || (view.loadBalancerClass ?? "") === this.#settings.loadBalancerClass;
    this.#announcements.setService(service, isOurs ? view : undefined);
    this.#serviceChanged(service);
    if (!view || !previous) return;
    const { addresses, announcedAgain } = serviceAnnotations;
    const isChanged = (annotation: string) =>
      view.annotations[annotation] !== previous.annotations[annotation];
    if (isChanged(addresses.name)) this.layer2.writeStatus(service);
    if (isChanged(announcedAgain.name) && announcedAgain.name in view.annotations)
      this.layer2.announceAgain([...view.ingress, ...(view.externalIPs ?? [])]);
  }

  #serviceChanged(service: string): void {
    this.delivery.serviceChanged(service);
    this.traffic.serviceChanged(service);
    this.egress.serviceChanged(service);
    if (this.#settings.netAdmin) this.kernel.changed();
    this.#servicesChanged(true);
  }

  #servicesChanged(isChanged: boolean): void {
    this.#areServicesChanged ||= isChanged;
  }

  // Other speakers

  #setPods({ pods }: EventOf<"pods">, wallMs: WallMs): void {
    const { members } = this;
    this.#deadNodes.membersChanged();
    members.setPods(pods, wallMs);
    this.#outdated.add("nodes");
    this.#do(
      { do: "set-ring", peers: ringPeers(this.#settings, members, this.#nodes) },
      { do: "join", addresses: members.list().map(({ address }) => address) },
      this.#probeRate(),
    );
  }

  #setRingMember({ node, state, lastHeardAt, at, isAnswering }: EventOf<"member">, now: Moment): void {
    if (isAnswering) {
      this.members.setOutsideRing(node, lastHeardAt, momentAt(at, now));
      this.#leftRing(node);
      this.#reviewMembers(now.steadyMs);
      return;
    }
    this.#log("info", memberMessages[state], { member: node, state });
    // After a partition both sides may have announced, so the remaining announcer sends its frames again.
    if (this.members.updateFromRing(node, state, lastHeardAt, momentAt(at, now)))
      this.#outdated.add("announcements");
    this.#outdated.add("nodes");
    if (state === "alive") this.layer2.speakerBack(node);
    else this.layer2.speakerLost(node);
    // So MetalLB's speakers learn of a failure as fast as ours.
    if (state === "dead") this.#do({ do: "declare-dead", node });
    this.#reviewMembers(now.steadyMs);
  }

  #setGossipMember({ member }: EventOf<"gossip">, now: Moment): void {
    const { node } = member;
    const previous = this.members.get(node)?.state;
    if (this.members.updateFromMemberlist(member, now)) this.#outdated.add("announcements");
    const { state, by } = this.members.get(node) ?? {};
    if (state !== previous) this.#outdated.add("nodes");
    this.#do({ do: "set-gone", nodes: this.members.goneForMemberlist() });
    this.#reviewMembers(now.steadyMs);
    if (member.state === "suspect" && by === "ring" && state === "alive")
      this.#do({ do: "confirm-alive", node });
  }

  /** Requests are lost until the rules are in place, so this does not wait. */
  #deadNodesChanged(now: SteadyMs): void {
    this.#updateSettling(now);
    this.kernel.decide(now);
    const names = [...this.#deadNodes.names].join();
    if (names === this.#deadNames) return;
    this.#deadNames = names;
    this.#outdated.add("nodes");
  }

  #updateSettling(now: SteadyMs): void {
    const isCutOff = this.#isCutOff && this.members.list().length > 0;
    this.#settling.update(this.#nodeFacts, this.#deadNodes.names, isCutOff, now);
  }

  #reviewMembers(steadyMs: SteadyMs): void {
    this.#deadNodes.membersChanged();
    for (const node of this.members.review(steadyMs)) this.#leftRing(node);
    this.#do(this.#probeRate(), { do: "publish" });
  }

  #leftRing(node: string): void {
    this.#log("warn", "speaker is alive, but its heartbeats do not arrive", { member: node });
    this.layer2.speakerBack(node);
    this.#outdated.add("nodes").add("announcements");
  }

  /** A ring that misses heartbeats may need memberlist's verdict. */
  #probeRate(): SpeakerAction {
    return { do: "probe-rarely", isRare: this.members.areAllInRing && !this.node.ring?.hasSilentTarget };
  }

  #setFacts({ node, facts: bytes }: EventOf<"facts">, now: Moment): void {
    const facts = decodeSpeakerFacts(bytes);
    if (typeof facts === "string") {
      this.#log("warn", "cannot read the facts of a speaker", { member: node, fault: facts });
      return;
    }
    if (node === this.#settings.nodeName) this.node.facts = facts;
    this.layer2.setMacs(node, facts.macs ?? [], now);
    if (this.#facts.receive(node, facts)) this.#outdated.add("nodes");
    this.#do({ do: "publish" });
  }

  /** MetalLB's speakers do not report their MACs, but the kernel knows them from memberlist packets. */
  #isMetallbSpeaker(mac: string): boolean {
    const others = this.members.list().filter(({ isCapable }) => !isCapable);
    if (others.length === 0) return false;
    const macs = this.#tables.neighbourMacs();
    return others.some(({ address }) => macs.get(address) === mac);
  }

  #do(...actions: SpeakerAction[]): void {
    this.#actions.push(...actions);
  }

  #log(level: "info" | "warn", message: string, fields?: Record<string, unknown>): void {
    this.#do({ do: "log", level, message, fields });
  }
}
