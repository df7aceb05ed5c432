import { type ClusterReading, writtenAddresses } from "#controller/mod.ts";
import type { BgpSessionRow, ClusterState } from "#core/cluster/mod.ts";
import { servicePhases } from "#core/cluster/mod.ts";
import type { ConfigIssue } from "#core/config/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import {
  forecastOf,
  isJustCreated,
  membership,
  needsAttention,
  type Overview,
  offNodes,
  otherClassCount,
  overview,
  type PoolSummary,
  type SpeakerRow,
  servicePage,
  speakerRows,
} from "#core/report/mod.ts";
import { downCount, sessionCondition } from "#core/report/shapes/mod.ts";
import type { Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";
import { commandName } from "../translate.ts";
import { readAnnounceFailures } from "./announce_failures.ts";
import { forecastLines } from "./forecast_lines.ts";
import { findingLines, problemLines } from "./problem_lines.ts";
import { safeModeLines } from "./safe_mode_lines.ts";
import { more, shownMax } from "./shown_max.ts";
import type { TextKey, Translate, Wording } from "./texts.ts";

export interface ClusterStatus {
  text: string;
  /** Whether there is a problem that cannot be intended or that Services suffer from, or something is not known. */
  needsAttention: boolean;
}

/** The cluster on one screen: problems are listed with their reasons, everything else is only counted. */
export async function statusText(reading: ClusterReading, words: Wording): Promise<ClusterStatus> {
  const { translate } = words;
  const { state, connection, refused, rejectedBySpeakers } = reading;
  // An uninstallation leaves the configuration and the Services' addresses, which would look like a cluster in trouble.
  if (reading.isUninstalled) {
    const text = translate("uninstalled", { namespace: connection.namespace, command: commandName() });
    return { text, needsAttention: true };
  }
  const failures = await readAnnounceFailures(connection.client);
  const { problems, services, sessions, issues, pools, safeMode, findings = [] } = overview(state);
  const unwritten = unwrittenDecisions(state).map((decision) => unwrittenLine(state, decision, translate));
  const unknown = unknownLines(reading, translate);
  const pods = state.speakers.all().flatMap(({ node, pod }) => (offNodes(state).has(node) ? [] : pod));
  const isWrong =
    problems.some(needsAttention) ||
    [rejectedBySpeakers, unwritten, refused, unknown].some(({ length }) => length > 0) ||
    pods.length === 0 ||
    pods.some(({ ready }) => !ready);
  const titled = (title: TextKey, lines: readonly string[], mark = "✗"): string[] => {
    const shown = lines.slice(0, shownMax).map((line) => `  ${mark} ${printable(line)}`);
    return lines.length === 0
      ? []
      : [translate(title), ...shown, ...more(lines.length - shown.length, translate)];
  };
  const { alarms = [], hints = [] } = Object.groupBy(problems, ({ severity }) =>
    severity === "info" ? "hints" : "alarms",
  );
  const sections = [
    [translate("of", { namespace: connection.namespace })],
    problemLines("attention", alarms, { failures, namespace: connection.namespace }, words),
    safeModeLines(safeMode, translate),
    [...servicesHead(services, otherClassCount(state), translate), ...checkLines(reading, services, words)],
    [
      ...poolLines(pools, translate),
      ...(reading.hasOldConfig ? [translate("oldConfig", { command: commandName() })] : []),
    ],
    [...speakerLines(reading, translate), ...drainLines(state, words), ...takeoverLines(state, words)],
    sessions.length === 0 ? [] : sessionLines(sessions, translate),
    services.reachable > 0 ? forecastLines(forecastOf(state), reading, words) : [],
    titled(
      "rejected",
      issues.map((issue) => issueLine(issue, words)),
    ),
    titled(
      "rejectedBySpeakers",
      rejectedBySpeakers.map(({ message, nodes }) => `${message} (${nodes.join(", ")})`),
    ),
    findingLines(findings, { state, problems, namespace: connection.namespace }, words),
    problemLines("hints", hints, { failures, namespace: connection.namespace }, words),
    titled("unwritten", unwritten),
    titled("refused", refused),
    titled("unknown", unknown, "?"),
    isWrong || problems.some(({ severity }) => severity !== "info") ? [] : [translate("calm")],
  ];
  const text = sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
  return { text, needsAttention: isWrong };
}

/** The overview of `/api/v1`, and results that only a reading from outside has. */
export function statusData(reading: ClusterReading): object {
  const { state, rejectedBySpeakers, refused, unreported, publishError } = reading;
  const { outOfDate, otherClasses, isControllerDown } = reading;
  const unwritten = unwrittenDecisions(state).map(({ service, addresses }) => ({ service, addresses }));
  return {
    ...overview(state),
    forecast: forecastOf(state),
    takeover: membership(state).takeover,
    rejectedBySpeakers,
    unwritten,
    refused,
    unreported,
    publishError,
    outOfDate,
    otherClasses,
    isControllerDown,
  };
}

/** Decisions that differ from the cluster: not written yet, or another controller decided differently. */
function unwrittenDecisions(state: ClusterState): Decision[] {
  const { allocations, otherWriters } = state;
  const isPaused = (service: string): boolean =>
    otherWriters.get(service)?.code === "service.annotation-removed";
  return [...allocations.decisions()].filter(
    ({ service, needsWrite }) => needsWrite && !isPaused(service) && !isJustCreated(state, service),
  );
}

/** What this reading cannot know. */
export function unknownLines(
  { unreported, publishError, outOfDate, otherClasses, isControllerDown }: ClusterReading,
  translate: Translate,
): string[] {
  const aboutNodes = (key: TextKey, all: readonly string[]): string[] => {
    const nodes = [
      ...all.slice(0, 5),
      ...(all.length > 5 ? [translate("more", { count: all.length - 5 })] : []),
    ];
    return all.length > 0 ? [translate(key, { nodes: nodes.join(", ") })] : [];
  };
  return [
    ...(isControllerDown ? [translate("controllerDown")] : []),
    ...(publishError === undefined ? [] : [translate("unpublished", { error: publishError })]),
    ...aboutNodes("unreported", unreported),
    ...aboutNodes("outOfDate", outOfDate),
    ...otherClasses.map((name) => translate("servedClass", { class: name })),
  ];
}

/** A Service that certainly loses requests is not counted as reachable here, although the API counts it so. */
function servicesHead(services: Overview["services"], ignored: number, translate: Translate): string[] {
  const { total, pending, lost = 0, losing = 0, mayLose = 0 } = services;
  const counts = {
    total,
    reachable: services.reachable - (losing - mayLose),
    losing: losing - mayLose,
    down: downCount(services),
    pending: pending - lost,
  };
  if (total + ignored === 0) return [translate("noServices")];
  return [
    translate(counts.losing > 0 ? "servicesLosing" : "services", counts),
    ...(mayLose > 0 ? [`  ! ${translate("mayLose", { count: mayLose })}`] : []),
    ...(ignored > 0 ? [`  – ${translate("ignored", { count: ignored })}`] : []),
  ];
}

/** Describes the delivery check of the reachable Services. Unchecked Services are no alarm, so they share one line for each reason. */
function checkLines(
  { state, hasMoreProofs }: ClusterReading,
  { losing = 0 }: Overview["services"],
  words: Wording,
): string[] {
  const { translate } = words;
  const query = { search: "", sort: "name", descending: false, page: 1, pageSize: 500 } as const;
  const { rows, total, counts } = servicePage(state, { ...query, state: "unchecked" });
  const notLosing = rows.filter(({ isLosing }) => !isLosing);
  const reasons = [...Map.groupBy(notLosing, ({ unchecked }) => unchecked?.code).values()].map((same) => {
    const [{ namespace, name, unchecked } = { namespace: "", name: "" }] = same;
    const others = same.length > 1 ? ` ${translate("more", { count: same.length - 1 })}` : "";
    return printable(`      ${namespace}/${name}${others}: ${unchecked ? words.reason(unchecked) : ""}`);
  });
  return [
    ...(counts?.answers ? [`  ✓ ${translate("answering", { count: counts.answers })}`] : []),
    ...(total > losing ? [`  – ${translate("unchecked", { count: total - losing })}`, ...reasons] : []),
    ...servicePhases.flatMap((phase) => {
      const { rows, total: count } = servicePage(state, { ...query, state: phase, pageSize: 3 });
      const names = [
        ...rows.map(({ namespace, name }) => `${namespace}/${name}`),
        ...(count > rows.length ? ["…"] : []),
      ];
      return count > 0 ? printable(`  – ${translate(phase, { count, names: names.join(", ") })}`) : [];
    }),
    ...(hasMoreProofs ? [`  ${translate("moreProofs")}`] : []),
  ];
}

function poolLines(pools: readonly PoolSummary[], translate: Translate): string[] {
  if (pools.length === 0) return [translate("noPools")];
  const rows = pools.map(
    ({ name, ranges, dhcpInterface, ipv4, ipv6, l2Advertisements, bgpAdvertisements }) => [
      name,
      dhcpInterface === undefined ? rangesText(ranges, translate) : `DHCP (${dhcpInterface})`,
      [ipv4, ipv6]
        .filter(({ total }) => total !== "0")
        .map(({ used, total }) => `${used}/${total}`)
        .join(", "),
      [...l2Advertisements, ...bgpAdvertisements].join(", ") || translate("nobodyAdvertises"),
    ],
  );
  return [translate("pools"), ...tableLines(["pool", "addresses", "inUse", "advertisedBy"], rows, translate)];
}

/** A pool may have thousands of ranges. */
const rangesShownMax = 3;

function rangesText(ranges: readonly string[], translate: Translate): string {
  const hidden = ranges.length - rangesShownMax;
  const shown = ranges.slice(0, rangesShownMax).join(", ");
  return hidden > 0 ? `${shown} ${translate("more", { count: hidden })}` : shown;
}

function speakerLines({ state }: ClusterReading, translate: Translate): string[] {
  const isReady = ({ pod }: SpeakerRow): boolean => state.speakers.get(pod)?.pod.ready === true;
  const isWell = (row: SpeakerRow): boolean => isReady(row) && row.answers;
  const stateText = (row: SpeakerRow): string => {
    if (row.isOff) return translate("off");
    if (isWell(row)) return readyText(row, translate);
    const fault = translate(isReady(row) ? "silent" : "notReady");
    return `✗ ${row.isDraining ? translate("drainedAnd", { fault }) : fault}`;
  };
  const rows = speakerRows(state)
    .toSorted((a, b) => Number(isWell(a)) - Number(isWell(b)))
    .map((row) => [
      row.node,
      row.pod,
      stateText(row),
      ...[row.announcedLayer2, row.announcedBgp].map((count) =>
        row.condition === "unknown" ? "?" : String(count),
      ),
    ]);
  if (rows.length === 0) return [translate("noSpeakers")];
  return [translate("speakers"), ...tableLines(["node", "pod", "state", "layer2", "bgp"], rows, translate)];
}

function drainLines(state: ClusterState, words: Words): string[] {
  return speakerRows(state).flatMap(({ stillReceives: why }) =>
    why ? `  ${printable(words.reason(why))}.` : [],
  );
}

function takeoverLines(state: ClusterState, words: Words): string[] {
  const { delayMs = 0, why } = membership(state).takeover ?? {};
  const mode = words.t(delayMs > 0 ? "membership.delayed" : "membership.atOnce", {
    seconds: delayMs / 1_000,
  });
  return why ? [`  ${mode} ${printable(words.reason(why))}.`] : [];
}

function readyText(
  { isDraining, stillReceives, connections: count }: SpeakerRow,
  translate: Translate,
): string {
  if (stillReceives) return translate("stillReceives");
  if (!isDraining) return translate("ready");
  return count === undefined ? translate("drained") : translate("drainedWith", { count });
}

function sessionLines(sessions: readonly BgpSessionRow[], translate: Translate): string[] {
  const { up = [], down = [], unknown = [] } = Object.groupBy(sessions, sessionCondition);
  const counts = { up: up.length, total: sessions.length, unknown: unknown.length };
  const head = translate(unknown.length > 0 ? "sessionsUnknown" : "sessions", counts);
  const isExplained = down.every(({ lastError }) => lastError);
  const hint = isExplained ? [] : [`  ${translate("sessionErrors")}`];
  const rows = [...down, ...unknown, ...up].map((session) => {
    const { node, peer, address, state, bfd = "-" } = session;
    return [
      node,
      peer,
      address,
      { up: state, down: `✗ ${state}`, unknown: "?" }[sessionCondition(session)],
      bfd,
    ];
  });
  return [head, ...tableLines(["node", "peer", "address", "state", "bfd"], rows, translate), ...hint];
}

type ColumnOf<Key> = Key extends `column.${infer Name}` ? Name : never;

/** The first rows under their headings, indented, and how many more there are. */
function tableLines(columns: ColumnOf<TextKey>[], rows: string[][], translate: Translate): string[] {
  const headings = columns.map((name) => translate(`column.${name}`));
  const indented = [headings, ...rows.slice(0, shownMax)].map((row) => ["", ...row]);
  return [table(indented), ...more(rows.length - shownMax, translate)];
}

export function unwrittenLine(state: ClusterState, decision: Decision, translate: Translate): string {
  const { service, addresses } = decision;
  const wanted = addresses.join(", ") || translate("nothing");
  const unreadable = state.allocations.view(service)?.unreadableIngress ?? [];
  const seen = [...writtenAddresses(state, service), ...unreadable].join(", ") || translate("nothing");
  return translate("unwrittenOne", { service, wanted, seen });
}

function issueLine({ kind, name, path, message, why }: ConfigIssue, words: Words): string {
  if (why && words.language !== "en") return `${kind} ${name}: ${path}: ${words.reason(why)}`;
  return message.startsWith(path) ? `${kind} ${name}: ${message}` : `${kind} ${name}: ${path}: ${message}`;
}
