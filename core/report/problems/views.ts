/** The problems as `/api/v1`, the console and `status` show them. */

import { type ClusterState, compareNames, computed, type OfState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type ProblemEffect, partialEffects, problemTable, type Subject } from "#core/problem/mod.ts";
import { poolRefusals } from "../pool_refusals.ts";
import type { AttentionItem, Problem } from "../shapes/overview.ts";
import { type Detected, grouped } from "./detected.ts";
import { detectedProblems, type Explained, explainedProblems } from "./explained.ts";
import { helmValuesFor } from "./helm_values.ts";
import { listedMax } from "./of_services.ts";
import { remedyFor } from "./remedies.ts";

/** More problems than this with one code and reason become one, with a count. */
const foldAbove = 3;
const namedMax = 3;
const fullHarms: readonly ProblemEffect[] = ["unannounced", "unreachable", "waiting"];
const ranks = { critical: 0, warning: 1, info: 2 } as const;

/** One for each cause, most harmful first. */
export const problems: OfState<Problem[]> = computed((state) => {
  return grouped(explainedProblems(state), (all) => `${severityOf(all)} ${all[0].code} ${all[0].why?.code}`)
    .flatMap((alike) => {
      const causes = alike.map(([cause]) => cause);
      const [[first]] = alike;
      const isOneReason =
        first.subject.kind === "Service" && causes.every(({ why }) => isEqual(why, first.why));
      const count = countOf(causes);
      // There are few features, and an admin needs the name of each.
      const isListed = count <= foldAbove || problemTable[first.code].kind.startsWith("feature-");
      if (isListed && !isOneReason) return alike.map((all) => problemOf(state, all, 1));
      return problemOf(state, [first, ...alike.flat().slice(1)], count);
    })
    .sort((a, b) => bySeverity(a, b) || harmOf(b) - harmOf(a));
});

/** Whether `status` ends with 1 because of it. */
export function needsAttention({ code, effect }: Problem): boolean {
  const { mayBeIntended, isPast, isNotice } = problemTable[code];
  return !(mayBeIntended || isPast || isNotice) || effect !== undefined;
}

/** The older view: every problem, also if another explains it, and each session on its own. */
export const attention: OfState<AttentionItem[]> = computed((state) => {
  const explained = new Map(explainedProblems(state).map((all) => [all[0], all]));
  const lines = detectedProblems(state)
    .filter(({ code }) => problemTable[code].severity !== "info" && code !== "service.partial")
    .flatMap((problem) => {
      const all = explained.get(problem) ?? [problem];
      const nodes = problemTable[problem.code].kind === "session-down" ? problem.nodes : undefined;
      return (nodes ?? [undefined]).map((node) => ({ all, node, severity: severityOf(all) }));
    });
  return grouped(lines, ({ severity, all: [{ code, why }] }) => `${severity} ${code} ${why?.code}`)
    .flatMap((alike) => {
      const count = countOf(alike.map(({ all }) => all[0]));
      return (count > listedMax ? alike.slice(0, 1) : alike).map(({ all, node }) => {
        const item = itemOf(state, all, count > listedMax ? count : 1);
        if (node === undefined) return item;
        return {
          ...item,
          subject: `${node} – ${item.subject}`,
          text: item.text ?? lastErrorOf(state, node, item.subject),
        };
      });
    })
    .sort(bySeverity);
});

function lastErrorOf({ speakers }: ClusterState, node: string, peer: string): string | undefined {
  return speakers.announcers.stateOf(node)?.sessions.find((each) => each.peer === peer)?.lastError?.text;
}

function bySeverity(a: AttentionItem, b: AttentionItem): number {
  return ranks[a.severity] - ranks[b.severity];
}

function harmOf({ effect }: Pick<Problem, "effect">): number {
  return effect ? effect.down + effect.waiting : 0;
}

/** A problem about Services stands for each of them. */
function countOf(all: readonly Detected[]): number {
  return all.reduce(
    (sum, { subject, services }) => sum + ((subject.kind === "Service" && services?.length) || 1),
    0,
  );
}

function severityOf(all: Explained): Problem["severity"] {
  const { severity, mayBeIntended } = problemTable[all[0].code];
  const isHarmful = ({ code, services = [] }: Detected): boolean =>
    services.length > 0 && fullHarms.includes(problemTable[code].effect);
  return mayBeIntended && all.some(isHarmful) ? "critical" : severity;
}

function effectOf(all: Explained): Problem["effect"] {
  const suffering = all.filter(({ services }) => services);
  if (suffering.length === 0) return undefined;
  const harmed = suffering.filter(({ code }) => problemTable[code].effect !== "none");
  // A cause and its symptom may list the same Service.
  const having = (...effects: ProblemEffect[]): number =>
    new Set(
      suffering
        .filter(({ code }) => effects.includes(problemTable[code].effect))
        .flatMap(({ services = [] }) => services),
    ).size;
  const named = (harmed.length > 0 ? harmed : suffering)
    .slice(0, namedMax)
    .flatMap(({ services = [] }) => services.slice(0, namedMax));
  return {
    down: having("unannounced", "unreachable"),
    partial: having("partial"),
    waiting: having("waiting"),
    losing: having(...partialEffects) || undefined,
    mayLose: having(...partialEffects) - having("some-requests") || undefined,
    services: [...new Set(named)].slice(0, namedMax).sort(compareNames),
  };
}

function problemOf(state: ClusterState, all: Explained, count: number): Problem {
  const [cause] = all;
  return {
    ...itemOf(state, all, count),
    about: cause.subject,
    nodes: cause.nodes && [...cause.nodes],
    effect: effectOf(all),
    remedy: count === 1 ? remedyFor(state, cause) : undefined,
    helmValues: count === 1 ? helmValuesFor(state, cause) : undefined,
  };
}

function itemOf({ allocations }: ClusterState, all: Explained, count: number): AttentionItem {
  const [{ code, subject, why, text, since }] = all;
  const { kind } = problemTable[code];
  const isOfObject = kind.startsWith("config-") && subject.kind !== "Service";
  const isSummary = why?.code === "pool.all-failed";
  return {
    code,
    severity: severityOf(all),
    kind,
    subject: isOfObject ? `${subject.kind} ${subject.name}` : subject.name || subject.kind,
    why,
    text,
    href: isOfObject ? "/configuration" : hrefOf(all[0], count),
    since,
    count,
    refusals: isSummary ? poolRefusals(allocations.decision(subject.name)?.trace ?? []) : undefined,
    waiting: kind === "pool-full" ? effectOf(all)?.waiting : undefined,
  };
}

const lists: Partial<Record<Subject["kind"], string>> = {
  Service: "/services",
  IPAddressPool: "/pools",
  BGPPeer: "/bgp",
  Node: "/speakers",
  Address: "/layer2",
};

const serviceFilters: Partial<Record<ProblemEffect, string>> = {
  waiting: "?state=pending",
  unannounced: "?state=unannounced",
  unreachable: "?state=down",
  partial: "?state=partial",
};

/** The subject's page in the console, or its list. */
function hrefOf({ code, subject: { kind, name } }: Detected, count: number): string {
  const list = lists[kind];
  if (list === undefined) return "/";
  if (count > 1 || name === "")
    return list + ((kind === "Service" && serviceFilters[problemTable[code].effect]) || "");
  const path = name.split("/").map(encodeURIComponent).join("/");
  return kind === "Address" ? `${list}?search=${path}` : `${list}/${path}`;
}
