import type { SpeakerState } from "#core/cluster/mod.ts";
import type { Layer2Leader, Layer2Row } from "#core/report/mod.ts";
import type { AnnouncerIndex } from "./announcers.ts";

type Announcement = SpeakerState["announcements"][number];

/** The nodes that should answer for the address, as the speakers report it, latest first. */
export function leadersOf(address: string, announcers: AnnouncerIndex): Layer2Leader[] {
  return [...announcers.layer2Of(address)]
    .map(([node, announcement]) => leader(node, announcement))
    .sort((a, b) => b.since - a.since);
}

function leader(node: string, announcement: Announcement): Layer2Leader {
  const { interfaces, since, gratuitousAt, requests, responses, gratuitous, phase, yieldingTo } =
    announcement;
  return {
    node,
    interfaces: interfaces.map(({ name }) => name),
    mac: interfaces[0]?.mac ?? "",
    macs: interfaces.map(({ mac }) => mac),
    since,
    counters: { requests, responses, gratuitous },
    ...(gratuitousAt !== undefined && { gratuitousAt }),
    ...(phase !== undefined && { phase }),
    ...(yieldingTo !== undefined && { yieldingTo }),
  };
}

/** Other hosts that use the address, and the nodes that detected them. */
export function conflictsOf(
  address: string,
  announcers: AnnouncerIndex,
): NonNullable<Layer2Row["conflicts"]> {
  return announcers
    .conflicts()
    .filter((conflict) => conflict.address === address)
    .sort((a, b) => a.since - b.since);
}
