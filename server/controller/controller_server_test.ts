import { expect, test } from "bun:test";
import { Hono } from "hono";
import { Registry } from "prom-client";
import { registryMetrics } from "../metrics/mod.ts";
import type { MetricsPort } from "../ports.ts";
import { createControllerServer } from "./controller_server.ts";

function open(metrics: MetricsPort = registryMetrics(new Registry())) {
  const seen = { consoles: 0, faults: [] as string[] };
  const { everything: app } = createControllerServer({
    metrics,
    waitingFor: () => [],
    fault: (what) => seen.faults.push(what),
    async openConsole() {
      seen.consoles++;
      return new Hono().post("/login", async (c) => c.json([await c.req.text(), c.env]));
    },
  });
  return { app, seen };
}

test.each(["/healthz", "/livez", "/readyz", "/metrics"])(
  "%s needs neither a login nor the console",
  async (path) => {
    const { app, seen } = open();
    const { status, headers } = await app.request(path);
    expect([status, headers.get("X-Frame-Options"), seen.consoles]).toEqual([200, "DENY", 0]);
  },
);

test("other requests share one console, which gets their body and their server", async () => {
  const { app, seen } = open();
  const logIn = async (body: string) =>
    (await app.request("/login", { method: "POST", body }, { server: 1 })).json();
  expect(await Promise.all([logIn("a"), logIn("b")])).toEqual([
    ["a", { server: 1 }],
    ["b", { server: 1 }],
  ]);
  expect(seen.consoles).toBe(1);
});

test("metrics are compressed on request", async () => {
  const { app } = open({ render: async () => "a 1\n".repeat(1_000), contentType: () => "text/plain" });
  const { headers } = await app.request("/metrics", { headers: { "Accept-Encoding": "gzip" } });
  expect(headers.get("Content-Encoding")).toBe("gzip");
});

test("a fault of ours is logged", async () => {
  const { app, seen } = open({ render: () => Promise.reject(new Error("bug")), contentType: () => "" });
  expect([(await app.request("/metrics")).status, seen.faults]).toEqual([500, ["GET /metrics failed"]]);
});
