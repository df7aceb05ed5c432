import { afterEach, describe, expect, test } from "bun:test";
import { ObjectReconciler, type ReconcilerOptions } from "./object_reconciler.ts";
import { ownPod } from "./own_pod.ts";
import { keptLog, ManualClock, MemoryApi } from "./testing/mod.ts";
import { KubeError, type KubeObject, resources } from "./types.ts";

const namespace = "metallb-system";
const resource = resources.serviceBgpStatuses;
const keyLabels = ["metallb.io/service-namespace", "metallb.io/service-name"];
const isMissing = (what: string) =>
  new KubeError(403, "Forbidden", `User "speaker" cannot ${what} resource "servicebgpstatuses"`);

const ended: AbortController[] = [];
afterEach(() => {
  for (const each of ended.splice(0)) each.abort();
});

/** The reconciler of one node's speaker, on an API server in memory. */
async function open(stored: KubeObject[] = [], options: Partial<ReconcilerOptions> = {}) {
  const [api, clock, log, end] = [new MemoryApi(), new ManualClock(), keptLog(), new AbortController()];
  ended.push(end);
  api.now = () => clock.now();
  api.put(resources.pods, { metadata: { name: "speaker-new", namespace, uid: "pod-new" } });
  for (const object of stored) api.put(resource, object);
  const objects = new ObjectReconciler({
    ...{ client: api, resource, namespace, log, clock, signal: end.signal },
    creates: {
      labels: { "metallb.io/node": "node1" },
      owner: ownPod(api, namespace, "speaker-new"),
      generated: { prefix: "bgp-", keyLabels },
    },
    ...options,
  });
  await clock.advance(0);
  const stateOf = () => api.all(resource).map(({ metadata, status }) => [metadata.name, status]);
  return { api, clock, log, objects, stateOf };
}

function object(name: string, status: object, pod = "pod-new", node = "node1"): KubeObject {
  const labels = {
    "metallb.io/node": node,
    "metallb.io/service-namespace": "shop",
    "metallb.io/service-name": "web",
  };
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: pod, uid: pod }];
  return { metadata: { name, namespace, labels, ownerReferences }, status };
}

describe("ObjectReconciler", () => {
  test("creates missing objects with labels, owner and status", async () => {
    const { api, clock, objects } = await open();
    objects.set("shop/web", { status: { peers: ["tor"] } });
    await clock.advance(500);
    const { labels, ownerReferences } = object("", {}).metadata;
    expect(api.all(resource)).toMatchObject([
      {
        metadata: {
          name: "bgp-bbbbb",
          labels,
          ownerReferences: [{ ...ownerReferences?.[0], name: "speaker-new" }],
        },
        status: { peers: ["tor"] },
      },
    ]);
  });

  test("draws another name without a warning if a generated one is taken", async () => {
    const { clock, log, objects, stateOf } = await open([object("bgp-bbbbb", {}, "other", "node2")]);
    let draws = 0;
    clock.random = () => (draws++ < 5 ? 0 : 0.99);
    objects.set("shop/web", { status: { peers: ["tor"] } });
    await clock.advance(500);
    expect(stateOf()).toContainEqual(["bgp-99999", { peers: ["tor"] }]);
    expect(log.lines.filter((line) => line.startsWith("warn"))).toEqual([]);
  });

  test.each(["deleted", "edited"])(
    "restores an object that was %s before the answer to its write arrived",
    async (what) => {
      const { api, clock, objects } = await open([object("bgp-1", { peers: [] })]);
      const patch = api.patch.bind(api);
      api.patch = async (...request) => {
        api.patch = patch;
        const answer = await patch(...request);
        if (what === "deleted") api.drop(resource, "bgp-1", namespace);
        else api.put(resource, { ...answer, status: { peers: ["other"] } });
        await new Promise<void>((resolve) => clock.after(1_000, resolve));
        return answer;
      };
      objects.set("shop/web", { status: { peers: ["tor"] } });
      await clock.advance(30_000);
      expect(api.all(resource)).toMatchObject([{ status: { peers: ["tor"] } }]);
    },
  );

  test("several quick changes are one write, and steady state writes nothing", async () => {
    const { api, clock, objects, stateOf } = await open([object("bgp-1", { peers: ["tor"], old: true })]);
    for (const peer of ["a", "b", "c"]) objects.set("shop/web", { status: { peers: [peer] } });
    await clock.advance(600_000);
    expect(api.writes).toEqual(["patch status bgp-1"]);
    expect(stateOf()).toEqual([["bgp-1", { peers: ["c"] }]]);
  });

  test("restores objects that others edit or delete, with growing pauses if it happens repeatedly", async () => {
    const { api, clock, objects, stateOf } = await open([object("bgp-1", { peers: ["tor"] })]);
    objects.set("shop/web", { status: { peers: ["tor"] } });
    api.put(resource, object("bgp-1", { peers: ["edited"] }));
    await clock.advance(1_000);
    expect(stateOf()).toEqual([["bgp-1", { peers: ["tor"] }]]);
    api.refuse = (write) => {
      if (!write.startsWith("patch status")) return;
      const [{ metadata } = expect.unreachable()] = api.all(resource);
      setImmediate(() => api.drop(resource, metadata.name, namespace));
    };
    api.drop(resource, "bgp-1", namespace);
    await clock.advance(600_000);
    const created = api.writes.filter((write) => write.startsWith("create"));
    expect(created.length).toBeGreaterThan(5);
    expect(created.length).toBeLessThan(25);
  });

  test("deletes unwanted objects, and those of an earlier run once all wanted ones are set", async () => {
    const { api, clock, objects } = await open([object("bgp-1", { peers: [] })]);
    await clock.advance(5_000);
    expect(api.writes).toEqual([]);
    objects.deleteUnwanted();
    await clock.advance(500);
    expect(api.writes).toEqual(["delete bgp-1"]);
    objects.set("shop/web", { status: {} });
    await clock.advance(500);
    objects.set("shop/web", undefined);
    await clock.advance(500);
    expect(api.all(resource)).toEqual([]);
  });

  test("an object of a former Pod is replaced, and deleted only when the new one is complete", async () => {
    const { api, clock, objects } = await open([object("bgp-old", { peers: ["tor"] }, "pod-old")]);
    objects.set("shop/web", { status: { peers: ["tor"] } });
    await clock.advance(500);
    expect(api.writes).toEqual(["create bgp-bbbbb", "patch status bgp-bbbbb", "delete bgp-old"]);
    expect(api.all(resource)[0]?.metadata.ownerReferences).toMatchObject([{ uid: "pod-new" }]);
  });

  test("the oldest of several stays; `keep` leaves them all", async () => {
    const twins = [object("bgp-1", { peers: [] }), object("bgp-2", { peers: [] })];
    const { api, clock, objects } = await open(twins);
    objects.set("shop/web", "keep");
    objects.deleteUnwanted();
    await clock.advance(5_000);
    expect(api.writes).toEqual([]);
    objects.set("shop/web", { status: { peers: [] } });
    await clock.advance(5_000);
    expect(api.writes).toEqual(["delete bgp-2"]);
  });

  test("other nodes' objects are deleted once the own one exists, and stay while none is wanted", async () => {
    const other = object("bgp-other", { peers: [] }, "pod-other", "node2");
    const stored = {
      synced: true,
      connected: false,
      get: () => undefined,
      whenAnswered: async () => {},
      subscribe: () => {},
    };
    let changed: (object: KubeObject) => void = () => {};
    stored.subscribe = ((handler: { changed: (object: KubeObject) => void }) => {
      changed = (one) => handler.changed(one);
    }) as never;
    const { api, clock, objects } = await open([other], { stored });
    changed(other);
    objects.deleteUnwanted();
    await clock.advance(5_000);
    expect(api.writes).toEqual([]);
    objects.set("shop/web", { status: { peers: ["tor"] } });
    await clock.advance(500);
    expect(api.writes.at(-1)).toBe("delete bgp-other");
    expect(api.all(resource)).toHaveLength(1);
  });

  test("a status that cannot be changed is written into a new object", async () => {
    const { api, clock, objects, stateOf } = await open([object("bgp-1", { node: "other" })]);
    api.refuse = (write) => {
      if (write === "patch status bgp-1") throw new KubeError(422, "Invalid", "the value cannot be changed");
    };
    objects.set("shop/web", { status: { node: "node1" } });
    await clock.advance(500);
    expect(stateOf()).toEqual([["bgp-bbbbb", { node: "node1" }]]);
  });

  test("a missing right only stops its own requests; it is logged once, and not at the first refusal", async () => {
    const { api, clock, log, objects, stateOf } = await open([object("bgp-old", {}, "pod-old")]);
    let refusals = 0;
    api.refuse = (write) => {
      if (!write.startsWith("delete")) return;
      refusals++;
      throw isMissing("delete");
    };
    objects.set("shop/web", { status: { peers: ["tor"] } });
    await clock.advance(2_000);
    expect(log.lines).toEqual([]);
    clock.setRandom(0.5); // of the new name
    objects.set("shop/db", { status: { peers: ["tor"] } });
    await clock.advance(298_000);
    expect(stateOf()).toHaveLength(3);
    expect(refusals).toBe(6);
    expect(log.lines).toEqual([
      `warn cannot delete ServiceBGPStatus objects {"error":"KubeError: ${isMissing("delete").message.replaceAll('"', '\\"')}"}`,
    ]);
    api.refuse = () => {};
    await clock.advance(70_000);
    expect(stateOf()).toHaveLength(2);
  });

  test("a failed write is retried, and so is one to a namespace that is being deleted", async () => {
    const { api, clock, log, objects, stateOf } = await open();
    const faults = [
      new Error("ECONNREFUSED"),
      new KubeError(
        403,
        "Forbidden",
        "unable to create new content in namespace x because it is being terminated",
      ),
    ];
    api.refuse = () => {
      const fault = faults.shift();
      if (fault) throw fault;
    };
    objects.set("shop/web", { status: { peers: [] } });
    await clock.advance(5_000);
    expect(stateOf()).toHaveLength(1);
    expect(log.lines).toEqual([
      'warn cannot write a ServiceBGPStatus {"object":"shop/web","error":"Error: ECONNREFUSED"}',
    ]);
  });

  test("a field that an older CRD drops is not written again and again", async () => {
    const { api, clock, objects } = await open();
    const { patch } = api;
    api.patch = (type, target, patchType, body) => {
      delete (body as { status: { added?: unknown } }).status.added;
      return patch.call(api, type, target, patchType, body);
    };
    objects.set("shop/web", { status: { peers: ["tor"], added: 1 } });
    await clock.advance(600_000);
    expect(api.writes).toEqual(["create bgp-bbbbb", "patch status bgp-bbbbb"]);
  });

  test("a condition's time changes with its status, not with its message", async () => {
    const { clock, objects, stateOf } = await open();
    const valid = (status: string, message: string) => ({
      status: { conditions: [{ type: "Valid", status, reason: "Checked", message }] },
    });
    const times: unknown[] = [];
    for (const [status, message] of [
      ["True", ""],
      ["False", "one"],
      ["False", "two"],
    ] as const) {
      objects.set("shop/web", valid(status, message));
      await clock.advance(10_000);
      const [[, { conditions }]] = stateOf() as [[string, { conditions: { lastTransitionTime: string }[] }]];
      times.push(Date.parse(conditions[0]?.lastTransitionTime ?? ""));
    }
    expect(times).toEqual([1_000_000, 1_010_000, 1_010_000]);
  });

  test("names and labels beyond Kubernetes' limits are shortened, and still match", async () => {
    const node = `${"rack.".repeat(45)}node`;
    const creates = { labels: { "metallb.io/node": node } };
    const { api, clock, objects } = await open([], { creates });
    objects.set(`speaker-${node}`, { status: { result: "Valid" } });
    objects.set(`speaker-${node.repeat(2)}`, { status: { result: "Valid" } });
    await clock.advance(60_000);
    const names = api.all(resource).map(({ metadata }) => metadata.name);
    expect(names.map((name) => name.length <= 253)).toEqual([true, true]);
    expect(api.all(resource)[0]?.metadata.labels?.["metallb.io/node"]?.length).toBe(63);
    expect(api.writes).toHaveLength(4);
  });

  test("without `creates` it changes existing objects, with separate writes for annotations and status", async () => {
    const { api, clock, objects } = await open([], { creates: undefined } as never);
    api.put(resource, { metadata: { name: "pool", namespace, annotations: { theirs: "1", ours: "old" } } });
    objects.set("pool", { status: { free: 1 }, annotations: { ours: "new", gone: null } });
    objects.set("absent", { status: { free: 1 } });
    await clock.advance(500);
    expect(api.all(resource)).toMatchObject([
      { metadata: { name: "pool", annotations: { theirs: "1", ours: "new" } }, status: { free: 1 } },
    ]);
    objects.set("pool", { status: { free: 1 }, annotations: { ours: null } });
    await clock.advance(500);
    expect(api.all(resource)[0]?.metadata.annotations).toEqual({ theirs: "1" });
    expect(api.writes).toHaveLength(3);
  });
});
