/**
 * Detects afterwards that the whole cluster was off. During a power cut, no process is left to report it. The next controller
 * sees that every speaker started after the last recorded observation. If every node also has a new boot ID, the nodes were off
 * ("all-off"). Otherwise only the speakers have restarted ("all-speakers").
 */
import { type ClusterState, isMajority } from "#core/cluster/mod.ts";
import { serviceVerdicts } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { createdAtOf, expectedSpeakers } from "./outage_evidence.ts";
import type { Fault, IncidentRecord } from "./record.ts";

/** An update replaces the only controller and a few speakers within this time, so a shorter gap is no blackout. */
const updateMs = 20_000;
/** Nodes that booted longer than this before a controller ran may have been rebooted one after another. */
const togetherMs = 600_000;
/** A controller that loses power has stored its observations at most this long before. */
const unstoredMs = 30_000;

/** Checks whether a blackout came before one period of observation, which began at `observesFrom`. */
export class BlackoutWatch {
  #firstStart: WallMs = Infinity;
  #kind: Fault["blackout"];

  constructor(private readonly observesFrom: WallMs) {}

  /**
   * Returns the fault and the outages to add to the record, or undefined if nothing new is known. Call it repeatedly, because the
   * stored record, the speakers' reports and the boot IDs arrive in any order.
   */
  detect(
    state: ClusterState,
    { observed, boots = [] }: IncidentRecord,
    now: WallMs,
  ): Pick<IncidentRecord, "faults" | "outages"> | undefined {
    const { observesFrom: endedAt } = this;
    if (now - endedAt > togetherMs || this.#kind === "all-off") return undefined;
    const reports = state.speakers.announcers.states();
    this.#firstStart = Math.min(this.#firstStart, ...reports.map(({ startedAt }) => startedAt));
    // A speaker that refuses to report may have run all the time. That still holds after an update has replaced it.
    if (state.speakers.refusingNodes().size > 0) this.#firstStart = -Infinity;
    const startedAt = Math.max(...observed.flatMap((span) => (span.startedAt < endedAt ? span.endedAt : [])));
    if (
      startedAt === -Infinity ||
      this.#firstStart < startedAt ||
      !isMajority(reports.length, expectedSpeakers(state).length)
    )
      return undefined;
    const nodes = reports.map(({ node }) => node);
    const byNode = Map.groupBy(
      boots.toSorted((a, b) => a.seenAt - b.seenAt),
      ({ node }) => node,
    );
    const haveBooted = nodes.every((node) => (byNode.get(node)?.[1]?.seenAt ?? 0) >= endedAt);
    const isPowerCut = haveBooted && endedAt - this.#firstStart < togetherMs;
    if (!isPowerCut && (this.#kind || this.#firstStart - startedAt < updateMs)) return undefined;
    this.#kind = isPowerCut ? "all-off" : "all-speakers";
    const times = {
      startedAt,
      startWithinMs: unstoredMs,
      endedAt,
      endWithinMs: Math.round(Math.abs(endedAt - this.#firstStart)),
    };
    return {
      faults: [{ kind: "split", blackout: this.#kind, nodes, startedAt, endedAt }],
      outages: (isPowerCut ? [...serviceVerdicts(state)] : []).flatMap(([service, { health, phase }]) =>
        health && !phase && createdAtOf(state, service) < startedAt
          ? { service, ...times, isOpen: health === "down" || undefined, code: "all-off", about: "Cluster/" }
          : [],
      ),
    };
  }
}
