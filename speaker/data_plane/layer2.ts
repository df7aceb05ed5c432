/*
 * The layer 2 logic of the data-plane worker. The main thread runs the election, and tells this file which addresses to
 * answer for. The worker takes over a failed node's addresses by itself if this node is their backup, so that a failover
 * does not wait for the main thread.
 *
 * An entry is one such address. A port is the ARP or NDP socket of one interface. A rival is another host that uses an
 * address.
 */
import type { TimeSource } from "#clock/mod.ts";
import {
  type ArpBudgets,
  announcedMac,
  type BurstOptions,
  CachedAnswers,
  Disputes,
  GivingWay,
  type GratuitousTiming,
  Handover,
  type Isolation,
  type Link,
  type Messenger,
  type Owned,
  OwnedTable,
  Probing,
  type Rival,
} from "#core/l2/mod.ts";
import {
  addressInField,
  type IpAddress,
  isLinkLocalPrefix,
  type Mac,
  macFromBytes,
  prefixContains,
} from "#core/net/mod.ts";
import type { BackupAddress, DataPlaneEvent, OwnedAddress } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { sendProbes } from "./arp_probes.ts";
import { DeafCards } from "./deaf_cards.ts";
import { Frames } from "./frames.ts";
import { Gateways } from "./gateways.ts";
import { Layer2Reports } from "./layer2_reports.ts";
import type { Timed } from "./loop.ts";
import type { Port } from "./port.ts";
import type { UsableLink } from "./port_protocol.ts";
import { Ports } from "./ports.ts";
import type { Problems } from "./problems.ts";
import type { AnswerPiece } from "./protocol.ts";

/** How many frames are read, and how many addresses are announced and probed, on each interface in one turn of the loop. */
const turnBudget = 64;

/**
 * A node that has just started or was isolated reports a conflict only after this many in a row. That gives it a second to
 * learn the other speakers' MACs.
 */
const unknownConflictsMax = 3;

/**
 * The main thread gets this long to learn of a failed speaker, or of the addresses that other nodes have taken while this thread was
 * paused.
 */
const catchUpMs = 1_000;

/** For an address that is new, that this node has already, or that another node answers for until this one has announced it. */
const patient: BurstOptions = { mayWait: true };

/** What {@link Layer2} needs from the worker. */
export interface Layer2Options {
  clock: TimeSource;
  report: (report: DataPlaneEvent) => void;
  problems: Problems;
  timing: GratuitousTiming;
  budgets: ArpBudgets;
  messenger: Messenger;
  /** Returns whether other nodes may count this one as failed, and announce its addresses. */
  mayCountAsFailed(now: SteadyMs): boolean;
  /**
   * Returns whether this node's link may work only for sending. The node then announces each address once and repeats nothing,
   * because each frame would take the clients away from a working node, which defends an address only every ten seconds.
   */
  hearsNothing(): boolean;
  /** Returns the node whose speaker has reported this MAC. */
  nodeWith(mac: Mac): string | undefined;
  /** Returns whether an interface of this node has the address. */
  isLocal(address: IpAddress): boolean;
  /** Called when the set of sockets has changed. */
  portsChanged: () => void;
  /** Returns a number in [0, 1). */
  random: () => number;
}

/**
 * Answers and announces the addresses of this node on the usable interfaces, and detects other hosts that use them. A new
 * address is probed for first. Others are taken over from a node, or handed over to one.
 */
export class Layer2 implements Timed {
  readonly #reports: Layer2Reports;
  readonly #frames: Frames;
  readonly owned = new OwnedTable();
  readonly #probing = new Probing<Owned>();
  readonly #disputes = new Disputes<Port>();
  readonly handover: Handover;
  readonly #cachedAnswers: CachedAnswers;
  readonly ports: Ports;
  readonly #gateways: Gateways;
  /** Gives addresses up to a rival while this node is isolated. Such an address is held in {@link #probing}. */
  readonly #givingWay = new GivingWay<Owned>({
    ask: (entry, now) => {
      for (const port of this.ports.all) if (port.carries(entry)) this.#frames.ask(port, entry, now);
    },
    // A node that gives way announces the other node's MAC, with two frames.
    mayAsk: (entry, now) => this.ports.carrying(entry).every((port) => port.hasRoom("question", 3, now)),
    probe: (entry, now) => this.#startProbing(entry, now),
    announce: (entry, now) => this.#takeOver(entry, now),
  });
  readonly #deafCards = new DeafCards<Owned>((entry, now) => {
    if (this.#probing.isHeld(entry)) this.#probing.start(entry, now);
  });
  readonly #backup = new Map<string, BackupAddress>();
  /**
   * The addresses that were taken over before the main thread decided so, each with the value of {@link #losses} at that
   * time.
   */
  readonly #taken = new Map<Owned, number>();
  /** The handovers that were interrupted by the loss of their target, until the main thread has decided about that loss. */
  readonly #interrupted = new Map<Owned, { readonly to: string; readonly loss: number }>();
  /** The addresses that are being probed for, and that no node has ever announced. */
  readonly #unused = new Set<Owned>();
  /** The number of times that another speaker has failed or left. */
  #losses = 0;
  #lostAt: SteadyMs = -Infinity;
  #doubtUntil: SteadyMs = -Infinity;
  #isLeaving = false;

  constructor(private readonly options: Layer2Options) {
    const { clock, report, problems, timing, budgets, messenger, portsChanged } = options;
    this.#reports = new Layer2Reports(clock, report);
    this.handover = new Handover(messenger, this.owned, {
      isHeld: (entry) => entry.isAnswered && this.#reports.isAnnounced(entry),
      offered: (entry, from, now) => this.#offered(entry, from, now),
      release: (entry, to, why) => this.#release(entry, to, why),
    });
    this.#cachedAnswers = new CachedAnswers(messenger, this.owned, {
      nodeWith: options.nodeWith,
      isLocal: (address) => options.isLocal(addressInField(address)),
      denied: (entry, now) => {
        if (this.#probing.has(entry) && !this.#probing.isHeld(entry)) this.#probing.start(entry, now);
      },
    });
    this.ports = new Ports(this.owned, problems, timing, budgets, {
      serve: (port, now) => this.#serve(port, turnBudget, now),
      opened: (port, now) => this.#opened(port, now),
      closed: (port) => this.#reports.forgetInterface(port.index, port.protocol.family),
      changed: portsChanged,
    });
    this.#frames = new Frames(clock, this.owned, this.#reports, problems, this.ports, (rival, port, now) =>
      this.#conflict(rival, port, now),
    );
    this.#gateways = new Gateways(this.ports, this.#frames, (entry, port) =>
      this.#macForGateway(entry, port),
    );
  }

  /** True if no address is answered. */
  get isIdle(): boolean {
    return !Array.from(this.owned.values()).some(({ isAnswered }) => isAnswered);
  }

  /**
   * Applies a change of the owned addresses: new ones are announced, unchanged ones are left alone. The last piece also
   * undoes what this thread did by itself after the first `losses` failures. The results of later losses stay, because the
   * main thread did not know of these yet.
   */
  answer({ wanted, unwanted, isLast, losses }: AnswerPiece, now: SteadyMs): void {
    for (const address of unwanted) this.#drop(this.owned.find(address));
    for (const each of wanted) this.#want(each, now);
    if (isLast) this.#undoUnconfirmed(losses, now);
    this.ports.listen(now);
  }

  /**
   * Drops the takeovers and resumes the handovers that the main thread has left unchanged after these failures. That happens when a failed
   * node returns at once, because the election then has the same result as before.
   */
  #undoUnconfirmed(losses: number, now: SteadyMs): void {
    for (const [entry, loss] of this.#taken) if (loss <= losses) this.#drop(entry);
    for (const [entry, { to, loss }] of this.#interrupted) {
      if (loss > losses) continue;
      this.#interrupted.delete(entry);
      this.#yield(entry, to, now);
    }
  }

  /** Repeats the gratuitous burst of these addresses. */
  announceAgain(addresses: readonly string[], now: SteadyMs): void {
    for (const address of addresses) {
      const entry = this.owned.find(address);
      if (entry?.isAnswered) this.#announce(entry, now, patient);
    }
  }

  /** Changes the set of addresses that this node takes over when their announcing node fails. */
  backUp(wanted: readonly BackupAddress[], unwanted: readonly string[]): void {
    for (const address of unwanted) this.#backup.delete(address);
    for (const each of wanted) this.#backup.set(each.address, each);
  }

  setIsolation(isolation: Isolation | undefined, now: SteadyMs): void {
    if (this.#isLeaving) return;
    this.#givingWay.set(isolation, now);
    this.#deafCards.setIsolated(isolation !== undefined, now);
    for (const entry of this.owned.values()) if (entry.isAnswered) this.#givingWay.answers(entry);
    this.speakersChanged(now);
  }

  speakersChanged(now: SteadyMs): void {
    this.#probing.retry(now);
  }

  /**
   * Handles a speaker that has failed or left. This node takes over the addresses for which it is the backup, unless a
   * stand-in answers for that node while its speaker restarts.
   */
  lost(node: string, why: "dead" | "left", now: SteadyMs, { hasStandIn = false } = {}): void {
    this.#losses++;
    this.#lostAt = now;
    if (this.#isLeaving) return;
    this.speakersChanged(now);
    if (why === "left") this.handover.left(node, now);
    for (const entry of this.handover.gone(node)) {
      this.#interrupted.set(entry, { to: node, loss: this.#losses });
      this.#announce(entry, now);
    }
    if (hasStandIn) return;
    const { report, clock } = this.options;
    for (const { address, interfaces, behind, needsProbe } of this.#backup.values()) {
      if (behind !== node) continue;
      const found = this.owned.set(address, interfaces);
      if (found?.what !== "new") continue;
      this.#taken.set(found.entry, this.#losses);
      this.ports.include(found.entry);
      if (needsProbe) this.#probeFirst(found.entry, now);
      else if (this.#isDeafFor(found.entry)) this.#waitForFrames(found.entry);
      else this.#takeOver(found.entry, now);
      report({
        type: "taken",
        address: found.entry.address,
        from: node,
        loss: this.#losses,
        at: clock.now(),
      });
    }
    this.ports.listen(now);
  }

  /**
   * After a pause other nodes may announce this node's addresses. It probes for each and goes on answering: a busy node
   * pauses again before its probes are over. If another host has claimed an address, or answers a probe, it stops
   * answering, even for requests that arrived before, until a probe gets no reply or the address is handed back.
   */
  resume(now: SteadyMs): void {
    this.#doubtUntil = now + catchUpMs;
    for (const entry of this.owned.values()) {
      if (!this.#isDisputed(entry)) continue;
      for (const port of this.ports.all) port.schedule.stop(entry);
      this.#probing.start(entry, now);
    }
    const claimed = new Set<Owned>();
    const silence = (rival: Rival, port: Port): void => {
      if (!this.#isDisputed(rival.entry) || isAbsentNode(rival, port)) return;
      this.#probeAgain(rival.entry, now);
      claimed.add(rival.entry);
    };
    for (const port of this.ports.all) this.#frames.catchUp(port, (rival) => silence(rival, port), now);
    // Those claims may be old, so the next probe does not wait as after a conflict.
    for (const entry of claimed) this.#probing.start(entry, now);
  }

  /** Handles a message from another speaker. Requests that arrived before it are answered first. */
  receive(from: string, kind: number, payload: Uint8Array, now: SteadyMs): void {
    for (const port of this.ports.all) port.serve(now);
    this.handover.receive(from, kind, payload, now);
    this.#cachedAnswers.receive(from, kind, payload, now);
  }

  /** Keeps answering until other nodes do, and takes over nothing. */
  leave(now: SteadyMs): void {
    this.#isLeaving = true;
    this.#givingWay.set(undefined, now);
    for (const port of this.ports.all) for (const entry of this.owned.values()) port.schedule.stop(entry);
    for (const entry of this.owned.values()) this.#probing.stop(entry);
    this.handover.leave(now);
  }

  /**
   * Follows the interfaces. On a new one, or one with a new MAC, all its addresses are announced. Those of a card that is lost are
   * announced on the others, because they may be in the same LAN, where clients have cached the lost card's MAC.
   */
  setLinks(usable: readonly UsableLink[], all: readonly Link[], now: SteadyMs): void {
    const lost = this.ports.all.filter(
      (port) => isCard(port) && !usable.some(({ index }) => index === port.index),
    );
    const stranded = lost.flatMap((port) => [...this.owned.values()].filter((entry) => port.carries(entry)));
    for (const entry of this.ports.setLinks(usable, all, now)) this.#move(entry, now);
    for (const entry of stranded)
      if (this.#isDisputed(entry) && !this.#probing.has(entry)) this.#announce(entry, now);
    this.ports.listen(now);
  }

  nextDeadline(): SteadyMs {
    return Math.min(
      this.ports.nextDeadline(),
      this.#probing.nextDeadline(),
      this.handover.nextDeadline(),
      this.#disputes.nextDeadline(),
      this.#givingWay.nextDeadline(),
      this.#deafCards.nextDeadline(),
      this.#gateways.schedule.nextDeadline(),
      this.#reports.nextDeadline(),
    );
  }

  tick(now: SteadyMs): void {
    this.ports.tick(now);
    for (const port of this.ports.all) if (port.schedule.nextDeadline() <= now) this.#announceDue(port, now);
    const { probe, passed } = this.#probing.takeDue(now, turnBudget);
    if (probe.length > 0) this.#probe(probe, now);
    for (const entry of passed) this.#probesPassed(entry, now);
    this.handover.tick(now);
    this.#settleDisputes(now);
    this.#givingWay.tick(now);
    this.#deafCards.tick(now);
    this.#gateways.tick(now);
    this.#reports.tick(this.owned, now);
  }

  #mayCountAsFailed(now: SteadyMs): boolean {
    return now < this.#doubtUntil || this.options.mayCountAsFailed(now);
  }

  /** Looks for a request after each address, which costs a fraction of sending the address's frames. */
  #announceDue(port: Port, now: SteadyMs): void {
    for (const entry of port.schedule.takeDue(now, turnBudget)) {
      if (this.options.hearsNothing() && this.#hasHadItsOneAnnouncement(entry, port)) continue;
      const singleFrames = port.schedule.singleFramesOf(entry);
      if (this.#frames.announce(port, entry, now, singleFrames)) this.handover.announced(entry, now);
      this.#serve(port, 1, now);
      if (!this.ports.has(port)) return;
    }
  }

  /**
   * A node that hears nothing announces an address on one card, because a working node may have it on the others. If it has taken the
   * address back from a rival that fell silent, clients still have that rival's MAC, so it announces it on each card.
   */
  #hasHadItsOneAnnouncement(entry: Owned, port: Port): boolean {
    return this.#givingWay.isRetaken(entry)
      ? this.#reports.isAnnouncedOn(entry, port)
      : this.#reports.isAnnounced(entry);
  }

  #serve(port: Port, framesMax: number, now: SteadyMs): void {
    this.#frames.serve(port, framesMax, this.#probing.size > 0, now);
  }

  #want(wanted: OwnedAddress, now: SteadyMs): void {
    const found = this.owned.set(wanted.address, wanted.interfaces, wanted.macs);
    if (!found) {
      this.options.problems.report(`Cannot announce "${wanted.address}": it is not an IP address`, now);
      return;
    }
    const { entry, what } = found;
    this.#taken.delete(entry);
    this.#interrupted.delete(entry);
    if (what === "new") {
      this.ports.include(entry);
      if (wanted.yieldingTo !== undefined) this.#release(entry, wanted.yieldingTo, "limit");
      else if (wanted.needsProbe) this.#probeFirst(entry, now);
      else if (this.#mayCountAsFailed(now)) this.#startProbing(entry, now);
      else this.#takeOver(entry, now, this.#optionsOfMove(now));
      return;
    }
    if (what === "moved") this.#move(entry, now);
    if (wanted.yieldingTo !== undefined) this.#yield(entry, wanted.yieldingTo, now);
    else if (this.handover.keep(entry)) this.#announce(entry, now);
    else if (entry.isAnswered || this.#probing.has(entry)) return;
    else if (wanted.needsProbe) this.#probeFirst(entry, now);
    else this.#takeOver(entry, now, this.#optionsOfMove(now));
  }

  /** Unless a speaker has just been lost, the election's move is a handover. */
  #optionsOfMove(now: SteadyMs): BurstOptions | undefined {
    return now < this.#lostAt + catchUpMs ? undefined : patient;
  }

  #drop(entry: Owned | undefined): void {
    if (!entry) return;
    this.owned.remove(entry.address);
    this.#taken.delete(entry);
    this.#interrupted.delete(entry);
    this.#unused.delete(entry);
    this.#probing.stop(entry);
    this.handover.forget(entry);
    this.#givingWay.forget(entry);
    this.#deafCards.forget(entry);
    this.#gateways.schedule.stop(entry);
    this.#reports.forget(entry);
    this.ports.exclude(entry);
  }

  /** The address moves to other interfaces. */
  #move(entry: Owned, now: SteadyMs): void {
    this.ports.exclude(entry);
    this.ports.include(entry);
    this.#reports.forget(entry);
    if (this.#probing.isHeld(entry)) this.#probing.start(entry, now);
    if (entry.isAnswered && !this.handover.isShared(entry)) this.#announce(entry, now);
  }

  #yield(entry: Owned, to: string, now: SteadyMs): void {
    if (!entry.isAnswered) {
      // The address was never answered here, so there is nothing to hand over. An earlier release was reported already.
      if (this.#probing.has(entry)) this.#release(entry, to, "limit");
      return;
    }
    this.#probing.stop(entry);
    for (const port of this.ports.all) port.schedule.stop(entry);
    this.handover.yieldTo(entry, to, now);
  }

  #offered(entry: Owned, from: string, now: SteadyMs): void {
    // Without the API server, this is the only way for a node that was unreachable to learn which node has had its address.
    this.options.report({ type: "announced-by", node: from, addresses: [entry.address] });
    // The host that answered the probe is the node that hands the address over.
    if (this.#probing.has(entry)) this.#takeOver(entry, now, patient);
    // Neighbours may have cached the MAC of the node that gives the address up: after a short partition, or because that
    // node learned of the move late and announced once more.
    const wasClaimed = this.#disputes.has(entry);
    for (const port of this.ports.all)
      if (entry.isAnswered && port.carries(entry) && (wasClaimed || !port.schedule.isInBurst(entry)))
        this.#startBurst(entry, port, now, patient);
  }

  #probe(due: readonly Owned[], now: SteadyMs): void {
    const sent = sendProbes(due, { probing: this.#probing, ports: this.ports, frames: this.#frames }, now);
    for (const entry of sent)
      if (this.#unused.has(entry) && this.#mayCountAsFailed(now))
        this.#probing.unheard(entry, now, this.options.random());
  }

  /** If the link went down after the last probe, an answer may have been lost. The probes are then repeated when it returns. */
  #probesPassed(entry: Owned, now: SteadyMs): void {
    if (!entry.isAnswered && this.#isDeafFor(entry)) this.#waitForFrames(entry);
    else if (this.ports.all.some((port) => port.carries(entry))) this.#begin(entry, now, patient);
    else this.#probing.hold(entry);
  }

  /** Whether no card in the address's subnet has received a frame since this node lost the other speakers and its gateway. */
  #isDeafFor(entry: Owned): boolean {
    if (!this.options.hearsNothing()) return false;
    const address = addressInField(entry.bytes);
    const cards = this.ports
      .carrying(entry)
      .filter(({ connected }) => connected.some((subnet) => prefixContains(subnet, address)));
    return cards.length > 0 && cards.every(({ name }) => this.#deafCards.has(name));
  }

  #waitForFrames(entry: Owned): void {
    entry.isAnswered = false;
    this.#probing.hold(entry);
    this.#deafCards.wait(entry);
  }

  #begin(entry: Owned, now: SteadyMs, options?: BurstOptions): void {
    entry.isAnswered = true;
    this.#givingWay.answers(entry);
    this.#announce(entry, now, { ...options, isUnused: this.#unused.delete(entry) });
  }

  #startProbing(entry: Owned, now: SteadyMs): void {
    entry.isAnswered = false;
    this.#probing.start(entry, now);
  }

  #probeFirst(entry: Owned, now: SteadyMs): void {
    this.#unused.add(entry);
    this.#startProbing(entry, now);
  }

  #probeAgain(entry: Owned, now: SteadyMs): void {
    if (!entry.isAnswered || this.handover.isShared(entry)) return;
    for (const port of this.ports.all) port.schedule.stop(entry);
    this.#reports.silenced(entry);
    this.#startProbing(entry, now);
  }

  #takeOver(entry: Owned, now: SteadyMs, options?: BurstOptions): void {
    entry.takenAt = now;
    this.#probing.stop(entry);
    this.#unused.delete(entry);
    this.#begin(entry, now, options);
  }

  #announce(entry: Owned, now: SteadyMs, options?: BurstOptions): void {
    for (const port of this.ports.all) if (port.carries(entry)) this.#startBurst(entry, port, now, options);
  }

  #startBurst(entry: Owned, port: Port, now: SteadyMs, options?: BurstOptions): void {
    port.arrived(entry, now);
    port.schedule.start(entry, now, options);
    this.#gateways.schedule.start(entry);
  }

  /** A stand-in changes no MAC. After a pause, another node may have the address until the probes say otherwise. */
  #macForGateway(entry: Owned, port: Port): Mac | undefined {
    if (!entry.isAnswered) return this.#givingWay.rivalOf(entry);
    if (this.options.hearsNothing()) return undefined;
    return this.#isDisputed(entry) && !entry.macs && !this.#probing.has(entry) ? port.macText : undefined;
  }

  #release(entry: Owned, to: string, why: "claimed" | "limit"): void {
    entry.isAnswered = false;
    this.#givingWay.forget(entry);
    this.#probing.stop(entry);
    for (const port of this.ports.all) port.schedule.stop(entry);
    this.#reports.forget(entry);
    this.options.report({ type: "released", address: entry.address, to, why, at: this.options.clock.now() });
  }

  #opened(port: Port, now: SteadyMs): void {
    const mayBeTaken = this.#mayCountAsFailed(now);
    for (const entry of this.owned.values()) {
      if (!port.carries(entry)) continue;
      if (mayBeTaken) this.#probeAgain(entry, now);
      if (this.#probing.isHeld(entry)) this.#probing.start(entry, now);
      else if (entry.isAnswered && !this.handover.isShared(entry)) this.#startBurst(entry, port, now);
    }
  }

  #conflict(rival: Rival, port: Port, now: SteadyMs): void {
    const { entry, mac } = rival;
    if (isAbsentNode(rival, port) || this.#givesWay(rival, port, now)) return;
    if (this.#probing.has(entry)) {
      if (!rival.isProbe && this.#cachedAnswers.isFromCache(entry, mac, now)) return;
      if (entry.isAnswered) this.#probeAgain(entry, now);
      const conflicts = this.#probing.conflict(entry, now, this.options.random());
      // The host may be another speaker whose MACs are not known yet.
      if (conflicts > unknownConflictsMax || !this.#mayCountAsFailed(now))
        this.#reports.conflict(entry, mac, port, "probe", now);
    } else if (this.#isDisputed(entry)) this.#disputes.add(rival, port, now);
  }

  #givesWay(rival: Rival, port: Port, now: SteadyMs): boolean {
    const { entry, mac, isProbe = false } = rival;
    if (this.#isDisputed(entry)) {
      if (!this.#givingWay.contested(entry, mac, port.macText, now)) return false;
      this.#probeAgain(entry, now);
      this.#frames.announceRival(port, rival, now);
      this.#gateways.schedule.start(entry);
    } else if (!this.#probing.has(entry) || !this.#givingWay.occupied(entry, mac, isProbe, now)) return false;
    this.#probing.hold(entry);
    return true;
  }

  /** Returns whether this node alone should answer for the address, so that another host's use of it is a conflict. */
  #isDisputed(entry: Owned): boolean {
    return this.owned.findBytes(entry.bytes) === entry && entry.isAnswered && !this.handover.isShared(entry);
  }

  #settleDisputes(now: SteadyMs): void {
    for (const { rival, port } of this.#disputes.takeDue(now)) {
      const { entry, mac } = rival;
      if (!this.#isDisputed(entry) || !this.ports.has(port)) continue;
      this.#reports.conflict(entry, mac, port, "owned", now);
      if (this.#givingWay.isWeakerThan(mac)) continue;
      // Two nodes dispute their addresses after one of them has announced them all, as MetalLB's speakers would both do.
      port.arrived(entry, now);
      if (!port.hasRoom("defence", 2, now)) {
        port.budget?.reserveForDefence(now);
        this.#disputes.add(rival, port, now);
      } else if (this.#frames.defend(port, entry, now)) this.#gateways.schedule.start(entry);
    }
  }
}

/** Returns true if this node is a stand-in for another, and the frame comes from that node's old or new speaker. */
function isAbsentNode({ entry, mac }: Rival, port: Port): boolean {
  return entry.macs !== undefined && mac === macFromBytes(announcedMac(entry, port));
}

/** The interfaces of Pods come and go, and have no subnet. */
function isCard({ connected }: Port): boolean {
  return connected.some((prefix) => !isLinkLocalPrefix(prefix));
}
