import { describe, expect, test } from "bun:test";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { HistoryKind, HistoryRow } from "#core/report/mod.ts";
import type { ConsolePort } from "./ports.ts";
import { sessionPasts } from "./session_past.ts";

const now = 1_000_000;
const session: BgpSessionRow = {
  node: "node1",
  peer: "tor",
  address: "10.0.0.1",
  port: 179,
  myASN: 64512,
  state: "Established",
  since: 900_000,
  prefixesSent: 0,
  prefixesReceived: 0,
  flaps: 0,
  capabilities: [],
};

function entry(kind: HistoryKind, at: number, more: Partial<HistoryRow> = {}): HistoryRow {
  const subjects: HistoryRow["subjects"] = [
    { is: "peer", name: "node1/tor" },
    { is: "node", name: "node1" },
  ];
  return { kind, at, startedAt: at, count: 1, subjects, ...more };
}

/** The past as text, with times in thousands: `up 500–600`. */
function past(entries: HistoryRow[], change: Partial<BgpSessionRow> = {}, since = 500_000) {
  const history: ConsolePort["history"] = ({ group, since: from = 0, pageSize }) => {
    const isInGroup = ({ kind }: HistoryRow) => kind.startsWith(group.slice(0, -1));
    const found = entries.filter((one) => isInGroup(one) && one.at >= from).toSorted((a, b) => b.at - a.at);
    const kept = { entriesMax: 0, ageMaxMs: 0, isLasting: false };
    return { rows: found.slice(0, pageSize), total: found.length, page: 1, pageSize, kept };
  };
  const port = { now: () => now, history } as unknown as ConsolePort;
  const [found = expect.unreachable()] = sessionPasts(port, [{ ...session, ...change }], since);
  const periods = found.periods.map(
    ({ state, from, to, why }) => `${state} ${from / 1_000}–${to / 1_000}${why ? `: ${why}` : ""}`,
  );
  return { ...found, periods };
}

describe("sessionPasts()", () => {
  test("counts the recorded outages with their reasons", () => {
    const found = past([
      entry("session-down", 600_000, { text: "Hold Timer Expired", upSince: 520_000 }),
      entry("session-up", 620_000, { startedAt: 599_500 }),
      entry("session-down", 890_000, { text: "Cease", upSince: 620_000 }),
      entry("session-up", 900_500, { startedAt: 889_500 }),
    ]);
    expect(found).toEqual({
      periods: [
        "unknown 500–520",
        "up 520–599.5",
        "down 599.5–620: Hold Timer Expired",
        "up 620–889.5",
        "down 889.5–900: Cease",
        "up 900–1000",
      ],
      downMs: 31_000,
      outages: 2,
    });
  });

  test("counts one outage for all attempts to reconnect", () => {
    const failing = {
      state: "Connect",
      since: 999_000,
      downSince: 700_000,
      lastError: { at: 999_000, text: "refused" },
    } as const;
    expect(past([entry("session-down", 700_600, { text: "Cease", upSince: 100_000 })], failing)).toEqual({
      periods: ["up 500–700", "down 700–1000: refused"],
      downMs: 300_000,
      outages: 1,
    });
  });

  test("includes an outage that began earlier", () => {
    const found = past([entry("session-up", 900_500, { startedAt: 300_000 })]);
    expect(found.periods).toEqual(["down 500–900", "up 900–1000"]);
  });

  test("a time without records is unknown, unless the current state covers it", () => {
    expect(past([]).periods).toEqual(["unknown 500–900", "up 900–1000"]);
    expect(past([], { since: 400_000 }).periods).toEqual(["up 500–1000"]);
    expect(past([], { state: "Idle", since: 400_000 }).downMs).toBe(500_000);
  });

  test("the time while the speaker was silent is unknown", () => {
    const entries = [
      entry("speaker-silent", 550_000),
      entry("speaker-back", 560_000, { startedAt: 550_000 }),
      entry("speaker-silent", 950_000),
      entry("speaker-silent", 700_000, { subjects: [{ is: "node", name: "node2" }] }),
    ];
    expect(past(entries, { since: 100_000 }).periods).toEqual([
      "up 500–550",
      "unknown 550–560",
      "up 560–950",
      "unknown 950–1000",
    ]);
  });

  test("ignores other sessions", () => {
    const subjects: HistoryRow["subjects"] = [{ is: "peer", name: "node1/tor-b" }];
    expect(past([entry("session-down", 600_000, { subjects })], { since: 0 }).outages).toBe(0);
  });
});
