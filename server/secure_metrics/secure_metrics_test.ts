import { describe, expect, test } from "bun:test";
import type { PathAccess } from "../ports/access.ts";
import { createSecureMetrics } from "./secure_metrics.ts";

const results: Record<string, PathAccess> = {
  good: { code: "allowed" },
  ann: { code: "forbidden", username: "ann" },
};

function get(path: string, authorization?: string, isAway = false): Promise<Response> {
  const app = createSecureMetrics({
    metrics: { contentType: (accept) => `for ${accept}`, render: async () => "metallb_bgp_session_up 1\n" },
    access: {
      async review(token) {
        if (isAway) throw new Error("ECONNREFUSED");
        return results[token] ?? { code: "unauthenticated" };
      },
    },
    now: () => 0,
  });
  const headers = { Accept: "text/plain", ...(authorization && { Authorization: authorization }) };
  return Promise.resolve(app.request(path, { headers }));
}

describe("createSecureMetrics()", () => {
  test("serves /metrics in the requested format to accounts that may read it", async () => {
    const answer = await get("/metrics", "Bearer good");
    expect([answer.status, answer.headers.get("Content-Type")]).toEqual([200, "for text/plain"]);
    expect(await answer.text()).toBe("metallb_bgp_session_up 1\n");
  });

  test.each([
    [undefined, 401, "a bearer token is required: Authorization: Bearer <token>\n"],
    ["Basic Z29vZDpnb29k", 401, "a bearer token is required: Authorization: Bearer <token>\n"],
    ["Bearer wrong", 401, "the bearer token is not valid\n"],
    [
      "Bearer ann",
      403,
      'ann may not read /metrics: a ClusterRole with nonResourceURLs: ["/metrics"], verbs: [get] would allow it\n',
    ],
  ])("Authorization %p: %d", async (authorization, status, text) => {
    const answer = await get("/metrics", authorization);
    expect([answer.status, await answer.text()]).toEqual([status, text]);
    expect(answer.headers.get("WWW-Authenticate")).toBe(status === 401 ? "Bearer" : null);
  });

  test("answers 503 while the API server is away, with the time to retry", async () => {
    const answer = await get("/metrics", "Bearer good", true);
    expect([answer.status, answer.headers.get("Retry-After")]).toEqual([503, "10"]);
    expect(await answer.text()).toBe("the API server could not check the token; the log says why\n");
  });

  test("serves nothing else", async () => {
    const answer = await get("/api/v1/state", "Bearer good");
    expect([answer.status, await answer.text()]).toEqual([
      404,
      "GET /api/v1/state is not served here; GET /metrics is\n",
    ]);
  });
});
