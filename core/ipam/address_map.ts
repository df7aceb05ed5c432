import { type AddressRange, type IpAddress, rangeSize } from "#core/net/mod.ts";
import type { AddressBlock, AddressUse } from "./address_block.ts";
import { coolsUntil } from "./address_memory.ts";
import type { AddressCell } from "./types.ts";

/**
 * A pool as a map: one cell per address for a small pool, one cell per power of two of them for a large one. Each
 * family has its own scale, so that an IPv6 /64 does not hide the IPv4 addresses beside it.
 */
export function addressMap(
  blocks: readonly AddressBlock[],
  cellsMax: number,
): { cellSize: bigint; cells: AddressCell[] } {
  const { ipv4, ipv6 } = Object.groupBy(blocks, ({ range }) => range.first.family);
  const families = [ipv4, ipv6].filter((own) => own !== undefined);
  let cellSize = 1n;
  const cells: AddressCell[] = [];
  for (const own of families) {
    const size = cellSizeFor(own, Math.max(1, Math.floor(cellsMax / families.length)));
    if (size > cellSize) cellSize = size;
    for (const block of own) cells.push(...cellsOf(block, size));
  }
  return { cellSize, cells };
}

/** The lowest power of two at which the ranges fit in the allowed cells; each range needs at least one. */
function cellSizeFor(blocks: readonly AddressBlock[], cellsMax: number): bigint {
  const limit = BigInt(Math.max(cellsMax, blocks.length));
  let size = 1n;
  while (blocks.reduce((sum, { range }) => sum + cellCount(range, size), 0n) > limit) size *= 2n;
  return size;
}

function cellCount(range: AddressRange, size: bigint): bigint {
  return (rangeSize(range) + size - 1n) / size;
}

function cellsOf(block: AddressBlock, size: bigint): AddressCell[] {
  const { first, last } = block.range;
  const used = new Array<number>(Number(cellCount(block.range, size))).fill(0);
  for (const { address } of block.held()) {
    const at = Number((address.value - first.value) / size);
    used[at] = (used[at] ?? 0) + 1;
  }
  return used.map((count, at) => {
    const from = first.value + BigInt(at) * size;
    const to = from + size - 1n < last.value ? from + size - 1n : last.value;
    const address = (value: bigint): IpAddress => ({ family: first.family, value });
    const record = size === 1n ? block.at(from) : undefined;
    const reservedFor = record?.reservedFor;
    const holder = record?.holdings[0]?.service;
    const coolsUntilMs = record?.isCooling ? coolsUntil(record) : undefined;
    return {
      first: address(from),
      last: address(to),
      size: to - from + 1n,
      used: count,
      state: size === 1n ? stateOf(block, from, record) : count === 0 ? "free" : "used",
      ...(holder !== undefined && { holder }),
      ...(reservedFor?.length && { reservedFor }),
      ...(coolsUntilMs !== undefined && { coolsUntilMs }),
    };
  });
}

function stateOf(block: AddressBlock, value: bigint, record: AddressUse | undefined): AddressCell["state"] {
  const holders = record?.holdings.length ?? 0;
  if (holders > 0) return block.excludes(value) ? "kept" : holders > 1 ? "shared" : "used";
  if (block.excludes(value)) return "excluded";
  if (block.avoids(value)) return "avoided";
  if (record?.reservedFor) return "reserved";
  return record?.isCooling ? "cooling" : "free";
}
