/**
 * The routing tables of one peer (RFC 4271 §3.2): the wanted and the sent routes, and a count of the received ones.
 *
 * ```ts
 * const rib = new AdjRibOut();
 * rib.replace([{ prefix, communities: [] }]);
 * rib.open(context); // the session is up
 * for (const { bytes } of rib.take(65_536)) connection.write(bytes);
 * ```
 */
export { AdjRibIn } from "./adj_rib_in.ts";
export { AdjRibOut, type Obstacle, type SendState } from "./adj_rib_out.ts";
export type { NextHops } from "./export_policy.ts";
export type { Route, Steering } from "./route.ts";
