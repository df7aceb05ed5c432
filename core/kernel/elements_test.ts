import { expect, test } from "bun:test";
import { decodeElement, difference, elementChanges, nftSet, nftTable, typesOfId } from "./mod.ts";

function changesFor(declaration: string, elements) {
  const only = (set) => ({ tables: new Map([["ip test", nftTable({ set }, {})]]) });
  const [transaction] = difference(only(nftSet(declaration, [])), only(nftSet(declaration, elements)));
  return elementChanges(transaction, 0);
}

test.each([
  ["ipv4_addr . inet_proto . inet_service", "verdict", "192.0.2.1 . udp . 443", "goto chain"],
  ["ipv6_addr . classid", "ipv6_addr", "2001:db8::1 . fff1:2", "2001:db8::2"],
  ["mark", "inet_service", "16384", "8080"],
])("an element of %s : %s is read as it was written", (keyTypes, valueTypes, key, value) => {
  const [{ elements }] = changesFor(`type ${keyTypes} : ${valueTypes};`, [[key, { value }]]);
  const types = { key: keyTypes.split(" . "), value: [valueTypes] };
  expect(decodeElement(types, elements[0])).toEqual([key, { value }]);
});

test("a concatenation pads its fields, and a single field has its own length", () => {
  const [{ elements }] = changesFor("type inet_proto . inet_service : inet_service;", [
    ["tcp . 80", { value: "443" }],
  ]);
  expect(elements).toEqual([{ key: [6, 0, 0, 0, 0, 80, 0, 0], value: [1, 187] }]);
});

test.each([
  ["type ipv4_addr; flags interval;", "192.0.2.1-192.0.2.9"],
  ["type ifname;", '"eth0"'],
  ["typeof meta length;", "1"],
])("a set that is declared as `%s` is left to nft", (declaration, key) => {
  expect(changesFor(declaration, [key])).toBeUndefined();
});

test("the kernel's number of a concatenation names its types, unless one is unknown", () => {
  expect([(7 << 12) | (12 << 6) | 13, (7 << 6) | 41, 0].map(typesOfId)).toEqual([
    ["ipv4_addr", "inet_proto", "inet_service"],
    undefined,
    undefined,
  ]);
});
