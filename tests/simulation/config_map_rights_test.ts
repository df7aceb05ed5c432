/** The controller and a speaker with the roles of this release, and with roles that lack the right to list one ConfigMap. */
import { expect, onTestFinished, test } from "bun:test";
import { safeModeName } from "#core/cluster/mod.ts";
import { addressRecord } from "#core/ipam/mod.ts";
import { resources } from "#k8s/mod.ts";
import { Accounts, ownNamespace, VirtualCluster } from "./virtual/mod.ts";

/** Starts a cluster in which the components may not list the ConfigMap. `grant` gives them that right. */
async function startWithoutRight(configMap: string, controllerOptions = {}) {
  const cluster = new VirtualCluster();
  onTestFinished(() => cluster.stop());
  await cluster.prepare();
  const accounts = await Accounts.create(cluster.api);
  cluster.accounts = accounts;
  const rights = accounts
    .rights()
    .filter(({ verb, resourceNames }) => verb === "list" && resourceNames?.includes(configMap));
  const restores = await Promise.all(rights.map((right) => accounts.take(right)));
  await cluster.pool("pool", "10.0.0.0/24");
  await cluster.advertise();
  await cluster.serve("web");
  const { port } = await cluster.startController(controllerOptions);
  await cluster.startSpeaker();
  await cluster.pass(3);
  cluster.api.addToken("reader", { username: "reader", groups: ["system:masters"] });
  const overview = async () => {
    const headers = { Authorization: "Bearer reader" };
    return (await fetch(`http://127.0.0.1:${port}/api/v1/overview`, { headers })).json();
  };
  const codes = async () =>
    (await overview()).problems
      .map(({ code }) => code)
      .filter((code) => /^(safe-mode|right|api)\./.test(code));
  return { cluster, codes, grant: () => Promise.all(restores.map((restore) => restore())) };
}

test("without the right, Services are served at once, and safe mode is unavailable until the right is granted", async () => {
  const { cluster, codes, grant } = await startWithoutRight(safeModeName);
  const conditions = async () => {
    const { status } = await cluster.client.get(resources.configurationStates, "speaker-node1", ownNamespace);
    return status.conditions.map(({ type }) => type);
  };
  expect(cluster.dataPlane.owned.has(await cluster.addressOf("web"))).toBe(true);
  await cluster.pass(30);
  expect(await codes()).toEqual(["safe-mode.unavailable"]);

  await cluster.client.create(resources.configMaps, {
    metadata: { name: safeModeName, namespace: ownNamespace },
  });
  await grant();
  await cluster.pass(30);
  expect(await codes()).toEqual(["safe-mode.on"]);
  expect(await conditions()).toEqual(["configReconcilerValid", "SafeMode"]);

  await cluster.client.remove(resources.configMaps, safeModeName, ownNamespace);
  await cluster.pass(2);
  expect(await codes()).toEqual([]);
  expect(await conditions()).toEqual(["configReconcilerValid"]);
});

test("a missing right for the record of addresses has a notice of its own, and leaves safe mode available", async () => {
  const { cluster, codes, grant } = await startWithoutRight(addressRecord.configMap);
  expect(cluster.dataPlane.owned.has(await cluster.addressOf("web"))).toBe(true);
  await cluster.pass(30);
  expect(await codes()).toEqual(["right.missing-optional"]);

  await grant();
  await cluster.pass(30);
  expect(await codes()).toEqual([]);
});

test("a shadow does not report the missing right", async () => {
  const { cluster, codes } = await startWithoutRight(safeModeName, { isShadow: true });
  await cluster.pass(30);
  // The controller's roles lack other rights of a shadow, so those are reported.
  expect((await codes()).filter((code) => code.startsWith("safe-mode."))).toEqual([]);
  expect(await cluster.metrics("controller")).not.toMatch(/^metallb_k8s_client_forbidden.*configmaps/m);
});
