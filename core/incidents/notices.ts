/*
 * Decides when an admin is told of an incident. Incidents are computed from the record each time, so one can get another ID when its
 * cause becomes known. A notice therefore follows the incident's Services and nodes.
 */
import type { Incident } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { lengthOf } from "./incidents.ts";

/** An incident is told once it has done harm for this long. */
const startAfterMs = 30_000;
/** An end is told once it has lasted for this long. An incident that has returned before must stay away longer. */
const endAfterMs = { first: 10_000, flapping: 300_000 };
/** A controller that begins to send also tells of the incidents that have ended this recently, because another one may not have. */
const recentMs = 120_000;
/** How far back the incidents must reach that {@link IncidentNotices.due} is given. */
export const noticedSinceMs = 2 * endAfterMs.flapping;

export interface IncidentNotice {
  /** Controllers that send the same notice give it the same ID. */
  readonly id: string;
  readonly status: "started" | "ended";
  readonly incident: Incident;
}

interface Told {
  incident: Incident;
  isOpen: boolean;
  /** How often the incident has returned after its end was told. */
  returns: number;
  /** The harm that it had done by then. */
  endedHarmMs: number;
}

export class IncidentNotices {
  /** By the incident's present ID. */
  readonly #told = new Map<string, Told>();

  /** Returns the notices that are due now, each only once. */
  due(all: readonly Incident[], now: WallMs): IncidentNotice[] {
    const incidents = all.flatMap(unplanned);
    const orphans = [...this.#told.values()].filter(
      (told) => !incidents.some(({ id }) => id === told.incident.id),
    );
    for (const { incident } of orphans) this.#told.delete(incident.id);
    const lost = orphans.filter((told) => told.isOpen && !this.#follow(told, incidents));
    return [
      // The incident has turned out to be planned, or its Services were deleted.
      ...lost.map((told) => noticeOf("ended", { ...told, incident: { ...told.incident, endedAt: now } })),
      ...incidents.toReversed().flatMap((incident) => this.#next(incident, now) ?? []),
    ];
  }

  /** Finds the incident that has taken the place of one whose start was told. */
  #follow(told: Told, incidents: readonly Incident[]): boolean {
    const names = namesIn(told.incident);
    const heir = incidents.find(
      (each) => (each.endedAt ?? Infinity) > told.incident.startedAt && !names.isDisjointFrom(namesIn(each)),
    );
    if (heir && !this.#told.get(heir.id)?.isOpen) this.#told.set(heir.id, told);
    return heir !== undefined;
  }

  #next(incident: Incident, now: WallMs): IncidentNotice | undefined {
    const { id, endedAt, isOpen: isUnobserved } = incident;
    const told = this.#told.get(id) ?? { incident, isOpen: false, returns: -1, endedHarmMs: 0 };
    told.incident = incident;
    const harmMs = harmOf(incident, now);
    if (!told.isOpen && harmMs - told.endedHarmMs < startAfterMs) return undefined;
    if (endedAt === undefined) {
      if (told.isOpen) return undefined;
      const started = { ...told, isOpen: true, returns: told.returns + 1 };
      this.#told.set(id, started);
      return noticeOf("started", started);
    }
    // Nobody has seen such an incident end, so it may go on when a controller observes again.
    const quietMs = told.returns > 0 || isUnobserved ? endAfterMs.flapping : endAfterMs.first;
    if (now - endedAt < quietMs || (!told.isOpen && now - endedAt > recentMs)) return undefined;
    const ended = { ...told, isOpen: false, returns: Math.max(0, told.returns), endedHarmMs: harmMs };
    this.#told.set(id, ended);
    return noticeOf("ended", ended);
  }
}

function noticeOf(status: IncidentNotice["status"], { incident, returns }: Told): IncidentNotice {
  return { id: `${incident.id}-${returns + 1}-${status}`, status, incident };
}

/** Maintenance is planned, and a Service that has never answered is not down. */
function unplanned(incident: Incident): Incident | [] {
  const outages = incident.outages.filter(({ isBeforeFirstAnswer }) => !isBeforeFirstAnswer);
  const isFault = incident.fault !== undefined && incident.drainedNode === undefined;
  return isFault || outages.length > 0 ? { ...incident, outages } : [];
}

/** The length of the node's fault, or the longest total downtime of one Service. */
function harmOf({ fault, drainedNode, outages }: Incident, now: WallMs): number {
  const downtimes = Map.groupBy(outages, ({ service }) => service)
    .values()
    .map((own) => own.reduce((sum, outage) => sum + lengthOf(outage, now), 0));
  return Math.max(fault && drainedNode === undefined ? lengthOf(fault, now) : 0, ...downtimes);
}

function namesIn({ fault, outages }: Incident): Set<string> {
  return new Set([...(fault?.nodes ?? []), ...outages.map(({ service }) => service)]);
}
