/* Asks the kernel by rtnetlink(7) how it routes packets to other networks. This sends no packet, and needs no privileges. */
import { addressFromBytes, addressToBytes, type Family, type IpAddress, type Prefix } from "#core/net/mod.ts";
import { AF_INET, AF_INET6, AF_NETLINK, check, libc, SOCK_RAW } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { attribute, decodeAttributes, headerBytes, netlink } from "./netlink_codec.ts";
import { openSocket } from "./socket.ts";

const NETLINK_ROUTE = 0;
const NLM_F_REQUEST = 0x1;
const NLM_F_MULTI = 0x2;
const RTM_GETROUTE = 26;
const RTM_GETRULE = 34;
/** A lookup returns the whole route, and not only the next hop that a hash has chosen. */
const RTM_F_FIB_MATCH = 0x2000;
const RTN_UNICAST = 1;
const RTN_LOCAL = 2;
/** RTA_* of linux/rtnetlink.h. A rule's FRA_SRC and FRA_TABLE have the same numbers. */
const types = {
  destination: 1,
  source: 2,
  interface: 4,
  gateway: 5,
  multipath: 9,
  table: 15,
  via: 18,
} as const;
/** The size of `rtmsg` and of `fib_rule_hdr`. */
const bodyBytes = 12;
/** The kernel uses at most 32 KiB at once. */
const datagramBytesMax = 65_536;
/** A node may have a full routing table. */
const messagesMax = 5_000;
const what = "look up routes";
const datagram = new MemoryBlock(datagramBytesMax).carve(datagramBytesMax);

export interface ListedRoute {
  readonly destination: Prefix;
  readonly table: number;
  readonly protocol: number;
  /** Each next hop has the index of its interface. */
  readonly nextHops: readonly { readonly index: number; readonly gateway: IpAddress | undefined }[];
}

export interface ListedRule {
  readonly table: number;
  readonly source: Prefix | undefined;
}

/** The route that the kernel chooses for a packet to the address, or undefined if it would drop that packet. */
export function routeTo(address: IpAddress): ListedRoute | undefined {
  return lookUp(address).flatMap((each) => decodeRoute(each, address.family) ?? [])[0];
}

/** Whether an interface of this node has the address. That includes one that is down, such as `kube-ipvs0`. */
export function isLocalAddress(address: IpAddress): boolean {
  return lookUp(address).some((body) => body[7] === RTN_LOCAL);
}

/** The unicast routes of all tables. The result is undefined if there are too many. */
export function listRoutes(family: Family): ListedRoute[] | undefined {
  return dump(RTM_GETROUTE, family)?.flatMap((each) => decodeRoute(each, family) ?? []);
}

/** The routing rules. The result is undefined if there are too many. */
export function listRules(family: Family): ListedRule[] | undefined {
  return dump(RTM_GETRULE, family)?.map((body) => {
    const attributes = decodeAttributes(body.subarray(bodyBytes));
    const address = addressIn(attributes.get(types.source));
    const table = numberIn(attributes.get(types.table)) ?? body.readUInt8(4);
    return { table, source: address && { address, length: body.readUInt8(2) } };
  });
}

function lookUp(address: IpAddress): Buffer[] {
  const bytes = addressToBytes(address);
  const body = [...requestBody(address.family), ...attribute(types.destination, [...bytes])];
  body[1] = 8 * bytes.length;
  body[9] = RTM_F_FIB_MATCH >> 8;
  return ask(RTM_GETROUTE, NLM_F_REQUEST, body) ?? [];
}

/** A kernel that lacks the family lists the objects of all others. */
function dump(type: number, family: Family): Buffer[] | undefined {
  const request = requestBody(family);
  return ask(type, netlink.DUMP_REQUEST, request)?.filter((body) => body[0] === request[0]);
}

function requestBody(family: Family): number[] {
  return [family === "ipv4" ? AF_INET : AF_INET6, ...new Uint8Array(bodyBytes - 1)];
}

/** Returns the bodies of the kernel's answers, which are none after an error. The kernel answers within `send` and `recv`. */
function ask(type: number, flags: number, body: readonly number[]): Buffer[] | undefined {
  // nlmsghdr (16): length u32 | type u16 | flags u16 | sequence u32 | port u32
  const header = [
    headerBytes + body.length,
    0,
    0,
    0,
    type,
    0,
    flags & 0xff,
    flags >> 8,
    ...new Uint8Array(8),
  ];
  const fd = openSocket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE, what);
  try {
    datagram.bytes.set([...header, ...body]);
    check(libc().send(fd, datagram.pointer, headerBytes + body.length, 0), what, "send");
    const bodies: Buffer[] = [];
    while (bodies.length < messagesMax) {
      const length = check(libc().recv(fd, datagram.pointer, datagramBytesMax, 0), what, "recv");
      const bytes = Buffer.from(datagram.bytes.subarray(0, length));
      for (let at = 0; at < length; at += (bytes.readUInt32LE(at) + 3) & ~3) {
        const answer = bytes.readUInt16LE(at + 4);
        if (answer === netlink.NLMSG_DONE || answer === netlink.NLMSG_ERROR) return bodies;
        bodies.push(bytes.subarray(at + headerBytes, at + bytes.readUInt32LE(at)));
        if ((bytes.readUInt16LE(at + 6) & NLM_F_MULTI) === 0) return bodies;
      }
    }
    return undefined;
  } finally {
    libc().close(fd);
  }
}

/** rtmsg (12): family | destination's length | source's length | TOS | table | protocol | scope | type | flags u32 */
function decodeRoute(body: Buffer, family: Family): ListedRoute | undefined {
  if (body[7] !== RTN_UNICAST) return undefined;
  const attributes = decodeAttributes(body.subarray(bodyBytes));
  const address = addressIn(attributes.get(types.destination)) ?? { family, value: 0n };
  const index = numberIn(attributes.get(types.interface));
  return {
    destination: { address, length: body.readUInt8(1) },
    table: numberIn(attributes.get(types.table)) ?? body.readUInt8(4),
    protocol: body.readUInt8(5),
    nextHops:
      index === undefined
        ? [...decodeNextHops(Buffer.from(attributes.get(types.multipath) ?? []))]
        : [{ index, gateway: gatewayIn(attributes) }],
  };
}

/** rtnexthop (8): length u16, itself included | flags u8 | weight u8 | index i32, then attributes. */
function* decodeNextHops(bytes: Buffer): Generator<ListedRoute["nextHops"][number]> {
  for (let at = 0; at + 8 <= bytes.length; at += Math.max(8, bytes.readUInt16LE(at))) {
    const attributes = decodeAttributes(bytes.subarray(at + 8, at + bytes.readUInt16LE(at)));
    yield { index: bytes.readInt32LE(at + 4), gateway: gatewayIn(attributes) };
  }
}

/** A gateway of the other family is in RTA_VIA, after two bytes that name the family. */
function gatewayIn(attributes: ReadonlyMap<number, Uint8Array>): IpAddress | undefined {
  return addressIn(attributes.get(types.gateway) ?? attributes.get(types.via)?.subarray(2));
}

function addressIn(bytes: Uint8Array | undefined): IpAddress | undefined {
  return bytes && addressFromBytes(bytes);
}

function numberIn(bytes: Uint8Array | undefined): number | undefined {
  return bytes?.length === 4 ? Buffer.from(bytes).readUInt32LE() : undefined;
}
