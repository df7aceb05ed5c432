import { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import written from "./format_2/content.json" with { type: "json" };
import { HistoryStore } from "./store.ts";

const all = { search: "", group: "all", page: 1, pageSize: 50 } as const;
let keys = 0;
const entry = (kind: string, at: number, services: string[] = [], more: object = {}) => ({
  ...{ key: String(keys++), kind, at, startedAt: at, count: 1 },
  ...{ subjects: services.map((name) => ({ is: "service", name })), ...more },
});
function storeOf(...entries): HistoryStore {
  const store = new HistoryStore(undefined);
  store.add(entries);
  return store;
}

test("a search finds a kind of entry and an author, but tells a tenant no author", () => {
  const store = storeOf(entry("safe-mode-entered", 1), entry("pinned", 2, ["shop/web"], { user: "Anna" }));
  const found = (search: string, more = {}) =>
    store.query({ ...all, search, ...more }).rows.map(({ kind }) => kind);
  expect([found("safe mode"), found("anna")]).toEqual([["safe-mode-entered"], ["pinned"]]);
  expect(found("anna", { namespaces: ["shop"] })).toEqual([]);
});

describe("grouped allocations", () => {
  const burst = Array.from({ length: 300 }, (_, index) =>
    entry("allocated", 1_000 + index * 10, [`${index % 3 ? "bank" : "shop"}/s${index}`]),
  );
  const store = storeOf(
    ...burst,
    entry("moved", 2_005),
    entry("released", 3_000, ["shop/old"]),
    entry("allocated", 61_000, ["shop/late"]),
  );
  const grouped = (more: object = {}) => store.query({ ...all, isGrouped: true, ...more });
  const brief = ({ rows }) => rows.map(({ kind, count }) => `${count} ${kind}`);

  test("those of one minute are one row, also with other entries between them", () => {
    expect(brief(grouped())).toEqual(["1 allocated", "300 allocated", "1 released", "1 moved"]);
    expect(grouped().rows[1]).toMatchObject({ startedAt: 1_000, at: 3_990 });
    expect([grouped().total, store.query(all).total]).toEqual([4, 303]);
  });

  test("pages have each row once, and whole", () => {
    expect([1, 2, 3, 4, 5].flatMap((page) => brief(grouped({ page, pageSize: 1 })))).toEqual(
      brief(grouped()),
    );
  });

  test("a tenant's group has only its own Services", () => {
    const page = grouped({ namespaces: ["shop"] });
    expect(brief(page)).toEqual(["1 allocated", "100 allocated", "1 released"]);
    expect(JSON.stringify(page)).not.toContain("bank");
  });
});

test("a tenant's search does not find an entry by the name of a foreign Service", () => {
  const store = storeOf(entry("moved", 1, ["shop/web", "bank/ledger"], { count: 2 }));
  const found = (search: string) => store.query({ ...all, search, namespaces: ["shop"] }).total;
  expect([found("web"), found("ledger")]).toEqual([1, 0]);
});

test("a file of format 2 from before changes had details opens whole, and takes new entries", () => {
  const directory = mkdtempSync(join(tmpdir(), "history-"));
  const file = join(directory, "history.db");
  copyFileSync(join(import.meta.dir, "format_2", "history.db"), file);
  const store = new HistoryStore(file);
  try {
    expect({ rows: store.query(all).rows, uses: store.usesOf("first") }).toEqual(written);
    const counts = store.query({ ...all, isGrouped: true }).rows.map(({ count }) => count);
    expect(counts.reduce((sum, count) => sum + count)).toBe(written.rows.length);
    store.add([entry("drained", written.rows[0].at + 1)]);
    expect(store.query(all).rows.slice(1)).toEqual(written.rows);
  } finally {
    store.close();
    rmSync(directory, { recursive: true });
  }
});

test("a large entry of an earlier release is reduced to the Service that was asked for", () => {
  const directory = mkdtempSync(join(tmpdir(), "history-"));
  const file = join(directory, "history.db");
  copyFileSync(join(import.meta.dir, "format_2", "history.db"), file);
  using earlier = new Database(file);
  const body = JSON.stringify(entry("moved", 1, ["team/web", "bank/ledger"], { count: 30 }));
  earlier.run("INSERT INTO entry VALUES (999, 'large', 1, 'moved', ?)", [body]);
  for (const name of ["team/web", "bank/ledger", "team/cart"])
    earlier.run("INSERT INTO subject VALUES (999, ?)", [`service:${name}`]);
  const store = new HistoryStore(file);
  try {
    const subject = { is: "service", name: "team/cart" } as const;
    expect(store.query({ ...all, subject }).rows).toMatchObject([{ count: 1, subjects: [subject] }]);
    expect(store.query({ ...all, namespaces: ["team"] }).rows).toMatchObject([{ count: 2 }]);
  } finally {
    store.close();
    rmSync(directory, { recursive: true });
  }
});
