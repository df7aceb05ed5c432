/*
 * The record of incidents: the outages of Services, the faults of nodes, and the time that a controller has observed. Each
 * replica of the controller fills its own record, and merges the stored one into it. Overlapping spans become one, so a merge can
 * be repeated, in any order. The field names and the kinds of faults are stored, and must stay readable for other releases.
 */
import * as v from "valibot";
import { instant, text } from "#core/cluster/shapes/mod.ts";
import { namespaceOf, roundRobin } from "#core/delivery/mod.ts";
import { grouped } from "#core/report/mod.ts";
import { blackoutKinds, faultKinds, faultSchema, outageSchema } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Chain, chains, chainsBy, covers, lastOf, type Span, spanOf } from "./spans.ts";

/**
 * How much a record keeps: the age of entries, in observed time, and the number of outages (in all, and for each Service), of planned spans, of
 * entries in each other list, of later causes of one outage, and of the addresses that one fault names.
 */
export const limits = {
  ageMs: 30 * 86_400_000,
  outages: 10_000,
  ofService: 100,
  planned: 2_000,
  others: 1_000,
  laterCauses: 3,
  addresses: 8,
} as const;
/** An outage that one controller saw last and the next one saw first is one outage if at most this time lies between. */
const handoverMs = 30_000;
/** A controller that is in contact with the cluster notices a node's fault within this time. */
const noticedMs = 6_000;
/** A split and a node's isolation that begin within this time are the same fault. */
const sameStartMs = 2_000;
/** A controller may learn this much later that a span has ended. */
const lagMs = 10_000;
/** The longest time from the first answer of a booting node until a controller has seen its new boot ID. */
const bootMs = 120_000;

const span = { startedAt: instant, endedAt: instant, isOpen: v.optional(v.boolean()) };

/** The stored record in format 1. A later release may add optional fields. */
export const recordSchema = v.object({
  /** The spans in which a controller was observing the cluster. */
  observed: v.array(v.object(span)),
  /**
   * The faults of nodes and of the network. The kind "cut-off" means isolated, and "silent" means unreachable.
   * The fault of a network card is stored as "not-delivering" with `why`, because earlier releases refuse unknown kinds.
   */
  faults: v.array(
    v.object({
      ...faultSchema.entries,
      kind: v.picklist(faultKinds),
      endedAt: instant,
      /** Whether a controller knew of the fault while it lasted. */
      isSeen: v.optional(v.boolean()),
      /** Set if all nodes or all speakers were off. Such a fault is stored as a split, because 0.5.0 refuses unknown kinds. */
      blackout: v.optional(v.picklist(blackoutKinds)),
      /** Whether some node still reached all others during a split. */
      isPartial: v.optional(v.boolean()),
    }),
  ),
  outages: v.array(
    v.object({
      ...outageSchema.entries,
      endedAt: instant,
      /** The subject of the problem, as `Kind/name`. Services with the same Pods have the same subject. */
      about: text,
      /** The objects whose edit can have caused the outage. `Kind/` stands for any object of that kind. */
      causes: v.optional(v.array(text)),
      /** A node that the Service depended on, and that had a fault or was drained. */
      node: v.optional(text),
    }),
  ),
  /**
   * The time until which nothing is known about a Service or a namespace, because its outages did not fit into the record, or
   * because we did not serve it.
   */
  unknownUntil: v.array(v.tuple([text, instant])),
  /** The spans in which a Service was starting or paused, or a node was drained. */
  planned: v.optional(v.array(v.object({ kind: text, name: text, ...span }))),
  /** The last two boot IDs of each node, and when a controller first saw each. */
  boots: v.optional(v.array(v.object({ node: text, id: text, seenAt: instant }))),
});
export type IncidentRecord = Readonly<v.InferOutput<typeof recordSchema>>;
export type Outage = IncidentRecord["outages"][number];
export type Fault = IncidentRecord["faults"][number];
export type PlannedSpan = NonNullable<IncidentRecord["planned"]>[number];
export type NodeBoot = NonNullable<IncidentRecord["boots"]>[number];

export const emptyRecord: IncidentRecord = { observed: [], faults: [], outages: [], unknownUntil: [] };

/** Returns the record with the given entries added. Entries that describe the same outage or fault become one. */
export function merged(
  record: IncidentRecord,
  {
    observed = [],
    faults = [],
    outages = [],
    unknownUntil = [],
    boots = [],
    planned = [],
  }: Partial<IncidentRecord>,
): IncidentRecord {
  const keyOf = ({ service, isPartial }: Outage): string => `${service} ${isPartial}`;
  const concerned = new Set(outages.map(({ service }) => service));
  const { same = [], others = [] } = Object.groupBy(record.outages, ({ service }) =>
    concerned.has(service) ? "same" : "others",
  );
  // An open copy of an outage that has ended must not reach the next outage, so gaps are closed in a second step.
  const distinct = chainsBy([...same, ...outages], keyOf).map(mergedOutage);
  const lastBoots = lastTwoOf([...(record.boots ?? []), ...boots]);
  return {
    boots: lastBoots.length > 0 ? lastBoots : undefined,
    planned:
      planned.length === 0
        ? record.planned
        : joined(joined([...(record.planned ?? []), ...planned], 0), handoverMs),
    observed: chains([...record.observed, ...observed]).map((chain) => spanOf(chain)),
    faults: chainsBy([...record.faults, ...faults], placeOf)
      .map(mergedFault)
      .filter((fault, _, all) => !isExplained(fault, all))
      .map((fault, _, all) => (hasRebooted(fault, all, lastBoots) ? { ...fault, kind: "restarted" } : fault)),
    outages: others.concat(
      chainsBy(distinct, keyOf, ({ isOpen }) => (isOpen ? handoverMs : 0)).map(mergedOutage),
    ),
    unknownUntil: latest([...record.unknownUntil, ...unknownUntil]),
  };
}

function joined(all: readonly PlannedSpan[], openMs: number): PlannedSpan[] {
  return chainsBy(
    all,
    ({ kind, name }) => `${kind} ${name}`,
    ({ isOpen }) => (isOpen ? openMs : 0),
  ).map((chain) => ({ ...chain[0], ...spanOf(chain) }));
}

/** The last two boots of each node, the oldest first. */
function lastTwoOf(boots: readonly NodeBoot[]): NodeBoot[] {
  const inOrder = boots.toSorted((a, b) => a.seenAt - b.seenAt);
  const first = grouped(inOrder, ({ node, id }) => `${node} ${id}`).map(([boot]) => boot);
  return grouped(first, ({ node }) => node)
    .flatMap((own) => own.slice(-2))
    .sort((a, b) => a.seenAt - b.seenAt);
}

/**
 * Whether the fault was a reboot. A new speaker does not prove one, because the old speaker may have been killed. Only a node's
 * last fault before a new boot ID counts.
 */
function hasRebooted(fault: Fault, all: readonly Fault[], boots: readonly NodeBoot[]): boolean {
  const [, boot] = fault.kind === "silent" ? boots.filter(({ node }) => node === nodeOf(fault)) : [];
  if (!boot || !covers(fault, boot.seenAt, 0, bootMs)) return false;
  return fault === all.findLast((each) => placeOf(each) === boot.node && each.startedAt < boot.seenAt);
}

/** The node that had the fault, or an empty string for a split of the network. */
export function nodeOf({ kind, nodes: [node = ""] }: Fault): string {
  return kind === "split" ? "" : node;
}

/** The node, or its network card. A card may be faulty for days, so its fault does not merge with a reboot during that time. */
export function placeOf(fault: Fault): string {
  return fault.why ? `${nodeOf(fault)} ${fault.why.params.interface}` : nodeOf(fault);
}

/**
 * Whether outages during this fault may have gone unseen. That holds for a complete split, and for a fault that the controller
 * learned of only afterwards, because it was then isolated together with the node.
 */
export function mayHideOutages({ kind, isSeen, isPartial, startedAt, endedAt }: Fault): boolean {
  return kind === "split" ? !isPartial : !isSeen && endedAt - startedAt > noticedMs;
}

/** Whether a split was really the isolation of one node, which looks like a split until most speakers have reported. */
function isExplained({ kind, nodes, startedAt }: Fault, all: readonly Fault[]): boolean {
  return (
    kind === "split" &&
    all.some(
      (each) =>
        each.kind === "cut-off" &&
        nodes.includes(nodeOf(each)) &&
        Math.abs(each.startedAt - startedAt) < sameStartMs,
    )
  );
}

function mergedOutage(chain: Chain<Outage>): Outage {
  // `lastOf` takes the last of several equal ends, so the most exact end is sorted last.
  const { endedAt, isOpen, endWithinMs } = lastOf(
    chain.toSorted((a, b) => (b.endWithinMs ?? 0) - (a.endWithinMs ?? 0)),
    lagMs,
  );
  const causes = chain.flatMap(({ later = [] }) => later).sort((a, b) => a.at - b.at);
  const later = causes
    .filter(({ code }, index) => code !== causes[index - 1]?.code)
    .slice(-limits.laterCauses);
  const { startedAt, startWithinMs } = chain[0];
  // An outage that outlasts its failover has a cause of its own.
  const main = chain.find(({ isFailover }) => !isFailover) ?? chain[0];
  return {
    ...main,
    ...{ startedAt, startWithinMs, endedAt, isOpen, endWithinMs },
    later: later.length > 0 ? later : undefined,
  };
}

function mergedFault(chain: Chain<Fault>): Fault {
  const most = (field: "moved" | "movedMs"): number | undefined =>
    Math.max(...chain.map((each) => each[field] ?? 0)) || undefined;
  return {
    kind: faultKinds.findLast((kind) => chain.some((each) => each.kind === kind)) ?? "silent",
    nodes: [...new Set(chain.flatMap(({ nodes }) => nodes))].sort(),
    why: chain[0].why,
    ...spanOf(chain, lagMs),
    blackout: blackoutKinds.findLast((kind) => chain.some((each) => each.blackout === kind)),
    isSeen: chain.some(({ isSeen }) => isSeen) || undefined,
    isPartial: chain.every(({ isPartial }) => isPartial) || undefined,
    moved: most("moved"),
    movedMs: most("movedMs"),
    addresses: namedAddresses(chain),
  };
}

/** The first of all these addresses, or undefined if there are none. */
export function namedAddresses(
  all: readonly { readonly addresses?: readonly string[] }[],
): string[] | undefined {
  const named = [...new Set(all.flatMap(({ addresses = [] }) => addresses))]
    .sort()
    .slice(0, limits.addresses);
  return named.length > 0 ? named : undefined;
}

function latest(unknownTimes: IncidentRecord["unknownUntil"]): IncidentRecord["unknownUntil"] {
  return [...new Map(unknownTimes.toSorted((a, b) => a[1] - b[1]))];
}

/** The time before which entries are too old. Only observed time makes them older, so a clock that is set ahead deletes nothing. */
function keptSince(observed: readonly Span[], now: WallMs): WallMs {
  let leftMs = limits.ageMs;
  for (const { startedAt, endedAt } of observed.toSorted((a, b) => b.startedAt - a.startedAt)) {
    leftMs -= Math.max(0, Math.min(endedAt, now) - startedAt);
    if (leftMs <= 0) return startedAt - leftMs;
  }
  return -Infinity;
}

interface Limiting {
  readonly outagesMax?: number;
  /** All observed time, if the record has only a part of it. */
  readonly observed?: readonly Span[];
}

/**
 * Returns the record within its {@link limits}. Outages are kept round-robin by namespace and by Service, so a Service that flaps
 * displaces only its own outages. The time of a dropped outage becomes unknown.
 */
export function trimmed(
  record: IncidentRecord,
  now: WallMs,
  { outagesMax = limits.outages, observed = record.observed }: Limiting = {},
): IncidentRecord {
  const since = keptSince(observed, now);
  const newest = <Item extends Span>(all: readonly Item[]): Item[] =>
    all.filter(({ endedAt }) => endedAt >= since).sort((a, b) => b.startedAt - a.startedAt);
  const byService = [...Map.groupBy(newest(record.outages), ({ service }) => service).values()];
  let outages = byService.flatMap((own) => own.slice(0, limits.ofService));
  if (outages.length > outagesMax)
    outages = roundRobin(
      roundRobin(outages, ({ service }) => service),
      ({ service }) => namespaceOf(service),
    );
  const newestOverServiceLimit = byService.flatMap((own) => own[limits.ofService] ?? []);
  const dropped = [...newestOverServiceLimit, ...outages.splice(outagesMax)];
  const tenantOf = (name: string): string => namespaceOf(`${name}/`);
  const planned =
    record.planned &&
    roundRobin(
      roundRobin(newest(record.planned), ({ name }) => name),
      ({ name }) => tenantOf(name),
    );
  const unplanned =
    planned?.splice(Math.min(outagesMax, limits.planned)).filter(({ name }) => name.includes("/")) ?? [];
  const unknownTimes = latest([
    ...unplanned.map(({ name, endedAt }): [string, WallMs] => [name, endedAt]),
    ...record.unknownUntil.filter(([, at]) => at >= since),
    ...dropped.map(({ service, endedAt }): [string, WallMs] => [service, endedAt]),
  ]);
  return {
    planned,
    boots: record.boots?.slice(-2 * limits.others),
    observed: newest(record.observed).slice(0, limits.others),
    faults: roundRobin(newest(record.faults), nodeOf).slice(0, limits.others),
    outages,
    unknownUntil: latest(
      roundRobin(unknownTimes, ([name]) => tenantOf(name)).map(([name, at], index) => [
        index < limits.others ? name : tenantOf(name),
        at,
      ]),
    ),
  };
}

/** Returns the record as it stands if the observation stops at that time: each ongoing span ends there, with `isOpen` set. */
export function endedAt(record: IncidentRecord, at: WallMs): IncidentRecord {
  return withEnds(record, Infinity, at);
}

/**
 * Reverses {@link endedAt}: the controller that ended the record `at` that time is known to have seen no change `until` a later
 * one.
 */
export function extended(record: IncidentRecord, at: WallMs, until: WallMs): IncidentRecord {
  return withEnds(record, at, Math.max(at, until));
}

function withEnds(record: IncidentRecord, from: WallMs, to: WallMs): IncidentRecord {
  const move = <Item extends Span>(item: Item): Item =>
    item.endedAt === from && (item.isOpen || from === Infinity)
      ? { ...item, endedAt: Math.max(item.startedAt, to), isOpen: to < Infinity || undefined }
      : item;
  const { observed, faults, outages } = record;
  return {
    ...record,
    observed: observed.map(move),
    faults: faults.map(move),
    outages: outages.map(move),
    planned: record.planned?.map(move),
  };
}
