/**
 * Removes every right of k8s/manifests/base/rbac.yaml in turn, with the sandbox API's own
 * RBAC. Nothing crashes, everything that does not need the right continues, the right is named, and all
 * recovers when it is back.
 */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { Accounts, ownNamespace, type Right, VirtualCluster } from "./virtual/mod.ts";

const cluster = new VirtualCluster();
await cluster.prepare();
const accounts = await Accounts.create(cluster.api);
cluster.accounts = accounts;

/** Rights that are not used in this setup; tests/e2e/rights_test.ts uses each of them. */
const elsewhere: readonly RegExp[] = [
  // Used where the webhooks are served, and the ring's key is created.
  /^controller \w+ (validatingwebhookconfigurations|customresourcedefinitions|secrets)$/,
  // Used where the controller has several replicas.
  /^controller \w+ (leases|deployments)$/,
  // With a router that answers.
  /^speaker (create|delete) (servicebgpstatuses|bgpsessionstates)$/,
  /^speaker patch (servicebgpstatuses|bgpsessionstates)\/status$/,
  // Used once, at the start: each component reads its own Pod.
  /^(controller|speaker) get pods$/,
  // With a reservation, or a change that is rejected.
  /^controller patch (ipaddresspools|l2advertisements|bgpadvertisements|bgppeers|bfdprofiles|communities)$/,
  // Optional, for the condition Ready: tests/cluster/api/ready_test.ts runs without them.
  /^controller patch (l2advertisements|bgpadvertisements|bgppeers|bfdprofiles|communities)\/status$/,
  // Optional too, for the speakers' reports.
  /^controller patch configurationstates$/,
  // Optional too: controller/incidents/recorder_test.ts runs without them.
  /^controller \w+ configmaps$/,
  // With metallb.io/endpoints-from.
  /^controller (create|patch|delete) endpointslices$/,
  // Used once, when a speaker stops: speaker/cluster/successor_test.ts runs without it.
  /^speaker list daemonsets$/,
  // When the last pool is gone.
  /^speaker get customresourcedefinitions$/,
];

/**
 * Without these a new Service gets no address: it cannot be listed or written, or its endpoints are unknown.
 */
const vital: ReadonlySet<string> = new Set([
  "controller list services",
  "controller watch services",
  "controller patch services/status",
  "speaker list services",
  "speaker watch services",
  "speaker list endpointslices",
  "speaker watch endpointslices",
]);

const called = ({ part, verb, resource }: Right) => `${part} ${verb} ${resource}`;
const isElsewhere = (right: Right) => elsewhere.some((pattern) => pattern.test(called(right)));

let consolePort = 0;
let count = 0;
const nextName = () => `svc-${++count}`;

beforeAll(async () => {
  await cluster.pool("pool", "10.0.0.0/16");
  await cluster.advertise();
  await cluster.serve("before");
  consolePort = (await cluster.startController()).port;
  cluster.api.addToken("reader", { username: "reader", groups: ["system:masters"] });
  await cluster.startSpeaker();
  await cluster.pass(30);
}, 60_000);
afterAll(() => cluster.stop());

async function isServed(name: string): Promise<boolean> {
  const address = await cluster.addressOf(name);
  return address !== undefined && cluster.dataPlane.owned.has(address);
}

async function isDenied({ part, verb, resource }: Right): Promise<boolean> {
  const line = `metallb_k8s_client_forbidden{verb="${verb}",resource="${resource}"} 1`;
  return (await cluster.metrics(part)).includes(line);
}

const isAlwaysUsed = ({ resource }: Right): boolean => !resource.endsWith("reviews") && resource !== "events";

/** Makes the component use the missing right. */
async function provoke({ part, verb, resource }: Right): Promise<void> {
  if (resource === "events" && (verb === "list" || verb === "watch")) {
    // Events are read for a Service that somebody looks at. The answer may wait for virtual time.
    const url = `http://127.0.0.1:${consolePort}/api/v1/services/default/before`;
    const answer = fetch(url, { headers: { Authorization: "Bearer reader" } });
    while (Bun.peek.status(answer) === "pending") await cluster.pass(0.01);
    await cluster.pass(1);
  }
  if (verb === "watch") accounts.break();
  else if (verb === "list") accounts.break({ part, resource });
  else if (resource.endsWith("reviews")) await cluster.look();
  else if (resource.startsWith("configurationstates")) {
    for (const name of ["controller", "speaker-node1"])
      await cluster.client.remove(resources.configurationStates, name, ownNamespace).catch(() => {});
  } else if (resource === "events" && verb === "patch") {
    // A repeated event raises the count of the first.
    for (const address of ["192.0.2.1", "192.0.2.2", "192.0.2.1"]) {
      await cluster.client.patch(resources.services, { name: "outside", namespace: "default" }, "merge", {
        metadata: { annotations: { "metallb.io/loadBalancerIPs": address } },
      });
      await cluster.pass(2);
    }
    for (const ready of [false, true]) {
      await cluster.endpoint("before", ready);
      await cluster.pass(2);
    }
  }
}

describe("without the right", () => {
  const rights = accounts.rights();

  test("every right is removed in this test, or used in another", () => {
    expect(rights.filter((right) => !isElsewhere(right)).length).toBeGreaterThan(60);
    for (const pattern of elsewhere) expect(rights.some((right) => pattern.test(called(right)))).toBe(true);
  });

  for (const right of rights.filter((one) => !isElsewhere(one))) {
    test(`${called(right)}`, async () => {
      if (right.resource === "events" && right.verb === "patch")
        if (!(await cluster.addressOf("outside").catch(() => undefined)))
          await cluster.serve("outside").catch(() => {});
      const gone = nextName();
      await cluster.serve(gone);
      await cluster.pass(1);
      await using missing = new AsyncDisposableStack();
      missing.defer(await accounts.take(right));
      await provoke(right);
      const name = nextName();
      await cluster.serve(name);
      if (right.verb === "delete") await cluster.client.remove(resources.services, gone, "default");
      await cluster.pass(20);
      expect([called(right), await isDenied(right)]).toEqual([called(right), true]);
      expect(await isServed("before")).toBe(true);
      if (!vital.has(called(right)))
        expect([called(right), await isServed(name)]).toEqual([called(right), true]);

      await missing.disposeAsync();
      // A right that is used only at times is available again when it is needed.
      if (!isAlwaysUsed(right)) await provoke(right);
      await cluster.serve(nextName());
      await cluster.pass(75);
      expect([called(right), await isDenied(right)]).toEqual([called(right), false]);
      expect(await isServed(name)).toBe(true);
      expect(await isServed("before")).toBe(true);
      for (const one of [...(right.verb === "delete" ? [] : [gone]), name, `svc-${count}`])
        await cluster.client.remove(resources.services, one, "default");
      await cluster.pass(15);
    });
  }
});
