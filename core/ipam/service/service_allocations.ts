/**
 * Decides the status, annotation and events of each Service, with the reasons.
 *
 * A driver passes changes to {@link ServiceAllocations} and carries out the returned decisions:
 *
 * ```ts
 * const allocations = new ServiceAllocations({ loadBalancerClass }); // or {} for Services without a class
 * book.setPools(config.pools); // whenever the configuration changes
 * book.setNamespace("shop", { tier: "gold" }); // labels of namespaces; undefined removes one
 * for (const view of services.values()) book.upsert(view); // phase "adopting": registers, decides nothing
 * for (const decision of book.startAllocating()) carryOut(decision); // once ALL caches are complete
 *
 * for (const decision of book.upsert(view)) carryOut(decision); // a Service was added or changed
 * for (const decision of book.remove("shop/web")) carryOut(decision); // a Service is gone
 *
 * function carryOut(decision: Decision) {
 *   for (const event of decision.events) record(decision.service, event); // record each once
 *   if (decision.needsWrite) writeStatus(decision.service, decision.addresses, decision.pool);
 * }
 * ```
 *
 * - Every call returns the decisions that it changed, the oldest Service first. These may concern other Services, such
 *   as a pending one that gets an address which this call released.
 * - `needsWrite`: the last known object differs from the decision. Set status.loadBalancer.ingress to exactly
 *   `addresses` and the annotation `metallb.io/ip-allocated-from-pool` to `pool` (remove it if undefined), in one PUT
 *   to services/status. After a conflict read `decision(key)` again and retry: it is always current. The caller still
 *   compares with ipMode normalised, because the view has only `ingress[].ip`.
 * - A Service of another class, and any Service while adopting, never has `needsWrite`.
 * - If another process decides, call `becomeStandby()` instead of `startAllocating()`: then every decision matches the status,
 *   and a Service without an address has a predicted reason. Both can be called alternately.
 * - `decision(key)` has no events: only the call that caused them returns them.
 * - Time is an argument: call `tick(now)` before anything else that happens at a later time, and again at
 *   `nextDeadline()`; it returns decisions like any other call. Without it cool-downs never end.
 * - `recordedIn(pool)`: the value that the IPAddressPool's annotation `metallb.io/reserved-by-services` should have.
 * - If reading a Service throws, that Service is skipped, and `skipped(key)` says why. Any other exception reaches the caller,
 *   because the allocator may be half updated.
 * - `heldPools`: names of IPAddressPools that were rejected, or that may have been deleted by accident. A Service keeps
 *   its address from such a pool, but gets no new one.
 * - `lostPools`: the same for pools that were lost with their kind. Without any other pool `isHolding` is true.
 *
 * Each change takes the same steps (`#reconsider`): Services that waited get the addresses that it released; the Services
 * that it concerns are decided (converge.ts); Services that request each other's addresses swap them; and those whose
 * shared or external address changed hands are decided again. Waiting Services choose by their rank (waiting.ts).
 */

import { assert } from "#core/bytes/mod.ts";
import { annotationsAsLabels, type Pool, serviceAnnotations, unknownAnnotations } from "#core/config/mod.ts";
import { addressOfText, type IpAddress, parseAddress, parseAddresses } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Remembered } from "../address_memory.ts";
import { Allocator } from "../allocator.ts";
import { addTo } from "../set_maps.ts";
import type { NetworkAddresses, Opening } from "../types.ts";
import { addressesAfterMove } from "./assign.ts";
import { begin, type Converged, claimantOf, converge, differs, finish, sameDecision } from "./converge.ts";
import { type ConvergeContext, Draft, type Phase } from "./draft.ts";
import { externalIpsOf, withExternal } from "./external_ips.ts";
import { PoolsInForce } from "./pools_in_force.ts";
import { RecordedReservations } from "./recorded_reservations.ts";
import { familiesOf, requestOf, sameRequest, sharingOf } from "./request.ts";
import { poolAnnotation, serviceKey } from "./service_key.ts";
import type { Settled } from "./settle.ts";
import { SharingGrace } from "./sharing_grace.ts";
import type { Decision, ServiceAllocationsOptions, ServiceEvent, ServiceView } from "./types.ts";
import { unmetSettings } from "./unmet.ts";
import {
  compareWaiters,
  cycleThrough,
  GroupQueue,
  rankOf,
  ranks,
  type Waiter,
  WaitingList,
  type WaitingRank,
} from "./waiting.ts";

interface Entry {
  view: ServiceView;
  decision?: Decision;
}

type Labels = Readonly<Record<string, string>>;
type Changes = Map<string, Decision>;

const noEvents: readonly ServiceEvent[] = [];
/** On standby, the predicted reasons follow the other Services this late, so that a burst does not repeat them for each. */
const predictAfterMs = 1_000;

/** All Services with their decisions. */
export class ServiceAllocations {
  readonly allocator = new Allocator();
  #phase: Phase = "adopting";
  readonly #options: ServiceAllocationsOptions;
  /** While it does not allocate, by address: Services that could not keep all addresses of their status. */
  readonly #unadopted = new Map<string, Set<string>>();
  readonly #entries = new Map<string, Entry>();
  /** Services that could not be read, with the exception. They have no entry, and their addresses are reserved. */
  readonly #skipped = new Map<string, { readonly error: unknown }>();
  readonly #namespaces = new Map<string, Labels>();
  readonly #waiting = new WaitingList();
  readonly #pools: PoolsInForce;
  readonly #recorded = new RecordedReservations(this.allocator);
  /** Services that were just refused the addresses which they request in place of their own. */
  readonly #refusedMoves = new Set<string>();
  readonly #sharingGrace: SharingGrace;
  /** Services to decide again, because the holders of their external IP or shared address have just changed. */
  readonly #outdated = new Set<string>();
  /** Services that got the address which they request, and have yet to get their further ones. */
  readonly #unfinished = new Set<string>();
  #now: SteadyMs = 0;
  #predictAt: SteadyMs = Infinity;
  readonly #namespaceLabels = (namespace: string) => this.#namespaces.get(namespace);
  readonly #wantedSharing = (service: string) => sharingOf(this.#view(service));
  #selectsNamespaces = false;

  /** A prediction passes the real allocations as `basis`, for what the Services' objects do not show. */
  constructor(options: ServiceAllocationsOptions = {}, basis?: ServiceAllocations) {
    this.#options = options;
    if (basis) this.allocator.record.memory.replace(basis.allocator.record.memory.all());
    this.#pools = new PoolsInForce(this.allocator, options.restoreMs ?? 0);
    this.#sharingGrace = new SharingGrace(options.sharingGraceMs ?? 0);
  }

  get phase(): Phase {
    return this.#phase;
  }

  setPools(
    pools: readonly Pool[],
    heldPools: ReadonlySet<string> = new Set(),
    lostPools: ReadonlySet<string> = new Set(),
  ): Decision[] {
    this.#pools.set(pools, heldPools, lostPools, this.#now);
    this.#selectsNamespaces = pools.some(
      ({ serviceAllocation }) => serviceAllocation?.namespaceSelectors.length,
    );
    const isAllocating = this.#phase === "allocating";
    return this.#applyPools(isAllocating ? this.#recorded.read(pools, (key) => this.view(key)) : []);
  }

  /** Sets the addresses that automatic allocation skips. A Service keeps one that it has. */
  setNetwork(network: NetworkAddresses): Decision[] {
    const opened = this.allocator.reservations.setNetwork(network);
    return this.#phase === "allocating" ? this.#reconsider([], opened) : this.#follow([]);
  }

  /** Takes who had addresses before from a stored record (address_record.ts). No Service loses an address by that. */
  remember(entries: readonly Remembered[]): Decision[] {
    this.allocator.record.remember(entries, this.#now);
    return this.#phase === "allocating" ? this.#reconsider([...this.#waiting.services()]) : this.#follow([]);
  }

  /** Sets the current time, epoch milliseconds: ends cool-downs, grace periods, and the wait for missing pools. */
  tick(now: SteadyMs): Decision[] {
    this.#now = Math.max(now, this.#now);
    const opened = this.allocator.tick(this.#now);
    if (this.#pools.tick(this.#now)) return this.#applyPools(opened);
    if (this.#now >= this.#predictAt) {
      this.#predictAt = Infinity;
      return this.#adopt([...this.decisions()].flatMap(({ service, pending }) => (pending ? service : [])));
    }
    const expired = this.#sharingGrace.dueAt(this.#now);
    const isDue = opened.length + expired.length > 0 && this.#phase === "allocating";
    return isDue ? this.#reconsider(expired, opened) : [];
  }

  /** When `tick` has something to do; Infinity if nothing depends on time. */
  nextDeadline(): SteadyMs {
    return Math.min(
      this.allocator.nextDeadline(),
      this.#pools.nextDeadline(),
      this.#sharingGrace.nextDeadline(),
      this.#predictAt,
    );
  }

  get isHolding(): boolean {
    return this.#pools.isHolding;
  }

  /**
   * The value that the pool's annotation `metallb.io/reserved-by-services` should have; undefined if it should be
   * absent.
   */
  recordedIn(pool: string): string | undefined {
    return this.#recorded.textOf(pool);
  }

  #applyPools(opened: readonly Opening[]): Decision[] {
    const change = this.#pools.apply();
    if (this.#phase !== "allocating")
      return change.changed ? this.#adopt(this.#inOrder(this.#entries.keys())) : [];
    if (!change.changed) return opened.length > 0 ? this.#reconsider([], opened) : [];
    return this.#reconsider(new Set([...change.touched, ...this.#waiting.services()]));
  }

  /** Sets the labels of a namespace; undefined if it was deleted. */
  setNamespace(name: string, labels: Labels | undefined): Decision[] {
    if (labels) this.#namespaces.set(name, labels);
    else this.#namespaces.delete(name);
    const { reservations } = this.allocator;
    const listing = reservations.listingServices().filter((key) => this.view(key)?.namespace === name);
    const openings = listing.flatMap((key) => this.#setExternal(key, this.#view(key)));
    // Adopted Services are decided again at the start, when all labels are known.
    if (!this.#selectsNamespaces || this.#phase !== "allocating") return [];
    const inside = [...this.#entries].filter(([, { view }]) => view.namespace === name).map(([key]) => key);
    return this.#reconsider(inside, openings);
  }

  /** A caller that keeps the key too passes its copy, which saves memory. */
  upsert(view: ServiceView, key: string = serviceKey(view)): Decision[] {
    try {
      this.#readAlone(view, key);
    } catch (error) {
      return this.#skip(view, key, error);
    }
    if (!this.#skipped.delete(key)) return this.#upsert(view, key);
    // The Service takes its addresses back before the waiting ones can choose.
    const unreserved = this.#setExternal(key, undefined);
    const own = this.#upsert(view, key);
    return this.#phase === "allocating" ? [...own, ...this.#reconsider([], unreserved)] : own;
  }

  /** Set while the Service is skipped. It keeps its status, and is read again when it changes. */
  skipped(service: string): { readonly error: unknown } | undefined {
    return this.#skipped.get(service);
  }

  /** Reads everything that a decision reads of the Service, and changes nothing. An exception here harms no other Service. */
  #readAlone(view: ServiceView, key: string): void {
    for (const text of [...(view.externalIPs ?? []), ...view.ingress]) addressOfText(text);
    const known = this.#entries.get(key);
    if (known?.decision && sameRequest(known.view, view)) return;
    const context = this.#context(key);
    const claimant = claimantOf(view, context);
    if (view.type !== "LoadBalancer") return;
    unknownAnnotations("Service", view.annotations);
    annotationsAsLabels("Service", view);
    const families = familiesOf(view);
    if (!("code" in families)) requestOf(new Draft(view, this.allocator, context, claimant), families);
  }

  #skip(view: ServiceView, key: string, error: unknown): Decision[] {
    // A write of the last decision may still be under way, so its addresses are reserved too.
    const texts = new Set([
      ...view.ingress,
      ...(view.externalIPs ?? []),
      ...(this.decision(key)?.addresses ?? []),
    ]);
    const addresses = [...texts].flatMap((text) => parseAddress(text) ?? []);
    this.#skipped.set(key, { error });
    const openings = [...this.allocator.release(key, { isTentative: true }), ...this.#forget(key)];
    openings.push(...this.#setExternal(key, undefined, addresses));
    return this.#phase === "allocating" ? this.#reconsider([], openings) : [];
  }

  #upsert(view: ServiceView, key: string): Decision[] {
    const known = this.#entries.get(key);
    // The Service was deleted and recreated in between, so the new one does not get the addresses of the old one.
    const openings = known && known.view.uid !== view.uid ? [...this.#forget(key)] : [];
    const entry = this.#entries.get(key) ?? { view };
    const isNewRequest = !entry.decision || !sameRequest(entry.view, view);
    // An address that another load balancer gave out is in use, like an external IP.
    const isForeign = this.isForeign(view) || this.isForeign(entry.view);
    if (isForeign || (isNewRequest && (view.externalIPs || entry.view.externalIPs)))
      openings.push(...this.#setExternal(key, view));
    const rivals = this.#takeRivals(known?.view);
    entry.view = view;
    this.#entries.set(key, entry);
    if (this.#phase !== "allocating") return this.#follow([key, ...rivals]);
    if (isNewRequest && !known && this.#pools.learnFrom(view, this.#now)) this.#pools.apply();
    return isNewRequest || isForeign ? this.#reconsider([key], openings) : this.#refresh(entry);
  }

  /** Whether another load balancer serves the Service. */
  isForeign({ type, loadBalancerClass = "" }: ServiceView): boolean {
    return type === "LoadBalancer" && loadBalancerClass !== (this.#options.loadBalancerClass ?? "");
  }

  /** Removes a Service; the returned decisions concern others. */
  remove(service: string): Decision[] {
    const view = this.view(service);
    this.#skipped.delete(service);
    const openings = this.#forget(service);
    return this.#phase === "allocating"
      ? this.#reconsider([], openings)
      : this.#follow(this.#takeRivals(view));
  }

  /**
   * Starts allocating. All caches must be complete, so that every address of a Service is registered. If several
   * Services have one address, the one that requests it comes first, then the oldest.
   */
  startAllocating(): Decision[] {
    if (this.#phase === "allocating") return [];
    this.#enter("allocating");
    for (const { view } of this.#entries.values()) this.#pools.learnFrom(view, this.#now);
    this.#recorded.read(this.#pools.declared, (key) => this.view(key));
    this.#pools.apply();
    const isPinned = ({ view }: Entry) =>
      Boolean(view.loadBalancerIP || serviceAnnotations.loadBalancerIps.text(view));
    const pinned = [...this.#entries].filter(([, entry]) => isPinned(entry)).map(([key]) => key);
    for (const key of this.#inOrder(pinned)) this.#begin(key);
    return this.#reconsider(this.#entries.keys());
  }

  /** Another process decides from now on: Services hold the addresses of their status, whatever was decided here. */
  becomeStandby(): Decision[] {
    if (this.#phase !== "standby") this.#enter("standby");
    return this.#adopt(this.#inOrder(this.#entries.keys()));
  }

  decision(service: string): Decision | undefined {
    return this.#entries.get(service)?.decision;
  }

  /** The decision with all addresses that are announced: also the external IPs, which are not in the status. */
  announced(service: string): Decision | undefined {
    const decision = this.decision(service);
    return decision && withExternal(decision);
  }

  /** In no particular order. */
  *decisions(): IterableIterator<Decision> {
    for (const { decision } of this.#entries.values()) if (decision) yield decision;
  }

  view(service: string): ServiceView | undefined {
    return this.#entries.get(service)?.view;
  }

  /** The pools that the Service could name to get an address now. */
  poolsFor(service: string): string[] {
    const view = this.view(service);
    const families = view && familiesOf(view);
    if (!view || !families || "code" in families) return [];
    return this.allocator.poolsFor(claimantOf(view, this.#context(service)), families);
  }

  /** The findings about settings that the Service's addresses do not follow. */
  unmetSettings(service: string): Reason[] {
    const view = this.view(service);
    if (!view || this.#phase === "adopting" || this.skipped(service)) return [];
    const context = this.#context(service);
    return unmetSettings(new Draft(view, this.allocator, context, claimantOf(view, context)));
  }

  /** Services that want an address and have none, in the order in which they will be served. */
  pendingInOrder(): string[] {
    return this.#waiting.inOrder().filter((key) => this.decision(key)?.pending);
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.#predictAt = Infinity;
    this.#unadopted.clear();
    for (const [key, entry] of this.#entries) {
      this.#waiting.remove(key);
      this.#sharingGrace.end(key);
      this.allocator.release(key, { isTentative: true });
      delete entry.decision;
    }
  }

  #follow(services: readonly string[]): Decision[] {
    if (this.#phase === "standby") this.#predictAt = Math.min(this.#predictAt, this.#now + predictAfterMs);
    return this.#adopt(services);
  }

  #adopt(services: readonly string[]): Decision[] {
    const changes: Changes = new Map();
    for (const key of services) {
      this.#record(key, this.#converge(key), changes);
      const { ingress } = this.#view(key);
      if (this.allocator.holdingOf(key).length === ingress.length) continue;
      for (const address of ingress) addTo(this.#unadopted, address, key);
    }
    return this.#sorted(changes);
  }

  /** The Services that may be able to keep an address once this one has changed. */
  #takeRivals(view: ServiceView | undefined): string[] {
    return (view?.ingress ?? []).flatMap((address) => {
      const rivals = [...(this.#unadopted.get(address) ?? [])];
      this.#unadopted.delete(address);
      return rivals.filter((key) => this.#entries.has(key));
    });
  }

  /** Decides the Services, and then those that the results concern. */
  #reconsider(services: Iterable<string>, freed: readonly Opening[] = []): Decision[] {
    const changes: Changes = new Map();
    // Services that already waited come before new ones.
    this.#serve(freed, changes);
    this.#decide(services, changes);
    for (const key of this.#refusedMoves) this.#exchange(key, changes);
    for (const key of this.#outdated) if (this.#entries.has(key)) this.#decide([key], changes);
    for (const key of this.#unfinished) this.#decide([key], changes);
    this.#unfinished.clear();
    this.#refusedMoves.clear();
    this.#outdated.clear();
    return this.#sorted(changes);
  }

  /** Moves Services that request each other's addresses, if this is one of them. */
  #exchange(first: string, changes: Changes): void {
    const cycle = cycleThrough(first, this.#waiting, this.allocator);
    if (!cycle) return;
    const settled = cycle.map((key) => this.#begin(key));
    const requests = settled.flatMap(({ draft, request, kept }) =>
      request
        ? { ...request, claimant: draft.claimant, addresses: addressesAfterMove(draft, request, kept) }
        : [],
    );
    const openings = this.allocator.exchange(requests);
    if (!openings) return;
    for (const each of settled) openings.push(...this.#record(each.draft.key, finish(each), changes));
    this.#serve(openings, changes);
  }

  /** Settles all of them before the first allocation, then serves the Services that can use the released addresses. */
  #decide(services: Iterable<string>, changes: Changes): void {
    if (Array.isArray(services) && services.length === 1) {
      const [key] = services as [string];
      const settled = this.#begin(key);
      this.#serve(this.#record(key, finish(settled), changes), changes);
      return;
    }
    const settled = this.#inOrder(services).map((key) => {
      const each = this.#begin(key);
      // The Service must not be served before its turn.
      this.#waiting.remove(key);
      const waiter = this.#waiter(key, rankOf(each, each.kept), each.kept);
      return { each, waiter };
    });
    settled.sort((a, b) => compareWaiters(a.waiter, b.waiter));
    const { first = [], others = [] } = Object.groupBy(settled, ({ waiter }) =>
      waiter.rank <= ranks.formerAddress ? "first" : "others",
    );
    // Two rounds, because a Service that moves to its pin may leave the pin of another.
    for (const round of [first, others])
      this.#serve(
        round.flatMap(({ each }) => this.#record(each.draft.key, finish(each), changes)),
        changes,
      );
  }

  /**
   * Allocates available addresses to waiting Services, in order. A group is queued again only after a Service left it or
   * an address became available, so the queue runs empty.
   */
  #serve(openings: readonly Opening[], changes: Changes): void {
    if (openings.length === 0) return;
    const queue = new GroupQueue(this.#waiting.concernedBy(openings));
    for (let group = queue.take(); group; group = queue.take()) {
      const key = group.waiters[0]?.service;
      assert(key !== undefined, "the queue returns only groups with a waiting Service");
      // A Service that gets an address can release another, such as the reservation of an earlier one.
      const released = this.#record(key, this.#converge(key), changes);
      if (this.#waiting.groupOf(key) !== group) queue.add(group);
      else if (group.waitsFor.addresses.length > 0) {
        // The address may have another holder, so the others that wait for it have another reason.
        for (const { service } of group.waiters.filter((each) => each.service !== key))
          this.#record(service, this.#converge(service), changes);
      }
      if (released.length > 0) for (const other of this.#waiting.concernedBy(released)) queue.add(other);
    }
  }

  /** Puts a decision into force; returns the addresses that became available. */
  #record(key: string, result: Converged, changes: Changes): readonly Opening[] {
    const { decision: converged, openings, waitsFor, waitKey, rank = ranks.anyAddress } = result;
    const entry = this.#entries.get(key);
    if (!entry) return openings;
    assert(this.#phase === "allocating" || !converged.needsWrite, "only a book that allocates writes");
    const reopened =
      this.#phase === "allocating"
        ? this.#recorded.decided(key, entry.view, this.allocator.holdingOf(key))
        : [];
    const decision = this.#recorded.takeRefusal(key)
      ? { ...converged, events: [...converged.events, reservationFailed(key, converged.pool)] }
      : converged;
    if (waitsFor) this.#waiting.add(this.#waiter(key, rank, decision.addresses), waitsFor, waitKey);
    else this.#waiting.remove(key);
    if (waitsFor?.addresses.length && decision.addresses.length > 0) this.#refusedMoves.add(key);
    if (result.isUnfinished) this.#unfinished.add(key);
    if (result.hasFormerSharing) this.#sharingGrace.begin(key, this.#now);
    else this.#sharingChanged(key);
    if (!sameDecision(entry.decision, decision)) {
      this.#holdersChanged(key, entry.decision, decision);
      this.#noteLoss(entry, decision);
      const earlier = changes.get(key)?.events;
      changes.set(key, earlier ? { ...decision, events: [...earlier, ...decision.events] } : decision);
    }
    entry.decision = decision.events.length > 0 ? { ...decision, events: noEvents } : decision;
    return reopened.length > 0 ? [...openings, ...reopened] : openings;
  }

  /** Call it while the entry still has the decision before. */
  #noteLoss({ view, decision: before }: Entry, { service, addresses, pending }: Decision): void {
    const { memory } = this.allocator.record;
    const had = before?.addresses ?? view.ingress;
    const pool = before?.pool ?? view.annotations[poolAnnotation];
    if (addresses.length > 0 || view.type !== "LoadBalancer") memory.setLoss(service, undefined);
    else if (pending && had.length > 0 && pool !== undefined)
      memory.setLoss(service, { addresses: had, pool });
  }

  /** Only the status changed: checks whether it matches the decision. */
  #refresh(entry: Entry): Decision[] {
    const { view, decision } = entry;
    if (!decision) return [];
    const context = this.#context(decision.service);
    const needsWrite = differs({ view, allocator: this.allocator, context }, decision);
    if (needsWrite !== decision.needsWrite) entry.decision = { ...decision, needsWrite };
    return needsWrite && entry.decision ? [entry.decision] : [];
  }

  #forget(key: string): readonly Opening[] {
    this.#holdersChanged(key, this.decision(key));
    this.#sharingChanged(key);
    this.#entries.delete(key);
    this.#waiting.remove(key);
    this.allocator.record.memory.setLoss(key, undefined);
    return [...this.#setExternal(key, undefined), ...this.allocator.release(key)];
  }

  /** Reserves the Service's external IPs, and the addresses that it has from elsewhere. Other Services that hold one are told so. */
  #setExternal(
    service: string,
    view: ServiceView | undefined,
    foreign: readonly IpAddress[] = view && this.isForeign(view) ? view.ingress.map(addressOfText) : [],
  ): Opening[] {
    const { reservations } = this.allocator;
    const listed = view ? externalIpsOf(view) : [];
    const claimant = view?.externalIPs && claimantOf(view, this.#context(service));
    const openings = [
      ...reservations.setExternal({ service, addresses: listed }, claimant),
      ...reservations.setForeign({ service, addresses: foreign }),
    ];
    for (const address of [...listed, ...foreign, ...openings.map((each) => each.address)]) {
      this.#markOutdated(this.allocator.holdersOf(address)?.services ?? [], service);
    }
    return openings;
  }

  /** Whether an external IP is announced depends on who holds it. */
  #holdersChanged(service: string, ...decisions: (Decision | undefined)[]): void {
    if (!this.allocator.reservations.hasExternal) return;
    for (const address of decisions.flatMap((decision) => parseAddresses(decision?.addresses)))
      this.#markOutdated(this.allocator.reservations.externalUsers(address), service);
  }

  /** Services that conflict with this one on its last addresses may fit now. */
  #sharingChanged(service: string): void {
    this.#sharingGrace.end(service);
    if (this.#sharingGrace.isEmpty) return;
    for (const address of parseAddresses(this.decision(service)?.addresses)) {
      const holders = this.allocator.holdersOf(address)?.services ?? [];
      this.#markOutdated(
        holders.filter((holder) => this.#sharingGrace.has(holder)),
        service,
      );
    }
  }

  #markOutdated(services: readonly string[], except: string): void {
    if (this.#phase !== "allocating") return;
    for (const service of services) if (service !== except) this.#outdated.add(service);
  }

  #begin(key: string): Settled {
    return begin(this.#view(key), this.allocator, this.#context(key));
  }

  #converge(key: string): Converged {
    return converge(this.#view(key), this.allocator, this.#context(key));
  }

  #context(key: string): ConvergeContext {
    const { loadBalancerClass } = this.#options;
    return {
      key,
      phase: this.#phase,
      loadBalancerClass,
      namespaceLabels: this.#namespaceLabels,
      previous: this.#entries.get(key)?.decision,
      wantedSharing:
        this.#phase === "allocating" && this.#sharingGrace.allows(key, this.#now)
          ? this.#wantedSharing
          : undefined,
    };
  }

  #view(key: string): ServiceView {
    const view = this.view(key);
    assert(view, `Service ${key} is in the allocations`);
    return view;
  }

  #waiter(service: string, rank: WaitingRank, held: readonly unknown[]): Waiter {
    const createdMs = this.#entries.get(service)?.view.creationTimestampMs ?? 0;
    return { service, rank, holdsSome: held.length > 0, createdMs };
  }

  /** Sorts the Services by age. */
  #inOrder(services: Iterable<string>): string[] {
    const waiters = [...services].map((key) => this.#waiter(key, ranks.anyAddress, []));
    return waiters.sort(compareWaiters).map(({ service }) => service);
  }

  #sorted(changes: Changes): Decision[] {
    if (changes.size < 2) return [...changes.values()];
    return this.#inOrder(changes.keys()).map((key) => changes.get(key) as Decision);
  }
}

function reservationFailed(service: string, pool: string | undefined): ServiceEvent {
  const message = `The address of "${service}" is not reserved: pool "${pool}" has no room for more reservations by Services; delete entries of metallb.io/reserved-by-services, or use several pools`;
  return { type: "Warning", reason: "ReservationFailed", message };
}
