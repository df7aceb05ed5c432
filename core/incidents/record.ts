/*
 * What is kept of the past. Every replica of the controller fills its own record, and merges the stored one into it.
 * Spans that overlap are one, so a merge can be repeated, in any order.
 */
import * as v from "valibot";
import { instant, text } from "#core/cluster/shapes/mod.ts";
import { inTurns, namespaceOf } from "#core/delivery/mod.ts";
import { grouped } from "#core/report/mod.ts";
import { blackoutKinds, faultKinds, faultSchema, outageSchema } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Chain, chains, chainsBy, covers, lastOf, type Span, spanOf } from "./spans.ts";

export const limits = {
  ageMs: 30 * 86_400_000,
  outages: 10_000,
  ofService: 100,
  planned: 2_000,
  others: 1_000,
  laterCauses: 3,
} as const;
/** What one controller saw last, and the next one saw first, is one outage if so little time lies between. */
const handoverMs = 30_000;
const noticedMs = 6_000;
const sameStartMs = 2_000;
const lagMs = 10_000;
/** From the first answer of a node that boots until a controller has seen its new boot ID. */
const bootMs = 120_000;

const span = { startedAt: instant, endedAt: instant, isOpen: v.optional(v.boolean()) };

/** Format 1. A later release may add optional fields. */
export const recordSchema = v.object({
  observed: v.array(v.object(span)),
  faults: v.array(
    v.object({
      ...faultSchema.entries,
      kind: v.picklist(faultKinds),
      endedAt: instant,
      /** A controller knew of it while it lasted. */
      isSeen: v.optional(v.boolean()),
      /** It is stored as a split, because 0.5.0 refuses a record with another kind. */
      blackout: v.optional(v.picklist(blackoutKinds)),
      /** Of a split: some node still reached all others. */
      isPartial: v.optional(v.boolean()),
    }),
  ),
  outages: v.array(
    v.object({
      ...outageSchema.entries,
      endedAt: instant,
      /** The subject of the problem, as `Kind/name`. Services with the same Pods have the same. */
      about: text,
      /** The objects whose edit can have caused it. `Kind/` is any of the kind. */
      causes: v.optional(v.array(text)),
      /** A node that it depended on, and that had a fault. */
      node: v.optional(text),
    }),
  ),
  /** Until then nothing is known of a Service or a namespace: its outages did not fit, or it was not ours. */
  unknownUntil: v.array(v.tuple([text, instant])),
  /** A Service's phase, or a node's drain. */
  planned: v.optional(v.array(v.object({ kind: text, name: text, ...span }))),
  /** Each node's last two boot IDs. `seenAt`: when a controller first saw it. */
  boots: v.optional(v.array(v.object({ node: text, id: text, seenAt: instant }))),
});
export type IncidentRecord = Readonly<v.InferOutput<typeof recordSchema>>;
export type Outage = IncidentRecord["outages"][number];
export type Fault = IncidentRecord["faults"][number];
export type PlannedSpan = NonNullable<IncidentRecord["planned"]>[number];
export type NodeBoot = NonNullable<IncidentRecord["boots"]>[number];

export const emptyRecord: IncidentRecord = { observed: [], faults: [], outages: [], unknownUntil: [] };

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
  const distinct = chainsBy([...same, ...outages], keyOf).map(oneOutage);
  const lastBoots = lastTwoOf([...(record.boots ?? []), ...boots]);
  return {
    boots: lastBoots.length > 0 ? lastBoots : undefined,
    planned:
      planned.length === 0
        ? record.planned
        : joined(joined([...(record.planned ?? []), ...planned], 0), handoverMs),
    observed: chains([...record.observed, ...observed]).map((chain) => spanOf(chain)),
    faults: chainsBy([...record.faults, ...faults], nodeOf)
      .map(oneFault)
      .filter((fault, _, all) => !isExplained(fault, all))
      .map((fault, _, all) => (hasRebooted(fault, all, lastBoots) ? { ...fault, kind: "restarted" } : fault)),
    outages: others.concat(
      chainsBy(distinct, keyOf, ({ isOpen }) => (isOpen ? handoverMs : 0)).map(oneOutage),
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

/** The oldest first. */
function lastTwoOf(boots: readonly NodeBoot[]): NodeBoot[] {
  const inOrder = boots.toSorted((a, b) => a.seenAt - b.seenAt);
  const first = grouped(inOrder, ({ node, id }) => `${node} ${id}`).map(([boot]) => boot);
  return grouped(first, ({ node }) => node)
    .flatMap((own) => own.slice(-2))
    .sort((a, b) => a.seenAt - b.seenAt);
}

/** A new speaker proves no reboot, because it may have been killed. Only the node's last fault before a new boot ID is one. */
function hasRebooted(fault: Fault, all: readonly Fault[], boots: readonly NodeBoot[]): boolean {
  const [, boot] = fault.kind === "silent" ? boots.filter(({ node }) => node === nodeOf(fault)) : [];
  if (!boot || !covers(fault, boot.seenAt, 0, bootMs)) return false;
  return fault === all.findLast((each) => nodeOf(each) === boot.node && each.startedAt < boot.seenAt);
}

/** Empty for a fault of the network. */
export function nodeOf({ kind, nodes: [node = ""] }: Fault): string {
  return kind === "split" ? "" : node;
}

/** Nothing is known of its time. A controller that learns of a fault only afterwards was cut off with the node. */
export function isBlinding({ kind, isSeen, isPartial, startedAt, endedAt }: Fault): boolean {
  return kind === "split" ? !isPartial : !isSeen && endedAt - startedAt > noticedMs;
}

/** One node that was cut off looks like a split until most speakers have reported. */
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

function oneOutage(chain: Chain<Outage>): Outage {
  // Of equal ends the last counts, so the most exact one comes last.
  const { endedAt, isOpen, endWithinMs } = lastOf(
    chain.toSorted((a, b) => (b.endWithinMs ?? 0) - (a.endWithinMs ?? 0)),
    lagMs,
  );
  const causes = chain.flatMap(({ later = [] }) => later).sort((a, b) => a.at - b.at);
  const later = causes
    .filter(({ code }, index) => code !== causes[index - 1]?.code)
    .slice(-limits.laterCauses);
  return { ...chain[0], endedAt, isOpen, endWithinMs, later: later.length > 0 ? later : undefined };
}

function oneFault(chain: Chain<Fault>): Fault {
  const most = (field: "moved" | "movedMs"): number | undefined =>
    Math.max(...chain.map((each) => each[field] ?? 0)) || undefined;
  return {
    kind: faultKinds.findLast((kind) => chain.some((each) => each.kind === kind)) ?? "silent",
    nodes: [...new Set(chain.flatMap(({ nodes }) => nodes))].sort(),
    ...spanOf(chain, lagMs),
    blackout: blackoutKinds.findLast((kind) => chain.some((each) => each.blackout === kind)),
    isSeen: chain.some(({ isSeen }) => isSeen) || undefined,
    isPartial: chain.every(({ isPartial }) => isPartial) || undefined,
    moved: most("moved"),
    movedMs: most("movedMs"),
  };
}

function latest(marks: IncidentRecord["unknownUntil"]): IncidentRecord["unknownUntil"] {
  return [...new Map(marks.toSorted((a, b) => a[1] - b[1]))];
}

/** Within the limits. Namespaces take turns, and so do their Services, so one that flaps loses only its own outages. */
export function trimmed(
  record: IncidentRecord,
  now: WallMs,
  outagesMax: number = limits.outages,
): IncidentRecord {
  const since = now - limits.ageMs;
  const newest = <Item extends Span>(all: readonly Item[]): Item[] =>
    all.filter(({ endedAt }) => endedAt >= since).sort((a, b) => b.startedAt - a.startedAt);
  const byService = [...Map.groupBy(newest(record.outages), ({ service }) => service).values()];
  let outages = byService.flatMap((own) => own.slice(0, limits.ofService));
  if (outages.length > outagesMax)
    outages = inTurns(
      inTurns(outages, ({ service }) => service),
      ({ service }) => namespaceOf(service),
    );
  const dropped = [...byService.flatMap((own) => own[limits.ofService] ?? []), ...outages.splice(outagesMax)];
  const tenantOf = (name: string): string => namespaceOf(`${name}/`);
  const planned =
    record.planned &&
    inTurns(
      inTurns(newest(record.planned), ({ name }) => name),
      ({ name }) => tenantOf(name),
    );
  const unplanned =
    planned?.splice(Math.min(outagesMax, limits.planned)).filter(({ name }) => name.includes("/")) ?? [];
  const marks = latest([
    ...unplanned.map(({ name, endedAt }): [string, WallMs] => [name, endedAt]),
    ...record.unknownUntil.filter(([, at]) => at >= since),
    ...dropped.map(({ service, endedAt }): [string, WallMs] => [service, endedAt]),
  ]);
  return {
    planned,
    boots: record.boots?.slice(-2 * limits.others),
    observed: newest(record.observed).slice(0, limits.others),
    faults: inTurns(newest(record.faults), nodeOf).slice(0, limits.others),
    outages,
    unknownUntil: latest(
      inTurns(marks, ([name]) => tenantOf(name)).map(([name, at], index) => [
        index < limits.others ? name : tenantOf(name),
        at,
      ]),
    ),
  };
}

/** The record as it stands if the observation stops at that time. */
export function endedAt(record: IncidentRecord, at: WallMs): IncidentRecord {
  return withEnds(record, Infinity, at);
}

/** The reverse: whoever ended it `at` that time is known to have seen no change `until` a later one. */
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
