import type { AnnouncedService, Cluster } from "#core/cluster/mod.ts";
import type { L2Advertisement } from "#core/config/mod.ts";
import { ElectionGroup, Electorate, elect, type Layer2Election, type SpreadPlace } from "../mod.ts";

export interface GroupFacts {
  readonly incumbent?: string;
  readonly spread?: SpreadPlace;
}

/** The election of Services that have one address, as plain data that tests can compare. */
export function electOne(
  services: readonly AnnouncedService[],
  address: string,
  advertisements: readonly L2Advertisement[],
  cluster: Cluster,
  { incumbent, spread }: GroupFacts = {},
  nowMs = Number.POSITIVE_INFINITY,
): Pick<Layer2Election, "winner" | "interfaces" | "ranking" | "blocked" | "note"> {
  const electorate = new Electorate(cluster);
  const { isForwardingKnown } = electorate;
  const members = { addresses: [address], firstAddress: address, services, incumbent, isForwardingKnown };
  const group = new ElectionGroup(members, advertisements);
  const [{ winner, interfaces, ranking, blocked, note }] = elect(group, electorate, nowMs, spread);
  return { winner, interfaces, ranking, blocked, note };
}
