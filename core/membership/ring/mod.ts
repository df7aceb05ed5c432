/**
 * The speakers watch each other in a ring. Each sends heartbeats to five others; these find it dead after four silent
 * intervals, agree on it, and notify all members.
 *
 * - `wire.ts`: the messages, and their bytes; `proof.ts`: which datagrams are trusted;
 * - `members.ts`: what this node knows about the others; `standings.ts`: which reports of others it accepts;
 * - `heartbeat.ts` sends; `receiver.ts` receives; `watch.ts` finds failed members; `news.ts` spreads changes and repairs gaps.
 *
 * ```ts
 * const ring = new Ring({ node: "node1", boot, intervalMs: 150, startedAt, random });
 * ring.setPeers([{ node: "node2" }], now);
 * ring.tick(ring.nextDeadline()); // [{ type: "send", to: "node2", datagram: { message: { kind: "beat", … } } }]
 * ring.receive(datagram, now); // after five in a row: [{ type: "member", node: "node2", state: "alive", … }]
 * ```
 */

export type { RingPeer } from "./members.ts";
export { Ring } from "./ring.ts";
export type { RingMemberState, RingState } from "./state.ts";
export type { WitnessAnswer } from "./watch.ts";
export {
  type Boot,
  type Datagram,
  datagramBytesMax,
  decodeDatagram,
  encodeDatagram,
  nodeId,
  proofBytes,
  type RingAction,
  type RingMessage,
  receiverBootWordAt,
} from "./wire.ts";
