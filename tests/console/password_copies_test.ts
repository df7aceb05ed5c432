/** K3s and other tools keep an encoded copy of each object that they apply in an annotation. */
import { afterEach, beforeEach, expect, test } from "bun:test";
import { type KubeObject, resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { FormClient } from "./form_client.ts";

const applied = "objectset.rio.cattle.io/applied";
const editor = "/configuration/edit/BGPPeer/edge";
const spec = { myASN: 64500, peerASN: 64501, peerAddress: "192.0.2.1", password: "correct-horse" };
const copy = Bun.gzipSync(JSON.stringify({ spec })).toBase64();
const deletion = { change: JSON.stringify({ what: "delete", target: { kind: "BGPPeer", name: "edge" } }) };
const place = { name: "edge", namespace: ownNamespace };

let cluster: TestCluster;
let admin: FormClient;

beforeEach(async () => {
  cluster = await TestCluster.start();
  const { port } = await cluster.startController();
  cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
  admin = await FormClient.login(`http://127.0.0.1:${port}`, "admin");
  await cluster.service("web");
  await cluster.pool("lan", ["192.0.2.16/28"]);
  await eventually("the controller has started", async () => (await cluster.addressesOf("web"))[0]);
  const metadata = { ...place, annotations: { [applied]: copy, "metallb.io/graceful-shutdown-time": "7s" } };
  await cluster.client.create(resources.bgpPeers, {
    apiVersion: "metallb.io/v1beta2",
    kind: "BGPPeer",
    metadata,
    spec,
  });
  await untilRecorded('192.0.2.1"');
}, 60_000);
afterEach(() => cluster?.stop());

const stored = (): Promise<KubeObject> => cluster.client.get(resources.bgpPeers, "edge", ownNamespace);

async function untilRecorded(text: string): Promise<void> {
  await eventually("the history has the change", async () =>
    JSON.stringify(await cluster.console("history")).includes(text),
  );
}

function expectNoPassword(text: string): void {
  expect(text).not.toContain(copy);
  expect(text).not.toContain(spec.password);
}

test("the editor and the previews hide the copy, and saving keeps it", async () => {
  const form = await admin.open(editor);
  expect(form.fields.text).toContain("metallb.io/graceful-shutdown-time: 7s");
  const preview = await admin.preview(form, { "spec/peerASN": "64502" });
  for (const { html } of [form, preview, await admin.open("/preview", deletion)]) {
    expect(html).toContain(applied);
    expectNoPassword(html);
  }
  await admin.apply(preview);
  expect(await stored()).toMatchObject({
    metadata: { annotations: { [applied]: copy } },
    spec: { ...spec, peerASN: 64502 },
  });
});

test.each([
  ["replace", `${applied}: new`, "new"],
  ["remove", "", undefined],
])("a user can %s a hidden annotation", async (_, line, value) => {
  const { fields } = await admin.open(editor);
  const text = fields.text.replace(`${applied}: (not shown)`, line);
  await admin.apply(await admin.open("/preview", { ...fields, source: "text", text }));
  expect((await stored()).metadata.annotations[applied]).toBe(value);
});

test("a conflict hides the copy that was written meanwhile", async () => {
  const preview = await admin.open("/preview", deletion);
  await cluster.client.patch(resources.bgpPeers, place, "merge", {
    metadata: { annotations: { "example.com/copy": copy } },
  });
  const conflict = await admin.apply(preview);
  expect(conflict.status).toBe(409);
  expectNoPassword(conflict.html);
});

test("no list of the API has the copy", async () => {
  const { paths } = await cluster.console("openapi.json");
  const lists = Object.keys(paths).filter((path) => paths[path].get && !path.includes("{"));
  expect(lists).toContain("/history");
  for (const path of lists) expectNoPassword(await (await admin.request(`/api/v1${path}`)).text());
});

test("the bundle has no copy, in its objects or in its history", async () => {
  await cluster.client.patch(resources.ipAddressPools, { ...place, name: "lan" }, "merge", {
    metadata: { annotations: { [applied]: copy } },
  });
  await untilRecorded(applied);
  const answer = await admin.request("/diagnostics/bundle", {});
  const files = await new Bun.Archive(await answer.bytes()).files();
  expect(await files.get("metallb-bundle/history.json").text()).toContain(applied);
  for (const file of files.values()) expectNoPassword(await file.text());
});
