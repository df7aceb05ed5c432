import { expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { waitForPods } from "./pods.ts";

const namespace = "metallb-system";
const terminating = { deletionTimestamp: "2026-01-01T00:00:00Z" };

function cleanupWith(...names: string[]) {
  const [client, clock] = [new MemoryApi(), new ManualClock()];
  const put = (name: string, more = {}) =>
    client.put(resources.pods, {
      metadata: { name, namespace, labels: { app: "metallb", component: "speaker" }, ...more },
    });
  for (const name of names) put(name);
  const said: string[] = [];
  const say = (text: string) => said.push(text);
  waitForPods(client, (ms) => new Promise((resolve) => clock.after(ms, resolve)), say).then(
    () => say("done"),
    (error) => say(error.message),
  );
  return { clock, said, put, end: (name: string) => client.remove(resources.pods, name, namespace) };
}

test("without Pods there is no wait", async () => {
  const { clock, said } = cleanupWith();
  await clock.advance(0);
  expect(said).toEqual(["done"]);
});

test("an evicted Pod is no obstacle", async () => {
  const client = new MemoryApi();
  const metadata = { name: "a", namespace, labels: { app: "metallb", component: "controller" } };
  client.put(resources.pods, { metadata, status: { phase: "Failed" } });
  expect(
    await waitForPods(client, () => Promise.reject(new Error("it waits")), console.warn),
  ).toBeUndefined();
});

test("it waits while a slow garbage collector deletes the Pods, and until they have ended", async () => {
  const names = ["a", "b", "c"];
  const { clock, said, put, end } = cleanupWith(...names);
  for (const name of names) {
    await clock.advance(4_000);
    put(name, terminating);
  }
  await clock.advance(30_000);
  expect(said).toEqual([expect.stringMatching(/^Waiting .*3/)]);
  for (const name of names) await end(name);
  await clock.advance(1_000);
  expect(said.slice(1)).toEqual(["done"]);
});

test("an installation that replaces a Pod still runs", async () => {
  const { clock, said, put } = cleanupWith("a", "b");
  put("a", terminating);
  await clock.advance(6_000);
  expect(said).toEqual([expect.stringContaining("MetalLB still runs (metallb-system/b)")]);
});

test("a Pod on a dead node is named, and the user is not told to uninstall again", async () => {
  const { clock, said, put } = cleanupWith("a");
  put("a", terminating);
  await clock.advance(61_000);
  expect(said.at(-1)).toMatch(/do not end \(metallb-system\/a\).*--force/);
});
