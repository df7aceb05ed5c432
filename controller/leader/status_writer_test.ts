import { describe, expect, test } from "bun:test";
import { serviceOf } from "#core/cluster/testing/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import { KubeError, type VersionedService } from "#k8s/mod.ts";
import { FakeClient, keptLog, ManualClock, settle } from "#k8s/testing/mod.ts";
import { StatusWriter } from "./status_writer.ts";

function start(options: { needsWrite?: boolean; addresses?: string[]; pool?: string } = {}) {
  const client = new FakeClient();
  const clock = new ManualClock();
  const log = keptLog();
  const abort = new AbortController();
  const seen = new Map<string, VersionedService>();
  const decided = new Map<string, Decision>();
  let failed = 0;
  const writer = new StatusWriter(
    {
      client,
      clock,
      log,
      signal: abort.signal,
      services: { get: (key) => seen.get(key) },
      allocations: { decision: (key) => decided.get(key) },
    },
    { failed: () => failed++ },
  );
  const { needsWrite = true, addresses = ["192.0.2.1"], pool = "first-pool" } = options;
  const add = (name: string, resourceVersion = "7", parts: Partial<VersionedService> = {}) => {
    const key = `default/${name}`;
    seen.set(key, serviceOf({ name, resourceVersion, ...parts }));
    decided.set(key, { service: key, addresses, pool, needsWrite, events: [], trace: [] });
    return key;
  };
  return { client, clock, log, abort, seen, decided, writer, add, failures: () => failed };
}

describe("an address that moves to another Service", () => {
  const [first, second] = ["192.0.2.1", "192.0.2.2"];

  function startMoves() {
    const started = start();
    const decide = (name: string, version: string, ingress: string[], addresses: string[]) => {
      const service = started.add(name, version, { ingress });
      const needsWrite = ingress.join() !== addresses.join();
      started.decided.set(service, { service, addresses, pool: "pool", needsWrite, events: [], trace: [] });
      if (needsWrite) started.writer.enqueue(service);
    };
    const writtenAfter = async (ms: number) => {
      await started.clock.advance(ms);
      return started.client.patched
        .splice(0)
        .map(({ name, body }) => `${name} ${/192[.\d]+/.exec(JSON.stringify(body)) ?? "none"}`);
    };
    return { decide, writtenAfter };
  }

  test("is written only when the watch shows its release", async () => {
    const { decide, writtenAfter } = startMoves();
    decide("next", "1", [], [first]);
    decide("last", "1", [first], [second]);
    expect(await writtenAfter(60_000)).toEqual([`last ${second}`]);
    decide("last", "9000", [second], [second]);
    expect(await writtenAfter(8_000)).toEqual([`next ${first}`]);
  });

  test("waits 30 s for a write to the last Service that the watch has not shown", async () => {
    const { decide, writtenAfter } = startMoves();
    decide("last", "1", [], [first]);
    expect(await writtenAfter(0)).toEqual([`last ${first}`]);
    decide("last", "1", [], []);
    decide("next", "1", [], [first]);
    expect(await writtenAfter(29_000)).toEqual([]);
    expect(await writtenAfter(9_000)).toEqual([`next ${first}`]);
  });

  test("still waits for an unconfirmed write after hundreds of other writes", async () => {
    const { decide, writtenAfter } = startMoves();
    decide("last", "1", [], [first]);
    for (let index = 0; index < 600; index++) decide(`other${index}`, "1", [], [`2001:db8::${index}`]);
    expect(await writtenAfter(1)).toHaveLength(601);
    decide("last", "1", [], []);
    decide("next", "1", [], [first]);
    expect(await writtenAfter(29_000)).toEqual([]);
  });

  test("is released first when two Services swap", async () => {
    const { decide, writtenAfter } = startMoves();
    decide("a", "1", [first], [second]);
    decide("b", "1", [second], [first]);
    expect(await writtenAfter(200)).toEqual(["a none", "b none"]);
    decide("a", "9000", [], [second]);
    decide("b", "9001", [], [first]);
    expect(await writtenAfter(0)).toEqual([`a ${second}`, `b ${first}`]);
  });
});

describe("StatusWriter", () => {
  test("writes addresses and annotation with one patch, based on the version that the decision used", async () => {
    const { client, writer, add } = start();
    writer.enqueue(add("web"));
    await settle();
    expect(client.patched).toEqual([
      {
        name: "web",
        body: {
          metadata: {
            resourceVersion: "7",
            annotations: { "metallb.io/ip-allocated-from-pool": "first-pool" },
          },
          status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
        },
      },
    ]);
    expect(writer.pending).toBe(0);
  });

  test("clearing removes ingress and annotation", async () => {
    const { client, writer, add } = start({ addresses: [] });
    const annotations = { "metallb.io/ip-allocated-from-pool": "first-pool" };
    writer.enqueue(add("web", "7", { annotations, ingress: ["192.0.2.1"] }));
    await settle();
    expect(client.patched[0]?.body).toEqual({
      metadata: { resourceVersion: "7", annotations: { "metallb.io/ip-allocated-from-pool": null } },
      status: { loadBalancer: { ingress: null } },
    });
  });

  test("writes nothing without a change, and nothing for a deleted Service", async () => {
    const { client, writer, add, seen } = start({ needsWrite: false });
    writer.enqueue(add("web"));
    seen.delete(add("gone"));
    writer.enqueue("default/gone");
    await settle();
    expect(client.patched).toEqual([]);
  });

  test("after a write it waits for the watch: a copy older than the answer is no base for a write", async () => {
    const { client, writer, add } = start();
    client.answerVersion = "30";
    writer.enqueue(add("web", "7"));
    await settle();
    writer.enqueue(add("web", "9"));
    await settle();
    expect(client.patched).toHaveLength(1);
    writer.enqueue(add("web", "100"));
    await settle();
    expect(client.patched).toHaveLength(2);
  });

  test("it does not wait for ever for a write that a restore of etcd undid", async () => {
    const { client, clock, writer, add } = start();
    client.answerVersion = "30";
    writer.enqueue(add("web", "7"));
    await settle();
    writer.enqueue(add("web", "7"));
    await settle();
    await clock.advance(5_000);
    expect(client.patched).toHaveLength(2);
  });

  test("a conflict is retried with the latest copy and decision, and is not an error", async () => {
    const { client, clock, writer, add, failures } = start();
    let refusals = 1;
    client.beforeWrite = () => {
      if (refusals-- > 0) throw new KubeError(409, "Conflict", "the object has been modified");
    };
    writer.enqueue(add("web", "7"));
    await settle();
    add("web", "8");
    await clock.advance(250);
    expect(client.patched.map(({ body }) => body)).toMatchObject([{ metadata: { resourceVersion: "8" } }]);
    expect(failures()).toBe(0);
  });

  test("failures are retried with growing pauses and counted", async () => {
    const { client, clock, writer, add, failures } = start();
    let refusals = 3;
    client.beforeWrite = () => {
      if (refusals-- > 0) throw new Error("ECONNREFUSED");
    };
    writer.enqueue(add("web"));
    await clock.advance(250 + 500 + 1_000 - 1);
    expect(client.patched).toHaveLength(0);
    expect(failures()).toBe(3);
    await clock.advance(1);
    expect(client.patched).toHaveLength(1);
    expect(writer.pending).toBe(0);
  });

  test("a Service that was deleted meanwhile is dropped", async () => {
    const { client, clock, writer, add } = start();
    client.beforeWrite = () => {
      throw new KubeError(404, "NotFound", 'services "web" not found');
    };
    writer.enqueue(add("web"));
    await settle();
    expect(writer.pending).toBe(0);
    expect(clock.nextMs()).toBeUndefined();
  });

  test("eight writes at a time; a decision that changes during a write is written after it", async () => {
    const { client, writer, add, decided } = start();
    const gate = Promise.withResolvers<void>();
    let underWay = 0;
    client.beforeWrite = () => {
      underWay++;
      return gate.promise;
    };
    for (let n = 0; n < 20; n++) writer.enqueue(add(`web-${n}`, "7", { ingress: ["192.0.2.1"] }));
    await settle();
    expect(underWay).toBe(8);
    const first = decided.get("default/web-0");
    if (first) decided.set("default/web-0", { ...first, addresses: ["192.0.2.9"] });
    writer.enqueue("default/web-0");
    gate.resolve();
    await settle();
    const bodies = client.patched.filter(({ name }) => name === "web-0").map(({ body }) => body);
    expect(bodies).toMatchObject([
      { status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } } },
      { status: { loadBalancer: { ingress: [{ ip: "192.0.2.9" }] } } },
    ]);
    expect(client.patched).toHaveLength(21);
  });

  test("nothing is written after the end", async () => {
    const { client, writer, add, abort } = start();
    abort.abort();
    writer.enqueue(add("web"));
    await settle();
    expect(client.patched).toEqual([]);
  });
});
