import type { LinkEvent } from "#core/l2/mod.ts";
import { addressFromBytes, formatAddress, macFromBytes } from "#core/net/mod.ts";

/** rtnetlink(7), in host byte order, little-endian on every machine this runs on. */
export const netlink = {
  NLMSG_ERROR: 2,
  NLMSG_DONE: 3,
  RTM_NEWLINK: 16,
  RTM_DELLINK: 17,
  RTM_GETLINK: 18,
  RTM_NEWADDR: 20,
  RTM_DELADDR: 21,
  RTM_GETADDR: 22,
  /** A request for all objects: NLM_F_REQUEST | NLM_F_DUMP. */
  DUMP_REQUEST: 0x301,
  /** The objects changed while the kernel wrote the answer: request it again. */
  NLM_F_DUMP_INTR: 0x10,
} as const;

/** The size of `nlmsghdr`. */
export const headerBytes = 16;
const IFLA_ADDRESS = 1;
const IFLA_IFNAME = 3;
const IFLA_MASTER = 10;
const IFLA_LINKINFO = 18;
const IFLA_INFO_SLAVE_KIND = 4;
const IFA_ADDRESS = 1;
const IFA_LOCAL = 2;
const IFA_CACHEINFO = 6;
const INFINITY_LIFE_TIME = 0xffff_ffff;
/** The flags of an address in `ifaddrmsg`. */
const IFA_F_TEMPORARY = 0x01;
const IFA_F_DADFAILED = 0x08;
const IFA_F_DEPRECATED = 0x20;
const IFA_F_TENTATIVE = 0x40;
const RT_SCOPE_HOST = 254;
const IFF_UP = 0x1;
const IFF_BROADCAST = 0x2;
const IFF_NOARP = 0x80;
const IFF_LOWER_UP = 0x10000;
const ARPHRD_ETHER = 1;

export type NetlinkMessage =
  | { type: "event"; event: LinkEvent }
  /** The end of a dump; request it again if it was interrupted. */
  | { type: "done"; sequence: number; isInterrupted: boolean }
  | { type: "error"; sequence: number; errno: number };

/** A request for every link (RTM_GETLINK) or address (RTM_GETADDR): header and a zeroed `ifinfomsg`. */
export function encodeDumpRequest(type: number, sequence: number): Uint8Array {
  const bytes = new Uint8Array(headerBytes + 16);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, bytes.length, true);
  view.setUint16(4, type, true);
  view.setUint16(6, netlink.DUMP_REQUEST, true);
  view.setUint32(8, sequence, true);
  return bytes;
}

/**
 * Reads the messages of one datagram; those not about interfaces and addresses are skipped.
 *
 * nlmsghdr (16): length u32 | type u16 | flags u16 | sequence u32 | port u32
 */
export function decodeNetlink(bytes: Uint8Array): NetlinkMessage[] {
  const messages: NetlinkMessage[] = [];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = 0; at + headerBytes <= bytes.length; ) {
    const length = view.getUint32(at, true);
    if (length < headerBytes || at + length > bytes.length) break;
    const type = view.getUint16(at + 4, true);
    const isInterrupted = (view.getUint16(at + 6, true) & netlink.NLM_F_DUMP_INTR) !== 0;
    const sequence = view.getUint32(at + 8, true);
    const body = bytes.subarray(at + headerBytes, at + length);
    if (type === netlink.NLMSG_DONE) messages.push({ type: "done", sequence, isInterrupted });
    else if (type === netlink.NLMSG_ERROR && body.length >= 4)
      messages.push({ type: "error", sequence, errno: -view.getInt32(at + headerBytes, true) });
    else {
      const event = decodeEvent(type, body);
      if (event) messages.push({ type: "event", event });
    }
    at += (length + 3) & ~3;
  }
  return messages;
}

function decodeEvent(type: number, body: Uint8Array): LinkEvent | undefined {
  if (type === netlink.RTM_NEWLINK || type === netlink.RTM_DELLINK)
    return decodeLink(body, type === netlink.RTM_NEWLINK);
  if (type === netlink.RTM_NEWADDR || type === netlink.RTM_DELADDR)
    return decodeAddress(body, type === netlink.RTM_NEWADDR);
  return undefined;
}

/**
 * ifinfomsg (16): family u8 | pad | hardware type u16 | index i32 | flags u32 | change u32, then attributes.
 *
 * A bridge reports its ports in messages of its own family; there "deleted" only means that a port left the bridge.
 */
function decodeLink(body: Uint8Array, isPresent: boolean): LinkEvent | undefined {
  if (body.length < 16 || body[0] !== 0) return undefined;
  const view = new DataView(body.buffer, body.byteOffset, body.byteLength);
  const index = view.getInt32(4, true);
  if (!isPresent) return { type: "link-gone", index };
  const flags = view.getUint32(8, true);
  // A link has dozens of attributes, and every Pod's link is listed at each rescan.
  const attributes = decodeAttributes(body.subarray(16), [
    IFLA_IFNAME,
    IFLA_ADDRESS,
    IFLA_MASTER,
    IFLA_LINKINFO,
  ]);
  const name = attributes.get(IFLA_IFNAME);
  if (!name) return undefined;
  const mac = attributes.get(IFLA_ADDRESS);
  const master = attributes.get(IFLA_MASTER);
  const isEthernet = view.getUint16(2, true) === ARPHRD_ETHER && mac?.length === 6;
  const link = {
    index,
    name: decodeName(name),
    mac: isEthernet ? macFromBytes(mac) : "",
    isUp: (flags & IFF_UP) !== 0,
    hasCarrier: (flags & IFF_LOWER_UP) !== 0,
    canBroadcast: (flags & IFF_BROADCAST) !== 0,
    isArpOff: (flags & IFF_NOARP) !== 0,
  };
  if (master?.length !== 4) return { type: "link", link };
  const masterIndex = new DataView(master.buffer, master.byteOffset, 4).getUint32(0, true);
  const info = attributes.get(IFLA_LINKINFO);
  const kind = info && decodeAttributes(info).get(IFLA_INFO_SLAVE_KIND);
  return { type: "link", link: { ...link, masterIndex, ...(kind && { masterKind: decodeName(kind) }) } };
}

function decodeName(bytes: Uint8Array): string {
  const end = bytes.indexOf(0);
  return new TextDecoder().decode(end === -1 ? bytes : bytes.subarray(0, end));
}

/**
 * ifaddrmsg (8): family u8 | prefix length u8 | flags u8 | scope u8 | index u32, then attributes.
 *
 * An address that is not verified as unique yet, or is a duplicate, counts as absent: nothing may be sent from it
 * (RFC 4862 §5.4). The kernel reports it again once it is verified.
 */
function decodeAddress(body: Uint8Array, isPresent: boolean): LinkEvent | undefined {
  if (body.length < 8) return undefined;
  const index = new DataView(body.buffer, body.byteOffset, body.byteLength).getUint32(4, true);
  const attributes = decodeAttributes(body.subarray(8));
  // On a point-to-point link IFA_ADDRESS is the other end.
  const bytes = attributes.get(IFA_LOCAL) ?? attributes.get(IFA_ADDRESS);
  const address = bytes && addressFromBytes(bytes);
  if (!address) return undefined;
  const isUnique = ((body[2] as number) & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) === 0;
  const isDeprecated = ((body[2] as number) & IFA_F_DEPRECATED) !== 0;
  const isIpv6 = address.family === "ipv6";
  const isTemporary = isIpv6 && ((body[2] as number) & IFA_F_TEMPORARY) !== 0;
  const text = formatAddress(address);
  return isPresent && isUnique
    ? {
        type: "address",
        index,
        address: text,
        prefixLength: body[1] as number,
        ...(isDeprecated && { isDeprecated }),
        ...(isTemporary && { isTemporary }),
        ...(!isIpv6 && body[3] === RT_SCOPE_HOST && { isHostScope: true }),
        ...(isIpv6 && decodeTimes(attributes.get(IFA_CACHEINFO))),
      }
    : { type: "address-gone", index, address: text };
}

/** ifa_cacheinfo (16): preferred lifetime u32 | valid lifetime u32 | created u32 | updated u32 */
function decodeTimes(bytes: Uint8Array | undefined): { createdAtCs?: number; refreshedAtCs?: number } {
  if (bytes?.length !== 16) return {};
  const view = new DataView(bytes.buffer, bytes.byteOffset, 16);
  const createdAtCs = view.getUint32(8, true);
  if (view.getUint32(0, true) === INFINITY_LIFE_TIME) return { createdAtCs };
  return { createdAtCs, refreshedAtCs: view.getUint32(12, true) };
}

/** rtattr: length u16, itself included | type u16 | value, padded to 4. */
export function decodeAttributes(bytes: Uint8Array, wanted?: readonly number[]): Map<number, Uint8Array> {
  const attributes = new Map<number, Uint8Array>();
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = 0; at + 4 <= bytes.length; ) {
    const length = view.getUint16(at, true);
    if (length < 4 || at + length > bytes.length) break;
    const type = view.getUint16(at + 2, true) & 0x3fff;
    if (!wanted || wanted.includes(type)) attributes.set(type, bytes.subarray(at + 4, at + length));
    at += (length + 3) & ~3;
  }
  return attributes;
}

/** With a value of less than 252 bytes. */
export function attribute(type: number, value: readonly number[]): number[] {
  const length = 4 + value.length;
  return [length & 0xff, length >> 8, type & 0xff, type >> 8, ...value, ...new Uint8Array(-value.length & 3)];
}
