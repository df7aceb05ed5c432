import { type ClusterReading, writtenAddresses } from "#controller/mod.ts";
import { isFinding, poolAround } from "#core/config/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { problemLink } from "#core/problem/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { HistoryRow, ServiceExplanation } from "#core/report/mod.ts";
import { bugsConcerning, serviceDetail, servicePage } from "#core/report/mod.ts";
import { briefSummaryOf, egressText, explanationOf, serviceRemedy, type Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";
import { type AnnounceFailures, lastFailureOf } from "./announce_failures.ts";
import { forecastLines } from "./forecast_lines.ts";
import { lastMoveLines } from "./last_moves.ts";
import { unknownLines, unwrittenLine } from "./status_text.ts";
import type { Wording } from "./texts.ts";

type Reading = ClusterReading & {
  failures: AnnounceFailures;
  lastMovesOf?: (service: string) => HistoryRow[];
  isFresh?: boolean;
};

export interface Explained {
  text: string;
  /** The same as data, for programs. */
  data: unknown;
  isFound: boolean;
}

/**
 * Explains the Service of that name (`default/` is optional), or every Service with that address, in the notation of
 * `kubectl` or a URL.
 */
export function explained(reading: Reading, subject: string, words: Wording): Explained {
  const { translate } = words;
  const address = addressIn(subject);
  if (address !== undefined) return explainAddress(reading, address, words);
  const service = subject.includes("/") ? subject : `default/${subject}`;
  const found = explainService(reading, service, words);
  if (found) return { ...found, isFound: true };
  const view = reading.state.allocations.view(service);
  if (view?.type === "LoadBalancer") return explainOtherClass(service, view, words);
  const [, name = ""] = service.split("/");
  const alike = servicesLike(reading, name).filter((one) => one.endsWith(`/${name}`));
  const hint = alike.length > 0 ? translate("otherNamespace", { found: alike.join(", ") }) : "";
  return notFound(translate("noService", { service, hint }));
}

function explainOtherClass(service: string, view: ServiceView, words: Wording): Explained {
  const { loadBalancerClass, ingress, hasIrregularIngress } = view;
  const params = { class: loadBalancerClass ?? "none" };
  const why = reason("lint.unserved-class", params);
  const unserved = [
    ...words.details(why),
    `${words.t("problems.remedy")}: ${words.remedy({ code: "lint.unserved-class", why })}`,
  ];
  const lines = [
    words.translate("otherClass", { service, ...params }),
    ...(ingress.length > 0 || hasIrregularIngress ? [] : unserved),
  ];
  return { text: lines.map(printable).join("\n"), data: { service, loadBalancerClass }, isFound: true };
}

/** The Services of this load balancer that have that name or address. */
export function servicesOf(reading: ClusterReading, subject: string): string[] {
  const address = addressIn(subject);
  if (address !== undefined)
    return servicesLike(reading, address).filter((service) =>
      writtenAddresses(reading.state, service).includes(address),
    );
  const service = subject.includes("/") ? subject : `default/${subject}`;
  return reading.state.services.get(service)?.status ? [service] : [];
}

/** Parses `192.0.2.1`, `192.0.2.1/32`, `192.0.2.1:80` and `[2001:db8::1]:80`. */
export function addressIn(subject: string): string | undefined {
  const [, inBrackets] = /^\[(.+)\](?::\d+)?$/.exec(subject) ?? [];
  const bare = inBrackets ?? subject.replace(/\/\d+$/, "");
  const found = [bare, bare.replace(/:\d+$/, "")].map(parseAddress).find((address) => address !== undefined);
  return found && formatAddress(found);
}

function explainAddress(reading: Reading, address: string, words: Wording): Explained {
  const { translate } = words;
  const { state } = reading;
  const parsed = parseAddress(address);
  const pool = poolAround(state.config.pools, address);
  const place = pool ? translate("ofPool", { pool: pool.name }) : translate("noPool");
  const holders = new Set([...servicesOf(reading, address), ...state.groups.holdersOf(address)]);
  const reserving = parsed ? state.allocations.allocator.reservations.externalUsers(parsed) : [];
  const external = reserving.filter(
    (service) =>
      !holders.has(service) &&
      state.allocations.view(service)?.externalIPs?.some((text) => addressIn(text) === address),
  );
  const skipped = reserving.filter((service) => state.allocations.skipped(service));
  const all = [...holders, ...external, ...skipped].flatMap(
    (service) => explainService(reading, service, words) ?? [],
  );
  const notes = external.map((service) => translate("notAnnounced", { service, address }) + place);
  if (all.length === 0) {
    const head = notes.length > 0 ? notes : [translate("noAddress", { address }) + place];
    return notFound([...head, ...(parsed ? unusedAddressLines(reading, parsed, words) : [])].join("\n"));
  }
  return {
    text: [...notes, ...all.map(({ text }) => text)].join("\n\n"),
    data: all.map(({ data }) => data),
    isFound: true,
  };
}

/** Says for whom an address without a holder is reserved, and who had it last. */
function unusedAddressLines({ state }: Reading, address: IpAddress, { translate }: Wording): string[] {
  const { allocator } = state.allocations;
  const owners = allocator.reservations.isOnlyExternal(address) ? [] : allocator.reservedFor(address);
  const former = allocator.record.memory.at(address)?.services ?? [];
  return [
    ...(owners.length > 0 ? [translate("reservedFor", { services: owners.join(", ") })] : []),
    ...(allocator.reservations.isOccupied(address) ? [translate("occupied")] : []),
    ...(former.length > 0 ? [translate("lastHeldBy", { services: former.join(", ") })] : []),
  ];
}

function explainService(reading: Reading, service: string, words: Wording) {
  const { translate } = words;
  const { state } = reading;
  const detail =
    state.services.get(service)?.status &&
    state.skipped.attempt("explain", service, () => serviceDetail(state, service));
  const bugs = bugsConcerning(state, service);
  const bugNotes = bugs.flatMap(({ why, text }) =>
    why ? printable(`! ${words.reason(why)} (${text})`) : [],
  );
  if (!detail) {
    const isSkipped = bugs.some(({ why }) => why?.params.service === service);
    return isSkipped ? { text: bugNotes.join("\n"), data: { service, notes: bugNotes } } : undefined;
  }
  const unwritten = state.allocations.decision(service);
  const notes = unwritten?.needsWrite
    ? [`${translate("unwritten")}:`, `  ${unwrittenLine(state, unwritten, translate)}`]
    : [];
  const message = lastFailureOf(reading.failures.get(service) ?? [], detail.pending);
  if (message !== undefined) notes.push(translate("lastEvent", { message }));
  notes.push(...unknownLines(reading, translate).map((line) => `${translate("unknown")}: ${line}`));
  if (reading.hasMoreProofs && detail.unchecked?.code === "proof.waiting")
    notes.push(translate("moreProofs"));
  notes.push(...bugNotes);
  const explanation = explanationOf(detail, words);
  const { summary, details } = briefSummaryOf(detail, words);
  const lastMoves = reading.lastMovesOf?.(service) ?? [];
  const text = explainText({ ...explanation, summary }, { notes, details, reading }, words);
  return {
    text: [text, ...lastMoveLines(lastMoves, words)].join("\n"),
    data: { ...explanation, notes, lastMoves },
  };
}

function servicesLike({ state }: ClusterReading, search: string): string[] {
  const query = { search, sort: "name", descending: false, state: "all", page: 1, pageSize: 500 } as const;
  return servicePage(state, query).rows.map(({ namespace, name }) => `${namespace}/${name}`);
}

function notFound(text: string): Explained {
  return { text, data: { error: text }, isFound: false };
}

const marks = { chosen: "✓", skipped: "–", blocked: "✗", noted: "·", passed: "✓", failed: "✗" } as const;

/** The result in a sentence, then every step with its reason, in order. */
function explainText(
  { summary, problem, trace, tries = [], egress, forecast }: ServiceExplanation,
  { notes, details, reading }: { notes: readonly string[]; details: readonly string[]; reading: Reading },
  words: Wording,
): string {
  const { translate } = words;
  const steps = trace.map(({ stage, subject, verdict, why }) => [
    `  ${verdict === "noted" && isFinding(why) ? "!" : marks[verdict]} ${translate(`stage.${stage}`)}`,
    subject,
    words.reason(why),
  ]);
  const decision = steps.length > 0 ? ["", translate("looked"), table(steps)] : [];
  const tried = tries.map(({ verdict, why }) => printable(`  ${marks[verdict]} ${words.reason(why)}`));
  const check = tried.length > 0 ? ["", translate(reading.isFresh ? "triedNow" : "tried"), ...tried] : [];
  const remedy = serviceRemedy(problem, words);
  const advice = remedy ? [printable(`${words.t("problems.remedy")}: ${remedy}`)] : [];
  const link = problem ? [problemLink(problem.code, words.language)] : [];
  const costs = forecastLines(forecast, reading, words);
  return [
    printable(summary),
    ...details.map((line) => printable(`  ${line}`)),
    ...advice,
    ...link,
    ...notes,
    ...decision,
    ...check,
    ...egressLines(egress, words),
    ...(costs.length > 0 ? ["", ...costs] : []),
  ].join("\n");
}

const egressMarks = { answered: "✓", unproven: "–", unreported: "–", failed: "✗" } as const;

function egressLines(egress: ServiceExplanation["egress"], words: Words): string[] {
  if (!egress) return [];
  const rows = egress.nodes.map((row) => [
    `  ${egressMarks[row.result]} ${words.t(`egress.${row.result}`)}`,
    row.node,
    row.address,
    egressText(row, words),
  ]);
  const none = egress.why ? `  ✗ ${words.reason(egress.why)}` : `  ${words.t("egress.noPods")}`;
  return ["", `${words.t("egress.title")}:`, rows.length > 0 ? table(rows) : printable(none)];
}
