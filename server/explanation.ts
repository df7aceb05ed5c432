import { isEqual } from "#core/equal/mod.ts";
import { rowOf } from "#core/problem/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type {
  EgressNode,
  PoolRefusal,
  ServiceDetail,
  ServiceExplanation,
  ServiceRow,
} from "#core/report/mod.ts";
import { grouped } from "#core/report/mod.ts";
import { explanationSchema } from "#core/report/shapes/mod.ts";
import { utcText, type Words, words as wordsOf } from "./i18n/mod.ts";
import { serviceState } from "./service_state.ts";

/** The answer of `GET /api/v1/services/{namespace}/{name}/explain`. */
export function explanationOf(service: ServiceDetail, words: Words): ServiceExplanation {
  const { key } = serviceState(service);
  const all = {
    ...service,
    state: key === "partial" ? "announced" : key,
    summary: summaryOf(service, words),
  };
  const names = Object.keys(explanationSchema.entries) as (keyof ServiceExplanation)[];
  return Object.fromEntries(names.map((name) => [name, all[name]])) as ServiceExplanation;
}

/** A summary: the address, its pool and its announcers, or what is missing and why, and anything unusual. */
export function summaryOf(service: ServiceDetail, words: Words): string {
  return asSentence([outcome(service, words), ...remarksOn(service, words)], words);
}

function asSentence(clauses: readonly string[], words: Words): string {
  const text = joined(clauses, words);
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

function remarksOn(service: ServiceDetail, words: Words): string[] {
  const unusual = [
    service.trace.find(({ why }) => why.code === "service.request-unmet"),
    service.trace.find(
      ({ why }) => why.code.startsWith("address.kept-") || why.code === "service.address-kept",
    ),
    service.trace.find(({ why }) => rowOf(why)?.effect === "some-clients"),
  ].flatMap((step) => (step && !isEqual(step.why, service.problem?.why) ? [words.reason(step.why)] : []));
  // The problem has the share of the Service that loses most, and the step has this one's.
  const ofDeadPods = service.trace
    .filter(({ why }) => why.code === "pods.on-dead-node" || why.code === "pods.avoided")
    .map(({ why }) => words.reason(why));
  return [
    ...(service.phase ? [words.t(`summary.${service.phase}`)] : []),
    ...partialText(service, words),
    ...lossText(service, words),
    ...problemText(service, words),
    ...checkText(service, words),
    ...ofDeadPods,
    ...unusual,
  ];
}

/** The summary with only the first sentence of each reason, also as separate clauses, and the other sentences as details. */
export function briefSummaryOf(
  service: ServiceDetail,
  { language }: Words,
): { summary: string; clauses: string[]; details: string[] } {
  const words = wordsOf(language);
  const reasons: Reason[] = [];
  const brief: Words = {
    ...words,
    reason(why) {
      reasons.push(why);
      return words.headline(why);
    },
  };
  const clauses = [outcome(service, brief), ...remarksOn(service, brief)];
  return {
    summary: asSentence(clauses, words),
    clauses,
    details: [...new Set(reasons.flatMap(words.details))],
  };
}

function lossText({ isLosing, mayLose }: ServiceDetail, { t }: Words): string[] {
  return isLosing ? [t(mayLose ? "summary.may-lose" : "summary.losing")] : [];
}

function checkText(
  { proofs = [], unchecked, announcers, isLosing }: ServiceDetail,
  { t, reason }: Words,
): string[] {
  if (isLosing) return [];
  if (unchecked) return announcers.length > 0 ? [t("summary.unchecked", { why: reason(unchecked) })] : [];
  return proofs.slice(0, 1).map(({ port, from, node, peer, at, since }) => {
    const path =
      peer === undefined ? t("summary.checkedFrom", { from, node }) : t("summary.router", { node, peer });
    const time = utcText(at ?? since);
    return t(at === undefined ? "summary.answersSince" : "summary.answers", {
      port: String(port),
      path,
      time,
    });
  });
}

function partialText(service: ServiceDetail, { t, reason }: Words): string[] {
  const [first] = serviceState(service).key === "partial" ? (service.missing ?? []) : [];
  return first ? [t("summary.partial", { why: reason(first.why) })] : [];
}

/** The problem that the overview shows for it, unless its own reason has said that. */
function problemText(
  { problem, pending, missing, announcers, isReachable }: ServiceDetail,
  { t, reason }: Words,
): string[] {
  const { code, why } = problem ?? {};
  if (!why) return [];
  if (announcers.length > 0 && !isReachable) return [t("summary.unreachable", { why: reason(why) })];
  const isSaid =
    code === "pool.full" ||
    code === "bgp.session-down" ||
    code === "pods.on-dead-node" ||
    code === "lint.pool-unadvertised" ||
    why.code === (pending ?? missing?.[0]?.why)?.code;
  return isSaid ? [] : [t("summary.cause", { why: reason(why) })];
}

function outcome(service: ServiceDetail, words: Words): string {
  const { t } = words;
  const subject = `${service.namespace}/${service.name}`;
  const state = serviceState(service).key;
  if (state === "pending") {
    return t("summary.pending", { service: subject, why: whyPending(service, words) });
  }
  const addresses = service.addresses.join(", ");
  const held = { service: subject, addresses, pool: service.pool ?? "–" };
  if (state === "announced" || state === "partial")
    return t("summary.announced", { ...held, who: announcersText(service, words) });
  if (service.pending?.code === "announce.speaker-unread")
    return t("summary.unread", { ...held, why: words.reason(service.pending) });
  if (service.isReachable) return t("summary.elsewhere", held);
  const why = service.pending === undefined ? undefined : words.reason(service.pending);
  return why === undefined ? t("summary.notYet", held) : t("summary.unannounced", { ...held, why });
}

/** The reason; if it sums up several pools, the answer of each pool, because only these are translated. */
export function partsOf(why: Reason, refusals: readonly PoolRefusal[] = []): Reason[] {
  if (why.code !== "pool.all-failed" || refusals.length === 0) return [why];
  return refusals.map((refusal) => refusal.why);
}

/** A sentence names at most this many pools. */
const namedMax = 4;

export function whyPending({ pending, refusals }: ServiceRow, words: Words): string {
  if (pending === undefined) return words.t("service.beingDecided");
  const reasons = partsOf(pending, refusals).map((why) => words.reason(why));
  const hidden = reasons.length - namedMax;
  const more = hidden > 0 ? [words.t("pools.refuseMore", { count: hidden })] : [];
  return joined([...reasons.slice(0, namedMax), ...more], words);
}

function announcersText({ announcers }: ServiceDetail, { t }: Words): string {
  const parts = grouped(announcers, ({ protocol }) => protocol).map((same) => {
    const nodes = same.map(({ node }) => node);
    const who = nodes.length <= 2 ? nodes.join(", ") : t("nodes.count", { count: nodes.length });
    return `${who} (${t(same[0].protocol === "bgp" ? "nav.bgp" : "summary.onLayer2")})`;
  });
  return parts.join(", ");
}

function joined(sentences: readonly string[], { t }: Words): string {
  return sentences.reduce((first, second) => t("summary.and", { first, second }));
}

/** What is known of one node's Pods that call out. */
export function egressText({ why, pods, ports, flows, answered = 0 }: EgressNode, words: Words): string {
  const { t } = words;
  const parts = [
    pods ? t("egress.pods", { count: pods }) : [],
    ports === "kept"
      ? t("egress.kept")
      : ports
        ? t("egress.ports", { range: `${ports.first}–${ports.last}` })
        : [],
    flows ? t("egress.flows", { flows, answered }) : [],
  ].flat();
  const sentences = [parts.join(", "), why && words.reason(why)].flatMap((each) => each || []);
  return sentences.length > 0 ? joined(sentences, words) : "";
}
