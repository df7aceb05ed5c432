/*
 * The path probe, a packet that tests whether the network carries forwarded packets from one node to another. This file
 * has its format and the nftables rules that send and return it.
 *
 * To the switch and to both kernels, a path probe looks like a client's SYN that a node forwards: it is addressed to a
 * Service, and its source is not the sender's address. The receiver's kernel returns it, so a busy or restarting
 * speaker loses none, and no proxy or Pod ever sees one. The numbers in the diagram are TTLs.
 *
 *     sender's speaker ──lo──► prerouting ──23──► prerouting, routing, input
 *     sender's speaker ◄──lo── prerouting ◄───4───────────────────────────┘
 *
 * The rules are the same on every node, because the SYN's payload has everything that they need:
 *
 *     magic number u32 | gateway | sender | the Service's address | its port u16
 */
import { Writer } from "#core/bytes/mod.ts";
import { encodeSegment, ethernetBytes, noMac, tcpFlag } from "#core/delivery/mod.ts";
import { type KernelState, type NftTable, nftTable, noTable } from "#core/kernel/mod.ts";
import { addressToBytes, type Family, parseAddress } from "#core/net/mod.ts";
import { familyOf, familyTables, forwardedTtl, ipvsBypassChains, nftSyntax } from "./forwarding.ts";

export interface PathProbe {
  /** The address of the receiving node. */
  readonly gateway: string;
  /** The address of the sending node, to which the probe returns. */
  readonly sender: string;
  /** The address and port of a Service, because kube-proxy in IPVS mode accepts only such packets. */
  readonly address: string;
  readonly port: number;
}

/** The dummy addresses of RFC 7600 and RFC 9780, which no host has. */
export const dummyAddresses = { ipv4: "192.0.0.8", ipv6: "100:0:0:1::1" } as const;
/** The source port of path probes, which is that of the Discard protocol (RFC 863). */
export const pathProbePort = 9;
const magicNumber = 0x6d6c_6270;
const magicNumberBytes = 4;
const returningTtl = 5;
/** The size of the TCP header with the MSS option. */
const tcpBytes = 24;
/** Sizes and offsets in bytes. */
const layouts = {
  ipv4: { headerBytes: 20, addressBytes: 4, ttlAt: 8, destinationAt: 16 },
  ipv6: { headerBytes: 40, addressBytes: 16, ttlAt: 7, destinationAt: 24 },
} as const;

/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { raw: -301, prerouting: -122, input: -390 } as const;

/** Returns the Ethernet frame that the speaker sends on the loopback interface. */
export function encodePathProbe(probe: PathProbe): Uint8Array {
  return encodeSegment({
    sourceMac: noMac,
    destinationMac: noMac,
    source: bytesOf(dummyAddresses[familyOf(probe.address)]),
    destination: bytesOf(probe.address),
    sourcePort: pathProbePort,
    destinationPort: probe.port,
    sequence: magicNumber,
    acknowledgment: 0,
    flags: tcpFlag.syn,
    data: dataOf(probe),
  });
}

/** Whether a frame from the loopback interface is this probe, back from its gateway and unchanged. */
export function isReturned(probe: PathProbe, frame: Uint8Array): boolean {
  const { headerBytes, ttlAt } = layouts[familyOf(probe.address)];
  const dataAt = ethernetBytes + headerBytes + tcpBytes;
  return (
    (frame[ethernetBytes + ttlAt] ?? Infinity) < returningTtl &&
    dataOf(probe).every((byte, at) => frame[dataAt + at] === byte)
  );
}

/** Builds the tables that send and return path probes, for the given IP families. */
export function pathProbeTables(wanted: readonly Family[]): KernelState {
  return familyTables("metallb_paths", (family) => (wanted.includes(family) ? tableOf(family) : noTable));
}

function tableOf(family: Family): NftTable {
  const { ip, ttl } = nftSyntax[family];
  const { addressBytes, destinationAt } = layouts[family];
  const bits = 8 * addressBytes;
  // The positions of the payload's fields, in bits from the TCP header.
  const gatewayAt = 8 * (tcpBytes + magicNumberBytes);
  const senderAt = gatewayAt + bits;
  const addressAt = senderAt + bits;
  const portAt = addressAt + bits;
  const gateway = `@th,${gatewayAt},${bits}`;
  const sender = `@th,${senderAt},${bits}`;
  const port = `@th,${portAt},16`;
  // The destination is copied in halves, because nft would list the whole as `ip daddr`, and then refuse its own listing.
  const half = bits / 2;
  const noteDestination = [0, half]
    .map((offset) => `@th,${addressAt + offset},${half} set @nh,${8 * destinationAt + offset},${half}`)
    .join(" ");
  const isProbe = `tcp sport ${pathProbePort} @th,${8 * tcpBytes},32 0x${magicNumber.toString(16)}`;
  const toItsDestination = `dup to ${ip} daddr drop`;
  return nftTable(
    {},
    {
      // A probe that arrived while this table was missing has left a conntrack entry with the proxy's NAT. All later
      // probes would match that entry, so they are not tracked.
      raw: {
        hook: { type: "filter", name: "prerouting", priority: priorities.raw },
        rules: [`${isProbe} notrack`],
      },
      prerouting: {
        hook: { type: "filter", name: "prerouting", priority: priorities.prerouting },
        rules: [`${isProbe} goto probe`],
      },
      probe: {
        feature: "passing",
        rules: [
          `iif "lo" ${ttl} > ${forwardedTtl} ${ttl} set ${forwardedTtl} dup to ${gateway} drop`,
          'iif "lo" drop',
          `${ttl} < ${returningTtl} ${toItsDestination}`,
          `${ip} saddr != ${dummyAddresses[family]} drop`,
          `${ttl} != ${forwardedTtl - 1} drop`,
          "jump from_neighbour",
          // The payload records the destination for the sender to check. The probe is then addressed to this node
          // itself.
          `${noteDestination} ${ip} daddr set ${gateway} tcp dport set ${pathProbePort}`,
        ],
      },
      // A node without a default route has only clients to which it has a route, and a reverse path filter would drop the dummy
      // address. The probe then goes on as a packet from the sending node.
      from_neighbour: { feature: "fib", rules: [`fib saddr oif missing ${ip} saddr set ${sender}`] },
      ...ipvsBypassChains(family),
      input: {
        feature: "passing",
        hook: { type: "filter", name: "input", priority: priorities.input },
        rules: [
          // The probe returns to the Service's port, because a firewall between the nodes has that port open.
          `${isProbe} tcp dport set ${port} ${ip} saddr set ${ip} daddr ${ip} daddr set ${sender} ${ttl} set ${returningTtl} ${toItsDestination}`,
        ],
      },
    },
  );
}

function dataOf({ gateway, sender, address, port }: PathProbe): Uint8Array {
  const writer = new Writer(6 + 3 * layouts.ipv6.addressBytes).u32(magicNumber);
  for (const text of [gateway, sender, address]) writer.bytes(bytesOf(text));
  return writer.u16(port).finish();
}

function bytesOf(text: string): Uint8Array {
  const address = parseAddress(text);
  return address ? addressToBytes(address) : new Uint8Array(0);
}
