/*
 * The messages of the heartbeat ring (failure_detector.ts) and their format in UDP datagrams. The end of the file has the
 * actions by which the ring tells its driver what to send and what has changed.
 */
import { Reader, ShortReadError, sha256, Writer } from "#core/bytes/mod.ts";
import { setNewest } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Member, Self } from "./members.ts";

/** Identifies one run of a speaker's process. It has 48 random bits, and is never 0. */
export type Boot = number;

/**
 * A node's position in the ring, and its id inside datagrams: the first 48 bits of the SHA-256 of its name. Every
 * reader knows the names of all speakers, so lists of nodes can have entries of fixed length. Two of 1,000 nodes share
 * an id with a chance of 2 in a billion.
 */
export type NodeId = number;

/** The upper bound of {@link NodeId}, which no id reaches. */
export const idsEnd = 2 ** 48;

export function nodeId(name: string): NodeId {
  const digest = sha256(new TextEncoder().encode(name));
  return digest.subarray(0, 6).reduce((id, byte) => id * 256 + byte, 0);
}

/** A member is "dead" if others have declared it failed, and has "left" if it said goodbye. */
export type MemberState = "alive" | "dead" | "left";

/**
 * The status of a member. Only the member itself raises its incarnation, which begins as its start time, and rises above
 * that of any false report. Any two statuses of a member therefore have an order.
 */
export interface MemberStatus {
  readonly boot: Boot;
  readonly incarnation: number;
  readonly state: MemberState;
  /**
   * The member is dead only for the ring, because it still answered on memberlist's port. The order and the digests ignore
   * this.
   */
  readonly isAnswering?: true;
}

/** A member's status as it is sent to others. */
export interface StatusReport extends MemberStatus {
  readonly id: NodeId;
  /** The version of the member's facts that the sender has, or 0 for none. */
  readonly factsVersion: number;
  /** The time since the last sign of life if the member is dead, and 0 otherwise. */
  readonly silentMs: number;
}

/** The later state wins: within one incarnation a living member can die, and a goodbye is final. */
export const stateOrder: readonly MemberState[] = ["alive", "dead", "left"];

/**
 * A range of the ring's ids, with both ends included. In a change, it asks the receiver to relay it to the members in the
 * range.
 */
export interface Arc {
  readonly from: NodeId;
  readonly to: NodeId;
}

export type RingMessage = { [Kind in MessageKind]: MessageOf<Kind> }[MessageKind];
export type MessageKind = keyof typeof messageTable;
export type MessageOf<Kind extends MessageKind> = { readonly kind: Kind } & ValueOf<
  (typeof messageTable)[Kind]
>;

/** A field has a value that this version does not know; the datagram is ignored. */
class BadFieldError extends Error {}

interface Format<Value> {
  /** The length, if it is fixed. Such a message is encoded without a buffer for the longest datagram. */
  readonly bytes?: number;
  write(writer: Writer, value: Value): void;
  read(reader: Reader): Value;
}

type ValueOf<Of extends Format<unknown>> = Readonly<ReturnType<Of["read"]>>;

const u8: Format<number> = { bytes: 1, write: (to, value) => to.u8(value), read: (from) => from.u8() };
const u32: Format<number> = { bytes: 4, write: (to, value) => to.u32(value), read: (from) => from.u32() };
const u48: Format<number> = { bytes: 6, write: (to, value) => to.u48(value), read: (from) => from.u48() };
const count: Format<number> = { ...u8, write: (to, value) => to.u8(Math.min(value, 255)) };
const flag: Format<boolean> = { write: (to, value) => to.u8(Number(value)), read: (from) => from.u8() === 1 };

/** A time in ms as u16. Longer times are cut to the maximum, which makes no difference to the receiver. */
const ms: Format<number> = {
  bytes: 2,
  write: (to, value) => to.u16(clamp(value)),
  read: (from) => from.u16(),
};
const clamp = (timeMs: number): number => Math.min(Math.max(Math.round(timeMs), 0), 0xffff);

/** An optional age in ms at the end of a message. */
const age: Format<number | undefined> = {
  write(writer, ageMs) {
    if (ageMs !== undefined) writer.u48(Math.max(0, Math.round(ageMs)));
  },
  read: (reader) => (reader.remaining >= 6 ? reader.u48() : undefined),
};

const opaque: Format<Uint8Array> = {
  write: (writer, value) => writer.u16(value.length).bytes(value),
  read: (reader) => reader.bytes(reader.u16()).slice(),
};

const state: Format<MemberState> = {
  bytes: 1,
  write: (writer, value) => writer.u8(stateOrder.indexOf(value)),
  read: (reader) => known(stateOrder[reader.u8()]),
};

/** An arc is written as its two ends. A `from` above `to` means no arc. */
const arc: Format<Arc | undefined> = {
  write: (writer, value) => writer.u48(value?.from ?? 1).u48(value?.to ?? 0),
  read(reader) {
    const from = reader.u48();
    const to = reader.u48();
    return from > to ? undefined : { from, to };
  },
};
const requiredArc: Format<Arc> = { ...arc, read: (reader) => known(arc.read(reader)) };

function known<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new BadFieldError();
  return value;
}

/** A list is a u16 count and the items. The count is checked against the remaining bytes before anything is allocated. */
function listOf<Item>({ bytes = 0, write, read }: Format<Item>): Format<readonly Item[]> {
  return {
    write(writer, items) {
      writer.u16(items.length);
      for (const item of items) write(writer, item);
    },
    read(reader) {
      const items = reader.sub(reader.u16() * bytes);
      return items.many(() => read(items));
    },
  };
}

/** A struct is its fields, in the order in which they are listed. */
function struct<Value>(fields: { [Key in keyof Value]: Format<Value[Key]> }): Format<Value> {
  const keys = Object.keys(fields) as (keyof Value)[];
  return {
    bytes: keys.reduce((sum, key) => sum + (fields[key].bytes ?? Infinity), 0),
    write(writer, value) {
      for (const key of keys) fields[key].write(writer, value[key]);
    },
    read(reader) {
      const value = {} as Value;
      for (const key of keys) value[key] = fields[key].read(reader);
      return value;
    },
  };
}

const statusBytes = 27;
const reports = listOf(
  struct({ id: u48, boot: u48, incarnation: u48, factsVersion: u48, state, silentMs: ms }),
);

/** If any member has `isAnswering`, 6 bytes follow the list, with a bit for each entry, lowest first. */
const statuses: Format<readonly StatusReport[]> = {
  write(writer, all) {
    reports.write(writer, all);
    const answering = all.reduce((bits, { isAnswering }, at) => bits + (isAnswering ? 2 ** at : 0), 0);
    if (answering > 0) writer.u48(answering);
  },
  read(reader) {
    const all = reports.read(reader);
    const answering = reader.remaining >= 6 ? reader.u48() : 0;
    return all.map((each, at) =>
      Math.floor(answering / 2 ** at) % 2 === 1 ? { ...each, isAnswering: true } : each,
    );
  },
};

/** Sequence numbers have 48 bits, which last for 900 years at 10,000 datagrams a second. */
export const sequenceMax = 2 ** 48 - 1;

/** The upper 16 bits of a sequence number come last, where older releases ignore them. They are left out while they are 0. */
const upperBits = {
  bytes: 2,
  write(writer, sequence) {
    if (sequence >= 2 ** 32) writer.u16(Math.floor(sequence / 2 ** 32));
  },
  read: (reader) => (reader.remaining >= 2 ? reader.u16() * 2 ** 32 : 0),
} satisfies Format<number>;

const rejection: Format<{ highest: number; statuses: readonly StatusReport[] }> = {
  write(writer, value) {
    statuses.write(writer.u32(value.highest), value.statuses);
    upperBits.write(writer, value.highest);
  },
  read(reader) {
    const lowerBits = reader.u32();
    return { statuses: statuses.read(reader), highest: upperBits.read(reader) + lowerBits };
  },
};

/** The heartbeat's codec is written out for speed, because nearly every datagram is one. */
const beat: Format<
  Record<"number" | "incarnation" | "lateMs" | "awareness" | "digest", number> & { receivesLittle?: true }
> = {
  bytes: 18,
  write(writer, { number, incarnation, lateMs, awareness, digest, receivesLittle }) {
    writer.u32(number).u48(incarnation).u16(clamp(lateMs)).u8(awareness).u32(digest);
    if (receivesLittle) writer.u8(1);
  },
  read: (reader) => ({
    // The number increases by one with each interval, and wraps around.
    number: reader.u32(),
    incarnation: reader.u48(),
    // The lateness of the sending loop shows a process that is alive but overloaded.
    lateMs: reader.u16(),
    // The sender's local health goes from 0 (healthy) to 8. See `Awareness`.
    awareness: reader.u8(),
    // The digest covers all that the sender knows about the members. See `statusHash`.
    digest: reader.u32(),
    // The sender loses most of the datagrams that are sent to it, but not all (loss.ts).
    receivesLittle: (reader.remaining > 0 && reader.u8() === 1) || undefined,
  }),
};

/**
 * Every kind of message: its code, and its body field by field, big-endian. A reader ignores bytes after the last field
 * it knows, and kinds it does not know, so later versions can add both.
 */
const messageTable = {
  /** A heartbeat to a monitoring node. */
  beat: { code: 1, ...beat },
  /** The goodbye of a speaker that stops. */
  leave: { code: 2, ...struct({ incarnation: u48, arc }) },
  /** Tells the other monitoring nodes that the sender receives nothing from the member `target`. */
  "failure-report": { code: 3, ...struct({ target: u48, boot: u48, silentMs: ms }) },
  /** Objects to a failure report, because the sender received something from the member `ageMs` ago. */
  veto: { code: 4, ...struct({ target: u48, boot: u48, ageMs: ms }) },
  /** Asks for an `ack`. */
  probe: { code: 5, ...struct({ token: u32, digest: u32 }) },
  /** Asks the receiver to probe the member `target`. */
  "probe-for": { code: 6, ...struct({ token: u32, target: u48, boot: u48 }) },
  /** Says that `target` is alive, which is the sender itself or the member that it was asked to probe. */
  ack: { code: 7, ...struct({ token: u32, target: u48, boot: u48, digest: u32 }) },
  /** Changes of members' statuses. */
  verdict: { code: 8, ...struct({ arc, statuses }) },
  /** Facts that a member's run publishes about itself, and for how long it has run without a failure. */
  facts: { code: 9, ...struct({ arc, member: u48, boot: u48, version: u48, facts: opaque, stableMs: age }) },
  /** A message of another part of the speaker, which the ring only delivers. */
  data: { code: 10, ...struct({ topic: u8, payload: opaque }) },
  /** Tells the monitoring nodes which members to notify first, in this order, when the sender is declared dead. */
  backups: { code: 11, ...struct({ backups: listOf(u48) }) },
  /** The digests of all segments of the ring, to find where two members differ. */
  digest: { code: 12, ...struct({ segments: listOf(u32) }) },
  /** All that the sender knows about a segment, or, in a reply, only what is newer there. */
  statuses: { code: 13, ...struct({ arc: requiredArc, isReply: flag, statuses }) },
  /** Requests the facts of these members. */
  "ask-facts": { code: 14, ...struct({ members: listOf(u48) }) },
  /** Tells a member that is back how often it was declared dead lately. */
  welcome: { code: 15, ...struct({ flaps: count }) },
  /** The sender has rejected a datagram as a replay. It has seen sequence numbers up to `highest` from the receiver's run. */
  rejected: { code: 16, ...rejection },
  /** A ping or its reply on memberlist's port, which tells a closed port of the ring from a failed speaker. */
  "second-port": { code: 17, ...struct({ isReply: flag }) },
};

/** A message with its sender, its receiver and its sequence number. */
export interface Datagram {
  readonly node: string;
  readonly boot: Boot;
  /** The receiver's run that the datagram is addressed to, or 0 if that is unknown. Other runs refuse the datagram. */
  readonly receiverBoot: Boot;
  /** Increases by one with each datagram from this boot to this receiver, and starts at 1. */
  readonly sequence: number;
  readonly message: RingMessage;
}

/** Why a datagram cannot be decoded. */
export type DatagramFault =
  | "short"
  | "not-of-the-ring"
  | "other-version"
  /** The datagram comes from a newer speaker, which is not an error. */
  | "unknown-kind"
  | "bad-name"
  | "bad-field";

/** The first two bytes of every datagram. No datagram of memberlist begins with them. */
export const magic = 0x6d6c;
/** Version 1 is an older format with plain heartbeats. */
const version = 2;
const nameBytesMax = 253;
const headerBytesMax = 23 + nameBytesMax;
/** The length of the HMAC that the driver appends to an encoded datagram. */
export const hmacBytes = 32;
/** The longest datagram, including its HMAC. It fits into an Ethernet frame behind any IPv4 or IPv6 header. */
export const datagramBytesMax = 1_400;
/** The limit of opaque bytes in facts or in a `data` message. This many fit beside the longest node name. */
export const payloadBytesMax = 1_000;
const bodyBytesMax = datagramBytesMax - hmacBytes - headerBytesMax - upperBits.bytes;
/** How many statuses fit into one datagram, beside an arc, a flag, their count and their bits. */
export const statusesMax = Math.floor((bodyBytesMax - 21) / statusBytes);
/** How many node ids fit into one datagram. */
export const idsMax = Math.floor((bodyBytesMax - 2) / 6);

const kindByCode = new Map(
  Object.entries(messageTable).map(([kind, { code }]) => [code, kind as MessageKind]),
);
/** One type for all rows: TypeScript cannot see that a message meets the row of its own kind. */
const rows: Record<MessageKind, Format<object> & { code: number }> = messageTable;

/** The offset of the lower 32 bits of the receiver's boot, which the socket's filter matches during a flood. */
export const receiverBootWordAt = 12;

const nameDecoder = new TextDecoder();
/** The names of the last senders, because the same few send nearly all datagrams, and comparing is faster than decoding. */
const recentNames = new Map<Boot, string>();
const recentNamesMax = 16;
/** The encoded name is cached, because a speaker always sends the same one. */
let lastName = { node: "", bytes: new Uint8Array(0) };

/**
 *  0 magic "ml" | 2 version 2 | 3 kind u8 | 4 boot 6 | 10 receiver's boot 6 | 16 sequence u32
 * 20 length n of the node's name u8 | 21 name, UTF-8 | 21+n length of the body u16 | 23+n body | upper bits of the sequence u16
 *
 * A receiver ignores bytes after these, so later versions can add some if they always write the upper bits.
 */
export function encodeDatagram({ node, boot, receiverBoot, sequence, message }: Datagram): Uint8Array {
  if (lastName.node !== node) lastName = { node, bytes: new TextEncoder().encode(node) };
  const name = lastName.bytes;
  const row = rows[message.kind];
  const restBytes = (row.bytes ?? Infinity) + (sequence >= 2 ** 32 ? upperBits.bytes : 0);
  const writer = new Writer(Math.min(23 + name.length + restBytes, datagramBytesMax - hmacBytes))
    .u16(magic)
    .u8(version)
    .u8(row.code);
  writer.u48(boot);
  writer.u48(receiverBoot);
  writer.u32(sequence).u8(name.length).bytes(name).u16(0);
  const bodyAt = writer.length;
  row.write(writer, message);
  writer.patchU16(bodyAt - 2, writer.length - bodyAt);
  upperBits.write(writer, sequence);
  return writer.finish();
}

/** Reads an authenticated datagram, or returns what is wrong with it. */
export function decodeDatagram(bytes: Uint8Array): Datagram | DatagramFault {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof ShortReadError) return "short";
    if (error instanceof BadFieldError) return "bad-field";
    throw error;
  }
}

function decode(bytes: Uint8Array): Datagram | DatagramFault {
  const reader = new Reader(bytes);
  if (reader.u16() !== magic) return "not-of-the-ring";
  if (reader.u8() !== version) return "other-version";
  const kind = kindByCode.get(reader.u8());
  if (kind === undefined) return "unknown-kind";
  const boot = reader.u48();
  const receiverBoot = reader.u48();
  const lowerBits = reader.u32();
  const node = readName(reader, bytes, boot);
  if (node === undefined) return "bad-name";
  const body = reader.sub(reader.u16());
  const sequence = upperBits.read(reader) + lowerBits;
  const message = rows[kind].read(body) as { kind?: MessageKind };
  message.kind = kind;
  return { node, boot, receiverBoot, sequence, message: message as RingMessage };
}

/** Returns undefined for a name that is empty or not UTF-8. */
function readName(reader: Reader, bytes: Uint8Array, boot: Boot): string | undefined {
  const { offset, remaining: length } = reader.sub(reader.u8());
  const recent = recentNames.get(boot);
  if (recent?.length === length && hasAsciiAt(bytes, offset, recent)) return recent;
  const name = nameDecoder.decode(bytes.subarray(offset, offset + length));
  if (name === "" || name.includes("\ufffd")) return undefined;
  setNewest(recentNames, boot, name, recentNamesMax);
  return name;
}

function hasAsciiAt(bytes: Uint8Array, offset: number, text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 0x7f || code !== bytes[offset + at]) return false;
  }
  return true;
}

/** What the driver has to do, in this order. */
export type RingAction =
  /** Encode the datagram, append its HMAC, and send it to the node's endpoint. */
  | { readonly type: "send"; readonly to: string; readonly datagram: Datagram }
  /** A member's state changed. `lastHeardAt` is the last sign of life. */
  | {
      readonly type: "member";
      readonly node: string;
      readonly state: MemberState;
      readonly lastHeardAt: SteadyMs;
      readonly isAnswering?: true;
    }
  /** A member published new facts. It has run without a failure since `stableAt`. */
  | {
      readonly type: "facts";
      readonly node: string;
      readonly facts: Uint8Array;
      readonly stableAt?: SteadyMs;
    }
  /** A message from a member to this node; delivered at most once. */
  | { readonly type: "data"; readonly node: string; readonly topic: number; readonly payload: Uint8Array }
  /** The number of times that others found this node dead lately has changed. */
  | { readonly type: "flaps"; readonly count: number }
  /** Ask the default gateway whether this node's own link works, and answer with `Ring.gatewayAnswered()`. */
  | { readonly type: "ask-gateway" }
  /**
   * The startup is over: every living member has had time to send something, or others have vouched for it. This comes once.
   */
  | { readonly type: "settled" };

/** Collects the actions that one call of the ring returns, and numbers the datagrams. */
export class Outbox {
  #actions: RingAction[] = [];
  sentCount = 0;

  constructor(private readonly self: Self) {}

  /** Queues a message. It is addressed to the receiver's known run, unless another is given. */
  send(to: Member, message: RingMessage, receiverBoot: Boot = to.receiverBoot): void {
    this.sentCount++;
    const { node, boot } = this.self;
    const datagram = { node, boot, receiverBoot, sequence: ++to.sequence, message };
    this.#actions.push({ type: "send", to: to.node, datagram });
  }

  put(action: RingAction): void {
    this.#actions.push(action);
  }

  take(): RingAction[] {
    const actions = this.#actions;
    this.#actions = [];
    return actions;
  }
}
