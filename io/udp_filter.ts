import type { Family } from "#core/net/mod.ts";
import { assemble, type BpfStep } from "./bpf.ts";
import { wholePacket } from "./bpf_parts.ts";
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

export interface WantedDatagrams {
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
