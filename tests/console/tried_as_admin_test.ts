/** What the console says about things that an admin has asked for, on a running controller with made-up speakers. */
import { afterEach, beforeEach, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { ownNamespace } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { FormClient } from "./form_client.ts";
import { realToken } from "./real_console.ts";
import { openScene, routerAs } from "./scenes.ts";

let scene: Awaited<ReturnType<typeof openScene>>;
let admin: FormClient;

beforeEach(async () => {
  scene = await openScene();
  admin = await FormClient.login(scene.origin, realToken);
});
afterEach(() => scene.close());

const says = (path: string, text: string) =>
  eventually(`${path} says ${text}`, async () => (await admin.open(path)).text.includes(text), 5_000);
const router = {
  protocol: "bgp",
  pool: "more",
  addresses: "198.51.100.0/28",
  myASN: "64512",
  peerASN: "64513",
};

test("the setup's preview says which pools a second router gets, and creates nothing", async () => {
  const { text } = await admin.open("/setup", { ...router, peerAddress: "10.20.0.2" });
  expect(text).toContain("The new router also gets the routes of public");
  expect(text).toContain("The routes of the new pool also go to tor");
  expect((await scene.api.client.list(resources.bgpPeers)).items).toHaveLength(1);
});

test.each([
  [{ peerAddress: "10.20.0.11" }, "10.20.0.11 is the address of node edge-1"],
  [{ addresses: "2001:db8::/120" }, "carries no IPv6 routes"],
  [{ pool: "My Pool" }, '"My Pool" cannot be a name'],
  [{ addresses: "198.51.100.0 / 33" }, "198.51.100.0 / 33"],
])("the setup refuses %j, and keeps it as it was typed", async (typed, sentence) => {
  const status = { addresses: [{ type: "InternalIP", address: "10.20.0.11" }] };
  await scene.api.client.patch(resources.nodes, { name: "edge-1", subresource: "status" }, "merge", {
    status,
  });
  await eventually("the node's address", async () => scene.state.nodes.get("edge-1").internalIPs[0]);
  const { text, fields } = await admin.open("/setup", { ...router, peerAddress: "10.20.0.2", ...typed });
  expect(text).toContain(sentence);
  expect(fields).toMatchObject(typed);
});

test.each(["IPAddressPool", "BGPPeer"])(
  "the editor of a new %s explains a name with capitals",
  async (kind) => {
    const editor = await admin.open(`/configuration/new/${kind}`);
    expect((await admin.preview(editor, { "metadata/name": "My Name" })).text).toContain(
      '"My Name" cannot be a name',
    );
  },
);

test("the undo of a selector is not called harmless", async () => {
  const metadata = { name: "app", namespace: "default" };
  const spec = { type: "LoadBalancer", selector: { app: "app" }, ports: [{ port: 80 }] };
  await scene.api.client.create(resources.services, { metadata, spec });
  await says("/services/default/app", "app=app");
  const patch = { spec: { selector: { app: "typo" } } };
  const change = JSON.stringify({ what: "patch", target: { kind: "Service", ...metadata }, patch });
  const { text } = await admin.open("/preview", { change, undo: "true" });
  expect(text).toMatch(/^Undo: .*Some effects cannot be predicted.*spec\.selector/);
  expect(text).not.toContain("No Service changes");
});

test("a list's page, JSON and files have the same rows", async () => {
  for (const list of ["bgp", "speakers"]) {
    const read = async (type: string) => (await admin.request(`/api/v1/${list}${type}?search=edge-2`)).text();
    expect([JSON.parse(await read("")).length, JSON.parse(await read(".json")).length]).toEqual([1, 1]);
    expect((await read(".csv")).trim().split("\n")).toHaveLength(2);
    expect(await (await admin.request(`/${list}?search=edge-2`)).text()).toContain(
      `${list}.csv?search=edge-2`,
    );
  }
});

test("a BGPPeer that selects no node is listed, and has a page", async () => {
  await scene.api.client.create(resources.bgpPeers, {
    ...{
      apiVersion: "metallb.io/v1beta2",
      kind: "BGPPeer",
      metadata: { name: "idle", namespace: ownNamespace },
    },
    spec: {
      myASN: 1,
      peerASN: 2,
      peerAddress: "10.20.0.3",
      nodeSelectors: [{ matchLabels: { rack: "none" } }],
    },
  });
  await says("/bgp", "idle No node has a session");
  expect((await admin.open("/bgp/idle")).status).toBe(200);
});

test("a preferred node that does not exist is a problem, and at the top of the Service's page", async () => {
  const annotations = { "metallb.io/address-pool": "office", "metallb.io/preferred-node": "edge-9" };
  scene.cluster.service("wish", { annotations }, ["edge-1"]);
  scene.report();
  await says("/", "preferred node edge-9 does not get the address");
  const { html } = await admin.open("/services/default/wish");
  expect(html.split('class="facts"')[0]).toContain("edge-9");
});

test("drained nodes that keep their addresses are a problem, and the history finds the drain", async () => {
  for (const node of scene.nodes) await scene.drain(node);
  await says("/", "is not complete");
  for (const search of ["drain", "드레인"]) await says(`/history?search=${search}`, "edge-3");
});

test("the test of a pool fails while its sessions are down, and says so no longer when they are up", async () => {
  await scene.setPeerAs(1);
  const reporting = setInterval(() => scene.report(), 100);
  await admin.request("/setup/test", { pool: "public" }).finally(() => clearInterval(reporting));
  await says("/setup/test?pool=public", "0 of 3 BGP sessions are up");
  await scene.setPeerAs(routerAs);
  await says("/setup/test?pool=public", "The fault is gone");
});

test("a pool for one namespace does not fail its test", async () => {
  const metadata = { name: "bank", namespace: ownNamespace };
  const apiVersion = "metallb.io/v1beta1";
  const spec = { addresses: ["10.20.2.0/28"], serviceAllocation: { namespaces: ["bank"] } };
  await scene.api.client.create(resources.ipAddressPools, {
    apiVersion,
    kind: "IPAddressPool",
    metadata,
    spec,
  });
  await scene.api.client.create(resources.l2Advertisements, {
    apiVersion,
    kind: "L2Advertisement",
    metadata,
    spec: {},
  });
  await admin.request("/setup/test", { pool: "bank" });
  expect((await admin.open("/setup/test?pool=bank")).text).toMatch(
    /Nothing failed.*serves only certain namespaces/,
  );
});

test("the playground explains a name with capitals", async () => {
  const { fields } = await admin.open("/playground");
  const { text } = await admin.open("/playground", { ...fields, "field:metadata/name": "My App" });
  expect(text).toContain('"My App" cannot be a name');
});

test("the manual has a start page", async () => {
  expect((await admin.request("/manual")).headers.get("Location")).toBe("/manual/README.md");
});
