import { describe, expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { causeIn, reasonText } from "#core/reason/mod.ts";
import { findingsOf } from "../findings.ts";
import { overview } from "../overview.ts";
import { serviceDetail } from "../services.ts";
import { tenantOf, visibleTo } from "../tenant.ts";

const pin = "metallb.io/loadBalancerIPs";
const fromPool = "metallb.io/address-pool";
const dualStack = {
  clusterIPs: ["10.96.0.10", "fd00::10"],
  ipFamilies: ["IPv4", "IPv6"],
  ipFamilyPolicy: "PreferDualStack",
};

/** The pool "lan" has one free address, and "small" has none. The Service "web" has 192.0.2.2. */
function cluster(web, ofPool = {}, role = "leader") {
  const lan = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.3"] });
  return new TestCluster()
    .configure(
      { ...lan, metadata: { ...lan.metadata, annotations: ofPool } },
      configOf("IPAddressPool", "small", { addresses: ["198.51.100.1/32"] }),
      configOf("L2Advertisement", "l2", {}),
    )
    .service("web", { ingress: ["192.0.2.2"], ...web })
    .service("old", { namespace: "shop", ingress: ["192.0.2.1"] })
    .service("other", { ingress: ["198.51.100.1"] })
    .send({ type: "role", role })
    .pass(3_000);
}

function found({ state }) {
  return findingsOf(state).map(
    ({ name, why }) =>
      `${name} ${why.code} ${why.params.setting ?? why.params.address} ${causeIn(why)?.code}`,
  );
}

describe.each(["leader", "standby"])("the %s", (role) => {
  test.each([
    [{ annotations: { [pin]: "192.0.2.1" } }, `${pin} address.taken`],
    [{ annotations: { [pin]: "192.0.20.1" } }, `${pin} address.outside-pools`],
    [{ annotations: { [pin]: "192.0.2" } }, `${pin} address.malformed`],
    [{ annotations: { [pin]: "2001:db8::1" } }, `${pin} address.family`],
    [{ loadBalancerIP: "192.0.20.1" }, "spec.loadBalancerIP address.outside-pools"],
    [
      { annotations: { [pin]: "192.0.2.2" }, loadBalancerIP: "192.0.2.3" },
      "spec.loadBalancerIP address.two-requests",
    ],
    [{ annotations: { [fromPool]: "typo" } }, `${fromPool} pool.unknown`],
    [{ annotations: { [fromPool]: "small" } }, `${fromPool} pool.exhausted`],
    [{ annotations: { [pin]: "192.0.2.2", [fromPool]: "small" } }, `${fromPool} address.other-pool`],
    [{ annotations: { [pin]: "192.0.2.2" }, ...dualStack }, "spec.ipFamilies address.family"],
    [{ ...dualStack, ipFamilyPolicy: "RequireDualStack" }, "spec.ipFamilyPolicy pool.no-family"],
    [
      { annotations: { "metallb.io/addresses": "3" }, ingress: ["192.0.2.2", "192.0.2.3"] },
      "metallb.io/addresses pool.exhausted",
    ],
  ])("reports the unmet request %j", (web, expected) => {
    expect(found(cluster(web, {}, role))).toEqual([`default/web service.request-unmet ${expected}`]);
  });

  test.each([
    [{ "metallb.io/exclude-addresses": "192.0.2.2" }, "service.address-kept 192.0.2.2 address.excluded"],
    [{ "metallb.io/reservations": "shop/new=192.0.2.2" }, "service.address-kept 192.0.2.2 address.reserved"],
    [
      { "metallb.io/reservations": "default/web=192.0.2.3" },
      "service.request-unmet metallb.io/reservations ignored.reservation",
    ],
  ])("reports a Service that does not follow the pool's %j", (ofPool, expected) => {
    expect(found(cluster({}, ofPool, role))).toEqual([`default/web ${expected}`]);
  });

  test.each([
    [{ externalIPs: ["192.0.2.3"] }, "spec.externalIPs service.external-address"],
    [{ annotations: { "metallb.io/dhcp-host-name": "web" } }, "metallb.io/dhcp-host-name ignored.no-dhcp"],
    [
      { type: "ClusterIP", ingress: [], annotations: { [pin]: "192.0.2.3" } },
      `${pin} service.not-load-balancer`,
    ],
  ])("reports that %j has no effect", (web, expected) => {
    expect(found(cluster(web, {}, role))).toEqual([`default/web lint.no-effect ${expected}`]);
  });

  test.each([
    [{}, {}],
    [{ annotations: { [pin]: "192.0.2.2", [fromPool]: "lan" } }, {}],
    [{ annotations: { [pin]: "192.0.2.3" } }, {}],
    [{ annotations: { [pin]: "192.0.2.2" }, loadBalancerIP: "192.0.2.2" }, {}],
    [{ loadBalancerIP: "192.0.2.1" }, { "metallb.io/ignore-load-balancer-ip": "true" }],
    [{ annotations: { [fromPool]: "lan" }, ...dualStack }, {}],
    [{ annotations: { [pin]: "192.0.2.1", "metallb.io/ignore-findings": "service.request-unmet" } }, {}],
    [{ externalIPs: ["192.0.2.2", "203.0.113.1"] }, {}],
    [{ type: "ClusterIP", ingress: [], annotations: { [pin]: "192.0.2.1" } }, {}],
    [{}, { "metallb.io/reservations": "default/web=192.0.2.2 default/later=192.0.2.3" }],
  ])("is content with the Service %j and the pool's annotations %j", (web, ofPool) => {
    expect(found(cluster(web, ofPool, role))).toEqual([]);
  });
});

describe("an unmet request", () => {
  const asking = () => cluster({ annotations: { [pin]: "192.0.2.1" } });

  test("is a problem and a step of the explanation, and the Service keeps its address", () => {
    const { state } = asking();
    const { why } = overview(state).problems.find(({ code }) => code === "service.request-unmet");
    expect(reasonText(why)).toStartWith(
      `${pin} asks for 192.0.2.1, but the Service has 192.0.2.2. The reason is that address 192.0.2.1 is held by Service shop/old`,
    );
    const { addresses, trace } = serviceDetail(state, "default/web");
    expect(addresses).toEqual(["192.0.2.2"]);
    expect(trace.map((step) => step.why)).toContainEqual(why);
  });

  test("ends when the address becomes free", () => {
    const freed = asking().send({ type: "service", service: "shop/old", view: undefined });
    expect(found(freed.pass(3_000))).toEqual([]);
  });

  test("does not show a tenant who holds the address", () => {
    const { state } = asking();
    const [{ why }] = findingsOf(state);
    const shown = visibleTo(tenantOf(state, ["default"]), why);
    expect(JSON.stringify(shown)).not.toContain("shop");
    expect(reasonText(shown)).toContain("address 192.0.2.1 is held by Service (hidden)");
  });
});

test.each([
  ["5s", []],
  ["20s", ["lint.shutdown-cut-short"]],
])("a graceful shutdown of %s, on speakers that have 5 s to stop, has the findings %j", (time, expected) => {
  const peer = configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.254" });
  const annotations = { "metallb.io/graceful-shutdown-time": time };
  const view = {
    name: "speaker-1",
    nodeName: "node1",
    podIP: "192.0.2.11",
    ready: true,
    terminationGraceMs: 5_000,
  };
  const { state } = new TestCluster()
    .configure({ ...peer, metadata: { ...peer.metadata, annotations } })
    .send({ type: "speakerPod", pod: view.name, view })
    .pass(3_000);
  expect(findingsOf(state).map(({ why }) => why.code)).toEqual(expected);
});
