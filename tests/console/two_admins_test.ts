/** Two admins, and the controller, write the same objects. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { FormClient } from "./form_client.ts";

const recorded = "metallb.io/reserved-by-services";
const reservations = "metallb.io/reservations";

describe("two admins", () => {
  let cluster: TestCluster;
  let anna: FormClient;
  let ben: FormClient;
  let count = 0;
  let name: string;
  let net: string;

  beforeAll(async () => {
    cluster = await TestCluster.start();
    const origin = `http://127.0.0.1:${(await cluster.startController()).port}`;
    for (const username of ["anna", "ben"])
      cluster.api.addToken(username, { username, groups: ["system:masters"] });
    [anna, ben] = [await FormClient.login(origin, "anna"), await FormClient.login(origin, "ben")];
  }, 60_000);
  afterAll(() => cluster?.stop());

  beforeEach(async () => {
    [name, net] = [`pool${++count}`, `10.0.${count}`];
    await cluster.pool(name, [`${net}.0/28`]);
    await eventually("the pool is known", async () => (await anna.open(`/pools/${name}`)).status === 200);
  });

  const edit = (user: FormClient) => user.open(`/configuration/edit/IPAddressPool/${name}`);
  const stored = () => cluster.client.get(resources.ipAddressPools, name, ownNamespace);
  const patch = (body: object, fieldManager = "kubectl-edit") =>
    cluster.client.patch(resources.ipAddressPools, { name, namespace: ownNamespace }, "merge", body, {
      fieldManager,
    });
  const reserve = (user: FormClient, host: number, service: string) =>
    user.open("/reserve", { pool: name, address: `${net}.${host}`, service });
  async function letControllerWrite(): Promise<void> {
    await cluster.service(name, { "metallb.io/address-pool": name, "metallb.io/reserve": "true" });
    await eventually(
      "the controller has written",
      async () => (await stored()).metadata.annotations?.[recorded],
    );
  }
  const deletion = () =>
    anna.open("/preview", {
      change: JSON.stringify({ what: "delete", target: { kind: "IPAddressPool", name } }),
    });

  test("a form that was open keeps what the other one and the controller wrote", async () => {
    const open = await edit(anna);
    await ben.save(await edit(ben), { "spec/addresses": `${net}.0/24` });
    await letControllerWrite();
    await anna.save(open, {
      "spec/autoAssign": "false",
      "metadata/annotations/metallb.io/reuse-after": "10m",
    });
    expect(await stored()).toMatchObject({
      metadata: {
        annotations: {
          [recorded]: expect.stringContaining(`default/${name}=`),
          "metallb.io/reuse-after": "10m",
        },
      },
      spec: { addresses: [`${net}.0/24`], autoAssign: false },
    });
  });

  test("so does edited YAML, also if it removes the last annotation", async () => {
    await patch({ metadata: { annotations: { note: "old" } } });
    const { fields } = await edit(anna);
    await patch({ spec: { avoidBuggyIPs: true } });
    await letControllerWrite();
    const text = fields.text.replace("  annotations:\n    note: old\n", "");
    await anna.apply(await anna.open("/preview", { ...fields, source: "text", text }));
    const { metadata, spec } = await stored();
    expect([metadata.annotations, spec.avoidBuggyIPs]).toEqual([
      { [recorded]: expect.stringContaining(`default/${name}=`) },
      true,
    ]);
  });

  test("a change of another field between preview and Apply stays", async () => {
    const preview = await anna.preview(await edit(anna), { "spec/autoAssign": "false" });
    await patch({ spec: { addresses: [`${net}.0/24`] } });
    expect((await anna.apply(preview)).status).toBe(303);
    expect((await stored()).spec).toMatchObject({ addresses: [`${net}.0/24`], autoAssign: false });
  });

  test("the same field is a conflict that names the user, keeps the input, and can be overruled", async () => {
    const open = await edit(anna);
    await ben.save(await edit(ben), { "spec/addresses": `${net}.0/24`, "spec/avoidBuggyIPs": "true" });
    const conflict = await eventually("the conflict names ben", async () => {
      const shown = await anna.preview(open, { "spec/addresses": `${net}.0/27` });
      return shown.text.includes("ben changed") && shown;
    });
    expect(conflict.status).toBe(409);
    expect(conflict.text).toContain(`ben changed “Address ranges” to:${net}.0/24`);
    expect(conflict.fields["field:spec/addresses"]).toBe(`${net}.0/27`);
    await anna.save(conflict);
    expect((await stored()).spec).toMatchObject({ addresses: [`${net}.0/27`], avoidBuggyIPs: true });
  });

  test("a conflict at Apply leads back to the form, and names the program if the user is unknown", async () => {
    const preview = await anna.preview(await edit(anna), { "spec/addresses": `${net}.0/27` });
    await patch({ spec: { addresses: [`${net}.0/24`] } });
    await ben.save(await edit(ben), { "spec/autoAssign": "false" });
    const conflict = await anna.apply(preview);
    expect([conflict.status, conflict.fields["field:spec/addresses"]]).toEqual([409, `${net}.0/27`]);
    expect(conflict.text).toContain("kubectl-edit changed");
    expect((await stored()).spec.addresses).toEqual([`${net}.0/24`]);
  });

  test("the same value from both is no conflict", async () => {
    const open = await edit(anna);
    await patch({ spec: { autoAssign: false } });
    const preview = await anna.preview(open, { "spec/autoAssign": "false" });
    expect(preview.text).toContain("Nothing would change");
  });

  test("two reservations at once lose neither", async () => {
    const preview = await reserve(anna, 1, "shop/a");
    await ben.apply(await reserve(ben, 2, "shop/b"));
    const conflict = await anna.apply(preview);
    expect([conflict.status, conflict.fields.service]).toEqual([409, "shop/a"]);
    expect(conflict.text).toContain(`shop/b=${net}.2`);
    await anna.apply(await anna.open("/reserve", conflict.fields));
    const both = `shop/a=${net}.1\nshop/b=${net}.2`;
    expect((await stored()).metadata.annotations[reservations]).toBe(both);
    await anna.save(await edit(anna), { "spec/autoAssign": "false" });
    expect((await stored()).metadata.annotations[reservations]).toBe(both);
  });

  test("an object that was changed after the preview is deleted only after another one", async () => {
    const preview = await deletion();
    await patch({ spec: { autoAssign: false } });
    const conflict = await anna.apply(preview);
    expect(conflict.text).toContain("kubectl-edit changed “spec.autoAssign” to:false");
    const again = await anna.open("/preview", conflict.fields);
    await letControllerWrite();
    // The new Service would lose its address; the controller's annotation is no conflict.
    const grown = await anna.apply(again);
    expect(grown.text).toContain("Nothing was applied");
    expect((await anna.open("/apply", { ...again.fields, outcome: grown.fields.outcome })).status).toBe(303);
    expect(await stored().catch(({ code }) => code)).toBe(404);
  });

  test("a change whose effects have grown since the preview is shown again, and not applied", async () => {
    const preview = await anna.preview(await edit(anna), { "spec/addresses": `${net}.0/29` });
    await cluster.service(name, { "metallb.io/loadBalancerIPs": `${net}.12` });
    await eventually("it has the address", async () =>
      (await anna.open(`/pools/${name}`)).text.includes(`${net}.12`),
    );
    const again = await anna.apply(preview);
    expect([again.status, (await stored()).spec.addresses]).toEqual([409, [`${net}.0/28`]]);
    expect(again.text).toContain(`default/${name}`);
    expect((await anna.open("/apply", again.fields)).status).toBe(303);
  });

  test("the preview names a passwordSecret that does not exist", async () => {
    const place = { name: "with-secret", namespace: ownNamespace };
    const spec = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.253" };
    const peer = { apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata: place, spec };
    await cluster.client.create(resources.bgpPeers, peer);
    const open = await anna.open("/configuration/edit/BGPPeer/with-secret");
    const text = JSON.stringify({ ...peer, spec: { ...spec, passwordSecret: { name: "nowhere" } } });
    const shown = await anna.open("/preview", { ...open.fields, source: "text", text });
    expect(shown.text).toMatch(/Secret "?\S*nowhere"? .*not exist|no Secret .*nowhere/);
  });

  test("the input outlives the deletion of the object", async () => {
    const open = await edit(ben);
    await anna.apply(await deletion());
    const refused = await eventually("the refusal names anna", async () => {
      const shown = await ben.preview(open, { "spec/addresses": `${net}.0/27` });
      return shown.text.includes("anna deleted it") && shown;
    });
    expect([refused.status, refused.fields["field:spec/addresses"]]).toEqual([404, `${net}.0/27`]);
  });

  test("two new passwords are a conflict that shows neither; an untouched one follows the other admin", async () => {
    const place = { name: "router", namespace: ownNamespace };
    const spec = { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.254", password: "first-secret" };
    await cluster.client.create(resources.bgpPeers, {
      apiVersion: "metallb.io/v1beta2",
      kind: "BGPPeer",
      metadata: place,
      spec,
    });
    const open = await anna.open("/configuration/edit/BGPPeer/router");
    await cluster.client.patch(resources.bgpPeers, place, "merge", { spec: { password: "second-secret" } });
    const text = open.fields.text.replace("(not shown)", "mine");
    const conflict = await anna.open("/preview", { ...open.fields, source: "text", text });
    expect(conflict.text).toContain("changed “spec.password”");
    expect(conflict.html).not.toContain("-secret");
    await anna.save(open, { "spec/peerASN": "64514" });
    const peer = await cluster.client.get(resources.bgpPeers, "router", ownNamespace);
    expect(peer.spec).toMatchObject({ password: "second-secret", peerASN: 64514 });
  });
});
