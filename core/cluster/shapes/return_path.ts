/*
 * The schema in which a speaker reports its return paths: the gateways through which replies to clients leave the node
 * (`metallb.io/return-via`).
 */
import * as v from "valibot";
import { about, addressesMax, flag, list, text } from "./fields.ts";

const gatewaySchema = v.object({
  address: text,
  interface: v.optional(about("Absent if the node cannot use it as a next hop", text)),
  peer: v.optional(about("Name of the BGPPeer", text)),
  isSilent: v.optional(about("It does not answer ARP or NDP", flag)),
  pools: list(text, addressesMax),
});
export type ReturnGateway = v.InferOutput<typeof gatewaySchema>;

const strayRepliesSchema = v.object({
  family: v.picklist(["ipv4", "ipv6"]),
  interface: about("On which the requests arrive", text),
  leaveBy: v.optional(about("The interface of the replies; absent if they have no route", text)),
  hasRouter: v.optional(about("A route shows that the first interface has a router", flag)),
});
export type StrayReplies = v.InferOutput<typeof strayRepliesSchema>;

export const returnPathSchema = about(
  "How replies leave the node",
  v.object({
    strictInterfaces: v.optional(
      about("Those with strict `rp_filter` that no default route uses", list(text, 4_096)),
    ),
    filteringWithoutAddress: v.optional(
      about(
        "Those with `rp_filter` that have no IPv4 address, and that no default route uses",
        list(text, 4_096),
      ),
    ),
    filteringBridges: v.optional(
      about(
        "Linux bridges on which br_netfilter drops the requests for other nodes' Pods",
        list(text, 4_096),
      ),
    ),
    strayReplies: v.optional(
      about("Interfaces that replies to other networks do not leave by", list(strayRepliesSchema, 4_096)),
    ),
    gateways: v.optional(about("Of `metallb.io/return-via`", list(gatewaySchema, 4_096))),
    problem: v.optional(about("Why the rules for these gateways are not in place", text)),
  }),
);
export type ReturnPathState = v.InferOutput<typeof returnPathSchema>;
