import { Database } from "bun:sqlite";
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { HistoryQuery } from "#core/report/mod.ts";
import { about, type Entry } from "./entry.ts";
import { HistoryStore } from "./store.ts";

const all: HistoryQuery = { search: "", group: "all", page: 1, pageSize: 50 };
const entry = (at: number, more: Partial<Entry> = {}): Entry => ({
  key: `entry-${at}`,
  kind: "allocated",
  at,
  startedAt: at,
  count: 1,
  subjects: [{ is: "service", name: "shop/Web" }],
  ...more,
});

describe("HistoryStore", () => {
  let directory: string;
  let file: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "mlbt-history-"));
    file = join(directory, "history.db");
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  test("a file survives a restart; the latest entry comes first", () => {
    const first = new HistoryStore(file);
    for (const at of [1, 3, 2]) first.add([entry(at)]);
    first.close();
    const found = new HistoryStore(file).query(all);
    expect(found.rows.map(({ at }) => at)).toEqual([3, 2, 1]);
    expect(found.kept.isLasting).toBe(true);
  });

  test("of entries about thousands of Services, memory keeps the latest and a file all", () => {
    const subjects = Array.from({ length: 5_000 }, (_, at) => ({ is: "service", name: `shop/web-${at}` }));
    const oldest = [undefined, file].map((place) => {
      const store = new HistoryStore(place);
      for (let at = 1; at <= 14; at++) store.add([entry(at, { subjects, count: subjects.length })]);
      return store.query(all).rows.at(-1).at;
    });
    expect(oldest).toEqual([3, 1]);
  });

  test("an entry that grows replaces its earlier version", () => {
    const store = new HistoryStore(undefined);
    store.add([entry(1, { key: "a" })]);
    store.add([entry(2, { key: "a", count: 7 })]);
    expect(store.query(all).rows).toMatchObject([{ at: 2, count: 7 }]);
  });

  test("is filtered by group, object, part of a name and time, and comes in pages", () => {
    const store = new HistoryStore(undefined);
    store.add([entry(1)]);
    store.add([entry(2, { kind: "moved", subjects: [{ is: "node", name: "node1" }] })]);
    store.add([entry(3, { subjects: [{ is: "service", name: "shop/web-2" }] })]);
    const times = (query: Partial<HistoryQuery>) =>
      store.query({ ...all, ...query }).rows.map(({ at }) => at);
    expect(times({ group: "announcements" })).toEqual([2]);
    expect(times({ subject: { is: "service", name: "shop/Web" } })).toEqual([1]);
    expect(times({ search: "WEB" })).toEqual([3, 1]);
    expect(times({ search: "%" })).toEqual([]);
    expect(times({ since: 2 })).toEqual([3, 2]);
    expect(times({ until: 2 })).toEqual([1]);
    expect(times({ group: "moved" })).toEqual([2]);
    expect(times({ node: "node1" })).toEqual([2]);
    expect(times({ node: "node1", search: "web" })).toEqual([]);
    expect(times({ page: 2, pageSize: 2 })).toEqual([1]);
    expect(store.query({ ...all, pageSize: 1 }).total).toBe(3);
  });

  test("a user of one namespace sees its Services, and no others in the same entry", () => {
    const store = new HistoryStore(undefined);
    const members = ["shop/a", "shop-2/b", "ops/c", "shop/d"].map((name, at) => ({
      address: `10.0.0.${at}`,
      services: [name],
    }));
    store.add([entry(1, { kind: "moved", ...about(members, ["node1"]), from: "node1" })]);
    store.add([entry(2, { subjects: [{ is: "service", name: "ops/c" }] })]);
    const { rows, total } = store.query({ ...all, namespaces: ["shop"] });
    expect(total).toBe(1);
    expect(rows[0]).toMatchObject({ count: 2, from: "node1" });
    expect(rows[0]?.subjects.map(({ name }) => name)).toEqual([
      "node1",
      "10.0.0.0",
      "shop/a",
      "10.0.0.3",
      "shop/d",
    ]);
    expect(store.query({ ...all, namespaces: [] }).total).toBe(0);
  });

  test("keeps to its limit of entries, whatever their age", () => {
    const store = new HistoryStore(undefined, 100);
    for (let at = 1; at <= 1_000; at++) store.add([entry(at * 86_400_000)]);
    expect(store.query(all).total).toBeWithin(100, 301);
  });

  test("a file of the first release is upgraded and keeps its entries", () => {
    const first = new HistoryStore(file);
    first.add([entry(1)]);
    first.close();
    const older = new Database(file);
    older.exec(`DROP TABLE pool_use; DROP INDEX entry_order; ALTER TABLE entry DROP era; ALTER TABLE entry DROP alike;
      PRAGMA user_version = 1`);
    older.close();
    const store = new HistoryStore(file);
    store.addUse(5, [{ pool: "first", used: 7 }]);
    expect(store.usesOf("first")).toEqual([{ at: 5, used: 7 }]);
    expect(store.query(all).total).toBe(1);
  });

  test("a file of a newer release, or one that is not a database, is refused and not changed", () => {
    const database = new Database(file, { create: true });
    database.exec("PRAGMA user_version = 99");
    database.close();
    expect(() => new HistoryStore(file)).toThrow("newer release");
    writeFileSync(file, "this is a text of some length, and no database at all".repeat(20));
    expect(() => new HistoryStore(file)).toThrow();
  });
});
