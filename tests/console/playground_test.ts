/** Predictions by a real controller, which writes nothing for them. */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { layer2Page } from "#core/report/mod.ts";
import { resources } from "#k8s/mod.ts";
import type { ApiServer } from "#sandbox/api_server/mod.ts";
import { words } from "#server/mod.ts";
import { seen } from "./client.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";

const { t } = words("en");
const size = { services: 6, nodes: 3, hasBgp: true };

describe("predictions in the console", () => {
  let api: ApiServer;
  let console: Awaited<ReturnType<typeof openRealConsole>>;
  let cookie: string;
  beforeEach(async () => {
    api = await fillCluster(size);
    console = await openRealConsole(api, size, size.services);
    const login = await console.app.request(`http://console/login?token=${realToken}`);
    cookie = login.headers.getSetCookie().join("; ");
  });
  afterEach(async () => {
    const { items } = await api.client.list(resources.services);
    console.stop();
    api.close();
    expect(
      items.map(({ metadata }) => metadata.name),
      "nothing was written",
    ).not.toContain("new");
  });

  const headers = () => ({ Cookie: cookie, Origin: "http://console" });
  const get = async (path: string) =>
    seen(await (await console.app.request(`http://console${path}`, { headers: headers() })).text());
  const service = (name: string, more = "", annotations = "") =>
    `apiVersion: v1\nkind: Service\nmetadata:\n  name: ${name}\n  annotations: {${annotations}}\nspec:\n  type: LoadBalancer\n  ports: [{ port: 80 }]\n${more}`;
  const attempt = async (form: Record<string, string>) => {
    const body = new URLSearchParams({ source: "text", ...form });
    const answer = await console.app.request("http://console/playground", {
      method: "POST",
      body,
      headers: headers(),
    });
    return seen(await answer.text());
  };

  test("a text that is nested too deep is refused with the limit", async () => {
    expect(await attempt({ text: service("deep", `  a: ${"[".repeat(3_000)}`) })).toContain(
      "more than 32 deep",
    );
  });

  test("a form that is too large gets a page with the limit, which is lower without a login", async () => {
    expect(await attempt({ text: service("long", `# ${"x".repeat(2 ** 20)}`) })).toContain("default/long");
    expect(await attempt({ text: "x".repeat(5 * 2 ** 20) })).toContain(t("refused.size", { limit: 4096 }));
    const body = new URLSearchParams({ token: "x".repeat(70_000) });
    const answer = await console.app.request("http://console/login", {
      method: "POST",
      body,
      headers: { Origin: "http://console" },
    });
    expect([answer.status, seen(await answer.text())]).toEqual([413, expect.stringContaining("64 KiB")]);
  });

  test("a new Service: its pool, the next free address, its announcer and its routes", async () => {
    const text = await attempt({ text: service("new") });
    expect(text).toContain(t("playground.outcome", { service: "default/new" }));
    expect(text).toMatch(
      /State Not checked Address 10\.0\.0\.7 Pool first Announced by node\d L2 3 nodes BGP backup: node\d/,
    );
    expect(text).toMatch(/10\.0\.0\.7\/32 node0, node1, node2 router everywhere 64512:7/);
  });

  test("with the policy Local only nodes with a Pod announce it", async () => {
    const text = await attempt({ text: service("new", "  externalTrafficPolicy: Local\n"), nodes: "node1" });
    expect(text).toMatch(/Announced by node1 L2 node1 BGP/);
  });

  test.each([
    [service("new", "", "metallb.io/loadBalancerIPs: 10.0.0.1"), "10.0.0.1"],
    [service("new", "", "metallb.io/address-pool: nowhere"), 'no IPAddressPool named "nowhere"'],
    [service("new", "", "metallb.io/adress-pool: first"), "metallb.io/address-pool"],
    ["a: [", "line 1"],
    ["kind: Pod\napiVersion: v1\n", 'kind is "Pod"; here it is "Service"'],
  ])("explains the mistake: %s", async (text, message) => {
    expect(await attempt({ text })).toContain(message);
  });

  test("a node that does not exist has no Pods", async () => {
    expect(await attempt({ text: service("new"), nodes: "node9" })).toContain('there is no node "node9"');
  });

  test("the failure of a node: where its addresses would move", async () => {
    const text = await get("/?node=node1&if=fails");
    expect(text).toContain(t("whatIf.title.fails", { node: "node1" }));
    const { rows } = layer2Page(console.loop.state, { search: "", page: 1, pageSize: 10 });
    const own = rows.filter(({ candidates }) => candidates[0]?.node === "node1");
    expect(own.length).toBeGreaterThan(0);
    for (const { address, services, candidates } of own) {
      expect(text).toContain(`${address} default/${services[0]?.name} ${candidates[1]?.node}`);
    }
    expect(text).toContain(t("whatIf.bgp", { count: 6 }));
  });

  test("the failure of a node: the share of requests that would go to its Pods, also in the API", async () => {
    const endpoints = ["node1", "node2", "node3"].map((nodeName) => ({
      addresses: [nodeName],
      nodeName,
      canServe: true,
    }));
    console.loop.send({ type: "endpoints", service: "default/s1", endpoints, ready: 3 });
    const answer = await console.app.request("http://console/api/v1/speakers/node1/failure", {
      headers: headers(),
    });
    expect(await answer.json()).toMatchObject({
      losing: 1,
      losses: [{ service: "default/s1", percent: 33 }],
    });
    expect(await get("/?node=node1&if=fails")).toContain(t("whatIf.losing", { count: 1, percent: 33 }));
  });
});
