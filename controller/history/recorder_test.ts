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
  let ended: AbortController;
  const start = (...objects) => {
    ended = new AbortController();
    const runtime = { spawn() {}, clock, log: keptLog(), signal: ended.signal };
    const loop = new EventLoop(runtime, { loadBalancerClass: "" });
    // Changes of objects are tested in edits_test.ts.
    const caches = watchForController({ ...runtime, client: new MemoryApi(), after: new Promise(() => {}) });
    const api = { ...runtime, loop, client: new MemoryApi(), namespace: "metallb-system" };
    const incidents = new IncidentRecorder(api, new Leadership(api, { podName: "controller" }), false);
    recorder = new HistoryRecorder({ ...runtime, loop, caches, incidents }, store);
    incidents.onChange(() => recorder.incidentsChanged());
    cluster = new TestCluster(loop)
      .configure(pool, configOf("IPAddressPool", "wide", { addresses: ["10.0.0.0/16"] }), ...objects)
      .lead();
  };
  beforeEach(() => {
    clock = new ManualClock();
    store = new HistoryStore(undefined);
    start();
  });

  const rows = () =>
    store.query({ search: "", group: "all", page: 1, pageSize: 50 }).rows.map((row) => ({
      ...row,
      about: row.subjects.map(({ name }) => name),
    }));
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
  const moved = (id: number, to: string, count: number): HistoryEntry => ({
    ...{ id, kind: "moved", protocol: "layer2", at: clock.now(), startedAt: clock.now(), from: "node3", to },
    ...{ why: reason("announce.no-endpoints"), tookMs: 600 + count, count },
    addresses: Array.from({ length: count }, (_, index) => `192.0.2.${index + 1}`),
  });

  test("safe mode is recorded, with the user who has entered it in the console", () => {
    cluster.send({ type: "safeMode", isOn: false });
    recorder.edits.recordWriter("ConfigMap", "metallb-safe-mode", "alice", "console");
    for (const isOn of [true, true, false]) cluster.send({ type: "safeMode", isOn });
    expect(rows().map(({ kind, user }) => [kind, user])).toEqual([
      ["safe-mode-left", undefined],
      ["safe-mode-entered", "alice"],
    ]);
  });

  test("an address returns when the node that had lost it is back, although its speaker has noticed nothing", async () => {
    haveWeb();
    const lost = {
      ...moved(1, undefined, 1),
      kind: "lost",
      why: reason("move.no-successor", { from: "node3" }),
    };
    const node3 = speakerState({ node: "node3", announcements: [announcement("192.0.2.1")] });
    await report([speakerState({ node: "node1", history: [lost] })]);
    await clock.advance(10_000);
    expect(rows().map(({ kind }) => kind)).toEqual(["lost"]);
    for (let count = 0; count < 2; count++) await report([node3]);
    expect(rows()).toMatchObject([{ kind: "returned", to: ["node3"] }, { kind: "lost" }]);
  });

  test("a move that no speaker reports is recorded once, from the reports of who announces the address", async () => {
    haveWeb();
    const history = [moved(1, "node1", 1)];
    const on = (node) => speakerState({ node, announcements: [announcement("192.0.2.1")] });
    await report([{ ...on("node1"), history }]);
    for (let count = 0; count < 4; count++) {
      await report([speakerState({ node: "node1", history }), on("node2")]);
      await clock.advance(4_000);
    }
    expect(rows()).toMatchObject([{ kind: "moved", from: "node1", to: ["node2"] }, { to: ["node1"] }]);
  });

  test("a first announcement that no speaker reports is recorded once", async () => {
    decide("shop/web", ["192.0.2.1"]);
    for (let count = 0; count < 4; count++) {
      await report([speakerState({ node: "node1", announcements: [announcement("192.0.2.1")] })]);
      await clock.advance(4_000);
    }
    expect(rows()).toMatchObject([{ kind: "started", to: ["node1"] }, { kind: "allocated" }]);
  });

  test("what a cut-off node took and gave back is not recorded; the failover of its own address is", async () => {
    const lost = (...nodes: string[]) =>
      nodes.map((node) => ({
        node,
        startedAt: clock.now() - 600,
        endedAt: clock.now() + 2_000,
        isNodeDead: true,
      }));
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
  });

  test("an address is allocated and released; the one that a Service already had is not recorded", () => {
    decide("shop/old", ["192.0.2.9"], ["192.0.2.9"]);
    decide("shop/web", ["192.0.2.1"]);
    clock.advance(1_000);
    decide("shop/web", []);
    expect(rows()).toMatchObject([
      { kind: "released", about: ["shop/web", "192.0.2.1"] },
      { kind: "allocated", about: ["shop/web", "192.0.2.1", "first"] },
    ]);
  });

  test("a move has the controller's time although the speaker's clock is a year ahead", async () => {
    const [now, yearMs] = [clock.now(), 365 * 86_400_000];
    const history = [{ ...moved(1, "node1", 1), at: now + yearMs, startedAt: now + yearMs }];
    await report([speakerState({ node: "node1", history, clockOffsetMs: -yearMs })]);
    expect(rows()).toMatchObject([{ kind: "moved", at: now, startedAt: now }]);
  });

  test("a standby records the address that the leader gives", () => {
    cluster.send({ type: "role", role: "standby" });
    decide("shop/old", ["192.0.2.9"], ["192.0.2.9"]);
    decide("shop/web", ["192.0.2.1"]);
    const annotations = { "metallb.io/ip-allocated-from-pool": "first" };
    cluster.service("web", { namespace: "shop", ingress: ["192.0.2.1"], annotations });
    expect(rows()).toMatchObject([{ kind: "allocated", about: ["shop/web", "192.0.2.1", "first"] }]);
  });

  test("of a burst of allocations the first are written at once, and all others together", async () => {
    const total = (search = ""): number => store.query({ search, group: "all", page: 1, pageSize: 1 }).total;
    for (let index = 0; index < 200; index++) decide(`shop/web-${index}`, [`10.0.0.${index}`]);
    expect(total()).toBe(20);
    await clock.advance(2_000);
    expect([total(), total("web-199")]).toEqual([200, 1]);
    decide("shop/later", ["10.0.1.1"]);
    expect(total()).toBe(201);
  });

  test("thousands of allocations are written after their statuses", async () => {
    const total = (): number => store.query({ search: "", group: "all", page: 1, pageSize: 1 }).total;
    for (let index = 0; index < 2_100; index++)
      decide(`shop/web-${index}`, [`10.0.${index >> 8}.${index & 255}`]);
    await clock.advance(2_000);
    expect(total()).toBe(20);
    await clock.advance(10_000);
    expect(total()).toBe(2_100);
  });

  test("an entry that grows is found by each of its addresses", async () => {
    for (const count of [30, 40]) await report([speakerState({ history: [moved(1, "node1", count)] })]);
    for (const search of ["192.0.2.21", "192.0.2.30", "192.0.2.31", "192.0.2.40"])
      expect(store.query({ search, group: "all", page: 1, pageSize: 5 }).rows).toMatchObject([{ count: 40 }]);
  });

  test("the takeovers of several nodes from a failed one are one entry, also after a restart", async () => {
    const reported = [
      speakerState({ node: "node1", history: [moved(1, "node1", 3)] }),
      speakerState({ node: "node2", history: [moved(1, "node2", 4)] }),
    ];
    haveWeb();
    await report(reported);
    const entry = { kind: "moved", from: "node3", to: ["node1", "node2"], count: 7, tookMs: 604 };
    expect(rows()).toMatchObject([entry]);
    start();
    haveWeb();
    await report(reported);
    expect(rows()).toMatchObject([entry]);
    const subject = { is: "service", name: "shop/web" } as const;
    expect(store.query({ search: "", group: "all", subject, page: 1, pageSize: 5 }).total).toBe(1);
  });

  test("a route that several nodes start to send is one entry, with its Service", async () => {
    const started = (to: string): HistoryEntry => ({
      ...{ id: 1, kind: "started", protocol: "bgp", at: clock.now(), startedAt: clock.now(), to },
      ...{ why: reason("move.first"), count: 1, addresses: ["192.0.2.1/32"] },
    });
    haveWeb();
    await report(["node1", "node2", "node3"].map((node) => speakerState({ node, history: [started(node)] })));
    expect(rows()).toMatchObject([{ kind: "started", to: ["node1", "node2", "node3"], count: 1 }]);
    expect(rows()[0]?.about).toContain("shop/web");
  });

  test("the loss of one of three paths is a move to the others, and that of the last one a loss", async () => {
    const peer = configOf("BGPPeer", "tor", { myASN: 1, peerASN: 2, peerAddress: "198.51.100.1" });
    start(configOf("BGPAdvertisement", "bgp", {}), peer);
    haveWeb();
    const routes = [{ prefix: "192.0.2.1/32", services: ["shop/web"], peers: ["tor"], since: 0 }];
    await report(
      ["node1", "node2", "node3"].map((node) => speakerState({ node, routes, sessions: [session()] })),
    );
    const lose = (node: string) => {
      const why = reason("bgp.session-down", { peer: "tor" });
      const when = { at: clock.now(), startedAt: clock.now() };
      const history = [
        {
          id: 1,
          kind: "lost",
          protocol: "bgp",
          ...when,
          from: node,
          why,
          count: 1,
          addresses: ["192.0.2.1/32"],
        },
      ];
      return speakerState({ node, history, sessions: [session({ state: "Idle" })] });
    };
    const announcements = () => rows().filter(({ protocol }) => protocol === "bgp");
    await report([lose("node2")]);
    expect(announcements()).toMatchObject([{ kind: "moved", from: "node2", to: ["node1", "node3"] }]);
    await clock.advance(60_000);
    await report([lose("node1"), lose("node3")]);
    expect(announcements().map(({ kind }) => kind)).toEqual(["lost", "moved"]);
    expect(announcements()[0].to).toBeUndefined();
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

  test("sessions that end and come back, with the reason; the state at startup is not recorded", async () => {
    await report([speakerState({ sessions: [session()] })]);
    const lastError = { at: 0, text: "hold timer expired" };
    await report([speakerState({ sessions: [session({ state: "Idle", lastError })] })]);
    await clock.advance(60_000);
    await report([speakerState({ sessions: [session({ state: "Active", lastError })] })]);
    await report([speakerState({ sessions: [session()] })]);
    const [{ tookMs } = expect.unreachable()] = rows();
    expect(tookMs).toBeGreaterThan(60_000);
    expect(rows()).toMatchObject([
      { kind: "session-up", about: ["node1/tor", "node1"] },
      { kind: "session-down", text: "hold timer expired", upSince: 0 },
    ]);
  });

  test("a speaker that stops answering and answers again, with the duration", async () => {
    await report([speakerState()]);
    cluster.silence("node1");
    await clock.advance(5_000);
    await report([speakerState()]);
    expect(rows()).toMatchObject([
      { kind: "speaker-back", tookMs: 5_500 },
      { kind: "speaker-silent", text: "connection refused" },
    ]);
  });
});
