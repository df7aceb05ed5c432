import { beforeEach, describe, expect, test } from "bun:test";
import type { HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { announcement, configOf, session, speakerState, TestCluster } from "#core/cluster/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { watchForController } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { IncidentRecorder } from "../incidents/mod.ts";
import { Leadership } from "../leader/leadership.ts";
import { HistoryRecorder } from "./recorder.ts";
import { HistoryStore } from "./store.ts";

const pool = configOf("IPAddressPool", "first", { addresses: ["192.0.2.1-192.0.2.100"] });

describe("HistoryRecorder", () => {
  let clock: ManualClock;
  let store: HistoryStore;
  let cluster: TestCluster;
  let recorder: HistoryRecorder;
  let incidents: IncidentRecorder;
  let ended: AbortController;
  const start = () => {
    ended = new AbortController();
    const runtime = { spawn() {}, clock, log: keptLog(), signal: ended.signal };
    const loop = new EventLoop(runtime, { loadBalancerClass: "" });
    // Changes of objects are tested in edits_test.ts.
    const caches = watchForController({ ...runtime, client: new MemoryApi(), after: new Promise(() => {}) });
    const api = { ...runtime, loop, client: new MemoryApi(), namespace: "metallb-system" };
    incidents = new IncidentRecorder(api, new Leadership(api, { podName: "controller" }), false);
    recorder = new HistoryRecorder({ ...runtime, loop, caches, incidents }, store);
    incidents.onChange(() => recorder.incidentsChanged());
    cluster = new TestCluster(loop).configure(pool).lead();
  };
  beforeEach(() => {
    clock = new ManualClock();
    store = new HistoryStore(undefined);
    start();
  });

  const rows = (query = {}) =>
    recorder
      .query({ search: "", group: "announcements", page: 1, pageSize: 50, ...query })
      .rows.map((row) => ({
        ...row,
        about: row.subjects.map(({ name }) => name),
      }));
  const ofService = (name: string) => rows({ subject: { is: "service", name } });
  const report = async (reported: SpeakerState[]) => {
    for (const state of reported) cluster.speaker(state.node, state);
    await clock.advance(1_000);
  };
  /** Without an address the Service is deleted. */
  const decide = (service: string, [address]: string[], ingress: string[] = []) =>
    address === undefined
      ? cluster.send({ type: "service", service })
      : cluster.service(service.split("/")[1], { namespace: "shop", loadBalancerIP: address, ingress });
  const haveWeb = () => decide("shop/web", ["192.0.2.1"], ["192.0.2.1"]);
  const moved = (id: number, to: string, count: number, first = 1): HistoryEntry => ({
    ...{ id, kind: "moved", protocol: "layer2", at: clock.now(), startedAt: clock.now(), from: "node3", to },
    ...{ why: reason("move.preferred", { to: `${to}` }), tookMs: 600 + count, count },
    addresses: Array.from({ length: count }, (_, index) => `192.0.2.${first + index}`),
    services: Array.from({ length: count }, (_, index) => `shop/s${first + index}`),
  });
  const on = (node: string) => speakerState({ node, announcements: [announcement("192.0.2.1")] });
  const lost = (...nodes: string[]) =>
    nodes.map((node) => ({
      node,
      startedAt: clock.now() - 600,
      endedAt: clock.now() + 2_000,
      isNodeDead: true,
    }));

  test("Services that leave one node together each keep their own node and reason", async () => {
    await report([speakerState({ node: "node3", history: [moved(2, "node2", 2, 3), moved(1, "node1", 2)] })]);
    expect([...ofService("shop/s1"), ...ofService("shop/s4")]).toMatchObject([
      {
        to: ["node1"],
        why: { params: { to: "node1" } },
        count: 1,
        about: ["node1", "node3", "192.0.2.1", "shop/s1"],
      },
      {
        to: ["node2"],
        why: { params: { to: "node2" } },
        count: 1,
        about: ["node2", "node3", "192.0.2.4", "shop/s4"],
      },
    ]);
  });

  test("the takeovers from a failed node are one row of a grouped page, and a restart adds nothing", async () => {
    const why = reason("move.node-lost", { from: "node3" });
    const reported = [
      speakerState({ node: "node1", history: [{ ...moved(1, "node1", 3), why }] }),
      speakerState({ node: "node2", history: [{ ...moved(1, "node2", 4, 4), why }] }),
    ];
    for (const _ of ["first", "again"]) {
      await report(reported);
      expect(rows()).toHaveLength(2);
      expect(rows({ isGrouped: true })).toMatchObject([{ to: ["node1", "node2"], count: 7, tookMs: 604 }]);
      start();
    }
  });

  test("an entry that grows is found by each of its addresses", async () => {
    for (const count of [30, 40]) await report([speakerState({ history: [moved(1, "node1", count)] })]);
    expect(rows()).toMatchObject([{ count: 40 }]);
    for (const search of ["192.0.2.21", "192.0.2.40"])
      expect(rows({ search })).toMatchObject([{ count: 1, about: expect.arrayContaining([search]) }]);
  });

  test("an older speaker's entry gets the present Services, and its lost route says nothing about other nodes", async () => {
    haveWeb();
    const route = { kind: "lost", protocol: "bgp", addresses: ["192.0.2.1/32"], services: undefined };
    await report([speakerState({ node: "node3", history: [{ ...moved(1, undefined, 1), ...route }] })]);
    expect(ofService("shop/web")).toMatchObject([{ kind: "withdrawn", from: "node3" }]);
  });

  test("an address returns when the node that had lost it is back, although its speaker has noticed nothing", async () => {
    haveWeb();
    await report([speakerState({ node: "node1", history: [{ ...moved(1, undefined, 1), kind: "lost" }] })]);
    await clock.advance(20_000);
    expect(rows().map(({ kind }) => kind)).toEqual(["lost"]);
    await report([on("node3")]);
    await clock.advance(60_000);
    expect(rows()).toMatchObject([{ kind: "returned", to: ["node3"] }, { kind: "lost" }]);
  });

  test("a move that no speaker reports is recorded once, without a guess of its reason", async () => {
    haveWeb();
    const history = [moved(1, "node1", 1)];
    await report([{ ...on("node1"), history }]);
    await report([speakerState({ node: "node1", history }), on("node2")]);
    await clock.advance(60_000);
    expect(rows()).toMatchObject([
      { kind: "moved", from: "node1", to: ["node2"], why: { code: "move.unreported" } },
      { to: ["node1"] },
    ]);
  });

  test("a first announcement that no speaker reports is recorded once", async () => {
    decide("shop/web", ["192.0.2.1"]);
    haveWeb();
    await report([on("node1")]);
    await clock.advance(60_000);
    expect(rows()).toMatchObject([{ kind: "started", to: ["node1"] }]);
  });

  test("what a cut-off node took and gave back is not recorded, and its time away is that of the incident", async () => {
    const gaveBack = { ...moved(2, "node2", 5), startedAt: clock.now() + 2_500, tookMs: undefined };
    await report([
      speakerState({
        node: "node3",
        absences: lost("node1", "node2"),
        history: [{ ...moved(1, "node3", 5), from: "node2" }, gaveBack],
      }),
      speakerState({ node: "node1", absences: lost("node3"), history: [moved(1, "node1", 1)] }),
      speakerState({ node: "node2", absences: lost("node3") }),
    ]);
    await clock.advance(10_000);
    expect(rows()).toMatchObject([{ kind: "moved", from: "node3", to: ["node1"], count: 1 }]);
    const [{ startedAt, endedAt }] = incidents.record.faults;
    expect(rows({ group: "speakers" })).toMatchObject([
      { kind: "speaker-back", at: endedAt, tookMs: endedAt - startedAt, about: ["node3"] },
      { kind: "speaker-silent", at: startedAt },
    ]);
  });

  test("an address is allocated, and released with a reason; the one that a Service already had is no change", async () => {
    decide("shop/old", ["192.0.2.9"], ["192.0.2.9"]);
    decide("shop/web", ["192.0.2.1"]);
    await clock.advance(1_000);
    decide("shop/web", []);
    expect(rows({ group: "addresses" })).toMatchObject([
      { kind: "released", about: ["shop/web", "192.0.2.1"], why: { code: "release.deleted" } },
      { kind: "allocated", about: ["shop/web", "192.0.2.1", "first"] },
    ]);
  });

  test("a standby records the address that the leader gives", () => {
    cluster.send({ type: "role", role: "standby" });
    decide("shop/web", ["192.0.2.1"]);
    const annotations = { "metallb.io/ip-allocated-from-pool": "first" };
    cluster.service("web", { namespace: "shop", ingress: ["192.0.2.1"], annotations });
    expect(rows({ group: "addresses" })).toMatchObject([{ about: ["shop/web", "192.0.2.1", "first"] }]);
  });

  test("a move has the controller's time although the speaker's clock is a year ahead", async () => {
    const [now, yearMs] = [clock.now(), 365 * 86_400_000];
    const history = [{ ...moved(1, "node1", 1), at: now + yearMs, startedAt: now + yearMs }];
    await report([speakerState({ node: "node1", history, clockOffsetMs: -yearMs })]);
    expect(rows()).toMatchObject([{ kind: "moved", at: now, startedAt: now }]);
  });

  test("a pool that fills steadily has a date", async () => {
    for (let held = 1; held <= 50; held++) {
      decide(`shop/web${held}`, [`192.0.2.${held}`]);
      await clock.advance(1_800_000);
    }
    const leftMs = (recorder.fullAt("first") ?? 0) - clock.now();
    expect(leftMs / 1_800_000).toBeCloseTo(50, 0);
    ended.abort();
    expect(clock.nextMs()).toBeUndefined();
  });

  test("a session's end gets its real cause when that is known, and the state at the start is no change", async () => {
    const down = { state: "Idle", period: 2, downSince: clock.now() + 1_000 } as const;
    const why = reason("bgp.other-as", { peer: "tor" });
    const passing = { at: 0, text: "reset", why: reason("session.connection-lost") };
    await report([speakerState({ sessions: [session({ period: 1 })] })]);
    await report([speakerState({ sessions: [session({ ...down, lastError: passing })] })]);
    expect(rows({ group: "sessions" })).toMatchObject([{ kind: "session-down", text: "reset", upSince: 0 }]);
    await report([speakerState({ sessions: [session({ ...down, lastError: { at: 0, text: "AS", why } })] })]);
    await report([speakerState({ sessions: [session({ period: 3, since: clock.now() })] })]);
    const [up, end, ...others] = rows({ group: "sessions" });
    expect(up).toMatchObject({ kind: "session-up", about: ["node1/tor", "node1"], tookMs: 2_000 });
    expect([end.why, end.text, others]).toEqual([why, undefined, []]);
  });
});
