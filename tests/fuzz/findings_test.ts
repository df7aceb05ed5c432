/** What fuzzing has found, reduced to the input that matters. */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { checkManifests } from "#cli/check/check_manifests.ts";
import { convertText } from "#cli/convert/convert_text.ts";
import { convertObject } from "#core/config/conversion/mod.ts";
import { validateResource } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import { BrokenWatchError, WatchDecoder } from "#k8s/watch_stream.ts";
import { readDocuments, readYaml, withStrictArp } from "#k8s/yaml/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { decodeProtobuf } from "#sandbox/api_server/protobuf/mod.ts";
import { builtInSchema } from "#sandbox/api_server/schema/mod.ts";
import { type TestApi, testApi, widgetDefinition } from "#sandbox/api_server/testing/mod.ts";
import { parseText, readFields, writeFields } from "#server/editor/edit_text.ts";
import { parseExcludedInterfaces } from "#speaker/data_plane/excluded_interfaces.ts";
import { openConsole } from "../console/client.ts";
import { body } from "./generators/protobuf.ts";

describe("the sandbox's API", () => {
  const configMaps = "/api/v1/namespaces/default/configmaps";
  const web = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "web" }, data: { a: "1" } };
  let server: TestApi;
  beforeEach(async () => {
    server = testApi();
    await server.call("POST", configMaps, web);
  });
  afterEach(() => server.api.close());

  test.each(["merge", "strategic"] as const)("__proto__ in a %s patch changes no prototype", async (type) => {
    const patch = { ...web, data: JSON.parse('{"__proto__": {"added": "1"}}') };
    const { status } = await server.call("PATCH", `${configMaps}/web?fieldManager=test`, patch, type);
    expect([status, Object.keys(Object.prototype)]).toEqual([400, []]);
  });

  test.each([
    { op: "add", path: "/data/a/b", value: "1" },
    { op: "add", path: "/data/toString/b", value: "1" },
    { op: "replace", path: "/data/constructor", value: "1" },
    { op: "move", from: "/data", path: "/data/b" },
  ])("a JSON patch that does not fit the object is refused: %j", async (operation) => {
    expect((await server.call("PATCH", `${configMaps}/web`, [operation], "json")).status).toBe(422);
  });

  test("a Namespace may have a generated name, but not none", async () => {
    const create = (metadata: object) => server.call("POST", "/api/v1/namespaces", { metadata });
    const { name, labels } = (await create({ generateName: "test-" })).body.metadata;
    expect(labels).toEqual({ "kubernetes.io/metadata.name": name });
    expect((await create({})).status).toBe(422);
  });

  test("the warning about an unknown field in Korean is UTF-8", async () => {
    const { headers } = await server.call("PUT", `${configMaps}/web`, { ...web, 한글: 1 });
    expect(Buffer.from(headers.get("Warning") ?? "", "latin1").toString()).toContain("한글");
  });

  test.each([
    ["jsonPath", undefined],
    ["items", null],
    ["items", { type: "string", enum: 7 }],
  ])("a definition whose %s is %j is refused", async (field, value) => {
    const definition = JSON.parse(
      JSON.stringify(widgetDefinition(), (key, old) => (key === field ? value : old)),
    );
    const answer = await server.call(
      "POST",
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      definition,
    );
    expect(answer.body).toMatchObject({ code: 422, message: expect.stringContaining(field) });
  });

  test("a protobuf time beyond the calendar is refused", () => {
    const bytes = body("v1", "Event", [[6, [[1, 2 ** 53]]]]);
    expect(() => decodeProtobuf(bytes, builtInSchema("CoreV1Event"))).toThrow("outside the years 0 to 9999");
  });
});

describe("configuration", () => {
  test('"constructor" is an unknown kind or field like any other', () => {
    const object = {
      apiVersion: "v1",
      kind: "constructor",
      metadata: { name: "a", annotations: { "metallb.io/x": "" } },
    };
    expect(checkManifests([{ file: "a.json", text: JSON.stringify(object) }]).others).toBe(1);
    expect(validateResource(object, none)).toEqual([]);
    const { messages } = convertText("peers: [{constructor: 1}]", { environment: {} });
    expect(messages.join()).toContain("peers[0].constructor");
  });

  test.each([
    ["a: &a [*a]", 'the anchor "a" contains itself'],
    ["<<: 1", "Merge sources must be maps"],
  ])("the YAML %p is a fault of its document", (text, message) => {
    expect(readDocuments(text)[0]?.fault?.message).toContain(message);
  });

  test("a mapping with the key toString is reported like any other wrong value", () => {
    const text = "apiVersion: metallb.io/v1beta1\nkind: {toString: 1}\nmetadata: {name: {toString: 1}}";
    expect(checkManifests([{ file: "a.yaml", text }]).rejected).toBe(1);
    expect(convertText(text, { environment: {} }).isWhole).toBe(false);
    expect(convertObject(readYaml(text), "metallb.io/v1beta2")).toHaveProperty("failed");
  });

  test("YAML tags give JSON values", () => {
    expect(readYaml("[!!binary d2Vi, !!set {a}, !!timestamp 2026-01-02]")).toEqual([
      "web",
      { a: null },
      "2026-01-02",
    ]);
  });

  test("a configuration of kube-proxy with a second document is not edited", () => {
    expect(() => withStrictArp("kind: KubeProxyConfiguration\n---\na: 1")).toThrow(
      "kube-proxy cannot be edited",
    );
  });

  test("a pattern for interfaces with unmatched parentheses is refused", () => {
    expect(() => parseExcludedInterfaces("announcedInterfacesToExclude: [a)(b]", "file")).toThrow(
      "parentheses",
    );
  });

  test("strictARP becomes true whatever tag it had", () => {
    const text = "kind: KubeProxyConfiguration\nipvs:\n  strictARP: !!str no # why\n";
    expect(withStrictArp(text)).toContain("strictARP: true # why");
  });
});

test.each(["null", '{"type":"ADDED","object":{"metadata":7}}'])("the line %s breaks a watch", (line) => {
  expect(() => [...new WatchDecoder().read(Buffer.from(`${line}\n`))]).toThrow(BrokenWatchError);
});

describe("the console", () => {
  test("refuses a form that does not fit its Content-Type", async () => {
    const answer = await openConsole().post(
      "/login",
      { token: "a" },
      { "Content-Type": "multipart/form-data" },
    );
    expect(answer.status).toBe(422);
  });

  test.each(["spec:", "spec: []", "spec: {myASN: &a 1}\nother: *a"])("writes a field into %p", (text) => {
    expect(readYaml(writeFields(text, "BGPPeer", { "field:spec/myASN": ["7"] }))).toMatchObject({
      spec: { myASN: 7 },
    });
  });

  test.each(["spec: *a", "spec: &a [*a]"])("shows no fields for %p", (text) => {
    expect(parseText(text).fault).toBeDefined();
  });

  test("shows a mapping in the place of a number", () => {
    expect(
      readFields(parseText("spec: {myASN: {toString: 1}}").value, "BGPPeer")["field:spec/myASN"],
    ).toEqual(['{"toString":1}']);
  });
});

test.each([
  ["DELETE", "", { dryRun: [{ toString: 1 }] }],
  ["DELETE", "", { gracePeriodSeconds: { toString: 1 } }],
  ["POST", "/eviction", { apiVersion: { toString: 1 } }],
])("the sandbox's API refuses %s pods/web%s with %j", async (method, path, body) => {
  const api = createApiServer({ now: Date.now });
  api.addToken("admin", { username: "admin", groups: ["system:masters"] });
  const headers = { Authorization: "Bearer admin", "Content-Type": "application/json" };
  const url = `http://api/api/v1/namespaces/default/pods/web${path}`;
  const answer = await api.fetch(new Request(url, { method, headers, body: JSON.stringify(body) }));
  api.close();
  expect(answer.status).toBe(400);
});
