/**
 * Services that did not get everything they want.
 *
 * Trying all of them whenever an address is released would cost ten thousand decisions for one address. So Services that
 * would get the same answer form a group, and groups are indexed by the pools and addresses that they wait for. An
 * available address concerns only those groups, and only the first Service of each is tried.
 */
import { assert } from "#core/bytes/mod.ts";
import { firstIndex } from "#core/config/mod.ts";
import { formatAddress, type IpAddress, parseAddresses } from "#core/net/mod.ts";
import type { Allocator } from "../allocator.ts";
import { addTo, removeFrom } from "../set_maps.ts";
import type { Opening, WaitsFor } from "../types.ts";
import { includes, type Settled } from "./settle.ts";

/** The most constrained Services choose first. */
export const ranks = {
  pinnedAddress: 0,
  /** The Service asks another load balancer for an address, or has a former or reserved one. It takes any address if that one is not free. */
  formerAddress: 1,
  sharingKey: 2,
  namedPool: 3,
  anyAddress: 4,
  furtherAddress: 5,
} as const;
export type WaitingRank = (typeof ranks)[keyof typeof ranks];

/** The rank of a Service that holds these addresses. */
export function rankOf({ request, draft }: Settled, held: readonly IpAddress[]): WaitingRank {
  if (request?.addresses.some((address) => !includes(held, address))) return ranks.pinnedAddress;
  if (held.length > 0) return ranks.furtherAddress;
  const hasOwn = request && draft.allocator.hasOwnAddress(draft.claimant, request.families, request.pool);
  if (hasOwn || request?.asked.length) return ranks.formerAddress;
  if (draft.claimant.sharing.key !== "") return ranks.sharingKey;
  return request?.pool === undefined ? ranks.anyAddress : ranks.namedPool;
}

/** A waiting Service. The order is by rank, then those without any address, then by age, then by name. */
export interface Waiter {
  readonly service: string;
  readonly rank: WaitingRank;
  readonly holdsSome: boolean;
  readonly createdMs: number;
}

/** Services with equal requests: if the first gets nothing, the others would not either. */
export interface WaitingGroup {
  readonly waitsFor: WaitsFor;
  readonly name: string;
  /** The waiting Services, in the order in which they are served. */
  readonly waiters: Waiter[];
}

export function compareWaiters(a: Waiter, b: Waiter): number {
  if (a.rank !== b.rank) return a.rank - b.rank;
  if (a.holdsSome !== b.holdsSome) return a.holdsSome ? 1 : -1;
  return a.createdMs - b.createdMs || (a.service < b.service ? -1 : a.service > b.service ? 1 : 0);
}

export class WaitingList {
  readonly #groups = new Map<string, WaitingGroup>();
  readonly #membership = new Map<string, { group: WaitingGroup; waiter: Waiter }>();
  readonly #byPool = new Map<string, Set<WaitingGroup>>();
  readonly #byAddress = new Map<string, Set<WaitingGroup>>();

  /** `waitKey` identifies everything besides pools and addresses that the result depends on. */
  add(waiter: Waiter, waitsFor: WaitsFor, waitKey: string): void {
    const name = JSON.stringify([waitsFor, waiter.holdsSome, waitKey]);
    const before = this.#membership.get(waiter.service);
    if (before?.group.name === name && compareWaiters(before.waiter, waiter) === 0) return;
    this.remove(waiter.service);
    let group = this.#groups.get(name);
    if (!group) {
      group = { name, waitsFor, waiters: [] };
      this.#groups.set(name, group);
      for (const pool of waitsFor.pools) addTo(this.#byPool, pool, group);
      for (const address of waitsFor.addresses) addTo(this.#byAddress, address, group);
    }
    group.waiters.splice(firstNotBefore(group.waiters, waiter), 0, waiter);
    this.#membership.set(waiter.service, { group, waiter });
  }

  remove(service: string): void {
    const entry = this.#membership.get(service);
    if (!entry) return;
    const { group, waiter } = entry;
    this.#membership.delete(service);
    // Waiting Services are served in order, thousands in a row.
    const [removed] =
      group.waiters[0] === waiter
        ? [group.waiters.shift()]
        : group.waiters.splice(firstNotBefore(group.waiters, waiter), 1);
    assert(removed === waiter, "the Services of a group are in order");
    if (group.waiters.length > 0) return;
    this.#groups.delete(group.name);
    for (const pool of group.waitsFor.pools) removeFrom(this.#byPool, pool, group);
    for (const address of group.waitsFor.addresses) removeFrom(this.#byAddress, address, group);
  }

  groupOf(service: string): WaitingGroup | undefined {
    return this.#membership.get(service)?.group;
  }

  services(): IterableIterator<string> {
    return this.#membership.keys();
  }

  inOrder(): string[] {
    const waiters = Array.from(this.#membership.values(), ({ waiter }) => waiter);
    return waiters.sort(compareWaiters).map(({ service }) => service);
  }

  /** The groups that one of the addresses may help. */
  concernedBy(openings: readonly Opening[]): Set<WaitingGroup> {
    const groups = new Set<WaitingGroup>();
    for (const pool of new Set(openings.map((opening) => opening.pool))) {
      for (const group of this.#byPool.get(pool) ?? []) groups.add(group);
    }
    if (this.#byAddress.size === 0) return groups;
    for (const { address } of openings) {
      for (const group of this.#byAddress.get(formatAddress(address)) ?? []) groups.add(group);
    }
    return groups;
  }
}

/** Groups to try, ordered by their first waiting Service. */
export class GroupQueue {
  readonly #groups: WaitingGroup[];
  readonly #queued: Set<WaitingGroup>;

  constructor(groups: Set<WaitingGroup>) {
    this.#queued = groups;
    // In reverse order, because removing the last element costs nothing.
    this.#groups = [...groups].sort((a, b) => compareHeads(b, a));
  }

  add(group: WaitingGroup): void {
    if (this.#queued.has(group)) return;
    this.#queued.add(group);
    const at = firstIndex(this.#groups, (other) => compareHeads(other, group) <= 0);
    this.#groups.splice(at, 0, group);
  }

  /** The next group with a waiting Service. */
  take(): WaitingGroup | undefined {
    for (;;) {
      const group = this.#groups.pop();
      if (group) this.#queued.delete(group);
      if (!group || group.waiters.length > 0) return group;
    }
  }
}

function compareHeads({ waiters: [a] }: WaitingGroup, { waiters: [b] }: WaitingGroup): number {
  return a && b ? compareWaiters(a, b) : a ? -1 : b ? 1 : 0;
}

function firstNotBefore(waiters: readonly Waiter[], waiter: Waiter): number {
  return firstIndex(waiters, (other) => compareWaiters(other, waiter) >= 0);
}

const cycleLengthMax = 64;

/**
 * A Service keeps its address until the one that it requests is free, so Services that request each other's would wait
 * for ever. Returns the Services of such a cycle through `first`, which have to move together.
 */
export function cycleThrough(
  first: string,
  waiting: WaitingList,
  allocator: Allocator,
): string[] | undefined {
  const reached = new Set([first]);
  let isCycle = false;
  for (const service of reached) {
    const wanted = waiting.groupOf(service)?.waitsFor.addresses ?? [];
    if (wanted.length === 0 || reached.size > cycleLengthMax) return undefined;
    for (const address of parseAddresses(wanted)) {
      const holders = allocator.holdersOf(address)?.services ?? [];
      if (holders.includes(service)) continue;
      isCycle ||= holders.includes(first);
      for (const holder of holders) reached.add(holder);
    }
  }
  return isCycle ? [...reached] : undefined;
}
