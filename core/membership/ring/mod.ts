/**
 * The heartbeat ring is the speakers' fast failure detector. Each speaker sends heartbeats to five others, its monitoring
 * nodes. After four intervals without a heartbeat, they agree that the speaker has failed, and notify all members.
 *
 * - `failure_detector.ts` explains and implements the algorithm. Start there.
 * - `heartbeat.ts` sends the periodic messages, and `receiver.ts` handles the messages that arrive.
 * - `wire.ts` has the format of the messages, and `trust.ts` decides which datagrams are trusted.
 * - `members.ts` holds what this node knows about the others, and `status_updates.ts` decides which of their reports it
 *   accepts.
 * - `dissemination.ts` spreads changes to all members, and repairs what was lost.
 *
 * ```ts
 * const ring = new Ring({ node: "node1", boot, intervalMs: 150, startedAt, random });
 * ring.setPeers([{ node: "node2" }], now);
 * ring.tick(ring.nextDeadline()); // [{ type: "send", to: "node2", datagram: { message: { kind: "beat", … } } }]
 * ring.receive(datagram, now); // after five in a row: [{ type: "member", node: "node2", state: "alive", … }]
 * ```
 */

export type { RingPeer } from "./members.ts";
export type { GatewayAnswer } from "./own_link.ts";
export { Ring } from "./ring.ts";
export type { RingMemberState, RingState } from "./state.ts";
export {
  type Boot,
  type Datagram,
  datagramBytesMax,
  decodeDatagram,
  encodeDatagram,
  hmacBytes,
  magic,
  nodeId,
  type RingAction,
  type RingMessage,
  receiverBootWordAt,
} from "./wire.ts";
