import { describe, expect, test } from "bun:test";
import * as v from "valibot";
import { loggedIn } from "#tests/console/client.ts";
import { FixturePort } from "#tests/console/fixture_port.ts";
import { makeAnnotatedWorld, makeWorld, smallSize } from "#tests/console/world/mod.ts";
import { openApiDocument } from "./openapi.ts";
import { operations } from "./operations.ts";

const openApi = JSON.parse(JSON.stringify(openApiDocument("1.2.3")));

describe("the OpenAPI document", () => {
  test("is served under /api/v1", async () => {
    const answer = await (await loggedIn()).get("/api/v1/openapi.json");
    expect(await answer.json()).toEqual({ ...openApi, info: { ...openApi.info, version: "0.0.0" } });
  });

  test("refers only to schemas that it contains", () => {
    const named = JSON.stringify(openApi).matchAll(/"\$ref":"#\/components\/(\w+)\/(\w+)"/g);
    for (const [, kind = "", name = ""] of named) expect(openApi.components[kind]).toHaveProperty(name);
  });

  test("has the types and limits of numeric query parameters", () => {
    const { parameters } = openApi.paths["/services"].get;
    expect(parameters).toContainEqual({
      name: "size",
      in: "query",
      schema: { type: "integer", minimum: 1, maximum: 500, default: 50 },
    });
  });
});

describe.each([
  ["a healthy cluster", makeWorld(smallSize)],
  ["a cluster with pool policies", makeAnnotatedWorld()],
])("the answers about %s", (_, world) => {
  const params = {
    id: new FixturePort(world).incidents({ since: 0, page: 1, pageSize: 2 }).rows[1].id,
    name: world.pools[0]?.name ?? "",
    node: world.speakers[0]?.node ?? "",
    peer: world.sessions[0]?.peer ?? "",
    namespace: world.services[0]?.namespace ?? "",
  };
  const paramsOf = (path: string) =>
    path.includes("{namespace}") ? { ...params, name: world.services[0]?.name ?? "" } : params;

  // These need a real controller.
  const served = operations.filter(({ path }) => path !== "/shadow" && !path.endsWith("/failure"));

  test.each(served)("$path is as documented", async (one) => {
    const values = paramsOf(one.path);
    const path = one.path.replaceAll(/\{(\w+)\}/g, (_, name: keyof typeof params) => values[name]);
    const answer = await (await (await loggedIn(world)).get(`/api/v1${path}`)).json();
    expect(v.safeParse(one.answer, answer).issues).toBeUndefined();
  });
});
