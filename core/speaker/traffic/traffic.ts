import { isEqual, type NetAdminState, type NodeFacts } from "#core/cluster/mod.ts";
import { emptied, type KernelState } from "#core/kernel/mod.ts";
import type { Layer2Change } from "#core/l2/election/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import {
  type AddressRule,
  type Advertisements,
  movesIn,
  noRules,
  portKey,
  RecentAnnouncers,
  trafficTableNames,
  trafficTables,
} from "#core/traffic/mod.ts";
import type { Announcements } from "../announcements.ts";
import type { OwnedAddress } from "../data_plane.ts";
import type { SpeakerAction, SpeakerEvent } from "../events.ts";
import type { DeadNodes } from "../members/dead_nodes.ts";
import type { Members } from "../members/members.ts";
import type { Settling } from "../members/settling.ts";
import type { KernelArea, Part, View } from "../part.ts";
import { BucketTables, type TrafficSettings, udpLearningMs } from "./bucket_tables.ts";
import { Bypass } from "./bypass.ts";
import { PassingNodes, restartLimitMs } from "./passing_nodes.ts";
import { Paths } from "./paths.ts";

/** An address waits for its rules no longer than this. The old announcer answers meanwhile, for 10 s at most. */
export const rulesLimitMs = 5_000;

type Answer = Extract<SpeakerAction, { do: "answer" }>;

/** An address that waits for the probe of its path, and for its rules. */
interface HeldAddress {
  /** The node that still serves it. */
  readonly from: string;
  /** Undefined while the path is probed. */
  revision: number | undefined;
  readonly untilMs: SteadyMs;
  /** If this node stands in for that one, it goes on with that. */
  readonly order: OwnedAddress | undefined;
}

/** The part with the counters and the moves. It holds an address back from the data plane until its rules are in place. */
export class Traffic implements Part {
  /** Undefined without NET_ADMIN. */
  state: NetAdminState | undefined;
  /** Until then the counters are those of the previous speaker. */
  isCounting = false;
  readonly buckets: BucketTables;
  readonly paths: Paths;
  readonly bypass = new Bypass();
  readonly #node: string;
  readonly #answersPing: boolean;
  readonly #announcers: RecentAnnouncers;
  readonly #counted = new Set<string>();
  #nodes: ReadonlyMap<string, NodeFacts> = new Map();
  readonly #passing: PassingNodes;
  #lastNodes: readonly NodeFacts[] = [];
  /** Of the paths that the buckets have. */
  #pathsRevision = 0;
  /** The gateways that the buckets have, or would have without the probes. */
  #bucketGateways: readonly string[] = [];
  /** The addresses that have buckets, and need no list of announcers. */
  #shared: ReadonlySet<string> = new Set();
  /** Until when the start waits for the first buckets. */
  #startAtMs: SteadyMs | undefined;
  /** By Service: the ports on its addresses. */
  readonly #open = new Map<string, readonly string[]>();
  readonly #changedServices = new Set<string>();
  #rules = noRules;
  /** Undefined until the first decision. */
  #wanted: KernelState | undefined;
  /** Whether the kernel has had this speaker's buckets, and whether other nodes may pass packets to it. */
  #hadBuckets = false;
  #passesOn = false;
  #isOutdated = false;
  /** The rules of the previous speaker on this node: undefined until they are read, and empty after the next decision. */
  #found: readonly AddressRule[] | undefined;
  /** Earlier announcers that have no speaker's Pod, so that nobody would notice their death; and since when. */
  #stopped = new Map<string, SteadyMs>();
  readonly #held = new Map<string, HeldAddress>();
  #answer: Answer | undefined;

  constructor(
    settings: TrafficSettings,
    private readonly announcements: Announcements,
    private readonly members: Pick<Members, "get" | "isAlive" | "isCapable">,
    private readonly deadNodes: Pick<DeadNodes, "isDead">,
    private readonly settling: Pick<Settling, "isSettled">,
    private readonly actions: SpeakerAction[],
    /** Passes the shares on, and returns the revision that has them, unless they are in place. */
    private readonly updateKernel: (now: SteadyMs) => number | undefined,
  ) {
    const { nodeName, netAdmin } = settings;
    const mayBePassed = (key: string): boolean => {
      if (netAdmin?.keepConnectionsMs !== 0) return true;
      const service = announcements.announced(key);
      return service?.callers !== undefined || this.buckets.isOn(service);
    };
    this.paths = new Paths(nodeName, announcements, actions, mayBePassed);
    this.buckets = new BucketTables(settings, announcements, this.paths);
    this.#passing = new PassingNodes(nodeName, deadNodes);
    this.#node = nodeName;
    this.#answersPing = netAdmin?.answersPing ?? false;
    this.state = netAdmin && {
      keepConnectionsMs: netAdmin.keepConnectionsMs,
      avoidsDeadNodes: netAdmin.avoidsDeadNodes || undefined,
    };
    this.#announcers = new RecentAnnouncers(nodeName, netAdmin?.keepConnectionsMs ?? 0);
  }

  get reads(): readonly KernelArea[] {
    // The links show where clients come in.
    return this.state ? ["links", ...(this.#found ? [] : trafficTableNames)] : [];
  }

  decide({ found }: View): void {
    const tables = trafficTableNames.flatMap((name) => found[name] ?? []);
    if (!this.#found && tables.length === trafficTableNames.length) this.#found = tables.flatMap(movesIn);
  }

  kernel(): KernelState | undefined {
    return this.#wanted;
  }

  /** The tables stay during a move, and while nodes share a Service. */
  leftBehind(now: SteadyMs): KernelState | undefined {
    const isMoving = this.#rules.moved.some(
      ({ receivesUntilMs = now, passOn }) => Math.max(receivesUntilMs, passOn?.untilMs ?? now) > now,
    );
    return isMoving || this.#shared.size > 0 ? this.#wanted : this.#wanted && emptied(this.#wanted);
  }

  setConfig(config: Advertisements): void {
    if (!this.state) return;
    this.buckets.setConfig(config);
    for (const service of [...this.announcements.services(), ...this.#open.keys()])
      this.serviceChanged(service);
  }

  /** The Service or its endpoints. */
  serviceChanged(service: string): void {
    if (!this.state) return;
    this.buckets.serviceChanged(service);
    this.paths.serviceChanged(service);
    this.#changedServices.add(service);
  }

  /** A speaker that starts announces only when this is true: traffic that it attracts may belong to other nodes. */
  prepare(nodes: readonly NodeFacts[], now: Moment): boolean {
    if (!this.state) return true;
    this.#startAtMs ??= now.steadyMs + rulesLimitMs;
    this.#updatePaths(nodes);
    this.paths.tick(now.steadyMs);
    // The previous speaker's buckets stay until this one has proved its paths.
    const isProved = !this.paths.isInDoubt();
    if (isProved) this.#updateBuckets(now);
    this.updateKernel(now.steadyMs);
    const isReady = isProved && this.#found && (this.#shared.size === 0 || this.#hadBuckets);
    return isReady || now.steadyMs >= this.#startAtMs;
  }

  /** Another node's ServiceL2Status has begun to name these addresses, or it hands them over. */
  announcedBy(node: string, addresses: readonly string[], now: SteadyMs): void {
    // About itself this node knows better, and sooner.
    if (!this.state || node === this.#node) return;
    for (const address of addresses) {
      const current = this.#announcers.current(address);
      if (current === node || (this.#wanted && !this.#counted.has(address))) continue;
      if (current === this.#node && this.#isElected(address) && this.#isNoNews(node, address, now)) continue;
      this.#announcers.announced(address, node, now);
      if (this.#isElected(address)) this.#announcers.announced(address, this.#node, now);
      this.#isOutdated ||= this.#isElected(address) || this.#announcers.own(address) !== undefined;
    }
  }

  /**
   * The handover has ended. Until then this node's rules stay as they are: the next announcer may not have its own yet,
   * and would reset what it is sent.
   */
  released(address: string, to: string, now: SteadyMs): void {
    if (!this.#isElected(address)) this.announcedBy(to, [address], now);
  }

  /** Call it with the changes of each decision, before they reach the data plane. */
  decided(changes: readonly Layer2Change[], nodes: readonly NodeFacts[], moment: Moment): void {
    if (!this.state) return;
    const now = moment.steadyMs;
    this.#updatePaths(nodes);
    this.#updateBuckets(moment);
    const arrivals = new Map<string, string>();
    let isCountedChanged = false;
    for (const change of changes) {
      const { address, after } = change;
      isCountedChanged ||= this.#counted.has(address) !== (after !== undefined);
      if (after) this.#counted.add(address);
      else this.#counted.delete(address);
      const from = this.#follow(change, now);
      if (from !== undefined) arrivals.set(address, from);
    }
    for (const rule of this.#found ?? []) this.#continue(rule);
    this.#found &&= [];
    this.#update(now, isCountedChanged ? [...this.#counted] : this.#rules.counted, this.#openPorts());
    this.#hold(arrivals, now);
    this.#release(({ from }) => !this.#isUp(from));
  }

  /** An address waits for its rules only until they have been tried. */
  applied({
    revision,
    parts: { buckets, counters, probes, "dead-pods": deadPods },
    lacking,
  }: Extract<SpeakerEvent, { type: "kernel" }>): void {
    this.#release((held) => (held.revision ?? Infinity) <= revision);
    const lacksDup = lacking.includes("passing") || undefined;
    if (lacksDup) this.buckets.giveUp();
    this.paths.applied(probes, lacksDup ?? false);
    this.#hadBuckets ||= buckets !== undefined;
    this.isCounting ||= counters === "done";
    const failed = [lacksDup ? "done" : buckets, counters, probes, deadPods].find(
      (result) => typeof result === "object",
    );
    this.#report({ problem: failed?.error, lacksDup });
  }

  probed(returned: readonly string[], isCutOff: boolean, now: Moment): void {
    this.paths.probed(returned, isCutOff);
    if (!this.#wanted) return;
    if (this.paths.revision !== this.#pathsRevision) {
      this.#updateBuckets(now);
      this.#update(now.steadyMs, this.#rules.counted, this.#rules.open);
    }
    this.#awaitRules(now.steadyMs);
  }

  /** Returns true if the verdict about the proxy has changed. */
  checksCounted(count: number, now: SteadyMs): boolean {
    const { isBypassed } = this.bypass;
    if (this.state?.problem === undefined) this.bypass.counted(count, now);
    this.#report({ ebpfProxy: this.bypass.isBypassed ? "a proxy" : undefined });
    return this.bypass.isBypassed !== isBypassed;
  }

  /** Whether another node's rules are in place, also while its speaker restarts. */
  isPassing(node: string): boolean {
    return this.#passing.has(node);
  }

  /** Whether {@link isPassing} and the paths can be asked. */
  get knowsNodes(): boolean {
    return this.buckets.rules !== undefined;
  }

  /** How many addresses are counted. */
  get addressCount(): number {
    return this.#counted.size;
  }

  /** When to call {@link decided} again, although nothing has changed. */
  nextDecision(): SteadyMs {
    return Math.min(this.buckets.nextDeadline(), this.#passing.nextDeadline());
  }

  nextDeadline(): SteadyMs {
    if (this.#isOutdated) return -Infinity;
    const [first] = this.#held.values();
    return Math.min(first?.untilMs ?? Infinity, Math.min(...this.#stopped.values()) + restartLimitMs);
  }

  tick(now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    this.#update(now, this.#rules.counted, this.#rules.open);
    this.updateKernel(now);
    const { size } = this.#held;
    this.#release(({ untilMs }) => untilMs <= now);
    const message = "nft takes too long; announcing without its rules may cut connections";
    if (this.#held.size < size) this.actions.push({ do: "log", level: "warn", message });
  }

  /** Takes the addresses that wait for rules out of an order for the data plane. */
  withoutHeld(action: SpeakerAction): SpeakerAction {
    if (action.do !== "answer" || !this.state) return action;
    this.#answer = action;
    if (this.#held.size === 0) return action;
    const addresses = action.addresses.flatMap(
      (order) => (this.#held.get(order.address) ?? { order }).order ?? [],
    );
    return { ...action, addresses };
  }

  /** If this node is drained: the addresses whose connections it may still serve, also while they are idle. */
  drainedAddresses(now: SteadyMs): Set<string> | undefined {
    if (!this.#nodes.get(this.#node)?.isDraining) return undefined;
    const isServed = (address: string): boolean =>
      this.#shared.has(address) ||
      this.#announcers.current(address) === this.#node ||
      (this.#announcers.own(address)?.untilMs ?? now) > now;
    return new Set(this.#counted.values().filter(isServed));
  }

  #updatePaths(nodes: readonly NodeFacts[]): void {
    const isChanged = nodes !== this.#lastNodes;
    if (isChanged) this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    this.#lastNodes = nodes;
    this.paths.update(isChanged ? nodes : undefined);
  }

  #updateBuckets(now: Moment): void {
    const { buckets, paths } = this;
    const before = buckets.rules;
    const areNodesChanged =
      paths.revision !== this.#pathsRevision || this.#passing.nextDeadline() <= now.steadyMs;
    if (areNodesChanged) buckets.setNodes(this.#passing.among(this.#lastNodes, now.steadyMs));
    this.#pathsRevision = paths.revision;
    buckets.update(now);
    const { rules } = buckets;
    if (!rules || (rules === before && !areNodesChanged)) return;
    this.#shared = new Set(rules.ports.map(({ address }) => address));
    const byLink = new Map(this.#shared.values().map((address) => [paths.linkOf(address), address]));
    this.#bucketGateways = [...byLink.values()].flatMap((address) =>
      this.#lastNodes.flatMap(({ name }) => paths.possibleGateway(name, address) ?? []),
    );
  }

  #report(change: Partial<NetAdminState>): void {
    if (!this.state) return;
    const state = { ...this.state, ...change };
    const passesOn = this.#hadBuckets && !(state.problem ?? state.ebpfProxy ?? state.lacksDup);
    if (passesOn !== this.#passesOn)
      this.actions.push({ do: "set-facts", facts: { passesOn: passesOn || undefined } });
    if (!isEqual(state, this.state)) this.actions.push({ do: "publish" });
    this.#passesOn = passesOn;
    this.state = state;
  }

  #openPorts(): readonly string[] {
    let isChanged = false;
    for (const service of this.#changedServices) {
      const ports = this.announcements.known(service).view?.ports.map(portKey) ?? [];
      const open = this.announcements
        .addressesOf(service)
        .flatMap((address) => ports.map((port) => `${address} . ${port}`));
      isChanged ||= !isEqual(open, this.#open.get(service) ?? []);
      if (open.length > 0) this.#open.set(service, open);
      else this.#open.delete(service);
    }
    this.#changedServices.clear();
    return isChanged ? [...this.#open.values()].flat() : this.#rules.open;
  }

  /** Its speaker is alive, or another stands in for it. */
  #isUp(node: string): boolean {
    return this.#nodes.get(node)?.hasSpeaker ?? false;
  }

  #isElected(address: string): boolean {
    return this.announcements.addresses.get(address)?.entry?.place === "first";
  }

  /** A stand-in hands over too, but had no connections. And one move is told of several times. */
  #isNoNews(from: string, address: string, now: SteadyMs): boolean {
    if (this.#nodes.get(from)?.facts?.standsInFor === this.#node) return true;
    const [last] = this.#announcers.before(address);
    return last?.node === from && now < last.sinceMs + udpLearningMs;
  }

  /** Returns the old announcer if this node takes the address from one that still answers. */
  #follow({ address, before, after }: Layer2Change, now: SteadyMs): string | undefined {
    const announcers = this.#announcers;
    if (!after) return void announcers.forget(address);
    if (after.place !== "first" || before?.place === "first") return undefined;
    const current = announcers.current(address);
    const incumbents = after.services.map((service) => this.announcements.incumbentOf(service));
    // While this node waited for its proxy, the others counted on it. So the winner without it may never have announced.
    const hasWaited = before?.whyIneligible?.code === "announce.serving-unproven";
    const from =
      (hasWaited && current) || (before?.winner ?? current ?? incumbents.find(Boolean) ?? this.#node);
    announcers.announced(address, from, now);
    announcers.announced(address, this.#node, now);
    return from !== this.#node && this.#isUp(from) ? from : undefined;
  }

  /** Goes on with a move that began before this speaker started. */
  #continue({ address, receivesUntilMs, passOn }: AddressRule): void {
    if (!this.#counted.has(address)) return;
    // An earlier release may have chosen another link.
    const next = this.#lastNodes.find(({ addresses = [], facts }) =>
      [...addresses, ...(facts?.linkAddresses ?? [])].includes(passOn?.gateway ?? ""),
    )?.name;
    const current = this.#announcers.current(address);
    // While this speaker was away, another node may have had the address.
    const later = current === this.#node ? this.#announcers.before(address) : [];
    const found = [
      { node: this.#node, untilMs: receivesUntilMs },
      { node: next, untilMs: passOn?.untilMs },
    ].flatMap(({ node, untilMs }) =>
      node && untilMs && node !== current && !later.some((each) => each.node === node)
        ? { node, sinceMs: -Infinity, untilMs }
        : [],
    );
    this.#announcers.setEarlier(address, [...later, ...found]);
  }

  #update(now: SteadyMs, counted: readonly string[], open: readonly string[]): void {
    this.#isOutdated = false;
    const stopped = new Map<string, number>();
    this.#announcers.prune(now, (node) => {
      if (this.members.isAlive(node)) return !this.members.isCapable(node);
      if (this.#nodes.get(node)?.standIn !== undefined) return false;
      if (this.members.get(node)) return this.deadNodes.isDead(node) && this.settling.isSettled(now);
      const since = this.#stopped.get(node) ?? now;
      const isGone = now >= since + restartLimitMs;
      if (!isGone) stopped.set(node, since);
      return isGone;
    });
    this.#stopped = stopped;
    this.paths.setUsed(new Set([...this.#bucketGateways, ...this.#gatewaysOfMoves()]));
    const rules = [...this.#announcers.moved()].flatMap((address) => this.#ruleOf(address) ?? []);
    const moved = isEqual(rules, this.#rules.moved) ? this.#rules.moved : rules;
    const isSame =
      moved === this.#rules.moved && counted === this.#rules.counted && open === this.#rules.open;
    if (this.#wanted && isSame) return;
    this.#rules = { counted, open, moved };
    this.#wanted = trafficTables(this.#rules, this.#answersPing);
  }

  *#gatewaysOfMoves(): Generator<string> {
    const announcers = this.#announcers;
    for (const address of announcers.moved()) {
      const nodes = announcers.before(address).map(({ node }) => node);
      if (announcers.own(address)) nodes.push(announcers.current(address) ?? "");
      yield* nodes.flatMap((node) => this.paths.possibleGateway(node, address) ?? []);
    }
  }

  #ruleOf(address: string): AddressRule | undefined {
    if (this.#shared.has(address)) return undefined;
    const receivesUntilMs = this.#announcers.own(address)?.untilMs;
    const passOn = this.#passOn(address);
    if (receivesUntilMs === undefined) return passOn && { address, passOn };
    const announcer = this.paths.gatewayTo(this.#announcers.current(address) ?? "", address);
    return { address, receivesUntilMs, announcer, passOn };
  }

  #passOn(address: string): AddressRule["passOn"] {
    for (const { node, sinceMs, untilMs } of this.#announcers.before(address, (node) => this.#isUp(node))) {
      const gateway = this.paths.gatewayTo(node, address);
      if (gateway === undefined || this.deadNodes.isDead(node)) continue;
      // A UDP flow does not end when its Pod does: it would be passed on to nowhere for as long as it sends.
      const isServed = this.announcements.isServedBy(address, node) && !this.#nodes.get(node)?.failsCheck;
      const learnsUdpUntilMs = isServed ? Math.min(sinceMs + udpLearningMs, untilMs) : undefined;
      return { gateway, untilMs, learnsUdpUntilMs };
    }
    return undefined;
  }

  /** An address that the data plane still answers for, because its handover has not ended, is not taken away. */
  #hold(arrivals: ReadonlyMap<string, string>, now: SteadyMs): void {
    const orders = new Map(
      arrivals.size > 0 ? this.#answer?.addresses.map((order) => [order.address, order]) : [],
    );
    for (const [address, from] of arrivals) {
      const order = orders.get(address);
      if (this.#shared.has(address) || order?.yieldingTo !== undefined || this.#held.has(address)) continue;
      if (this.#announcers.before(address).length > 0)
        this.#held.set(address, { from, order, revision: undefined, untilMs: now + rulesLimitMs });
    }
    this.#awaitRules(now);
  }

  /** Once its path is known, an address waits only for rules that pass packets on. */
  #awaitRules(now: SteadyMs): void {
    const revision = this.updateKernel(now);
    const isOver = new Set<HeldAddress>();
    for (const [address, held] of this.#held) {
      const gateway = this.paths.possibleGateway(held.from, address);
      if (held.revision !== undefined || (gateway && this.paths.isInDoubt(gateway))) continue;
      held.revision = this.#passOn(address) && revision;
      if (held.revision === undefined) isOver.add(held);
    }
    this.#release((held) => isOver.has(held));
  }

  #release(isOver: (held: HeldAddress) => boolean): void {
    const { size } = this.#held;
    for (const [address, held] of this.#held) if (isOver(held)) this.#held.delete(address);
    if (this.#held.size < size && this.#answer) this.actions.push(this.#answer);
  }
}
