import { type AddressChange, decodeSpeakerFacts, type SpeakerFacts } from "#core/cluster/mod.ts";
import {
  electionEvent,
  type Layer2Event,
  type Layer2Outcome,
  type Layer2Update,
  type NodeInterface,
} from "#core/l2/announcement/mod.ts";
import type { Layer2Change, Layer2Entry } from "#core/l2/election/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Logger } from "#io/mod.ts";
import { type Clock, sharedValue } from "#k8s/mod.ts";
import type { DataPlane, InterfaceState, Report, StandbyAddress } from "./data_plane/mod.ts";
import type { SpeakerEvents } from "./events.ts";
import type { L2Statuses } from "./l2_status/mod.ts";
import type { Members } from "./members.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { AnnouncementRecord } from "./record.ts";
import type { Routes } from "./routes.ts";

type ReportOf<Type extends Report["type"]> = Extract<Report, { type: Type }>;
type Events = (readonly [address: string, event: Layer2Event])[];

export interface AnnouncementParts {
  readonly node: string;
  readonly record: AnnouncementRecord;
  readonly members: Pick<Members, "get" | "isAlive" | "isCapable" | "list">;
  /** Undefined if announcements are only recorded. */
  readonly dataPlane: Pick<DataPlane, "own" | "standby" | "announce"> | undefined;
  readonly routes: Pick<Routes, "of" | "onDelivery">;
  readonly statuses: Pick<L2Statuses, "set" | "incumbentOf">;
  readonly events: SpeakerEvents;
  readonly metrics: Pick<SpeakerMetrics, "moved" | "forget" | "conflictFrames">;
  readonly log: Pick<Logger, "info" | "warn">;
  readonly clock: Pick<Clock, "now" | "after">;
  /** By address. */
  neighbourMacs(): ReadonlyMap<string, string>;
  /** The state that the API serves changed. */
  changed(): void;
}

/**
 * Keeps the {@link AnnouncementRecord}: feeds it the election's decisions and the reports of the data plane and the BGP
 * sessions, and applies the resulting actions to the network and the cluster.
 */
export class AnnouncementDriver {
  readonly #parts: AnnouncementParts;
  /** Addresses for which this node is the backup, as last sent to the data plane. */
  readonly #standby = new Map<string, Layer2Entry>();
  /** Failures of other speakers: those reported, and those that the election has taken into account. */
  #lossesReported = 0;
  #lossesDecided = 0;
  /** Services for which a `nodeAssigned` event was written. */
  readonly #assigned = { layer2: new Set<string>(), bgp: new Set<string>() };
  /** Addresses without an announcer since theirs failed or gave them up. */
  readonly #lost = new Map<string, { from?: string; at: number }>();
  #interfaces: readonly InterfaceState[] | undefined;
  #faults: ReportOf<"self-check">["faults"] = [];
  /** MACs of each speaker's interfaces. */
  readonly #macs = new Map<string, SpeakerFacts["macs"]>();
  #isStarting = true;
  #deadline = Infinity;
  #cancelDeadline = () => {};
  #cancelOrder: (() => void) | undefined;

  constructor(parts: AnnouncementParts) {
    this.#parts = parts;
    parts.routes.onDelivery((services) => this.#delivered(services));
  }

  /** The first decisions are done. They concern addresses that were most likely announced before. */
  started(): void {
    this.#isStarting = false;
  }

  stop(): void {
    this.#cancelDeadline();
    this.#cancelOrder?.();
  }

  /** Applies the election's decisions. */
  decided(changes: readonly Layer2Change[]): void {
    const { record, clock } = this.#parts;
    const now = clock.now();
    const isLossDecided = this.#lossesReported > this.#lossesDecided;
    this.#lossesDecided = this.#lossesReported;
    const isElected = this.#apply(
      changes.flatMap((change) => this.#eventsOf(change, now)),
      now,
    );
    const leftover: Events = [];
    for (const { address, state, to, takenFor } of record.layer2.moving()) {
      if (takenFor !== undefined) leftover.push([address, { type: "decided", loss: this.#lossesDecided }]);
      else if (state === "handing-over" && to !== undefined && !this.#canTake(to))
        leftover.push([address, { type: "released", to }]);
    }
    if (this.#apply(leftover, now) || isElected || isLossDecided) this.#order();
    this.#followStandby(changes);
  }

  #followStandby(changes: readonly Layer2Change[]): void {
    const addresses: StandbyAddress[] = [];
    const unwanted: string[] = [];
    for (const { address, after } of changes) {
      if (after?.place === "second" && after.winner !== undefined) {
        this.#standby.set(address, after);
        addresses.push({
          address,
          interfaces: after.interfaces,
          behind: after.winner,
          isProbed: after.isProbed,
        });
      } else if (this.#standby.delete(address)) unwanted.push(address);
    }
    if (addresses.length + unwanted.length > 0) this.#parts.dataPlane?.standby(addresses, unwanted);
  }

  /** Sends gratuitous frames for everything that this node announces, or only for these addresses. */
  announceAgain(addresses?: readonly string[]): void {
    const announced = [...this.#parts.record.layer2.values()].flatMap(({ address, state }) =>
      state === "announced" && (addresses?.includes(address) ?? true) ? address : [],
    );
    if (announced.length > 0) this.#parts.dataPlane?.announce(announced);
  }

  /** Another speaker failed or left. The data plane may have taken over from it already. */
  speakerLost(): void {
    this.#lossesReported++;
  }

  /** Another speaker is back: announces again the addresses that only that node can announce. */
  speakerBack(node: string): void {
    for (const [address, { from }] of this.#lost) if (from === node) this.#lost.delete(address);
  }

  /** Addresses of a Service that no node can announce since that one failed. */
  orphaned(addresses: readonly string[], from: string): void {
    const { members, record, clock } = this.#parts;
    const at = members.get(from)?.lastHeardAt ?? clock.now();
    const why = reason("move.no-successor", { from });
    for (const address of addresses) {
      if (this.#lost.has(address) || record.layer2.get(address)) continue;
      this.#lost.set(address, { from, at });
      if (this.#isFirstAlive()) this.#changed({ kind: "lost", protocol: "layer2", at, address, from, why });
    }
  }

  taken({ address, loss }: ReportOf<"taken">): void {
    const { services = [], interfaces: allowed = [], isProbed = false } = this.#standby.get(address) ?? {};
    this.#event(address, { type: "taken", services, allowed, isProbed, loss });
  }

  announced({ address, interfaces, at }: ReportOf<"announced">): void {
    this.#event(address, { type: "sent", on: sharedValue(interfaces), at });
  }

  /** The handover may have got another target while the report was under way; no second report would follow. */
  released({ address, to }: ReportOf<"released">): void {
    this.#event(address, { type: "released", to: this.#parts.record.layer2.get(address)?.to ?? to });
  }

  conflict({ address, mac, ownMac, interface: on, phase, at }: ReportOf<"conflict">): void {
    const { record, metrics, events } = this.#parts;
    if (this.#isMetallbSpeaker(mac)) return;
    this.#event(address, { type: "conflict", conflict: { mac, ownMac, interface: on, phase }, at });
    const is = record.layer2.get(address);
    const conflict = is?.conflicts.find((each) => each.mac === mac);
    if (!is || !conflict) return;
    metrics.conflictFrames.inc({ ip: address });
    events.addressConflict(is.services, conflict);
  }

  /** Takes the facts that a speaker reports about itself, including this one. */
  facts({ node, facts }: ReportOf<"facts">): void {
    const described = decodeSpeakerFacts(facts);
    if (typeof described === "string" || Bun.deepEquals(described.macs, this.#macs.get(node))) return;
    this.#macs.set(node, described.macs);
    const macs = new Set([...this.#macs.values()].flatMap((each) => each ?? []));
    this.#follow(this.#parts.record.layer2.setSpeakerMacs(macs, this.#parts.clock.now()));
  }

  interfaces({ interfaces }: ReportOf<"interfaces">): void {
    this.#interfaces = interfaces;
    this.#lookAtInterfaces();
  }

  selfChecked({ faults }: ReportOf<"self-check">): void {
    this.#faults = faults;
    this.#lookAtInterfaces();
  }

  #lookAtInterfaces(): void {
    if (!this.#interfaces) return;
    const interfaces = this.#interfaces.flatMap((each) => nodeInterface(each, this.#faults) ?? []);
    this.#follow(this.#parts.record.layer2.setInterfaces(interfaces, this.#parts.clock.now()));
  }

  /** Handovers are reported one by one, even thousands at once; the data plane gets one order for all of them. */
  #event(address: string, event: Layer2Event): void {
    const { clock } = this.#parts;
    if (!this.#apply([[address, event]], clock.now())) return;
    this.#cancelOrder ??= clock.after(0, () => this.#order());
  }

  /** Returns true if the data plane needs new orders. */
  #apply(events: Events, now: number): boolean {
    return this.#follow(this.#parts.record.layer2.apply(events, now));
  }

  #order(): void {
    this.#cancelOrder?.();
    this.#cancelOrder = undefined;
    this.#parts.dataPlane?.own(this.#parts.record.layer2.orders(), this.#lossesDecided);
  }

  #follow({ areOrdersChanged, changes, updates }: Layer2Outcome): boolean {
    const services = new Set<string>();
    for (const update of updates) {
      this.#updated(update);
      for (const each of update.before?.services ?? []) services.add(each);
      for (const each of update.after?.services ?? []) services.add(each);
    }
    for (const change of changes) this.#changed(change);
    for (const service of services) this.writeStatus(service);
    if (updates.length > 0) this.#parts.changed();
    this.#awaitDeadline();
    return areOrdersChanged;
  }

  #updated({ address, before, after }: Layer2Update): void {
    const { record, metrics, events } = this.#parts;
    if (!after || after.state === "withdrawn") {
      record.forget(address);
      metrics.forget(address);
    } else if (isWithoutInterface(after.why) && after.why.code !== before?.why.code)
      events.announceFailed(after.services, after.why);
  }

  /** Updates the ServiceL2Status and writes MetalLB's event. */
  writeStatus(service: string): void {
    const { node, record, statuses, events } = this.#parts;
    const addresses = record.layer2.ofService(service);
    const isAnnounced = addresses.some(({ state }) => state === "announced");
    if (!isAnnounced) this.#assigned.layer2.delete(service);
    else if (!this.#assigned.layer2.has(service)) {
      this.#assigned.layer2.add(service);
      // After a restart the speaker finds that it announced the Service before.
      if (statuses.incumbentOf(service) !== node) events.nodeAssigned(service, "layer2");
    }
    statuses.set(service, addresses);
  }

  #changed(change: AddressChange): void {
    const { record, metrics, log, events } = this.#parts;
    record.history.add(change);
    const { kind, protocol, address, why, from, tookMs = 0 } = change;
    log[kind === "conflict" || kind === "lost" ? "warn" : "info"](`address ${kind}`, {
      ...change,
      why: why.code,
    });
    if (protocol !== "layer2" || kind === "conflict") return;
    if (kind === "lost") this.#lost.set(address, change);
    else this.#lost.delete(address);
    metrics.moved(change);
    if (why.code === "move.node-lost" && from !== undefined)
      events.announcerLost(record.layer2.get(address)?.services ?? [], { address, from, tookMs });
  }

  #delivered(services: ReadonlySet<string>): void {
    const { record, routes, events, clock } = this.#parts;
    const now = clock.now();
    for (const service of services) {
      const delivered = routes.of(service);
      const changes = record.bgp.setService(service, delivered, { now, isStarting: this.#isStarting });
      for (const change of changes) this.#changed(change);
      // A session that comes back does not change the announcer.
      if (delivered.length === 0) this.#assigned.bgp.delete(service);
      else if (record.bgp.isAnnounced(service) && !this.#assigned.bgp.has(service)) {
        this.#assigned.bgp.add(service);
        events.nodeAssigned(service, "bgp");
      }
    }
    this.#parts.changed();
    this.#awaitDeadline();
  }

  #eventsOf(change: Layer2Change, now: number): Events {
    const { node, record, members, statuses } = this.#parts;
    const { address, before, after } = change;
    if (!after) this.#lost.delete(address);
    const is = record.layer2.get(address);
    // Most addresses belong to other nodes.
    if (!is && after?.winner !== node && !after?.blocked) return [];
    const event = electionEvent(change, {
      node,
      now,
      is,
      isStarting: this.#isStarting,
      lost: this.#lost.get(address),
      incumbentOf: (service) => statuses.incumbentOf(service),
      member: (name) => members.get(name),
      canTake: (name) => this.#canTake(name),
    });
    if (event) return [[address, event]];
    const from = after?.services.map((service) => statuses.incumbentOf(service)).find(Boolean);
    const isLost = after?.blocked && before && !before.blocked && from !== undefined;
    if (isLost) this.#lost.set(address, { from, at: now });
    return [];
  }

  /** The node is alive and takes part in handovers. */
  #canTake(node: string): boolean {
    const { members } = this.#parts;
    return !this.#isStarting && members.isAlive(node) && members.isCapable(node);
  }

  /** MetalLB's speakers do not report their MACs, but the kernel knows them from memberlist packets. */
  #isMetallbSpeaker(mac: string): boolean {
    const { members, neighbourMacs } = this.#parts;
    const others = members.list().filter(({ isCapable }) => !isCapable);
    if (others.length === 0) return false;
    const macs = neighbourMacs();
    return others.some(({ address }) => macs.get(address) === mac);
  }

  /** Only one of the speakers that see the same loss reports it: the first by name. */
  #isFirstAlive(): boolean {
    const { node, members } = this.#parts;
    return members.list().every((each) => each.state !== "alive" || !each.isCapable || node < each.node);
  }

  #awaitDeadline(): void {
    const { record, clock } = this.#parts;
    const at = Math.min(record.layer2.nextDeadline(), record.bgp.nextDeadline());
    if (at >= this.#deadline) return;
    this.#cancelDeadline();
    this.#deadline = at;
    this.#cancelDeadline = clock.after(Math.max(0, at - clock.now()) + 1, () => {
      const now = clock.now();
      this.#deadline = Infinity;
      record.bgp.advance(now);
      this.#follow(record.layer2.advance(now));
    });
  }
}

/** fe80::/10 (RFC 4291 §2.4): announcements over IPv6 come from such an address. */
const linkLocalText = /^fe[89ab][0-9a-f]:/;

/** Undefined if it is not used for announcing. */
function nodeInterface(
  { name, mac, isUsable, addresses }: InterfaceState,
  faults: ReportOf<"self-check">["faults"],
): NodeInterface | undefined {
  if (!isUsable) return undefined;
  const own = faults.filter((fault) => fault.interface === name);
  return {
    name,
    mac,
    families: addresses.some((text) => linkLocalText.test(text)) ? ["ipv4", "ipv6"] : ["ipv4"],
    faults: Object.fromEntries(own.map(({ family, why }) => [family, why])),
  };
}

function isWithoutInterface({ code }: Reason): boolean {
  return code === "state.no-interface" || code === "state.no-such-interface";
}
