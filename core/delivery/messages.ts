/*
 * The messages that speakers exchange for the delivery check (check_table.ts) and for stand-ins (stand_in.ts), and their
 * wire format. The heartbeat ring carries them.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod. A stand-in is a speaker that answers
 * ARP and NDP on behalf of a node whose speaker restarts.
 */
import { Reader, ShortReadError, Writer } from "#core/bytes/mod.ts";
import { type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";
import type { OtherHosts } from "./other_hosts.ts";
import type { AnswerTest } from "./stand_in.ts";
import type { CheckPackets, Destination, ReplyCounts } from "./types.ts";

/** The topic of these messages among the ring's data messages. Handovers use 1 and 2. */
export const deliveryTopic = 3;
/** The limit of destinations in one message. With it, the longest message fits into the 1,000 bytes that the ring carries. */
export const destinationsMax = 5;
/** This value in place of a TCP port means an ARP or NDP request. */
export const neighbourPort = 0;
export const macsMax = 12;
/** The limit of test answers in a request for a stand-in. This many fit beside the request's three destinations. */
export const testAnswersMax = 4;

/**
 * A message between two speakers. The format is big-endian, and only a request for a stand-in may have a test:
 *
 *     message  kind u8 | number u32 | count u8 | items | test
 *     packets  syns u8 | acks u8 | port u16 | address text | from text | count u8 | MACs; in a check, after the last item,
 *              hasConflict u8 for each, if any has it
 *     replies  sent u8 | answered u8 | refused u8 | elsewhere u8; after the last item, flags u8 for each
 *     frame    an item is one byte
 *     hosts    an item is a MAC; after the last item, address text
 *     test     observer text | count u8 | for each answer: address text | from text | MAC | observer's MAC
 *     text     length u8 | UTF-8
 */
export type DeliveryMessage =
  /** Asks the receiver to send these packets, which test the asking node. */
  | { readonly kind: "check"; readonly number: number; readonly packets: readonly CheckPackets[] }
  /** Reports the replies to those packets. It repeats the `number` of the check. */
  | { readonly kind: "result"; readonly number: number; readonly replies: readonly ReplyCounts[] }
  /** Reports which other hosts have answered an ARP or NDP request of a check. Its `number` is 0. */
  | ({ readonly kind: "other-hosts"; readonly number: number } & OtherHosts)
  /**
   * Asks the receiver to answer ARP and NDP for the sender, for at most `number` milliseconds and while one of these packets
   * gets a reply. A request "in-advance" takes effect only when the sender's heartbeats stop.
   */
  | {
      readonly kind: "stand-in" | "in-advance";
      readonly number: number;
      readonly packets: readonly CheckPackets[];
      readonly test?: AnswerTest;
    }
  /** Asks the receiver to listen for this frame, which is a stand-in's test answer. */
  | { readonly kind: "listen"; readonly number: number; readonly frame: Uint8Array }
  /** The receiver of "listen" has started to listen, or has received the frame. Both repeat the `number` of "listen". */
  | { readonly kind: "listening" | "heard"; readonly number: number };

const kinds = [
  "check",
  "result",
  "stand-in",
  "listen",
  "listening",
  "heard",
  "in-advance",
  "other-hosts",
] as const;
const replyFlags = ["isClosed", "hasHeard"] as const;
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export function encodeDelivery(message: DeliveryMessage): Uint8Array {
  const writer = new Writer(1_000).u8(kinds.indexOf(message.kind)).u32(message.number);
  if (message.kind === "result") {
    writer.u8(message.replies.length);
    for (const { sent, answered, refused, elsewhere } of message.replies)
      writer.u8(sent).u8(answered).u8(refused).u8(elsewhere);
    for (const counts of message.replies)
      writer.u8(replyFlags.reduce((bits, name, bit) => bits | (counts[name] ? 1 << bit : 0), 0));
  } else if ("packets" in message) {
    writer.u8(message.packets.length);
    for (const { syns, acks, destination } of message.packets)
      writeDestination(writer.u8(syns).u8(acks), destination);
    if ("test" in message && message.test) writeTest(writer, message.test);
    if (message.kind === "check" && message.packets.some(({ destination }) => destination.hasConflict))
      for (const { destination } of message.packets) writer.u8(destination.hasConflict ? 1 : 0);
  } else if (message.kind === "other-hosts") {
    writer.u8(message.macs.length);
    for (const mac of message.macs) writer.bytes(macToBytes(mac));
    writeTexts(writer, message.address);
  } else if (message.kind === "listen") writer.u8(message.frame.length).bytes(message.frame);
  else writer.u8(0);
  return writer.finish();
}

/** Returns undefined if the message is malformed, or of a kind that only a later release knows. */
export function decodeDelivery(bytes: Uint8Array): DeliveryMessage | undefined {
  const reader = new Reader(bytes);
  try {
    const [kind, number, length] = [kinds[reader.u8()], reader.u32(), reader.u8()];
    if (kind === "listen") return { kind, number, frame: Uint8Array.from(reader.bytes(length)) };
    if (kind === "listening" || kind === "heard") return { kind, number };
    if (kind === undefined || length > destinationsMax) return undefined;
    if (kind === "result") return { kind, number, replies: readReplies(reader, length) };
    if (kind === "other-hosts") {
      const macs = Array.from({ length }, () => readMac(reader));
      return { kind, number, macs, address: readText(reader) };
    }
    const packets = Array.from({ length }, () => readPackets(reader));
    if (reader.remaining === 0) return { kind, number, packets };
    if (kind === "check") return { kind, number, packets: packets.map((each) => withFlag(reader, each)) };
    const test = readTest(reader);
    return test && { kind, number, packets, test };
  } catch (error) {
    if (error instanceof ShortReadError) return undefined;
    throw error;
  }
}

function writeDestination(writer: Writer, { port, address, from, macs }: Destination): void {
  writer.u16(port);
  writeTexts(writer, address, from);
  writer.u8(Math.min(macs.length, macsMax));
  for (const mac of macs.slice(0, macsMax)) writer.bytes(macToBytes(mac));
}

function readPackets(reader: Reader): CheckPackets {
  const [syns, acks, port] = [reader.u8(), reader.u8(), reader.u16()];
  const [address, from] = [readText(reader), readText(reader)];
  const macs = Array.from({ length: reader.u8() }, () => readMac(reader));
  return { syns, acks, destination: { address, port, from, macs } };
}

function withFlag(reader: Reader, packets: CheckPackets): CheckPackets {
  const hasConflict = (reader.u8() & 1) === 1;
  return hasConflict ? { ...packets, destination: { ...packets.destination, hasConflict } } : packets;
}

function readReplies(reader: Reader, length: number): ReplyCounts[] {
  const replies = Array.from({ length }, () => readCounts(reader));
  for (const counts of reader.remaining > 0 ? replies : []) {
    const bits = reader.u8();
    for (const [bit, name] of replyFlags.entries()) if (bits & (1 << bit)) counts[name] = true;
  }
  return replies;
}

function readCounts(reader: Reader): ReplyCounts {
  return { sent: reader.u8(), answered: reader.u8(), refused: reader.u8(), elsewhere: reader.u8() };
}

function writeTest(writer: Writer, { observer, answers }: AnswerTest): void {
  writeTexts(writer, observer);
  writer.u8(answers.length);
  for (const { address, from, mac, to } of answers) {
    writeTexts(writer, address, from);
    writer.bytes(macToBytes(mac)).bytes(macToBytes(to));
  }
}

function readTest(reader: Reader): AnswerTest | undefined {
  const [observer, length] = [readText(reader), reader.u8()];
  if (length > testAnswersMax) return undefined;
  const answers = Array.from({ length }, () => ({
    address: readText(reader),
    from: readText(reader),
    mac: readMac(reader),
    to: readMac(reader),
  }));
  return { observer, answers };
}

function writeTexts(writer: Writer, ...texts: string[]): void {
  for (const bytes of texts.map((text) => encoder.encode(text))) writer.u8(bytes.length).bytes(bytes);
}

function readText(reader: Reader): string {
  return decoder.decode(reader.bytes(reader.u8()));
}

function readMac(reader: Reader): Mac {
  return macFromBytes(reader.bytes(6));
}
