import {
  addressFromBytes,
  broadcastMac,
  type IpAddress,
  type Mac,
  macFromBytes,
  macToBytes,
} from "#core/net/mod.ts";
import { arpOperation, encodeArp, type Ipv4Number } from "./arp.ts";
import { allNodes, ipv6Bytes, solicitedNodeGroup } from "./ipv6_groups.ts";
import { encodeNdp, type NdpOption, ndpOptionType, ndpType } from "./ndp.ts";

/** An ARP probe: the sender address is 0.0.0.0, so that no cache changes (RFC 5227 §2.1.1). */
export function arpProbe(mac: Mac, address: Ipv4Number): Uint8Array {
  return arpRequest(mac, 0, address);
}

export function arpRequest(
  mac: Mac,
  from: Ipv4Number,
  address: Ipv4Number,
  targetMac: Mac = "00:00:00:00:00:00",
): Uint8Array {
  return encodeArp({
    destination: broadcastMac,
    source: mac,
    operation: arpOperation.request,
    senderMac: mac,
    senderAddress: from,
    targetMac,
    targetAddress: address,
    trailer: new Uint8Array(0),
  });
}

/**
 * A probe for duplicate address detection: sent from the unspecified address to the solicited-node group (RFC 4862
 * §5.4.2), with a nonce that identifies it if a switch sends it back (RFC 7527 §4.1).
 */
export function ndpProbe(mac: Mac, target: Uint8Array, nonce: Uint8Array): Uint8Array {
  const unspecified = { family: "ipv6", value: 0n } as const;
  return solicitation(mac, unspecified, target, { type: ndpOptionType.nonce, value: nonce });
}

/** The Neighbor Solicitation of a host that wants to reach the address (RFC 4861 §7.2.2). */
export function ndpSolicitation(mac: Mac, from: IpAddress, target: Uint8Array): Uint8Array {
  return solicitation(mac, from, target, { type: ndpOptionType.sourceLinkLayer, value: macToBytes(mac) });
}

/**
 * An answer from `source` that gives the address another host's MAC, sent to one neighbour. It creates no cache entry
 * there (RFC 826; RFC 4861 §7.2.5), and needs none of the neighbour's addresses.
 */
export function unaskedAnswer(source: Mac, destination: Mac, address: IpAddress, mac: Mac): Uint8Array {
  if (address.family === "ipv4")
    return encodeArp({
      destination,
      source,
      operation: arpOperation.reply,
      senderMac: mac,
      senderAddress: Number(address.value),
      targetMac: destination,
      targetAddress: Number(address.value),
      trailer: new Uint8Array(0),
    });
  return encodeNdp({
    destination,
    source,
    trafficClassAndFlow: 0,
    sourceAddress: address,
    destinationAddress: addressFromBytes(allNodes) as IpAddress,
    type: ndpType.advertisement,
    flags: 0,
    target: address,
    options: [{ type: ndpOptionType.targetLinkLayer, value: macToBytes(mac) }],
    trailer: new Uint8Array(0),
  });
}

function solicitation(mac: Mac, from: IpAddress, target: Uint8Array, option: NdpOption): Uint8Array {
  const group = solicitedNodeGroup(target);
  return encodeNdp({
    // RFC 2464 §7: 33:33 and the group's last four bytes.
    destination: macFromBytes(Uint8Array.from([0x33, 0x33, ...group.subarray(ipv6Bytes - 4)])),
    source: mac,
    trafficClassAndFlow: 0,
    sourceAddress: from,
    destinationAddress: addressFromBytes(group) as IpAddress,
    type: ndpType.solicitation,
    flags: 0,
    target: addressFromBytes(target) as IpAddress,
    options: [option],
    trailer: new Uint8Array(0),
  });
}
