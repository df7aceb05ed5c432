/** The entries that the history takes from the record of incidents: outages, unreachable nodes, and the time that nobody observed. */
import { roundRobin } from "#core/delivery/mod.ts";
import {
  chains,
  type IncidentRecord,
  isServicesOwn,
  type Outage,
  withoutSymptoms,
} from "#core/incidents/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { effect } from "./aftermath.ts";
import { about, type Entry } from "./entry.ts";

/** Outages may fill a fifth of a history that is kept in memory. */
const outagesMax = 1_000;

type Fact = Omit<Entry, "key">;

/** The key of each entry changes with its content. Files of earlier releases have keys with the same prefix. */
export function incidentEntries(record: IncidentRecord): Entry[] {
  const facts = [...outageFacts(record), ...faultFacts(record), ...gapFacts(record)];
  return facts.map((fact) => ({ ...fact, key: `outage ${Bun.hash(JSON.stringify(fact))}` }));
}

/** The Services that were down at the same times and for the same reason share an entry. */
function outageFacts({ outages }: IncidentRecord): Fact[] {
  const groups = Map.groupBy(
    // The history has a failover as a move.
    outages.filter(({ isFailover }) => !isFailover).sort((a, b) => b.startedAt - a.startedAt),
    ({ startedAt, endedAt, isPartial, why, node }) =>
      JSON.stringify([Math.round(startedAt / 1_000), Math.round(endedAt / 1_000), isPartial, why, node]),
  );
  return roundRobin(groups.values(), ([first]) => first?.service ?? "")
    .slice(0, outagesMax)
    .map((same) => {
      const [{ startedAt, endedAt, isPartial, why, node }] = same as [Outage];
      const members = same.map(({ service }) => ({ services: [service] }));
      const kind = isPartial ? "partly-down" : "down";
      return {
        kind,
        ...timesOf(startedAt, endedAt),
        why,
        ...about(members, [node]),
        affects: same.flatMap(effectsOf),
      };
    });
}

/** Only an outage with `causes` can be the result of an edit. The others are those of nodes and Pods. */
function effectsOf(outage: Outage): string[] {
  if (!outage.causes) return [];
  return [isServicesOwn(outage) ? effect.pods(outage.service) : effect.service(outage.service)];
}

function faultFacts({ faults }: IncidentRecord): Fact[] {
  return withoutSymptoms(faults).flatMap(
    ({ kind, nodes: [from = ""], startedAt, endedAt, isOpen }): Fact[] => {
      if (kind === "split" || kind === "not-delivering") return [];
      const fault = {
        ...timesOf(startedAt, endedAt),
        count: 1,
        subjects: [{ is: "node", name: from } as const],
      };
      const why = reason(kind === "speaker" ? "move.speaker-lost" : "move.node-lost", { from });
      const silent: Fact = { ...fault, kind: "speaker-silent", why };
      return isOpen || endedAt === Infinity
        ? [silent]
        : [silent, { ...fault, kind: "speaker-back", at: endedAt }];
    },
  );
}

function gapFacts({ observed }: IncidentRecord): Fact[] {
  return chains(observed).flatMap((chain, index, all) => {
    const startedAt = Math.max(...chain.map(({ endedAt }) => endedAt));
    const times = timesOf(startedAt, all[index + 1]?.[0].startedAt ?? Infinity);
    return startedAt < Infinity
      ? { kind: "unobserved", ...times, count: 1, subjects: [], why: reason("history.unobserved") }
      : [];
  });
}

function timesOf(startedAt: number, endedAt: number): Pick<Entry, "at" | "startedAt" | "tookMs"> {
  return { at: startedAt, startedAt, tookMs: endedAt < Infinity ? endedAt - startedAt : undefined };
}
