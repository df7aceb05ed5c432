/** Where each Service is, and how much traffic it has. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { addressRates } from "./node_traffic.ts";
import { servicePage } from "./services.ts";
import type { ServicePlace, ServiceRow } from "./shapes/mod.ts";

export function allServiceRows(state: ClusterState): ServiceRow[] {
  const query = { search: "", sort: "name", descending: false, state: "all", page: 1 } as const;
  return servicePage(state, { ...query, pageSize: Number.MAX_SAFE_INTEGER }).rows;
}

export function isTrafficCounted({ speakers }: ClusterState): boolean {
  return speakers.announcers.states().some(({ netAdmin, safeMode }) => netAdmin && !safeMode);
}

/** Returns undefined unless this controller leads and has asked every speaker, because its list could be incomplete. */
export function servicePlaces(state: ClusterState): ServicePlace[] | undefined {
  const hasAskedAll = state.speakers.all().every((speaker) => speaker.state ?? speaker.silent);
  if (state.allocations.phase !== "allocating" || !hasAskedAll) return undefined;
  const rates = isTrafficCounted(state) ? addressRates(state) : undefined;
  return allServiceRows(state).map((row) => {
    const { namespace, name, addresses, pool, announcers, health, phase, isLosing, mayLose } = row;
    const bitsPerSecond = rates && addresses.reduce((sum, address) => sum + (rates.get(address) ?? 0), 0);
    return { namespace, name, addresses, pool, announcers, health, phase, isLosing, mayLose, bitsPerSecond };
  });
}
