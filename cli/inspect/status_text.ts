import type { ClusterReading } from "#controller/mod.ts";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { ConfigIssue } from "#core/config/mod.ts";
import type { PoolSummary } from "#core/report/mod.ts";
import type { Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";
import { type AnnounceFailures, lastFailureOf, readAnnounceFailures } from "./announce_failures.ts";
import type { TextKey, Translate } from "./texts.ts";

/** Longer lists are truncated, so their problems come first. */
const shownMax = 20;

export interface ClusterStatus {
  text: string;
  /** Whether anything is waiting, not announced, rejected, not ready or down. Findings do not count: they may be intended. */
  needsAttention: boolean;
}

/** States of Services with a problem, the worst first. */
const troubledStates = ["pending", "unannounced", "partial"] as const;

/** The cluster on one screen: problems are listed with their reasons, everything else is only counted. */
export async function statusText(
  reading: ClusterReading,
  words: Words,
  translate: Translate,
): Promise<ClusterStatus> {
  const { view, connection, speakerPods, refused, rejectedBySpeakers } = reading;
  const failures = await readAnnounceFailures(connection.client);
  const sessions = view.sessions();
  const issues = view.issues();
  const findings = (view.findings?.() ?? []).map(
    ({ kind, name, why }) => `${kind} ${name}: ${words.reason(why)} (${why.code})`,
  );
  const unwritten = unwrittenLines(reading, translate);
  const needsAttention =
    troubledStates.some((state) => rows(reading, state).total > 0) ||
    [issues, rejectedBySpeakers, unwritten, refused].some(({ length }) => length > 0) ||
    speakerPods.length === 0 ||
    speakerPods.some(({ ready }) => !ready) ||
    sessions.some(({ state }) => state !== "Established");
  const titled = (title: TextKey, lines: readonly string[], mark = "✗"): string[] => {
    const shown = lines.slice(0, shownMax).map((line) => `  ${mark} ${printable(line)}`);
    return lines.length === 0
      ? []
      : [translate(title), ...shown, ...more(lines.length - shown.length, translate)];
  };
  const sections = [
    [translate("of", { namespace: connection.namespace })],
    [...servicesHead(reading, translate), ...troubledLines(reading, failures, words, translate)],
    [
      ...poolLines(view.pools(), translate),
      ...(reading.hasOldConfig
        ? [translate("oldConfig", { command: process.env.METALLB_COMMAND ?? "metallb" })]
        : []),
    ],
    speakerLines(reading, translate),
    sessions.length === 0 ? [] : [sessionsHead(sessions, translate), ...sessionLines(sessions, translate)],
    titled(
      "rejected",
      issues.map((issue) => issueLine(issue, words)),
    ),
    titled(
      "rejectedBySpeakers",
      rejectedBySpeakers.map(({ message, nodes }) => `${message} (${nodes.join(", ")})`),
    ),
    findings.length === 0 ? [] : [...titled("findings", findings, "!"), `  ${translate("silence")}`],
    titled("unwritten", unwritten),
    titled("refused", refused),
    needsAttention || findings.length > 0 ? [] : [translate("calm")],
  ];
  const text = sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
  return { text, needsAttention };
}

function rows({ view }: ClusterReading, state: (typeof troubledStates)[number]) {
  return view.services({ search: "", sort: "name", descending: false, state, page: 1, pageSize: shownMax });
}

function servicesHead({ view }: ClusterReading, translate: Translate): string[] {
  const query = { search: "", sort: "name", descending: false, state: "all", page: 1, pageSize: 1 } as const;
  const { counts } = view.services(query);
  if (!counts || counts.all === 0) return [translate("noServices")];
  const { all, assigned, pending, unannounced } = counts;
  return [translate("services", { total: all, announced: assigned - unannounced, unannounced, pending })];
}

function troubledLines(
  reading: ClusterReading,
  failures: AnnounceFailures,
  words: Words,
  translate: Translate,
): string[] {
  const found = troubledStates.map((state) => ({ state, ...rows(reading, state) }));
  const lines = found.flatMap(({ state, rows: some }) =>
    some.map(({ namespace, name, pending, missing = [] }) => {
      const why = pending ?? missing[0]?.why;
      const service = `${namespace}/${name}`;
      const message = lastFailureOf(failures.get(service) ?? [], why);
      const sentence = message === undefined ? why && words.reason(why) : translate("lastEvent", { message });
      return [`  ✗ ${translate(state)}`, service, sentence ?? ""];
    }),
  );
  const hidden = found.reduce((sum, { total }) => sum + total, 0) - lines.length;
  return lines.length === 0 ? [] : [table(lines), ...more(hidden, translate)];
}

function poolLines(pools: readonly PoolSummary[], translate: Translate): string[] {
  if (pools.length === 0) return [translate("noPools")];
  const headings = (["pool", "addresses", "inUse", "advertisedBy"] as const).map((name) =>
    translate(`column.${name}`),
  );
  const lines = pools
    .slice(0, shownMax)
    .map(({ name, ranges, dhcpInterface, ipv4, ipv6, l2Advertisements, bgpAdvertisements }) => [
      `  ${name}`,
      dhcpInterface === undefined ? rangesText(ranges, translate) : `DHCP (${dhcpInterface})`,
      [ipv4, ipv6]
        .filter(({ total }) => total !== "0")
        .map(({ used, total }) => `${used}/${total}`)
        .join(", "),
      [...l2Advertisements, ...bgpAdvertisements].join(", ") || translate("nobodyAdvertises"),
    ]);
  const [first = "", ...others] = headings;
  return [
    translate("pools"),
    table([[`  ${first}`, ...others], ...lines]),
    ...more(pools.length - lines.length, translate),
  ];
}

/** A pool may have thousands of ranges. */
const rangesShownMax = 3;

function rangesText(ranges: readonly string[], translate: Translate): string {
  const hidden = ranges.length - rangesShownMax;
  const shown = ranges.slice(0, rangesShownMax).join(", ");
  return hidden > 0 ? `${shown} ${translate("more", { count: hidden })}` : shown;
}

function speakerLines({ view, speakerPods }: ClusterReading, translate: Translate): string[] {
  if (speakerPods.length === 0) return [translate("noSpeakers")];
  const rowOf = new Map(view.speakers().map((row) => [row.pod, row]));
  const lines = speakerPods
    .toSorted(
      (a, b) => Number(a.ready) - Number(b.ready) || (a.nodeName ?? "").localeCompare(b.nodeName ?? ""),
    )
    .slice(0, shownMax)
    .map(({ name, nodeName = "", ready }) => [
      `  ${nodeName}`,
      name,
      ready ? translate("ready") : `✗ ${translate("notReady")}`,
      String(rowOf.get(name)?.announcedLayer2 ?? 0),
      String(rowOf.get(name)?.announcedBgp ?? 0),
    ]);
  const headings = (["pod", "state", "layer2", "bgp"] as const).map((name) => translate(`column.${name}`));
  const head = [`  ${translate("column.node")}`, ...headings];
  return [
    translate("speakers"),
    table([head, ...lines]),
    ...more(speakerPods.length - lines.length, translate),
  ];
}

function sessionsHead(sessions: readonly BgpSessionRow[], translate: Translate): string {
  const up = sessions.filter(({ state }) => state === "Established").length;
  return translate("sessions", { up, total: sessions.length });
}

function sessionLines(sessions: readonly BgpSessionRow[], translate: Translate): string[] {
  const headings = (["node", "peer", "address", "state", "bfd"] as const).map((name) =>
    translate(`column.${name}`),
  );
  const [first = "", ...others] = headings;
  const downFirst = sessions.toSorted(
    (a, b) => Number(a.state === "Established") - Number(b.state === "Established"),
  );
  const hint = downFirst[0]?.state === "Established" ? [] : [`  ${translate("sessionErrors")}`];
  const lines = downFirst
    .slice(0, shownMax)
    .map(({ node, peer, address, state, bfd = "-" }) => [
      `  ${node}`,
      peer,
      address,
      state === "Established" ? state : `✗ ${state}`,
      bfd,
    ]);
  return [
    table([[`  ${first}`, ...others], ...lines]),
    ...more(sessions.length - lines.length, translate),
    ...hint,
  ];
}

function unwrittenLines(reading: ClusterReading, translate: Translate): string[] {
  const list = (addresses: readonly string[]) => addresses.join(", ") || translate("nothing");
  return reading.unwritten().map(({ service, addresses }) =>
    translate("unwrittenOne", {
      service,
      wanted: list(addresses),
      seen: list(reading.addressesOf(service)),
    }),
  );
}

function issueLine({ kind, name, path, message, why }: ConfigIssue, words: Words): string {
  if (why && words.language !== "en") return `${kind} ${name}: ${path}: ${words.reason(why)}`;
  return message.startsWith(path) ? `${kind} ${name}: ${message}` : `${kind} ${name}: ${path}: ${message}`;
}

function more(count: number, translate: Translate): string[] {
  return count > 0 ? [`  ${translate("more", { count })}`] : [];
}
