import { expect, test } from "bun:test";
import { type KubeObject, resources, systemClock } from "#k8s/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { provideMemberlistSecret } from "../../controller/memberlist_secret.ts";

const namespace = "default";
const log = { debug() {}, info() {}, warn() {}, error() {} };

test("the ring's key is created once, belongs to the Deployment, and is never changed", async () => {
  const api = createApiServer({ now: () => Date.parse("2026-01-02T03:04:05Z") });
  const { client } = api;
  const pod = { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "c", image: "i" }] } };
  const deployment = await client.create(resources.deployments, {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "controller", namespace },
    spec: { selector: { matchLabels: { app: "a" } }, template: pod },
  });
  const parts = { client, namespace, log, clock: systemClock, signal: new AbortController().signal };
  const options = { secretName: "memberlist", deployment: "controller" };
  await provideMemberlistSecret(options, parts);
  const made = await client.get(resources.secrets, "memberlist", namespace);
  expect(made.metadata.ownerReferences?.map(({ uid }) => uid)).toEqual([deployment.metadata.uid ?? ""]);
  const { secretkey = "" } = made.data as Record<string, string>;
  expect(Buffer.from(secretkey, "base64").toString()).toMatch(/^[A-Za-z0-9+/]{22}$/);

  // Another replica and a second call both find it.
  const clock = new ManualClock();
  void provideMemberlistSecret(options, { ...parts, clock });
  await clock.advance(5_000);
  const again: KubeObject = await client.get(resources.secrets, "memberlist", namespace);
  expect(again.metadata.resourceVersion).toBe(made.metadata.resourceVersion);
  api.close();
});

test("the ring's key of a removed installation is replaced once it is deleted", async () => {
  const api = createApiServer({ now: () => Date.parse("2026-01-02T03:04:05Z") });
  const { client } = api;
  const metadata = { name: "memberlist", namespace };
  await client.create(resources.secrets, {
    apiVersion: "v1",
    kind: "Secret",
    metadata,
    data: { secretkey: "b2xk" },
  });
  const clock = new ManualClock();
  const parts = { client, namespace, log, clock, signal: new AbortController().signal };
  void provideMemberlistSecret({ secretName: "memberlist" }, parts);
  await clock.advance(6_000);
  await client.remove(resources.secrets, "memberlist", namespace);
  await clock.advance(6_000);
  const { data } = await client.get(resources.secrets, "memberlist", namespace);
  expect(data).not.toEqual({ secretkey: "b2xk" });
  api.close();
});

test("without its Deployment the ring's key is still created", async () => {
  const api = createApiServer({ now: () => Date.parse("2026-01-02T03:04:05Z") });
  const { client } = api;
  const parts = { client, namespace, log, clock: systemClock, signal: new AbortController().signal };
  await provideMemberlistSecret({ secretName: "memberlist", deployment: "gone" }, parts);
  const { metadata, data } = await client.get(resources.secrets, "memberlist", namespace);
  expect(metadata.ownerReferences).toBeUndefined();
  expect(data).toHaveProperty("secretkey");
  api.close();
});
