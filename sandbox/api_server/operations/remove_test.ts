import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import type { KubeObject } from "../object.ts";
import { type Caller, service, type TestApi, testApi } from "../testing/mod.ts";

let sandbox: TestApi;
let call: Caller;

beforeEach(() => {
  sandbox = testApi();
  call = sandbox.call;
});
afterEach(() => sandbox.api.close());

const servicesPath = "/api/v1/namespaces/default/services";

describe("delete", () => {
  test("a delete answers Success, and 404 the second time", async () => {
    await call("POST", servicesPath, service("web"));
    const { body } = await call("DELETE", `${servicesPath}/web`);
    expect(body).toMatchObject({
      kind: "Status",
      status: "Success",
      details: { name: "web", kind: "services" },
    });
    expect((await call("DELETE", `${servicesPath}/web`)).status).toBe(404);
  });

  test("a deleted object waits for its finalizers, accepts no new ones, and is removed with the last", async () => {
    const path = "/api/v1/namespaces/default/configmaps";
    await call("POST", path, { metadata: { name: "a", finalizers: ["example.com/x"] } });
    const deleted = await call("DELETE", `${path}/a`);
    expect(deleted.body.metadata.deletionTimestamp).toBe("2026-01-02T03:04:05Z");
    const more = await call(
      "PATCH",
      `${path}/a`,
      { metadata: { finalizers: ["example.com/x", "example.com/y"] } },
      "merge",
    );
    expect(more.body.message).toContain("no new finalizers can be added if the object is being deleted");
    expect((await call("GET", `${path}/a`)).status).toBe(200);
    await call("PATCH", `${path}/a`, { metadata: { finalizers: null } }, "merge");
    expect((await call("GET", `${path}/a`)).status).toBe(404);
  });

  describe("of a Pod", () => {
    const path = "/api/v1/namespaces/default/pods";
    const pod = (name: string, nodeName?: string) =>
      call("POST", path, { metadata: { name }, spec: { nodeName, containers: [{ name: "c", image: "c" }] } });
    const graceOf = async (name: string) => {
      const { deletionTimestamp, deletionGracePeriodSeconds } = (await call("GET", `${path}/${name}`)).body
        .metadata;
      return [deletionTimestamp, deletionGracePeriodSeconds];
    };
    const names = async () =>
      (await call("GET", path)).body.items.map(({ metadata }: KubeObject) => metadata.name);
    beforeEach(() => call("POST", "/api/v1/nodes", { metadata: { name: "node1" } }));

    test("a deleted Pod waits for the node's kubelet, which ends it with a grace period of 0", async () => {
      await pod("web", "node1");
      await call("DELETE", `${path}/web`);
      expect(await graceOf("web")).toEqual(["2026-01-02T03:04:35Z", 30]);
      await call("DELETE", `${path}/web?gracePeriodSeconds=0`);
      expect(await names()).toEqual([]);
    });

    test("a repeated delete can only shorten the grace period", async () => {
      await pod("web", "node1");
      await call("DELETE", `${path}/web`, { gracePeriodSeconds: 20 });
      await call("DELETE", `${path}/web`);
      await call("DELETE", `${path}/web`, { gracePeriodSeconds: 25 });
      expect(await graceOf("web")).toEqual(["2026-01-02T03:04:25Z", 20]);
      await call("DELETE", `${path}/web`, { gracePeriodSeconds: 5 });
      expect(await graceOf("web")).toEqual(["2026-01-02T03:04:10Z", 5]);
    });

    test("a Pod without a kubelet is removed at once: without a node, finished, or on a missing node", async () => {
      await pod("unbound");
      await pod("ended", "node1");
      await call("PATCH", `${path}/ended/status`, { status: { phase: "Succeeded" } }, "merge");
      await pod("elsewhere", "node2");
      for (const name of ["unbound", "ended", "elsewhere"]) await call("DELETE", `${path}/${name}`);
      expect(await names()).toEqual([]);
    });

    test("a Pod is removed with its Node", async () => {
      await pod("runs", "node1");
      await pod("terminates", "node1");
      await pod("stays", "node2");
      await call("DELETE", `${path}/terminates`);
      await call("DELETE", "/api/v1/nodes/node1");
      expect(await names()).toEqual(["stays"]);
    });

    test("a Pod waits for both kubelet and finalizers", async () => {
      for (const name of ["a", "b"]) {
        await pod(name, "node1");
        await call("PATCH", `${path}/${name}`, { metadata: { finalizers: ["example.com/x"] } }, "merge");
        await call("DELETE", `${path}/${name}`);
      }
      const release = { metadata: { finalizers: null } };
      await call("PATCH", `${path}/a`, release, "merge");
      await call("DELETE", `${path}/b?gracePeriodSeconds=0`);
      expect(await names()).toEqual(["a", "b"]);
      await call("DELETE", `${path}/a?gracePeriodSeconds=0`);
      await call("PATCH", `${path}/b`, release, "merge");
      expect(await names()).toEqual([]);
    });

    test("a grace period that is no whole number is refused", async () => {
      await pod("web", "node1");
      const { status, body } = await call("DELETE", `${path}/web?gracePeriodSeconds=soon`);
      expect([status, body.message]).toEqual([400, 'gracePeriodSeconds: "soon" is not a whole number']);
    });
  });

  test("preconditions are checked", async () => {
    await call("POST", servicesPath, service("web"));
    const { status, body } = await call("DELETE", `${servicesPath}/web`, { preconditions: { uid: "other" } });
    expect(status).toBe(409);
    expect(body.message).toContain("Precondition failed: UID in precondition: other");
  });

  test("a selection can be deleted", async () => {
    const path = "/api/v1/namespaces/default/configmaps";
    for (const name of ["a", "b", "c"]) {
      await call("POST", path, { metadata: { name, labels: { half: name < "c" ? "one" : "two" } } });
    }
    const { body } = await call("DELETE", `${path}?labelSelector=half%3Done`);
    expect(body.items).toHaveLength(2);
    expect((await call("GET", path)).body.items).toHaveLength(1);
  });

  test("a namespace is deleted with its objects, and waits for those with finalizers", async () => {
    await call("POST", "/api/v1/namespaces", { metadata: { name: "x" } });
    await call("POST", "/api/v1/namespaces/x/services", { ...service("web") });
    await call("POST", "/api/v1/namespaces/x/configmaps", {
      metadata: { name: "a", finalizers: ["example.com/x"] },
    });
    await call("DELETE", "/api/v1/namespaces/x");
    expect((await call("GET", "/api/v1/namespaces/x")).body.status).toMatchObject({ phase: "Terminating" });
    expect((await call("GET", "/api/v1/namespaces/x/services/web")).status).toBe(404);
    const late = await call("POST", "/api/v1/namespaces/x/configmaps", { metadata: { name: "b" } });
    expect(late.status).toBe(403);
    expect(late.body.message).toContain("because it is being terminated");
    await call("PATCH", "/api/v1/namespaces/x/configmaps/a", { metadata: { finalizers: [] } }, "merge");
    expect((await call("GET", "/api/v1/namespaces/x")).status).toBe(404);
  });

  test("dependents are deleted with their owner; orphaned ones stay; foreground waits for those that block", async () => {
    const path = "/api/v1/namespaces/default/configmaps";
    const own = async (name: string, owner: KubeObject, extra: object = {}) => {
      const reference = {
        apiVersion: "v1",
        kind: "ConfigMap",
        name: owner.metadata.name,
        uid: owner.metadata.uid,
      };
      const ownerReferences = [{ ...reference, blockOwnerDeletion: true }];
      return (await call("POST", path, { metadata: { name, ownerReferences, ...extra } })).body as KubeObject;
    };
    const exists = async (name: string) => (await call("GET", `${path}/${name}`)).status === 200;
    const make = async (name: string) =>
      (await call("POST", path, { metadata: { name } })).body as KubeObject;

    const background = await make("background");
    await own("grandchild", await own("child", background));
    await call("DELETE", `${path}/background`);
    expect([await exists("child"), await exists("grandchild")]).toEqual([false, false]);

    const orphaning = await make("orphaning");
    await own("orphan", orphaning);
    await call("DELETE", `${path}/orphaning`, { propagationPolicy: "Orphan" });
    expect([await exists("orphaning"), await exists("orphan")]).toEqual([false, true]);
    expect((await call("GET", `${path}/orphan`)).body.metadata.ownerReferences).toBeUndefined();

    const foreground = await make("foreground");
    await own("blocking", foreground, { finalizers: ["example.com/x"] });
    await call("DELETE", `${path}/foreground`, { propagationPolicy: "Foreground" });
    expect([await exists("foreground"), await exists("blocking")]).toEqual([true, true]);
    await call("PATCH", `${path}/blocking`, { metadata: { finalizers: null } }, "merge");
    expect([await exists("foreground"), await exists("blocking")]).toEqual([false, false]);

    await own("late", foreground);
    expect(await exists("late")).toBe(false);
  });
});
