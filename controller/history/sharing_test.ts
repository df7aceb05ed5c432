import { afterEach, beforeEach, expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { incidentsFormat } from "../incidents/mod.ts";
import { identityOf } from "./entry.ts";
import { readHistory } from "./read.ts";
import { HistorySharing } from "./sharing.ts";
import { HistoryStore } from "./store.ts";
import { decodeEntries, encodeEntries, olderFormat, recentFormat } from "./stored.ts";

const namespace = "default";
const all = { search: "", group: "all", page: 1, pageSize: 5_000 } as const;
let clock: ManualClock;
let api: ReturnType<typeof createApiServer>;
beforeEach(() => {
  clock = new ManualClock();
  api = createApiServer({ now: () => clock.now() });
});
afterEach(() => api.close());
const pass = (seconds: number) => clock.advance(seconds * 1_000);
const storedIn = async (format) => decodeEntries(format, (await format.read(api.client, namespace)).text);
const stored = async () => [...(await storedIn(recentFormat)), ...(await storedIn(olderFormat))];
const command = (warn?) =>
  readHistory({ client: api.client, namespace, serverClock: async () => clock }, warn);

/** One controller's history. Its link to the API server can fail, and its wall clock can be wrong. */
function start(leads = false) {
  const link = { error: undefined, writes: 0, bytes: 0, clockErrorMs: 0 };
  const client = new Proxy(api.client, {
    get:
      (real, verb) =>
      (...request) => {
        if (verb === "patch" && request[0] === resources.configMaps) {
          link.writes++;
          link.bytes += JSON.stringify(request[3]).length;
        }
        return link.error ? Promise.reject(link.error) : real[verb](...request);
      },
  });
  const ended = new AbortController();
  const store = new HistoryStore(undefined);
  const listeners = [];
  const leadership = { leads, client, onChange: (listener) => listeners.push(listener) };
  const context = { spawn() {}, clock, log: keptLog(), signal: ended.signal, client, namespace, leadership };
  const sharing = new HistorySharing(context, (change) => change(store));
  store.sharedKeys = () => sharing.keys();
  return {
    ...{ link, sharing },
    crash: () => ended.abort(),
    leaderChanged(isLeader: boolean) {
      leadership.leads = isLeader;
      for (const listener of listeners) listener();
    },
    record(key: string, kind: string, subject: string, more = {}) {
      const at = clock.now() + link.clockErrorMs;
      const subjects = [{ is: subject.includes("/") ? "service" : "node", name: subject }];
      const entries = [{ key, era: store.eraAt(at), kind, at, startedAt: at, count: 1, subjects, ...more }];
      sharing.add(entries);
      store.add(entries);
    },
    rows: (query = {}) => store.query({ ...all, ...query }).rows,
  };
}

test("the history survives the loss of both controllers", async () => {
  const first = start(true);
  const why = reason("move.node-lost", { from: "node1" });
  first.record("a", "moved", "shop/web", { from: "node1", to: ["node2"], why });
  await pass(2);
  first.crash();
  const next = start();
  await pass(1);
  expect(next.rows()).toEqual(first.rows());
  expect(next.rows()).toHaveLength(1);
});

test("entries are the same if their identities are, whatever their times, and only the leader writes", async () => {
  const [leader, standby] = [start(true), start()];
  for (const key of ["a", "b"]) leader.record(key, "changed", "shop/web");
  await pass(600);
  for (const key of ["a", "b"]) standby.record(key, "changed", "shop/web");
  await pass(3_600);
  expect(leader.rows()).toHaveLength(2);
  expect(standby.rows()).toEqual(leader.rows());
  expect([leader.link.writes, standby.link.writes]).toEqual([1, 0]);
});

test("a standby hands over the author that only it knows", async () => {
  const [leader, standby] = [start(true), start()];
  leader.record("a", "drained", "node1");
  standby.record("a", "drained", "node1", { user: "alice" });
  await pass(30);
  leader.sharing.refresh();
  await pass(1);
  expect(leader.rows()).toMatchObject([{ kind: "drained", user: "alice" }]);
  expect(standby.rows()).toEqual(leader.rows());
});

test.each([true, false])(
  "what is missing is stored after a change of the leader (to the standby: %p)",
  async (leads) => {
    const standby = start();
    standby.record("a", "drained", "node1");
    await pass(60);
    expect(await stored()).toEqual([]);
    standby.leaderChanged(leads);
    await pass(15);
    expect(await stored()).toMatchObject([{ kind: "drained" }]);
  },
);

test("a change that an interrupted watch shows with a later version is not stored twice", async () => {
  const [leader, standby] = [start(true), start()];
  const seen = (controller, ...versions: string[]) =>
    controller.record("", "changed", "shop/web", identityOf("uid", "changed", versions));
  seen(leader, "4", "5");
  seen(standby, "4", "7");
  seen(standby, "7", "9");
  await pass(2);
  standby.leaderChanged(true);
  await pass(20);
  expect((await stored()).map(({ versions }) => versions[1]).sort()).toEqual([5, 9]);
  expect(standby.rows()).toHaveLength(2);
});

test.each([396 * 86_400_000, -396 * 86_400_000])(
  "a clock that is wrong by %d ms deletes and hides nothing",
  async (errorMs) => {
    const leader = start(true);
    for (const name of ["before", "during", "after"]) {
      leader.link.clockErrorMs = name === "during" ? errorMs : 0;
      leader.record(name, "allocated", `shop/${name}`);
      await pass(15);
    }
    const history = await command();
    for (const rows of [leader.rows(), history(all).rows])
      expect(rows.map(({ subjects }) => subjects[0].name)).toEqual([
        "shop/after",
        "shop/during",
        "shop/before",
      ]);
  },
);

test("constant churn in one namespace displaces no other entry, and is written every ten seconds at most", async () => {
  const leader = start(true);
  leader.record("a", "allocated", "shop/web");
  leader.record("b", "drained", "node1");
  for (let second = 0; second < 60; second++) {
    for (let count = 0; count < 100; count++)
      leader.record(`${second} ${count}`, "allocated", `ci/${Bun.hash(`${second} ${count}`)}`);
    await pass(1);
  }
  const next = start();
  await pass(1);
  for (const { rows } of [leader, next])
    expect([rows({ search: "shop" }).length, rows({ search: "node1" }).length]).toEqual([1, 1]);
  expect(leader.link.writes).toBeLessThanOrEqual(2 * 7);
  expect(await stored()).toHaveLength(1_000);
});

test("a change costs a small write, however long the history is", async () => {
  const leader = start(true);
  const allocate = (index: number) => leader.record(crypto.randomUUID(), "allocated", `shop/web-${index}`);
  for (let index = 0; index < 1_000; index++) allocate(index);
  await pass(10);
  const whole = leader.link.bytes;
  for (let index = 0; index < 200; index++) {
    allocate(index);
    await pass(10);
  }
  expect((leader.link.bytes - whole) / 200).toBeLessThan(whole / 10);
  expect((await command())(all).total).toBeGreaterThanOrEqual(1_000);
});

test("without the permission, the history stays in memory, and is stored once it is granted", async () => {
  const leader = start(true);
  leader.link.error = new KubeError(403, "Forbidden", "configmaps is forbidden");
  leader.record("a", "drained", "node1");
  await pass(60);
  expect([leader.sharing.isWorking, leader.rows().length]).toEqual([false, 1]);
  leader.link.error = undefined;
  await pass(600);
  expect([leader.sharing.isWorking, (await stored()).length]).toEqual([true, 1]);
});

test("an entry of a later release is kept as it is, and not shown", async () => {
  const later = { key: "k", at: clock.now(), kind: "later", subjects: 7, news: [1] };
  await recentFormat.write(api.client, namespace, { text: encodeEntries(recentFormat, [later]) });
  const leader = start(true);
  leader.record("a", "drained", "node1");
  await pass(2);
  expect(await stored()).toContainEqual(later);
  expect(leader.rows()).toMatchObject([{ kind: "drained" }]);
});

test("a fact that 0.10.0 has merged into another entry is not added again", async () => {
  const merged = {
    key: "a",
    at: 1,
    startedAt: 1,
    kind: "moved",
    count: 2,
    subjects: [],
    parts: { a: 1, b: 1 },
  };
  await recentFormat.write(api.client, namespace, { text: encodeEntries(recentFormat, [merged]) });
  const leader = start(true);
  await pass(1);
  for (const key of ["a", "b"]) leader.record(key, "moved", "shop/web");
  await pass(2);
  expect([leader.rows().length, leader.link.writes]).toEqual([1, 0]);
});

test.each([recentFormat, olderFormat, incidentsFormat].map((format) => [format.configMap, format]))(
  "the command names a damaged %s, and reads the other records",
  async (name, damaged) => {
    for (const format of [recentFormat, olderFormat]) {
      const entry = { key: format.configMap, kind: "drained", at: 1, startedAt: 1, count: 1, subjects: [] };
      await format.write(api.client, namespace, { text: encodeEntries(format, [entry]) });
    }
    await damaged.write(api.client, namespace, { text: "AAAA" });
    const warnings = [];
    expect((await command((text) => warnings.push(text)))(all).total).toBe(
      damaged === incidentsFormat ? 2 : 1,
    );
    expect(warnings).toEqual([expect.stringContaining(`ConfigMap ${name}:`)]);
  },
);

test.each([recentFormat, olderFormat])("a damaged record is replaced at once", async (format) => {
  await format.write(api.client, namespace, { text: "AAAA" });
  start(true);
  await pass(1);
  expect(await stored()).toEqual([]);
});
