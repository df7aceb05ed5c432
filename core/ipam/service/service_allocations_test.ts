import { describe, expect, test } from "bun:test";
import {
  apply,
  asks,
  events,
  pool,
  running,
  settleWrites,
  show,
  state,
  view,
  written,
} from "../testing/mod.ts";
import { ServiceAllocations } from "./service_allocations.ts";
import { poolAnnotation } from "./service_key.ts";

const first = pool("first-pool", ["192.168.1.240-192.168.1.250"]);
const tiny = pool("tiny", ["10.0.0.1/32"]);

describe("ServiceAllocations", () => {
  test("gives a new Service the lowest address, with the write and MetalLB's event", () => {
    const allocations = running([first]);
    const decisions = allocations.upsert(view("metallb-demo"));
    expect(decisions).toEqual([
      {
        service: "default/metallb-demo",
        addresses: ["192.168.1.240"],
        pool: "first-pool",
        needsWrite: true,
        events: [{ type: "Normal", reason: "IPAllocated", message: 'Assigned IP ["192.168.1.240"]' }],
        trace: [
          {
            stage: "pool",
            subject: "first-pool",
            verdict: "chosen",
            why: { code: "pool.chosen", params: { pool: "first-pool" } },
          },
          {
            stage: "address",
            subject: "192.168.1.240",
            verdict: "chosen",
            why: { code: "service.assigned", params: { address: "192.168.1.240", pool: "first-pool" } },
          },
        ],
      },
    ]);
    expect(allocations.decision("default/metallb-demo")?.events).toEqual([]);
  });

  test("does nothing once the object matches the decision", () => {
    const allocations = running([first]);
    const service = view("s");
    allocations.upsert(service);
    const after = written(service, allocations.decision("default/s"));
    expect(allocations.upsert(after)).toEqual([]);
    expect(allocations.decision("default/s")?.needsWrite).toBe(false);
    expect(allocations.upsert(after)).toEqual([]);
    expect(allocations.setPools([first])).toEqual([]);
    expect(allocations.setNamespace("default", { a: "b" })).toEqual([]);
  });

  test("memory wins over a stale object: it asks for the write again, without a new event", () => {
    const allocations = running([first]);
    const service = view("s");
    allocations.upsert(service);
    const stale = allocations.upsert({ ...service, labels: {} });
    expect(stale.map(({ addresses, needsWrite, events }) => [addresses, needsWrite, events])).toEqual([
      [["192.168.1.240"], true, []],
    ]);
    const edited = allocations.upsert({
      ...written(service, allocations.decision("default/s")),
      ingress: ["192.168.1.249"],
    });
    expect(edited.map(({ addresses, needsWrite }) => [addresses, needsWrite])).toEqual([
      [["192.168.1.240"], true],
    ]);
  });

  test("never reorders the addresses of a status", () => {
    const both = { clusterIPs: ["10.96.0.1", "fd00::1"], ipFamilyPolicy: "RequireDualStack" as const };
    const dual = pool("dual", ["10.0.0.0/24", "2001:db8::/120"]);
    const service = view("s", { ...both, ...asks({ loadBalancerIPs: "2001:db8::7,10.0.0.7" }) });
    const allocations = running([dual]);
    apply(allocations, service);
    expect(state(allocations)).toEqual({ s: "2001:db8::7 10.0.0.7 (dual)" });
    const turned = { ...written(service, allocations.decision("default/s")), labels: { a: "b" } };
    expect(
      allocations.upsert({
        ...turned,
        annotations: { ...turned.annotations, "metallb.io/loadBalancerIPs": "10.0.0.7,2001:db8::7" },
      }),
    ).toEqual([]);
    expect(state(allocations)).toEqual({ s: "2001:db8::7 10.0.0.7 (dual)" });
  });

  test("reports once why there is no address, and allocates one as soon as possible", () => {
    const allocations = running([tiny]);
    const refused = [
      apply(allocations, view("s1"), view("s2")),
      apply(allocations, view("s2", { labels: { a: "b" } })),
    ];
    expect(refused.map(events)).toEqual([
      [
        's1: Normal IPAllocated: Assigned IP ["10.0.0.1"]',
        's2: Warning AllocationFailed: Failed to allocate IP for "default/s2": pool "tiny" has no free IPv4 address: 1 of 1 are in use',
      ],
      [],
    ]);
    expect(events(allocations.setPools([pool("tiny", ["10.0.0.1-10.0.0.2"])]))).toEqual([
      's2: Normal IPAllocated: Assigned IP ["10.0.0.2"]',
    ]);
  });

  test("reports that an unconfigured cluster has no pools, and changes no status", () => {
    const allocations = running([]);
    const foreign = view("s", { ingress: ["172.16.0.9"] });
    const decisions = allocations.upsert(foreign);
    expect(decisions.map(show)).toEqual([
      "no IPAddressPool is configured in the namespace of the controller",
    ]);
    expect(decisions.map(({ needsWrite }) => needsWrite)).toEqual([false]);
  });

  test("waits silently without a clusterIP, and allocates when it has one", () => {
    const allocations = running([first]);
    expect(events(apply(allocations, view("s", { clusterIPs: [] })))).toEqual([]);
    expect(state(allocations)).toEqual({ s: "the Service has no clusterIP yet" });
    apply(allocations, view("s"));
    expect(state(allocations)).toEqual({ s: "192.168.1.240 (first-pool)" });
  });

  test("warns of annotations in the old spelling when it changes the Service, not on every look", () => {
    const allocations = running([first]);
    const old = view("s", asks({ "metallb.universe.tf/address-pool": "first-pool" }));
    expect(events(apply(allocations, old))).toEqual([
      's: Normal IPAllocated: Assigned IP ["192.168.1.240"]',
      's: Warning deprecatedAnnotation: Annotation "metallb.universe.tf/address-pool" is deprecated; write it as "metallb.io/address-pool"',
    ]);
    expect(
      allocations.upsert({ ...written(old, allocations.decision("default/s")), labels: { a: "b" } }),
    ).toEqual([]);
  });

  test("a Service created again under its name waits its turn", () => {
    const allocations = running([tiny]);
    apply(allocations, view("s1"), view("s2"));
    const again = { ...view("s1"), uid: "uid-new", creationTimestampMs: 9000 };
    expect(allocations.upsert(again).map((each) => `${each.service} ${each.addresses}`)).toEqual([
      "default/s2 10.0.0.1",
      "default/s1 ",
    ]);
  });
});

describe("spec.loadBalancerClass", () => {
  const withClass = { loadBalancerClass: "metallb.io/mine" };
  test.each([
    ["no class served, none asked", undefined, {}, "192.168.1.240 (first-pool)"],
    ["no class served, one asked", undefined, withClass, "-"],
    ["a class served, none asked", "metallb.io/mine", {}, "-"],
    ["a class served and asked", "metallb.io/mine", withClass, "192.168.1.240 (first-pool)"],
    ["a class served, another asked", "metallb.io/other", withClass, "-"],
  ])("%s", (_, served, options, expected) => {
    const allocations = running([first], served);
    const [decision] = allocations.upsert(
      view("s", { ...options, ingress: expected === "-" ? ["172.16.0.9"] : [] }),
    );
    expect(decision && show(decision)).toBe(expected);
    expect(decision?.needsWrite).toBe(expected !== "-");
  });

  test("a Service that changes its type loses its class, and also its address", () => {
    const allocations = running([tiny], "metallb.io/mine");
    const service = view("s1", withClass);
    apply(allocations, service, view("s2", withClass));
    const { loadBalancerClass: _, ...typeless } = written(service, allocations.decision("default/s1"));
    const decisions = settleWrites(allocations, allocations.upsert({ ...typeless, type: "ClusterIP" }));
    expect(decisions.map((each) => `${each.service} ${show(each)} ${each.needsWrite}`)).toEqual([
      "default/s1 - true",
      "default/s2 10.0.0.1 (tiny) true",
    ]);
    expect(allocations.view("default/s1")?.annotations).not.toHaveProperty(poolAnnotation);
  });
});

describe("changes by the user", () => {
  test.each([
    ["another pool", asks({ "address-pool": "b" }), "10.2.0.0 (b)"],
    ["the same pool", asks({ "address-pool": "a" }), "10.1.0.0 (a)"],
    ["another address", asks({ loadBalancerIPs: "10.1.0.9" }), "10.1.0.9 (a)"],
    ["the same address", { loadBalancerIP: "10.1.0.0" }, "10.1.0.0 (a)"],
    ["an address of another pool", asks({ loadBalancerIPs: "10.2.0.9" }), "10.2.0.9 (b)"],
    ["an unknown pool, which takes nothing away", asks({ "address-pool": "c" }), "10.1.0.0 (a)"],
    [
      "an address of another pool than the one named, which takes nothing away",
      asks({ "address-pool": "a", loadBalancerIPs: "10.2.0.9" }),
      "10.1.0.0 (a)",
    ],
    ["an address outside, which takes nothing away", asks({ loadBalancerIPs: "10.9.0.9" }), "10.1.0.0 (a)"],
    ["an address that is none, which takes nothing away", asks({ loadBalancerIPs: "ten" }), "10.1.0.0 (a)"],
    [
      "two contradicting requests, which take nothing away",
      { loadBalancerIP: "10.1.0.9", ...asks({ loadBalancerIPs: "10.1.0.8" }) },
      "10.1.0.0 (a)",
    ],
    [
      "labels, ports, policy",
      { labels: { a: "b" }, ports: [], externalTrafficPolicy: "Local" as const },
      "10.1.0.0 (a)",
    ],
  ])("%s", (_, change, expected) => {
    const allocations = running([pool("a", ["10.1.0.0/24"]), pool("b", ["10.2.0.0/24"])]);
    const service = view("s");
    apply(allocations, service);
    const seen = written(service, allocations.decision("default/s"));
    const annotations = { ...seen.annotations, ...(change as { annotations?: object }).annotations };
    apply(allocations, { ...seen, ...change, annotations });
    expect(state(allocations)).toEqual({ s: expected });
  });

  test("gets an event with the reason for the loss of the old address", () => {
    const allocations = running([pool("a", ["10.1.0.0/24"]), pool("b", ["10.2.0.0/24"])]);
    apply(allocations, view("s"));
    expect(events(apply(allocations, view("s", asks({ "address-pool": "b" }))))).toEqual([
      's: Normal ClearAssignment: Address 10.1.0.0 of "default/s" is given up: the Service requests pool "b", but its address 10.1.0.0 is from pool "a"',
      's: Normal IPAllocated: Assigned IP ["10.2.0.0"]',
    ]);
    expect(
      events(apply(allocations, view("s", { ...asks({ "address-pool": "b" }), loadBalancerIP: "ten" }))),
    ).toEqual([
      's: Warning LoadBalancerFailed: Invalid requested loadBalancer IPs: "ten" is not an IP address',
    ]);
  });
});

describe("heldPools", () => {
  test("keep the addresses of Services whose pool was rejected, over a restart too", () => {
    const service = view("s1");
    const before = running([tiny]);
    apply(before, service);
    expect(before.setPools([], new Set(["tiny"]))).toEqual([]);
    apply(before, view("s2"));
    expect(state(before).s1).toBe("10.0.0.1 (tiny)");

    const after = new ServiceAllocations();
    after.setPools([], new Set(["tiny"]));
    after.upsert(written(service, before.decision("default/s1")));
    expect(after.startAllocating().map(({ needsWrite, events }) => [needsWrite, events])).toEqual([
      [false, []],
    ]);
    expect(state(after)).toEqual({ s1: "10.0.0.1 (tiny)" });
  });
});

describe("ServiceAllocations on standby", () => {
  const holds = (name: string, address: string) =>
    view(name, { ingress: [address], annotations: { [poolAnnotation]: "first-pool" } });

  test("shows the status, allocates nothing, and predicts why a Service has no address", () => {
    const allocations = new ServiceAllocations();
    allocations.setPools([tiny]);
    allocations.upsert(view("a", { ingress: ["10.0.0.1"], annotations: { [poolAnnotation]: "tiny" } }));
    allocations.becomeStandby();
    expect(allocations.phase).toBe("standby");
    const [waiting] = allocations.upsert(view("b"));
    expect(waiting).toMatchObject({ addresses: [], needsWrite: false, events: [] });
    expect(waiting?.pending?.code).toBe("pool.exhausted");
    expect(allocations.allocator.poolUse("tiny")?.services).toBe(1);
    // Another process has given the address to a different Service.
    allocations.upsert(view("a", { ingress: [] }));
    expect(allocations.allocator.poolUse("tiny")?.services).toBe(0);
    const [asked] = allocations.upsert(view("c"));
    expect([asked?.addresses, asked?.pending?.code]).toEqual([[], "service.following"]);
    expect(allocations.allocator.poolUse("tiny")?.services).toBe(0);
    allocations.upsert(view("b", { ingress: ["10.0.0.1"], annotations: { [poolAnnotation]: "tiny" } }));
    expect(allocations.decision("default/b")?.addresses).toEqual(["10.0.0.1"]);
    allocations.tick(allocations.nextDeadline());
    expect([allocations.decision("default/c")?.pending?.code, allocations.nextDeadline()]).toEqual([
      "pool.exhausted",
      Infinity,
    ]);
    allocations.upsert(view("b", { type: "ClusterIP" }));
    expect(allocations.allocator.poolUse("tiny")?.services).toBe(0);
  });

  test("a Service with only another program's address waits, as it does for the leader", () => {
    const allocations = new ServiceAllocations();
    allocations.setPools([tiny]);
    allocations.upsert(view("a", { ingress: ["10.0.0.1"], annotations: { [poolAnnotation]: "tiny" } }));
    allocations.becomeStandby();
    const [waiting] = allocations.upsert(view("b", { ingress: ["172.16.0.9"] }));
    expect([waiting?.addresses, waiting?.pending?.code]).toEqual([[], "pool.exhausted"]);
  });

  test("after a term that others ended, its own decisions that were never written are forgotten", () => {
    const allocations = running([first]);
    allocations.upsert(view("a"));
    expect(allocations.decision("default/a")?.addresses).toEqual(["192.168.1.240"]);
    allocations.becomeStandby();
    expect(allocations.decision("default/a")?.addresses).toEqual([]);
    // The other process gave that address to another Service.
    allocations.upsert(holds("b", "192.168.1.240"));
    const started = allocations.startAllocating();
    expect(started.map(({ service, addresses, needsWrite }) => [service, addresses, needsWrite])).toEqual([
      ["default/a", ["192.168.1.241"], true],
      ["default/b", ["192.168.1.240"], false],
    ]);
  });
});
