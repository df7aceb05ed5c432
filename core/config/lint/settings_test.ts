import { describe, expect, test } from "bun:test";
import { causeIn, reasonText } from "#core/reason/mod.ts";
import { annotationFindings, lint, listOfKind, parseConfig } from "../mod.ts";
import { none } from "../testing/mod.ts";

const object = (kind, name, spec, annotations = {}) => ({ kind, metadata: { name, annotations }, spec });
const pool = (spec, annotations) => object("IPAddressPool", "lan", spec, annotations);
const lan = pool({ addresses: ["192.0.2.0/24"] });
const l2 = (name, spec = {}, annotations = {}) => object("L2Advertisement", name, spec, annotations);
const bgp = (spec) => object("BGPAdvertisement", "bgp", spec);
const peer = (spec = {}, annotations = {}, name = "tor") =>
  object(
    "BGPPeer",
    name,
    { myASN: 64512, peerASN: 64513, peerAddress: "198.51.100.1", ...spec },
    annotations,
  );
const internal = peer({ peerASN: 64512, peerAddress: "198.51.100.2" }, {}, "reflector");
const echo = object("BFDProfile", "echo", { echoMode: true });
const rack = (name) => ({ matchLabels: { rack: name } });
const node = { name: "node1", labels: { rack: "a" }, internalIPs: [] };

function findings(objects, nodes = [node]) {
  const { config, issues } = parseConfig({
    ...none,
    ...Object.groupBy(objects, ({ kind }) => listOfKind[kind]),
  });
  expect(issues).toEqual([]);
  return lint(config, { nodes });
}

const ofObject = (kind, annotations) => annotationFindings({ kind, metadata: { name: "web", annotations } });
const causes = (all) => all.map(({ path, why }) => `${path} ${(causeIn(why) ?? why).code}`);

describe("a CIDR with host bits", () => {
  const excluding = (text) => ({ "metallb.io/exclude-addresses": text });
  const ofPool = (spec, annotations) => findings([pool(spec, annotations), l2("all")]);

  test("is accepted, and the warning names the addresses that it covers", () => {
    const all = ofPool({ addresses: ["192.0.2.0/28", "192.0.2.200/28", "2001:db8::1234/120"] });
    expect(all.map(({ path, why }) => `${path}: ${reasonText(why)}`)).toEqual([
      "spec.addresses[1]: 192.0.2.200/28 starts at 192.0.2.192, not at 192.0.2.200. It covers 192.0.2.192 to 192.0.2.207. Write a range such as 192.0.2.200-192.0.2.207, or write 192.0.2.192/28 if you mean all of these addresses",
      expect.stringContaining("It covers 2001:db8::1200 to 2001:db8::12ff"),
    ]);
  });

  test("gets no warning if the pool withholds the addresses below the written one", () => {
    const spec = { addresses: ["192.0.2.200/28"] };
    expect(ofPool(spec, excluding("192.0.2.192/29"))).toEqual([]);
    expect(ofPool(spec, excluding("192.0.2.192/30"))).toHaveLength(1);
    expect(ofPool({ addresses: ["192.0.2.1/24"], avoidBuggyIPs: true })).toEqual([]);
    expect(ofPool({ addresses: ["192.0.2.2/24"], avoidBuggyIPs: true })).toHaveLength(1);
  });

  test("is found in annotations too", () => {
    expect(causes(ofPool(lan.spec, excluding("192.0.2.7, 192.0.2.200/28")))).toEqual([
      'metadata.annotations["metallb.io/exclude-addresses"] lint.cidr-start',
    ]);
    for (const name of ["metallb.io/egress-to", "kube-vip.io/egress-allowed-networks"]) {
      const annotations = { "metallb.io/egress": "true", [name]: "10.0.0.0/8, 203.0.113.5/24" };
      expect(causes(ofObject("Service", annotations))).toEqual([
        `metadata.annotations["${name}"] lint.cidr-start`,
      ]);
    }
  });
});

describe("a setting without effect", () => {
  const preferring = (name) => ({ preferredNodeSelectors: [{ weight: 1, preference: rack(name) }] });

  test.each([
    ["spec.interfaces ignored.wider-advertisement", [l2("all"), l2("one", { interfaces: ["eth0"] })]],
    [
      "spec.nodeSelectors ignored.wider-advertisement",
      [l2("all"), l2("one", { nodeSelectors: [rack("a")] })],
    ],
    ["spec.preferredNodeSelectors ignored.no-preferred-node", [l2("one", preferring("b"))]],
    ["spec.localPref ignored.external-peers", [bgp({ localPref: 200, peers: ["tor"] }), peer(), internal]],
    ["spec.asPathPrepend ignored.internal-peers", [bgp({ asPathPrepend: 2 }), internal]],
    ["spec.echoMode ignored.no-echo", [bgp({}), echo, peer({ bfdProfile: "echo", ebgpMultiHop: true })]],
    [
      "spec.peerPort ignored.passive-peer",
      [bgp({}), peer({ peerPort: 1179 }, { "metallb.io/connection-mode": "passive" })],
    ],
    [
      'metadata.annotations["metallb.io/accept-routes-limit"] ignored.needs-annotation',
      [bgp({}), peer({}, { "metallb.io/accept-routes-limit": "5" })],
    ],
  ])("is found: %s", (expected, objects) => {
    expect(causes(findings([lan, ...objects]))).toEqual([expected]);
  });

  test.each([
    [
      "restrictions that add up",
      [l2("a", { nodeSelectors: [rack("a")] }), l2("b", { interfaces: ["eth0"] })],
    ],
    [
      "selectors that limit a preference",
      [l2("all"), l2("one", { nodeSelectors: [rack("a")], ...preferring("a") })],
    ],
    ["attributes that some peer receives", [bgp({ localPref: 200, asPathPrepend: 2 }), peer(), internal]],
    ["the default local preference", [bgp({ localPref: 100 }), peer()]],
    ["Echo on a single hop", [bgp({}), echo, peer({ bfdProfile: "echo" })]],
    [
      "a port that the speaker dials",
      [bgp({}), peer({ peerPort: 1179 }, { "metallb.io/connection-mode": "both" })],
    ],
  ])("is not found in %s", (_, objects) => {
    expect(findings([lan, ...objects])).toEqual([]);
  });

  test("is not found in attributes before there is a peer, which is the finding", () => {
    const found = findings([lan, bgp({ localPref: 200, asPathPrepend: 2 })]);
    expect(found.map(({ why }) => why.code)).toEqual(["lint.no-peer"]);
  });

  test("is found in a node's wrong BGP annotation", () => {
    const own = { ...node, annotations: { "metallb.io/bgp-my-asn": "AS64513" } };
    expect(causes(findings([lan, bgp({}), peer()], [own]))).toEqual([
      'metadata.annotations["metallb.io/bgp-my-asn"] rule.node-asn',
    ]);
  });

  test("is not found if a node's own AS number makes its session internal", () => {
    const own = { ...node, annotations: { "metallb.io/bgp-my-asn": "64513" } };
    expect(findings([lan, bgp({ localPref: 200 }), peer()], [own])).toEqual([]);
  });

  test.each([
    [
      "Service",
      { "metallb.io/address-pool": "a", "metallb.universe.tf/address-pool": "b" },
      ["ignored.former-name"],
    ],
    ["Service", { "metallb.io/address-pool": "a", "metallb.universe.tf/address-pool": "a" }, []],
    ["Service", { "metallb.io/egress-to": "10.0.0.0/8" }, ["ignored.needs-annotation"]],
    ["Service", { "metallb.io/egress-to": "10.0.0.0/8", "metallb.io/egress": "false" }, []],
    ["Service", { "metallb.io/egress-to": "10.0.0.0/8", "metallb.io/ignore-findings": "lint.no-effect" }, []],
    [
      "Service",
      { "kube-vip.io/egress": "true", "kube-vip.io/egress-denied-networks": "10.0.0.0/8" },
      ["ignored.egress-limit"],
    ],
    ["Service", { "metallb.io/mark-when-dead": "true" }, ["annotation.other-kind"]],
    ["Node", { "metallb.io/drain": "please" }, ["annotation.flag"]],
    ["Node", { "metallb.io/drain": "" }, []],
  ])("on a %s with %j has the causes %j", (kind, annotations, expected) => {
    expect(ofObject(kind, annotations).map(({ why }) => (causeIn(why) ?? why).code)).toEqual(expected);
  });
});
