import { expect, test } from "bun:test";
import { faultyNetworkOf, ipv4AddressNear } from "./networks.ts";
import { assumedFacts, nodeFacts } from "./nodes.ts";
import { decodeSpeakerFacts, encodeSpeakerFacts } from "./speaker_facts.ts";

const networks = [
  {
    subnet: "10.0.1.0/24",
    interface: "bond0.7",
    address: "10.0.1.5",
    link: "lossy",
    gateway: "answers",
    fault: "packet-loss",
  },
  { subnet: "fd00:1::/64", link: "unreachable", gateway: "none", fault: "not-connected" },
];

function faultOf(address: string[], otherNetworks: object[] | undefined) {
  const lists = { node1: networks, node2: otherNetworks };
  const [node1] = nodeFacts(
    Object.keys(lists).map((name) => ({ name, labels: {}, annotations: {}, internalIPs: [] })),
    (name) => ({ hasSpeaker: true, facts: lists[name] && { ...assumedFacts(0), networks: lists[name] } }),
  );
  return faultyNetworkOf(node1, address)?.fault;
}

test("the other speakers receive a node's networks", () => {
  expect(decodeSpeakerFacts(encodeSpeakerFacts({ ...assumedFacts(0), networks })).networks).toEqual(networks);
});

test("a fault applies to the addresses of its subnet, and the worst one to a dual-stack Service", () => {
  expect(faultOf(["10.0.1.80"], [])).toBe("packet-loss");
  expect(faultOf(["10.0.2.80"], [])).toBeUndefined();
  expect(faultOf(["10.0.1.80", "fd00:1::80"], [])).toBe("not-connected");
});

test("no fault counts while a speaker of MetalLB runs, because that speaker would elect another node", () => {
  expect(faultOf(["10.0.1.80"], undefined)).toBeUndefined();
});

test.each([
  ["192.168.2.200", "192.168.2.11"],
  ["fd00:2::200", "192.168.2.11"],
  ["192.168.3.200", undefined],
  ["203.0.113.1", undefined],
])("the node's address near %s is %s", (address, expected) => {
  const networks = [
    { subnet: "192.168.1.0/24", interface: "eth0", address: "192.168.1.11" },
    { subnet: "fd00:2::/64", interface: "eth1", address: "fd00:2::11" },
    { subnet: "192.168.2.0/24", interface: "eth1", address: "192.168.2.11" },
    { subnet: "192.168.3.0/24" },
  ];
  expect(ipv4AddressNear(address, networks)).toBe(expected);
});
