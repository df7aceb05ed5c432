import { describe, expect, test } from "bun:test";
import {
  apply,
  asks,
  dualStack,
  events,
  objects,
  permutations,
  pool,
  restart,
  running,
  settleWrites,
  state,
  view,
  written,
} from "../testing/mod.ts";
import { ServiceAllocations } from "./service_allocations.ts";
import type { ServiceView } from "./types.ts";

describe("addresses through restarts, deletions and changes of pools", () => {
  const one = pool("one", ["10.0.0.1/32"]);
  const two = pool("two", ["10.0.0.1-10.0.0.2"]);

  test("a restart with pending Services moves no Service, in any order of delivery", () => {
    const allocations = running([two]);
    const pinned = view("s3", asks({ loadBalancerIPs: "10.0.0.2" }));
    // s3 holds .2, s4 holds .1, and two older Services wait.
    apply(allocations, pinned, view("s4"), view("s1"), view("s2"));
    const before = state(allocations);
    expect(before).toMatchObject({ s3: "10.0.0.2 (two)", s4: "10.0.0.1 (two)" });
    for (const order of permutations(objects(allocations))) {
      const after = restart([two], order);
      expect(state(after)).toEqual(before);
      expect([...after.decisions()].filter(({ needsWrite }) => needsWrite)).toEqual([]);
    }
  });

  test("nothing is given, cleared or written before all caches are complete", () => {
    const allocations = new ServiceAllocations();
    const held = written(view("s2"), { ...running([one]).upsert(view("s2"))[0] } as never);
    const decisions = [
      ...allocations.setPools([one]),
      ...allocations.upsert(view("s1")),
      ...allocations.upsert(held),
      ...allocations.upsert(view("s3", { type: "ClusterIP", ingress: ["10.0.0.1"] })),
      ...allocations.setPools([]),
      ...allocations.setPools([one]),
      ...allocations.remove("default/s3"),
    ];
    expect(decisions.filter(({ needsWrite, events }) => needsWrite || events.length > 0)).toEqual([]);
    expect(allocations.decision("default/s2")?.addresses).toEqual(["10.0.0.1"]);
    expect(events(allocations.startAllocating())).toEqual([
      's1: Warning AllocationFailed: Failed to allocate IP for "default/s1": pool "one" has no free IPv4 address: 1 of 1 are in use',
    ]);
  });

  test("two Services with one address in their status: the one that requests it keeps it, else the older", () => {
    const status = { ingress: ["10.0.0.1"] };
    const pinned = view("s9", { ...status, ...asks({ loadBalancerIPs: "10.0.0.1" }) });
    const services = [view("s1", status), view("s2", status), pinned];
    for (const order of permutations(services)) {
      expect(state(restart([two], order))).toEqual({
        s1: "10.0.0.2 (two)",
        s2: 'pool "two" has no free IPv4 address: 2 of 2 are in use',
        s9: "10.0.0.1 (two)",
      });
    }
    for (const order of permutations(services.slice(0, 2))) {
      expect(state(restart([two], order))).toEqual({ s1: "10.0.0.1 (two)", s2: "10.0.0.2 (two)" });
    }
  });

  test("a free address of spec.externalIPs is preferred, and one that the Service has not is spoken of", () => {
    const allocations = running([pool("p", ["10.0.0.1-10.0.0.9"])]);
    apply(allocations, view("gateway", { externalIPs: ["192.0.2.1", "10.0.0.5"] }));
    expect(state(allocations)).toEqual({ gateway: "10.0.0.5 (p)" });
    expect(events(allocations.upsert(view("other", { externalIPs: ["10.0.0.5"] })))).toEqual([
      'other: Normal IPAllocated: Assigned IP ["10.0.0.1"]',
      'other: Warning ExternalIPNotAnnounced: An external IP of "default/other" is not announced: 10.0.0.5 in spec.externalIPs is an address of pool "p", which does not announce external IPs; set metallb.io/external-ips: announce on the pool, or write it as metallb.io/loadBalancerIPs',
    ]);
  });

  test("a request for an address that no pool has takes nothing away, and is met once a pool has it", () => {
    const allocations = running([one]);
    const web = view("web");
    apply(allocations, web);
    const asking = { ...written(web, allocations.decision("default/web")), loadBalancerIP: "203.0.113.9" };
    expect(events(allocations.upsert(asking))).toEqual([
      "web: Warning LoadBalancerFailed: Invalid requested loadBalancer IPs: address 203.0.113.9 is in no IPAddressPool; known ranges: 10.0.0.1/32 (one)",
    ]);
    expect(state(allocations)).toEqual({ web: "10.0.0.1 (one)" });
    expect(state(restart([one], [asking]))).toEqual({ web: "10.0.0.1 (one)" });
    settleWrites(allocations, allocations.setPools([one, pool("new", ["203.0.113.0/24"])]));
    expect(state(allocations)).toEqual({ web: "203.0.113.9 (new)" });
  });

  test("deleting one Service does not move another whose status is late", () => {
    const allocations = running([pool("p", ["10.0.0.2-10.0.0.9"])]);
    apply(allocations, view("a1"));
    const late = view("b2");
    allocations.upsert(late);
    expect(state(allocations)).toEqual({ a1: "10.0.0.2 (p)", b2: "10.0.0.3 (p)" });
    allocations.remove("default/a1");
    // The object still looks like before the first write.
    allocations.upsert({ ...late, labels: { touched: "yes" } });
    expect(state(allocations)).toEqual({ b2: "10.0.0.3 (p)" });
  });

  test("after an edit of a pool its holders are settled before waiting Services are served", () => {
    const allocations = running([two]);
    apply(allocations, view("s3"), view("s4"), view("s1"), view("s2"));
    const edits: [string[], string, string][] = [
      [["10.0.0.1-10.0.0.3"], "10.0.0.1", "10.0.0.2"],
      [["10.0.0.2-10.0.0.3", "10.0.0.1/32"], "10.0.0.1", "10.0.0.2"],
      [["10.0.0.0/29"], "10.0.0.1", "10.0.0.2"],
    ];
    for (const [ranges, s3, s4] of edits) {
      settleWrites(allocations, allocations.setPools([pool("two", ranges)]));
      expect(state(allocations)).toMatchObject({ s3: `${s3} (two)`, s4: `${s4} (two)` });
    }
    const shrunk = settleWrites(allocations, allocations.setPools([pool("two", ["10.0.0.1/32"])]));
    expect(shrunk.map(({ service }) => service)).not.toContain("default/s3");
    expect(state(allocations)).toMatchObject({ s3: "10.0.0.1 (two)" });
    expect(events(shrunk).filter((text) => text.startsWith("s4"))).toEqual([
      's4: Normal ClearAssignment: Address 10.0.0.2 of "default/s4" is given up: address 10.0.0.2 is in no IPAddressPool; known ranges: 10.0.0.1/32 (two)',
      's4: Warning AllocationFailed: Failed to allocate IP for "default/s4": pool "two" has no free IPv4 address: 1 of 1 are in use',
    ]);
  });

  test("a released address goes to the oldest waiting Service, not to the last one that asked", () => {
    const allocations = running([one]);
    apply(allocations, view("s5"), view("s3"), view("s1"), view("s4"), view("s2"));
    expect(allocations.pendingInOrder()).toEqual(["s1", "s2", "s3", "s4"].map((name) => `default/${name}`));
    for (const [holder, next] of [
      ["s5", "s1"],
      ["s1", "s2"],
      ["s2", "s3"],
      ["s3", "s4"],
    ] as const) {
      const decisions = settleWrites(allocations, allocations.remove(`default/${holder}`));
      expect(decisions.map(({ service, addresses }) => `${service} ${addresses}`)).toEqual([
        `default/${next} 10.0.0.1`,
      ]);
    }
  });

  test("a Service that waits for one address, or for a port of it, gets it when the holder is deleted", () => {
    const allocations = running([two]);
    const shared = (port: number, policy: "Cluster" | "Local" = "Cluster"): Partial<ServiceView> => ({
      ...asks({ "allow-shared-ip": "key", loadBalancerIPs: "10.0.0.2" }),
      ports: [{ name: "", protocol: "TCP", port }],
      externalTrafficPolicy: policy,
    });
    apply(
      allocations,
      view("s1", shared(80)),
      view("s2", shared(443)),
      view("s3", shared(80)),
      view("s4", shared(22, "Local")),
    );
    expect(state(allocations)).toEqual({
      s1: "10.0.0.2 (two)",
      s2: "10.0.0.2 (two)",
      s3: "address 10.0.0.2 cannot be shared: port 80/TCP is used by Service default/s1",
      s4: "address 10.0.0.2 is shared with Service default/s1, whose externalTrafficPolicy or selector differs",
    });
    settleWrites(allocations, allocations.remove("default/s1"));
    expect(state(allocations)).toEqual({
      s2: "10.0.0.2 (two)",
      s3: "10.0.0.2 (two)",
      s4: "address 10.0.0.2 is shared with Service default/s2, whose externalTrafficPolicy or selector differs",
    });
    settleWrites(allocations, allocations.remove("default/s3"));
    settleWrites(allocations, allocations.remove("default/s2"));
    expect(state(allocations)).toEqual({ s4: "10.0.0.2 (two)" });
  });

  test("several Services that wait for one address get its new holder as the reason", () => {
    const allocations = running([two]);
    const wants = asks({ loadBalancerIPs: "10.0.0.1" });
    apply(allocations, view("s1", wants), view("s2", wants), view("s3", wants), view("s4", wants));
    settleWrites(allocations, allocations.remove("default/s1"));
    expect(state(allocations)).toEqual({
      s2: "10.0.0.1 (two)",
      s3: "address 10.0.0.1 is held by Service default/s2",
      s4: "address 10.0.0.1 is held by Service default/s2",
    });
  });

  test("a cold start with two addresses of one family keeps the first", () => {
    const allocations = restart([two], [view("s1", { ingress: ["10.0.0.2", "10.0.0.1"] })]);
    expect(state(allocations)).toEqual({ s1: "10.0.0.2 (two)" });
  });

  test("changing the type releases the address in one step, and the next Service gets it", () => {
    for (const type of ["ClusterIP", "NodePort", "ExternalName"]) {
      const allocations = running([one]);
      apply(allocations, view("s1"), view("s2"));
      const decisions = settleWrites(
        allocations,
        allocations.upsert({ ...(allocations.view("default/s1") as ServiceView), type }),
      );
      expect(
        decisions.map(({ service, addresses, needsWrite }) => `${service} ${addresses} ${needsWrite}`),
      ).toEqual(["default/s1  true", "default/s2 10.0.0.1 true"]);
      expect(allocations.view("default/s1")).toMatchObject({ annotations: {}, ingress: [] });
    }
  });

  test("on-removal keep does not keep what another program wrote while no controller ran", () => {
    const pools = [pool("one", ["10.0.0.1/32"], { policy: { onRemoval: "keep" } })];
    const allocations = running(pools);
    apply(allocations, view("s1"));
    const overwritten = objects(allocations).map((each) => ({
      ...each,
      ingress: ["192.168.1.11"],
      statusWriter: "other",
    }));
    expect(state(restart(pools, overwritten))).toEqual({ s1: "10.0.0.1 (one)" });
  });

  test("Services of a deleted pool move, or have a reason why not", () => {
    const allocations = running([one, pool("spare", ["10.9.0.1/32"])]);
    apply(allocations, view("s1", asks({ "address-pool": "one" })), view("s2"));
    settleWrites(allocations, allocations.setPools([pool("spare", ["10.9.0.1/32"])]));
    expect(state(allocations)).toEqual({
      s1: 'there is no IPAddressPool named "one"; known pools: spare',
      s2: "10.9.0.1 (spare)",
    });
    settleWrites(
      allocations,
      allocations.setPools([pool("spare", ["10.9.0.1/32"], { policy: { onRemoval: "release" } })]),
    );
    settleWrites(allocations, allocations.setPools([]));
    expect(
      objects(allocations).map(({ ingress, annotations }) => [ingress, Object.keys(annotations)]),
    ).toEqual([
      [[], ["metallb.io/address-pool"]],
      [[], []],
    ]);
  });

  test("a shrinking pool with on-removal keep moves no Service, and each gets one event", () => {
    const keep = { policy: { onRemoval: "keep" } };
    const allocations = running([pool("two", ["10.0.0.1-10.0.0.2"], keep)]);
    apply(allocations, view("s1"), view("s2"), view("s3"));
    const shrunk = settleWrites(allocations, allocations.setPools([pool("two", ["10.0.0.1/32"], keep)]));
    expect(events(shrunk)).toEqual([
      's2: Warning AddressKept: Address 10.0.0.2 of "default/s2" is kept: address 10.0.0.2 is no longer in pool "two"; the Service keeps it because of metallb.io/on-removal: keep',
    ]);
    expect(state(allocations)).toMatchObject({ s1: "10.0.0.1 (two)", s2: "10.0.0.2 (two)" });
    expect(allocations.decision("default/s2")?.trace.map(({ why }) => why.code)).toContain(
      "address.kept-removed",
    );
    const again = allocations.upsert({
      ...(allocations.view("default/s2") as ServiceView),
      labels: { touched: "yes" },
    });
    expect([...events(again), ...again.filter(({ needsWrite }) => needsWrite)]).toEqual([]);
    for (const order of permutations(objects(allocations))) {
      const after = restart([pool("two", ["10.0.0.1/32"], keep)], order);
      expect(state(after)).toEqual(state(allocations));
    }
  });

  test("Services of a deleted pool with on-removal keep stay served, even after a restart", () => {
    const keep = { policy: { onRemoval: "keep" } };
    const spare = pool("spare", ["10.9.0.1/32"]);
    const allocations = running([pool("one", ["10.0.0.1/32"], keep), spare]);
    apply(allocations, view("s1"), view("s2"));
    expect(state(allocations)).toEqual({ s1: "10.0.0.1 (one)", s2: "10.9.0.1 (spare)" });
    settleWrites(allocations, allocations.setPools([spare]));
    const restarted = restart([spare], objects(allocations));
    for (const each of [allocations, restarted]) {
      expect(state(each)).toEqual({ s1: "10.0.0.1 (one)", s2: "10.9.0.1 (spare)" });
      expect([...each.decisions()].some(({ needsWrite }) => needsWrite)).toBe(false);
    }
    settleWrites(
      restarted,
      restarted.upsert({ ...(restarted.view("default/s1") as ServiceView), type: "ClusterIP" }),
    );
    expect(restarted.view("default/s1")).toMatchObject({ annotations: {}, ingress: [] });
  });

  test("an address that has cooled down goes to the oldest pending Service", () => {
    const allocations = running([pool("one", ["10.0.0.1/32"], { policy: { reuseAfterMs: 600_000 } })]);
    allocations.tick(1_000_000);
    apply(allocations, view("s3"), view("s2"), view("s1"));
    expect(events(settleWrites(allocations, allocations.remove("default/s3")))).toEqual([]);
    expect(state(allocations).s1).toContain("1 cool down before they are reused");
    expect(allocations.nextDeadline()).toBe(1_600_000);
    expect(allocations.tick(1_599_999)).toEqual([]);
    const decisions = settleWrites(allocations, allocations.tick(1_600_000));
    expect(decisions.map(({ service, addresses }) => `${service} ${addresses}`)).toEqual([
      "default/s1 10.0.0.1",
    ]);
    expect(allocations.nextDeadline()).toBe(Infinity);
  });

  test("an address from a late status that is released in the same step goes to a waiting Service", () => {
    const allocations = running([two]);
    apply(allocations, view("s3"));
    settleWrites(allocations, allocations.setPools([]));
    allocations.upsert(view("s9"));
    const status = allocations.view("default/s3") as ServiceView;
    // Not written back, so the status still has the address when the pool returns.
    allocations.upsert({ ...status, ...dualStack, ipFamilyPolicy: "RequireDualStack" });
    allocations.setPools([one]);
    expect(state(allocations)).toMatchObject({ s9: "10.0.0.1 (one)" });
  });

  test.each([
    ["gets the second family", ["10.0.0.1/32", "2001:db8::1/128"], ["10.0.0.1", "2001:db8::1"]],
    ["still keeps it without a second family", ["10.0.0.1/32"], ["10.0.0.1"]],
  ])(
    "RequireDualStack keeps one address until the requested pool has it, and then %s",
    (_, ranges, ingress) => {
      const allocations = running([one]);
      apply(allocations, view("s1"));
      const status = allocations.view("default/s1") as ServiceView;
      const annotations = { ...status.annotations, "metallb.io/address-pool": "next" };
      apply(allocations, { ...status, ...dualStack, ipFamilyPolicy: "RequireDualStack", annotations });
      expect(state(allocations)).toEqual({ s1: "10.0.0.1 (one)" });
      const pools = [pool("next", ranges)];
      const restarted = restart(pools, objects(allocations));
      settleWrites(allocations, allocations.setPools(pools));
      expect(allocations.view("default/s1")?.ingress).toEqual(ingress);
      expect(state(allocations)).toEqual(state(restarted));
    },
  );

  describe("all pools are lost with their kind", () => {
    const pools = [one, pool("b", ["10.1.0.1/32"]), pool("c", ["10.2.0.1/32"])];
    const names = new Set(pools.map(({ name }) => name));
    const none = new Set<string>();
    const options = { restoreMs: 60_000 };
    const served = { s1: "10.0.0.1 (one)", s2: "10.1.0.1 (b)", s3: "10.2.0.1 (c)" };
    const nobody = "no IPAddressPool is configured in the namespace of the controller";

    function allocations(): ServiceAllocations {
      const made = new ServiceAllocations(options);
      made.setPools(pools);
      made.startAllocating();
      made.tick(1_000);
      const asked = ["one", "b", "c"].map((name, at) => view(`s${at + 1}`, asks({ "address-pool": name })));
      apply(made, ...asked);
      expect(state(made)).toEqual(served);
      return made;
    }

    const quiet = (made: ServiceAllocations) => {
      expect(state(made)).toMatchObject(served);
      expect([...made.decisions()].filter(({ needsWrite }) => needsWrite)).toEqual([]);
    };

    test("Services keep their addresses, without a time limit and without a write", () => {
      const made = allocations();
      expect(events(settleWrites(made, made.setPools([], none, names)))).toEqual([]);
      expect(made.isHolding).toBe(true);
      expect(made.nextDeadline()).toBe(Infinity);
      made.tick(1e12);
      quiet(made);
      expect(made.decision("default/s1")?.trace.map(({ why }) => why.code)).toContain(
        "address.kept-pool-held",
      );
      apply(made, view("s4"));
      expect(made.decision("default/s4")?.addresses).toEqual([]);
    });

    test("and return one after the other: no Service moves meanwhile", () => {
      const made = allocations();
      settleWrites(made, made.setPools([], none, names));
      for (const back of [1, 2, 3]) {
        const lost = new Set([...names].slice(back));
        settleWrites(made, made.setPools(pools.slice(0, back), none, lost));
        quiet(made);
        expect(made.isHolding).toBe(false);
      }
    });

    test("and the controller restarts before the pools are restored: it uses the Services' annotations", () => {
      const made = allocations();
      settleWrites(made, made.setPools([], none, names));
      for (const order of permutations(objects(made))) {
        const after = restart([], order, options);
        expect(after.isHolding).toBe(true);
        quiet(after);
        settleWrites(after, after.setPools(pools.slice(0, 2)));
        quiet(after);
        // The third pool is not restored in time.
        settleWrites(after, after.tick(60_000));
        expect(state(after)).toMatchObject({
          s3: 'there is no IPAddressPool named "c"; known pools: b, one',
        });
      }
    });

    test("a pool that was just deleted keeps its Services, and allocates nothing until the cause is known", () => {
      const made = allocations();
      settleWrites(made, made.setPools(pools.slice(0, 2), new Set(["c"])));
      quiet(made);
      settleWrites(made, made.setPools(pools.slice(0, 2)));
      expect(state(made)).toMatchObject({ s3: 'there is no IPAddressPool named "c"; known pools: b, one' });
    });

    test("the last pool, too, frees its addresses when it is deleted on purpose", () => {
      const made = allocations();
      settleWrites(made, made.setPools([]));
      expect(made.isHolding).toBe(false);
      expect(state(made)).toEqual({ s1: nobody, s2: nobody, s3: nobody });
    });

    test("without any pool from the start nothing is held, and nothing of others is cleared", () => {
      const made = restart([], [view("s1", { ingress: ["192.0.2.1"] }), view("s2")], options);
      expect(made.isHolding).toBe(false);
      expect(state(made)).toEqual({ s1: nobody, s2: nobody });
      expect(made.decision("default/s1")?.needsWrite).toBe(false);
    });
  });
});
