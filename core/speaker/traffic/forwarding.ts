/*
 * The part "forwarding" of the speaker. It tracks which nodes have announced each layer 2 address, and requests the
 * nftables rules that forward existing connections to them after a move. core/traffic/forwarding.ts explains the
 * method. The same tables also count the traffic of each address.
 *
 * When this node takes an address from a node that still answers, the announcement is delayed until the rules are in
 * place. Otherwise the first packets would arrive too early, and their connections would be reset.
 */
import type { NodeFacts } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { emptied, isAbsent, type KernelState } from "#core/kernel/mod.ts";
import type { Layer2Change } from "#core/l2/election/mod.ts";
import { restartLimitMs, rulesLimitMs, type SteadyMs, udpLearningMs } from "#core/time/mod.ts";
import {
  type AddressRule,
  movesIn,
  noRules,
  RecentAnnouncers,
  trafficTableNames,
  trafficTables,
} from "#core/traffic/mod.ts";
import { type KernelArea, log } from "../events.ts";
import { type Handlers, hasNetAdmin, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { OpenPorts } from "./open_ports.ts";

/** An address whose announcement waits for a path probe and for its rules. */
interface DelayedAddress {
  /** The node that still serves the address. */
  readonly from: string;
  readonly untilMs: SteadyMs;
  /** The number of the first ruleset that has the address's rules. It is undefined while the path is being probed. */
  ruleset?: number;
}

const inputs = {
  needs: [
    "decision",
    "config",
    "beyondPortLimit",
    "phase",
    "found",
    "applied",
    "bucketAddresses",
    "areBucketsPending",
    "paths",
    "probing",
    "nodeFacts",
    "members",
    "deadNodes",
    "isHoldDownOver",
  ],
  consults: ["announcements", "reported"],
} as const satisfies Inputs;
type ForwardingView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "forwarding". core/speaker/part.ts explains parts and their inputs. */
export const forwardingPart = optionalPart({
  inputs,
  provides: { delayedAddresses: new Set(), removedTrafficTables: 0 },
  requests: ["kernel", "kernelReads", "usedGateways", "startDelayMs"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: { kernel: trafficTables(noRules, false) },
  create: ({ settings }) => new Forwarding(settings),
});

class Forwarding {
  /** The desired kernel state, which is undefined until the first election. */
  kernel: KernelState | undefined;
  usedGateways: ReadonlySet<string> | undefined;
  /** The links are read to find the interfaces on which clients arrive. */
  kernelReads: readonly KernelArea[] = ["links", ...trafficTableNames];
  startDelayMs: number | undefined;
  readonly #node: string;
  readonly #announcers: RecentAnnouncers;
  readonly #counted = new Set<string>();
  #nodes: ReadonlyMap<string, NodeFacts> = new Map();
  /** The addresses that all nodes serve by hash buckets. They need no list of announcers. */
  #bucketAddresses: ReadonlySet<string> = new Set();
  readonly #openPorts = new OpenPorts();
  /** The rule of each address that has moved, and the next hops that it may need. */
  readonly #moves = new Map<string, { rule: AddressRule | undefined; gateways: readonly string[] }>();
  #rules = noRules;
  readonly #rulesetNumbers = new WeakMap<KernelState, number>();
  #rulesetCount = 0;
  #removedTables = 0;
  #decision: ProvidedValues["decision"] | undefined;
  /** The rules of the previous speaker on this node. They are undefined until read, and empty after the next election. */
  #found: readonly AddressRule[] | undefined;
  /** The earlier announcers without a speaker Pod, whose death nobody would notice, and since when they have none. */
  #stopped = new Map<string, SteadyMs>();
  readonly #delayed = new Map<string, DelayedAddress>();
  #decideAt: SteadyMs = Infinity;

  constructor({ nodeName, netAdmin }: SpeakerSettings) {
    this.#node = nodeName;
    this.#announcers = new RecentAnnouncers(nodeName, netAdmin?.keepConnectionsMs ?? 0);
  }

  readonly handles: Handlers<ForwardingView> = {
    "announced-by": ({ node, addresses }, view) => {
      for (const address of addresses) this.#announcedBy(node, address, view);
    },
    // This node's rules stay unchanged until the handover ends, because the next announcer may not have its own yet.
    released: ({ address, to }, view) => {
      if (!isElected(address, view)) this.#announcedBy(to, address, view);
    },
  };

  results(): Pick<ProvidedValues, "delayedAddresses" | "removedTrafficTables"> {
    return { delayedAddresses: new Set(this.#delayed.keys()), removedTrafficTables: this.#removedTables };
  }

  /** The tables stay after shutdown while connections are being forwarded, and while all nodes serve some Service. */
  leftBehind(now: SteadyMs): KernelState | undefined {
    const isMoving = this.#rules.moved.some(
      ({ receivesUntilMs = now, forwardTo }) => Math.max(receivesUntilMs, forwardTo?.untilMs ?? now) > now,
    );
    return isMoving || this.#bucketAddresses.size > 0 ? this.kernel : this.kernel && emptied(this.kernel);
  }

  nextDeadline(): SteadyMs {
    return this.#decideAt;
  }

  *decide(view: ForwardingView): Yields {
    const tables = trafficTableNames.flatMap((name) => view.found[name] ?? []);
    if (tables.length === trafficTableNames.length) this.#found ??= tables.flatMap(movesIn);
    if (this.#found) this.kernelReads = ["links"];
    this.startDelayMs = this.#found ? undefined : rulesLimitMs;
    this.#bucketAddresses = view.bucketAddresses;
    const areNodesNew = view.takeChanged("nodeFacts", "paths", "deadNodes", "bucketAddresses", "phase");
    if (areNodesNew) this.#nodes = new Map(view.nodeFacts.map((node) => [node.name, node]));
    if (view.phase === "checking") return;

    const changedServices = view.decision === this.#decision ? [] : [...view.decision.services];
    let isCountedChanged = false;
    for (const change of this.#layer2Changes(view)) {
      const { address, after } = change;
      isCountedChanged ||= this.#counted.has(address) !== (after !== undefined);
      if (after) this.#counted.add(address);
      else this.#counted.delete(address);
      this.#follow(change, view);
    }
    for (const rule of this.#found ?? []) this.#continue(rule, view);
    this.#found &&= [];
    this.#prune(view);
    const affected = areNodesNew
      ? this.#announcers.moved()
      : changedServices.flatMap((service) => view.announcements.addressesOf(service));
    const moved = this.#updateMoves(new Set([...this.#announcers.takeChanged(), ...affected]), view);
    this.#update(isCountedChanged ? [...this.#counted] : this.#rules.counted, moved, view);
    yield* this.#release(view);
    const [first] = this.#delayed.values();
    this.#decideAt = Math.min(
      first?.untilMs ?? Infinity,
      Math.min(...this.#stopped.values()) + restartLimitMs,
    );
  }

  /** The number of addresses whose traffic is counted. */
  get addressCount(): number {
    return this.#counted.size;
  }

  /** If this node is being drained, returns the addresses for which it may still have connections, including idle ones. */
  drainedAddresses(now: SteadyMs): Set<string> | undefined {
    if (!this.#nodes.get(this.#node)?.isDraining) return undefined;
    const isServed = (address: string): boolean =>
      this.#bucketAddresses.has(address) ||
      this.#announcers.current(address) === this.#node ||
      (this.#announcers.own(address)?.untilMs ?? now) > now;
    return new Set(this.#counted.values().filter(isServed));
  }

  /**
   * Returns the changed election results. An instance that starts late has missed earlier ones, so it first gets all
   * results.
   */
  #layer2Changes({ decision, announcements, phase }: ForwardingView): readonly Layer2Change[] {
    const before = this.#decision;
    this.#decision = decision;
    if (before || phase === "starting") return decision === before ? [] : decision.layer2;
    return Array.from(announcements.layer2(), (after) => ({ address: after.address, after }));
  }

  #announcedBy(node: string, address: string, view: ForwardingView): void {
    const now = view.now.steadyMs;
    const current = this.#announcers.current(address);
    // This node learns of its own announcements sooner from its elections.
    if (node === this.#node || node === current) return;
    if (this.kernel && !this.#counted.has(address)) return;
    const isOwn = isElected(address, view);
    if (current === this.#node && isOwn && this.#isRedundant(node, address, now)) return;
    this.#announcers.announced(address, node, now);
    if (isOwn) this.#announcers.announced(address, this.#node, now);
    if (this.kernel && (isOwn || this.#announcers.own(address))) this.#decideAt = now;
  }

  /** Whether the node's speaker is alive, or another speaker answers on its behalf while it restarts. */
  #isUp(node: string): boolean {
    return this.#nodes.get(node)?.hasSpeaker ?? false;
  }

  /**
   * Whether a report of a move adds nothing. One move is reported several times. And a stand-in, which answered for
   * this node during its restart, hands addresses back without having had their connections.
   */
  #isRedundant(from: string, address: string, now: SteadyMs): boolean {
    if (this.#nodes.get(from)?.facts?.standsInFor === this.#node) return true;
    const [last] = this.#announcers.before(address);
    return last?.node === from && now < last.sinceMs + udpLearningMs;
  }

  /** Records an election that this node has won, and delays the announcement if it takes the address from another node. */
  #follow({ address, before, after }: Layer2Change, view: ForwardingView): void {
    const now = view.now.steadyMs;
    const announcers = this.#announcers;
    if (!after) announcers.forget(address);
    if (after?.rank !== "first" || before?.rank === "first") return;
    const current = announcers.current(address);
    const incumbents = after.services.map((service) => view.announcements.incumbentOf(service));
    // While this node waited for its proxy, the others regarded it as the winner. The runner-up may never have
    // announced.
    const hasWaited = before?.whyIneligible?.code === "announce.serving-unproven";
    const known =
      (hasWaited && current) || (before?.winner ?? current ?? incumbents.find(Boolean) ?? this.#node);
    // The backup node may have been unable to write its ServiceL2Status.
    const from =
      (known === this.#node && startsAfterFailover(view) && view.announcements.backupOf(address)) || known;
    announcers.announced(address, from, now);
    announcers.announced(address, this.#node, now);
    if (from !== this.#node && !this.#delayed.has(address))
      this.#delayed.set(address, { from, untilMs: now + rulesLimitMs });
  }

  /** Continues the forwarding for a move that happened before this speaker started. */
  #continue({ address, receivesUntilMs, forwardTo }: AddressRule, { nodeFacts }: ForwardingView): void {
    if (!this.#counted.has(address)) return;
    // The previous speaker may have chosen another link.
    const next = nodeFacts.find(({ addresses = [], facts }) =>
      [...addresses, ...(facts?.linkAddresses ?? [])].includes(forwardTo?.gateway ?? ""),
    )?.name;
    const current = this.#announcers.current(address);
    // While this speaker was away, another node may have had the address.
    const later = current === this.#node ? this.#announcers.before(address) : [];
    const found = [
      { node: this.#node, untilMs: receivesUntilMs },
      { node: next, untilMs: forwardTo?.untilMs },
    ].flatMap(({ node, untilMs }) =>
      node && untilMs && node !== current && !later.some((each) => each.node === node)
        ? { node, sinceMs: -Infinity, untilMs }
        : [],
    );
    this.#announcers.setEarlier(address, [...later, ...found]);
  }

  #prune({ members, deadNodes, isHoldDownOver, now: { steadyMs: now } }: ForwardingView): void {
    const stopped = new Map<string, number>();
    this.#announcers.prune(now, (node) => {
      if (members.isAlive(node)) return !members.isCapable(node);
      if (this.#nodes.get(node)?.standIn !== undefined) return false;
      if (members.get(node)) return deadNodes.has(node) && isHoldDownOver;
      const since = this.#stopped.get(node) ?? now;
      const isGone = now >= since + restartLimitMs;
      if (!isGone) stopped.set(node, since);
      return isGone;
    });
    this.#stopped = stopped;
  }

  /** Works out the rules of these addresses again, and returns all rules. The list stays the same object unless one has changed. */
  #updateMoves(addresses: Iterable<string>, view: ForwardingView): readonly AddressRule[] {
    let isChanged = !this.usedGateways;
    for (const address of addresses) {
      const [rule, gateways] = [this.#ruleOf(address, view), this.#gatewaysOf(address, view)];
      const move = rule || gateways.length > 0 ? { rule, gateways } : undefined;
      if (isEqual(move, this.#moves.get(address))) continue;
      isChanged = true;
      if (move) this.#moves.set(address, move);
      else this.#moves.delete(address);
    }
    if (!isChanged) return this.#rules.moved;
    const moves = [...this.#moves.values()];
    this.usedGateways = new Set(moves.flatMap(({ gateways }) => gateways));
    const rules = moves.flatMap(({ rule }) => rule ?? []);
    return isEqual(rules, this.#rules.moved) ? this.#rules.moved : rules;
  }

  #update(counted: readonly string[], moved: readonly AddressRule[], view: ForwardingView): void {
    const { open, allOpen } = this.#openPorts.update(view);
    const isSame =
      moved === this.#rules.moved && counted === this.#rules.counted && open === this.#rules.open;
    if (this.kernel && isSame) return;
    this.#rules = {
      counted,
      open,
      allOpen,
      moved,
      delaysResets: Boolean(view.settings.netAdmin?.resetDelayMs),
    };
    const before = this.kernel?.tables;
    this.kernel = trafficTables(this.#rules, view.settings.netAdmin?.answersPing ?? false);
    for (const [name, table] of this.kernel.tables ?? [])
      if (isAbsent(table) && !isAbsent(before?.get(name) ?? table)) this.#removedTables++;
    this.#rulesetNumbers.set(this.kernel, ++this.#rulesetCount);
  }

  #gatewaysOf(address: string, view: ForwardingView): string[] {
    const announcers = this.#announcers;
    const nodes = announcers.before(address).map(({ node }) => node);
    if (announcers.own(address)) nodes.push(announcers.current(address) ?? "");
    return nodes.flatMap((node) => view.paths.possibleGateway(node, address) ?? []);
  }

  #ruleOf(address: string, view: ForwardingView): AddressRule | undefined {
    if (this.#bucketAddresses.has(address)) return undefined;
    const receivesUntilMs = this.#announcers.own(address)?.untilMs;
    const forwardTo = this.#forwardingOf(address, view);
    if (receivesUntilMs === undefined) return forwardTo && { address, forwardTo };
    const announcer = view.paths.gatewayTo(this.#announcers.current(address) ?? "", address);
    return { address, receivesUntilMs, announcer, forwardTo };
  }

  #forwardingOf(address: string, view: ForwardingView): AddressRule["forwardTo"] {
    for (const { node, sinceMs, untilMs } of this.#announcers.before(address, (node) => this.#isUp(node))) {
      const gateway = view.paths.gatewayTo(node, address);
      if (gateway === undefined || view.deadNodes.has(node)) continue;
      // A UDP flow does not end with its Pod. It would be forwarded to a node without a Pod for as long as it sends.
      const isServed = view.announcements.isServedBy(address, node) && !this.#nodes.get(node)?.failsCheck;
      const learnsUdpUntilMs = isServed ? Math.min(sinceMs + udpLearningMs, untilMs) : undefined;
      return { gateway, untilMs, learnsUdpUntilMs };
    }
    return undefined;
  }

  *#release(view: ForwardingView): Yields {
    for (const [address, delayed] of this.#delayed)
      if (!this.#mustWait(address, delayed, view)) this.#delayed.delete(address);
    const { size } = this.#delayed;
    for (const [address, { untilMs }] of this.#delayed)
      if (untilMs <= view.now.steadyMs) this.#delayed.delete(address);
    if (this.#delayed.size < size)
      yield log("warn", "nft takes too long; announcing without its rules may cut connections");
  }

  /** An address waits until its path has been probed. If it has forwarding rules or hash buckets, it then waits for the kernel's result. */
  #mustWait(address: string, delayed: DelayedAddress, view: ForwardingView): boolean {
    const isListed = this.#announcers.before(address).some(({ node }) => node === delayed.from);
    if (!isListed || !this.#isUp(delayed.from)) return false;
    if (delayed.ruleset === undefined) {
      const gateway = view.paths.possibleGateway(delayed.from, address);
      if (gateway && (!view.probing.used.has(gateway) || view.probing.awaited.has(gateway))) return true;
      if (this.#bucketAddresses.has(address)) return view.areBucketsPending;
      delayed.ruleset = this.#forwardingOf(address, view) ? this.#rulesetCount : 0;
    }
    return delayed.ruleset > (this.#rulesetNumbers.get(view.applied?.state ?? {}) ?? 0);
  }
}

function isElected(address: string, { announcements }: ForwardingView): boolean {
  return announcements.addresses.get(address)?.entry?.rank === "first";
}

/** Whether this speaker is starting after the others have declared its node failed, with no stand-in answering for it. */
function startsAfterFailover({
  phase,
  reported,
  nodeFacts,
  settings: { nodeName },
}: ForwardingView): boolean {
  if (phase !== "starting" || !reported.last(nodeName)?.flaps) return false;
  return nodeFacts.every(({ facts }) => facts?.standsInFor !== nodeName);
}
