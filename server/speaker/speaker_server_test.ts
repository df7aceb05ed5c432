import { describe, expect, test } from "bun:test";
import { Registry } from "prom-client";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { FixtureAuth, goodToken } from "#tests/console/fixture_port.ts";
import { registryMetrics } from "../metrics/mod.ts";
import { parseSpeakerState } from "../speaker_state.ts";
import { createSpeakerServer } from "./speaker_server.ts";

function start() {
  const state: SpeakerState = {
    version: 3,
    node: "node1",
    pod: "speaker-abc",
    build: "0.1.0",
    startedAt: 1_000,
    recordOnly: true,
    announcements: [],
    routes: [],
    sessions: [],
    members: [],
    moves: [],
    issues: [],
  };
  const waits: { after: number; timeoutMs: number }[] = [];
  let change = () => {};
  const app = createSpeakerServer({
    version: () => state.version,
    state: () => state,
    waitForChange: (after, timeoutMs) => {
      waits.push({ after, timeoutMs });
      return new Promise((resolve) => {
        change = () => {
          state.version++;
          resolve();
        };
      });
    },
    sourceOf: (pod) => (pod === "fd00::5" ? "fd00:1::200" : undefined),
    auth: { readers: new FixtureAuth(), probers: new FixtureAuth() },
    metrics: registryMetrics(new Registry()),
    probe: async (request) => (request ? { status: 200, body: { request } } : { status: 422, body: {} }),
  });
  const post = (path: string, body: string, token?: string) => {
    const headers: Record<string, string> = token === undefined ? {} : { Authorization: `Bearer ${token}` };
    return app.request(path, { method: "POST", body, headers });
  };
  const get = (path: string, token?: string) =>
    app.request(path, token === undefined ? {} : { headers: { Authorization: `Bearer ${token}` } });
  return { app, get, post, waits, change: () => change() };
}

describe("createSpeakerServer()", () => {
  test("accepts a probe only with the token", async () => {
    const { post } = start();
    expect((await post("/api/v1/probe", "{}")).status).toBe(401);
    const answer = await post("/api/v1/probe", '{"address":"192.0.2.1"}', goodToken);
    expect([answer.status, await answer.json()]).toEqual([200, { request: { address: "192.0.2.1" } }]);
    expect((await post("/api/v1/probe", "{", goodToken)).status).toBe(422);
  });

  test("serves /healthz and /metrics without a token", async () => {
    const { get } = start();
    expect(await (await get("/healthz")).text()).toBe("ok");
    expect((await get("/metrics")).headers.get("Content-Type")).toStartWith("text/plain; version=0.0.4");
  });

  test("serves its state only with the token", async () => {
    const { get } = start();
    expect((await get("/api/v1/state")).status).toBe(401);
    expect((await get("/api/v1/state", "wrong")).status).toBe(401);
    const answer = await get("/api/v1/state", goodToken);
    expect(answer.status).toBe(200);
    expect(parseSpeakerState(await answer.json()).version).toBe(3);
  });

  test("does not repeat a state that the client has", async () => {
    const { app } = start();
    const ask = (version: number) =>
      app.request("/api/v1/state", {
        headers: { Authorization: `Bearer ${goodToken}`, "If-None-Match": `"${version}"` },
      });
    expect([(await ask(3)).status, (await ask(2)).status]).toEqual([304, 200]);
  });

  test("answers at once if the client is behind or does not want to wait", async () => {
    const { get, waits } = start();
    expect((await get("/api/v1/state?after=2&wait=10", goodToken)).status).toBe(200);
    expect((await get("/api/v1/state?after=3", goodToken)).status).toBe(200);
    expect(waits).toEqual([]);
  });

  test("waits for a change if the client has the current version", async () => {
    const { get, waits, change } = start();
    const pending = get("/api/v1/state?after=3&wait=10", goodToken);
    for (let turn = 0; turn < 10 && waits.length === 0; turn++) await Promise.resolve();
    expect(waits).toEqual([{ after: 3, timeoutMs: 10_000 }]);
    change();
    expect((await (await pending).json()) as SpeakerState).toMatchObject({ version: 4 });
  });

  test.each(["after=x", "wait=-1", "wait=61", "after=1&wait=soon"])("refuses ?%s in words", async (query) => {
    const { get } = start();
    const answer = await get(`/api/v1/state?${query}`, goodToken);
    expect(answer.status).toBe(422);
    expect(await answer.text()).toContain("wait and hold take seconds from 0 to 60");
  });

  test("answers 404 to other paths", async () => {
    const answer = await start().get("/", goodToken);
    expect(answer.status).toBe(404);
    expect(await answer.json()).toEqual({ error: "/ is not served here" });
  });
});

test("an init container needs no token to learn whether its Pod calls out from an address", async () => {
  const { app } = start();
  const answers = await Promise.all(
    ["fd00:0::5", "fd00::6", "$POD"].map((pod) => app.request(`/egress/${pod}`)),
  );
  expect(answers.map(({ status }) => status)).toEqual([200, 503, 400]);
});

test.each([
  ["fd00::5", "fd00:1::200\n"],
  ["fd00::6", "ready\n"],
])("only the Pod itself is told its egress address: %s", async (address, text) => {
  const answer = await start().app.request(
    "/egress/fd00::5",
    {},
    { server: { requestIP: () => ({ address }) } },
  );
  expect(await answer.text()).toBe(text);
});
