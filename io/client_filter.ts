/** The filter of the packet sockets that watch the clients of Services (core/delivery/client_watch.ts). */
import { type ClientWatch, clientSegments, ethernetBytes } from "#core/delivery/mod.ts";
import { etherTypeIpv4, etherTypeIpv6 } from "#core/l2/mod.ts";
import { addressToBytes, parseAddresses } from "#core/net/mod.ts";
import { assemble, type BpfStep, ofThisInterface } from "./bpf.ts";
import { headersBytes } from "./tcp_probe.ts";

const tcp = 6;
/** The offsets in an IP packet. Those of the addresses lead to their last four bytes. */
const layouts = {
  ipv4: { etherType: etherTypeIpv4, protocolAt: 9, sourceAt: 12, destinationAt: 16, flagsAt: 33 },
  ipv6: { etherType: etherTypeIpv6, protocolAt: 6, sourceAt: 20, destinationAt: 36, flagsAt: 53 },
} as const;

/**
 * Passes the TCP segments that may end one of the watches. It compares only the last four bytes of an address, and takes the
 * addresses of a watch as one range, so the reader must test each frame again.
 */
export function clientFilter(interfaceIndex: number, watches: readonly ClientWatch[]): Uint8Array {
  return assemble([
    ...ofThisInterface(interfaceIndex, "foreign"),
    { goto: "watches" },
    { label: "foreign" },
    { keep: 0 },
    { label: "watches" },
    ...watches.flatMap((watch, index) => stepsFor(watch, `after ${index}`)),
    { keep: 0 },
  ]);
}

function stepsFor({ segment, addresses }: ClientWatch, next: string): BpfStep[] {
  const { isFromClient, mask, flags } = clientSegments[segment];
  const parsed = parseAddresses(addresses);
  const layout = layouts[parsed[0]?.family ?? "ipv4"];
  const ends = parsed.map((address) => Buffer.from(addressToBytes(address).subarray(-4)).readUInt32BE());
  const [lowest, highest] = [Math.min(...ends), Math.max(...ends)];
  return [
    { load: 2, at: 12 },
    { ifEqual: layout.etherType, otherwise: next },
    { load: 4, at: ethernetBytes + (isFromClient ? layout.destinationAt : layout.sourceAt) },
    { ifAtLeast: lowest, otherwise: next },
    { ifAbove: highest, matched: next },
    { load: 1, at: ethernetBytes + layout.protocolAt },
    { ifEqual: tcp, otherwise: next },
    { load: 1, at: ethernetBytes + layout.flagsAt },
    { and: mask },
    { ifEqual: flags, otherwise: next },
    { keep: headersBytes },
    { label: next },
  ];
}
