import { describe, expect, test } from "bun:test";
import {
  apply,
  asks,
  dualStack,
  events,
  objects,
  pool,
  restart,
  running,
  settleWrites,
  state,
  view,
  written,
} from "../testing/mod.ts";
import type { ServiceView } from "./types.ts";

describe("MetalLB's own scenarios", () => {
  const v4 = pool("v4", ["10.4.0.1-10.4.0.9"]);
  const v6 = pool("v6", ["2001:db8:6::1-2001:db8:6::9"]);
  const dual = pool("w-dual", ["10.2.0.1-10.2.0.9", "2001:db8:2::1-2001:db8:2::9"]);

  test("sharing follows policy and selector, and the one that did not change keeps the address", () => {
    const allocations = running([pool("p", ["10.0.0.1-10.0.0.2"])]);
    const shared = (name: string, port: number, options: Partial<ServiceView> = {}) =>
      view(name, {
        ...asks({ "allow-shared-ip": "key", loadBalancerIPs: "10.0.0.1" }),
        ports: [{ name: "", protocol: "TCP", port }],
        selector: { app: "one" },
        ...options,
      });
    const local = { externalTrafficPolicy: "Local" as const };
    const holders = () =>
      Object.entries(state(allocations))
        .filter(([, text]) => text === "10.0.0.1 (p)")
        .map(([name]) => name);
    apply(allocations, shared("s1", 80), shared("s2", 81));
    expect(holders()).toEqual(["s1", "s2"]);
    apply(allocations, shared("s2", 81, local));
    expect(holders()).toEqual(["s1"]);
    apply(allocations, shared("s1", 80, local));
    expect(holders()).toEqual(["s1", "s2"]);
    apply(allocations, shared("s1", 80, { ...local, selector: { app: "two" } }));
    expect(holders()).toEqual(["s2"]);
    apply(allocations, shared("s2", 81, { ...local, selector: { app: "two" } }));
    expect(holders()).toEqual(["s1", "s2"]);
  });

  test("a label on a namespace opens its pool to new Services, and moves no old one", () => {
    const team = { matchLabels: { team: "a" }, matchExpressions: [] };
    const allocations = running([
      v4,
      pool("team", ["10.8.0.1/32"], { serviceAllocation: { priority: 1, namespaceSelectors: [team] } }),
    ]);
    allocations.setNamespace("default", {});
    apply(allocations, view("s1"));
    settleWrites(allocations, allocations.setNamespace("default", { team: "a" }));
    apply(allocations, view("s2"), view("s3"));
    expect(state(allocations)).toEqual({ s1: "10.4.0.1 (v4)", s2: "10.8.0.1 (team)", s3: "10.4.0.2 (v4)" });
    settleWrites(allocations, allocations.setNamespace("default", {}));
    expect(state(allocations)).toEqual({ s1: "10.4.0.1 (v4)", s2: "10.4.0.3 (v4)", s3: "10.4.0.2 (v4)" });
  });

  test("when a pool gets a second family, PreferDualStack gets a second address and keeps the first", () => {
    const allocations = running([v4]);
    expect(events(apply(allocations, view("s1", dualStack)))).toEqual([
      's1: Normal IPAllocated: Assigned IP ["10.4.0.1"]',
      's1: Normal AdditionalAssignFailed: Cannot assign an additional IP to "default/s1": ipFamilyPolicy is PreferDualStack, but there is no second address beside 10.4.0.1: pool "v4" has no IPv6 addresses',
    ]);
    const widened = pool("v4", ["10.4.0.0/28", "2001:db8:4::1/128"]);
    expect(events(settleWrites(allocations, allocations.setPools([widened])))).toEqual([
      's1: Normal IPAllocated: Assigned additional IP "2001:db8:4::1"',
    ]);
    expect(state(allocations)).toEqual({ s1: "10.4.0.1 2001:db8:4::1 (v4)" });
  });

  test("a Service with one address does not jump to a new pool that has both", () => {
    const allocations = running([v6]);
    apply(allocations, view("s1", dualStack));
    settleWrites(allocations, allocations.setPools([v6, dual]));
    expect(state(allocations)).toEqual({ s1: "2001:db8:6::1 (v6)" });
    expect(state(restart([v6, dual], objects(allocations)))).toEqual({ s1: "2001:db8:6::1 (v6)" });
  });

  test.each(["PreferDualStack", "RequireDualStack"] as const)(
    "where a pool loses a family, %s takes both from another pool that has both",
    (ipFamilyPolicy) => {
      const edited = pool("a-dual", ["10.1.0.1/32", "2001:db8:1::1/128"]);
      const allocations = running([edited]);
      apply(allocations, view("s1", { ...dualStack, ipFamilyPolicy }));
      const half = pool("a-dual", ["2001:db8:1::1/128"]);
      settleWrites(allocations, allocations.setPools([half, dual]));
      expect(state(allocations)).toEqual({ s1: "10.2.0.1 2001:db8:2::1 (w-dual)" });
    },
  );

  test("if no pool has both, PreferDualStack keeps the available family and RequireDualStack gets the reason", () => {
    const edited = pool("a-dual", ["10.1.0.1/32", "2001:db8:1::1/128"]);
    const allocations = running([edited]);
    apply(allocations, view("s1", dualStack));
    const decisions = settleWrites(
      allocations,
      allocations.setPools([pool("a-dual", ["2001:db8:1::1-2001:db8:1::2"]), v4]),
    );
    expect(state(allocations)).toEqual({ s1: "2001:db8:1::1 (a-dual)" });
    expect(events(decisions).at(-1)).toBe(
      's1: Normal AdditionalAssignFailed: Cannot assign an additional IP to "default/s1": ipFamilyPolicy is PreferDualStack, but there is no second address beside 2001:db8:1::1: pool "a-dual" has no IPv4 addresses',
    );
    apply(allocations, view("s2", { ...dualStack, ipFamilyPolicy: "RequireDualStack" }));
    expect(state(allocations).s2).toBe(
      'no pool can serve this Service: pool "a-dual" has no IPv4 addresses; pool "v4" has no IPv6 addresses',
    );
  });

  test("a Service that becomes RequireDualStack keeps its address until a pool has both families", () => {
    const allocations = running([v4]);
    apply(allocations, view("s1", dualStack));
    const decisions = apply(allocations, {
      ...allocations.view("default/s1"),
      ipFamilyPolicy: "RequireDualStack",
    });
    expect(state(allocations)).toEqual({ s1: "10.4.0.1 (v4)" });
    expect(events(decisions)).toEqual([
      expect.stringMatching(/^s1: Warning AdditionalAssignFailed.*keeps 10.4.0.1/),
    ]);
    expect(state(restart([v4], objects(allocations)))).toEqual({ s1: "10.4.0.1 (v4)" });
    settleWrites(allocations, allocations.setPools([v4, dual]));
    expect(state(allocations)).toEqual({ s1: "10.2.0.1 2001:db8:2::1 (w-dual)" });
  });

  test("a released address goes to Services without any before those that want a second one", () => {
    const allocations = running([pool("p", ["10.0.0.1-10.0.0.3", "2001:db8::1/128"])]);
    const only6 = { clusterIPs: ["fd00::1"], ipFamilies: ["IPv6"] };
    apply(allocations, view("s1", only6), view("s2", dualStack), view("s3", only6));
    expect(state(allocations)).toMatchObject({ s1: "2001:db8::1 (p)", s2: "10.0.0.1 (p)" });
    settleWrites(allocations, allocations.remove("default/s1"));
    expect(state(allocations)).toEqual({ s2: "10.0.0.1 (p)", s3: "2001:db8::1 (p)" });
    settleWrites(allocations, allocations.remove("default/s3"));
    expect(state(allocations)).toEqual({ s2: "10.0.0.1 2001:db8::1 (p)" });
  });

  test("PreferDualStack on a cluster of one family takes one address and does not flap", () => {
    const allocations = running([dual]);
    const service = view("s1", { ipFamilyPolicy: "PreferDualStack" });
    apply(allocations, service);
    expect(state(allocations)).toEqual({ s1: "10.2.0.1 (w-dual)" });
    expect(
      allocations.upsert(written({ ...service, labels: { a: "b" } }, allocations.decision("default/s1"))),
    ).toEqual([]);
  });
});
