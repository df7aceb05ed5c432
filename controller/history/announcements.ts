/** Turns what a node's speaker reports about its own addresses and routes into entries of the history. */
import type { ClusterState, HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { type IncidentRecord, wasIsolated } from "#core/incidents/mod.ts";
import { servicesBehind } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { about, type Entry } from "./entry.ts";

export class AnnouncementRecorder {
  /** How many addresses of each entry in the last report are recorded, by the entry's key. */
  #recorded = new Map<string, number>();

  constructor(
    private readonly state: ClusterState,
    private readonly add: (entry: Entry) => void,
  ) {}

  read(report: SpeakerState, incidents: IncidentRecord, now: WallMs): void {
    const { node, process, history = [], clockOffsetMs = 0 } = report;
    const recorded = new Map<string, number>();
    for (const entry of history.toReversed()) {
      const key = `${node} ${process} ${entry.id}`;
      const isNew = this.#recorded.get(key) !== entry.count;
      const move = { at: entry.startedAt + clockOffsetMs, from: entry.from, to: entry.to };
      if (isNew && entry.protocol === "layer2" && wasIsolated(incidents, this.state, node, move)) continue;
      recorded.set(key, entry.count);
      if (isNew) this.add({ key, ...this.#factOf(report, entry, now) });
    }
    this.#recorded = recorded;
  }

  #factOf({ node, clockOffsetMs = 0 }: SpeakerState, entry: HistoryEntry, now: WallMs): Omit<Entry, "key"> {
    const { protocol, from, why, tookMs, addresses, services } = entry;
    // A node without any interface has told no other node, so it cannot know where its addresses have gone.
    const isLost = entry.kind === "moved" && why.code === "announce.no-usable-interface";
    const [kind, to] = isLost ? ["lost" as const] : [entry.kind, entry.to];
    const members = addresses.map((address, index) => ({
      address,
      services: services?.[index]?.split(",").filter(Boolean) ?? [
        ...servicesBehind(this.state, node, address),
      ],
    }));
    return {
      ...{ protocol, from, why, tookMs },
      // A speaker before 0.11.0 reports its own route as lost, although other nodes may send theirs.
      kind: protocol === "bgp" && kind === "lost" ? "withdrawn" : kind,
      at: Math.min(now, entry.at + clockOffsetMs),
      startedAt: Math.min(now, entry.startedAt + clockOffsetMs),
      to: to === undefined ? undefined : [to],
      // In a conflict, `from` is the MAC address of the other host.
      ...about(members, [to, kind === "conflict" ? undefined : from]),
    };
  }
}
