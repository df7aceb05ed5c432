import { expect, test } from "bun:test";
import { decodeArp, decodeNdp, encodeArp, encodeNdp, ndpOptionType, ndpType } from "#core/l2/mod.ts";
import { type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { InterfaceState } from "#core/speaker/mod.ts";
import { gatewayRequestFor, ownLinks } from "./gateway_probe.ts";

const link = (name: string, changes: Partial<InterfaceState> = {}): InterfaceState => ({
  name,
  index: 2,
  mac: "02:00:00:00:00:01",
  isUp: true,
  hasCarrier: true,
  isUsable: true,
  addresses: [`10.0.0.${name.length}`],
  ...changes,
});
const names = (interfaces: InterfaceState[], address: string) => {
  const { links, hasCarrier } = ownLinks(interfaces, address);
  return [links.map(({ name }) => name), hasCarrier];
};

test("ownLinks() are those with the ring's address, regardless of other interfaces with a carrier", () => {
  const storage = link("storage");
  expect(names([link("eth0"), storage], "10.0.0.4")).toEqual([["eth0"], true]);
  expect(names([link("eth0", { hasCarrier: false }), storage], "10.0.0.4")).toEqual([[], false]);
  expect(names([link("eth0", { isUp: false }), storage], "10.0.0.4")).toEqual([[], false]);
});

test("ownLinks() are all that serve where the ring listens on every address", () => {
  expect(names([link("eth0"), link("storage")], "0.0.0.0")).toEqual([["eth0", "storage"], true]);
  expect(names([link("eth0", { hasCarrier: false }), link("storage")], "0.0.0.0")).toEqual([
    ["storage"],
    true,
  ]);
  expect(names([link("wg0", { mac: "", isUsable: false })], "0.0.0.0")).toEqual([[], true]);
  expect(names([], "0.0.0.0")).toEqual([[], true]);
});

const gatewayLink = {
  name: "eth0",
  index: 3,
  mac: "02:00:00:00:00:01",
  addresses: ["10.0.0.5", "fd00::5", "fe80::5"],
};
const gatewayMac = "02:00:00:00:00:fe";
const address = (text: string) => parseAddress(text) as IpAddress;

test("questionFor() an IPv4 gateway is an ARP request for it, and its reply is the answer", () => {
  const request = gatewayRequestFor("10.0.0.1", gatewayLink);
  const asked = decodeArp(request?.frame ?? new Uint8Array(0));
  expect(asked).toMatchObject({
    destination: "ff:ff:ff:ff:ff:ff",
    operation: 1,
    senderMac: gatewayLink.mac,
    senderAddress: 0x0a000005,
    targetAddress: 0x0a000001,
  });
  const reply = (senderAddress: number, senderMac = gatewayMac) =>
    encodeArp({
      destination: gatewayLink.mac,
      source: senderMac,
      operation: 2,
      senderMac,
      senderAddress,
      targetMac: gatewayLink.mac,
      targetAddress: 0x0a000005,
      trailer: new Uint8Array(18),
    });
  expect(request?.isAnswer(reply(0x0a000001))).toBe(true);
  expect(request?.isAnswer(reply(0x0a000002))).toBe(false);
  expect(request?.isAnswer(reply(0x0a000001, gatewayLink.mac))).toBe(false);
  expect(request?.isAnswer(request.frame)).toBe(false);
  expect(request?.isAnswer(new Uint8Array(10))).toBe(false);
});

test("questionFor() an IPv6 gateway is a solicitation to its group, from the link-local address", () => {
  const request = gatewayRequestFor("fe80::1", gatewayLink);
  expect(decodeNdp(request?.frame ?? new Uint8Array(0))).toMatchObject({
    destination: "33:33:ff:00:00:01",
    sourceAddress: address("fe80::5"),
    destinationAddress: address("ff02::1:ff00:1"),
    type: ndpType.solicitation,
    target: address("fe80::1"),
    options: [{ type: ndpOptionType.sourceLinkLayer }],
  });
  const advertisement = (target: string) =>
    encodeNdp({
      destination: gatewayLink.mac,
      source: gatewayMac,
      trafficClassAndFlow: 0,
      sourceAddress: address("fe80::1"),
      destinationAddress: address("fe80::5"),
      type: ndpType.advertisement,
      flags: 0xe0000000,
      target: address(target),
      options: [],
      trailer: new Uint8Array(0),
    });
  expect(request?.isAnswer(advertisement("fe80::1"))).toBe(true);
  expect(request?.isAnswer(advertisement("fe80::2"))).toBe(false);
});

test("questionFor() is nothing where there is no address to ask from, or none to ask for", () => {
  expect(gatewayRequestFor("10.0.0.1", { ...gatewayLink, addresses: ["fe80::5"] })).toBeUndefined();
  expect(gatewayRequestFor("fe80::1", { ...gatewayLink, addresses: ["10.0.0.5"] })).toBeUndefined();
  expect(gatewayRequestFor("gateway", gatewayLink)).toBeUndefined();
});
