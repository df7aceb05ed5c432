/**
 * Gives addresses to Services. It is deterministic, every method returns what changed, and every refusal has a reason.
 *
 * An allocation searches first and then takes. selection.ts goes through the pools in their order; a pool (pool_state.ts)
 * applies its quota and asks its ranges; a range (address_block.ts) knows its lowest address that is free or may be
 * shared. Only then the ledger (ledger.ts) records the holder, so a refused request changes nothing.
 *
 * The allocator keeps no list of waiting Services. A refusal says what the Service waits for, and whatever makes an
 * address available returns it as an {@link Opening}; service/waiting.ts brings the two together.
 */

import { assert } from "#core/bytes/mod.ts";
import { inPrefix, isHostPart, type Pool } from "#core/config/mod.ts";
import { compareAddress, type Family, formatAddress, type IpAddress, sameAddress } from "#core/net/mod.ts";
import { type Reason, type ReasonCode, reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { AddressUse } from "./address_block.ts";
import { addressMap } from "./address_map.ts";
import { Ledger } from "./ledger.ts";
import { replacePools } from "./pool_change.ts";
import type { PoolState } from "./pool_state.ts";
import { Reservations } from "./reservations.ts";
import {
  type Choice,
  choose,
  describeRanges,
  inOrder,
  ownAddresses,
  type Search,
  whyNone,
} from "./selection.ts";
import type { TraceStep } from "./service/types.ts";
import { sharingRefusal } from "./sharing.ts";
import type {
  AddressCell,
  Adoption,
  Allocation,
  Claimant,
  ExchangeRequest,
  FamilyDemand,
  HeldAddress,
  HeldPart,
  Opening,
  PoolChange,
  PoolUse,
  Refusal,
  Sharing,
} from "./types.ts";

type AddressRecord = Readonly<Pick<Ledger, "remembered" | "remember" | "memory">>;

export class Allocator {
  readonly #ledger = new Ledger();
  readonly reservations = new Reservations(this.#ledger);
  /** Who has, or had last, each address. */
  readonly record: AddressRecord = this.#ledger;
  readonly #claims = { ledger: this.#ledger, reservations: this.reservations };
  readonly #pools = new Map<string, PoolState>();
  #order: { pinned: PoolState[]; unpinned: PoolState[] } = { pinned: [], unpinned: [] };
  #heldPools: ReadonlySet<string> = new Set();
  /** Removed pools whose last version let holders keep their addresses. */
  readonly #keptPools = new Set<string>();

  /**
   * Replaces the pools, which must not overlap. A Service keeps an address that is still in some pool. `heldPools`
   * names pools that are not listed but whose holders keep their addresses.
   */
  setPools(pools: readonly Pool[], heldPools: ReadonlySet<string> = new Set()): PoolChange {
    for (const [name, { pool }] of this.#pools)
      if (pool.policy?.onRemoval === "keep") this.#keptPools.add(name);
    for (const { name } of pools) this.#keptPools.delete(name);
    const byName = new Map(pools.map((pool) => [pool.name, pool]));
    const keeps = (name: string) =>
      heldPools.has(name) || this.#keptPools.has(name) || byName.get(name)?.policy?.onRemoval === "keep";
    const change = replacePools(this.#pools, this.#ledger, pools, keeps);
    const changed = change.changed || this.#heldPools.symmetricDifference(heldPools).size > 0;
    this.#heldPools = heldPools;
    this.#order = inOrder(this.#pools.values());
    if (!change.changed) return { ...change, changed };
    this.#ledger.memory.placeAll();
    const touched = new Set([...change.touched, ...this.reservations.declare(pools)]);
    return { ...change, touched, changed };
  }

  /** Services keep addresses of this deleted pool, as their annotation shows after a restart. */
  keepRemoved(pool: string): void {
    if (!this.#pools.has(pool)) this.#keptPools.add(pool);
  }

  /**
   * Whether holders keep addresses that leave the pool (`metallb.io/on-removal: keep`), by its current or last version.
   */
  outlives(pool: string): boolean {
    return this.#keptPools.has(pool) || this.#pools.get(pool)?.pool.policy?.onRemoval === "keep";
  }

  /** Why the claimant may not use an address of a pool as an external IP. */
  externalRefusal(claimant: Claimant, address: IpAddress): Reason | undefined {
    return this.poolRefusal(claimant, address) ?? this.#refusalOfNew(address, claimant);
  }

  /** Why the claimant may not use the pool of the address at all. */
  poolRefusal(claimant: Claimant, address: IpAddress): Reason | undefined {
    return this.#ledger.blockOf(address)?.pool.shutsOut(claimant)?.why;
  }

  pool(name: string | undefined): Pool | undefined {
    return name === undefined ? undefined : this.#pools.get(name)?.pool;
  }

  poolOf(address: IpAddress): Pool | undefined {
    return this.#ledger.blockOf(address)?.pool.pool;
  }

  /** The pools in which {@link allocate} would succeed, or wait for a lease, if it named them. Nothing is taken. */
  poolsFor(claimant: Claimant, families: FamilyDemand): string[] {
    const serves = (state: PoolState): boolean => {
      const own = ownAddresses(claimant, families, state.pool.name, this.#claims);
      const search: Search = { trace: [], open: [] };
      return (choose([state], "by name", claimant, families, search, own) ?? search.awaited) !== undefined;
    };
    return this.#allPools()
      .filter(serves)
      .map(({ pool }) => pool.name);
  }

  /** The pools that serve the claimant without being named, in the order in which they are tried. */
  automaticPools(claimant: Claimant): Pool[] {
    const all = this.#allPools();
    return all.filter((state) => state.pool.autoAssign && !state.refusal(claimant)).map(({ pool }) => pool);
  }

  /**
   * For an IPv6 address in no pool: the address with the same host part in the current prefix of the named pool
   * (`metallb.io/prefix-from`). A bare host part is looked up in all pools. Any other address is returned as it is.
   */
  inCurrentPrefix(address: IpAddress, poolName: string | undefined): IpAddress {
    if (address.family === "ipv4" || this.poolOf(address)) return address;
    const others = isHostPart(address) ? this.#allPools() : [];
    for (const { pool } of [...this.#named(poolName ?? ""), ...others]) {
      const moved = pool.prefix?.state && inPrefix(address, pool.prefix.state.current);
      if (moved && this.poolOf(moved) === pool) return moved;
    }
    return address;
  }

  /** Sets the current time, in epoch milliseconds, and ends the cool-downs that are over. */
  tick(now: SteadyMs): Opening[] {
    return this.#ledger.memory.tick(now).map(({ address, pool }) => ({ address, pool }));
  }

  nextDeadline(): SteadyMs {
    return this.#ledger.memory.nextDeadline();
  }

  /** Why a holder keeps an address that it would not get now: excluded, reserved for others, or in no pool. */
  grace({ address, pool }: HeldPart, service: string): ReasonCode | undefined {
    const block = this.#ledger.blockOf(address);
    if (!block) return this.outlives(pool) ? "address.kept-removed" : "address.kept-pool-held";
    if (block.excludes(address.value)) return "address.kept-excluded";
    const owners = block.at(address.value)?.reservedFor;
    if (!owners?.length || owners.includes(service)) return undefined;
    return this.reservations.isOnlyExternal(address) ? "external.kept" : "address.kept-reserved";
  }

  /** The Services for which an address is reserved. */
  reservedFor(address: IpAddress): readonly string[] {
    return this.#ledger.blockOf(address)?.at(address.value)?.reservedFor ?? [];
  }

  /** Claimants with the same request and the same key get the same result: reservations, former addresses and quotas differ. */
  claimantKey({ service, namespace }: Claimant): string {
    const isKnown = this.reservations.of(service).length > 0 || this.formerAddresses(service).length > 0;
    if (isKnown) return service;
    return this.#pools.values().some((pool) => pool.namespaces) ? namespace : "";
  }

  /** The addresses that the Service had last, as far as a pool has them now. */
  formerAddresses(service: string): IpAddress[] {
    return this.#ledger.memory.of(service).flatMap(({ address }) => (this.poolOf(address) ? address : []));
  }

  /** Whether {@link allocate} would give the claimant an address that is reserved for it, or that it had last. */
  hasOwnAddress(claimant: Claimant, families: FamilyDemand, poolName?: string): boolean {
    return ownAddresses(claimant, families, poolName, this.#claims).size > 0;
  }

  get hasPools(): boolean {
    return this.#pools.size > 0;
  }

  /** True if no pool can allocate an address, and none is held for its Services. */
  get isIdle(): boolean {
    return this.#pools.size === 0 && this.#heldPools.size === 0 && this.#keptPools.size === 0;
  }

  /**
   * Registers addresses that the Service has: from its status, or those it already holds, to check a change of its
   * ports or labels. Afterwards it holds exactly `kept`; addresses that another Service holds, or that are in no pool,
   * are refused. `pool` is the value of its annotation ip-allocated-from-pool.
   */
  adopt(claimant: Claimant, addresses: readonly IpAddress[], pool = ""): Adoption {
    const kept: IpAddress[] = [];
    const refused: Adoption["refused"][number][] = [];
    for (const address of addresses) {
      const why = this.#refusalAt(address, claimant, pool);
      if (why) refused.push({ address, why });
      else kept.push(address);
    }
    return {
      kept,
      refused,
      openings: this.#ledger.assign(claimant.service, claimant.sharing, kept, { orphanPool: pool }),
    };
  }

  /** The sharing under which the Service holds its addresses. */
  sharingOf(service: string): Sharing | undefined {
    return this.#ledger.holdings.get(service)?.sharing;
  }

  /** The first of the addresses that the claimant may not share with its holders, and the sharing of one of those. */
  sharingConflict(
    claimant: Claimant,
    addresses: readonly IpAddress[],
  ): { address: IpAddress; why: Reason; sharing: Sharing } | undefined {
    for (const address of addresses) {
      const held = this.#ledger.heldAt(address);
      const other = held?.holdings.find(({ service }) => service !== claimant.service);
      const why = held && sharingRefusal(held, claimant);
      if (other && why) return { address, why, sharing: other.sharing };
    }
    return undefined;
  }

  reshareTogether(service: string, wantedBy: (service: string) => Sharing): Opening[] | undefined {
    return this.#ledger.reshareTogether(service, wantedBy);
  }

  /**
   * Allocates the next addresses of the first pool that serves the claimant; `poolName` selects one pool, even
   * without autoAssign.
   */
  allocate(claimant: Claimant, families: FamilyDemand, poolName?: string): Allocation | Refusal {
    const found = this.find(claimant, families, poolName);
    return "why" in found ? found : this.#take(claimant, found, found.trace);
  }

  /** What {@link allocate} would take. */
  find(
    claimant: Claimant,
    families: FamilyDemand,
    poolName?: string,
  ): (Choice & Pick<Search, "trace">) | Refusal {
    const own = ownAddresses(claimant, families, poolName, this.#claims);
    if (own.size > 0) {
      const search: Search = { trace: [], open: [] };
      const choice = choose([...own.keys()], "by name", claimant, families, search, own);
      if (choice) return { ...choice, trace: search.trace };
    }
    const search: Search = { trace: [], open: [] };
    const choice =
      poolName === undefined
        ? (choose(this.#order.pinned, "automatic", claimant, families, search) ??
          (search.awaited
            ? undefined
            : choose(this.#order.unpinned, "automatic", claimant, families, search)))
        : choose(this.#named(poolName), "by name", claimant, families, search);
    if (choice) return { ...choice, trace: search.trace };
    const named = poolName ?? (this.#pools.size === 0 ? [...this.#heldPools].sort()[0] : undefined);
    const why =
      named === undefined || this.#pools.has(named) ? whyNone(search.trace) : this.#unknownPool(named);
    return {
      why: search.awaited ?? why,
      trace: search.trace,
      waitsFor: { pools: search.open, addresses: [] },
    };
  }

  /** Allocates exactly these addresses; all of them must be in one pool, in `poolName` if it is given. */
  allocateExactly(
    claimant: Claimant,
    addresses: readonly IpAddress[],
    poolName?: string,
  ): Allocation | Refusal {
    const found = this.findExactly(claimant, addresses, poolName);
    return "why" in found ? found : this.#take(claimant, found);
  }

  /** What {@link allocateExactly} would take. */
  findExactly(claimant: Claimant, addresses: readonly IpAddress[], poolName?: string): Choice | Refusal {
    const waitsFor = { pools: [], addresses: addresses.map(formatAddress) };
    const refuse = (why: Reason): Refusal => ({ why, trace: [], waitsFor });
    const impossible = this.whyImpossible(addresses, poolName);
    if (impossible) return refuse(impossible);
    for (const address of addresses) {
      const why = this.#refusalOfNew(address, claimant);
      if (why) return refuse(why);
    }
    const pool = addresses[0] && this.#ledger.blockOf(addresses[0])?.pool;
    assert(pool, "at least one address is asked for");
    const isNew = (address: IpAddress) =>
      !pool.namespaceHolds(claimant.namespace, this.#ledger.heldAt(address));
    const givenBack = (this.#ledger.holdings.get(claimant.service)?.addresses ?? []).filter(
      (held) =>
        held.block &&
        held.pool === pool.name &&
        held.holdings.length === 1 &&
        !addresses.some((each) => sameAddress(each, held.address)),
    );
    if (addresses.filter(isNew).length > pool.room(claimant.namespace) + givenBack.length) {
      const { why } = pool.overQuota(claimant.namespace);
      return { why, trace: [], waitsFor: { ...waitsFor, pools: [pool.name] } };
    }
    return { pool, addresses };
  }

  /** Gives all Services the requested addresses in place of their own, or changes nothing and returns undefined. */
  exchange(requests: readonly ExchangeRequest[]): Opening[] | undefined {
    const before = requests.map(({ claimant }) => this.#ledger.snapshot(claimant.service));
    const releaseAll = () =>
      requests.flatMap(({ claimant }) => this.release(claimant.service, { isTentative: true }));
    const openings = releaseAll();
    const isMet = ({ claimant, addresses, pool }: ExchangeRequest) =>
      !("why" in this.allocateExactly(claimant, addresses, pool));
    if (requests.every(isMet)) return openings;
    releaseAll();
    for (const restore of before) restore();
    return undefined;
  }

  /**
   * The external IPs that a Service may get as its own addresses: those in the pool, or without a name those in any
   * pool that assigns automatically or announces external IPs.
   */
  among(addresses: readonly IpAddress[], poolName?: string): IpAddress[] {
    return addresses.filter((address) => {
      const pool = this.poolOf(address);
      return poolName === undefined
        ? pool?.autoAssign || pool?.policy?.announcesExternalIps
        : pool?.name === poolName;
    });
  }

  /** Why no Service at all can get these addresses, or any address of the pool. */
  whyImpossible(addresses: readonly IpAddress[], poolName?: string): Reason | undefined {
    if (poolName !== undefined && !this.#pools.has(poolName)) return this.#unknownPool(poolName);
    const pools = new Map<string, string>();
    for (const address of addresses) {
      const pool = this.#ledger.blockOf(address)?.pool.name;
      if (pool === undefined) return this.#outsidePools(address);
      const text = formatAddress(address);
      if (poolName !== undefined && pool !== poolName) {
        return reason("address.other-pool", { address: text, actual: pool, wanted: poolName });
      }
      pools.set(pool, text);
    }
    const [one, other] = pools;
    if (!one || !other) return undefined;
    const [firstPool, first] = one;
    const [secondPool, second] = other;
    return reason("address.two-pools", { first, firstPool, second, secondPool });
  }

  /** Adds an address of the family, from the pool of the first one that the Service holds. */
  extend(claimant: Claimant, family: Family): Allocation | Refusal {
    const found = this.findFurther(claimant, family);
    return "why" in found ? found : this.#take(claimant, found, [], found.addresses.slice(-1));
  }

  /** What the Service would hold after {@link extend}. The added address is the last. */
  findFurther(claimant: Claimant, family: Family): Choice | Refusal {
    const held = this.#ledger.holdings.get(claimant.service)?.addresses ?? [];
    const first = held[0];
    const pool = first && this.#pools.get(first.pool);
    const refuse = (why: Reason): Refusal => ({
      why,
      trace: [{ stage: "pool", subject: first?.pool ?? "", verdict: "blocked", why }],
      waitsFor: { pools: first ? [first.pool] : [], addresses: [] },
    });
    if (!pool) return refuse(reason("pool.held", { pool: first?.pool ?? "" }));
    const own = ownAddresses(claimant, { primary: family }, first?.pool, this.#claims);
    const unused = own.get(pool)?.filter((each) => !held.includes(each));
    const found = pool.next(family, claimant, 0, unused);
    if (!found) return refuse(pool.lack(family, claimant).why);
    return { pool, addresses: [...held, found].map(({ address }) => address) };
  }

  /** The Service is remembered as the addresses' last holder, unless the release `isTentative`. */
  release(service: string, { isTentative = false } = {}): readonly Opening[] {
    return this.#ledger.release(service, { isTentative });
  }

  /** The addresses of the Service in the order of its status. The list is live, so copy it to keep it. */
  holdingOf(service: string): readonly HeldPart[] {
    return this.#ledger.holdings.get(service)?.addresses ?? nothing;
  }

  addressesOf(service: string): readonly IpAddress[] {
    return this.holdingOf(service).map(({ address }) => address);
  }

  holdersOf(address: IpAddress): HeldAddress | undefined {
    const held = this.#ledger.heldAt(address);
    return held && publicHeld(held);
  }

  /** Held addresses of a pool, ascending, even if the pool was rejected or deleted. */
  heldIn(poolName: string): HeldAddress[] {
    const inside = (this.#pools.get(poolName)?.blocks ?? []).flatMap((block) => [...block.held()]);
    const outside = this.#ledger.orphans.values().filter((held) => held.pool === poolName);
    return [...inside, ...outside].sort((a, b) => compareAddress(a.address, b.address)).map(publicHeld);
  }

  /** One entry per pool, in the order in which allocation tries them. */
  poolUses(): PoolUse[] {
    const orphans = Map.groupBy(this.#ledger.orphans.values(), ({ pool }) => pool);
    return this.#allPools().map((state) => state.use(orphans.get(state.name) ?? []));
  }

  poolUse(poolName: string): PoolUse | undefined {
    return this.#pools
      .get(poolName)
      ?.use(this.#ledger.orphans.values().filter(({ pool }) => pool === poolName));
  }

  /** At most `cellsMax` cells, but at least one per range; `cellSize` is the largest number of addresses in a cell. */
  cells(poolName: string, cellsMax: number): { cellSize: bigint; cells: AddressCell[] } {
    return addressMap(this.#pools.get(poolName)?.blocks ?? [], cellsMax);
  }

  #take(
    claimant: Claimant,
    { pool, addresses }: Choice,
    trace: TraceStep[] = [],
    added = addresses,
  ): Allocation {
    const { service, sharing } = claimant;
    for (const address of added) trace.push(...this.#pastOf(address, service));
    const openings = this.#ledger.assign(service, sharing, addresses);
    const { name } = pool.pool;
    // A shared address has room for other Services with the same key.
    if (sharing.key !== "") openings.push(...added.map((address) => ({ address, pool: name })));
    trace.push(pool.step("chosen", "pool.chosen"));
    return { addresses, pool: name, trace, openings };
  }

  /** Returns the step that says who had the address before this Service takes it, if anybody had. */
  #pastOf(taken: IpAddress, service: string): TraceStep[] {
    const past = this.#ledger.memory.at(taken);
    const isOwn = past?.services.includes(service);
    if (!past || !(isOwn || past.releasedAt !== undefined)) return [];
    const address = formatAddress(taken);
    const why = isOwn
      ? reason("address.former", { address })
      : reason("address.reused", { address, service: past.services.join(", ") });
    return [{ stage: "address", subject: address, verdict: "noted", why }];
  }

  /** All pools, in the order in which they are tried. */
  #allPools(): PoolState[] {
    return [...this.#order.pinned, ...this.#order.unpinned];
  }

  #named(name: string): PoolState[] {
    const pool = this.#pools.get(name);
    return pool ? [pool] : [];
  }

  #unknownPool(name: string): Reason {
    if (this.#heldPools.has(name)) return reason("pool.held", { pool: name });
    return reason("pool.unknown", { pool: name, known: [...this.#pools.keys()].sort().join(", ") || "none" });
  }

  /** Why the address is in no pool, or in one that avoids it. */
  #outsidePools(address: IpAddress): Reason {
    const avoiding = this.#ledger.blockAround(address)?.pool.name;
    if (avoiding !== undefined)
      return reason("address.buggy", { address: formatAddress(address), pool: avoiding });
    const ranges = describeRanges([...this.#pools.values()].map(({ pool }) => pool)) || "none";
    return reason("address.outside-pools", { address: formatAddress(address), ranges });
  }

  #refusalOfNew(address: IpAddress, claimant: Claimant): Reason | undefined {
    return (
      this.#refusalAt(address, claimant, "") ?? this.reservations.refusalOfNew(address, claimant.service)
    );
  }

  #refusalAt(address: IpAddress, claimant: Claimant, orphanPool: string): Reason | undefined {
    const inForce = this.#ledger.blockOf(address)?.pool;
    const held = this.#ledger.heldAt(address);
    if (!inForce) {
      const pool = held?.pool ?? orphanPool;
      if (!this.#heldPools.has(pool) && !this.outlives(pool)) {
        const clients = this.pool(pool)?.dhcp?.clients;
        if (!clients) return this.#outsidePools(address);
        return (
          clients[claimant.service]?.problem ??
          reason("dhcp.ended", { address: formatAddress(address), pool })
        );
      }
    } else {
      const refusal = inForce.refusal(claimant);
      if (refusal) return refusal.why;
    }
    return held && sharingRefusal(held, claimant);
  }
}

const nothing: readonly HeldPart[] = [];

function publicHeld({ address, pool, block, holdings }: AddressUse): HeldAddress {
  const services = holdings.map(({ service }) => service);
  if (!block) return { address, pool, services, kept: "outside" };
  return { address, pool, services, ...(block.excludes(address.value) && { kept: "excluded" }) };
}
