import { expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { Admission } from "./admission.ts";
import { isEffectSummary } from "./admission_warnings.ts";

const namespace = "metallb-system";
const range = ["192.0.2.1-192.0.2.9"];
const otherRange = ["192.0.2.101-192.0.2.109"];
const spare = configOf("IPAddressPool", "spare", { addresses: ["198.51.100.1-198.51.100.9"] });
const advice =
  "With metallb.io/on-removal: keep on the pool, Services would keep the addresses that leave it";
const mediaMoves = /^Services that will get another address \(1\): default\/media \(192\.0\.2\.2\); /;

function lan(spec, annotations) {
  const pool = configOf("IPAddressPool", "lan", spec);
  return { ...pool, metadata: { ...pool.metadata, annotations } };
}

/** The warnings for a write to the pool "lan", or for its deletion. "dns" has 192.0.2.1, and "media" has 192.0.2.2. */
function warningsFor(
  object,
  { dns = {}, media = {}, oldObject = lan({ addresses: range }), others = [], role = "leader" } = {},
) {
  const { state } = new TestCluster()
    .speaker("node2")
    .configure(oldObject, ...others, configOf("L2Advertisement", "l2", {}))
    .service("dns", { ingress: ["192.0.2.1"], ...dns })
    .service("media", { ingress: ["192.0.2.2"], ...media })
    .send({ type: "role", role })
    .pass(3_000);
  const operation = object ? "UPDATE" : "DELETE";
  const request = { operation, kind: "IPAddressPool", name: "lan", namespace, object, oldObject };
  return new Admission(state, namespace, { steady: () => 0 }).review(request).warnings;
}

test.each(["leader", "standby"])("the %s promises a pinned Service no other address", (role) => {
  const dns = { annotations: { "metallb.io/loadBalancerIPs": "192.0.2.1" } };
  expect(warningsFor(lan({ addresses: otherRange }), { dns, role })).toEqual([
    "Services that will be left without an address (1): default/dns (192.0.2.1); the Service asks for 192.0.2.1 with metallb.io/loadBalancerIPs and accepts nothing else, but address 192.0.2.1 is in no IPAddressPool; known ranges: 192.0.2.101-192.0.2.109 (lan)",
    expect.stringMatching(mediaMoves),
    advice,
  ]);
});

test("only the advice is left for a preview, which lists the Services itself", () => {
  const dns = { annotations: { "metallb.io/loadBalancerIPs": "192.0.2.1" } };
  const warnings = warningsFor(lan({ addresses: otherRange }), { dns });
  expect([warnings.length, warnings.filter((one) => !isEffectSummary(one))]).toEqual([3, [advice]]);
});

test("a Service that names a deleted pool gets no address from another", () => {
  const dns = { annotations: { "metallb.io/address-pool": "lan" } };
  expect(warningsFor(undefined, { dns, others: [spare] })).toEqual([
    expect.stringMatching(
      /without an address \(1\): default\/dns .* asks for lan with metallb.io\/address-pool /,
    ),
    expect.stringMatching(mediaMoves),
    advice,
  ]);
});

test("too few addresses leave one of two Services waiting", () => {
  expect(warningsFor(lan({ addresses: ["192.0.2.101/32"] }))).toEqual([
    expect.stringMatching(/without an address \(1\): default\/media .* has no free IPv4 address/),
    expect.stringMatching(/another address \(1\): default\/dns /),
    advice,
  ]);
});

test("on-removal: keep is not advised against a selector, where it does not help", () => {
  const serviceAllocation = { serviceSelectors: [{ matchLabels: { app: "dns" } }] };
  const dns = { labels: { app: "dns" } };
  expect(warningsFor(lan({ addresses: range, serviceAllocation }), { dns })).toEqual([
    expect.stringMatching(/without an address \(1\): default\/media .* selects Services by labels/),
  ]);
});

test("an excluded address stays with its Service", () => {
  expect(warningsFor(lan({ addresses: range }, { "metallb.io/exclude-addresses": "192.0.2.1" }))).toEqual([
    expect.stringMatching(/^Service "default\/dns": .* still has 192\.0\.2\.1, .* excludes address/),
  ]);
});

test("Services that share an address have separate fates", () => {
  const key = { "metallb.io/allow-shared-ip": "key" };
  const dns = { annotations: key, ingress: ["192.0.2.2"], loadBalancerIP: "192.0.2.2" };
  const media = { annotations: key, ports: [{ name: "", protocol: "TCP", port: 443 }] };
  expect(warningsFor(lan({ addresses: otherRange }), { dns, media })).toEqual([
    expect.stringMatching(/without an address \(1\): default\/dns .* with spec\.loadBalancerIP /),
    expect.stringMatching(mediaMoves),
    advice,
  ]);
});

test.each([
  ["PreferDualStack", []],
  ["RequireDualStack", [expect.stringContaining("asks for RequireDualStack, but the Service has 192.0.2.1")]],
])("a pool that loses a family leaves the other address to a Service with %s", (ipFamilyPolicy, more) => {
  const dns = {
    ipFamilyPolicy,
    clusterIPs: ["10.96.0.10", "fd00::10"],
    ipFamilies: ["IPv4", "IPv6"],
    ingress: ["192.0.2.1", "2001:db8::1"],
  };
  const oldObject = lan({ addresses: [...range, "2001:db8::/120"] });
  expect(warningsFor(lan({ addresses: range }), { dns, oldObject })).toEqual([
    expect.stringMatching(/fewer addresses \(1\): default\/dns \(2001:db8::1\); .* no IPv6 addresses/),
    advice,
    ...more,
  ]);
});

test("a reason that differs between Services names its Service", () => {
  expect(warningsFor(lan({ addresses: otherRange }))[0]).toContain(
    "; for default/dns, address 192.0.2.1 is in no",
  );
});

test.each(["leader", "standby"])("the %s does not blame a write for an older unmet request", (role) => {
  const dns = { loadBalancerIP: "192.0.2.2" };
  expect(warningsFor(lan({ addresses: [...range, ...otherRange] }), { dns, role })).toEqual([]);
});

test("the first of several peers gets no warning about settings that are meant for the others", () => {
  const { state } = new TestCluster()
    .configure(lan({ addresses: range }), configOf("BGPAdvertisement", "bgp", { localPref: 200 }))
    .lead();
  const object = configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "198.51.100.1" });
  const request = { operation: "CREATE", kind: "BGPPeer", name: "tor", namespace, object };
  expect(new Admission(state, namespace, { steady: () => 0 }).review(request).warnings).toEqual([]);
});
