import { expect, test } from "bun:test";
import { type DhcpRecords, formatDhcpRecords, type Pool, parseConfig } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import { apply, asks, events, objects, restart, running, settleWrites, view } from "../testing/mod.ts";
import { hostNameOf, macOf } from "./dhcp_identity.ts";
import { dhcpRecordsOf, dhcpSeedOf } from "./dhcp_records.ts";
import type { ServiceAllocations } from "./service_allocations.ts";
import type { ServiceView } from "./types.ts";

function pool(stored: Record<string, string> = {}): Pool {
  const metadata = { name: "d", annotations: asks({ dhcp: "eth0", ...stored }).annotations ?? {} };
  const pools = [{ kind: "IPAddressPool", metadata, spec: { addresses: [] } }];
  return parseConfig({ ...none, pools }).config.pools[0] as Pool;
}

const lease = (host: number) => ({ address: `10.0.9.${host}`, server: "10.0.9.1", expiresAt: 9_000 });

/** Two rounds of the controller, between which every client without a lease gets one. */
function store(allocations: ServiceAllocations, { uid = "uid", cluster = "cluster" } = {}) {
  let records: DhcpRecords = {};
  const warnings: string[] = [];
  for (let round = 0; round < 2; round++) {
    const before = allocations.allocator.pool("d") as Pool;
    const seed = dhcpSeedOf(before, allocations, { pool: uid, cluster });
    const reports = Object.values(records).map((each, at) => ({
      mac: each.mac,
      lease: each.lease ?? lease(10 + at),
    }));
    records = dhcpRecordsOf(before, allocations, {
      seed,
      reports,
      strangerAt: () => undefined,
      nowMs: 0,
    });
    const decisions = allocations.setPools([
      pool({ "dhcp-seed": seed, "dhcp-leases": formatDhcpRecords(records) }),
    ]);
    warnings.push(...events(settleWrites(allocations, decisions)).filter((text) => text.includes("Warning")));
  }
  const clients = Object.entries(records).map(([service, record]) => [
    service,
    { mac: record.mac, clientId: record.clientId, hostName: hostNameOf(service, record) },
  ]);
  return { clients: Object.fromEntries(clients), warnings };
}

const inNamespace = (namespace: string, name: string, more: Partial<ServiceView> = {}) =>
  view(name, { namespace, ...more });
const hostNames = (allocations: ServiceAllocations) =>
  Object.values<{ hostName: string }>(store(allocations).clients)
    .map(({ hostName }) => hostName)
    .sort();

function started(...services: ServiceView[]): ServiceAllocations {
  const allocations = running([pool()]);
  apply(allocations, ...services);
  return allocations;
}

/** As an early 0.1.0 leaves it. */
function earlier(): ServiceAllocations {
  const records = { "shop/web": { mac: macOf("uid", "shop/web"), lease: lease(7) } };
  const web = inNamespace("shop", "web", {
    ingress: ["10.0.9.7"],
    ...asks({ "ip-allocated-from-pool": "d" }),
  });
  return restart([pool({ "dhcp-leases": formatDhcpRecords(records) })], [web]);
}
const earlierClients = {
  "shop/web": { mac: macOf("uid", "shop/web"), clientId: undefined, hostName: "web" },
};

test("every Service has a host name of its own, of at most 63 characters", () => {
  const long = "n".repeat(63);
  const allocations = started(
    view("web"),
    inNamespace("shop", "web"),
    inNamespace("c", "a-b"),
    inNamespace("b-c", "a"),
    inNamespace("x", long),
  );
  const withMac = (head: string) => expect.stringMatching(new RegExp(`^${head}-[0-9a-f]{6}$`));
  expect(hostNames(allocations)).toEqual(["a-b-c", withMac("a-b-c"), withMac("n{56}"), "web", "web-shop"]);
});

test("an annotation chooses the host name, unless it is malformed or another Service has it", () => {
  const allocations = started(view("web"), view("mail"));
  store(allocations);
  const choose = (name: string) => {
    const mail = allocations.view("default/mail") as ServiceView;
    return events(
      apply(allocations, {
        ...mail,
        annotations: { ...mail.annotations, "metallb.io/dhcp-host-name": name },
      }),
    );
  };
  expect([choose("Post"), hostNames(allocations)]).toEqual([[], ["post", "web"]]);
  expect([choose("web"), hostNames(allocations)]).toEqual([
    [expect.stringMatching(/DHCPHostNameTaken.*default\/web/)],
    ["mail", "web"],
  ]);
  expect([choose("a.b"), hostNames(allocations)]).toEqual([
    [expect.stringContaining("A host name has 1 to 63")],
    ["mail", "web"],
  ]);
});

test("a pool and Services that are made again have the same clients, but not in another cluster", () => {
  const { clients } = store(started(view("web")));
  expect(clients["default/web"].clientId).toBe("mac");
  expect(store(started(view("web")), { uid: "new" }).clients).toEqual(clients);
  expect(store(started(view("web")), { cluster: "other" }).clients).not.toEqual(clients);
});

test("a replaced pool gives a shared lease back to the Service that took it", () => {
  const key = asks({ "allow-shared-ip": "key" });
  const allocations = started(view("b2", key));
  const { clients } = store(allocations);
  apply(allocations, view("a1", { ...key, ports: [] }));
  expect(store(restart([pool()], objects(allocations))).clients).toEqual(clients);
});

test("a client of an early 0.1.0 stays as it is when the pool is replaced or made again", () => {
  expect(store(restart([pool()], objects(earlier()))).clients).toEqual(earlierClients);
  const allocations = earlier();
  expect(store(allocations).clients).toEqual(earlierClients);
  expect(store(restart([pool()], objects(allocations))).clients).toEqual(earlierClients);
  settleWrites(allocations, allocations.setPools([]));
  expect(store(restart([pool()], objects(allocations)), { uid: "new" }).clients).toEqual(earlierClients);
});

test("in a pool of an early 0.1.0 a new client gets the MAC that it would have got, and a free name", () => {
  const allocations = earlier();
  apply(allocations, view("web"));
  const client = { mac: macOf("uid", "default/web"), clientId: "mac", hostName: "web-default" };
  expect(store(allocations).clients).toEqual({ ...earlierClients, "default/web": client });
});

test("a copy of a Service does not get the client of the original", () => {
  const allocations = started(view("web"));
  const { mac } = store(allocations).clients["default/web"];
  apply(allocations, view("copy", { annotations: allocations.view("default/web")?.annotations ?? {} }));
  expect(store(allocations).clients["default/copy"].mac).not.toBe(mac);
});
