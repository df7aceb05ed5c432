import { limits, matchesAnySelector, type Pool, servesNamespace } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type Family, familyNames, type IpAddress } from "#core/net/mod.ts";
import { type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
import { type AddressBlock, type AddressUse, isOpenToSharers } from "./address_block.ts";
import { NamespaceUse } from "./namespace_use.ts";
import type { TraceStep } from "./service/types.ts";
import { sharingRefusal } from "./sharing.ts";
import type { Claimant, PoolUse } from "./types.ts";

const stepsMax = 256;

/** An address that a pool can allocate. */
export interface AddressOffer {
  readonly address: IpAddress;
  /** The claimant's namespace does not hold it yet. */
  readonly isNew: boolean;
}

/** The state of one pool: its blocks in declared order, and the counts of used addresses. */
export class PoolState {
  pool: Pool;
  /** Held addresses that are not excluded. */
  readonly #used: Record<Family, number> = { ipv4: 0, ipv6: 0 };
  /** Held addresses that are excluded now. */
  readonly #keptExcluded: Record<Family, number> = { ipv4: 0, ipv6: 0 };
  /** Services with at least one address here. */
  #services = 0;
  #blocks: readonly AddressBlock[] = [];
  #order: ReadonlyMap<AddressBlock, number> = new Map();
  /** Earlier blocks are full, so the search starts at these. */
  readonly #open: Record<Family, number> = { ipv4: 0, ipv6: 0 };
  readonly #steps = new Map<string, TraceStep>();
  /** The last reason for each family, and the counts in it. */
  #lacks: Partial<Record<Family, { used: number; reserved: number; cooling: number; step: TraceStep }>> = {};
  /** The use of each namespace, which is tracked only if the pool has a quota. */
  namespaces: NamespaceUse | undefined;
  /** The addresses that Services have released, the oldest release first. Their blocks do not count them as free. */
  readonly released: Readonly<Record<Family, Set<AddressUse>>> = { ipv4: new Set(), ipv6: new Set() };

  constructor(pool: Pool) {
    this.pool = pool;
  }

  get name(): string {
    return this.pool.name;
  }

  get blocks(): readonly AddressBlock[] {
    return this.#blocks;
  }

  set blocks(blocks: readonly AddressBlock[]) {
    this.#blocks = blocks;
    this.#order = new Map(blocks.map((block, at) => [block, at]));
    this.#open.ipv4 = 0;
    this.#open.ipv6 = 0;
    this.#lacks = {};
  }

  get reuseAfterMs(): number {
    return this.pool.policy?.reuseAfterMs ?? 0;
  }

  /** The pool's policy or blocks changed. Returns the held addresses that became excluded or are no longer. */
  applyPolicy(): AddressUse[] {
    const { policy } = this.pool;
    const affected: AddressUse[] = [];
    for (const block of this.#blocks) {
      const changed = block.exclude(policy?.excluded ?? []);
      if (!changed) continue;
      for (const held of changed) {
        const { family } = held.address;
        const change = block.excludes(held.address.value) ? 1 : -1;
        this.#keptExcluded[family] += change;
        this.#used[family] -= change;
      }
      affected.push(...changed);
      this.reopen(block);
      this.#lacks = {};
    }
    if (!isEqual(policy?.quota, this.namespaces?.quota)) {
      this.namespaces = policy?.quota && new NamespaceUse(policy.quota);
      for (const held of this.#blocks.flatMap((block) => [...block.held()])) {
        for (const { service } of held.holdings) this.namespaces?.count(held, service, 1);
      }
    }
    return affected;
  }

  /** Counts one held address more or less. */
  countHeld({ block, address }: AddressUse, change: 1 | -1): void {
    const counts = block?.excludes(address.value) ? this.#keptExcluded : this.#used;
    counts[address.family] += change;
  }

  /** Counts one Service more or less that has an address of this pool. */
  countService(change: 1 | -1): void {
    this.#services += change;
  }

  /** An address of the block was released. */
  reopen(block: AddressBlock): void {
    const { family } = block.range.first;
    const at = this.#order.get(block);
    // A block that was just removed is no longer searched.
    if (at !== undefined && at < this.#open[family]) this.#open[family] = at;
  }

  total(family: Family, of: "size" | "excludedCount" = "size"): bigint {
    return this.#blocks.reduce(
      (sum, block) => (block.range.first.family === family ? sum + block[of] : sum),
      0n,
    );
  }

  /** `orphans`: held addresses that have left the pool. */
  use(orphans: Iterable<AddressUse>): PoolUse {
    const kept = { ...this.#keptExcluded };
    for (const { address } of orphans) kept[address.family]++;
    return {
      pool: this.pool,
      // How many addresses a DHCP server has left is unknown; the pool's own limit is known.
      total: {
        ipv4: this.pool.dhcp ? BigInt(limits.leasesMax) : this.total("ipv4"),
        ipv6: this.total("ipv6"),
      },
      used: { ...this.#used },
      reserved: this.#sum((block) => block.reservedFree),
      cooling: this.#sum((block) => block.coolingCount),
      excluded: { ipv4: this.total("ipv4", "excludedCount"), ipv6: this.total("ipv6", "excludedCount") },
      kept,
      services: this.#services,
      quotas: this.namespaces?.list() ?? [],
    };
  }

  has(family: Family): boolean {
    if (this.pool.dhcp) return family === "ipv4";
    return this.#blocks.some((block) => block.range.first.family === family);
  }

  /**
   * Returns the lowest unused or shareable address of the first block that has one, in declared order. If there is none, it returns the
   * address that was released longest ago.
   */
  #nextAny(family: Family, claimant: Claimant): { block: AddressBlock; value: bigint } | undefined {
    const mayShare = claimant.sharing.key !== "";
    for (let at = mayShare ? 0 : this.#open[family]; at < this.#blocks.length; at++) {
      const block = this.#blocks[at] as AddressBlock;
      const value = block.range.first.family === family ? block.lowestFor(claimant) : undefined;
      if (value !== undefined) return { block, value };
      if (!mayShare) this.#open[family] = at + 1;
    }
    for (const { block, address, reservedFor, isCooling } of this.released[family])
      if (block && !reservedFor && !isCooling && !block.excludes(address.value))
        return { block, value: address.value };
    return undefined;
  }

  /**
   * The next address for the claimant within its namespace's quota, of which `spent` more addresses are already
   * planned. If the quota is used up, it can still share an address that its namespace holds. Its `own` addresses come first.
   */
  next(
    family: Family,
    claimant: Claimant,
    spent: number,
    own?: readonly AddressUse[],
  ): AddressOffer | undefined {
    const { namespace, sharing } = claimant;
    const hasRoom = this.room(namespace) > spent;
    const mine = own?.find(({ address }) => address.family === family);
    if (mine && this.namespaceHolds(namespace, mine)) return { address: mine.address, isNew: false };
    if (mine && hasRoom) return { address: mine.address, isNew: true };
    const found = this.#nextAny(family, claimant);
    const isNew = !this.namespaces?.has(namespace, found?.block.at(found.value));
    if (found && (!isNew || hasRoom)) return { address: { family, value: found.value }, isNew };
    if (!this.namespaces || sharing.key === "") return undefined;
    let lowest: IpAddress | undefined;
    for (const held of this.namespaces.addressesOf(namespace)) {
      const { block, address } = held;
      if (!block || address.family !== family || (lowest && lowest.value < address.value)) continue;
      if (block.excludes(address.value) || !isOpenToSharers(held) || sharingRefusal(held, claimant)) continue;
      lowest = address;
    }
    return lowest && { address: lowest, isNew: false };
  }

  /** How many more addresses the namespace may hold. */
  room(namespace: string): number {
    const namespaces = this.namespaces;
    return namespaces ? namespaces.limit(namespace) - namespaces.heldBy(namespace) : Number.POSITIVE_INFINITY;
  }

  namespaceHolds(namespace: string, held: AddressUse | undefined): boolean {
    return this.namespaces?.has(namespace, held) ?? false;
  }

  /** The step for a namespace without enough quota. */
  overQuota(namespace: string): TraceStep {
    return this.step("blocked", "pool.quota", {
      namespace,
      held: this.namespaces?.heldBy(namespace) ?? 0,
      limit: this.namespaces?.limit(namespace) ?? 0,
    });
  }

  /** Why `serviceAllocation` excludes the claimant; undefined if it may use this pool. */
  refusal(claimant: Claimant): TraceStep | undefined {
    const allocation = this.pool.serviceAllocation;
    if (!allocation) return undefined;
    const { namespace, namespaceLabels } = claimant;
    if (!servesNamespace(this.pool, namespace, namespaceLabels)) {
      return this.step("skipped", "pool.namespace-not-allowed", { namespace });
    }
    if (!matchesAnySelector(allocation.serviceSelectors, claimant.labels)) {
      return this.step("skipped", "pool.service-not-selected");
    }
    return undefined;
  }

  /** Why the claimant may have no address of this pool at all. */
  shutsOut(claimant: Claimant): TraceStep | undefined {
    const { namespace } = claimant;
    return this.namespaces?.limit(namespace) === 0 ? this.overQuota(namespace) : this.refusal(claimant);
  }

  /** The step for a claimant that gets a lease of this pool if it waits; undefined if it would get none. */
  awaitedLease({ service, namespace }: Claimant): TraceStep | undefined {
    const { dhcp, name } = this.pool;
    if (!dhcp || this.room(namespace) <= 0) return undefined;
    const client = dhcp.clients?.[service];
    if (!client && Object.keys(dhcp.clients ?? {}).length >= limits.leasesMax) return undefined;
    const why = client?.problem ?? reason("dhcp.waiting", { pool: name, interface: dhcp.interface });
    return { stage: "pool", subject: name, verdict: "blocked", why };
  }

  /** Why the pool has no free address of the family. */
  lack(family: Family, claimant: Claimant, spent = 0): TraceStep {
    const { namespace, sharing } = claimant;
    if (this.has(family) && this.room(namespace) <= spent) return this.overQuota(namespace);
    const { dhcp, prefix } = this.pool;
    if (dhcp && family === "ipv4") return this.step("skipped", "pool.dhcp-limit", { most: limits.leasesMax });
    if (prefix && !prefix.state && family === "ipv6") {
      return this.step("blocked", "prefix.unknown", { interface: prefix.interface });
    }
    const name = familyNames[family];
    const used = this.#used[family];
    let reserved = 0;
    let cooling = 0;
    for (const block of this.#blocks) {
      if (block.range.first.family !== family) continue;
      const refusal = sharing.key === "" ? undefined : block.sharingRefusal(claimant);
      if (refusal)
        return this.step(
          "skipped",
          refusal.params.port ? "pool.sharing-port" : "pool.sharing-policy",
          refusal.params,
        );
      reserved += block.reservedFree;
      cooling += block.coolingCount;
    }
    const last = this.#lacks[family];
    if (last?.used === used && last.reserved === reserved && last.cooling === cooling) return last.step;
    const params = { family: name, used, total: `${this.total(family)}` };
    const step = !this.has(family)
      ? this.step("skipped", "pool.no-family", { family: name })
      : reserved + cooling === 0
        ? this.step("skipped", "pool.exhausted", params)
        : this.step("skipped", "pool.exhausted-kept-back", { ...params, reserved, cooling });
    this.#lacks[family] = { used, reserved, cooling, step };
    return step;
  }

  /** Shares one object among equal steps, so that ten thousand Services that skip a pool need only one. */
  step(verdict: TraceStep["verdict"], code: ReasonCode, params: ReasonParams = {}): TraceStep {
    let key: string = code;
    for (const name in params) key += ` ${params[name]}`;
    let step = this.#steps.get(key);
    if (!step) {
      if (this.#steps.size >= stepsMax) this.#steps.clear();
      const why = reason(code, { pool: this.name, ...params });
      step = { stage: "pool", subject: this.name, verdict, why };
      this.#steps.set(key, step);
    }
    return step;
  }

  #sum(count: (block: AddressBlock) => number): Record<Family, number> {
    const sums = { ipv4: 0, ipv6: 0 };
    for (const block of this.#blocks) sums[block.range.first.family] += count(block);
    return sums;
  }
}
