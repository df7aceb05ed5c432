import { expect, test } from "bun:test";
import { addToChecksum, foldChecksum } from "#core/bytes/mod.ts";
import { decodeDhcpReply, encodeDhcpRequest } from "./mod.ts";

const request = { xid: 7, seconds: 3, mac: "02:00:00:00:00:01", hostName: "web", address: "10.0.0.7" };
const nodeMac = "02:00:00:00:00:aa";
/** Offsets in a frame. */
const at = { destinationPort: 36, op: 42, secs: 50, yiaddr: 58, file: 150, options: 282 };
const hex = (frame: Uint8Array, from: number, to?: number) => frame.subarray(from, to).toHex();

function replyWith(options: number[], file: number[] = [], yiaddr = [10, 0, 0, 7]): Uint8Array {
  const frame = encodeDhcpRequest({ ...request, type: "discover" }, nodeMac).fill(0, at.options);
  frame.set([0, 68], at.destinationPort);
  frame.set([2], at.op);
  frame.set(yiaddr, at.yiaddr);
  frame.set(file, at.file);
  frame.set(options, at.options);
  return frame;
}

test("a request asks for a broadcast, and has the identifier of RFC 4361, the host name and both checksums", () => {
  const frame = encodeDhcpRequest({ ...request, type: "request" }, nodeMac);
  expect(hex(frame, at.secs, at.yiaddr)).toBe("0003800000000000");
  expect(hex(frame, at.options)).toStartWith(
    ["350103", "3d0fff0000000100030001020000000001", "32040a000007", "0c03776562"].join(""),
  );
  expect(foldChecksum(addToChecksum(0, frame, 14, 34))).toBe(0xffff);
  expect(foldChecksum(addToChecksum(17 + 308, frame, 26, 342))).toBe(0xffff);
});

test("a release goes from the leased address to the server", () => {
  const frame = encodeDhcpRequest(
    { ...request, type: "release", server: "10.0.0.1", serverMac: "02:00:00:00:00:99" },
    nodeMac,
  );
  expect([hex(frame, 0, 6), hex(frame, 26, 34), hex(frame, at.secs, at.yiaddr)]).toEqual([
    "020000000099",
    "0a0000070a000001",
    "000000000a000007",
  ]);
});

const ack = [53, 1, 5, 54, 4, 10, 0, 0, 1];

test("options may be split, and go on in the file field", () => {
  const frame = replyWith([...ack, 52, 1, 1, 0, 56, 2, 104, 27, 255], [56, 1, 105, 51, 4, 0, 0, 1, 0, 255]);
  expect(decodeDhcpReply(frame)).toMatchObject({
    type: "ack",
    xid: 7,
    address: "10.0.0.7",
    server: "10.0.0.1",
    leaseSeconds: 256,
    message: "hi",
  });
});

test.each([
  ["a request", encodeDhcpRequest({ ...request, type: "discover" }, nodeMac), "other"],
  ["a cut frame", replyWith(ack).subarray(0, 300), "short"],
  ["an option past the end", replyWith([...ack, 56, 200]), "short"],
  ["no server", replyWith([53, 1, 5]), "incomplete"],
  ["a multicast address", replyWith(ack, [], [224, 0, 0, 1]), "incomplete"],
] as const)("%s is no reply", (_, frame, fault) => {
  expect(decodeDhcpReply(frame)).toBe(fault);
});
