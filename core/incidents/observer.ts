/*
 * Turns the current health of Services and nodes into a record of the past: outages, faults of nodes, planned work, and the time
 * during which this controller was observing. Time that nobody observed is shown as unknown, and never as up.
 */
import type { ClusterState } from "#core/cluster/mod.ts";
import { isUnderMaintenance } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { type Harm, presumedServices, serviceVerdicts, unreadNodes } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { BlackoutWatch } from "./blackout.ts";
import { deliveryFaults } from "./delivery_faults.ts";
import { failoverOutages, heartbeatMs, servicesOnlyOn, unseenIngressOutages } from "./fault_outages.ts";
import { checkedWithinMs, FirstAnswers, newServiceMs } from "./first_answers.ts";
import { type NodeFaults, nodeFaults, reportsArriveWithinMs, withEarlierMoves } from "./node_faults.ts";
import { causeOf, createdAtOf, isUnconfirmed, timeOf } from "./outage_evidence.ts";
import { PlannedSpans } from "./planned.ts";
import {
  emptyRecord,
  endedAt,
  type Fault,
  type IncidentRecord,
  limits,
  merged,
  type NodeBoot,
  nodeOf,
  type Outage,
  placeOf,
  trimmed,
} from "./record.ts";
import { covers, type Span } from "./spans.ts";

/** How often to call `observe` while nothing changes. A process that has missed two calls was paused, and has observed nothing. */
export const observeEveryMs = 5_000;
/** A controller needs this long to notice that it is isolated, because its long polls wait for a change. */
const unnoticedMs = 13_000;
/** A controller that starts or reconnects hears from every speaker within this time. */
const firstReportsMs = 5_000;
/**
 * The speakers hear a returning node before the controller does. An outage that stays unconfirmed for less than this time
 * therefore leaves no gap in the observed time.
 */
const unconfirmedMaxMs = 2 * firstReportsMs;
/** A Service must be down for this long to have an outage. The reports of two speakers may briefly disagree, as in a handover. */
const confirmMs = 3_000;
/** For this long after a node's fault, endpoints still show which Pods the node had, and the fault can cause a new outage. */
const recentMs = 90_000;
/** A node may stay cordoned for weeks. A drain evicts its Pods within this time. */
const evictedMs = 1_800_000;
/** A node counts as dead within this time of its last heartbeat, with the longest usual failover delay. */
const deadWithinMs = 20_000;

/** A Service that is down, or loses a share of its requests. */
interface AffectedService {
  verdict: Harm;
  readonly seenAt: WallMs;
  /** Since when the Service has had another cause than the one that its outage names. */
  otherCauseAt?: WallMs;
  /** Since when the Service has had no known problem, while the delivery check has not confirmed that. */
  recoveredAt?: WallMs;
  /** The outage is undefined until the Service has been affected for `confirmMs`. */
  outage?: Outage;
}

/**
 * Fills the record of incidents. Call `observe` soon after each change of the state, frequently while `isWaiting` is true, and
 * otherwise every {@link observeEveryMs}.
 */
export class Observer {
  /** The record stays the same object until something happens. */
  record: IncidentRecord = emptyRecord;
  /** Whether a decision is pending that needs only more time, and no further event. */
  isWaiting = true;
  #past = emptyRecord;
  #ongoing = emptyRecord;
  readonly #affected = new Map<string, AffectedService>();
  #nodeFaults: NodeFaults = { faults: [], unreachableSpans: [] };
  /** The harm of each affected Service, as of `#revision` of the Services' verdicts. */
  readonly #harms = new Map<string, Harm>();
  #revision = -1;
  #servicesRevision = -1;
  #blackout: BlackoutWatch | undefined;
  #firstAnswers = new FirstAnswers(emptyRecord, 0);
  #phases = new PlannedSpans();
  #drains = new PlannedSpans();
  #observesFrom: WallMs = Infinity;
  #observedAt: WallMs = Infinity;
  #unconfirmedSince: WallMs = Infinity;
  /** When a running speaker was last unreadable. It may have announced its addresses until then. */
  #unsureAt: WallMs = 0;

  /** `clockSetAt` is given if this observer takes over because the wall clock has been set. The record has what ended before. */
  constructor(private readonly clockSetAt: WallMs = -Infinity) {}

  /** Merges entries into the record, such as those that another controller has stored. */
  learn(record: Partial<IncidentRecord>, now: WallMs): void {
    this.#past = trimmed(merged(this.#past, record), now, { observed: this.record.observed });
    this.record = merged(this.#past, this.#ongoing);
  }

  /** Ends the observed time, because this controller may be isolated. What it saw in the seconds before it noticed is discarded. */
  stopObserving(now: WallMs): void {
    const lasting = this.#ongoing;
    this.#observesFrom = Infinity;
    this.isWaiting = true;
    if (lasting === emptyRecord) return;
    this.#ongoing = emptyRecord;
    this.#affected.clear();
    this.#phases = new PlannedSpans();
    this.#drains = new PlannedSpans();
    this.#revision = -1;
    this.#nodeFaults = { faults: [], unreachableSpans: [] };
    const lostAt = now - unnoticedMs;
    const isEarlier = ({ startedAt }: Span): boolean => startedAt < lostAt;
    const seen = { outages: lasting.outages.filter(isEarlier), faults: lasting.faults.filter(isEarlier) };
    this.learn(endedAt({ ...lasting, ...seen }, lostAt), now);
  }

  observe(state: ClusterState, now: WallMs): void {
    const observedAt = this.#observedAt;
    if (now - observedAt > 3 * observeEveryMs) this.stopObserving(observedAt);
    this.#observedAt = now;
    if (this.#observesFrom === Infinity) this.#observesFrom = now + firstReportsMs;
    if (now < this.#observesFrom) return;
    if (this.#ongoing === emptyRecord) {
      this.#observesFrom = now;
      // After a step of the clock, all speakers would seem to have started since the last observation.
      if (this.clockSetAt === -Infinity) this.#blackout = new BlackoutWatch(now);
      this.#firstAnswers = new FirstAnswers(this.record, now);
    }
    const boots = this.#newBoots(state, now);
    if (boots.length > 0) this.learn({ boots }, now);
    const blackout = this.#blackout?.detect(state, this.record, now);
    if (blackout) this.learn(blackout, now);
    const reports = state.speakers.announcers.states();
    const before = this.#nodeFaults;
    const since = Math.max(this.clockSetAt, now - limits.ageMs / 2);
    const { faults: absences, unreachableSpans } = nodeFaults(reports, this.record.faults, now, since);
    const faults = [...absences, ...deliveryFaults(state, before.faults, now)].map((fault) =>
      withEarlierMoves(fault, before.faults),
    );
    this.#nodeFaults = { faults, unreachableSpans };
    this.#followDrains(state, now);
    const { adopted, replaced } = this.#followChanges(state, Math.max(observedAt, this.#observesFrom), now);
    const all = this.#harms;
    const unconfirmed = new Set(
      [...new Set(all.values())].filter((verdict) => isUnconfirmed(state, verdict)),
    );
    const verdicts = new Map(all.entries().filter(([, verdict]) => !unconfirmed.has(verdict)));
    // The fault that hides a speaker from the controller may also keep requests from its node.
    const isUnsure = unconfirmed.size + presumedServices(state).size + unreadNodes(state).length > 0;
    this.#unconfirmedSince = isUnsure ? Math.min(this.#unconfirmedSince, now) : Infinity;
    if (isUnsure) this.#unsureAt = now;
    const isGap = now - this.#unconfirmedSince >= unconfirmedMaxMs;
    const { observed } = this.#ongoing;
    const changedFaults = newIn(faults, before.faults);
    const ended = {
      observed: isGap ? endedAt(this.#ongoing, this.#unconfirmedSince - unnoticedMs).observed : [],
      faults: [...changedFaults.filter(({ endedAt }) => endedAt < Infinity), ...this.#vanished(now)],
      outages: [
        ...replaced,
        ...this.#endOutages(state, verdicts, now),
        ...changedFaults.flatMap((fault) => failoverOutages(state, fault, now)),
        ...newIn(unreachableSpans, before.unreachableSpans).flatMap((span) => [
          ...this.#outagesOfPodsOn(state, span, now),
          ...(this.#wasObserved(span) || now - span.endedAt > recentMs
            ? []
            : unseenIngressOutages(state, span, now)),
        ]),
      ],
      unknownUntil: adopted,
      planned: [...this.#phases.takeEnded(), ...this.#drains.takeEnded()],
    };
    this.#beginOutages(state, verdicts, now);
    const lasting = {
      observed: isGap ? [] : [observed[0] ?? { startedAt: now, endedAt: Infinity }],
      faults: faults
        .filter(({ endedAt }) => endedAt === Infinity)
        .map((fault) => ({ ...fault, isSeen: true })),
      outages: [...this.#affected.values()].flatMap(({ outage }) => outage ?? []),
      unknownUntil: [],
      planned: [...this.#phases.lasting(now), ...this.#drains.lasting(now)],
    };
    this.isWaiting =
      (isUnsure && !isGap) ||
      this.#phases.hasYoung(now) ||
      lasting.outages.length < this.#affected.size ||
      reports.some(({ absences }) =>
        absences?.some(({ startedAt }) => now - startedAt < reportsArriveWithinMs),
      );
    if (isEqual(lasting, this.#ongoing) && Object.values(ended).every(({ length }) => length === 0)) return;
    this.#ongoing = lasting;
    this.learn(ended, now);
  }

  /**
   * Reads the changed verdicts. Returns the Services of another type or class that we have begun to serve since that time, and the
   * outages of Services that a new one with the same name has replaced.
   */
  #followChanges(
    state: ClusterState,
    since: WallMs,
    now: WallMs,
  ): { adopted: IncidentRecord["unknownUntil"]; replaced: Outage[] } {
    const verdicts = serviceVerdicts(state);
    const isFirst = this.#revision === -1;
    const changed = verdicts.changedSince(this.#revision) ?? [
      ...this.#harms.keys(),
      ...this.#phases.names(),
      ...verdicts.keys(),
    ];
    // A new Service may have the same verdict as the one that it replaces.
    const edited = state.ownServices.changedSince(this.#servicesRevision) ?? verdicts.keys();
    this.#revision = verdicts.revision;
    this.#servicesRevision = state.ownServices.revision;
    const [adopted, replaced]: [IncidentRecord["unknownUntil"], Outage[]] = [[], []];
    for (const service of new Set([...changed, ...edited, ...this.#firstAnswers.beingChecked()])) {
      const verdict = verdicts.get(service);
      const { ownSince = -Infinity } = state.ownServices.get(service) ?? {};
      const createdAt = state.allocations.view(service)?.creationTimestampMs ?? ownSince;
      if (ownSince >= since) {
        if (ownSince - createdAt > newServiceMs) adopted.push([service, Math.round(ownSince)]);
        const { outage } = this.#affected.get(service) ?? {};
        if (outage) replaced.push({ ...outage, endedAt: Math.round(ownSince), endWithinMs: firstReportsMs });
        this.#affected.delete(service);
      }
      if (verdict && (isFirst || ownSince >= since)) this.#firstAnswers.add(state, service, isFirst);
      this.#firstAnswers.follow(state, service, verdict, now);
      const waitsSince = this.#firstAnswers.waitsSince(service);
      const phase = verdict?.phase ?? (waitsSince === undefined ? undefined : "starting");
      this.#phases.set(service, phase, now, isFirst || ownSince >= since ? waitsSince : now);
      // A Service that has never had an address has never existed for its clients.
      const isUnborn = waitsSince !== undefined && verdict?.health === undefined;
      if (verdict?.harm && !isUnborn) this.#harms.set(service, verdict.harm);
      else this.#harms.delete(service);
    }
    return { adopted, replaced };
  }

  #followDrains({ nodes }: ClusterState, now: WallMs): void {
    for (const name of [...this.#drains.names(), ...nodes.keys()])
      this.#drains.set(name, isUnderMaintenance(nodes.get(name)) ? "drained" : undefined, now);
  }

  #newBoots({ nodes }: ClusterState, seenAt: WallMs): NodeBoot[] {
    const known = new Set(this.record.boots?.map(({ node, id }) => `${node} ${id}`));
    return [...nodes.values()].flatMap(({ name: node, bootId: id }) =>
      id && !known.has(`${node} ${id}`) ? { node, id, seenAt } : [],
    );
  }

  /**
   * The faults that no speaker reports as ongoing any more. The speakers know when an absence ended, unless they have restarted.
   */
  #vanished(now: WallMs): Fault[] {
    const keyOf = (fault: Fault): string => `${placeOf(fault)} ${fault.startedAt}`;
    const reported = new Set(
      this.#nodeFaults.faults.filter(({ endedAt }) => endedAt === Infinity).map(keyOf),
    );
    return this.#ongoing.faults
      .filter((fault) => !reported.has(keyOf(fault)))
      .map((fault) => ({ ...fault, endedAt: now, isOpen: fault.kind !== "not-delivering" || undefined }));
  }

  /** Returns the outages that have ended. */
  #endOutages(state: ClusterState, verdicts: ReadonlyMap<string, Harm>, now: WallMs): Outage[] {
    const ended: Outage[] = [];
    for (const [service, affected] of this.#affected) {
      const { verdict, outage } = affected;
      const next = verdicts.get(service);
      const { health = "down", phase, isBeingChecked } = serviceVerdicts(state).get(service) ?? {};
      // Between two causes the next problem may still be in its grace period.
      const isDown = outage && state.ownServices.has(service) && health === "down" && !phase;
      const isSameOutage = next ? next.isPartial === verdict.isPartial : isDown && !verdict.isPartial;
      const recoveredAt = isSameOutage ? undefined : (affected.recoveredAt ?? now);
      affected.recoveredAt = recoveredAt;
      if (recoveredAt === undefined) continue;
      if (outage && !verdict.isPartial && isBeingChecked && now - recoveredAt < checkedWithinMs) continue;
      this.#affected.delete(service);
      if (!outage) continue;
      const { at, withinMs } = timeOf(state, service, verdict, recoveredAt);
      // Only a check that passes shows that a failed one has recovered. In safe mode, for example, no check runs.
      const isUnchecked = verdict.effect.startsWith("delivery.") && health === "announced" && !next;
      const isOpen = isUnchecked || presumedServices(state).has(service) || undefined;
      const endedAt = at > outage.startedAt ? at : recoveredAt;
      ended.push({ ...outage, endedAt, endWithinMs: isOpen ? undefined : withinMs, isOpen });
    }
    return ended;
  }

  /** Starts and updates the outages of the affected Services. */
  #beginOutages(state: ClusterState, verdicts: ReadonlyMap<string, Harm>, now: WallMs): void {
    const recent = this.#nodeFaults.faults.filter(
      ({ startedAt, endedAt }) => now - (endedAt < Infinity ? endedAt : startedAt) < recentMs,
    );
    const drains = this.#drains.lasting(Infinity).filter(({ startedAt }) => now - startedAt < evictedMs);
    const nodes = { faulty: new Set(recent.map(nodeOf)), drained: new Set(drains.map(({ name }) => name)) };
    for (const [service, verdict] of verdicts) {
      const affected = this.#affected.get(service) ?? {
        verdict,
        seenAt: this.#seenAt(state, service, now),
      };
      if (verdict.cause.code !== affected.verdict.cause.code) affected.otherCauseAt = now;
      this.#affected.set(service, Object.assign(affected, { verdict }));
      if (now - (affected.otherCauseAt ?? now) >= confirmMs)
        addCause(affected, causeOf(state, service, verdict, nodes));
      if (affected.outage || now - affected.seenAt < confirmMs) continue;
      const cause = causeOf(state, service, verdict, nodes);
      const waitsSince = this.#firstAnswers.waitsSince(service);
      const { at, withinMs } = this.#startOf(state, service, affected, cause.node);
      affected.outage = {
        service,
        isPartial: verdict.isPartial,
        isBeforeFirstAnswer: waitsSince === undefined ? undefined : true,
        startedAt: Math.max(waitsSince ?? at, createdAtOf(state, service)),
        startWithinMs: (waitsSince ?? at) === this.#observesFrom ? undefined : withinMs,
        endedAt: Infinity,
        ...cause,
      };
    }
  }

  /** The clients of a dead node have failed since its last heartbeat, and not only since the verdict about it. */
  #startOf(
    state: ClusterState,
    service: string,
    { verdict, seenAt }: AffectedService,
    node: string | undefined,
  ): ReturnType<typeof timeOf> {
    const span = this.#nodeFaults.unreachableSpans.find(
      (each) => each.node === node && each.endedAt === Infinity && seenAt - each.startedAt < deadWithinMs,
    );
    return span && span.startedAt < seenAt
      ? { at: span.startedAt, withinMs: heartbeatMs }
      : timeOf(state, service, verdict, seenAt);
  }

  /**
   * When the Service was first affected. An unannounced Service gets its problem only after a grace period, so that is earlier
   * than now.
   */
  #seenAt({ services }: ClusterState, service: string, now: WallMs): WallMs {
    const { status, since = now } = services.get(service) ?? {};
    return status === "unannounced" && now - since < recentMs
      ? Math.max(this.#observesFrom, this.#unsureAt, since)
      : now;
  }

  /** Whether a controller has outlived the start of this span for long enough to record its outages. */
  #wasObserved({ startedAt }: Span): boolean {
    return this.record.observed.some(
      (span) => covers(span, startedAt) && covers(span, startedAt + unnoticedMs),
    );
  }

  /**
   * The outages of the Services whose Pods were all on an unreachable node. They were down even if the fault was too short for a
   * verdict, or also affected the controller.
   */
  #outagesOfPodsOn(
    state: ClusterState,
    { node, startedAt, endedAt }: NodeFaults["unreachableSpans"][number],
    now: WallMs,
  ): Outage[] {
    if (now - endedAt > recentMs) return [];
    const why = reason("pods.all-on-dead-node", { nodes: node });
    return servicesOnlyOn(state, node, startedAt).map((service) => {
      const isOpen =
        endedAt === Infinity || this.#affected.get(service)?.seenAt === this.#observesFrom || undefined;
      const endWithinMs = isOpen ? undefined : firstReportsMs + Math.max(0, this.#observesFrom - endedAt);
      const times = {
        startedAt,
        startWithinMs: heartbeatMs,
        endedAt: Math.min(now, endedAt),
        endWithinMs,
        isOpen,
      };
      return { service, ...times, code: why.code, why, about: `Node/${node}`, node };
    });
  }
}

function addCause(affected: AffectedService, { code, why, causes }: ReturnType<typeof causeOf>): void {
  const { outage, otherCauseAt: at = 0 } = affected;
  affected.otherCauseAt = undefined;
  // A dead node's Pods are first unreachable, and then not ready. That is one cause.
  if (!outage || code === (outage.later?.at(-1) ?? outage).code || (outage.node && !causes)) return;
  affected.outage = {
    ...outage,
    later: [...(outage.later ?? []), { at, code, why }].slice(-limits.laterCauses),
  };
}

function newIn<Item>(all: readonly Item[], before: readonly Item[]): Item[] {
  const known = new Set(before.map((item) => JSON.stringify(item)));
  return all.filter((item) => !known.has(JSON.stringify(item)));
}
