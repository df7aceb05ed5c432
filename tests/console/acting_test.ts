/** Every write of the console, by users with different rights, on a running controller and a real API server. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { type Change, serve, type WritableKind, words } from "#server/mod.ts";
import { annotate } from "#server/ports.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { rbac } from "../support/rbac.ts";
import { FormClient } from "./form_client.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";

const { t } = words("en");
const clusterRoles = rbac("clusterroles", "ClusterRole");
const clusterRoleBindings = rbac("clusterrolebindings", "ClusterRoleBinding");
const roleBindings = { ...rbac("rolebindings", "RoleBinding"), namespaced: true };

const readers = [{ apiGroups: ["", "metallb.io"], resources: ["*"], verbs: ["get", "list"] }];
/** Rights of each role besides reading. */
const roles = {
  viewer: [],
  network: [{ apiGroups: ["metallb.io"], resources: ["*"], verbs: ["create", "update", "patch", "delete"] }],
  services: [{ apiGroups: [""], resources: ["services"], verbs: ["create", "patch"] }],
  nodes: [{ apiGroups: [""], resources: ["nodes"], verbs: ["patch"] }],
  support: [{ apiGroups: [""], resources: ["pods/proxy"], verbs: ["create"] }],
  /** All rights for Services, in one namespace only. */
  tenant: [{ apiGroups: [""], resources: ["services"], verbs: ["get", "list", "create", "patch"] }],
};
type Role = keyof typeof roles;
const everybody = Object.keys(roles) as Role[];
const clusterWide = everybody.filter((role) => role !== "tenant");
const withServices: Role[] = ["services", "tenant"];

const l2 = { kind: "L2Advertisement", name: "all" } as const;
const web = { kind: "Service", namespace: "default", name: "web" } as const;
const text = (kind: string, name: string, spec: object, version = "v1beta1") =>
  JSON.stringify({ apiVersion: `metallb.io/${version}`, kind, metadata: { name }, spec });
const creation = (kind: WritableKind, spec: object, version?: string): Change => ({
  what: "create",
  kind,
  text: text(kind, "new", spec, version),
});
const annotation = (name: string, value: string | null): Change =>
  annotate(web, { [`metallb.io/${name}`]: value });
const drain = (value: string | null): Change =>
  annotate({ kind: "Node", name: "node1" }, { "metallb.io/drain": value });
const service = {
  ...{ apiVersion: "v1", kind: "Service", metadata: { name: "new", namespace: "default" } },
  spec: { type: "LoadBalancer", ports: [{ port: 80 }] },
};
const peer = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.253" };

/** Every write that the console offers, and the roles that may do it. */
const writes: [title: string, change: Change, allowed: Role[]][] = [
  ["create a pool", creation("IPAddressPool", { addresses: ["192.0.2.64/28"] }), ["network"]],
  ["create an L2Advertisement", creation("L2Advertisement", {}), ["network"]],
  ["create a BGPAdvertisement", creation("BGPAdvertisement", {}), ["network"]],
  ["create a peer", creation("BGPPeer", peer, "v1beta2"), ["network"]],
  ["create a BFD profile", creation("BFDProfile", {}), ["network"]],
  ["create communities", creation("Community", { communities: [] }), ["network"]],
  [
    "change an advertisement",
    { what: "replace", target: l2, text: text("L2Advertisement", "all", { interfaces: ["eth0"] }) },
    ["network"],
  ],
  [
    "patch an advertisement",
    { what: "patch", target: l2, patch: { spec: { interfaces: ["eth0"] } } },
    ["network"],
  ],
  ["delete an advertisement", { what: "delete", target: l2 }, ["network"]],
  ["move a Service to another pool", annotation("address-pool", "other"), withServices],
  ["pin its address", annotation("loadBalancerIPs", "192.0.2.1"), withServices],
  ["unpin it", annotation("loadBalancerIPs", null), withServices],
  ["reserve it", annotation("reserve", "true"), withServices],
  ["announce it again", annotation("announced-again", "2030-03-04T05:06:07Z"), withServices],
  ["create a Service", { what: "create", kind: "Service", text: JSON.stringify(service) }, withServices],
  ["drain a node", drain("true"), ["nodes"]],
  ["resume a node", drain(null), ["nodes"]],
];

/** Every read-only page, and the roles that may see it. */
const looks: [path: string, allowed: Role[]][] = [
  ["/services", everybody],
  ["/services/default/web", everybody],
  ["/playground", everybody],
  ["/history", everybody],
  ["/search?q=we", everybody],
  ["/api/v1/services.csv", everybody],
  ["/api/v1/history.csv", everybody],
  ["/pools", clusterWide],
  ["/pools/first", clusterWide],
  ["/layer2", clusterWide],
  ["/bgp", clusterWide],
  ["/speakers", clusterWide],
  ["/?node=node1&if=fails", clusterWide],
  ["/configuration", clusterWide],
  ["/configuration/new/BGPPeer", clusterWide],
  ["/configuration/edit/L2Advertisement/all", clusterWide],
  ["/api/v1/pools.csv", clusterWide],
  ["/api/v1/routes.csv", clusterWide],
];

/** A page, a control on it, and the roles that see the control. */
const controls: [path: string, control: string, allowed: Role[]][] = [
  ["/configuration", ">Edit<", ["network"]],
  ["/configuration", ">Delete<", ["network"]],
  ["/configuration", "/configuration/new/BGPPeer", ["network"]],
  ["/pools", "/configuration/new/IPAddressPool", ["network"]],
  ["/pools/first", ">Edit<", ["network"]],
  ["/pools/first", 'action="/reserve"', ["network"]],
  ["/services/default/web", "Keep this address", withServices],
  ["/services/default/web", "Move to pool", withServices],
  ["/playground", "Create this Service", withServices],
];

describe("writing in the console", () => {
  let cluster: TestCluster;
  let origin: string;
  const cookies = new Map<string, string>();

  beforeAll(async () => {
    cluster = await TestCluster.start();
    const { client, api } = cluster;
    await client.create(resources.nodes, { metadata: { name: "node1" } });
    await cluster.pool("first", ["192.0.2.0/28"]);
    await cluster.pool("other", ["192.0.2.16/28"]);
    await client.create(resources.l2Advertisements, {
      ...JSON.parse(text("L2Advertisement", "all", {})),
      metadata: { name: "all", namespace: ownNamespace },
    });
    const { port } = await cluster.startController();
    origin = `http://127.0.0.1:${port}`;
    await cluster.service("web");
    await eventually("web has an address", async () => (await cluster.addressesOf("web"))[0]);
    for (const [role, rules] of Object.entries(roles)) {
      const isTenant = role === "tenant";
      api.addToken(`token-${role}`, { username: role, groups: [] });
      const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role };
      await client.create(clusterRoles, {
        metadata: { name: role },
        rules: isTenant ? rules : [...readers, ...rules],
      });
      await client.create(isTenant ? roleBindings : clusterRoleBindings, {
        metadata: { name: role, ...(isTenant && { namespace: "default" }) },
        roleRef,
        subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: role }],
      });
      const answer = await send("/login", { token: `token-${role}` });
      cookies.set(role, answer.headers.getSetCookie().join("; "));
    }
  }, 60_000);
  afterAll(() => cluster?.stop());

  function send(path: string, form: Record<string, string>, role?: string, from = origin) {
    const headers = { Origin: from, Cookie: cookies.get(role ?? "") ?? "" };
    const body = new URLSearchParams(form);
    return fetch(origin + path, { method: "POST", body, headers, redirect: "manual" });
  }

  /** The hidden fields of the preview's form. */
  async function previewed(answer: Response): Promise<Record<string, string>> {
    const html = await answer.text();
    const fields = html.matchAll(/<input type="hidden" name="(\w+)" value="([^"]*)"/g);
    return Object.fromEntries(
      Array.from(fields, ([, name = "", value = ""]) => [
        name,
        value.replaceAll("&quot;", '"').replaceAll("&amp;", "&"),
      ]),
    );
  }

  for (const [title, change, allowed] of writes) {
    test.each(everybody)(`${title}, as %s`, async (role) => {
      const answer = await send("/preview", { change: JSON.stringify(change) }, role);
      expect(answer.status).toBe(allowed.includes(role) ? 200 : 403);
      if (!allowed.includes(role)) {
        const html = await answer.text();
        expect(html).toContain(t("refused.forbidden"));
        expect(html).toContain(`User &quot;${role}&quot; cannot`);
        const anyway = await send("/apply", { change: JSON.stringify(change) }, role);
        expect(anyway.status).toBe(403);
      } else expect(Object.keys(await previewed(answer))).toContain("change");
    });
  }

  test.each(looks)("%s is seen by those who may", async (path, allowed) => {
    for (const role of everybody) {
      const answer = await fetch(origin + path, {
        headers: { Cookie: cookies.get(role) ?? "" },
        redirect: "manual",
      });
      // No speaker runs here, so a node has no page.
      const isSeen = answer.status === 200 || (path.includes("node=") && answer.status === 404);
      expect([role, isSeen]).toEqual([role, allowed.includes(role)]);
    }
    expect((await fetch(origin + path, { redirect: "manual" })).status).toBeOneOf([303, 401]);
  });

  test.each(controls)("%s has %s only for those who may use it", async (path, control, allowed) => {
    const offered: Role[] = [];
    for (const role of everybody) {
      const answer = await fetch(origin + path, { headers: { Cookie: cookies.get(role) ?? "" } });
      if ((await answer.text()).includes(control)) offered.push(role);
    }
    expect(offered).toEqual(allowed);
  });

  test("users who may change the pool can reserve an address", async () => {
    const form = { pool: "first", address: "192.0.2.5", service: "shop/web" };
    for (const role of clusterWide) {
      expect((await send("/reserve", form, role)).status).toBe(role === "network" ? 200 : 403);
    }
  });

  test.each(everybody.filter((role) => role !== "network"))(
    "ask the network from a node, as %s",
    async (role) => {
      const form = { node: "node1", address: "192.0.2.0" };
      const answer = await send("/diagnostics/probe", form, role);
      expect(answer.status).toBe(role === "support" ? 200 : 403);
      const sentences: Partial<Record<Role, string>> = {
        // There is no speaker in this cluster.
        support: "The speaker on node1 does not answer",
        tenant: "This page shows the whole cluster",
      };
      expect(await answer.text()).toContain(sentences[role] ?? "permission to create pods/proxy");
    },
  );

  test("no user can make a node probe an address outside the pools", async () => {
    const answer = await send("/diagnostics/probe", { node: "node1", address: "192.0.2.200" }, "support");
    expect(await answer.text()).toContain("192.0.2.200 is in no pool");
  });

  test("a preview names the Services that would move and changes nothing; applying it does", async () => {
    await cluster.service("moving", { "metallb.io/address-pool": "first" });
    const address = await eventually(
      "it has an address",
      async () => (await cluster.addressesOf("moving"))[0],
    );
    await eventually("the console knows it", async () =>
      JSON.stringify(await cluster.console("services")).includes(`"${address}"`),
    );
    const change = annotate({ ...web, name: "moving" }, { "metallb.io/address-pool": "other" });
    const preview = await send("/preview", { change: JSON.stringify(change) }, "services");
    const html = await preview.clone().text();
    expect(html).toContain(address);
    expect(html).toContain("192.0.2.16");
    expect(await cluster.addressesOf("moving")).toEqual([address]);
    const done = await send("/apply", await previewed(preview), "services");
    expect([done.status, done.headers.get("Location")]).toEqual([
      303,
      "/services/default/moving?done=replace",
    ]);
    await eventually("it has moved", async () =>
      (await cluster.addressesOf("moving")).includes("192.0.2.16"),
    );
  });

  test("does not overwrite a change that another user made meanwhile", async () => {
    const change = JSON.stringify({ what: "delete", target: l2 });
    const fields = await previewed(await send("/preview", { change }, "network"));
    await cluster.client.patch(
      resources.l2Advertisements,
      { name: "all", namespace: ownNamespace },
      "merge",
      { spec: { interfaces: ["eth7"] } },
    );
    const late = await send("/apply", fields, "network");
    expect(late.status).toBe(409);
    expect(await late.text()).toContain(t("refused.conflict"));
  });

  test("the preview names the Helm value of an object of the chart", async () => {
    await cluster.pool("charted", ["192.0.2.224/28"]);
    const annotations = { "meta.helm.sh/release-name": "edge", "chart.metallb.io/name": "charted" };
    const target = { name: "charted", namespace: ownNamespace };
    await cluster.client.patch(resources.ipAddressPools, target, "merge", { metadata: { annotations } });
    const change = {
      what: "patch",
      target: { kind: "IPAddressPool", name: "charted" },
      patch: { spec: { autoAssign: false } },
    };
    const html = await (await send("/preview", { change: JSON.stringify(change) }, "network")).text();
    expect(html).toContain("configuration.ipAddressPools.charted");
  });

  test("an object of Argo CD has YAML to copy and no button", async () => {
    await cluster.pool("synced", ["192.0.2.32/28"]);
    await cluster.client.patch(
      resources.ipAddressPools,
      { name: "synced", namespace: ownNamespace },
      "merge",
      {
        metadata: {
          annotations: { "argocd.argoproj.io/tracking-id": "edge:metallb.io/IPAddressPool:x/synced" },
        },
      },
    );
    const spec = { addresses: ["192.0.2.32/29"] };
    const change = {
      what: "replace",
      target: { kind: "IPAddressPool", name: "synced" },
      text: text("IPAddressPool", "synced", spec),
    };
    const html = await (await send("/preview", { change: JSON.stringify(change) }, "network")).text();
    expect(html).toContain(t("owner.title", { by: "Argo CD" }));
    expect(html).toContain("192.0.2.32/29");
    expect(html).not.toContain('action="/apply"');
  });

  test("a password is neither shown nor lost", async () => {
    const spec = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.254", password: "hunter2" };
    await cluster.client.create(resources.bgpPeers, {
      apiVersion: "metallb.io/v1beta2",
      kind: "BGPPeer",
      metadata: { name: "router", namespace: ownNamespace },
      spec,
    });
    const page = await fetch(`${origin}/configuration/edit/BGPPeer/router`, {
      headers: { Cookie: cookies.get("network") ?? "" },
    });
    const html = await page.text();
    expect(html).toContain("64513");
    expect(html).not.toContain("hunter2");
    const [, yaml = ""] = /name="text" value="([^"]*)"/.exec(html) ?? [];
    const form = { kind: "BGPPeer", name: "router", source: "text", text: yaml.replace("64513", "64514") };
    const fields = await previewed(await send("/preview", form, "network"));
    expect((await send("/apply", fields, "network")).status).toBe(303);
    const stored = await cluster.client.get(resources.bgpPeers, "router", ownNamespace);
    expect(stored.spec).toMatchObject({ password: "hunter2", peerASN: 64514 });
  });

  test("a form from another site or without a login writes nothing", async () => {
    const [, change] = writes[0] ?? [];
    const form = { change: JSON.stringify(change) };
    expect((await send("/apply", form, "network", "https://elsewhere.example")).status).toBe(403);
    expect((await send("/apply", form)).headers.get("Location")).toStartWith("/login");
    const found = await cluster.client.get(resources.ipAddressPools, "new", ownNamespace).catch(() => "none");
    expect(found).toBe("none");
  });

  test("a patch cannot rename an object", async () => {
    const change = { what: "patch", target: web, patch: { metadata: { name: "other" } } };
    expect((await send("/preview", { change: JSON.stringify(change) }, "services")).status).toBe(422);
  });
});

test("a peer's page has Edit", async () => {
  const size = { services: 1, nodes: 1, hasBgp: true };
  const api = await fillCluster(size);
  const { app, stop } = await openRealConsole(api, size, size.services);
  const served = await serve(app, { hostname: "127.0.0.1", port: 0 });
  const admin = await FormClient.login(`http://127.0.0.1:${served.port}`, realToken);
  const { html } = await admin.open("/bgp/router");
  await served.stop();
  stop();
  api.close();
  expect(html).toContain('href="/configuration/edit/BGPPeer/router"');
});
