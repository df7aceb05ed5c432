import * as v from "valibot";
import {
  about,
  addressTrafficSchema,
  type BgpSessionRow,
  conflictSchema,
  count,
  deliverySchema,
  durationMs,
  flag,
  instant,
  interfaceSchema,
  memberSchema,
  protocol,
  reasonSchema,
  ringSchema,
  speakerFactsSchema,
  takeoverSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import type { Column } from "./common.ts";
import { trafficSchema } from "./map.ts";

/** A session of a speaker that cannot be read is neither up nor down. */
export type SessionCondition = "up" | "down" | "unknown";

export function sessionCondition({ state, isUnknown }: BgpSessionRow): SessionCondition {
  if (isUnknown) return "unknown";
  return state === "Established" ? "up" : "down";
}

export const speakerSchema = v.object({
  node: text,
  pod: text,
  address: text,
  condition: about(
    "`faulty`: it fails a check. `unknown`: the controller cannot read it, and nothing shows that it is down",
    v.picklist(["working", "faulty", "down", "off", "unknown"]),
  ),
  answers: about("False: the controller cannot reach it; see `lastSeen` and `error`", flag),
  isOff: v.optional(
    about("Its node is switched off, and its `metallb.io/ignore-findings` accepts that", flag),
  ),
  isUnread: v.optional(about("It runs, but does not let the controller read its report", flag)),
  lastSeen: v.optional(instant),
  error: v.optional(text),
  version: v.optional(text),
  startedAt: v.optional(instant),
  announcedLayer2: about("Addresses", count),
  announcedBgp: about("Routes", count),
  sessionsUp: count,
  sessionsTotal: count,
  members: about("Live speakers that it knows, itself included", count),
  membersBy: v.optional(
    about("By how it knows them", v.object({ ring: count, memberlist: count, pod: count })),
  ),
  zone: v.optional(about("The label `topology.kubernetes.io/zone` of its Node", text)),
  isDraining: v.optional(about("Its Node has `metallb.io/drain`, or a cordon that counts as a drain", flag)),
  isDrainedByCordon: v.optional(about("Only the cordon drains it", flag)),
  stillReceives: v.optional(
    about("Why new connections still arrive, although the node is being drained", reasonSchema),
  ),
  connections: v.optional(
    about(
      "If it is drained and has `--net-admin`: the connections at layer 2 that still depend on it",
      count,
    ),
  ),
  failsCheck: v.optional(about("It fails the delivery check", flag)),
  networkFault: v.optional(
    about(
      "Its node does not work in a network",
      v.object({
        why: reasonSchema,
        isShared: v.optional(
          about("No node is known to do better, so the switch or the gateway may be at fault", flag),
        ),
      }),
    ),
  ),
  isRingBlocked: v.optional(about("No other speaker is heard on the ring's port", flag)),
  cachedSince: v.optional(about("Without the API server since then", instant)),
  recordOnly: about("It lacks the privileges to announce, and records what it would do", flag),
});
export type SpeakerRow = v.InferOutput<typeof speakerSchema>;

export const speakerColumns: readonly Column<SpeakerRow>[] = [
  "node",
  "pod",
  "address",
  "answers",
  "version",
  "announcedLayer2",
  "announcedBgp",
];

export const nodeFailureSchema = about(
  "What the failure of a node would cost until Kubernetes notices it",
  v.object({
    withoutPods: about(
      "The number of Services with the policy Cluster that would have no ready Pod left",
      count,
    ),
    losing: about("The number of Services that would send some requests to its Pods", count),
    losses: about(
      "The 50 that would lose most, each with the share of its new connections that would fail",
      v.array(v.object({ service: text, percent: count })),
    ),
    markedPods: v.optional(
      about(
        "With --mark-dead-pods: the Pods that would be set NotReady, in that order",
        v.array(v.object({ namespace: text, name: text })),
      ),
    ),
    isPartial: v.optional(about("There are too many Services to check all of them", v.literal(true))),
  }),
);
export type NodeFailure = v.InferOutput<typeof nodeFailureSchema>;

/** One speaker with everything it reports about itself and the others. */
export const speakerDetailSchema = v.object({
  ...speakerSchema.entries,
  report: about(
    "The source of the following fields. `last`: the report from the time `lastSeen`. With `none`, they are empty and say nothing",
    v.picklist(["current", "last", "none"]),
  ),
  announced: v.optional(
    about(
      "The first 12 of its layer 2 addresses, and the first 12 of its routes",
      v.array(
        v.object({
          address: about("An address or a prefix", text),
          protocol,
          services: texts,
        }),
      ),
    ),
  ),
  isInSafeMode: v.optional(flag),
  interfaces: v.array(interfaceSchema),
  fellows: about("The other speakers as this one sees them", v.array(memberSchema)),
  ring: v.optional(ringSchema),
  conflicts: v.array(conflictSchema),
  facts: v.optional(speakerFactsSchema),
  cordonLimit: v.optional(about("Why a cordon alone would not drain the node", reasonSchema)),
  keepConnectionsMs: v.optional(
    about("With `--net-admin`: for how long after a move it keeps connections", durationMs),
  ),
  traffic: v.optional(about("With `--net-admin`: its 20 busiest addresses", v.array(addressTrafficSchema))),
  throughput: v.optional(trafficSchema),
  delivery: v.optional(deliverySchema),
});
export type SpeakerDetail = v.InferOutput<typeof speakerDetailSchema>;

/** A view that reads the fields of a report takes this type, so that it cannot mistake their absence for a fact. */
export type ReportedSpeaker = SpeakerDetail & { readonly report: "current" | "last" };

export function hasReport(speaker: SpeakerDetail): speaker is ReportedSpeaker {
  return speaker.report !== "none";
}

/** How the speakers of the cluster watch each other. */
export const membershipSchema = v.object({
  extras: about(
    "Drain, damping, failback, spread and interfaces take effect once every live speaker describes itself",
    v.object({ inForce: flag, silent: about("Nodes that do not", texts) }),
  ),
  takeover: v.optional(takeoverSchema),
  ringBlocked: about(
    "Nodes that receive nothing on the ring's port: only memberlist can detect their failure",
    v.array(v.object({ node: text, port: count })),
  ),
  unread: v.optional(
    about("Nodes whose speakers the controller cannot read. The other fields say nothing about them", texts),
  ),
});
export type MembershipSummary = v.InferOutput<typeof membershipSchema>;
