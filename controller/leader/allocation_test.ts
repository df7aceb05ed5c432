import { describe, expect, test } from "bun:test";
import { configOf, serviceOf } from "#core/cluster/testing/mod.ts";
import { testContext } from "../testing/mod.ts";
import { writeDecisions } from "./allocation.ts";
import { AllocationEvents } from "./allocation_events.ts";

async function start(annotations: Record<string, string> = {}) {
  const { context, cluster, loop, clock, ended } = await testContext();
  const [events, enqueued, failed]: string[][] = [[], [], []];
  const views = new Map();
  writeDecisions(context, { enqueue: (key) => void enqueued.push(key), forget() {} });
  new AllocationEvents(
    { ...context, caches: { services: views } },
    { record: (about, type, reason) => void events.push(`${about.kind} ${about.name} ${type} ${reason}`) },
    { decided() {}, failed: ({ service }) => void failed.push(service) },
  );
  const setPools = (...ranges: string[]) => {
    const pools = ranges.map((range, at) => {
      const object = configOf("IPAddressPool", `p${at}`, { addresses: [range] });
      return { ...object, metadata: { ...object.metadata, annotations } };
    });
    const lost = new Set(ranges.length === 0 ? loop.state.config.pools.map(({ name }) => name) : []);
    loop.send({
      type: "configuration",
      configuration: { ...cluster.configuration(...pools).configuration, lostPools: lost },
    });
  };
  setPools("10.0.0.1/32");
  cluster.lead();
  const add = (name: string) => {
    const view = serviceOf({ name, uid: name });
    views.set(`default/${name}`, view);
    loop.send({ type: "service", service: `default/${name}`, view });
  };
  const services = { remove: (service: string) => loop.send({ type: "service", service }) };
  return {
    allocations: loop.state.allocations,
    services,
    clock,
    events,
    enqueued,
    failed,
    ended,
    setPools,
    add,
  };
}

describe("Allocation", () => {
  test("a pool that arrives just after its Service causes no failure", async () => {
    const { events, failed, clock, setPools, add } = await start();
    add("a");
    events.splice(0);
    add("b");
    await clock.advance(50);
    setPools("10.0.0.1/32", "10.0.1.1/32");
    await clock.advance(5_000);
    expect(events).toEqual(["Service b Normal IPAllocated"]);
    expect(failed).toEqual([]);
  });

  test("a Service that stays without an address fails once, and a deleted one does not", async () => {
    const { events, failed, services, clock, add } = await start();
    add("a");
    events.splice(0);
    add("b");
    add("c");
    await clock.advance(500);
    services.remove("default/c");
    add("b");
    await clock.advance(499);
    expect(events).toEqual([]);
    await clock.advance(10_000);
    expect(events).toEqual(["Service b Warning AllocationFailed"]);
    expect(failed).toEqual(["default/b"]);
  });

  test("when a cool-down ends, one timer serves the oldest waiting Service; without a deadline there is no timer", async () => {
    const { services, clock, enqueued, add } = await start({ "metallb.io/reuse-after": "10m" });
    add("a");
    add("b");
    await clock.advance(19_000);
    expect([enqueued.splice(0), clock.nextMs()]).toEqual([["default/a"], undefined]);
    services.remove("default/a");
    await clock.advance(2_000);
    expect(clock.nextMs()).toBe(598_000);
    await clock.advance(597_999);
    expect(enqueued).toEqual([]);
    await clock.advance(1);
    expect(enqueued).toEqual(["default/b"]);
    await clock.advance(19_000);
    expect(clock.nextMs()).toBeUndefined();
  });

  test.each([-7 * 3_600_000, 7 * 3_600_000])(
    "a wall's clock set by %p ms moves no cool-down",
    async (byMs) => {
      const { services, clock, enqueued, add } = await start({ "metallb.io/reuse-after": "10m" });
      add("a");
      add("b");
      enqueued.splice(0);
      services.remove("default/a");
      await clock.advance(300_000);
      clock.setWall(byMs);
      await clock.advance(299_999);
      expect(enqueued).toEqual([]);
      await clock.advance(1);
      expect(enqueued).toEqual(["default/b"]);
    },
  );

  test("no timer outlives the controller", async () => {
    const { services, clock, add, ended } = await start({ "metallb.io/reuse-after": "10m" });
    add("a");
    services.remove("default/a");
    ended.abort();
    expect(clock.nextMs()).toBeUndefined();
  });

  test("reports once that all pools vanished, and once that pools are back", async () => {
    const { allocations, events, enqueued, add, setPools } = await start();
    add("a");
    add("b");
    events.splice(0);
    enqueued.splice(0);
    setPools();
    expect(allocations.isHolding).toBe(true);
    expect(events.filter((text) => text.startsWith("Namespace"))).toEqual([
      "Namespace metallb-system Warning AllPoolsVanished",
    ]);
    expect(enqueued).toEqual([]);
    events.splice(0);
    setPools("10.0.0.1/32");
    expect(events).toContain("Namespace metallb-system Normal PoolsBack");
    expect(allocations.decision("default/a")?.addresses).toEqual(["10.0.0.1"]);
  });
});
