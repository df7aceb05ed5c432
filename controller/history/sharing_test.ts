import { afterEach, beforeEach, expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { storedBytesMax } from "../stored_record.ts";
import { decodeHistory, HistorySharing, historyFormat } from "./sharing.ts";
import { HistoryStore } from "./store.ts";

const namespace = "default";
let clock: ManualClock;
let api: ReturnType<typeof createApiServer>;
beforeEach(() => {
  clock = new ManualClock();
  api = createApiServer({ now: () => clock.now() });
});
afterEach(() => api.close());
const pass = (seconds: number) => clock.advance(seconds * 1_000);
const stored = async () => decodeHistory((await historyFormat.read(api.client, namespace)).text);

/** One controller's history. Its link to the API server can fail. */
function start(name: string, leads = false) {
  const link = { error: undefined, writes: 0 };
  const client = new Proxy(api.client, {
    get:
      (real, verb) =>
      (...request) => {
        if (verb === "patch" && request[0] === resources.configMaps) link.writes++;
        return link.error ? Promise.reject(link.error) : real[verb](...request);
      },
  });
  const ended = new AbortController();
  const store = new HistoryStore(undefined);
  const context = { spawn() {}, clock, log: keptLog(), signal: ended.signal, client, namespace };
  const sharing = new HistorySharing({ ...context, leadership: { leads } }, (change) => change(store));
  store.sharedKeys = () => sharing.keys();
  let count = 0;
  return {
    ...{ link, sharing },
    crash: () => ended.abort(),
    record(kind: string, subject: string, more = {}) {
      const at = clock.now() + 0.25;
      const subjects = [{ is: subject.includes("/") ? "service" : "node", name: subject }];
      store.add(
        sharing.add({ key: `${name} ${count++}`, kind, at, startedAt: at, count: 1, subjects, ...more }),
      );
    },
    rows: (query = {}) => store.query({ search: "", group: "all", page: 1, pageSize: 50, ...query }).rows,
  };
}

test("the history survives the loss of both controllers", async () => {
  const first = start("a", true);
  first.record("moved", "shop/web", {
    from: "node1",
    to: ["node2"],
    why: reason("move.node-lost", { from: "node1" }),
  });
  await pass(2);
  first.crash();
  const next = start("b");
  await pass(1);
  expect(next.rows()).toEqual(first.rows());
  expect(next.rows()).toHaveLength(1);
});

test.each([0, 3])(
  "two controllers that see an event %d s apart show it once, with the user that one knows",
  async (seconds) => {
    const [leader, standby] = [start("a", true), start("b")];
    leader.record("drained", "node1");
    await pass(seconds);
    standby.sharing.refresh();
    standby.record("drained", "node1", { user: "alice" });
    await pass(30);
    leader.sharing.refresh();
    await pass(1);
    expect(leader.rows()).toMatchObject([{ kind: "drained", user: "alice" }]);
    expect(standby.rows()).toEqual(leader.rows());
  },
);

test("two equal events in a row stay two, and a standby that knows nothing new writes nothing", async () => {
  const [leader, standby] = [start("a", true), start("b")];
  for (const each of [leader, standby, leader, standby]) each.record("changed", "shop/web");
  await pass(3_600);
  expect([leader.rows().length, standby.rows().length, (await stored()).length]).toEqual([2, 2, 2]);
  expect([leader.link.writes, standby.link.writes]).toEqual([1, 0]);
});

test("a standby stores what the leader has missed", async () => {
  start("a", true).crash();
  start("b").record("speaker-silent", "node1");
  await pass(15);
  expect(await stored()).toMatchObject([{ kind: "speaker-silent" }]);
});

test("constant churn in one namespace displaces no other entry, and is written every ten seconds at most", async () => {
  const leader = start("a", true);
  leader.record("allocated", "shop/web");
  leader.record("drained", "node1");
  for (let second = 0; second < 60; second++) {
    for (let count = 0; count < 100; count++)
      leader.record("allocated", `ci/${Bun.hash(`${second} ${count}`)}`);
    await pass(1);
  }
  const next = start("b");
  await pass(1);
  for (const { rows } of [leader, next])
    expect([rows({ search: "shop" }).length, rows({ search: "node1" }).length]).toEqual([1, 1]);
  expect(leader.link.writes).toBeLessThanOrEqual(7);
  const { text } = await historyFormat.read(api.client, namespace);
  expect(Buffer.from(text, "base64").length).toBeLessThan(storedBytesMax);
});

test("a large edit keeps its values where it was recorded, and elsewhere only the names of its fields", async () => {
  const leader = start("a", true);
  const field = { path: ["spec", "addresses"], before: ["x".repeat(2_000)], after: [] };
  const object = { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", name: "lan" };
  leader.record("changed", "lan", { edit: { object, fields: [field] } });
  await pass(20);
  expect(leader.rows()[0].edit.fields).toEqual([field]);
  expect((await stored())[0].edit.fields).toMatchObject([{ path: field.path, withheld: "size" }]);
});

test("without the permission, the history stays in memory, and is stored once it is granted", async () => {
  const leader = start("a", true);
  leader.link.error = new KubeError(403, "Forbidden", "configmaps is forbidden");
  leader.record("drained", "node1");
  await pass(60);
  expect([leader.sharing.isWorking, leader.rows().length]).toEqual([false, 1]);
  leader.link.error = undefined;
  await pass(600);
  expect([leader.sharing.isWorking, (await stored()).length]).toEqual([true, 1]);
});

test("an unreadable record is replaced, and an entry of an unknown kind is left out", async () => {
  const entry = { key: "k", at: clock.now(), startedAt: clock.now(), count: 1, subjects: [] };
  const text = historyFormat.encode(2, () => ({
    entries: [
      { ...entry, kind: "later" },
      { ...entry, kind: "created" },
    ],
  }));
  expect(decodeHistory(text)).toEqual([{ ...entry, kind: "created" }]);
  await historyFormat.write(api.client, namespace, { text: "AAAA" });
  start("a", true).record("drained", "node1");
  await pass(2);
  expect(await stored()).toMatchObject([{ kind: "drained" }]);
});
