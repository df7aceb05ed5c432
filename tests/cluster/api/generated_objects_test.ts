/** The property test of `tests/property/objects` claims that the API server accepts its objects. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import fc from "fast-check";
import { connectKubernetes, type KubeClient, resources } from "#k8s/mod.ts";
import { generators } from "../../property/objects/generators.ts";
import { create, remove } from "../../property/objects/write.ts";
import { ownNamespace } from "../../simulation/objects.ts";
import { ControlPlane } from "../harness/control_plane.ts";

const missing = ControlPlane.missing();
setDefaultTimeout(600_000);

describe.skipIf(missing !== undefined)(`the API server${missing ? `: needs ${missing}` : ""}`, () => {
  let plane: ControlPlane;
  let client: KubeClient;

  beforeAll(async () => {
    // No controller manager runs, which would create the ServiceAccounts of Pods.
    plane = await ControlPlane.start(undefined, { "disable-admission-plugins": "ServiceAccount" });
    ({ client } = await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" }));
    await client.create(resources.namespaces, {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: ownNamespace },
    });
  });
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test.each(Object.keys(generators))("accepts each generated %s", async (kind) => {
    const refusals = new Set<string>();
    for (const object of fc.sample(generators[kind], { numRuns: 400, seed: 1 })) {
      await create(client, object).catch(({ message }) => refusals.add(message));
      await remove(client, object).catch(({ message }) => refusals.add(message));
    }
    expect([...refusals]).toEqual([]);
  });
});
