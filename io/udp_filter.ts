import { bfdPorts, echoEtherTypes } from "#core/bfd/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { assemble, type BpfStep, ofThisInterface, wholePacket } from "./bpf.ts";
import { memberSteps } from "./bpf_set.ts";

/** Loads from this offset are relative to the IP header; a socket's filter otherwise starts at the UDP header. */
const SKF_NET_OFF = 0xfff00000;
const udpHeaderBytes = 8;
/** A random number, new for each load. */
const bpfRandom = 0xfffff000 + 56;
const ttlOffsets = { ipv4: 8, ipv6: 7 };
/** Leaves room for the replaced filter in the 20 KiB that older kernels allow a socket (net.core.optmem_max). */
const wordStepsMax = 1_200;

/** One of this many unwanted datagrams is let through, so that the receiver can count and report them. */
export const udpSampleRate = 64;

interface WantedDatagrams {
  /** RFC 5082; IP_MINTTL has no effect on UDP. */
  readonly ttl?: { readonly family: Family; readonly minimum: number };
  /** The 32 bits at an offset of the payload have one of these values. */
  readonly word?: { readonly at: number; readonly values: readonly number[] };
}

/** Lets the kernel drop unwanted and empty datagrams, so that they take neither time nor room in the socket. */
export function udpFilter({ ttl, word }: WantedDatagrams): Uint8Array {
  // A load beyond the end drops the packet.
  const steps: BpfStep[] = [{ load: 1, at: udpHeaderBytes }];
  if (ttl)
    steps.push(
      { load: 1, at: SKF_NET_OFF + ttlOffsets[ttl.family] },
      { ifAtLeast: ttl.minimum, matched: "near" },
      { goto: "sample" },
      { label: "near" },
    );
  const labels = { hit: "keep", miss: "sample", name: "word" };
  return assemble([
    ...steps,
    ...(word ? memberSteps(word.values, udpHeaderBytes + word.at, wordStepsMax, labels) : [{ goto: "keep" }]),
    { label: "sample" },
    { load: 4, at: bpfRandom },
    { and: udpSampleRate - 1 },
    { ifEqual: 0, matched: "keep" },
    { keep: 0 },
    { label: "keep" },
    { keep: wholePacket },
  ]);
}

/** Offsets in an Ethernet frame, for IPv4 without options and IPv6 without extension headers. */
const offsets = {
  ipv4: { etherType: echoEtherTypes.ipv4, protocol: 23, source: 26, destination: 30, port: 36 },
  // Only the last four bytes of the addresses are compared.
  ipv6: { etherType: echoEtherTypes.ipv6, protocol: 20, source: 34, destination: 50, port: 56 },
};
const protocolUdp = 17;
/** A jump reaches 255 steps. */
const comparisonsMax = 100;

interface EchoEndpoints {
  /** Last four bytes of the addresses that Echo packets come back to. */
  readonly own: readonly number[];
  /** Last four bytes of the peers' addresses; their MACs are learned from their control packets. */
  readonly peers: readonly number[];
}

/** Passes returning Echo packets (RFC 5881 §4), and control packets of the peers that get them. */
export function echoFilter(
  interfaceIndex: number,
  family: Family,
  { own, peers }: EchoEndpoints,
): Uint8Array {
  const { etherType, protocol, source, destination, port } = offsets[family];
  const oneOf = (numbers: readonly number[], at: number): BpfStep[] =>
    numbers.length > comparisonsMax
      ? [{ keep: wholePacket }]
      : [
          { load: 4, at },
          ...numbers.map((number) => ({ ifEqual: number, matched: "keep" })),
          { goto: "drop" },
        ];
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop early"),
    { load: 2, at: 12 },
    { ifEqual: etherType, otherwise: "drop early" },
    { load: 1, at: protocol },
    { ifEqual: protocolUdp, otherwise: "drop early" },
    { load: 2, at: port },
    { ifEqual: bfdPorts.echo, matched: "echo" },
    { ifEqual: bfdPorts.singleHop, matched: "control" },
    { label: "drop early" },
    { keep: 0 },
    { label: "control" },
    ...oneOf(peers, source),
    { label: "echo" },
    ...oneOf(own, destination),
    { label: "drop" },
    { keep: 0 },
    { label: "keep" },
    { keep: wholePacket },
  ]);
}

/** For a packet socket that is bound to IPv4: passes the UDP datagrams to a port, on exactly this interface. */
export function udpPortFilter(interfaceIndex: number, port: number): Uint8Array {
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop"),
    { load: 1, at: offsets.ipv4.protocol },
    { ifEqual: protocolUdp, otherwise: "drop" },
    { load: 2, at: offsets.ipv4.port },
    { ifEqual: port, otherwise: "drop" },
    { keep: wholePacket },
    { label: "drop" },
    { keep: 0 },
  ]);
}
