/*
 * The part "layer2" of the speaker. It feeds the election results and the events of the data plane (the thread that
 * answers ARP and NDP) into the state of each address. It turns the resulting changes into commands for the data plane,
 * ServiceL2Status objects and Kubernetes events.
 *
 * A stand-in is a speaker that answers ARP and NDP on behalf of a node whose speaker restarts.
 */
import type { AddressChange, ReportTables, SpeakerState } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import {
  electionEvent,
  type Layer2Event,
  type NodeInterface,
  shownConflict,
} from "#core/l2/announcement/mod.ts";
import type { Layer2Change } from "#core/l2/election/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { type Moment, momentAt, type SteadyMs } from "#core/time/mod.ts";
import type { BackupAddress, OwnedAddress } from "../data_plane.ts";
import type { EventOf, SpeakerAction } from "../events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import type { KnownAddresses } from "./addresses.ts";
import { AssignedEvents } from "./assigned_events.ts";
import { addressesOn, askedLink, nodeMacs } from "./other_hosts.ts";
import { ProxyArpCheck } from "./proxy_arp_check.ts";
import { type Layer2Outcome, Layer2Records } from "./records.ts";
import { SpeakerMacs } from "./speaker_macs.ts";

type AddressEvent = readonly [address: string, event: Layer2Event];

/** fe80::/10 (RFC 4291 §2.4): announcements over IPv6 come from such an address. */
const linkLocalText = /^fe[89ab][0-9a-f]:/;

const inputs = {
  needs: ["decision", "members", "delayedAddresses", "speakerReturns"],
  consults: ["announcements", "reported", "interfaces", "knownGateways", "faults", "phase", "nodeFacts"],
} as const satisfies Inputs;
type Layer2View = ViewOf<typeof inputs>;

/** Declares the speaker's feature "layer2". core/speaker/part.ts explains parts and their inputs. */
export const layer2Part = essentialPart({
  inputs,
  provides: ["layer2"],
  from: "starting",
  create: ({ settings, announcements, knownGateways }) =>
    new Layer2Announcer(settings, announcements.addresses, knownGateways),
});

class Layer2Announcer {
  readonly records: Layer2Records;
  readonly #node: string;
  readonly #proxies = new ProxyArpCheck();
  /** The number of failures of other speakers that the data plane has reported, and that the election has considered. */
  #lossesReported = 0;
  #lossesDecided = 0;
  /** The failed speakers that have yet to be checked for addresses that no other node can announce. */
  readonly #lostNodes = new Set<string>();
  /** The failed speakers that have been checked. */
  readonly #absentNodes = new Set<string>();
  /** The addresses that the data plane was last told to answer for. */
  #orders: OwnedAddress[] = [];
  /** The number of changes that went to the history. */
  #recorded = 0;
  /** Handovers end one by one, even if there are thousands. The data plane gets one command for all of them. */
  #areOrdersChanged = false;
  readonly #assignedEvents: AssignedEvents;
  readonly #macs = new SpeakerMacs();

  constructor(
    { nodeName, recordOnly }: SpeakerSettings,
    private readonly addresses: KnownAddresses,
    gateways: readonly string[],
  ) {
    this.#node = nodeName;
    this.#assignedEvents = new AssignedEvents(nodeName);
    this.records = new Layer2Records(nodeName, { isRecordOnly: recordOnly, addresses, gateways });
  }

  readonly handles: Handlers<Layer2View> = {
    taken: (event, view) => this.#apply([[event.address, this.#confirmation(event)]], view),
    announced: (event, view) => this.#apply([[event.address, this.#confirmation(event)]], view),
    released: (event, view) => this.#apply([[event.address, this.#confirmation(event)]], view),
    conflict: (event, view) => (isMetallbSpeaker(event.mac, view) ? [] : this.#conflict(event, view)),
    "other-hosts": (event, view) => this.#otherHosts(event, view),
    // Counters alone do not wake readers; they are delivered with the next change.
    counters: ({ addresses }) => this.records.count(addresses),
    interfaces: (_, view) => this.#report(this.records.setInterfaces(usableInterfaces(view), view.now), view),
    gateways: (_, view) => this.#report(this.records.setGateways(view.knownGateways, view.now), view),
    "self-check": (_, view) =>
      view.interfaces && this.#report(this.records.setInterfaces(usableInterfaces(view), view.now), view),
    facts: ({ node }, view) => {
      const { macs = [] } = view.reported.last(node) ?? {};
      return this.#macs.set(node, macs) ? this.#macsChanged(view) : [];
    },
    // The data plane may already have taken over the addresses of that node.
    member: ({ node, state, isAnswering }) => {
      if (state === "alive" || isAnswering) return;
      this.#lossesReported++;
      this.#lostNodes.add(node);
    },
    incumbent: ({ service, node }, { now }) =>
      this.#assignedEvents.incumbentChanged(service, node, now.steadyMs),
    service: (event, view) => this.#annotated(event, view),
  };

  results(): Pick<ProvidedValues, "layer2"> {
    return { layer2: this.records };
  }

  report(): Partial<SpeakerState> {
    return { conflicts: this.records.conflicts() };
  }

  get tables(): ReportTables {
    return this.records.tables;
  }

  changeToken(): unknown {
    return [this.records.revision, this.#recorded];
  }

  nextDeadline(): SteadyMs {
    const hasWork = this.#areOrdersChanged || this.#lostNodes.size > 0;
    return hasWork ? -Infinity : Math.min(this.records.nextDeadline(), this.#assignedEvents.nextDeadline());
  }

  *decide(view: Layer2View): Yields {
    const { now, members } = view;
    // The search takes an election for each address of the failed node, so it comes in the decision after the takeover.
    if (this.#lostNodes.size > 0 && this.#lossesDecided === this.#lossesReported)
      yield* this.#findOrphans(view);
    if (this.records.nextDeadline() <= now.steadyMs) yield* this.#report(this.records.tick(now), view);
    yield* this.#assignedEvents.tick(now.steadyMs);
    for (const node of this.#absentNodes) if (members.isAlive(node)) this.#speakerBack(node);
    if (this.#macs.excuseLiving((node) => members.isAlive(node))) yield* this.#macsChanged(view);
    const changes = view.takeChanged("decision") ? view.decision.layer2 : [];
    const hasNewLosses = this.#lossesReported > this.#lossesDecided;
    const areMembersNew = view.takeChanged("members");
    if (areMembersNew) yield* this.#forgetDeletedNodes(view);
    if (areMembersNew || hasNewLosses || changes.length > 0) yield* this.#decided(changes, view);
    if (view.takeChanged("delayedAddresses") || this.#areOrdersChanged) yield this.#order(view);
    yield* this.#backUp(changes, view);
    // After a partition both sides may have announced, so the remaining announcer sends its frames again.
    if (view.takeChanged("speakerReturns") && view.speakerReturns > 0) yield* this.#announceAgain();
  }

  *#decided(changes: readonly Layer2Change[], view: Layer2View): Yields {
    // Even an unchanged command makes the data plane drop the addresses that it took over needlessly.
    this.#areOrdersChanged ||= this.#lossesReported > this.#lossesDecided;
    this.#lossesDecided = this.#lossesReported;
    const events = changes.flatMap((change) => this.#eventsOf(change, view));
    yield* this.#apply(events, view);
    const leftover = this.records.moving().flatMap(({ address, to, takenFor }): AddressEvent[] => {
      if (takenFor !== undefined) return [[address, { type: "decided", loss: this.#lossesDecided }]];
      return to === undefined || canTake(to, view)
        ? []
        : [[address, { type: "released", to, hasFailed: true }]];
    });
    yield* this.#apply(leftover, view);
  }

  *#annotated({ service, view: after, previous }: EventOf<"service">, view: Layer2View): Yields {
    if (!after || !previous) return;
    const { addresses, announcedAgain } = serviceAnnotations;
    const isChanged = (name: string) => after.annotations[name] !== previous.annotations[name];
    if (isChanged(addresses.name)) yield* this.#writeStatus(service, view);
    if (isChanged(announcedAgain.name) && announcedAgain.name in after.annotations)
      yield* this.#announceAgain([...after.ingress, ...(after.externalIPs ?? [])]);
  }

  *#forgetDeletedNodes(view: Layer2View): Yields {
    const names = new Set(view.nodeFacts.map(({ name }) => name));
    const exists = (node: string): boolean => names.has(node) || view.members.get(node) !== undefined;
    for (const node of this.#absentNodes) if (!exists(node)) this.#absentNodes.delete(node);
    if (this.#macs.keepOnly(exists)) yield* this.#macsChanged(view);
  }

  #macsChanged(view: Layer2View): Yields {
    return this.#report(this.records.setSpeakerMacs(this.#macs.excused(), view.now), view);
  }

  *#conflict(
    { address, mac, ownMac, interface: on, phase, at }: EventOf<"conflict">,
    view: Layer2View,
  ): Yields {
    const isAlive = (node: string): boolean => view.members.isAlive(node);
    if (phase === "owned" && this.#macs.claimed(mac, address, isAlive, view.now.steadyMs))
      yield* this.#macsChanged(view);
    const isProxy = (phase === "owned" && this.#proxies.isProxy(mac, view.now.steadyMs)) || undefined;
    yield* this.#apply(
      [[address, { type: "conflict", conflict: { mac, ownMac, interface: on, phase, isProxy }, at }]],
      view,
    );
    const record = this.records.get(address);
    const conflict = record?.conflicts.find((each) => each.mac === mac);
    if (record && conflict && !isProxy)
      yield { do: "report-conflict", services: record.services, conflict: shownConflict(conflict) };
  }

  *#otherHosts(report: EventOf<"other-hosts">, view: Layer2View): Yields {
    const { interfaces = [], now } = view;
    const record = this.records.get(report.address);
    if (!record)
      for (const held of this.#proxies.takeHeld(report, now.steadyMs)) yield* this.#noteAnswers(held, view);
    const link = record && askedLink(record, report.by, view);
    if (!link) return;
    const own = addressesOn(link, interfaces.find(({ name }) => name === link.to)?.addresses);
    const address = report.macs.length > 0 && own.find((each) => !this.records.get(each));
    // A control request that gets no result must not hide a conflict.
    if (!address || this.#proxies.isOverdue(report.address, now.steadyMs))
      yield* this.#noteAnswers(report, view);
    const macs = view.nodeFacts.find(({ name }) => name === this.#node)?.facts?.macs ?? [link.mac];
    if (address) yield* this.#proxies.hold(report, { address, from: link.from, macs }, now.steadyMs);
  }

  /** The answers only change what is reported. The data plane does not defend the address against them. */
  *#noteAnswers({ by, address, macs }: EventOf<"other-hosts">, view: Layer2View): Yields {
    const record = this.records.get(address);
    const link = record && askedLink(record, by, view);
    if (!link) return;
    yield* this.#apply([[address, { type: "asked", interface: link.to }]], view);
    const place = { address, ownMac: link.mac, interface: link.to };
    const ofNodes = nodeMacs(view);
    for (const mac of macs.filter(
      (each) => !ofNodes.has(each) || this.#proxies.isProxy(each, view.now.steadyMs),
    ))
      yield* this.#conflict({ type: "conflict", ...place, mac, phase: "owned", at: view.now.wallMs }, view);
  }

  /** A speaker that has returned announces again the addresses that only it can announce. */
  #speakerBack(node: string): void {
    this.#absentNodes.delete(node);
    for (const known of this.addresses.values()) if (known.lost?.from === node) known.lost = undefined;
  }

  /** Sends gratuitous frames for everything that this node announces, or only for these addresses. */
  *#announceAgain(only?: readonly string[]): Yields {
    const addresses = this.records
      .values()
      .flatMap(({ address, state }) =>
        state === "announced" && (only?.includes(address) ?? true) ? address : [],
      );
    if (addresses.length > 0) yield { do: "announce-again", addresses };
  }

  /** Updates the ServiceL2Status and writes MetalLB's event. */
  *#writeStatus(service: string, view: Layer2View): Yields {
    const addresses = this.records.ofService(service);
    if (addresses.some(({ state, standIn }) => state === "announced" && !standIn))
      yield* this.#assignedEvents.announces(
        service,
        view.announcements.incumbentOf(service),
        view.now.steadyMs,
      );
    else this.#assignedEvents.stopsAnnouncing(service);
    yield { do: "write-l2-status", service, addresses };
  }

  #eventsOf(change: Layer2Change, view: Layer2View): AddressEvent[] {
    const { now } = view;
    const { address, before, after } = change;
    const known = this.addresses.get(address);
    if (known && !after) known.lost = undefined;
    // Most addresses belong to other nodes.
    if (!known || (!known.record && after?.winner !== this.#node && !after?.blocked && !after?.standIn))
      return [];
    const incumbentOf = (service: string) => view.announcements.incumbentOf(service);
    const event = electionEvent(change, {
      node: this.#node,
      now,
      isStarting: view.phase === "starting",
      record: known.record,
      lost: known.lost,
      incumbentOf,
      member: (name) => view.members.get(name),
      canTake: (name) => canTake(name, view),
    });
    if (event) return [[address, event]];
    const from = after?.services.map(incumbentOf).find(Boolean);
    if (after?.blocked && before && !before.blocked && from !== undefined) known.lost = { from, at: now };
    return [];
  }

  #confirmation(event: EventOf<"taken" | "announced" | "released">): Layer2Event {
    if (event.type === "announced") return { type: "sent", on: event.interfaces, at: event.at };
    const { entry, record } = this.addresses.get(event.address) ?? {};
    // The handover may have got another target while the event was under way, and no second event would follow.
    if (event.type === "released")
      return { type: "released", to: record?.to ?? event.to, hasFailed: event.why === "limit" };
    const {
      services = [],
      interfaces: allowed = [],
      needsProbe = false,
    } = entry?.rank === "second" ? entry : {};
    return { type: "taken", services, allowed, needsProbe, loss: event.loss };
  }

  /** Tells the data plane for which addresses this node is the backup. */
  *#backUp(changes: readonly Layer2Change[], { knownGateways }: Layer2View): Yields {
    const addresses: BackupAddress[] = [];
    const unwanted: string[] = [];
    for (const { address, before, after } of changes) {
      const mayTake = !after?.standIn && !knownGateways.includes(address);
      if (after?.rank === "second" && after.winner !== undefined && mayTake)
        addresses.push({
          address,
          interfaces: after.interfaces,
          behind: after.winner,
          needsProbe: after.needsProbe,
        });
      else if (before?.rank === "second") unwanted.push(address);
    }
    if (addresses.length + unwanted.length > 0) yield { do: "back-up", addresses, unwanted };
  }

  *#findOrphans(view: Layer2View): Yields {
    for (const node of this.#lostNodes) if (!view.members.isAlive(node)) yield* this.#orphansOf(node, view);
    this.#lostNodes.clear();
  }

  /** Records the loss of the addresses that only the failed node could announce, because no node will take them over. */
  *#orphansOf(from: string, view: Layer2View): Yields {
    const { now } = view;
    this.#absentNodes.add(from);
    const at = view.members.get(from)?.lastHeardAt ?? now.wallMs;
    const why = reason("move.no-successor", { from });
    // Only one of the speakers that see the same loss reports it: the first by name.
    const isFirst = view.members
      .list()
      .every(({ node, state, isCapable }) => state !== "alive" || !isCapable || this.#node < node);
    for (const address of view.announcements.orphansOf(from)) {
      const known = this.addresses.get(address);
      if (!known || known.lost || known.record) continue;
      known.lost = { from, at: momentAt(at, now) };
      if (!isFirst) continue;
      const services = [...view.announcements.holdersOf(address)];
      yield* this.#addToHistory({ kind: "lost", protocol: "layer2", at, address, services, from, why }, now);
    }
  }

  *#apply(events: readonly AddressEvent[], view: Layer2View): Yields {
    yield* this.#report(this.records.apply(events, view.now), view);
  }

  /**
   * Tells the data plane which addresses to answer for. An address that waits for its forwarding rules stays as it was:
   * unanswered, answered on behalf of another node, or answered for this node.
   */
  #order({ delayedAddresses }: Layer2View): SpeakerAction {
    const before = new Map(
      delayedAddresses.size > 0 ? this.#orders.map((order) => [order.address, order]) : [],
    );
    const orders = this.records.orders();
    const whileDelayed = (order: OwnedAddress, last = before.get(order.address)) =>
      last?.macs ? last : last ? order : [];
    this.#orders =
      delayedAddresses.size > 0
        ? orders.flatMap((order) => (delayedAddresses.has(order.address) ? whileDelayed(order) : order))
        : orders;
    this.#areOrdersChanged = false;
    return { do: "answer", addresses: this.#orders, losses: this.#lossesDecided };
  }

  *#report({ areOrdersChanged, changes, updates }: Layer2Outcome, view: Layer2View): Yields {
    this.#areOrdersChanged ||= areOrdersChanged;
    const services = new Set<string>();
    for (const { address, before, after } of updates) {
      if (!after || after.state === "withdrawn") yield { do: "forget-address", address };
      else if (isWithoutInterface(after.why) && after.why.code !== before?.why.code)
        yield { do: "report-failure", services: after.services, why: after.why };
      for (const each of before?.services ?? []) services.add(each);
      for (const each of after?.services ?? []) services.add(each);
    }
    for (const change of changes) yield* this.#addToHistory(change, view.now);
    for (const service of services) yield* this.#writeStatus(service, view);
  }

  *#addToHistory(change: AddressChange, now: Moment): Yields {
    this.#recorded++;
    yield { do: "record-change", change };
    const { kind, address, why, from, tookMs = 0 } = change;
    if (kind === "conflict") return;
    const known = this.addresses.get(address);
    if (known) known.lost = kind === "lost" ? { from, at: momentAt(change.at, now) } : undefined;
    if (why.code !== "move.node-lost" || from === undefined) return;
    yield { do: "report-takeover", services: known?.record?.services ?? [], address, from, tookMs };
  }
}

function isWithoutInterface({ code }: Reason): boolean {
  return code === "state.no-interface" || code === "state.no-such-interface";
}

/** Whether the node is alive and takes part in handovers. A speaker that is starting has nothing to hand over. */
function canTake(node: string, { members, phase }: Layer2View): boolean {
  return phase !== "starting" && members.isAlive(node) && members.isCapable(node);
}

/** MetalLB's speakers do not report their MACs, but the kernel knows them from memberlist packets. */
function isMetallbSpeaker(mac: string, { members, tables }: Layer2View): boolean {
  const others = members.list().filter(({ isCapable }) => !isCapable);
  const macs = others.length > 0 ? tables.neighbourMacs() : undefined;
  return others.some(({ address }) => macs?.get(address) === mac);
}

function usableInterfaces({ interfaces = [], faults }: Layer2View): NodeInterface[] {
  return interfaces
    .filter(({ isUsable }) => isUsable)
    .map(({ name, mac, addresses }) => ({
      name,
      mac,
      families: addresses.some((text) => linkLocalText.test(text)) ? ["ipv4", "ipv6"] : ["ipv4"],
      faults: Object.fromEntries(
        faults.filter((each) => each.interface === name).map(({ family, why }) => [family, why]),
      ),
    }));
}
