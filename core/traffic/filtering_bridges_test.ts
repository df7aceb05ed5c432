import { expect, test } from "bun:test";
import { parseAddress, parsePrefix } from "#core/net/mod.ts";
import { filteringBridges } from "./filtering_bridges.ts";

const interfaces = [
  { name: "eth0", index: 2 },
  { name: "br0", index: 3, isBridge: true },
  { name: "flannel.1", index: 4 },
];

test.each([
  ["a route to another node's Pods", true, "10.244.2.0/24", "192.168.1.12", 3, ["br0"]],
  ["br_netfilter off", false, "10.244.2.0/24", "192.168.1.12", 3, []],
  ["an overlay", true, "10.244.2.0/24", "10.244.2.0", 4, []],
  ["a route on a plain card", true, "10.244.2.0/24", "192.168.1.12", 2, []],
  ["a route through a router", true, "10.9.0.0/16", "192.168.1.1", 3, []],
  ["a node as the default gateway", true, "0.0.0.0/0", "192.168.1.12", 3, []],
])(
  "the bridges that drop requests with %s",
  (_, filtersBridgedFrames, destination, gateway, index, expected) => {
    const routes = [
      { destination: parsePrefix(destination), gateway: parseAddress(gateway), index, isOwn: false },
    ];
    expect(filteringBridges([{ routes, filtersBridgedFrames }], interfaces, ["192.168.1.12"])).toEqual(
      expected,
    );
  },
);
