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

/** What the delivery check has found for an address that the node announces. */
export const addressProofSchema = v.object({
  service: text,
  address: text,
  /** Of a SYN through this node, or why none is sent. One that only a newer speaker knows proves nothing. */
  result: v.fallback(v.picklist(results), "no-sender"),
  port: v.optional(count),
  /** The node that sent it. */
  by: v.optional(text),
  /** The address is in a subnet of the node, so its neighbours take this way. */
  isOnLink: v.optional(flag),
  /** Another node asked for it by ARP or NDP, and got this node's MAC. */
  isResolved: v.optional(flag),
  routers: v.optional(
    list(
      v.object({ peer: text, result: v.fallback(v.picklist(["forwards", "drops", "unknown"]), "unknown") }),
    ),
  ),
  since: about("Since when the results are the same", instant),
  /** The last try with other results. */
  after: v.optional(instant),
  /** The last try. It is not published, because it changes at rest. */
  at: v.optional(instant),
  /** The value of `metallb.io/probe` that was last served, and when. */
  probe: v.optional(v.object({ request: text, at: instant })),
});
export type AddressProof = v.InferOutput<typeof addressProofSchema>;
