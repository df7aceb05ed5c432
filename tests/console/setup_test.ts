/** What stands in the way of a first address: missing rights, another writer, and speakers that cannot ask. */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { Setup } from "#controller/console/setup.ts";
import { speakerPort } from "#controller/options.ts";
import { TestCluster as MadeUpCluster } from "#core/cluster/testing/mod.ts";
import { resources, systemClock } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { rbac } from "../support/rbac.ts";
import { origin, seen } from "./client.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";

const form = { protocol: "layer2", pool: "mine", addresses: "198.51.100.0/28" };

/** Logs in. The result posts a form, or without one gets the page. It follows a redirect, and confirms a preview. */
async function browser(
  send: (url: string, init: RequestInit) => Promise<Response>,
  at: string,
  token: string,
) {
  let cookie = "";
  async function open(path: string, fields?: object) {
    const post = fields && { method: "POST", body: new URLSearchParams(fields) };
    const answer = await send(at + path, {
      ...post,
      headers: { Origin: at, Cookie: cookie },
      redirect: "manual",
    });
    cookie ||= answer.headers
      .getSetCookie()
      .map((line) => line.split(";")[0])
      .join("; ");
    const next = answer.headers.get("Location");
    if (next) return await open(next);
    const html = await answer.text();
    const [, outcome] = /name="outcome" value="([^"]+)"/.exec(html) ?? [];
    return outcome ? await open(path, { ...fields, outcome }) : { status: answer.status, text: seen(html) };
  }
  await open("/login", { token });
  return open;
}

describe("with few rights", () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await TestCluster.start();
    await cluster.startController();
  });
  afterEach(() => cluster.stop());

  async function userWhoCreates(...kinds: string[]) {
    const rules = [{ apiGroups: [""], resources: ["services"], verbs: ["list"] }];
    for (const kind of kinds)
      rules.push({ apiGroups: ["", "metallb.io"], resources: [kind], verbs: ["create"] });
    await cluster.client.create(rbac("clusterroles", "ClusterRole"), { metadata: { name: "few" }, rules });
    await cluster.client.create(rbac("clusterrolebindings", "ClusterRoleBinding"), {
      metadata: { name: "few" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "few" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "few" }],
    });
    cluster.api.addToken("token-few", { username: "few", groups: [] });
    return await browser(fetch, `http://127.0.0.1:${cluster.controller.port}`, "token-few");
  }
  const count = async (resource) => (await cluster.client.list(resource)).items.length;

  test("a reader is told which role is needed, and cannot start a test", async () => {
    const open = await userWhoCreates();
    for (const path of ["/", "/setup"]) expect((await open(path)).text).toContain("metallb-console-admin");
    expect((await open("/setup")).text).not.toContain("Preview");
    expect((await open("/setup/test", form)).status).toBe(403);
  });

  test("who may create pools may also ask the network", async () => {
    await cluster.pool("first", ["192.0.2.0/28"]);
    const open = await userWhoCreates("ipaddresspools");
    await eventually("the pool is known", async () => (await open("/pools/first")).status === 200);
    const { text } = await open("/diagnostics/probe", { node: "node1", address: "192.0.2.1" });
    expect(text).toContain("The speaker on node1 does not answer");
  });

  test("nothing is created if the last object would be refused", async () => {
    const { text } = await (await userWhoCreates("l2advertisements"))("/setup", form);
    expect(text).toMatch(/IPAddressPool mine was not created. Nothing was created.*does not have permission/);
    expect(await count(resources.l2Advertisements)).toBe(0);
  });

  test("no Service is made for the test by a user who could not delete it", async () => {
    const { text } = await (await userWhoCreates("l2advertisements", "ipaddresspools", "services"))(
      "/setup",
      form,
    );
    expect(text).toMatch(/the test is not complete.*permission to create and delete Services/);
    expect([
      await count(resources.ipAddressPools),
      (await cluster.client.list(resources.services, { namespace: ownNamespace })).items,
    ]).toEqual([1, []]);
  });
});

test("if a write fails after the dry runs, the page says what exists", async () => {
  const size = { services: 0, nodes: 0 };
  const api = await fillCluster(size);
  const { app, stop } = await openRealConsole(api, size, 0);
  const create = api.client.create.bind(api.client);
  // Somebody else is faster with a pool of that name.
  api.client.create = async (resource, object, options) => {
    if (object.kind === "IPAddressPool" && !options?.dryRun)
      await create(resource, { ...object, spec: { addresses: ["203.0.113.0/28"] } });
    return create(resource, object, options);
  };
  try {
    const { text } = await (await browser(app.request, origin, realToken))("/setup", form);
    expect(text).toMatch(
      /IPAddressPool mine was not created. These were created, and stay: L2Advertisement mine\./,
    );
  } finally {
    stop();
    api.close();
  }
});

describe("speakers that refuse a scan", () => {
  /** Each answer is that of one speaker, on an address of loopback. */
  async function suggestion(...answers: [status: number, body: object][]) {
    const cluster = new MadeUpCluster();
    const facts = { interfaces: [{ name: "eth0", connected: ["192.0.2.0/24"] }], isTruncated: false };
    const servers = answers.map(([status, body], index) => {
      const hostname = `127.${1 + (process.pid % 250)}.74.${index + 1}`;
      cluster.node(hostname, { internalIPs: [`192.0.2.${index + 11}`] }).speaker(hostname, { facts });
      return Bun.serve({ hostname, port: speakerPort, fetch: () => Response.json(body, { status }) });
    });
    const context = {
      loop: cluster.configure(),
      clock: systemClock,
      options: {},
    };
    try {
      return await new Setup(context, {}, {}).suggest({ mayAsk: true });
    } finally {
      await Promise.all(servers.map((server) => server.stop(true)));
    }
  }
  const refusal = [422, { error: "the request must be …" }];

  test("leave the range unchecked", async () => {
    const { range, checkedBy } = await suggestion(refusal, refusal);
    expect([range, checkedBy]).toEqual(["192.0.2.240-192.0.2.250", undefined]);
  });

  test("are passed over for another one", async () => {
    const { range, checkedBy } = await suggestion(refusal, [200, { used: ["192.0.2.250"] }]);
    expect([range, checkedBy]).toEqual(["192.0.2.239-192.0.2.249", expect.stringMatching(/\.2$/)]);
  });
});
