import { expect, test } from "bun:test";
import { apply, events, pool, running, settleWrites, state, view } from "../testing/mod.ts";

const lan = pool("lan", ["10.0.0.1-10.0.0.9"]);
const port = (number: number) => ({ ports: [{ name: "", protocol: "TCP", port: number }] });

test.each([
  ["kube-vip.io/loadbalancerIPs", "10.0.0.7"],
  ["lbipam.cilium.io/ips", "10.0.0.7,fd00::7"],
  ["io.cilium/lb-ipam-ips", "10.0.0.7"],
  ["projectcalico.org/loadBalancerIPs", '["10.0.0.7"]'],
  ["purelb.io/addresses", "10.0.0.7"],
])("%s is a preference", (name, text) => {
  const annotations = { [name]: text };
  const allocations = running([{ ...lan, autoAssign: false }, pool("other", ["10.1.0.1-10.1.0.9"])]);
  apply(allocations, view("first", { annotations }), view("taken", { annotations }), view("had"));
  apply(
    allocations,
    view("ours", { annotations: { ...annotations, "metallb.io/loadBalancerIPs": "10.0.0.2" } }),
  );
  apply(allocations, { ...allocations.view("default/had"), annotations: { [name]: text.replace("7", "8") } });
  expect(state(allocations)).toEqual({
    first: "10.0.0.7 (lan)",
    taken: "10.1.0.1 (other)",
    had: "10.1.0.2 (other)",
    ours: "10.0.0.2 (lan)",
  });
});

test("when the pool comes, a Service that prefers an address comes before older ones that take any", () => {
  const allocations = running([]);
  apply(allocations, view("any"), view("dns", { annotations: { "purelb.io/addresses": "10.0.0.1" } }));
  settleWrites(allocations, allocations.setPools([lan]));
  expect(state(allocations)).toEqual({ any: "10.0.0.2 (lan)", dns: "10.0.0.1 (lan)" });
});

test.each([
  [{ "kube-vip.io/loadbalancerIPs": "10.0.0.1" }, "10.0.0.2"],
  [{ "lbipam.cilium.io/sharing-key": "k" }, "10.0.0.2"],
  [{ "lbipam.cilium.io/sharing-key": "k", "lbipam.cilium.io/sharing-cross-namespace": "*" }, "10.0.0.1"],
  [{ "purelb.io/allow-shared-ip": "k" }, "10.0.0.1"],
])("with %j a namespace shares an address, and another one gets %s", (annotations, other) => {
  const allocations = running([lan]);
  apply(allocations, view("a", { annotations, ...port(1) }), view("b", { annotations, ...port(2) }));
  apply(allocations, view("c", { annotations, namespace: "tenant", ...port(3) }));
  const held = ["default/a", "default/b", "tenant/c"].flatMap((key) => allocations.decision(key).addresses);
  expect(held).toEqual(["10.0.0.1", "10.0.0.1", other]);
});

test.each([[[]], [[{ ...pool("other", ["10.1.0.1/32"]), autoAssign: false }]]])(
  "another program's address stays in the status while we have none to give, and is adopted with its pool",
  (pools) => {
    const allocations = running(pools);
    const decisions = allocations.upsert(view("web", { ingress: ["10.0.0.7"] }));
    expect(decisions).toMatchObject([{ addresses: [], needsWrite: false }]);
    expect(events(decisions).join()).not.toContain("ClearAssignment");
    settleWrites(allocations, allocations.setPools([...pools, lan]));
    expect(state(allocations)).toEqual({ web: "10.0.0.7 (lan)" });
  },
);

test("but not if it is the address of one of our Services", () => {
  const allocations = running([pool("one", ["10.0.0.1/32"])]);
  apply(allocations, view("ours"));
  expect(allocations.upsert(view("web", { ingress: ["10.0.0.1"] }))).toMatchObject([
    { addresses: [], needsWrite: true },
  ]);
});
