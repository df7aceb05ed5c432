import { Reader, ShortReadError, sha256, Writer } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Member } from "./members.ts";

/** One run of a speaker's process: 48 random bits, never 0. */
export type Boot = number;

/**
 * A node's position in the ring, and its id inside datagrams: the first 48 bits of the SHA-256 of its name. Every
 * reader knows the names of all speakers, so lists of nodes can have entries of fixed length. Two of 1,000 nodes share
 * an id with a chance of 2 in a billion.
 */
export type NodeId = number;

/** Above every {@link NodeId}. */
export const idsEnd = 2 ** 48;

export function nodeId(name: string): NodeId {
  const digest = sha256(new TextEncoder().encode(name));
  return digest.subarray(0, 6).reduce((id, byte) => id * 256 + byte, 0);
}

export type MemberState = "alive" | "dead" | "left";

/**
 * The state of a member. Only the member itself raises its incarnation: it starts with the start time, and rises above
 * that of any false report, so any two standings of a member have an order.
 */
export interface Standing {
  readonly boot: Boot;
  readonly incarnation: number;
  readonly state: MemberState;
  /** It is dead only for the ring: at the verdict it answered on memberlist's port. No part of the order, or of a digest. */
  readonly isAnswering?: true;
}

/** A standing as it is sent to others. */
export interface StandingReport extends Standing {
  readonly id: NodeId;
  /** Version of the facts that the sender has about the member, 0 for none. */
  readonly factsVersion: number;
  /** Time since the last sign of life if the member is dead; 0 otherwise. */
  readonly silentMs: number;
}

/** The later state wins: within one incarnation a living member can die, and a goodbye is final. */
export const stateOrder: readonly MemberState[] = ["alive", "dead", "left"];

/** A segment of the ring, both ends included. The receiver relays the news to its members. */
export interface Arc {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** A message between speakers. Each kind is a row of {@link messageTable}. */
export type RingMessage =
  /** A sign of life to a watcher. */
  | {
      readonly kind: "beat";
      /** Increases by one with each interval. */
      readonly number: number;
      readonly incarnation: number;
      /** How late the sending loop was: this shows a process that is alive but overloaded. */
      readonly lateMs: number;
      /** How unhealthy the sender is, 0 (healthy) to 8: see `Awareness`. */
      readonly awareness: number;
      /** Digest of all that the sender knows about the members: {@link standingHash}. */
      readonly digest: number;
    }
  /** Goodbye. */
  | { readonly kind: "leave"; readonly incarnation: number; readonly arc: Arc | undefined }
  /** To the other watchers: the sender receives nothing from the target. */
  | { readonly kind: "accuse"; readonly target: NodeId; readonly boot: Boot; readonly silentMs: number }
  /** To the accuser: the sender received something from the target, `ageMs` ago. */
  | { readonly kind: "veto"; readonly target: NodeId; readonly boot: Boot; readonly ageMs: number }
  /** Asks for an `ack`. */
  | { readonly kind: "probe"; readonly token: number; readonly digest: number }
  /** Asks the receiver to probe the target. */
  | { readonly kind: "probe-for"; readonly token: number; readonly target: NodeId; readonly boot: Boot }
  /** The target is alive: the sender itself, or the member that it was asked to probe. */
  | {
      readonly kind: "ack";
      readonly token: number;
      readonly target: NodeId;
      readonly boot: Boot;
      readonly digest: number;
    }
  /** State changes of members. */
  | { readonly kind: "verdict"; readonly arc: Arc | undefined; readonly standings: readonly StandingReport[] }
  /** Facts that a member publishes about itself. */
  | {
      readonly kind: "facts";
      readonly arc: Arc | undefined;
      readonly member: NodeId;
      /** The run that published them. */
      readonly boot: Boot;
      readonly version: number;
      readonly facts: Uint8Array;
    }
  /** A message of another part of the speaker, which the ring only delivers. */
  | { readonly kind: "data"; readonly topic: number; readonly payload: Uint8Array }
  /** To the watchers: the members to notify first when the sender is found dead. */
  | { readonly kind: "backups"; readonly backups: readonly NodeId[] }
  /** The digests of all segments of the ring, to find where two members differ. */
  | { readonly kind: "digest"; readonly stretches: readonly number[] }
  /** All that the sender knows about a segment, or, in a reply, only what is newer there. */
  | {
      readonly kind: "standings";
      readonly arc: Arc;
      readonly isReply: boolean;
      readonly standings: readonly StandingReport[];
    }
  /** Requests the facts of these members. */
  | { readonly kind: "ask-facts"; readonly members: readonly NodeId[] }
  /** To a member that is back: how often it was lost lately. */
  | { readonly kind: "welcome"; readonly flaps: number };

export type MessageKind = RingMessage["kind"];
export type MessageOf<Kind extends MessageKind> = Extract<RingMessage, { kind: Kind }>;

/** A field has a value that this version does not know; the datagram is ignored. */
class BadFieldError extends Error {}

/** The two ends, 6 bytes each; `from` above `to` means no arc. */
function writeArc(writer: Writer, arc: Arc | undefined): void {
  writer.u48(arc?.from ?? 1);
  writer.u48(arc?.to ?? 0);
}

function readArc(reader: Reader): Arc | undefined {
  const from = reader.u48();
  const to = reader.u48();
  return from > to ? undefined : { from, to };
}

/** Count u16, and 6 bytes each. */
function writeIds(writer: Writer, ids: readonly NodeId[]): void {
  writer.u16(ids.length);
  for (const id of ids) writer.u48(id);
}

function readIds(reader: Reader): NodeId[] {
  return readList(reader, 6, () => reader.u48());
}

const standingBytes = 27;

/**
 * Count u16, and for each: id 6 | boot 6 | incarnation 6 | facts version 6 | state u8, 0 alive | silent for, ms u16.
 * If one is answering, 6 bytes follow with a bit for each, the first in the lowest. Speakers of 0.3.0 ignore them.
 */
function writeStandings(writer: Writer, standings: readonly StandingReport[]): void {
  writer.u16(standings.length);
  for (const each of standings) {
    for (const value of [each.id, each.boot, each.incarnation, each.factsVersion]) writer.u48(value);
    writer.u8(stateOrder.indexOf(each.state)).u16(clamp(each.silentMs));
  }
  const answering = standings.reduce((bits, { isAnswering }, at) => bits + (isAnswering ? 2 ** at : 0), 0);
  if (answering > 0) writer.u48(answering);
}

function readStandings(reader: Reader): StandingReport[] {
  const standings = readList(reader, standingBytes, (): StandingReport => {
    const [id, boot, incarnation, factsVersion] = [reader.u48(), reader.u48(), reader.u48(), reader.u48()];
    const state = stateOrder[reader.u8()];
    if (!state) throw new BadFieldError();
    return { id, boot, incarnation, factsVersion, state, silentMs: reader.u16() };
  });
  const answering = reader.remaining >= 6 ? reader.u48() : 0;
  return standings.map((each, at) =>
    Math.floor(answering / 2 ** at) % 2 === 1 ? { ...each, isAnswering: true } : each,
  );
}

/** A time in ms as u16. Longer times are cut to the maximum, which makes no difference to the receiver. */
const clamp = (ms: number) => Math.min(Math.max(Math.round(ms), 0), 0xffff);

/** The count is checked against the remaining bytes before anything is allocated. */
function readList<T>(reader: Reader, entryBytes: number, read: (reader: Reader) => T): T[] {
  const count = reader.u16();
  if (count * entryBytes > reader.remaining) reader.bytes(count * entryBytes);
  return Array.from({ length: count }, () => read(reader));
}

interface Row<Kind extends MessageKind> {
  readonly code: number;
  /** Given for frequent kinds, which are then encoded without a buffer for the longest datagram. */
  readonly bodyBytes?: number;
  write(writer: Writer, message: MessageOf<Kind>): void;
  read(reader: Reader): Omit<MessageOf<Kind>, "kind">;
}

/**
 * Every kind of message: its code, and its body field by field, big-endian. A reader ignores bytes after the last field
 * it knows, and kinds it does not know, so later versions can add both.
 */
const messageTable: { readonly [Kind in MessageKind]: Row<Kind> } = {
  // number u32 | incarnation 6 | late by, ms u16 | awareness u8 | digest u32
  beat: {
    code: 1,
    bodyBytes: 17,
    write: (writer, { number, incarnation, lateMs, awareness, digest }) =>
      void writer.u32(number).u48(incarnation).u16(clamp(lateMs)).u8(awareness).u32(digest),
    read: (reader) => ({
      number: reader.u32(),
      incarnation: reader.u48(),
      lateMs: reader.u16(),
      awareness: reader.u8(),
      digest: reader.u32(),
    }),
  },
  // incarnation 6 | arc 12
  leave: {
    code: 2,
    write(writer, { incarnation, arc }) {
      writer.u48(incarnation);
      writeArc(writer, arc);
    },
    read: (reader) => ({ incarnation: reader.u48(), arc: readArc(reader) }),
  },
  // target 6 | its boot 6 | silent for, ms u16
  accuse: {
    code: 3,
    write: (writer, { target, boot, silentMs }) => void writer.u48(target).u48(boot).u16(clamp(silentMs)),
    read: (reader) => ({ target: reader.u48(), boot: reader.u48(), silentMs: reader.u16() }),
  },
  // target 6 | its boot 6 | last received, ms ago u16
  veto: {
    code: 4,
    write: (writer, { target, boot, ageMs }) => void writer.u48(target).u48(boot).u16(clamp(ageMs)),
    read: (reader) => ({ target: reader.u48(), boot: reader.u48(), ageMs: reader.u16() }),
  },
  // token u32 | digest u32
  probe: {
    code: 5,
    bodyBytes: 8,
    write: (writer, { token, digest }) => void writer.u32(token).u32(digest),
    read: (reader) => ({ token: reader.u32(), digest: reader.u32() }),
  },
  // token u32 | target 6 | its boot 6
  "probe-for": {
    code: 6,
    write: (writer, { token, target, boot }) => void writer.u32(token).u48(target).u48(boot),
    read: (reader) => ({ token: reader.u32(), target: reader.u48(), boot: reader.u48() }),
  },
  // token u32 | living member 6 | its boot 6 | digest u32
  ack: {
    code: 7,
    bodyBytes: 20,
    write: (writer, { token, target, boot, digest }) =>
      void writer.u32(token).u48(target).u48(boot).u32(digest),
    read: (reader) => ({
      token: reader.u32(),
      target: reader.u48(),
      boot: reader.u48(),
      digest: reader.u32(),
    }),
  },
  // arc 12 | standings
  verdict: {
    code: 8,
    write(writer, { arc, standings }) {
      writeArc(writer, arc);
      writeStandings(writer, standings);
    },
    read: (reader) => ({ arc: readArc(reader), standings: readStandings(reader) }),
  },
  // arc 12 | member 6 | its boot 6 | version 6 | length u16 | facts
  facts: {
    code: 9,
    write(writer, { arc, member, boot, version, facts }) {
      writeArc(writer, arc);
      writer.u48(member).u48(boot).u48(version).u16(facts.length).bytes(facts);
    },
    read: (reader) => ({
      arc: readArc(reader),
      member: reader.u48(),
      boot: reader.u48(),
      version: reader.u48(),
      facts: reader.bytes(reader.u16()).slice(),
    }),
  },
  // topic u8 | length u16 | payload
  data: {
    code: 10,
    write: (writer, { topic, payload }) => void writer.u8(topic).u16(payload.length).bytes(payload),
    read: (reader) => ({ topic: reader.u8(), payload: reader.bytes(reader.u16()).slice() }),
  },
  // backups, the first to notify in front
  backups: {
    code: 11,
    write: (writer, { backups }) => writeIds(writer, backups),
    read: (reader) => ({ backups: readIds(reader) }),
  },
  // count u16, and u32 each
  digest: {
    code: 12,
    write(writer, { stretches }) {
      writer.u16(stretches.length);
      for (const each of stretches) writer.u32(each);
    },
    read: (reader) => ({ stretches: readList(reader, 4, () => reader.u32()) }),
  },
  // arc 12 | 1 for a reply u8 | standings
  standings: {
    code: 13,
    write(writer, { arc, isReply, standings }) {
      writeArc(writer, arc);
      writer.u8(isReply ? 1 : 0);
      writeStandings(writer, standings);
    },
    read(reader) {
      const arc = readArc(reader);
      if (!arc) throw new BadFieldError();
      return { arc, isReply: reader.u8() === 1, standings: readStandings(reader) };
    },
  },
  // members
  "ask-facts": {
    code: 14,
    write: (writer, { members }) => writeIds(writer, members),
    read: (reader) => ({ members: readIds(reader) }),
  },
  // flaps u8
  welcome: {
    code: 15,
    write: (writer, { flaps }) => void writer.u8(Math.min(flaps, 255)),
    read: (reader) => ({ flaps: reader.u8() }),
  },
};

/** A message with its sender, its receiver and its sequence number. */
export interface Datagram {
  readonly node: string;
  readonly boot: Boot;
  /** The run of the receiver that it is addressed to, 0 if unknown; other runs refuse it. */
  readonly receiverBoot: Boot;
  /** Increases by one with each datagram from this boot to this receiver, and starts at 1. */
  readonly sequence: number;
  readonly message: RingMessage;
}

export type DatagramFault =
  | "short"
  | "not-of-the-ring"
  | "other-version"
  /** From a newer speaker; not an error. */
  | "unknown-kind"
  | "bad-name"
  | "bad-field";

const magic = 0x6d6c;
/** Version 1 was the plain heartbeats of the first release. */
const version = 2;
const nameBytesMax = 253;
const headerBytesMax = 23 + nameBytesMax;
/** The driver appends a proof of {@link proofBytes} bytes to an encoded datagram. */
export const proofBytes = 32;
/** Including the proof: fits an Ethernet frame behind any IPv4 or IPv6 header. */
export const datagramBytesMax = 1_400;
/** Opaque bytes in facts or in a `data` message: what fits beside the longest name. */
export const payloadBytesMax = 1_000;
const bodyBytesMax = datagramBytesMax - proofBytes - headerBytesMax;
/** Entries in one datagram, beside an arc, a flag, their count and their bits. */
export const standingsMax = Math.floor((bodyBytesMax - 21) / standingBytes);
export const idsMax = Math.floor((bodyBytesMax - 2) / 6);

const kindByCode = new Map(
  Object.entries(messageTable).map(([kind, { code }]) => [code, kind as MessageKind]),
);
/** One type for all rows: TypeScript cannot see that a message meets the row of its own kind. */
const rows = messageTable as Record<
  MessageKind,
  {
    code: number;
    bodyBytes?: number;
    write(writer: Writer, message: RingMessage): void;
    read(reader: Reader): object;
  }
>;

/** Offset of the lower 32 bits of the receiver's boot. */
export const receiverBootWordAt = 12;

const nameDecoder = new TextDecoder();
/** A speaker always sends the same name. */
let lastName = { node: "", bytes: new Uint8Array(0) };

/**
 *  0 magic "ml" | 2 version 2 | 3 kind u8 | 4 boot 6 | 10 receiver's boot 6 | 16 sequence u32
 * 20 length n of the node's name u8 | 21 name, UTF-8 | 21+n length of the body u16 | 23+n body
 *
 * A receiver ignores bytes after the body, so later versions can add some.
 */
export function encodeDatagram({ node, boot, receiverBoot, sequence, message }: Datagram): Uint8Array {
  if (lastName.node !== node) lastName = { node, bytes: new TextEncoder().encode(node) };
  const name = lastName.bytes;
  const row = rows[message.kind];
  const bodyBytes = row.bodyBytes ?? Infinity;
  const writer = new Writer(Math.min(23 + name.length + bodyBytes, datagramBytesMax - proofBytes))
    .u16(magic)
    .u8(version)
    .u8(row.code);
  writer.u48(boot);
  writer.u48(receiverBoot);
  writer.u32(sequence).u8(name.length).bytes(name).u16(0);
  const bodyAt = writer.length;
  row.write(writer, message);
  writer.patchU16(bodyAt - 2, writer.length - bodyAt);
  return writer.finish();
}

/** Reads an authenticated datagram, or returns what is wrong with it. */
export function decodeDatagram(bytes: Uint8Array): Datagram | DatagramFault {
  try {
    return decode(new Reader(bytes));
  } catch (error) {
    if (error instanceof ShortReadError) return "short";
    if (error instanceof BadFieldError) return "bad-field";
    throw error;
  }
}

function decode(reader: Reader): Datagram | DatagramFault {
  if (reader.u16() !== magic) return "not-of-the-ring";
  if (reader.u8() !== version) return "other-version";
  const kind = kindByCode.get(reader.u8());
  if (kind === undefined) return "unknown-kind";
  const boot = reader.u48();
  const receiverBoot = reader.u48();
  const sequence = reader.u32();
  const node = nameDecoder.decode(reader.bytes(reader.u8()));
  if (node === "" || node.includes("\ufffd")) return "bad-name";
  const body = reader.sub(reader.u16());
  const message = rows[kind].read(body) as { kind?: MessageKind };
  message.kind = kind;
  return { node, boot, receiverBoot, sequence, message: message as RingMessage };
}

/** What the driver has to do, in this order. */
export type RingAction =
  /** Encode it, add the proof, and send it to the node's endpoint. */
  | { readonly type: "send"; readonly to: string; readonly datagram: Datagram }
  /** A member's state changed. `lastHeardAt` is the last sign of life. */
  | {
      readonly type: "member";
      readonly node: string;
      readonly state: MemberState;
      readonly lastHeardAt: SteadyMs;
      readonly isAnswering?: true;
    }
  /** A member published new facts. */
  | { readonly type: "facts"; readonly node: string; readonly facts: Uint8Array }
  /** A message from a member to this node; delivered at most once. */
  | { readonly type: "data"; readonly node: string; readonly topic: number; readonly payload: Uint8Array }
  /** The number of times that others found this node dead lately has changed. */
  | { readonly type: "flaps"; readonly count: number }
  /** Ask the default gateway whether this node's own link works, and answer with `Ring.witness()`. */
  | { readonly type: "ask-witness" }
  /** Ask this silent member on memberlist's port, and pass an answer to `Ring.answered()`. */
  | { readonly type: "ask-member"; readonly node: string }
  /** Sent once: every living member had the time to send something, or others vouched for it. */
  | { readonly type: "settled" };

/** Collects the actions of a turn, and numbers the datagrams. */
export class Post {
  #actions: RingAction[] = [];
  sentCount = 0;

  constructor(
    private readonly node: string,
    private readonly boot: Boot,
  ) {}

  /** Addressed to the known run of the receiver, unless another is given. */
  send(to: Member, message: RingMessage, receiverBoot: Boot = to.receiverBoot): void {
    this.sentCount++;
    const datagram = { node: this.node, boot: this.boot, receiverBoot, sequence: ++to.sequence, message };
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
