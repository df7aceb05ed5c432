/*
 * The schema of the report that a speaker gives the controller, and of its parts. The field names are released, and some use
 * older words:
 *
 * - `watchers` are the nodes that monitor this one in the heartbeat ring, and `targets` are the nodes that this one monitors.
 * - `accusers` are the nodes that reported a failure, and `accusations` counts this speaker's own failure reports.
 * - `hasWitness` says that the gateway answered, so the reporting node was not isolated itself.
 * - `proofs` are the results of the delivery check, which verifies that a node delivers traffic to a Pod.
 * - `passesOn` is about forwarding packets to other nodes, and `cutsConnections` means that connections break.
 */
import * as v from "valibot";
import { type ConfigIssue, dhcpProblems } from "#core/config/mod.ts";
import type { DhcpReport } from "#core/ipam/mod.ts";
import { loadFaults, networkFaults } from "../networks.ts";
import { addressRecordSchema, conflictSchema, historyEntrySchema } from "./address_record.ts";
import { skippedServiceSchema, slowFeatureSchema, stoppedFeatureSchema } from "./failures.ts";
import {
  about,
  addressesMax,
  count,
  durationMs,
  type EntriesOf,
  family,
  flag,
  type Instant,
  instant,
  list,
  nodesMax,
  readonly,
  reasonSchema,
  servicesMax,
  text,
} from "./fields.ts";
import { moveSchema } from "./moves.ts";
import { addressProofSchema } from "./proofs.ts";
import { returnPathSchema } from "./return_path.ts";
import { keptInKernelSchema } from "./safe_mode.ts";
import { acceptedSchema, bfdSessionSchema, sessionSchema } from "./sessions.ts";
import {
  addressTrafficSchema,
  egressSchema,
  netAdminSchema,
  overloadSchema,
  oversizedServiceSchema,
  takeoverSchema,
} from "./traffic.ts";

const movesMax = 10_000;
const issuesMax = 10_000;

export const frameCountsSchema = about(
  "ARP and NDP frames since the node announces the address",
  v.object({ requests: count, responses: count, gratuitous: count }),
);

/** An address that the node announces on layer 2, or is about to. */
export const announcementSchema = v.object({
  address: text,
  services: readonly(list(text, servicesMax)),
  protocol: v.literal("layer2"),
  interfaces: readonly(list(v.object({ name: text, mac: text }))),
  since: instant,
  gratuitousAt: v.optional(instant),
  ...frameCountsSchema.entries,
  phase: v.optional(
    about(
      "The node checks that no other host has the address, and does not answer yet",
      v.literal("probing"),
    ),
  ),
  yieldingTo: v.optional(about("The next announcer; this node answers until that one does", text)),
  standsInFor: v.optional(about("The node whose speaker restarts; the answers have that node's MAC", text)),
});

/** Another speaker, as this one sees it. */
export const memberSchema = v.object({
  node: text,
  address: text,
  state: v.picklist(["alive", "dead", "left"]),
  since: instant,
  lastHeardAt: v.optional(instant),
  by: v.optional(
    about(
      "The source of the state; `pod`: its Pod's readiness, if the other two receive nothing from it",
      v.picklist(["ring", "memberlist", "pod"]),
    ),
  ),
  roundTripMs: v.optional(durationMs),
  hasOtherKey: v.optional(about("Its messages do not fit this speaker's memberlist secret", v.literal(true))),
  isNodeDead: v.optional(
    about("Its node answers nothing. Absent if only the speaker is gone", v.literal(true)),
  ),
});
export type SpeakerMember = v.InferOutput<typeof memberSchema>;

/** A period in which this speaker could not reach another. It starts at the last heartbeat, and has no end while it lasts. */
const absenceSchema = v.object({
  node: text,
  startedAt: instant,
  endedAt: v.optional(instant),
  /** How long before the report the absence started and ended, measured on the steady clock. */
  startedMsAgo: v.optional(durationMs),
  endedMsAgo: v.optional(durationMs),
  isNodeDead: memberSchema.entries.isNodeDead,
});
export type Absence = v.InferOutput<typeof absenceSchema>;

export const interfaceSchema = v.object({
  name: text,
  mac: text,
  isUsable: flag,
  unusable: v.optional(about("Why not, such as `no-carrier`", text)),
  addresses: about("At most 16 if it is not usable", list(text)),
  answered: v.optional(
    about(
      "Not usable, but the kernel answers ARP for these addresses of Services on it; at most 16",
      list(text),
    ),
  ),
});
export type SpeakerInterface = v.InferOutput<typeof interfaceSchema>;

const networkStateSchema = v.object({
  subnet: text,
  interface: v.optional(
    about("The node's card in the subnet. Absent if the node has no address there", text),
  ),
  fault: v.optional(
    about("A fault that moves the subnet's addresses to other nodes", v.picklist(networkFaults)),
  ),
  sharedFault: v.optional(
    about("A fault that moves nothing, because no node is known to do better", v.picklist(networkFaults)),
  ),
  loadFault: v.optional(
    about("Packet loss, which moves only the addresses with little traffic", v.picklist(loadFaults)),
  ),
  sparedFault: v.optional(
    about(
      "A fault that moves nothing, because a move would break connections that work",
      v.picklist(loadFaults),
    ),
  ),
});

export const speakerFactsSchema = about(
  "What the speaker tells the others about itself",
  v.object({
    interfaces: list(
      v.object({
        name: text,
        connected: list(text),
        lacksNdp: v.optional(about("The interface has no usable IPv6 link-local address", v.literal(true))),
      }),
    ),
    level: v.optional(about("The protocol level, which says which rules of the election it knows", count)),
    isTruncated: flag,
    stableSince: about("Since when the others have received its heartbeats without a break", instant),
    flaps: about("How often it failed within the damping window", count),
    isAnswering: flag,
    ranksReadiness: v.optional(
      about("It ranks nodes with ready endpoints before those with terminating ones", v.literal(true)),
    ),
    failsCheck: v.optional(
      about("It fails the delivery check as a whole, or did a short while ago", v.literal(true)),
    ),
    failingAddresses: v.optional(about("It fails the check for these, or did a short while ago", list(text))),
    networks: v.optional(
      about(
        "How the node works in the subnets of the layer 2 pools, of its BGP peers and of its own address",
        list(networkStateSchema),
      ),
    ),
    busyAddresses: v.optional(
      about(
        "The addresses, or whole subnets, that stay on the node during a `loadFault`. If absent, all stay",
        readonly(list(text)),
      ),
    ),
    isRouting: v.optional(about("One of its BGP sessions is established", v.literal(true))),
    sessions: v.optional(
      about(
        "The established BGP sessions. Sessions with the same router have the same number in `router`",
        readonly(list(v.object({ peer: text, router: count, families: list(family, 2) }))),
      ),
    ),
    withdrawsRoutes: v.optional(about("The node is drained over BGP", v.literal(true))),
    hasNetAdmin: v.optional(about("It has NET_ADMIN, and knows `metallb.io/serve-from`", v.literal(true))),
    passesOn: v.optional(
      about("Its rules are in place, so other nodes may pass packets to it", v.literal(true)),
    ),
    keepsConnections: v.optional(
      about("It is known to keep the connections of an address that it takes over", v.literal(true)),
    ),
    cutsConnections: v.optional(about("It is known to cut them", v.literal(true))),
    sparesConnections: v.optional(
      about("A move would break connections, so the node has no flap damping", v.literal(true)),
    ),
    drainsOnCordon: v.optional(
      about("It has `--drain-on-cordon`, and knows of no node that cuts connections", v.literal(true)),
    ),
    linkAddresses: v.optional(about("Its addresses that other nodes pass packets to", list(text))),
    blockedPaths: v.optional(
      about("The addresses of other nodes that drop what it passes to them, as prefixes", list(text)),
    ),
    standsInFor: v.optional(about("The node whose speaker restarts, and for which this one answers", text)),
    isCheckStopped: v.optional(
      about("It checks no other node, because its delivery check has stopped", v.literal(true)),
    ),
    areStandInsStopped: v.optional(
      about("It stands in for no other node, because that feature has stopped", v.literal(true)),
    ),
  }),
);
export type SpeakerFactsState = v.InferOutput<typeof speakerFactsSchema>;

const checked = { service: text, address: text, port: count };

export const deliverySchema = about(
  "What the delivery check has found; absent if nothing",
  v.object({
    failure: v.optional(
      about(
        "The whole node fails, while another node passes",
        v.object({ why: reasonSchema, since: instant }),
      ),
    ),
    failingNodes: about("Other nodes that say that they fail it", list(text, nodesMax)),
    unanswered: about(
      "Services that do not answer through this node, although it announces them",
      list(
        v.object({
          ...checked,
          nodePort: v.optional(about("This node port does answer", count)),
          cause: v.optional(v.picklist(["refused", "cannot-move", "no-arp"])),
          acceptedOn: v.optional(
            about("This node's Pods accept the connections that are refused here", text),
          ),
        }),
      ),
    ),
    partly: v.optional(
      about(
        "Services that keep losing this share of their SYNs",
        list(
          v.object({
            ...checked,
            percent: count,
            apart: v.optional(about("A node with Pods that this one cannot reach", text)),
          }),
        ),
      ),
    ),
    unchecked: v.optional(about("Services that have never answered the check", list(v.object(checked)))),
    notForwarded: v.optional(
      about(
        "An address of each pool of which a router forwards none, although it has the routes",
        list(v.object({ peer: text, service: text, address: text })),
      ),
    ),
    failedServices: v.optional(
      about(
        "Services that fail alone: they answer through the node `reference`, but not through this one",
        list(
          v.object({
            ...checked,
            by: about("The node that sent the SYNs", text),
            reference: text,
            isRefused: v.optional(about("This node's Pods refuse the connections", v.literal(true))),
          }),
        ),
      ),
    ),
  }),
);

const detectedFailure = v.object({
  at: instant,
  node: text,
  silentMs: v.optional(durationMs),
  accusers: list(text, 64),
  hasWitness: v.optional(about("No other speaker could confirm it, but the gateway answered", flag)),
});

export const ringSchema = about(
  "How the speaker takes part in the ring of heartbeats",
  v.object({
    port: about("UDP", count),
    isBlocked: about("The heartbeats of most other speakers do not arrive on the port", flag),
    watchers: about("Nodes that watch this one", list(text, nodesMax)),
    targets: about("Nodes that this one watches", list(text, nodesMax)),
    awareness: about(
      "0: its timers are on time. Higher: it waits longer before it reports others.",
      v.pipe(v.number(), v.finite()),
    ),
    accusations: about("How often it suspected others", count),
    vetoes: about("How often others refuted its suspicion", count),
    verdicts: about("The last failures that it detected or learned of, newest first", list(detectedFailure)),
  }),
);
export type RingSummary = v.InferOutput<typeof ringSchema>;

export const issueSchema = about(
  "Why an object is rejected",
  v.object({
    kind: text,
    name: text,
    path: about("Of the field: `spec.addresses[1]`", text),
    code: text,
    message: text,
    why: v.optional(reasonSchema),
  } satisfies EntriesOf<ConfigIssue>),
);

/** A DHCP lease. */
export const leaseSchema = v.object({ address: text, server: text, expiresAt: instant });

const dhcpReportSchema: v.GenericSchema<unknown, DhcpReport> = v.object({
  mac: text,
  lease: v.optional(leaseSchema),
  problem: v.optional(
    v.object({ code: v.fallback(v.picklist(dhcpProblems), "dhcp.no-answer"), params: v.record(text, text) }),
  ),
} satisfies EntriesOf<DhcpReport>);

export const missingRightSchema = v.object({
  /** The verb as a Role names it, such as `list`. */
  verb: text,
  /** The plural name of the resource, with its subresource, such as `services/status`. */
  resource: text,
  /** The name of the object, if it is a watched ConfigMap. */
  name: v.optional(text),
  since: instant,
  /** The API server's message. */
  message: text,
});
/** A request that the API server has refused for lack of an RBAC permission. */
export type MissingRight = v.InferOutput<typeof missingRightSchema>;

const secretFaultSchema = v.object({ name: text, difference: v.picklist(["changed", "missing"]) });
/** How the memberlist Secret differs from the key that a speaker read at its start. */
export type SecretFault = v.InferOutput<typeof secretFaultSchema>;

const { why: _why, ...issueWithoutReason } = issueSchema.entries;

/** A speaker's answer to `GET /api/v1/state`. */
export const speakerStateSchema = v.object({
  /** This number increases with every change. A request with `?after=N` waits for a larger one. */
  version: count,
  node: text,
  pod: text,
  build: text,
  startedAt: instant,
  startedMsAgo: v.optional(durationMs),
  /** The controller fills this field with `startedAt` as the speaker has sent it, which identifies the process on its node. */
  process: v.optional(v.number()),
  /** When the report was made. Like all times in the report, it is on the speaker's clock. */
  reportedAt: v.optional(instant),
  recordOnly: flag,
  /** The flags that change what the speaker announces. */
  flags: v.optional(v.object({ ignoreExcludeLabel: flag, loadBalancerClass: text })),
  /** State of each address that this node announces, should announce or recently announced. */
  addresses: v.optional(list(addressRecordSchema, 2 * addressesMax)),
  /** Events about addresses on this node, newest first. */
  history: v.optional(list(historyEntrySchema, movesMax)),
  announcements: list(announcementSchema, addressesMax),
  /** Addresses announced over BGP, with the peers each is sent to. */
  routes: list(
    v.object({ prefix: text, services: list(text, servicesMax), peers: list(text), since: instant }),
    addressesMax,
  ),
  sessions: list(v.omit(sessionSchema, ["node"])),
  /** The wait of a new speaker for its predecessor's BGP sessions. */
  rollout: v.optional(v.object({ isDone: flag, awaitedPeers: list(text) })),
  /** The BFD sessions, unless the speaker has no BFD. A change of their counters alone does not end a long poll. */
  bfd: v.optional(list(bfdSessionSchema)),
  accepted: v.optional(list(acceptedSchema)),
  members: list(memberSchema, nodesMax),
  absences: v.optional(list(absenceSchema)),
  moves: list(moveSchema, movesMax),
  /**
   * The validation errors. Their reasons are not read, because the message says more than a reason that only a newer speaker
   * knows.
   */
  issues: list(v.object(issueWithoutReason), issuesMax),
  /** Next hops of the node's default routes, which no pool should contain. */
  gateways: v.optional(list(text, 64)),
  /** The IPv6 /64s of the interfaces that are neither deprecated nor stale, the newest first. */
  prefixes: v.optional(list(v.object({ interface: text, prefix: text }), addressesMax)),
  /** The DHCP clients that this node runs. */
  dhcp: v.optional(list(dhcpReportSchema, addressesMax)),
  netAdmin: v.optional(netAdminSchema),
  takeover: v.optional(takeoverSchema),
  egress: v.optional(list(egressSchema, addressesMax)),
  returnPath: v.optional(returnPathSchema),
  /** The addresses that had traffic on this node. They are counted only with `--net-admin`. */
  traffic: v.optional(list(addressTrafficSchema, addressesMax)),
  /** When `traffic` was read. */
  trafficAt: v.optional(instant),
  overloads: v.optional(list(overloadSchema)),
  /** The other nodes whose link is full, according to their facts. */
  overloadedNodes: v.optional(list(text, nodesMax)),
  conflicts: v.optional(list(conflictSchema, addressesMax)),
  /** Since when the API server has been unreachable. The speaker then uses its last known state. */
  cachedSince: v.optional(instant),
  denials: v.optional(list(missingRightSchema)),
  /** Whether the speaker's container is close to its memory limit. */
  isMemoryFull: v.optional(v.boolean()),
  /** The files that the speaker reads only at its start, and that have changed since. */
  changedFiles: v.optional(list(text)),
  secretFault: v.optional(secretFaultSchema),
  /** This is present while the speaker is in safe mode. It lists what each feature still has in the kernel. */
  safeMode: v.optional(list(keptInKernelSchema)),
  stoppedFeatures: v.optional(list(stoppedFeatureSchema)),
  slowFeatures: v.optional(list(slowFeatureSchema)),
  skippedServices: v.optional(list(skippedServiceSchema)),
  oversizedServices: v.optional(list(oversizedServiceSchema)),
  /** The Services whose new connections this node does not spread, because it has too many bucket tables. */
  servicesBeyondBucketLimit: v.optional(list(text)),
  /** All interfaces except those excluded by name. */
  interfaces: v.optional(list(interfaceSchema, 4_096)),
  facts: v.optional(speakerFactsSchema),
  ring: v.optional(ringSchema),
  delivery: v.optional(deliverySchema),
  /** The check result for each address that the node announces and has checked. The list is absent if the delivery check is off. */
  proofs: v.optional(list(addressProofSchema, 2 * addressesMax)),
});

/** A speaker's report. */
export interface SpeakerState extends v.InferOutput<typeof speakerStateSchema> {
  /** How far the controller's clock is ahead of the speaker's. The controller adds this field. */
  clockOffsetMs?: number;
  /** The state of memberlist, for an admin who queries the speaker directly. The controller does not read it. */
  memberlist?: MemberlistState;
}

/** One speaker's view of memberlist, the gossip protocol by which MetalLB's speakers detect failures. */
export interface MemberlistState {
  readonly isListening: boolean;
  readonly address: string;
  /** The port, for both UDP and TCP. */
  readonly port: number;
  readonly isEncrypted: boolean;
  /** 0 is healthy; each point more makes this speaker wait one more probe before it suspects another. */
  readonly health: number;
  readonly members: readonly {
    readonly node: string;
    readonly address: string;
    readonly port: number;
    readonly state: "alive" | "suspect" | "dead" | "left";
    readonly since: Instant;
    readonly incarnation: number;
    /** This field is absent for MetalLB's speakers. */
    readonly capability?: number;
    readonly rttMs?: number;
    /** The nodes that have reported this member as failed. */
    readonly accusers?: readonly string[];
  }[];
  /** Why this speaker cannot reach another: a different key, a blocked port, a name already in use. */
  readonly complaints: readonly {
    readonly peer: string;
    readonly code: string;
    readonly text: string;
    readonly at: Instant;
    readonly count: number;
  }[];
  /** How often this speaker had to refute a suspicion about itself. */
  readonly refutations: number;
  readonly datagramsSent: number;
  readonly datagramsReceived: number;
}
