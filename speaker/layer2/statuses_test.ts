import { describe, expect, test } from "bun:test";
import { momentOf } from "#clock/mod.ts";
import type { Layer2Address, Layer2Event } from "#core/l2/announcement/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { Layer2Records } from "#core/speaker/layer2/records.ts";
import { createInformer, resources, serviceL2StatusView } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { Incumbents } from "./incumbents.ts";
import { L2Statuses, wantedStatus } from "./statuses.ts";

const namespace = "metallb-system";
const service = "shop/web";
const address = "192.0.2.1";
const elected = { type: "elected", services: [service], allowed: [], needsProbe: false } as const;
const sent = { type: "sent", on: [{ name: "eth0", mac: "02:00:00:00:00:01" }], at: 1 } as const;
const lostElection = (to?: string): Layer2Event => ({
  type: "lost-election",
  why: reason("move.withdrawn"),
  canTake: to !== undefined,
  isUnwanted: false,
  to,
});

/** Speakers of some nodes, each with its record, on one API server. */
function cluster() {
  const [api, clock] = [new MemoryApi(), new ManualClock()];
  api.now = () => clock.now();
  // Object names are generated from it and must differ.
  let calls = 0;
  clock.random = () => (++calls * 0.618) % 1;
  const start = (node: string, isComplete = true) => {
    const ended = new AbortController();
    const log = keptLog();
    const options = { client: api, namespace, log, clock, signal: ended.signal };
    const records = new Layer2Records(node);
    const project = serviceL2StatusView;
    const informer = createInformer(api, { ...options, resource: resources.serviceL2Statuses, project });
    const pod = async () => ({ name: `speaker-${node}`, uid: `uid-${node}` });
    const incumbents = new Incumbents(informer);
    const statuses = new L2Statuses({ ...options, node, informer, incumbents, pod, isRecordOnly: false });
    if (isComplete) statuses.start();
    const write = () => statuses.set(service, records.ofService(service));
    return {
      statuses,
      incumbents,
      stop: () => ended.abort(),
      play(...events: Layer2Event[]) {
        records.apply(
          events.map((event) => [address, event]),
          momentOf(clock),
        );
        write();
      },
      tick() {
        records.tick(momentOf(clock));
        write();
      },
    };
  };
  const nodes = () =>
    api.all(resources.serviceL2Statuses).map(({ status }) => (status as { node: string }).node);
  return { api, clock, start, nodes };
}

describe("L2Statuses", () => {
  test("a planned move always has a last announcer: first the old node, then the new one", async () => {
    const { clock, start, nodes } = cluster();
    const [a, b, c] = ["a", "b", "c"].map((node) => start(node)) as [
      ReturnType<typeof start>,
      ReturnType<typeof start>,
      ReturnType<typeof start>,
    ];
    const seen: (string | undefined)[] = [];
    c.incumbents.onChange((_, node) => seen.push(node));
    a.play(elected, sent);
    await clock.advance(2_000);
    a.play(lostElection("b"));
    b.play(elected);
    await clock.advance(3_000);
    expect(nodes()).toEqual(["a"]);
    b.play(sent);
    a.play({ type: "released", to: "b" });
    await clock.advance(3_000);
    expect(nodes()).toEqual(["b"]);
    expect(seen).toEqual(["a", "b"]);
    const known: unknown[] = [];
    c.incumbents.onChange((...incumbent) => known.push(incumbent));
    expect(known).toEqual([[service, "b"]]);
  });

  test("the object of a failed node is deleted by the node that takes over, however long it has known it", async () => {
    const { clock, start, nodes } = cluster();
    const [a, b] = [start("a"), start("b")];
    a.play(elected, sent);
    await clock.advance(60_000);
    a.stop();
    expect(nodes()).toEqual(["a"]);
    b.play(elected, sent);
    await clock.advance(3_000);
    expect(nodes()).toEqual(["b"]);
  });

  test("if no node takes the address, its object is deleted", async () => {
    const { clock, start, nodes } = cluster();
    const a = start("a");
    a.play(elected, sent);
    await clock.advance(2_000);
    a.play(lostElection());
    await clock.advance(2_000);
    expect(nodes()).toEqual([]);
  });

  test("if the next announcer never writes an object, the old one is deleted with the record of the address", async () => {
    const { clock, start, nodes } = cluster();
    const a = start("a");
    a.play(elected, sent, lostElection("b"), { type: "released", to: "b" });
    a.play(elected, sent);
    await clock.advance(2_000);
    a.play(lostElection("b"), { type: "released", to: "b" });
    await clock.advance(14_000);
    a.tick();
    expect(nodes()).toEqual(["a"]);
    await clock.advance(2_000);
    a.tick();
    await clock.advance(2_000);
    expect(nodes()).toEqual([]);
  });

  test("objects of an earlier run stay while this one starts to announce, and are deleted if it does not", async () => {
    const { clock, api, start, nodes } = cluster();
    const first = start("a");
    first.play(elected, sent);
    await clock.advance(2_000);
    first.stop();
    const { length } = api.writes;
    const second = start("a", false);
    second.play(elected);
    second.statuses.start();
    await clock.advance(5_000);
    second.play(sent);
    await clock.advance(5_000);
    expect(api.writes.length).toBe(length);
    second.stop();
    start("a");
    await clock.advance(5_000);
    expect(nodes()).toEqual([]);
  });
});

describe("wantedStatus()", () => {
  const is = (state: Layer2Address["state"], more: Partial<Layer2Address> = {}) =>
    ({ state, allowed: [], sentOn: [{ name: "eth0", mac: "" }], ...more }) as unknown as Layer2Address;
  test.each<[string, Layer2Address[], unknown]>([
    ["announced on every interface", [is("announced")], {}],
    ["announced on some", [is("announced", { allowed: ["eth0"] })], { interfaces: [{ name: "eth0" }] }],
    ["dual stack, one address held up", [is("blocked"), is("announced")], {}],
    ["probing", [is("probing")], "keep"],
    ["handed over", [is("handing-over", { to: "b" })], "keep"],
    ["taken by another node", [is("withdrawn", { to: "b" })], "keep"],
    ["taken by nobody", [is("withdrawn")], undefined],
    ["without an interface", [is("blocked")], undefined],
    ["nothing of this node", [], undefined],
  ])("%s", (_, addresses, expected) => {
    const wanted = wantedStatus("shop/web", "a", addresses);
    const names = { node: "a", serviceNamespace: "shop", serviceName: "web" };
    expect(typeof wanted === "object" ? { status: wanted.status } : wanted).toEqual(
      typeof expected === "object" ? { status: { ...names, ...expected } } : (expected as never),
    );
  });
});
