/** Frames from the LAN, and the kernel's messages about interfaces. */

import { expect } from "bun:test";
import { readRouterMessage, routerAdvertisement, routerSolicitation } from "#core/bgp/unnumbered/mod.ts";
import { decodeDelivery, decodeSegment, encodeDelivery, encodeSegment, Sender } from "#core/delivery/mod.ts";
import * as l2 from "#core/l2/mod.ts";
import { addressToBytes, type IpAddress, macToBytes, parseAddress } from "#core/net/mod.ts";
import { changedTables } from "#io/mod.ts";
import { decodeNetlink, netlink } from "#io/netlink_codec.ts";
import type { Choices } from "./choices.ts";
import { damageBytes } from "./damage.ts";
import { fuzz } from "./fuzz.ts";
import { anyFrame } from "./generators/ndp.ts";
import { ascii, attribute, fields, link, message } from "./generators/netlink.ts";

const ip = (text: string): IpAddress => parseAddress(text) as IpAddress;
const [ownMac, otherMac, broadcast] = ["02:00:00:00:00:01", "02:00:00:00:00:99", "ff:ff:ff:ff:ff:ff"];
const eth0 = { name: "eth0", mac: macToBytes(ownMac), linkLocal: addressToBytes(ip("fe80::1")) };
const owned = new l2.OwnedTable();
for (const address of ["10.0.0.1", "fd00::1"]) owned.set(address, []);
for (const address of ["10.0.0.2", "fd00::2"]) owned.set(address, ["eth1"]);

/** The speaker receives into one buffer, so the rest of an earlier frame follows a short one. */
function inUsedBuffer(frame: Uint8Array, earlier: Uint8Array): Uint8Array {
  return Uint8Array.of(...frame, ...earlier.subarray(frame.length));
}

fuzz("ARP", {
  runs: 3_000,
  generate(choose) {
    const mac = (): string => choose.pick([ownMac, otherMac, broadcast]);
    const address = (): number => choose.pick([0, 0x0a000001, 0x0a000001, 0x0a000002]);
    const earlier = l2.encodeArp({
      destination: mac(),
      source: mac(),
      operation: choose.pick([1, 1, 2]),
      senderMac: mac(),
      senderAddress: address(),
      targetMac: mac(),
      targetAddress: address(),
      trailer: choose.bytes(choose.below(19)),
    });
    return { earlier, frame: damageBytes(choose, earlier) };
  },
  check({ earlier, frame }) {
    const request = l2.decodeArp(frame);
    const reply = new Uint8Array(l2.arpFrameBytes);
    const result = l2.respond(inUsedBuffer(frame, earlier), frame.length, eth0, owned, reply);
    expect(result === "malformed").toBe(typeof request === "string");
    if (typeof request === "string") return false;
    expect(l2.encodeArp(request)).toEqual(frame);
    const { operation, destination, senderMac, senderAddress, targetAddress } = request;
    const isClaim = senderAddress === 0x0a000001 && senderMac !== ownMac;
    expect(l2.foreignClaim(frame, "eth0", owned, [eth0.mac]) !== undefined).toBe(isClaim);
    const isForUs =
      operation === 1 && targetAddress === 0x0a000001 && [ownMac, broadcast].includes(destination);
    if (typeof result === "string") return true;
    expect(isForUs).toBe(true);
    expect(l2.decodeArp(reply)).toMatchObject({
      operation: 2,
      destination: senderMac,
      senderMac: ownMac,
      senderAddress: targetAddress,
      targetAddress: senderAddress,
    });
    return true;
  },
});

/** Mostly with a correct checksum, or no damage would get past that check. */
function damageIcmpv6(choose: Choices, original: Uint8Array): Uint8Array {
  const frame = damageBytes(choose, original);
  if (!choose.oneIn(8)) l2.writeNdpChecksum(frame);
  return frame;
}

fuzz("NDP", {
  runs: 2_000,
  generate(choose) {
    const frame = choose.draw(anyFrame);
    const earlier = l2.encodeNdp({
      ...frame,
      sourceAddress: choose.pick([frame.sourceAddress, ip("fe80::9"), ip("::")]),
      destinationAddress: choose.pick([frame.destinationAddress, ip("ff02::1:ff00:1")]),
      target: choose.pick([frame.target, ip("fd00::1"), ip("fd00::1"), ip("fd00::2")]),
      options: frame.options.map(({ type, value }) => ({ type: choose.pick([type, 1, 2, 14]), value })),
    });
    return { earlier, frame: damageIcmpv6(choose, earlier) };
  },
  check({ earlier, frame }) {
    const request = l2.decodeNdp(frame);
    const reply = new Uint8Array(l2.ndpFrameBytes);
    const result = l2.respondNdp(inUsedBuffer(frame, earlier), frame.length, eth0, owned, reply);
    if (typeof request === "string") {
      expect(result).toBe(request);
      return false;
    }
    expect(l2.decodeNdp(l2.encodeNdp(request))).toEqual(request);
    const conflict =
      l2.foreignAdvertisement(frame, "eth0", owned, [eth0.mac]) ??
      l2.foreignDetection(frame, "eth0", owned, [eth0.mac], new Uint8Array(6));
    if (conflict) expect(request.target).toEqual(ip("fd00::1"));
    if (typeof result === "string") return true;
    expect(request).toMatchObject({ type: 135, target: ip("fd00::1") });
    expect(l2.decodeNdp(reply)).toEqual(expect.objectContaining({ type: 136, target: request.target }));
    return true;
  },
});

fuzz("router advertisements", {
  runs: 2_000,
  generate(choose) {
    const encode = choose.pick([routerAdvertisement, routerSolicitation]);
    return damageIcmpv6(choose, encode({ mac: eth0.mac, address: ip("fe80::9") }));
  },
  check(frame) {
    const read = readRouterMessage(frame);
    if (read) expect(frame[l2.ndpOffsets.hopLimit]).toBe(255);
    if (read?.type === "advertisement") expect(read.source.value >> 118n).toBe(0x3fan);
    return read !== undefined;
  },
});

fuzz("handover messages", {
  runs: 1_000,
  generate: (choose) =>
    damageBytes(
      choose,
      l2.encodeHandover(choose.list(100, () => choose.bytes(choose.pick([4, 16]))))[0] ?? [],
    ),
  check(bytes) {
    const addresses = l2.decodeHandover(bytes);
    if (addresses?.length) expect(l2.encodeHandover(addresses)).toEqual([bytes]);
    return addresses !== undefined;
  },
});

const checkedMac = "02:00:00:00:00:01";

fuzz("replies to the delivery check", {
  runs: 1_000,
  generate(choose) {
    const length = choose.pick([4, 16]);
    const segment = {
      ...{
        sourceMac: checkedMac,
        destinationMac: checkedMac,
        source: choose.bytes(length),
        destination: choose.bytes(length),
      },
      ...{
        sourcePort: 80,
        destinationPort: 50_000,
        sequence: 1,
        acknowledgment: 2,
        flags: choose.below(256),
      },
    };
    return damageBytes(choose, encodeSegment(segment));
  },
  check(bytes) {
    const segment = decodeSegment(bytes);
    if (segment) expect(decodeSegment(encodeSegment(segment))).toEqual(segment);
    return segment !== undefined;
  },
});

fuzz("requests of the delivery check", {
  runs: 1_000,
  generate(choose) {
    const destination = () => ({
      address: choose.pick(["192.0.2.1", "2001:db8::1"]),
      port: 80,
      from: "eth0",
      macs: choose.list(3, () => checkedMac),
    });
    const packets = choose.list(5, () => ({
      destination: destination(),
      syns: choose.below(20),
      acks: choose.below(20),
    }));
    const replies = choose.list(5, () => ({ sent: 4, answered: 1, refused: 1, elsewhere: 1 }));
    const answers = choose.list(4, () => ({
      address: "192.0.2.1",
      from: "eth0",
      mac: checkedMac,
      to: checkedMac,
    }));
    const kind = choose.pick([
      "check",
      "stand-in",
      "result",
      "listen",
      "listening",
      "heard",
      "in-advance",
      "other-hosts",
    ]);
    const items = {
      check: { packets },
      "stand-in": { packets, test: { observer: "node3", answers } },
      "in-advance": { packets },
      result: { replies },
      "other-hosts": { address: "192.0.2.1", macs: [checkedMac] },
      listen: { frame: new Uint8Array(42) },
    }[kind];
    return damageBytes(choose, encodeDelivery({ kind, number: 7, ...items }));
  },
  check(bytes) {
    const message = decodeDelivery(bytes);
    let sent = 0;
    const links = {
      sourceFor: (_, { family }) => ({
        address: new Uint8Array(family === "ipv4" ? 4 : 16),
        ports: [50_000],
      }),
      renewPorts() {},
      send(segment) {
        if (encodeSegment(segment)) sent++;
        return 0;
      },
    };
    if (message && "packets" in message) new Sender(links, () => 0.5).run(message.packets, 0, () => {});
    expect(sent).toBeLessThanOrEqual(5 * 16);
    return message !== undefined;
  },
});

function anyNetlinkMessage(choose: Choices): number[] {
  const value = (): number[] => [...choose.bytes(choose.pick([0, 4, 6, 16]))];
  const attributes = choose.list(4, () => attribute(choose.pick([1, 2, 3, 10]), value())).flat();
  const body = choose.pick([
    link(2, choose.below(2 ** 17), [...attribute(3, ascii("eth0")), ...attributes]),
    [...fields([1, 2], [1, 24], [1, choose.below(256)], [1, 0], [4, 2]), ...attributes],
  ]);
  return message(choose.pick(Object.values(netlink)), [...damageBytes(choose, body)]);
}

fuzz("netlink", {
  runs: 2_000,
  generate: (choose) => ({
    first: anyNetlinkMessage(choose),
    rest: damageBytes(choose, anyNetlinkMessage(choose)),
  }),
  check({ first, rest }) {
    const messages = decodeNetlink(Uint8Array.of(...first, ...rest));
    // No length inside a message may reach into the next one.
    expect(messages).toEqual([...decodeNetlink(Uint8Array.from(first)), ...decodeNetlink(rest)]);
    return messages.length > 0;
  },
});

fuzz("news of nftables", {
  runs: 2_000,
  generate: (choose) => ({ rest: damageBytes(choose, anyNetlinkMessage(choose)) }),
  check({ rest }) {
    const deletion = message(0x0a02, [10, 0, 0, 0, ...attribute(1, ascii("metallb"))]);
    const [first, ...others] = changedTables(Uint8Array.of(...deletion, ...rest));
    expect(first).toBe("ip6 metallb");
    return others.length > 0;
  },
});
