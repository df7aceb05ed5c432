import { afterEach, beforeEach, describe, expect, jest, test } from "bun:test";
import type { ProxyCheckResult } from "#core/speaker/mod.ts";
import { checkProxy, ProxyChecks } from "./proxy_check.ts";

const servers: { stop(isAbrupt: boolean): unknown }[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.stop(true);
});

/** Answers like kube-proxy on a health check port; returns the port. */
function serve(status: () => number): number {
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: () => new Response("{}", { status: status() }),
  });
  servers.push(server);
  return server.port as number;
}

/** A loopback port on which nothing listens. */
function closedPort(): number {
  const server = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: () => new Response() });
  const port = server.port as number;
  server.stop(true);
  return port;
}

const check = { service: "default/web", address: "127.0.0.1" };

describe("checkProxy()", () => {
  // On a busy machine, the check's timeout could otherwise expire before this process has answered.
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  test.each([
    [200, "serves"],
    [503, "not-yet"],
  ] as const)("takes kube-proxy's %p for %p", async (status, result) => {
    const healthCheckNodePort = serve(() => status);
    // The health check counts more than an open port of the Service.
    const port = serve(() => 200);
    expect(await checkProxy({ ...check, healthCheckNodePort, port }, ["127.0.0.1"])).toBe(result);
  });

  test("asks every address of the node: kube-proxy may listen on one of them alone", async () => {
    const healthCheckNodePort = serve(() => 200);
    expect(await checkProxy({ ...check, healthCheckNodePort }, ["127.0.0.2", "127.0.0.1"])).toBe("serves");
  });

  test("waits for a kube-proxy that is too busy to answer, even if the Service's address answers", async () => {
    const letTimePass = () => void jest.runOnlyPendingTimers();
    const silent = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data: letTimePass } });
    servers.push(silent);
    const busy = { ...check, healthCheckNodePort: silent.port, port: serve(() => 200) };
    expect(await checkProxy(busy, ["127.0.0.1"])).toBe("not-yet");
  });

  test("connects to the Service's address where nothing answers on the health check port", async () => {
    const healthCheckNodePort = closedPort();
    const open = { ...check, healthCheckNodePort, port: serve(() => 404) };
    expect(await checkProxy(open, ["127.0.0.1"])).toBe("serves");
    expect(await checkProxy({ ...open, port: closedPort() }, ["127.0.0.1"])).toBe("unknown");
    expect(await checkProxy({ ...check, healthCheckNodePort }, ["127.0.0.1"])).toBe("unknown");
  });
});

test("ProxyChecks asks again until the Service is served, then stops", async () => {
  let asked = 0;
  const healthCheckNodePort = serve(() => (++asked < 3 ? 503 : 200));
  const done = Promise.withResolvers<void>();
  const results: ProxyCheckResult[] = [];
  const ended = new AbortController();
  const checks = new ProxyChecks({
    nodeAddresses: () => ["127.0.0.1"],
    found(_, result) {
      results.push(result);
      if (result !== "serves") return;
      checks.set([]);
      done.resolve();
    },
    signal: ended.signal,
  });
  checks.set([{ ...check, healthCheckNodePort }]);
  await done.promise;
  expect(results).toEqual(["not-yet", "not-yet", "serves"]);
  ended.abort();
});
