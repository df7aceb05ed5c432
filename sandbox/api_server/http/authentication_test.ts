import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { caller, type TestApi, testApi } from "../testing/mod.ts";

let sandbox: TestApi;

beforeEach(() => {
  sandbox = testApi();
});
afterEach(() => sandbox.api.close());

describe("authentication", () => {
  test("a request without a token, with a wrong one or with an unreviewed one-time token is refused", async () => {
    sandbox.api.addToken("once", { username: "u", groups: [] }, { oneTime: true });
    for (const token of [undefined, "wrong", "once"]) {
      const answer = await caller(sandbox.api, token)("GET", "/api/v1/namespaces");
      expect(answer.status).toBe(401);
      expect(answer.body).toMatchObject({ kind: "Status", reason: "Unauthorized", code: 401 });
    }
  });

  test("version and health need no token", async () => {
    for (const path of ["/version", "/livez", "/readyz", "/healthz", "/readyz/ping"]) {
      expect((await sandbox.api.fetch(new Request(`http://sandbox${path}`))).status).toBe(200);
    }
  });

  test("a one-time token is valid for exactly one TokenReview", async () => {
    sandbox.api.addToken("once", { username: "u", groups: ["g"] }, { oneTime: true });
    const review = () => sandbox.api.client.review(resources.tokenReviews, { spec: { token: "once" } });
    expect((await review()).status).toEqual({
      authenticated: true,
      user: { username: "u", groups: ["g", "system:authenticated"] },
      audiences: ["https://kubernetes.default.svc.cluster.local"],
    });
    expect((await review()).status).toMatchObject({ authenticated: false });
  });

  test("after its review a one-time token is valid for requests", async () => {
    sandbox.api.addToken("once", { username: "u", groups: ["system:masters"] }, { oneTime: true });
    await sandbox.api.client.review(resources.tokenReviews, { spec: { token: "once" } });
    expect((await caller(sandbox.api, "once")("GET", "/api/v1/namespaces")).status).toBe(200);
  });
});
