import { afterEach, expect, test } from "bun:test";
import { ApiRoute, bypassMs } from "./api_route.ts";
import { createAuthority, issueCertificate } from "./certificates/mod.ts";
import { ManualClock } from "./testing/clocks.ts";

const validity = { commonName: "test", now: new Date(), days: 1 };
const authority = await createAuthority(validity);
/** The usual address is the only one in the certificate. */
const usual = "127.0.0.1";
const nodes = { server1: "127.0.0.11", server2: "127.0.0.12", server3: "127.0.0.13", worker: "127.0.0.14" };
const servers = [nodes.server1, nodes.server2, nodes.server3];
const certificate = await issueCertificate(authority, { ...validity, names: [], addresses: [usual] });

const stops: (() => unknown)[] = [];
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));

/** Answers with its address and the client's port. The answer to `/watch` never ends. */
function serve(hostname: string, port = 0): number {
  const server = Bun.serve({
    ...{ hostname, port, tls: { cert: certificate.certPem, key: certificate.keyPem } },
    fetch: (request, self) =>
      request.url.endsWith("/watch")
        ? new Response(new ReadableStream({ start: (stream) => stream.enqueue("event") }))
        : Response.json({ server: hostname, clientPort: self.requestIP(request).port }),
  });
  stops.push(() => server.stop(true));
  return server.port;
}

function cluster() {
  const port = serve(usual);
  for (const address of servers) serve(address, port);
  const clock = new ManualClock();
  const warnings: unknown[] = [];
  const route = new ApiRoute({ clock, log: { warn: (_, fields) => warnings.push(fields) } });
  const request = { method: "GET", headers: {}, tls: { ca: authority.certPem } };
  const get = (path: string) =>
    route.fetch(`https://${usual}:${port}${path}`, { ...request, signal: new AbortController().signal });
  return {
    clock,
    warnings,
    ask: async () => (await get("/version")).json(),
    async watch() {
      const reader = (await get("/watch")).body.getReader();
      await reader.read();
      return { ended: reader.read().catch(({ message }) => message) };
    },
    follow: (dead: string[], listed = servers) =>
      route.follow(dead, {
        slices: new Map([["default/kubernetes", { servingAddresses: listed.join(), port }]]),
        nodes: { get: (name) => ({ internalIPs: [nodes[name]] }) },
      }),
  };
}

test("the death of a server ends the watches, and new requests are spread over the other servers", async () => {
  const { clock, ask, watch, follow } = cluster();
  follow([]);
  const { ended } = await watch();
  follow(["server1"]);
  expect(await ended).toBe("the node of the API server 127.0.0.11 is dead");
  expect((await ask()).server).toBe(nodes.server2);
  clock.setRandom(0.9);
  expect((await ask()).server).toBe(nodes.server3);
});

test("the death of a node without an API server closes no connection", async () => {
  const { ask, watch, follow, warnings } = cluster();
  const { ended } = await watch();
  const before = await ask();
  follow(["worker"]);
  expect(await ask()).toEqual(before);
  expect([Bun.peek.status(ended), warnings]).toEqual(["pending", []]);
});

test("after the death of the only server, the usual address is tried on a new connection", async () => {
  const { ask, follow } = cluster();
  const before = await ask();
  follow(["server1"], [nodes.server1]);
  const after = await ask();
  expect(after.server).toBe(usual);
  expect(after.clientPort).not.toBe(before.clientPort);
});

test("the usual address is bypassed until every kube-proxy has dropped the dead server", async () => {
  const { clock, ask, follow } = cluster();
  follow(["server1"]);
  follow(["server1"], servers.slice(1));
  await clock.advance(bypassMs - 1);
  expect((await ask()).server).toBe(nodes.server2);
  await clock.advance(1);
  expect((await ask()).server).toBe(usual);
});

test("each death reopens the connections once, although Kubernetes lists a booting server again", () => {
  const { follow, warnings } = cluster();
  follow(["server1"]);
  follow(["server1", "worker"], servers.slice(1));
  follow(["server1"]);
  expect(warnings).toHaveLength(1);
  follow([]);
  follow(["server1"]);
  expect(warnings).toEqual([{ servers: [nodes.server1] }, { servers: [nodes.server1] }]);
});

test("a second server that dies is avoided too", async () => {
  const { ask, watch, follow } = cluster();
  follow(["server1"]);
  const { ended } = await watch();
  follow(["server1", "server2"]);
  expect(await ended).toContain(nodes.server2);
  expect((await ask()).server).toBe(nodes.server3);
});
