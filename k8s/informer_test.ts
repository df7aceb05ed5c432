import { describe, expect, test } from "bun:test";
import { backoffMs } from "#clock/mod.ts";
import { createInformer } from "./informer.ts";
import { FakeClient, keptLog, ManualClock, settle } from "./testing/mod.ts";
import { KubeError, type KubeObject, resources } from "./types.ts";
import { BrokenWatchError } from "./watch_stream.ts";

function node(name: string, resourceVersion: string, label = "", uid = `uid-${name}`): KubeObject {
  return {
    metadata: { name, uid, resourceVersion, labels: { label }, managedFields: [{ manager: "kubectl" }] },
  };
}

const openWatch = (client: FakeClient) => client.watches[client.watches.length - 1];
const gone = new KubeError(410, "Expired", "too old resource version");

function start(client: FakeClient, project = (object: KubeObject) => object.metadata.labels?.label ?? "") {
  const clock = new ManualClock();
  const log = keptLog();
  const abort = new AbortController();
  const calls: string[] = [];
  const informer = createInformer(client, {
    resource: resources.nodes,
    project,
    log,
    signal: abort.signal,
    clock,
  });
  informer.subscribe({
    changed: (after, before) => calls.push(before === undefined ? `+${after}` : `${before}>${after}`),
    removed: (before) => calls.push(`-${before}`),
  });
  informer.onConnection((connected) => calls.push(connected ? "connected" : "away"));
  return { clock, log, abort, calls, informer };
}

describe("createInformer()", () => {
  test("tells its listeners of a refusal, although it was never connected", async () => {
    const client = new FakeClient();
    client.lists.push(new KubeError(403, "Forbidden", "nodes is forbidden"));
    const { abort, calls } = start(client);
    await settle();
    expect(calls).toEqual(["away"]);
    abort.abort();
  });

  test("lists, then watches from the list's version, and passes old and new objects", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [node("a", "1", "x")], resourceVersion: "5" });
    const { calls, informer } = start(client);
    expect(informer.synced).toBe(false);
    await informer.whenSynced();
    await settle();
    expect(openWatch(client).from).toBe("5");
    openWatch(client).send("ADDED", node("b", "6", "y"));
    openWatch(client).send("MODIFIED", node("a", "7", "z"));
    openWatch(client).send("DELETED", node("b", "8", "y"));
    await settle();
    expect(calls).toEqual(["+x", "connected", "+y", "x>z", "-y"]);
    expect([...informer.values()]).toEqual(["z"]);
    expect(informer.get("a")).toBe("z");
  });

  test("a change of dropped fields is not reported; managedFields are not kept", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [node("a", "1", "x")], resourceVersion: "5" });
    const seen: KubeObject[] = [];
    const { calls } = start(client, (object) => {
      seen.push(object);
      return object.metadata.labels?.label ?? "";
    });
    await settle();
    openWatch(client).send("MODIFIED", node("a", "6", "x"));
    await settle();
    expect(calls).toEqual(["+x", "connected"]);
    expect(seen.map(({ metadata }) => metadata.managedFields)).toEqual([undefined, undefined]);
  });

  test("resumes from a bookmark's version when the watch ends, without a pause after a long watch", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [], resourceVersion: "5" });
    const { clock } = start(client);
    await settle();
    openWatch(client).send("BOOKMARK", { metadata: { name: "", resourceVersion: "90" } });
    await settle();
    await clock.advance(300_000);
    openWatch(client).end();
    await settle();
    expect(client.watches.map((watch) => watch.from)).toEqual(["5", "90"]);
    expect(client.listCount).toBe(1);
  });

  test("requests a random duration of 30 to 60 minutes", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [], resourceVersion: "5" });
    const { clock } = start(client);
    await settle();
    clock.setRandom(0.999);
    openWatch(client).send("BOOKMARK", { metadata: { name: "", resourceVersion: "6" } });
    await clock.advance(1_000);
    openWatch(client).end();
    await settle();
    expect(client.watches.map(({ options }) => options.timeoutSeconds)).toEqual([1_800, 3_598]);
  });

  test("after 410 it lists again at once and reports only differences", async () => {
    const client = new FakeClient();
    client.lists.push(
      { items: [node("a", "1", "x"), node("b", "2", "y"), node("c", "3", "z")], resourceVersion: "5" },
      {
        items: [node("a", "1", "x"), node("b", "9", "Y"), node("c", "10", "z", "new")],
        resourceVersion: "12",
      },
    );
    const { calls } = start(client);
    await settle();
    calls.length = 0;
    openWatch(client).end(gone);
    await settle();
    expect(calls).toEqual(["y>Y", "-z", "+z"]);
    expect(openWatch(client).from).toBe("12");
  });

  test("repeated 410 backs off instead of listing in a loop", async () => {
    const client = new FakeClient();
    for (let n = 0; n < 3; n++) client.lists.push({ items: [], resourceVersion: "5" });
    client.watchFailures.push(gone, gone, gone);
    const { clock } = start(client);
    await settle();
    expect(client.listCount).toBe(2);
    await clock.advance(backoffMs(1, 0));
    expect(client.listCount).toBe(3);
  });

  test("a lost API server is logged once, retried with growing pauses, and listed again, for it may be restored", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [node("a", "1", "x")], resourceVersion: "5" });
    const { clock, log, calls, informer } = start(client);
    await settle();
    const refused = new Error("ECONNREFUSED");
    client.watchFailures.push(refused);
    client.lists.push(refused, refused, { items: [node("a", "1", "restored")], resourceVersion: "6" });
    openWatch(client).end(new Error("ECONNRESET"));
    await settle();
    const warnings = () => log.lines.filter((line) => line.startsWith("warn"));
    expect(informer.connected).toBe(false);
    expect(informer.lastError).toBe("ECONNRESET");
    expect(informer.get("a")).toBe("x");
    await clock.advance(250 + 500);
    // A restarting API server would be back by now.
    expect(warnings()).toEqual([]);
    await clock.advance(1_000 + 2_000 - 1);
    expect(informer.connected).toBe(false);
    await clock.advance(1);
    expect(informer.connected).toBe(true);
    expect(informer.lastError).toBeUndefined();
    expect(openWatch(client).from).toBe("6");
    expect(calls).toEqual(["+x", "connected", "away", "x>restored", "connected"]);
    expect(warnings()).toHaveLength(1);
  });

  test("a server that closes each watch at once is retried with growing pauses", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [], resourceVersion: "5" });
    const { clock } = start(client);
    await settle();
    for (let n = 0; n < 5; n++) {
      openWatch(client).end();
      await clock.advance(0);
      await clock.advance(clock.nextMs() ?? 0);
    }
    expect(client.watches).toHaveLength(6);
    expect(clock.now() - 1_000_000).toBe(250 + 500 + 1_000 + 2_000 + 4_000);
  });

  test("a server that repeatedly sends a bookmark and closes is retried with growing pauses, too", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [], resourceVersion: "5" });
    const { clock } = start(client);
    await settle();
    for (let n = 0; n < 5; n++) {
      openWatch(client).send("BOOKMARK", { metadata: { name: "", resourceVersion: `${90 + n}` } });
      openWatch(client).end();
      await clock.advance(clock.nextMs() ?? 0);
      await clock.advance(clock.nextMs() ?? 0);
    }
    expect(clock.now() - 1_000_000).toBeGreaterThanOrEqual(250 + 500 + 1_000 + 2_000 + 4_000);
  });

  test("an invalid event is an error, and a new list follows", async () => {
    const client = new FakeClient();
    client.lists.push(
      { items: [node("a", "1", "x")], resourceVersion: "5" },
      { items: [node("a", "6", "y")], resourceVersion: "6" },
    );
    const { calls, clock, informer } = start(client);
    await settle();
    openWatch(client).end(new BrokenWatchError("Cannot parse a line of the watch"));
    await settle();
    expect(informer.connected).toBe(false);
    await clock.advance(250);
    expect(calls).toEqual(["+x", "connected", "away", "x>y", "connected"]);
    expect(openWatch(client).from).toBe("6");
  });

  test("if only watching is forbidden, a list each minute finds changes until it is allowed", async () => {
    const client = new FakeClient();
    const forbidden = new KubeError(403, "Forbidden", "nodes is forbidden");
    client.lists.push(
      { items: [node("a", "1", "x")], resourceVersion: "5" },
      { items: [node("a", "6", "y")], resourceVersion: "6" },
    );
    client.watchFailures.push(...Array.from({ length: 11 }, () => forbidden));
    const { clock, informer } = start(client);
    await settle();
    expect(informer.isRefused).toBe(true);
    await clock.advance(59_000);
    expect([client.listCount, informer.get("a")]).toEqual([1, "x"]);
    await clock.advance(17_000);
    expect([client.listCount, informer.get("a")]).toEqual([2, "y"]);
    await clock.advance(60_000);
    expect([client.listCount, informer.connected, informer.isRefused]).toEqual([2, true, false]);
  });

  test.each([-7 * 3_600_000, 7 * 3_600_000])(
    "setting the wall clock by %p ms does not change pauses",
    async (byMs) => {
      const client = new FakeClient();
      client.lists.push(new Error("refused"), { items: [], resourceVersion: "5" });
      const { clock, informer } = start(client);
      await settle();
      clock.setWall(byMs);
      await clock.advance(249);
      expect(informer.connected).toBe(false);
      await clock.advance(1);
      expect(informer.connected).toBe(true);
    },
  );

  test("Retry-After is the shortest pause", async () => {
    const client = new FakeClient();
    client.lists.push(new KubeError(429, "TooManyRequests", "slow down", 7_000), {
      items: [],
      resourceVersion: "5",
    });
    const { clock, informer } = start(client);
    await clock.advance(6_999);
    expect(informer.synced).toBe(false);
    await clock.advance(1);
    expect(informer.synced).toBe(true);
  });

  test("a missing or forbidden kind counts as answered, not as synced, and is retried", async () => {
    const client = new FakeClient();
    client.lists.push(new KubeError(404, "NotFound", "the server could not find the requested resource"), {
      items: [],
      resourceVersion: "5",
    });
    const { clock, informer } = start(client);
    await informer.whenAnswered();
    expect(informer.synced).toBe(false);
    expect(informer.lastError).toContain("404 NotFound");
    await clock.advance(250);
    expect(informer.synced).toBe(true);
    expect(informer.lastError).toBeUndefined();
  });

  test("an invalid object is logged and left out; its last valid version stays", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [node("a", "1", "x"), node("b", "2", "bad")], resourceVersion: "5" });
    const { calls, log, informer } = start(client, (object) => {
      const label = object.metadata.labels?.label ?? "";
      if (label === "bad") throw new Error("spec.ports: expected a list");
      return label;
    });
    await settle();
    openWatch(client).send("MODIFIED", node("a", "6", "bad"));
    openWatch(client).send("ADDED", node("c", "7", "z"));
    await settle();
    expect(calls).toEqual(["+x", "connected", "+z"]);
    expect(informer.get("a")).toBe("x");
    expect(log.lines.filter((line) => line.includes("spec.ports: expected a list"))).toHaveLength(2);
  });

  test("a handler's exception is thrown again outside the reflector, and no handler is called after it", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [node("a", "1", "x")], resourceVersion: "5" });
    const clock = new ManualClock();
    const log = keptLog();
    const informer = createInformer(client, {
      resource: resources.nodes,
      project: (object) => object.metadata.name,
      log,
      signal: new AbortController().signal,
      clock,
    });
    const calls: string[] = [];
    informer.subscribe({
      changed: () => {
        throw new Error("first handler broke");
      },
      removed: () => {},
    });
    informer.subscribe({ changed: (after) => calls.push(after), removed: () => {} });
    await settle();
    await expect(clock.advance(0)).rejects.toThrow("first handler broke");
    expect(calls).toEqual([]);
    expect(log.lines).toEqual([]);
  });

  test("freshSince() lists again while the watch is open, and reports only changes", async () => {
    const client = new FakeClient();
    client.lists.push(
      { items: [node("a", "1", "x"), node("b", "2", "y")], resourceVersion: "5" },
      { items: [node("a", "1", "x"), node("c", "7", "z")], resourceVersion: "9" },
    );
    const { calls, informer, clock } = start(client);
    await settle();
    await clock.advance(10);
    let isFresh = false;
    void informer.freshSince(clock.steady()).then(() => {
      isFresh = true;
    });
    expect(isFresh).toBe(false);
    await settle();
    expect([isFresh, client.listCount, openWatch(client).from]).toEqual([true, 2, "9"]);
    expect(calls).toEqual(["+x", "+y", "connected", "+z", "-y"]);
    await informer.freshSince(clock.steady());
    expect(client.listCount).toBe(2);
  });

  test("freshSince() waits for a successful list with the usual pauses, and ends a current pause", async () => {
    const client = new FakeClient();
    const away = new Error("refused");
    client.lists.push(away, away, away, { items: [node("a", "1", "x")], resourceVersion: "5" });
    const { calls, informer, clock } = start(client);
    await settle();
    await clock.advance(100);
    let isFresh = false;
    void informer.freshSince(clock.steady()).then(() => {
      isFresh = true;
    });
    await settle();
    expect([isFresh, client.listCount]).toEqual([false, 2]);
    await clock.advance(500 + 1_000);
    expect([isFresh, client.listCount]).toEqual([true, 4]);
    expect(calls).toEqual(["+x", "connected"]);
  });

  test("no requests or calls after the signal aborts", async () => {
    const client = new FakeClient();
    client.lists.push({ items: [], resourceVersion: "5" });
    const { clock, calls, abort } = start(client);
    await settle();
    const watch = openWatch(client);
    abort.abort();
    watch.send("ADDED", node("late", "9", "late"));
    await clock.advance(60_000);
    expect(calls).toEqual(["connected"]);
    expect(client.watches).toHaveLength(1);
    expect(clock.nextMs()).toBeUndefined();
  });
});

test.each([
  [1, 0, 250],
  [1, 1, 125],
  [4, 0, 2_000],
  [7, 0, 15_000],
  [1_000, 0.5, 11_250],
])("backoffMs(%d failures, random %d) is %d", (failures, random, expected) => {
  expect(backoffMs(failures, random)).toBe(expected);
});
