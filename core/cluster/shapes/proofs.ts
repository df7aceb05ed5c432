/*
 * The schema in which a speaker reports the results of the delivery check. That check sends a TCP SYN for a Service through a
 * node, to verify that the node delivers traffic to a Pod. The API calls a result a "proof".
 */
import * as v from "valibot";
import { about, count, flag, instant, list, text } from "./fields.ts";

const results = [
  "answers",
  "partly",
  "no-arp",
  "silent",
  "closed",
  "rejected",
  "node-port",
  "own",
  "no-sender",
  "no-tcp",
  "no-endpoint",
  "source-ranges",
  "affinity",
  "not-pods",
  "off",
] as const;

/** The result of the delivery check for one address that the node announces. */
export const addressProofSchema = v.object({
  service: text,
  address: text,
  /** The outcome of a SYN through this node, or why none is sent. A value that only a newer speaker knows confirms nothing. */
  result: v.fallback(v.picklist(results), "no-sender"),
  port: v.optional(count),
  /** The node that sent the SYN. */
  by: v.optional(text),
  /** Whether the address is in a subnet of the node, so that its neighbours reach it directly. */
  isOnLink: v.optional(flag),
  /** Whether another node asked for the address by ARP or NDP, and got this node's MAC. */
  isResolved: v.optional(flag),
  routers: v.optional(
    list(
      v.object({ peer: text, result: v.fallback(v.picklist(["forwards", "drops", "unknown"]), "unknown") }),
    ),
  ),
  since: about("Since when the results are the same", instant),
  /** The time of the last attempt that had a different result. */
  after: v.optional(instant),
  /** The time of the last attempt. The leader does not publish it, because it changes all the time. */
  at: v.optional(instant),
  /** The value of `metallb.io/probe` that was last served, and when. */
  probe: v.optional(v.object({ request: text, at: instant })),
});
export type AddressProof = v.InferOutput<typeof addressProofSchema>;
