import { expect, test } from "bun:test";
import { DhcpClient, type DhcpReply, type DhcpRequest } from "./mod.ts";

const options = { mac: "02:00:00:00:00:01", hostName: "web", random: () => 0.5 };
const [address, server, serverMac] = ["10.0.0.7", "10.0.0.1", "02:00:00:00:00:99"];

function reply(type: DhcpReply["type"], more: Partial<DhcpReply> = {}): DhcpReply {
  const times = { leaseSeconds: 800, renewalSeconds: undefined, rebindingSeconds: undefined };
  return { type, xid: 2 ** 31, mac: options.mac, address, server, serverMac, message: "", ...times, ...more };
}

function bound(ack: Partial<DhcpReply> = {}): DhcpClient {
  const client = new DhcpClient(options, 0);
  expect(client.tick(0)?.type).toBe("discover");
  client.receive(reply("offer"), 0);
  expect(client.tick(0)).toMatchObject({ type: "request", address, server });
  client.receive(reply("ack", ack), 50);
  return client;
}

/** The requests to a silent server, with the second of each. */
function sentUntil(client: DhcpClient, seconds: number): (DhcpRequest & { at: number })[] {
  const sent = [];
  for (let now = client.nextDeadline(); now <= seconds * 1000; now = client.nextDeadline()) {
    const request = client.tick(now);
    if (request) sent.push({ ...request, at: now / 1000 });
  }
  return sent;
}

test("without a server it backs off as in RFC 2131 §4.1, and says so", () => {
  const client = new DhcpClient(options, 0);
  expect(sentUntil(client, 200).map(({ at }) => at)).toEqual([0, 4, 12, 28, 60, 124, 188]);
  expect(client.failure).toEqual({ type: "no-answer" });
});

test.each([
  [{}, 400],
  [{ renewalSeconds: 100 }, 100],
  [{ renewalSeconds: 900 }, 400],
  [{ leaseSeconds: 0xffff_ffff }, 86_400],
])("with %j it renews after %d s", (times, seconds) => {
  const client = bound(times);
  const sent = sentUntil(client, seconds);
  expect(sent).toMatchObject([{ type: "request", address, at: seconds }]);
  expect(sent[0]).not.toHaveProperty("server");
  client.receive(reply("ack"), seconds * 1000 + 50);
  expect(client.lease?.expiresAt).toBe((seconds + 800) * 1000);
});

test("it uses an unrenewed lease to its end, and asks any server for the address from T2 on", () => {
  const client = bound();
  expect(sentUntil(client, 699).filter(({ type }) => type !== "request")).toEqual([]);
  expect(sentUntil(client, 799.999)).toContainEqual(expect.objectContaining({ type: "discover", address }));
  expect(client.lease?.address).toBe(address);
  sentUntil(client, 800);
  expect([client.lease, client.failure]).toEqual([undefined, { type: "expired", address, server }]);
});

test.each([
  ["a refusal by another server", reply("nak", { server: "10.0.0.2" })],
  ["a refusal of another transaction", reply("nak", { xid: 1 })],
  ["an offer of another address", reply("offer", { address: "10.0.0.8" })],
  ["a lease of another address", reply("ack", { address: "10.0.0.8" })],
  ["a lease without a time", reply("ack", { leaseSeconds: undefined })],
])("a renewal ignores %s", (_, stray) => {
  const client = bound();
  sentUntil(client, 400);
  client.receive(stray, 400_000);
  expect([client.lease, client.nextDeadline()]).toEqual([
    { address, server, serverMac, expiresAt: 800_000 },
    404_000,
  ]);
});

test("a refusal ends the lease, and the client asks for any address after a pause", () => {
  const client = bound();
  sentUntil(client, 400);
  client.receive(reply("nak", { message: "wrong network" }), 400_000);
  expect([client.lease, client.failure]).toEqual([
    undefined,
    { type: "refused", address, server, message: "wrong network" },
  ]);
  expect(sentUntil(client, 404).map((each) => [each.type, each.address, each.at])).toEqual([
    ["discover", undefined, 404],
  ]);
});

test("a stored lease is confirmed, also if it seems expired and the server has forgotten it", () => {
  const client = new DhcpClient({ ...options, lease: { address, server, expiresAt: -1 } }, 0);
  expect(sentUntil(client, 4)).toMatchObject([
    { type: "request", address },
    { type: "discover", address },
  ]);
  client.receive(reply("offer"), 4_000);
  expect([client.tick(4_000)?.type, client.lease?.address]).toEqual(["request", address]);
  client.receive(reply("ack"), 4_000);
  expect(client.lease?.expiresAt).toBe(804_000);
});

test("it gives an address back by a release or a decline", () => {
  expect(bound().release()).toMatchObject({ type: "release", address, server, serverMac });
  const client = bound();
  expect(client.decline(1_000)).toMatchObject({ type: "decline", address, server });
  expect([client.lease, client.nextDeadline(), client.release()]).toEqual([undefined, 11_000, undefined]);
});
