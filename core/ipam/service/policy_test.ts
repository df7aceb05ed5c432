import { describe, expect, test } from "bun:test";
import { type Pool, parseConfig } from "#core/config/mod.ts";
import {
  apply,
  asks,
  events,
  objects,
  restart,
  running,
  settleWrites,
  state,
  view,
  written,
} from "../testing/mod.ts";
import type { ServiceAllocations } from "./service_allocations.ts";
import type { ServiceView } from "./types.ts";

const none = {
  pools: [],
  l2Advertisements: [],
  bgpAdvertisements: [],
  peers: [],
  bfdProfiles: [],
  communities: [],
};

/** A pool as an admin writes it. */
function declared(addresses: string[], annotations: Record<string, string> = {}): Pool {
  const names = Object.entries(annotations).map(([name, value]) => [`metallb.io/${name}`, value]);
  const metadata = { name: "p", annotations: Object.fromEntries(names) };
  const { config, issues } = parseConfig({
    ...none,
    pools: [{ kind: "IPAddressPool", metadata, spec: { addresses } }],
  });
  expect(issues).toEqual([]);
  return config.pools[0] as Pool;
}

const reserved: Partial<ServiceView> = { annotations: { "metallb.io/reserve": "true" } };

/** Acts as the driver: writes the annotation, and returns the pool with it. */
function record(allocations: ServiceAllocations, addresses: string[]): Pool[] {
  const text = allocations.recordedIn("p");
  const pools = [declared(addresses, text === undefined ? {} : { "reserved-by-services": text })];
  settleWrites(allocations, allocations.setPools(pools));
  return pools;
}

describe("metallb.io/reservations", () => {
  test("a deleted Service gets its address back, even if others requested it meanwhile", () => {
    const allocations = running([declared(["10.0.0.1-10.0.0.2"], { reservations: "default/s9=10.0.0.1" })]);
    apply(allocations, view("s9"), view("s1"), view("s2"));
    allocations.remove("default/s9");
    expect(state(allocations)).toEqual({
      s1: "10.0.0.2 (p)",
      s2: 'pool "p" has no free IPv4 address: 1 of 2 are in use, 1 are reserved for other Services or belong to nodes or routers, 0 cool down before they are reused',
    });
    apply(allocations, view("s9", { uid: "another" }));
    expect(state(allocations)).toMatchObject({ s9: "10.0.0.1 (p)" });
  });

  test("a Service that waits for its reserved address is served before other waiting ones", () => {
    const allocations = running([declared(["10.0.0.1/32"])]);
    apply(allocations, view("s1"), view("s2"), view("s9"));
    settleWrites(
      allocations,
      allocations.setPools([declared(["10.0.0.1/32"], { reservations: "default/s9=10.0.0.1" })]),
    );
    expect(allocations.decision("default/s1")?.trace.map(({ why }) => why.code)).toContain(
      "address.kept-reserved",
    );
    settleWrites(allocations, allocations.remove("default/s1"));
    expect(state(allocations)).toMatchObject({ s9: "10.0.0.1 (p)" });
    expect(allocations.decision("default/s2")?.addresses).toEqual([]);
  });
});

describe("metallb.io/reserve on a Service", () => {
  const range = ["10.0.0.1-10.0.0.2"];

  test("is recorded while it holds, kept when it is deleted, and given back to its name", () => {
    const allocations = running([declared(range)]);
    apply(allocations, view("s1", reserved), view("s2"));
    expect(allocations.recordedIn("p")).toBe("default/s1=10.0.0.1");
    const pools = record(allocations, range);
    allocations.remove("default/s1");
    apply(allocations, view("s3"));
    expect(allocations.decision("default/s3")?.addresses).toEqual([]);
    const after = restart(pools, objects(allocations));
    for (const each of [allocations, after]) {
      apply(each, view("s1", { uid: "another" }));
      expect(state(each)).toMatchObject({ s1: "10.0.0.1 (p)" });
    }
    // The Service no longer requests a reservation.
    expect([allocations.recordedIn("p"), after.recordedIn("p")]).toEqual([undefined, undefined]);
  });

  test("ends when its entry is deleted, and a waiting Service gets the address", () => {
    const allocations = running([declared(range)]);
    apply(allocations, view("s1", reserved), view("s2"));
    record(allocations, range);
    allocations.remove("default/s1");
    apply(allocations, view("s3"));
    settleWrites(allocations, allocations.setPools([declared(range)]));
    expect(state(allocations)).toMatchObject({ s3: "10.0.0.1 (p)" });
    expect(allocations.recordedIn("p")).toBeUndefined();
  });

  test("is written again where the entry of a Service that is there was deleted, or was never written", () => {
    const allocations = running([declared(range)]);
    apply(allocations, view("s1", reserved));
    settleWrites(allocations, allocations.setPools([declared(["10.0.0.1-10.0.0.3"])]));
    expect(allocations.recordedIn("p")).toBe("default/s1=10.0.0.1");
    record(allocations, range);
    settleWrites(allocations, allocations.setPools([declared(range)]));
    expect(allocations.recordedIn("p")).toBe("default/s1=10.0.0.1");
  });

  test("moves with the Service to another address", () => {
    const allocations = running([declared(range)]);
    apply(allocations, view("s1", reserved));
    record(allocations, range);
    const moved = { ...reserved.annotations, "metallb.io/loadBalancerIPs": "10.0.0.2" };
    apply(allocations, { ...(allocations.view("default/s1") as ServiceView), annotations: moved });
    expect(allocations.recordedIn("p")).toBe("default/s1=10.0.0.2");
    apply(allocations, view("s2"));
    expect(state(allocations)).toEqual({ s1: "10.0.0.2 (p)", s2: "10.0.0.1 (p)" });
  });
});

describe("metallb.io/quota-per-namespace", () => {
  test("names the quota, and serves the namespace when one of its own leaves", () => {
    const allocations = running([declared(["10.0.0.0/28"], { "quota-per-namespace": "default=2,*=1" })]);
    apply(
      allocations,
      view("s1"),
      view("s2"),
      view("s3"),
      view("t4", { namespace: "team" }),
      view("t5", { namespace: "team" }),
    );
    const refused = (namespace: string, held: number) =>
      `namespace "${namespace}" has used up its quota in pool "p": it holds ${held} of at most ${held} (metallb.io/quota-per-namespace)`;
    expect(state(allocations)).toEqual({
      s1: "10.0.0.0 (p)",
      s2: "10.0.0.1 (p)",
      s3: refused("default", 2),
      "team/t4": "10.0.0.2 (p)",
      "team/t5": refused("team", 1),
    });
    settleWrites(allocations, allocations.remove("team/t4"));
    expect(state(allocations)).toMatchObject({ "team/t5": "10.0.0.3 (p)", s3: refused("default", 2) });
    settleWrites(allocations, allocations.remove("default/s2"));
    expect(state(allocations)).toMatchObject({ s3: "10.0.0.4 (p)" });
  });
});

describe("metallb.io/exclude-addresses", () => {
  test("a holder keeps an excluded address, and its trace has the reason", () => {
    const allocations = running([declared(["10.0.0.1-10.0.0.2"])]);
    apply(allocations, view("s1"), view("s2"));
    const excluding = [declared(["10.0.0.1-10.0.0.2"], { "exclude-addresses": "10.0.0.1" })];
    const decisions = settleWrites(allocations, allocations.setPools(excluding));
    expect(events(decisions)).toEqual([
      's1: Warning AddressKept: Address 10.0.0.1 of "default/s1" is kept: pool "p" now excludes address 10.0.0.1; the Service keeps it until it releases it',
    ]);
    const after = restart(excluding, objects(allocations));
    expect(state(after)).toEqual({ s1: "10.0.0.1 (p)", s2: "10.0.0.2 (p)" });
    expect(after.decision("default/s1")?.trace.map(({ why }) => why.code)).toContain("address.kept-excluded");
    settleWrites(after, after.remove("default/s1"));
    apply(after, view("s3"));
    expect(after.decision("default/s3")?.addresses).toEqual([]);
  });
});

describe("metallb.io/reuse-after", () => {
  test("deleted and created again under the same name: its own address, at once", () => {
    const allocations = running([declared(["10.0.0.0/28"], { "reuse-after": "10m" })]);
    apply(allocations, view("s1"), view("s2"));
    settleWrites(allocations, allocations.remove("default/s1"));
    apply(allocations, view("s3"), view("s1", { uid: "another" }));
    expect(state(allocations)).toEqual({ s1: "10.0.0.0 (p)", s2: "10.0.0.1 (p)", s3: "10.0.0.2 (p)" });
    expect(allocations.nextDeadline()).toBe(Infinity);
  });

  test("a restart or a redelivery starts no cool-down", () => {
    const pools = [declared(["10.0.0.0/28"], { "reuse-after": "10m" })];
    const allocations = running(pools);
    const service = view("s1");
    apply(allocations, service);
    allocations.upsert(service);
    const after = restart(pools, [written(service, allocations.decision("default/s1"))]);
    expect([allocations.nextDeadline(), after.nextDeadline()]).toEqual([Infinity, Infinity]);
  });

  test("a Service that requests this address waits for it, with the reason", () => {
    const allocations = running([declared(["10.0.0.0/28"], { "reuse-after": "10m" })]);
    apply(allocations, view("s1"));
    settleWrites(allocations, allocations.remove("default/s1"));
    apply(allocations, view("s2", asks({ loadBalancerIPs: "10.0.0.0" })));
    expect(state(allocations).s2).toContain("was released less than 600 s ago");
    settleWrites(allocations, allocations.tick(600_000));
    expect(state(allocations)).toEqual({ s2: "10.0.0.0 (p)" });
  });
});

test("reservations by Services stop when the pool's annotation is full, with an event", () => {
  const allocations = running([declared(["10.0.0.0/16"])]);
  const name = (index: number) => `${"x".repeat(55)}-${index}`;
  const events: string[] = [];
  for (let index = 0; index < 3_000; index++) {
    const made = allocations.upsert(view(name(index), reserved));
    events.push(...made.flatMap((decision) => decision.events.map(({ reason }) => reason)));
  }
  const text = allocations.recordedIn("p") ?? "";
  expect(text.length).toBeLessThanOrEqual(192 * 1024);
  const failed = events.filter((reason) => reason === "ReservationFailed").length;
  expect([failed > 0, text.split("\n").length + failed]).toEqual([true, 3_000]);
});
