import type { BgpSessionRow, Instant } from "#core/cluster/mod.ts";
import type { HistoryRow, SessionPast, SessionPeriod } from "#core/report/mod.ts";
import type { ConsolePort } from "./ports.ts";

/** Reads at most this many entries; the time before them counts as unknown. */
const entriesMax = 5_000;

interface Span {
  from: Instant;
  to: Instant;
}

/** The past of each session since the given time. */
export function sessionPasts(
  port: ConsolePort,
  sessions: readonly BgpSessionRow[],
  since: Instant,
): SessionPast[] {
  const now = port.now();
  const read = (group: "sessions" | "speakers") => {
    const query = { search: "", group, since, page: 1, pageSize: entriesMax } as const;
    const { rows, total } = port.history(query);
    const oldest = rows.at(-1);
    return { rows: rows.toReversed(), since: total > rows.length && oldest ? oldest.at : since };
  };
  const [changes, silences] = [read("sessions"), read("speakers")];
  const all: Span = { from: Math.max(changes.since, silences.since), to: now };
  return sessions.map((session) => {
    const own = entriesAbout(changes.rows, "peer", `${session.node}/${session.peer}`);
    const silent = silentPeriods(entriesAbout(silences.rows, "node", session.node), all);
    return summed(markUnknown(silent, periodsOf(session, own, all)));
  });
}

function entriesAbout(rows: readonly HistoryRow[], is: "peer" | "node", name: string): HistoryRow[] {
  return rows.filter(({ subjects }) => subjects.some((one) => one.is === is && one.name === name));
}

type Mark = Omit<SessionPeriod, "to">;

/** Built from the recorded changes, oldest first, and from the session's current state. */
function periodsOf(
  session: BgpSessionRow,
  changes: readonly HistoryRow[],
  { from, to }: Span,
): SessionPeriod[] {
  const isUp = session.state === "Established";
  const presentSince = (isUp ? undefined : session.downSince) ?? session.since;
  const recorded = changes.flatMap(({ kind, at, startedAt, text, upSince = at }): Mark[] => {
    if (kind === "session-down") return [{ from: upSince, state: "up" }, down(at, text)];
    return [...(startedAt < at ? [down(startedAt)] : []), { from: at, state: "up" }];
  });
  const marks: Mark[] = [
    { from, state: "unknown" },
    // The controller records a change shortly after it happened, so the current state begins before its own entry.
    ...recorded.filter((mark) => mark.from < presentSince).sort((a, b) => a.from - b.from),
    isUp ? { from: presentSince, state: "up" } : down(presentSince, session.lastError?.text),
  ];
  return marks.flatMap((mark, index) => {
    const period = { ...mark, from: Math.max(from, mark.from), to: marks[index + 1]?.from ?? to };
    return period.from < period.to ? [period] : [];
  });
}

function down(from: Instant, why?: string): Mark {
  return { from, state: "down", why };
}

/** Periods in which the node's speaker did not answer. */
function silentPeriods(changes: readonly HistoryRow[], { from, to }: Span): Span[] {
  const spans = changes.flatMap(({ kind, startedAt, at }) =>
    kind === "speaker-back" ? [{ from: Math.max(from, startedAt), to: at }] : [],
  );
  const last = changes.at(-1);
  return last?.kind === "speaker-silent"
    ? [...spans, { from: last.at, to: last.at + (last.tookMs ?? to - last.at) }]
    : spans;
}

/** While the speaker does not answer, its sessions' state is unknown. */
function markUnknown(silent: readonly Span[], periods: readonly SessionPeriod[]): SessionPeriod[] {
  return periods.flatMap((period) => {
    const parts: SessionPeriod[] = [];
    let { from } = period;
    for (const span of silent) {
      const [begin, end] = [Math.max(span.from, from), Math.min(span.to, period.to)];
      if (begin >= end) continue;
      if (begin > from) parts.push({ ...period, from, to: begin });
      parts.push({ from: begin, to: end, state: "unknown" });
      from = end;
    }
    return from < period.to ? [...parts, { ...period, from }] : parts;
  });
}

function summed(parts: readonly SessionPeriod[]): SessionPast {
  const periods: SessionPeriod[] = [];
  for (const part of parts) {
    const last = periods.at(-1);
    if (last?.state === part.state) Object.assign(last, { ...part, from: last.from });
    else periods.push({ ...part });
  }
  const outages = periods.filter(({ state }) => state === "down");
  return {
    periods,
    downMs: outages.reduce((sum, { from, to }) => sum + to - from, 0),
    outages: outages.length,
  };
}
