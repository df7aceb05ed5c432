/*
 * The speaker's part that knows which other speakers are alive, and holds the facts that each publishes about itself. It
 * takes the events of both failure detectors, the heartbeat ring and memberlist, and tells each detector what the other has
 * found.
 */
import {
  decodeSpeakerFacts,
  type NodeFacts,
  nodeFacts,
  ReportedFacts,
  type SpeakerFacts,
  type SpeakerFactsState,
  type SpeakerState,
} from "#core/cluster/mod.ts";
import type { RingState } from "#core/membership/ring/mod.ts";
import { formatPrefix } from "#core/net/mod.ts";
import { momentAt, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import { type EventOf, log, type SpeakerAction } from "../events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { Members } from "./members.ts";
import { ringPeers } from "./ring_peers.ts";
import { membersView, ringView } from "./ring_view.ts";

const messages = { alive: "speaker joined", dead: "speaker failed", left: "speaker left" } as const;
/** A node cannot fail twice within this time, because it must send a heartbeat in between. */
const sameVerdictMs = 500;

// The handlers change `members` and `reported`, and the decision derives `nodeFacts` from them.
const inputs = {
  needs: ["members", "reported", "nodes"],
  consults: ["deadNodes", "announcements"],
} as const satisfies Inputs;
type MembershipView = ViewOf<typeof inputs>;

const provides = [
  "members",
  "reported",
  "nodeFacts",
  "speakerReturns",
  "monitoringNodes",
  "suspects",
  "lateSpeakers",
  "isIsolated",
  "isRingReady",
] as const;

/** Declares the speaker's feature "membership". core/speaker/part.ts explains parts and their inputs. */
export const membershipPart = essentialPart({
  inputs,
  provides,
  from: "joining",
  create: ({ settings }) => new Membership(settings),
});

class Membership {
  ring: RingState<WallMs> | undefined;
  readonly #members: Members;
  readonly #reported: ReportedFacts;
  #nodeFacts: readonly NodeFacts[] = [];
  #factsDueAt: SteadyMs = Infinity;
  #speakerReturns = 0;
  #suspects: readonly string[] = [];
  #lateSpeakers: readonly string[] = [];
  #isIsolated = false;

  constructor({ nodeName, isMemberlistDisabled }: SpeakerSettings) {
    this.#members = new Members(nodeName, { isDisabled: isMemberlistDisabled });
    this.#reported = new ReportedFacts(nodeName);
  }

  readonly handles: Handlers<MembershipView> = {
    "ring-ready": (_, view) => {
      this.#members.settle();
      return this.#review(view);
    },
    pods: ({ pods }, { now, settings, nodes }) => {
      this.#members.setPods(pods, now.wallMs);
      return [
        { do: "set-ring", peers: ringPeers(settings, this.#members, nodes) },
        { do: "join", addresses: this.#members.list().map(({ address }) => address) },
        this.#probeRate(),
      ];
    },
    member: (event, view) => this.#fromRing(event, view),
    gossip: (event, view) => this.#fromMemberlist(event, view),
    suspects: ({ nodes }) => {
      this.#suspects = nodes;
    },
    isolated: ({ isIsolated }) => {
      this.#isIsolated = isIsolated;
    },
    "other-key": ({ address }) => void this.#members.noteOtherKey(address),
    facts: ({ node, facts: bytes, stableAt }, { now, settings }) => {
      const facts = decodeSpeakerFacts(bytes);
      if (typeof facts === "string")
        return [log("warn", "cannot read the facts of a speaker", { member: node, fault: facts })];
      // Most parts decide again when a node's facts change. Doing that for each lateness would make more speakers late.
      const { isLate, ...lasting } = facts;
      this.#lateSpeakers = [...this.#lateSpeakers.filter((each) => each !== node), ...(isLate ? [node] : [])];
      // A node that could receive but not send has seen nobody fail. It learns here that the others have taken its addresses.
      const hasFailed = lasting.stableSince > (this.#reported.last(node)?.stableSince ?? Infinity);
      if (node === settings.nodeName && hasFailed) this.#speakerReturns++;
      this.#reported.receive(node, lasting);
      this.#reported.setStableAt(node, stableAt === undefined ? undefined : momentAt(stableAt, now).steadyMs);
    },
    "clock-set": () => {
      this.#factsDueAt = -Infinity;
    },
    ring: (event, view) => this.#ringReported(event, view),
  };

  results(): Pick<ProvidedValues, (typeof provides)[number]> {
    const { watchers = [] } = this.ring ?? {};
    return {
      members: this.#members,
      reported: this.#reported,
      nodeFacts: this.#nodeFacts,
      speakerReturns: this.#speakerReturns,
      monitoringNodes: watchers,
      suspects: this.#suspects,
      lateSpeakers: this.#lateSpeakers,
      isIsolated: this.#isIsolated,
      isRingReady: this.#members.isSettled,
    };
  }

  report({ deadNodes, settings }: MembershipView): Partial<SpeakerState> {
    const members = this.#members.list();
    const facts = this.#reported.last(settings.nodeName);
    return {
      facts: facts && factsView(facts),
      members: membersView(members, this.ring).map((each) =>
        deadNodes.has(each.node) ? { ...each, isNodeDead: true } : each,
      ),
      ring: this.ring && ringView(this.ring, members, settings.memberlistPort + 1),
    };
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#members.nextDeadline(), this.#factsDueAt);
  }

  *decide(view: MembershipView): Yields {
    const { members, reported, nodes, now } = view;
    if (this.#members.nextDeadline() <= now.steadyMs) yield* this.#review(view);
    this.#reported.keepOnly((name) => nodes.has(name) || members.get(name) !== undefined);
    this.#nodeFacts = nodeFacts(nodes.values(), (name) => {
      const isAlive = members.isAlive(name);
      const { state, by } = members.get(name) ?? {};
      const status = {
        isAlive,
        hasFailed: state === "dead" && by !== "pod",
        isCapable: members.isCapable(name),
      };
      return { hasSpeaker: isAlive, facts: this.#reported.of(name, status, now) };
    });
    this.#factsDueAt = reported.nextDeadline(now.steadyMs);
  }

  *#fromRing({ node, state, lastHeardAt, at, isAnswering }: EventOf<"member">, view: MembershipView): Yields {
    if (isAnswering) {
      this.#members.setOutsideRing(node, lastHeardAt, momentAt(at, view.now));
      return yield* this.#review(view, [node]);
    }
    yield log("info", messages[state], { member: node, state });
    if (this.#members.updateFromRing(node, state, lastHeardAt, momentAt(at, view.now)))
      this.#speakerReturns++;
    // Through memberlist, MetalLB's speakers learn of a failure as fast as ours.
    if (state === "dead") yield { do: "declare-dead", node };
    yield* this.#review(view);
  }

  *#fromMemberlist({ member }: EventOf<"gossip">, view: MembershipView): Yields {
    if (this.#members.updateFromMemberlist(member, view.now)) this.#speakerReturns++;
    const { state, by } = this.#members.get(member.node) ?? {};
    yield { do: "set-gone", nodes: this.#members.goneForMemberlist() };
    yield* this.#review(view);
    if (member.state === "suspect" && by === "ring" && state === "alive")
      yield { do: "confirm-alive", node: member.node };
  }

  *#ringReported({ ring, isRefresh }: EventOf<"ring">, { announcements }: MembershipView): Yields {
    const known = this.ring?.verdicts ?? [];
    // Each event converts its times by the wall clock, which may have been set in between.
    const fresh = ring.verdicts.filter(
      ({ node, at }) => !known.some((one) => one.node === node && Math.abs(one.at - at) < sameVerdictMs),
    );
    this.ring = ring;
    yield* [{ do: "count-ring-verdicts", count: fresh.length }, this.#probeRate()];
    if (isRefresh) yield { do: "publish-measurements", services: announcements.serviceCount };
  }

  *#review({ now }: MembershipView, outsideRing: readonly string[] = []): Yields {
    for (const member of [...outsideRing, ...this.#members.review(now.steadyMs)]) {
      this.#speakerReturns++;
      yield log("warn", "speaker is alive, but its heartbeats do not arrive", { member });
    }
    yield this.#probeRate();
  }

  /** memberlist probes rarely while the ring covers all speakers. A ring that misses heartbeats may need its confirmation. */
  #probeRate(): SpeakerAction {
    return { do: "probe-rarely", isRare: this.#members.areAllInRing && !this.ring?.hasSilentTarget };
  }
}

function factsView({
  interfaces,
  stableSince,
  failingAddresses,
  linkAddresses,
  blockedPaths,
  networks,
  macs: _,
  ...rest
}: SpeakerFacts): SpeakerFactsState {
  return {
    ...rest,
    failingAddresses: failingAddresses && [...failingAddresses],
    // The results of the last requests change too often for a report. A node without an address is listed once it has a verdict.
    networks: networks
      ?.filter(({ interface: card, link, fault }) => card || fault || link === "works" || link === "doubtful")
      .map(({ subnet, interface: card, fault, sharedFault, loadFault, sparedFault }) => ({
        subnet,
        interface: card,
        fault,
        sharedFault,
        loadFault,
        sparedFault,
      })),
    linkAddresses: linkAddresses && [...linkAddresses],
    blockedPaths: blockedPaths && [...blockedPaths],
    interfaces: interfaces.map((each) => ({ ...each, connected: each.connected.map(formatPrefix) })),
    stableSince: stableSince * 1000,
  };
}
