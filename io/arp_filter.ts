import { arpOffsets, arpOperation, etherTypeArp } from "#core/l2/mod.ts";
import { assemble, type BpfStep, ofThisInterface, wholePacket } from "./bpf.ts";
import { memberSteps } from "./bpf_set.ts";

/**
 * Most of the 4,096 steps that a program can have. Requests differ mostly in the target address; a frame whose sender
 * is one of the addresses is a conflict, or another speaker that announces.
 */
const targetStepsMax = 3_200;
const senderStepsMax = 850;

/**
 * Wakes the responder only for relevant frames: ARP of exactly this interface, not meant for another host, that asks
 * for one of the addresses or uses one as sender (RFC 5227 §2.4). With thousands of scattered addresses, frames for
 * some neighbouring addresses pass too. "all" passes every such frame.
 */
export function arpFilter(interfaceIndex: number, addresses: readonly number[] | "all"): Uint8Array {
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop early"),
    { load: 2, at: arpOffsets.etherType },
    { ifEqual: etherTypeArp, matched: "ARP" },
    { label: "drop early" },
    { keep: 0 },
    { label: "ARP" },
    ...(addresses === "all" ? [{ keep: wholePacket }] : byAddress(addresses)),
  ]);
}

/**
 * Stands in for `filter` until that is built again with new addresses. It passes all frames of the interface, except
 * gratuitous ones that `filter` drops: other speakers that get addresses at the same time send thousands of those. So
 * another host's announcement of a new address is missed meanwhile; its requests and answers are not.
 */
export function widenedArpFilter(interfaceIndex: number, filter: Uint8Array): Uint8Array {
  const before = assemble([
    ...ofThisInterface(interfaceIndex, "filter"),
    { load: 2, at: arpOffsets.etherType },
    { ifEqual: etherTypeArp, otherwise: "filter" },
    ...ifGratuitous({ matched: "filter" }),
    { keep: wholePacket },
    { label: "filter" },
  ]);
  // Jumps are relative, so one program can follow another.
  return Buffer.concat([before, filter]);
}

function byAddress(addresses: readonly number[]): BpfStep[] {
  const end = { hit: "hit", miss: "none" };
  return [
    { load: 2, at: arpOffsets.operation },
    { ifEqual: arpOperation.request, matched: "request" },
    ...ifGratuitous({ matched: "request" }),
    { goto: "claim" },
    { label: "request" },
    ...memberSteps(addresses, arpOffsets.targetAddress, targetStepsMax, {
      hit: "hit",
      miss: "other target",
      name: "target",
    }),
    { label: "other target" },
    ...ifGratuitous({ otherwise: "claim" }),
    { keep: 0 },
    { label: "claim" },
    ...memberSteps(addresses, arpOffsets.senderAddress, senderStepsMax, { ...end, name: "sender" }),
    { label: "hit" },
    { keep: wholePacket },
    { label: "none" },
    { keep: 0 },
  ];
}

/** Other speakers announce thousands of addresses. Their frames are filtered by the target, whose table is the more exact. */
function ifGratuitous(labels: { matched: string } | { otherwise: string }): BpfStep[] {
  return [
    { load: 4, at: arpOffsets.senderAddress },
    { copyToX: true },
    { load: 4, at: arpOffsets.targetAddress },
    { ifEqual: "x", ...labels },
  ];
}
