import { expect, test } from "bun:test";
import { editKind, editOf, fieldLines, undoOf } from "./mod.ts";

const pool = { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", name: "first" } as const;
const service = { apiVersion: "v1", kind: "Service", namespace: "shop", name: "web" } as const;

test.each(["dhcp-leases", "current-prefix", "dhcp-seed", "reserved-by-services", "rejected-change"])(
  "the controller's record %s is no change",
  (name) => {
    expect(
      editOf(pool, { spec: {} }, { spec: {}, annotations: { [`metallb.io/${name}`]: "x" } }),
    ).toBeUndefined();
  },
);

test("of a Service only what it asks of the load balancer counts", () => {
  const others = {
    labels: { a: "b" },
    annotations: { note: "x", "metallb.io/ip-allocated-from-pool": "first" },
  };
  expect(editOf(service, {}, others)).toBeUndefined();
  const pinned = { annotations: { "metallb.universe.tf/loadBalancerIPs": "192.0.2.1" } };
  expect(editKind(editOf(service, pinned, {}), pinned, {})).toBe("unpinned");
});

test("Undo removes what was added, with its parent, and restores what was removed", () => {
  const edit = editOf(
    pool,
    { spec: { autoAssign: false, addresses: ["a"] } },
    { spec: { addresses: ["a"], serviceAllocation: { priority: 1 } } },
  );
  expect(undoOf("changed", edit)).toEqual({
    what: "patch",
    target: { kind: "IPAddressPool", name: "first" },
    patch: { spec: { autoAssign: false, serviceAllocation: null } },
  });
});

test("a password that was added can be removed again", () => {
  const edit = editOf({ ...pool, kind: "BGPPeer" }, { spec: {} }, { spec: { password: "s3cret" } });
  expect(JSON.stringify(edit)).not.toContain("s3cret");
  expect(undoOf("changed", edit)).toMatchObject({ patch: { spec: { password: null } } });
});

test.each([
  ["a long list", { spec: { addresses: Array(5_000).fill("192.0.2.0/24") } }],
  [
    "many labels",
    {
      labels: Object.fromEntries(
        Array.from({ length: 3_000 }, (_, index) => [`${"a".repeat(200)}${index}`, "b"]),
      ),
    },
  ],
])("%s is not stored whole, and cannot be undone in part", (_, before) => {
  const edit = editOf(pool, before, {});
  expect(JSON.stringify(edit).length).toBeLessThan(8_500);
  expect(undoOf("changed", edit)).toEqual({ what: "impossible", lacks: "size" });
});

test("of a list the items that went and came are shown, and all if only the order changed", () => {
  const path = ["spec", "addresses"];
  expect(fieldLines({ path, before: ["a", "b"], after: ["b", "c"] })).toEqual({
    name: "spec.addresses",
    removed: ["a"],
    added: ["c"],
  });
  expect(fieldLines({ path, before: ["a", "b"], after: ["b", "a"] })).toMatchObject({
    removed: ["a", "b"],
    added: ["b", "a"],
  });
});

test("a load balancer's selector and ports are recorded, and only the selector can be undone", () => {
  const port = { name: "", protocol: "TCP", port: 80, nodePort: 30_000 };
  const before = { type: "LoadBalancer", selector: { app: "web" }, ports: [port] };
  const ofSelector = editOf(service, before, { ...before, selector: { app: "wbe" } });
  expect(undoOf("changed", ofSelector)).toMatchObject({ patch: { spec: { selector: { app: "web" } } } });
  const ofPorts = editOf(service, before, { ...before, ports: [{ ...port, targetPort: 8080 }] });
  expect(fieldLines(ofPorts.fields[0]).added).toEqual(['{"protocol":"TCP","port":80,"targetPort":8080}']);
  expect(undoOf("changed", ofPorts)).toEqual({ what: "impossible", lacks: "ports" });
  expect(editOf(service, { ...before, type: "ClusterIP" }, before)).toBeUndefined();
});
