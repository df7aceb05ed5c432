import { type Pool, usableRanges } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { compareRange } from "#core/net/mod.ts";
import { AddressBlock, type AddressUse } from "./address_block.ts";
import type { Ledger } from "./ledger.ts";
import { PoolState } from "./pool_state.ts";
import type { PoolChange } from "./types.ts";

/**
 * Changes `states` to match `pools`. Unchanged ranges keep their blocks, so the cost of an edit depends on its size.
 * Only addresses of removed blocks are looked up in other pools, and released if no pool has them.
 */
export function replacePools(
  states: Map<string, PoolState>,
  ledger: Ledger,
  pools: readonly Pool[],
  keeps: (pool: string) => boolean,
): PoolChange {
  const touched = new Set<string>();
  const vanished: AddressBlock[] = [];
  let changed = false;
  const declared = new Set(pools.map(({ name }) => name));
  for (const [name, state] of states) {
    if (declared.has(name)) continue;
    vanished.push(...state.blocks);
    states.delete(name);
    changed = true;
  }
  for (const pool of pools) {
    const state = states.get(pool.name) ?? new PoolState(pool);
    const isSame = states.has(pool.name) && samePool(state.pool, pool);
    const looksTheSame = sameForHolders(state.pool, pool);
    states.set(pool.name, state);
    state.pool = pool;
    if (isSame) continue;
    changed = true;
    const before = state.blocks;
    const blocks = usableRanges(pool).map(
      (range) =>
        before.find(
          (block) => compareRange(block.range, range) === 0 && block.avoidsBuggy === pool.avoidBuggyIPs,
        ) ?? new AddressBlock(range, pool.avoidBuggyIPs, state),
    );
    const isRecut = blocks.length !== before.length || blocks.some((block, at) => block !== before[at]);
    if (isRecut) state.blocks = blocks;
    addHolders(touched, state.applyPolicy());
    for (const block of before) {
      if (!state.blocks.includes(block)) vanished.push(block);
      if (!looksTheSame) addHolders(touched, block.held());
    }
  }
  ledger.setBlocks([...states.values()].flatMap(({ blocks }) => blocks));
  rehome(ledger, vanished, keeps, touched);
  return { touched, changed };
}

function rehome(
  ledger: Ledger,
  vanished: readonly AddressBlock[],
  keeps: (pool: string) => boolean,
  touched: Set<string>,
): void {
  const homeless = [...vanished.flatMap((block) => [...block.held()]), ...ledger.orphans.values()];
  for (const held of homeless) {
    const block = ledger.blockOf(held.address);
    if (!block && !held.block && keeps(held.pool)) continue;
    if (held.pool !== block?.pool.name || !held.block) addHolders(touched, [held]);
    // The old block is gone; the address moves to the new one, or to none.
    ledger.move(held, block);
    if (block || keeps(held.pool)) continue;
    for (const { service, sharing } of [...held.holdings]) {
      const rest = ledger.holdings.get(service)?.addresses.filter((other) => other !== held) ?? [];
      ledger.assign(
        service,
        sharing,
        rest.map(({ address }) => address),
      );
    }
  }
}

function addHolders(services: Set<string>, all: Iterable<AddressUse>): void {
  for (const { holdings } of all) for (const { service } of holdings) services.add(service);
}

/** Ignores the labels, and what the controller wrote: that is the result of decisions. */
function samePool(a: Pool, b: Pool): boolean {
  const written = { recorded: [], announcedExternal: [], egressSlices: [] };
  const settings = (pool: Pool) => ({ ...pool, labels: {}, policy: { ...pool.policy, ...written } });
  return isEqual(settings(a), settings(b));
}

/** Compares the settings that concern Services which have an address already. */
function sameForHolders(a: Pool, b: Pool): boolean {
  const settings = ({ serviceAllocation, policy, prefix, dhcp }: Pool) =>
    JSON.stringify([serviceAllocation, policy?.onRemoval, policy?.ignoresLoadBalancerIp, prefix, dhcp]);
  return settings(a) === settings(b);
}
