/** What the console says about a change agrees with what the change does, on a running controller. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { FormClient, type Shown } from "./form_client.ts";

describe("the console", () => {
  let cluster: TestCluster;
  let admin: FormClient;

  async function logIn(): Promise<void> {
    admin = await FormClient.login(`http://127.0.0.1:${(await cluster.startController()).port}`, "admin");
  }
  beforeAll(async () => {
    cluster = await TestCluster.start();
    cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
    await cluster.pool("first", ["192.0.2.0/28"]);
    await cluster.pool("second", ["192.0.2.16/28"], { autoAssign: false });
    await logIn();
  }, 60_000);
  afterAll(() => cluster?.stop());

  const preview = (change: object) => admin.open("/preview", { change: JSON.stringify(change) });
  const outcomeOf = async ({ fields }: Shown) =>
    (await admin.request("/apply", fields)).headers.get("Location")?.split("done=")[1];
  const creation = (kind: string, name: string, spec: object) => ({
    what: "create",
    kind,
    text: JSON.stringify({ apiVersion: "metallb.io/v1beta1", kind, metadata: { name }, spec }),
  });
  const has = (service: string, address: string | undefined) =>
    eventually(`${service} has ${address}`, async () => (await cluster.addressesOf(service))[0] === address);
  const shows = (path: string, text: string) =>
    eventually(`${path} shows ${text}`, async () => (await admin.open(path)).html.includes(text));
  const ask = (service: string, action: string, value: string) =>
    admin.open("/preview", { action, namespace: "default", service, value });
  const reserve = (address: string, service: string) =>
    admin.open("/reserve", { pool: "second", address, service });

  test("says after a restart that a repeated change is in effect", async () => {
    for (const [name, range] of [
      ["changed", "10.0.1.0/28"],
      ["deleted", "10.0.2.0/28"],
    ])
      await cluster.pool(name, [range], { autoAssign: false });
    const target = (name: string) => ({ kind: "IPAddressPool", name });
    const previews = [];
    for (const change of [
      creation("BFDProfile", "quick", { detectMultiplier: 5 }),
      { what: "patch", target: target("changed"), patch: { spec: { avoidBuggyIPs: true } } },
      { what: "delete", target: target("deleted") },
    ]) {
      previews.push(await preview(change));
      expect(await outcomeOf(previews.at(-1))).toMatch(/create|replace|delete/);
    }
    await cluster.stopController();
    await logIn();
    for (const each of previews) expect(await outcomeOf(each)).toBe("already");
  });

  test("does not take another object with the same name for the user's own", async () => {
    const shown = await preview(
      creation("IPAddressPool", "raced", { addresses: ["10.0.3.0/28"], autoAssign: false }),
    );
    await cluster.pool("raced", ["10.0.4.0/28"], { autoAssign: false });
    expect((await admin.apply(shown)).text).toContain("exists already");
  });

  test("does not offer a change without effect as an ordinary one", async () => {
    await cluster.service("stray");
    await shows("/services", "stray");
    const unknown = creation("BGPAdvertisement", "tagged", { communities: ["no-such-name"] });
    for (const shown of [await ask("stray", "pin", "198.51.100.1"), await preview(unknown)]) {
      expect(shown.text).toMatch(/would not work as written.* anyway/s);
      expect(await outcomeOf(shown)).toBe("ineffective");
    }
    await cluster.client.remove(resources.bgpAdvertisements, "tagged", ownNamespace);
    await cluster.client.remove(resources.services, "stray", "default");
  });

  test("moves a Service to a node by its annotation, and says if that node cannot have the address", async () => {
    const advertisement = creation("L2Advertisement", "first", { ipAddressPools: ["first"] });
    await admin.apply(await preview(advertisement));
    await cluster.service("picky");
    await shows("/services/default/picky", "192.0.2.");
    const shown = await ask("picky", "prefer", "node9");
    expect(shown.text).toMatch(/would not work as written.*the cluster has no node9/s);
    await admin.apply(shown);
    await shows("/services/default/picky", "Stop preferring node9");
    await cluster.client.remove(resources.services, "picky", "default");
  });

  test("says that nothing will announce a new pool", async () => {
    const { text } = await preview(creation("IPAddressPool", "silent", { addresses: ["10.0.5.0/28"] }));
    expect(text).toMatch(/Warnings.*Advertisement/s);
  });

  test("refuses a second reservation of an address, until the first one is ended on the pool's page", async () => {
    await admin.apply(await reserve("192.0.2.30", "shop/web"));
    expect((await reserve("192.0.2.30", "shop/api")).text).toContain(
      "192.0.2.30 is reserved for shop/web already",
    );
    await shows("/pools/second", 'aria-label="End: shop/web"');
    await admin.apply(await admin.open("/reserve", { pool: "second", endReservationOf: "shop/web" }));
    expect((await reserve("192.0.2.30", "shop/api")).status).toBe(200);
  });

  test.each([
    ["by-spec", {}, { loadBalancerIP: "192.0.2.10" }, "192.0.2.20"],
    ["by-pool", { "metallb.io/address-pool": "first" }, {}, "192.0.2.21"],
    ["by-pin", { "metallb.universe.tf/loadBalancerIPs": "192.0.2.12" }, {}, "192.0.2.22"],
  ])("pins and moves a Service that got its address %s", async (name, annotations, spec, address) => {
    for (const service of [name, `${name}-moved`]) {
      await cluster.service(service, annotations, spec);
      await eventually("it has an address", async () => (await cluster.addressesOf(service))[0]);
      await shows(`/services/default/${service}`, "192.0.2.");
      const isPin = service === name;
      expect(await outcomeOf(await ask(service, isPin ? "pin" : "move", isPin ? address : "second"))).toBe(
        "replace",
      );
      await (isPin ? has(service, address) : shows(`/services?search=pool:second`, service));
    }
  });

  test("undoes a pin together with the spec.loadBalancerIP that it has replaced", async () => {
    const { html } = await admin.open("/history?search=by-spec");
    expect(html).toContain("&quot;spec&quot;:{&quot;loadBalancerIP&quot;:&quot;192.0.2.10&quot;}");
  });

  test("says that a Service keeps its address without the pin", async () => {
    expect((await ask("by-pool", "pin", "")).text).toContain("keeps 192.0.2.21 for now");
  });

  test("finds a Service by a URL, a port, its cluster IP and the address that it asks for", async () => {
    await cluster.service("found", { "metallb.io/loadBalancerIPs": "192.0.2.9" });
    const { spec } = await cluster.service("waiting", { "metallb.io/loadBalancerIPs": "203.0.113.7" });
    await shows("/services", "waiting");
    await has("found", "192.0.2.9");
    const hit = async (text: string) =>
      (await admin.request(`/search?q=${encodeURIComponent(text)}`)).headers.get("Location");
    for (const text of ["192.0.2.9:80", "http://192.0.2.9/shop?a=b"])
      expect(await hit(text)).toBe("/services/default/found");
    for (const text of [spec.clusterIP, "203.0.113.7"])
      expect((await admin.open(`/search?q=${text}`)).text).toContain("default/waiting");
    expect((await admin.open("/search?q=192.0.2.29:80")).html).toContain('href="/history?search=192.0.2.29"');
    expect((await admin.open("/search?q=nothing")).text).toContain("No Service, pool, node or peer matches.");
    expect((await admin.open("/search?q=default")).text).toContain("More results");
    expect((await admin.open("/pools?search=192.0.2.27")).text).toMatch(/second/);
  });

  test("gives each Service its former address when a pool's deletion is undone, or says that it does not", async () => {
    const named = { "metallb.io/address-pool": "back" };
    const spec = { addresses: ["10.0.6.1-10.0.6.9"], autoAssign: false };
    await cluster.pool("back", spec.addresses, spec);
    const former = { older: "10.0.6.3", newer: "10.0.6.1", left: "10.0.6.2" };
    for (const [name, address] of Object.entries(former)) {
      await cluster.service(name, { "metallb.io/loadBalancerIPs": address });
      await has(name, address);
      const annotations = { ...(name !== "left" && named), "metallb.io/loadBalancerIPs": null };
      await cluster.client.patch(resources.services, { name, namespace: "default" }, "merge", {
        metadata: { annotations },
      });
    }
    await cluster.client.remove(resources.ipAddressPools, "back", ownNamespace);
    await has("older", undefined);
    await shows("/history", 'aria-label="Undo: IPAddressPool back"');
    const shown = await preview(creation("IPAddressPool", "back", spec));
    expect(shown.text.match(/\S+ does not get back [\d.]+/g)).toEqual([
      expect.stringMatching(/default\/left does not get back 10.0.6.2/),
    ]);
    await admin.apply(shown);
    for (const name of ["older", "newer"]) await has(name, former[name]);
    // Only the two creations can be undone now.
    await eventually(
      "the deletion has no Undo",
      async () => !/&quot;create&quot;[^>]*back/.test((await admin.open("/history")).html),
    );
  });

  test("reads the setup's fields as people type them, and names the rule that a field breaks", async () => {
    const typed = {
      protocol: "bgp",
      pool: " first-routed ",
      peerAddress: "198.51.100.1 ",
      peerASN: "AS64501",
      myASN: "as 64500",
    };
    const refused = await admin.open("/setup", {
      ...typed,
      pool: "my pool",
      myASN: "x",
      addresses: "10.9.0.9-10.9.0.1",
    });
    for (const rule of ["lower-case letters, digits", '"x" is no AS number', "the start is above the end"])
      expect(refused.text).toContain(rule);
    expect(refused.html).not.toMatch(/pattern=|192\.168\./);
    expect(refused.fields).toMatchObject({ pool: "my pool", peerASN: "AS64501" });
    const { text } = await admin.open("/setup", {
      ...typed,
      addresses: "10.9.0.1 - 10.9.0.9, 10.9.1.1-5 10.9.2.0/30",
    });
    for (const line of [
      "name: first-routed",
      "peerASN: 64501",
      "myASN: 64500",
      "- 10.9.0.1-10.9.0.9",
      "- 10.9.1.1-10.9.1.5",
      "- 10.9.2.0/30",
    ])
      expect(text).toContain(line);
  });

  test("fills the setup with an existing BGPPeer", async () => {
    const spec = { myASN: 64500, peerASN: 64501, peerAddress: "198.51.100.1" };
    const metadata = { name: "tor", namespace: ownNamespace };
    await cluster.client.create(resources.bgpPeers, {
      apiVersion: "metallb.io/v1beta2",
      kind: "BGPPeer",
      metadata,
      spec,
    });
    await shows("/setup?protocol=bgp", spec.peerAddress);
    expect((await admin.open("/setup?protocol=bgp")).fields).toMatchObject({
      myASN: "64500",
      peerASN: "64501",
    });
    const other = { protocol: "bgp", pool: "more", addresses: "10.8.0.0/28", ...spec, myASN: "64999" };
    expect((await admin.open("/setup", other)).html).toContain('href="/configuration/edit/BGPPeer/tor"');
    expect((await admin.open("/pools")).html).toContain('href="/setup"');
  });
});
