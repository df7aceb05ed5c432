import { expect, test } from "bun:test";
import { assert } from "#core/bytes/mod.ts";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { KubeError } from "#k8s/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { UserActions } from "./user_actions.ts";

const node = { kind: "Node", metadata: { name: "node1" } };

function previewDeletion(remove: () => Promise<void>, { state } = new TestCluster()) {
  const connection = { namespace: "metallb-system", as: () => ({ get: async () => node, remove }) };
  const change = { what: "delete", target: { kind: "Node", name: "node1" } };
  return new UserActions(connection, state, new ManualClock()).preview("token", change);
}

test.each([
  ["away", new Error("no answer within 5 s")],
  ["away", Object.assign(new TypeError("Unable to connect"), { code: "ECONNREFUSED" })],
  ["forbidden", new KubeError(403, "Forbidden", "cannot delete nodes")],
])("a failed request is refused as %s", async (code, error) => {
  const outcome = await previewDeletion(() => Promise.reject(error));
  expect(outcome).toEqual({ ok: false, refusal: { code, message: error.message } });
});

test("a failed assertion is thrown, and is not blamed on the API server", async () => {
  const cluster = new TestCluster();
  cluster.state.after = () => assert(false, "a planted bug");
  await expect(previewDeletion(async () => {}, cluster)).rejects.toThrow("a planted bug");
});
