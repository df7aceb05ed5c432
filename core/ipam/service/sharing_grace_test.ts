import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import {
  apply,
  asks,
  dualStack,
  events,
  objects,
  pool,
  restart,
  settleWrites,
  state,
  view,
} from "../testing/mod.ts";
import { sharingOf } from "./request.ts";
import type { ServiceAllocations } from "./service_allocations.ts";
import type { Decision, ServiceView } from "./types.ts";

const sharingGraceMs = 30_000;
const pools = [
  pool("p", ["10.0.0.1-10.0.0.4", "fd00::1-fd00::4"]),
  pool("q", ["10.0.1.1/32"], { autoAssign: false }),
];
const ports = (...numbers: number[]) => ({
  ports: numbers.map((port) => ({ name: "", protocol: "TCP", port })),
});
const key = (text: string) => asks({ "allow-shared-ip": text });
const local = { externalTrafficPolicy: "Local" } as const;
const together = { a1: "10.0.0.1 (p)", b2: "10.0.0.1 (p)" };

function sharing(more: Partial<ServiceView> = {}): ServiceAllocations {
  const allocations = restart(pools, [], { sharingGraceMs });
  const common = { ...key("dns"), selector: { app: "dns" }, ...more };
  apply(allocations, view("a1", { ...common, ...ports(1) }), view("b2", { ...common, ...ports(2) }));
  return allocations;
}

function edit(allocations: ServiceAllocations, name: string, change: Partial<ServiceView>): Decision[] {
  const before = allocations.view(`default/${name}`) as ServiceView;
  return apply(allocations, {
    ...before,
    ...change,
    annotations: { ...before.annotations, ...change.annotations },
  });
}

const tick = (allocations: ServiceAllocations, now: number) =>
  settleWrites(allocations, allocations.tick(now));

describe("Services that share an address", () => {
  const selector = { selector: { app: "new" } };
  test.each<[string, Partial<ServiceView>, Partial<ServiceView>, Partial<ServiceView>]>([
    ["the policy", {}, local, local],
    ["the policy of two families", dualStack, local, local],
    ["the selector", local, selector, selector],
    ["the key", {}, key("new"), key("new")],
    ["who has which port", {}, ports(2), ports(1)],
    ["who has a port", {}, ports(1, 2), ports(3)],
  ])("keep it when one apply changes %s", (_, common, first, second) => {
    const allocations = sharing(common);
    const before = state(allocations);
    expect(
      events([
        ...edit(allocations, "a1", first),
        ...tick(allocations, 29_999),
        ...edit(allocations, "b2", second),
      ]),
    ).toEqual([]);
    expect(allocations.nextDeadline()).toBe(Infinity);
    expect(state(allocations)).toEqual(before);
    apply(
      allocations,
      view("c3", {
        ...(allocations.view("default/b2") as ServiceView),
        name: "c3",
        ingress: [],
        ...ports(9),
      }),
    );
    expect(state(allocations).c3).toBe(before.a1 as string);
  });

  test("keep it when the controller restarts between the two changes", () => {
    const before = sharing();
    edit(before, "a1", local);
    const allocations = restart(pools, objects(before), { sharingGraceMs });
    expect(state(allocations)).toEqual(together);
    edit(allocations, "b2", local);
    expect([state(allocations), allocations.nextDeadline()]).toEqual([together, Infinity]);
  });

  test("get the second family together while the policy changes", () => {
    const allocations = sharing();
    for (const name of ["a1", "b2"]) edit(allocations, name, { ...local, ...dualStack });
    expect(state(allocations)).toEqual({ a1: "10.0.0.1 fd00::1 (p)", b2: "10.0.0.1 fd00::1 (p)" });
  });

  test("one keeps it when it takes over the port of the other, which is then deleted", () => {
    const allocations = sharing();
    edit(allocations, "a1", { ...key(""), ...ports(1, 2) });
    allocations.remove("default/b2");
    expect([state(allocations), allocations.nextDeadline()]).toEqual([{ a1: "10.0.0.1 (p)" }, Infinity]);
  });

  test("one that changes alone leaves after the grace period, which further edits do not extend", () => {
    const allocations = sharing();
    edit(allocations, "a1", local);
    expect(allocations.decision("default/a1")?.trace.at(-1)?.why.code).toBe("address.kept-sharing");
    tick(allocations, 20_000);
    edit(allocations, "a1", ports(7));
    expect(allocations.nextDeadline()).toBe(sharingGraceMs);
    expect(events(tick(allocations, sharingGraceMs))[0]).toMatch(
      /a1: Normal ClearAssignment.*externalTrafficPolicy/,
    );
    expect([state(allocations), allocations.nextDeadline()]).toEqual([
      { ...together, a1: "10.0.0.2 (p)" },
      Infinity,
    ]);
  });

  test("one that asks for another pool moves at once, under its new terms", () => {
    const allocations = sharing();
    for (const name of ["a1", "b2"]) edit(allocations, name, { ...local, ...asks({ "address-pool": "q" }) });
    expect([state(allocations), allocations.nextDeadline()]).toEqual([
      { a1: "10.0.1.1 (q)", b2: "10.0.1.1 (q)" },
      Infinity,
    ]);
  });

  test("after any changes no conflict outlasts the grace period", () => {
    const change = fc.constantFrom<Partial<ServiceView>>(
      ...[local, { externalTrafficPolicy: "Cluster" } as const, selector, dualStack],
      ...[key(""), key("dns"), key("new"), ports(1), ports(2), ports(2, 3)],
      ...["", "q"].map((name) => asks({ "address-pool": name })),
      ...["", "10.0.0.1", "10.0.0.2"].map((loadBalancerIP) => ({ loadBalancerIP })),
    );
    const step = fc.tuple(fc.constantFrom("a1", "b2", "c3"), change, fc.constantFrom(0, 0, 20_000));
    fc.assert(
      fc.property(fc.array(step, { size: "medium" }), (steps) => {
        const allocations = sharing();
        apply(allocations, view("c3", { ...key("dns"), ...ports(3) }));
        let now = 0;
        for (const [name, each, pauseMs] of steps) {
          now += pauseMs;
          tick(allocations, now);
          edit(allocations, name, each);
        }
        tick(allocations, now + sharingGraceMs);
        expect(allocations.nextDeadline()).toBe(Infinity);
        const held = objects(allocations).flatMap((each) =>
          each.ingress.map((address) => ({ address, ...sharingOf(each) })),
        );
        for (const [at, one] of held.entries()) {
          for (const other of held.slice(at + 1).filter(({ address }) => address === one.address)) {
            expect([other.key || "none", other.backend]).toEqual([one.key, one.backend]);
            expect(one.ports.filter((port) => other.ports.includes(port))).toEqual([]);
          }
        }
      }),
      { numRuns: 100, seed: 1 },
    );
  });
});

describe("an address with egress", () => {
  const wanted = { "allow-shared-ip": "mail", loadBalancerIPs: "10.0.0.1" };
  const other = view("b2", { namespace: "other", ...asks(wanted), ...ports(2) });

  test("refuses a Service of another namespace, until the egress ends", () => {
    const allocations = restart(pools, []);
    apply(
      allocations,
      view("a1", asks({ ...wanted, egress: "true" })),
      other,
      view("c3", { ...asks(wanted), ...ports(3) }),
    );
    expect(allocations.decision("other/b2").pending.code).toBe("address.egress");
    expect(allocations.decision("default/c3").addresses).toEqual(["10.0.0.1"]);
    edit(allocations, "a1", asks({ egress: "false" }));
    expect(allocations.decision("other/b2").addresses).toEqual(["10.0.0.1"]);
  });

  test("stays with one that was there before, also after a restart", () => {
    const allocations = restart(pools, []);
    apply(allocations, view("a1", asks(wanted)), other);
    edit(allocations, "a1", asks({ egress: "true" }));
    for (const each of [allocations, restart(pools, objects(allocations))])
      expect(each.decision("other/b2").addresses).toEqual(["10.0.0.1"]);
  });
});
