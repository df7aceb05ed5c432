import { expect, test } from "bun:test";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi, settle } from "#k8s/testing/mod.ts";
import { UninstallWatch } from "./uninstall.ts";

const namespace = "metallb-system";
const all = ["controller-1", "speaker-1", "speaker-2"];

function pod(name, deletionTimestamp) {
  const container = { name: name.split("-")[0], image: name, env: [{ name: "METALLB_POD_NAME" }] };
  const metadata = { name, namespace, uid: name, deletionTimestamp };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [container] } };
}

/** The API server refuses new requests before the Pods are deleted, as it does in an uninstall. */
async function isUninstalled({
  existing = all,
  deleted,
  deletedLater = [],
  isLikely = true,
  isWatchBroken = false,
}) {
  const client = new MemoryApi();
  const clock = new ManualClock();
  for (const name of existing) client.put(resources.pods, pod(name));
  const watch = new UninstallWatch({ client, namespace, clock, log: keptLog() });
  await settle();
  const refusal = new KubeError(401, "Unauthorized", "Unauthorized");
  for (const request of ["list", "pages", "watch"])
    client[request] = () => {
      throw refusal;
    };
  if (isWatchBroken) for (const open of client.watches) open.end(refusal);
  for (const name of deleted) client.put(resources.pods, pod(name, "2030-01-01T00:00:00Z"));
  const result = watch.isUninstalled(Promise.resolve(isLikely));
  await clock.advance(2_500);
  for (const name of deletedLater) client.put(resources.pods, pod(name, "2030-01-01T00:00:00Z"));
  await clock.advance(2_000);
  watch.stop();
  return result;
}

test("the deletion of all our Pods is an uninstall, whatever else runs in the namespace", async () => {
  expect(await isUninstalled({ existing: [...all, "nginx-1"], deleted: all })).toBe(true);
});

test.each([true, false])(
  "the controller's Pods may follow seconds later if the DaemonSet is gone: %p",
  async (isLikely) => {
    expect(
      await isUninstalled({ deleted: ["speaker-1", "speaker-2"], deletedLater: ["controller-1"], isLikely }),
    ).toBe(isLikely);
  },
);

test.each([
  ["one speaker restarts", { deleted: ["speaker-1"] }],
  ["all speakers restart, and the controller has another image", { deleted: ["speaker-1", "speaker-2"] }],
  ["another speaker runs without a controller", { deleted: ["controller-1", "speaker-1"] }],
  ["the watch is broken", { deleted: all, isWatchBroken: true }],
  ["no Pod of ours was ever seen", { existing: [], deleted: [] }],
])("a refusal is no uninstall if %s", async (_, scenario) => {
  expect(await isUninstalled(scenario)).toBe(false);
});
