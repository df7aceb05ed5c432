import { Reader } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";
import {
  address,
  bool,
  bytes,
  type Fields,
  type FieldValues,
  int,
  port,
  readFields,
  state,
  text,
  uint,
  versions,
  writeFields,
} from "./fields.ts";
import { MsgpackWriter } from "./msgpack.ts";

/** Address of a member: canonical address text and a port, the same for UDP and TCP. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** As memberlist v0.5.1 with its LAN and WAN profiles: supports 1 to 5, uses 2. */
export const ownVersions: readonly number[] = [1, 5, 2, 0, 0, 0];

const source = {
  sourceAddr: { ...address, isOptional: true },
  sourceNode: { ...text, isOptional: true },
  sourcePort: { ...port, isOptional: true },
} as const;
const accusation = { from: text, incarnation: uint, node: text };
const member = { addr: address, incarnation: uint, meta: bytes };

/** memberlist's messages that are a single map. */
export const messageTable = {
  /** Without a source (empty address, port 0) the answer goes to the sender of the datagram. */
  ping: { code: 0, fields: { node: text, seqNo: uint, ...source } },
  /** Asks the receiver to ping another member; with `nack` it also reports when it got no answer. */
  "indirect-ping": {
    code: 1,
    fields: { nack: bool, node: text, port, seqNo: uint, ...source, target: address },
  },
  ack: { code: 2, fields: { payload: bytes, seqNo: uint } },
  suspect: { code: 3, fields: accusation },
  alive: { code: 4, fields: { ...member, node: text, port, vsn: versions } },
  /** If `from` equals `node`, the member left. */
  dead: { code: 5, fields: accusation },
  nack: { code: 11, fields: { seqNo: uint } },
  /** The reason why the other side of a stream refused. */
  error: { code: 13, fields: { error: text } },
};

type MapType = keyof typeof messageTable;
type MapMessage<Type extends MapType = MapType> = {
  [Each in Type]: { readonly type: Each } & FieldValues<(typeof messageTable)[Each]["fields"]>;
}[Type];

export type Ping = MapMessage<"ping">;
export type IndirectPing = MapMessage<"indirect-ping">;
export type Suspect = MapMessage<"suspect">;
export type Alive = MapMessage<"alive">;
export type Dead = MapMessage<"dead">;

/** These two are a header and what it counts. In a datagram, a user's message has no header. */
export const pushPull = { code: 6, header: { join: bool, nodes: int, userStateLen: int } };
export const user = { code: 8, header: { userMsgLen: int } };

/** One member in a full exchange of states. */
export const pushNodeState = { ...member, name: text, port, state, vsn: versions };
export type PushNodeState = FieldValues<typeof pushNodeState>;

interface PushPull {
  readonly type: "push-pull";
  readonly isJoin: boolean;
  readonly nodes: readonly PushNodeState[];
  readonly userState: Uint8Array;
}

/** A message of the application. MetalLB has none, so it is read and ignored. */
interface UserMessage {
  readonly type: "user";
  readonly payload: Uint8Array;
}

export type DatagramMessage = MapMessage<Exclude<MapType, "error">>;
export type PacketMessage = DatagramMessage | UserMessage;
export type StreamMessage = MapMessage<"ping" | "ack" | "error"> | PushPull | UserMessage;

export const typeByCode = new Map(
  Object.entries(messageTable).map(([type, { code }]) => [code, type as MapType]),
);

/** Reads one message of a datagram, type byte included. */
export function readPacketMessage(bytes: Uint8Array): PacketMessage {
  const reader = new Reader(bytes);
  const code = reader.u8();
  if (code === user.code) return { type: "user", payload: reader.rest().slice() };
  const type = typeByCode.get(code);
  if (!type || type === "error") throw new WireError("unknown-type", `message type ${code} in a datagram`);
  return readMessage(type, reader);
}

/** Reads the map after the type byte. */
export function readMessage<Type extends MapType>(type: Type, reader: Reader): MapMessage<Type> {
  return { type, ...readFields<Fields>(reader, messageTable[type].fields) } as MapMessage<Type>;
}

export function ackOf(seqNo: number): MapMessage<"ack"> {
  return { type: "ack", seqNo, payload: new Uint8Array(0) };
}

export function encodeMessage(message: MapMessage): Uint8Array {
  const { code, fields } = messageTable[message.type];
  const writer = new MsgpackWriter().byte(code);
  writeFields<Fields>(writer, fields, message);
  return writer.finish();
}

export function encodePushPull({ isJoin, nodes, userState }: PushPull): Uint8Array {
  const writer = new MsgpackWriter().byte(pushPull.code);
  writeFields(writer, pushPull.header, { join: isJoin, nodes: nodes.length, userStateLen: userState.length });
  for (const node of nodes) writeFields(writer, pushNodeState, node);
  return writer.append(userState).finish();
}
