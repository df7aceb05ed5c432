/**
 * Groups the recorded outages into incidents, so that an admin sees one entry for each cause.
 *
 * One failed node can take fifty Services down, and one Pod in a crash loop can take its Service down fifty times. The obvious
 * way is to open an incident when an outage begins, and to add the outages that overlap with it. That fails for three reasons.
 * Unrelated outages overlap too. The cause is often known last: an isolated controller learns of a node's fault only after it has
 * ended. And a tenant may see only the outages of its own namespaces. Incidents are therefore never stored. They are computed for
 * each query from the record, and each outage goes to the first of these that fits:
 *
 * - a fault of a node that the Service depended on, or of the network, if the outage began during the fault or up to 15 s after
 *   it;
 * - the drain of such a node, or the node's fault during that drain;
 * - a wave, in which more than five Services get the same problem, each within 30 s of the one before;
 * - the other outages with the same problem and subject, until there is a pause of five minutes.
 *
 * For example, node2 is unreachable from 10:00:00 to 10:01:25. The Service web, whose only Pod runs there, is down from 10:00:01
 * to 10:01:30, and again from 10:01:35 while the Pod restarts. Both outages belong to the fault of node2, because the second one
 * begins 10 s after it. At 10:00:40 an admin deletes the advertisement of the Service mail. That outage overlaps with the fault,
 * but an edit explains it, so it is a second incident.
 */
import { namespaceOf } from "#core/delivery/mod.ts";
import type { Incident, IncidentQuery, OutageRow, PastQuery } from "#core/report/mod.ts";
import { incidentCause } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { jointFault, simultaneous, withoutSymptoms } from "./joint_faults.ts";
import { reportsArriveWithinMs } from "./node_faults.ts";
import { isServicesOwn } from "./outage_evidence.ts";
import {
  type Fault,
  type IncidentRecord,
  mayHideOutages,
  nodeOf,
  type Outage,
  type PlannedSpan,
  placeOf,
} from "./record.ts";
import { type Chain, chainsBy, covers, lastOf, type Span } from "./spans.ts";

/** An outage can begin this long after a node is back, while its Pods and its kube-proxy start. */
const aftermathMs = 15_000;
/** Outages with the same cause are one incident until there is a pause of this length. */
const flappingMs = 300_000;
/** If more Services than this get the same problem, each within the gap of the one before, they have a common cause. */
const waveRule = { servicesAbove: 5, gapMs: 30_000 };

/**
 * Wraps a function of the outages that a query selects. Its result is cached for each record and set of namespaces. A query for a
 * single Service is computed each time.
 */
export function cachedBySelection<Value>(
  derive: (record: IncidentRecord, outages: readonly Outage[], query: PastQuery) => Value,
): (record: IncidentRecord, query: PastQuery) => Value {
  const byService = new WeakMap<IncidentRecord, Map<string, Outage[]>>();
  const values = new WeakMap<IncidentRecord, Map<string | undefined, Value>>();
  return (record, query) => {
    const { service, namespaces } = query;
    const isVisible = (outage: Outage): boolean => namespaces?.includes(namespaceOf(outage.service)) ?? true;
    const of = (all: readonly Outage[] = []): Value => derive(record, all.filter(isVisible), query);
    const index = () => Map.groupBy(record.outages, (outage) => outage.service);
    if (service !== undefined)
      return of(
        byService
          .getOrInsertComputed(record, index)
          .get(service)
          ?.filter((each) => isOfQueried(each, query)),
      );
    return values
      .getOrInsert(record, new Map())
      .getOrInsertComputed(namespaces?.join(), () => of(record.outages));
  };
}

function isOfQueried({ service, startedAt }: OutageRow, query: PastQuery): boolean {
  const { createdAt = Infinity } = query;
  return service === query.service && (createdAt === Infinity || startedAt >= createdAt);
}

/** The incidents that match the query. Ongoing ones come first, followed by the latest or, with `isWorstFirst`, the worst. */
export function incidentsOf(record: IncidentRecord, query: PastQuery & Partial<IncidentQuery>): Incident[] {
  const { service, since, id, kind = "all", search } = query;
  const found = allIncidents(record, { ...query, service: undefined })
    .filter((each) => (each.endedAt ?? Infinity) >= since && (id ?? each.id) === each.id)
    .filter(
      (each) =>
        (kind === "all" || kind === kindOf(each)) && (!search || mentions(each, search.toLowerCase())),
    )
    .flatMap((incident) => {
      if (service === undefined) return incident;
      const outages = incident.outages.filter((outage) => isOfQueried(outage, query));
      return outages.length > 0 ? withOnly(incident, outages) : [];
    });
  if (!query.isWorstFirst) return found;
  return found
    .map((each) => [each, harmOf(each)] as const)
    .sort((a, b) => b[1] - a[1] || 0)
    .map(([each]) => each);
}

/** For one Service, an incident lasts as long as that Service's outages. */
function withOnly(incident: Incident, outages: OutageRow[]): Incident {
  const spans = outages.map(({ startedAt, endedAt = Infinity, isOpen }) => ({ startedAt, endedAt, isOpen }));
  const { endedAt, isOpen } = lastOf(spans);
  const startedAt = Math.min(...spans.map((each) => each.startedAt));
  return { ...incident, ...shown({ startedAt, endedAt, isOpen }), outages };
}

function kindOf({ isMaintenance, outages }: Incident): IncidentQuery["kind"] {
  return isMaintenance ? "maintenance" : outages.length > 0 ? "outages" : "faults";
}

function mentions(incident: Incident, text: string): boolean {
  const { fault, drainedNode, outages } = incident;
  const names = [
    incidentCause(incident),
    drainedNode,
    ...(fault?.nodes ?? []),
    ...outages.map(({ service }) => service),
  ];
  return names.some((name) => name?.includes(text));
}

/** The total downtime of an incident's Services, in milliseconds. A partial outage counts half. */
function harmOf({ isMaintenance, endedAt, outages }: Incident): number {
  if (isMaintenance) return -1;
  if (endedAt === undefined) return Infinity;
  return outages.reduce((sum, each) => sum + lengthOf(each, endedAt) / (each.isPartial ? 2 : 1), 0);
}

const allIncidents = cachedBySelection((record, outages, { namespaces }): Incident[] => {
  const allFaults = withoutSymptoms(record.faults);
  const faults = Map.groupBy(allFaults, nodeOf);
  // A node reports a fault that it has found itself only when its addresses leave.
  const during = (
    node: string,
    { startedAt, startWithinMs = 0, endedAt, isFailover }: Outage,
  ): Fault | undefined =>
    faults.get(node)?.findLast((fault) => {
      const beforeMs = startWithinMs + (isFailover ? endedAt - startedAt + reportsArriveWithinMs : 0);
      return covers(fault, startedAt, beforeMs, aftermathMs);
    });
  const drains = record.planned?.filter(({ kind }) => kind === "drained") ?? [];
  // Only a drain that began before the fault explains it. A later drain is the admin's response to the fault.
  const drainOf = (node: string | undefined, at: WallMs, withinMs = 0): PlannedSpan | undefined =>
    drains.find((drain) => drain.name === node && covers(drain, at, withinMs));
  // While a node boots, its Pods are in no EndpointSlice. An outage without a node then takes that of the Service's previous
  // outage.
  const previous = new Map<string, { node: string; endedAt: WallMs }>();
  const byFault = Map.groupBy(
    outages.flatMap(byOrigin).sort((a, b) => a.startedAt - b.startedAt),
    (outage) => {
      const { service, causes, startedAt, endedAt } = outage;
      if (outage.isBeforeFirstAnswer) return undefined;
      const last = previous.get(service);
      const node = outage.node ?? (last && startedAt - last.endedAt <= aftermathMs ? last.node : "");
      previous.set(service, { node, endedAt });
      const fault = causes ? undefined : (during(node, outage) ?? during("", outage));
      const drain = fault ? undefined : drainOf(outage.node, startedAt, outage.startWithinMs);
      if (drain) return faults.get(node)?.find((each) => covers(drain, each.startedAt)) ?? drain;
      // Two nodes may be unable to reach each other for days, so such a split explains only the outages soon after its start.
      return fault?.isPartial && startedAt - fault.startedAt > flappingMs ? undefined : fault;
    },
  );
  const { drained = [], sudden = [] } = Object.groupBy(allFaults, (fault) =>
    drainOf(nodeOf(fault), fault.startedAt) ? "drained" : "sudden",
  );
  return [
    ...[...drained.map((fault): Chain<Fault> => [fault]), ...simultaneous(sudden)].flatMap((group) => {
      const fault = jointFault(group);
      const own = group.flatMap((each) => byFault.get(each) ?? []);
      const drain = drainOf(nodeOf(fault), fault.startedAt);
      if (!namespaces) return incidentOf(record, own, fault, drain);
      return own.length > 0
        ? incidentOf(
            record,
            own,
            { ...fault, moved: undefined, movedMs: undefined, addresses: undefined },
            drain,
          )
        : [];
    }),
    ...drains.flatMap((drain) => {
      const own = byFault.get(drain);
      return own ? incidentOf(record, own, undefined, drain) : [];
    }),
    ...byCause(byFault.get(undefined) ?? []).map((same) => incidentOf(record, same)),
  ].sort(
    (a, b) => Number(b.endedAt === undefined) - Number(a.endedAt === undefined) || b.startedAt - a.startedAt,
  );
});

/** Divides an outage that a node has caused where a cause in the Service itself takes over, so that the node's incident can end. */
function byOrigin(outage: Outage): Outage[] {
  const { service, node, later = [] } = outage;
  const index = node === undefined ? -1 : later.findIndex(isServicesOwn);
  const [own, ...rest] = index < 0 ? [] : later.slice(index);
  if (!own) return [outage];
  const { at, code, why } = own;
  const about = `Service/${service}`;
  return [
    { ...outage, endedAt: at, isOpen: undefined, endWithinMs: aftermathMs, later: later.slice(0, index) },
    {
      ...outage,
      startedAt: at,
      startWithinMs: aftermathMs,
      code,
      why,
      later: rest,
      about,
      causes: [about],
      node: undefined,
    },
  ];
}

/** Groups the outages that no fault or drain explains: first into waves, and then by problem and subject. */
function byCause(outages: readonly Outage[]): Outage[][] {
  const starts = outages
    .filter(({ about }) => about.startsWith("Service/"))
    .map((outage) => ({ startedAt: outage.startedAt, endedAt: outage.startedAt, outage }));
  const waves = chainsBy(
    starts,
    ({ outage }) => `${outage.code} ${outage.why?.code}`,
    () => waveRule.gapMs,
  )
    .map((wave) => wave.map(({ outage }) => outage))
    .filter((wave) => new Set(wave.map(({ service }) => service)).size > waveRule.servicesAbove);
  const rest = [...new Set(outages).difference(new Set(waves.flat()))];
  return [
    ...waves,
    ...chainsBy(
      rest,
      // A Service that has never answered did not exist during the earlier outages.
      ({ code, about, isBeforeFirstAnswer, service, startedAt }) =>
        isBeforeFirstAnswer ? `${service} ${startedAt}` : `${code} ${about}`,
      () => flappingMs,
    ),
  ];
}

function incidentOf(
  { observed }: IncidentRecord,
  unsorted: readonly Outage[],
  fault?: Fault,
  drain?: PlannedSpan,
): Incident {
  const outages = unsorted.toSorted((a, b) => a.startedAt - b.startedAt || (a.service < b.service ? -1 : 1));
  const all: Span[] = fault ? [fault, ...outages] : outages;
  const startedAt = Math.min(...all.slice(0, drain ? 2 : 1).map((each) => each.startedAt));
  const { endedAt, isOpen } = lastOf(all);
  const name = fault
    ? placeOf(fault).replace(" ", "-") || "network"
    : (drain?.name ?? outages[0]?.service.replace("/", "."));
  const isObserved = (each: Fault): boolean =>
    !mayHideOutages(each) && observed.some((span) => covers(span, startedAt) && covers(span, each.endedAt));
  return {
    id: `${Math.floor(startedAt / 1_000)}-${name}`,
    ...shown({ startedAt, endedAt, isOpen }),
    fault:
      fault &&
      shown({
        ...fault,
        kind: fault.blackout ?? fault.kind,
        blackout: undefined,
        isSeen: undefined,
        isPartial: undefined,
      }),
    drainedNode: drain?.name,
    isMaintenance: (drain && outages.length === 0 && !fault?.movedMs) || undefined,
    isUnobserved: (fault && fault.blackout !== "all-off" && !isObserved(fault)) || undefined,
    outages: outages.map(({ about: _, causes: __, node: ___, ...outage }) => shown(outage)),
  };
}

/** The API shows an ongoing span without an end, where the record has Infinity. */
function shown<Item extends Span>(item: Item): Omit<Item, "endedAt"> & { endedAt?: WallMs } {
  return { ...item, endedAt: item.endedAt < Infinity ? item.endedAt : undefined };
}

/** The duration of an outage or an incident in milliseconds. An ongoing one is counted until `now`. */
export function lengthOf(
  { startedAt, endedAt }: Pick<OutageRow, "startedAt" | "endedAt">,
  now: WallMs,
): number {
  return Math.max(0, (endedAt ?? now) - startedAt);
}
