import { expect, test } from "bun:test";
import { createInformer, resources, secretFacts } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi, settle } from "#k8s/testing/mod.ts";
import { Version } from "../status.ts";
import { SecretWatch } from "./secret_watch.ts";

const [namespace, name] = ["metallb-system", "blue-memberlist"];

async function watching(storedKey: string) {
  const [api, clock, log] = [new MemoryApi(), new ManualClock(), keptLog()];
  const store = async (key: string) => {
    await api.create(resources.secrets, { metadata: { namespace, name }, data: { secretkey: btoa(key) } });
    await settle();
  };
  const remove = async () => {
    await api.remove(resources.secrets, name, namespace);
    await settle();
  };
  await store(storedKey);
  const { signal } = new AbortController();
  const secrets = createInformer(api, {
    resource: resources.secrets,
    project: secretFacts,
    namespace,
    log,
    clock,
    signal,
  });
  const connection = {
    options: { memberlistSecretName: name },
    cluster: { secrets },
    version: new Version(),
    log,
  };
  const watch = new SecretWatch(new TextEncoder().encode("first-key"), connection);
  await settle();
  return { watch, store, remove, log };
}

test("it reports a deleted Secret and another key, until the speaker's key is restored", async () => {
  const { watch, store, remove, log } = await watching("first-key");
  expect(watch.fault).toBeUndefined();
  await remove();
  expect(watch.fault).toEqual({ name, difference: "missing" });
  await store("second-key");
  expect(watch.fault).toEqual({ name, difference: "changed" });
  await remove();
  await store("first-key");
  expect(watch.fault).toBeUndefined();
  expect(log.lines.join()).not.toMatch(/first-key|second-key/);
});

test("it ignores a Secret from which the speaker's key has not come", async () => {
  const { watch, remove } = await watching("unrelated");
  expect(watch.fault).toBeUndefined();
  await remove();
  expect(watch.fault).toBeUndefined();
});
