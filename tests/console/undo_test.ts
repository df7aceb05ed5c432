/** The history of changes and their Undo, on a running controller with a history file and a real API server. */
import { afterEach, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runController } from "#controller/mod.ts";
import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { seen } from "./client.ts";

setDefaultTimeout(30_000);
const { ipAddressPools: pools, bgpPeers: peers } = resources;
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
const rbac = (plural: string, kind: string, namespaced: boolean) => ({
  group: "rbac.authorization.k8s.io",
  version: "v1",
  plural,
  kind,
  namespaced,
});

describe("the history of changes", () => {
  let cluster: TestCluster;
  let origin: string;
  const cookies = new Map<string, string>();

  beforeEach(async () => {
    cluster = await TestCluster.start();
    const { client, api } = cluster;
    await client.create(resources.nodes, { metadata: { name: "node1" } });
    await cluster.pool("first", ["192.0.2.0/28"]);
    await cluster.pool("other", ["192.0.2.16/28"], { autoAssign: false });
    cluster.controller = await runController({
      ...{ kubeconfig: cluster.kubeconfig, namespace: ownNamespace, hostname: "127.0.0.1", port: 0 },
      ...{ loadBalancerClass: "", logLevel: "none", version: "test" },
      historyFile: join(cluster.directory, "history.db"),
    });
    origin = `http://127.0.0.1:${cluster.controller.port}`;
    await cluster.service("web");
    await eventually("web has an address", async () => (await cluster.addressesOf("web"))[0]);
    await client.create(rbac("clusterroles", "ClusterRole", false), {
      metadata: { name: "tenant" },
      rules: [{ apiGroups: [""], resources: ["services"], verbs: ["get", "list"] }],
    });
    await client.create(rbac("rolebindings", "RoleBinding", true), {
      metadata: { name: "tenant", namespace: "default" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "tenant" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "tenant" }],
    });
    for (const [username, groups] of [
      ["the-admin", ["system:masters"]],
      ["tenant", []],
    ]) {
      api.addToken(`token-${username}`, { username, groups });
      const answer = await post("/login", { token: `token-${username}` });
      cookies.set(
        username,
        answer.headers
          .getSetCookie()
          .map((line) => line.split(";")[0])
          .join("; "),
      );
    }
  });
  afterEach(() => cluster?.stop());

  function post(path: string, form: Record<string, string>) {
    const headers = { Origin: origin, Cookie: path === "/login" ? "" : cookies.get("the-admin") };
    return fetch(origin + path, {
      method: "POST",
      body: new URLSearchParams(form),
      headers,
      redirect: "manual",
    });
  }
  const get = async (path: string, user = "the-admin") =>
    (await fetch(origin + path, { headers: { Cookie: cookies.get(user) } })).text();
  const unescaped = (text: string) =>
    text.replaceAll("&quot;", '"').replaceAll("&#39;", "'").replaceAll("&amp;", "&");

  /** Previews the form, and confirms. */
  async function write(form: Record<string, string>): Promise<void> {
    const [, confirm = ""] =
      /action="\/apply"(.*?)<\/form>/s.exec(await (await post("/preview", form)).text()) ?? [];
    const fields = confirm.matchAll(/<input type="hidden" name="(\w+)" value="([^"]*)"/g);
    const answer = await post(
      "/apply",
      Object.fromEntries(Array.from(fields, ([, name, value]) => [name, unescaped(value)])),
    );
    expect(answer.headers.get("Location")).toContain("done=");
  }

  const rows = async (query = "") => (await cluster.console(`history?size=200&${query}`)).rows;
  const edits = async () => (await rows()).filter(({ edit }) => edit);
  /** The entry that the step adds. */
  async function recorded(step: () => Promise<unknown>) {
    const { length } = await edits();
    await step();
    return await eventually("a new entry", async () => {
      const all = await edits();
      return all.length > length && all[0];
    });
  }
  /** The HTML of the page's entries, newest first. */
  const entries = async (query: string) => (await get(`/history?${query}`)).split("<li data-tone").slice(1);
  const undo = (entry: string) =>
    write({ change: unescaped(/name="change" value="([^"]*)"/.exec(entry)?.[1] ?? "") });
  const patch = (resource, name: string, body: object, fieldManager = "kubectl-edit") =>
    cluster.client.patch(resource, { name, namespace: ownNamespace }, "merge", body, { fieldManager });
  const stored = (resource, name: string) => cluster.client.get(resource, name, ownNamespace);

  test("the objects that exist at the start are no changes", async () => {
    expect(await edits()).toEqual([]);
  });

  test("Undo reverts only the fields of one change, and brings back a deleted pool, whose entry names the outages", async () => {
    const addresses = ["192.0.2.0/28", "192.0.2.32/28"];
    const target = { kind: "IPAddressPool", name: "first" };
    const change = JSON.stringify({ what: "patch", target, patch: { spec: { addresses } } });
    expect(await recorded(() => write({ change }))).toMatchObject({
      ...{ kind: "changed", user: "the-admin", manager: "metallb-console" },
      edit: { fields: [{ path: ["spec", "addresses"], before: ["192.0.2.0/28"], after: addresses }] },
    });
    const labelled = await recorded(async () => {
      await cluster.service("kept", { "metallb.io/reserve": "true" });
      await eventually(
        "the controller's record",
        async () => (await stored(pools, "first")).metadata.annotations,
      );
      await patch(pools, "first", { metadata: { labels: { team: "shop" } } }, "kubectl-label");
    });
    expect([labelled.user, labelled.manager, (await edits()).length]).toEqual([
      undefined,
      "kubectl-label",
      2,
    ]);
    const [second, first] = await entries("group=configuration");
    expect(seen(second)).toContain("With kubectl-label");
    expect(seen(first)).toContain("By the-admin spec.addresses + after: 192.0.2.32/28 Undo");
    await recorded(() => undo(first));
    expect(await stored(pools, "first")).toMatchObject({
      metadata: {
        labels: { team: "shop" },
        annotations: { "metallb.io/reserved-by-services": expect.stringContaining("default/kept") },
      },
      spec: { addresses: ["192.0.2.0/28"] },
    });
    const again = (await entries("group=configuration")).map((entry) => entry.includes("Changed again"));
    expect(again).toEqual([false, false, true]);

    const before = await stored(pools, "first");
    await recorded(() => cluster.client.remove(pools, "first", ownNamespace));
    const outage = await eventually("the outage of both Services", async () =>
      (await edits())[0].outages?.find(({ count }) => count === 2),
    );
    expect(outage).toMatchObject({ kind: "released", count: 2 });
    const [entry] = await entries("group=configuration");
    expect(seen(entry)).toContain("Outages that it caused");
    expect(entry).not.toContain("reserved-by-services");
    expect(await recorded(() => undo(entry))).toMatchObject({ kind: "created", user: "the-admin" });
    expect(await stored(pools, "first")).toMatchObject({
      metadata: { labels: { team: "shop" } },
      spec: before.spec,
    });
    await eventually("web has an address", async () => (await cluster.addressesOf("web"))[0]);
  });

  test("Undo of a creation deletes the object", async () => {
    await recorded(() => cluster.pool("brief", ["198.51.100.0/28"]));
    expect(await recorded(async () => undo((await entries("group=configuration"))[0]))).toMatchObject({
      kind: "deleted",
    });
    await expect(stored(pools, "brief")).rejects.toThrow("not found");
  });

  test("drain, pin and move have their user and can be undone; a tenant sees only its Services' changes, without users", async () => {
    await recorded(() => cluster.pool("brief", ["198.51.100.0/28"], { autoAssign: false }));
    await recorded(() => cluster.client.remove(pools, "brief", ownNamespace));
    await recorded(() => patch(pools, "first", { metadata: { labels: { team: "shop" } } }, "kubectl-label"));
    const drain = {
      what: "patch",
      target: { kind: "Node", name: "node1" },
      patch: { metadata: { annotations: { "metallb.io/drain": "true" } } },
    };
    const web = { namespace: "default", service: "web" };
    for (const [kind, form] of [
      ["drained", { change: JSON.stringify(drain) }],
      ["pinned", { ...web, action: "pin", value: "192.0.2.9" }],
      ["pool-changed", { ...web, action: "move", value: "other" }],
    ])
      expect(await recorded(() => write(form))).toMatchObject({ kind, user: "the-admin" });
    await eventually(
      "web has moved",
      async () =>
        (await cluster.addressesOf("web"))[0] === "192.0.2.16" &&
        (await cluster.getService("web")).metadata.annotations["metallb.io/ip-allocated-from-pool"] ===
          "other",
    );
    await recorded(async () => undo((await entries("group=pool-changed"))[0]));
    await eventually("web is back", async () => (await cluster.addressesOf("web"))[0] === "192.0.2.9");
    const undrained = await recorded(async () => undo((await entries("group=drained"))[0]));
    expect(undrained).toMatchObject({ kind: "undrained", user: "the-admin", manager: "metallb-console" });

    await recorded(() => cluster.client.remove(pools, "first", ownNamespace));
    await eventually("the outage", async () => (await edits())[0].outages);
    const text = await get("/history", "tenant");
    expect(seen(text)).toMatch(
      /Address kept default ?\/ ?web metallb.io\/loadBalancerIPs \+ after: 192.0.2.9/,
    );
    const all =
      text + (await get("/api/v1/history", "tenant")) + (await get("/api/v1/history.csv", "tenant"));
    for (const name of [
      "the-admin",
      "metallb-console&",
      "kubectl-label",
      "IPAddressPool/",
      "brief",
      '"outages":',
      'class="outages"',
      "Undo",
    ])
      expect(all).not.toContain(name);
  });

  test("no password reaches the file, and an Undo that needs one says so", async () => {
    const versionOf = (password: string) => {
      const spec = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.253", password };
      const copy = JSON.stringify({ spec });
      const annotations = { [lastApplied]: copy, "example.com/copy": btoa(copy) };
      return {
        apiVersion: "metallb.io/v1beta2",
        kind: "BGPPeer",
        metadata: { name: "tor", namespace: ownNamespace, annotations },
        spec,
      };
    };
    const versions = ["first-s3cret", "second-s3cret"].map(versionOf);
    await recorded(() => cluster.client.create(peers, versions[0]));
    await recorded(() => patch(peers, "tor", versions[1]));
    await recorded(() => patch(peers, "tor", { spec: { peerASN: 64777 } }));
    const [asn, password] = await entries("group=configuration");
    expect(seen(password)).toContain("No Undo: it needs the earlier password");
    await recorded(() => undo(asn));
    expect((await stored(peers, "tor")).spec).toMatchObject(versions[1].spec);
    await recorded(() => cluster.client.remove(peers, "tor", ownNamespace));
    expect(seen((await entries("group=configuration"))[0])).toContain(
      "No Undo: it needs the earlier password",
    );

    const files = readdirSync(cluster.directory).filter((name) => name.startsWith("history.db"));
    const bytes = files.map((name) => readFileSync(join(cluster.directory, name), "latin1")).join();
    expect(bytes).toContain("192.0.2.253");
    for (const secret of [
      "s3cret",
      ...versions.map(({ metadata }) => metadata.annotations["example.com/copy"]),
    ])
      expect(bytes.includes(secret)).toBe(false);
  });
});
