import { parseAddress } from "#core/net/mod.ts";
import type { Allocator } from "../allocator.ts";
import type { WaitingList } from "./waiting.ts";

const servicesMax = 64;

/**
 * A Service keeps its address until the one that it requests is free, so Services that request each other's would wait
 * for ever. Returns the Services of such a cycle through `first`, which have to move together.
 */
export function cycleThrough(
  first: string,
  waiting: WaitingList,
  allocator: Allocator,
): string[] | undefined {
  const members = new Set([first]);
  let isCycle = false;
  for (const service of members) {
    const wanted = waiting.groupOf(service)?.waitsFor.addresses ?? [];
    if (wanted.length === 0 || members.size > servicesMax) return undefined;
    for (const address of wanted.flatMap((text) => parseAddress(text) ?? [])) {
      const holders = allocator.holdersOf(address)?.services ?? [];
      if (holders.includes(service)) continue;
      isCycle ||= holders.includes(first);
      for (const holder of holders) members.add(holder);
    }
  }
  return isCycle ? [...members] : undefined;
}
