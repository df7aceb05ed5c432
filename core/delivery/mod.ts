/**
 * Whether a node delivers the traffic of Services. A node cannot check itself, so it asks another speaker to send it a
 * SYN, as a client would. The same check tells a stand-in that a node still works while its speaker restarts.
 *
 * ```ts
 * const table = new CheckTable();
 * table.set("default/web", [{ address: "192.0.2.1", path: "node", role: "leading", tenant: "default" }], now);
 * for (const { id, by, tries } of table.tick(now, planOf)) send(by, id, tries); // later: table.result(id, tallies, now)
 * ```
 */
export { AdvanceRequests, advanceRepeatMs } from "./advance_requests.ts";
export { CheckTable, isAsked, leadingMax } from "./check_table.ts";
export { Failures } from "./failures.ts";
export {
  type DeliveryMessage,
  decodeDelivery,
  deliveryTopic,
  encodeDelivery,
  neighbourPort,
  testAnswersMax,
} from "./messages.ts";
export type { CheckRequest } from "./round.ts";
export { type CheckRow, checkIntervalMs, isIpv6, isPassing, unknownsMax, type WantedRow } from "./row.ts";
export {
  decodeLocal,
  decodeSegment,
  decodeTunnelled,
  encodeSegment,
  ethernetBytes,
  hopLimit as checkHopLimit,
  noMac,
  type Segment,
  tcpFlag,
} from "./segment.ts";
export { replyWithinMs, Sender, type SenderLinks, type Source, sourcePortCount } from "./sender.ts";
export { type AnswerTest, StandIn, type StandInRequest, StandInSearch, type TestAnswer } from "./stand_in.ts";
export { inTurns, namespaceOf } from "./turns.ts";
export type * from "./types.ts";
export { apiService, clusterIpServices } from "./whole_node.ts";
