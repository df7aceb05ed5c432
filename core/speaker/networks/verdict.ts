/*
 * Decides whether a bad result of the network check is this node's own fault.
 *
 * A node cannot tell that from its own result, because a failed switch or gateway looks the same. Nor is it enough that another node
 * reports a good result, because that node may notice the same failure a moment later. A fault therefore counts only after another
 * node has done better for longer than it needs to notice. For example, the gateway fails at 0 s. node1 finds it silent at 4 s,
 * while node2 still reports that it answers. node2 finds it silent at 7 s, which ends node1's wait, and no address moves.
 *
 * Packet loss is a finding of its own, because the traffic may cause it (core/cluster/lossy_cards.ts).
 */
import type { NetworkFault, NetworkResult, NetworkState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { LinkResult } from "#core/l2/mod.ts";
import { isMuchHigher, rateOf } from "#core/load/mod.ts";
import { dampingAfterRelapse, relapseWithinMs, type SteadyMs } from "#core/time/mod.ts";

/** A card that still has the traffic of its loss must work for this long before its quiet addresses return, because TCP's losses come and go. */
const busyHoldMs = 60_000;

export interface Evidence {
  readonly own: LinkResult;
  readonly hasAddress: boolean;
  /** What the other live nodes with an address in the subnet report. */
  readonly others: readonly NetworkState[];
  /** The faults of the same card in the subnets that have a gateway. An IPv6 subnet often has no gateway that could tell two nodes apart. */
  readonly cardFaults: readonly NetworkFault[];
  /** Whether the same card works, and whether it is known to lose packets, in another subnet that has a gateway. */
  readonly isCardWorking: boolean;
  readonly isCardLossy: boolean;
  /** How long a new fault must last. */
  readonly confirmMs: number;
  /** How long the other nodes need to notice a change. */
  readonly noticeMs: number;
}

type Finding = Pick<NetworkState, "fault" | "sharedFault" | "loadFault">;

/** The verdict about this node in one subnet. */
export class NetworkVerdict {
  finding: Finding = {};
  /** When the finding changes if the evidence stays as it is. */
  changesAt: SteadyMs = Infinity;
  /** Whether a neighbour, and whether the gateway, has ever answered. Some networks never let them, and work all the same. */
  hasWorked = false;
  #hadGateway = false;
  #pending: { readonly kind: string; readonly since: SteadyMs } | undefined;
  #holdMs = 0;
  #recoveredAt: SteadyMs = -Infinity;
  /** The card's highest traffic during its present packet loss. */
  #rateOfLoss = 0;

  /** Whether a new fault of this node counts as soon as it has lasted. */
  get isFaultPending(): boolean {
    return this.#pending?.kind === "fault" && !this.finding.fault;
  }

  judge(evidence: Evidence, now: SteadyMs): void {
    this.hasWorked ||= evidence.own.link === "works";
    this.#hadGateway ||= evidence.own.gateway === "answers";
    const next = this.#supportedBy(evidence);
    if (next.loadFault) this.#rateOfLoss = Math.max(this.#rateOfLoss, rateOf(evidence.own.load));
    this.changesAt = Infinity;
    if (isEqual(next, this.finding)) {
      this.#pending = undefined;
      return;
    }
    // Heavy loss looks like another fault now and then, which must not restart the wait.
    const kind = Object.keys(next).join();
    if (this.#pending?.kind !== kind) this.#pending = { kind, since: now };
    const dueAt = this.#pending.since + this.#waitFor(next, evidence);
    if (now < dueAt) this.changesAt = dueAt;
    else this.#adopt(next, now);
  }

  #supportedBy(evidence: Evidence): Finding {
    const { own, hasAddress, others, cardFaults } = evidence;
    const { fault, loadFault } = this.finding;
    if (own.link === "untested" && loadFault && own.load) return { loadFault };
    if (own.link === "untested") return fault && (others.length > 0 || !hasAddress) ? { fault } : {};
    // This finding moves no address, so it need not outlast every lucky streak.
    if (this.finding.sharedFault === "packet-loss" && own.hasStoppedLosing) return {};
    const found = faultIn(evidence);
    if (!found || found === "packet-loss") {
      // A router that only a static route names is not tested, but is usually the gateway of the card's other subnet.
      if (own.gateway === "none" && cardFaults.includes("no-gateway")) return { fault: "no-gateway" };
      if (own.gateway === "untested" && (fault === "no-gateway" || (fault && !found))) return { fault };
    }
    if (this.#losesPackets(found, evidence)) return { loadFault: "packet-loss" };
    if (!found || (found === "packet-loss" && own.gateway === "none" && evidence.isCardWorking)) return {};
    // If the other nodes fail later, moving the addresses back would help nobody.
    if (found === fault || isOutdone(own, others)) return { fault: found };
    if (own.gateway === "none") {
      if (cardFaults.includes(found)) return { fault: found };
      // The only neighbours have faults of their own, which explain this result.
      if (others.length > 0 && others.every(hasOwnFault) && found !== "no-carrier") return {};
    }
    const isNew = found === "no-gateway" ? this.#hadGateway : this.hasWorked || found === "no-carrier";
    return isNew && hasAddress ? { sharedFault: found } : {};
  }

  #losesPackets(
    found: NetworkFault | undefined,
    { own, others, isCardWorking, isCardLossy }: Evidence,
  ): boolean {
    if (found === "no-carrier" || found === "no-gateway") return false;
    if (isCardLossy || (this.finding.loadFault && own.link === "doubtful")) return true;
    // Without a gateway, the neighbours may be the ones that lose packets. The card would lose them in its other subnet too.
    if (found !== "packet-loss" || (own.gateway === "none" && isCardWorking)) return false;
    // The traffic of a card is worth reporting even if no node does better.
    return this.finding.loadFault !== undefined || own.load !== undefined || isOutdone(own, others);
  }

  #waitFor(next: Finding, { own, cardFaults, isCardLossy, confirmMs, noticeMs }: Evidence): number {
    // After a loss on all nodes has ended, the results of some nodes show it for longer than those of others.
    if (own.hasStoppedLosing && !hasOwnFault(this.finding) && !next.fault)
      return next.loadFault || next.sharedFault ? Infinity : 2 * noticeMs;
    // The other subnet's verdict has waited already.
    if (next.fault && own.gateway === "none" && cardFaults.includes(next.fault)) return 0;
    if (next.fault) return this.finding.fault ? noticeMs : confirmMs;
    if (next.loadFault) return isCardLossy ? 0 : noticeMs;
    if (next.sharedFault) return 2 * noticeMs;
    const isStillBusy = own.load && !isMuchHigher(this.#rateOfLoss, rateOf(own.load));
    if (this.finding.loadFault) return Math.max(this.#holdMs, isStillBusy ? busyHoldMs : 0);
    return this.finding.fault ? this.#holdMs : noticeMs;
  }

  #adopt(next: Finding, now: SteadyMs): void {
    if (hasOwnFault(this.finding) && !hasOwnFault(next)) this.#recoveredAt = now;
    if (hasOwnFault(next) && !hasOwnFault(this.finding))
      this.#holdMs = now < this.#recoveredAt + relapseWithinMs ? dampingAfterRelapse(this.#holdMs) : 0;
    if (!next.loadFault) this.#rateOfLoss = 0;
    this.finding = next;
    this.#pending = undefined;
  }
}

/** Whether the node has a fault that is known to be its own. */
export function hasOwnFault({
  fault,
  loadFault,
  sparedFault,
}: Finding & Pick<NetworkState, "sparedFault">): boolean {
  return (fault ?? loadFault ?? sparedFault) !== undefined;
}

function faultIn({ own: { link, gateway }, hasAddress, others }: Evidence): NetworkFault | undefined {
  if (!hasAddress) return link === "unreachable" ? "not-connected" : undefined;
  if (link === "no-carrier" || link === "unreachable") return link;
  // A gateway that is silent for all nodes moves nothing, so the loss matters more.
  const isLossWorse = gateway !== "silent" || !others.some((other) => other.gateway === "answers");
  if (link === "lossy" && isLossWorse) return "packet-loss";
  return gateway === "silent" ? "no-gateway" : undefined;
}

/** Whether another node's result shows that this node's bad result is its own. */
export function isOutdone(own: NetworkResult, others: readonly NetworkState[]): boolean {
  // Two nodes without a gateway can ask only each other, so their results differ only by chance.
  const areAlone = others.length === 1 && own.gateway === "none" && others[0]?.gateway === "none";
  return !areAlone && others.some((other) => doesBetter(other, own));
}

function doesBetter(other: NetworkState, own: NetworkResult): boolean {
  if (own.link === "no-carrier") return !other.fault;
  if (own.link === "unreachable") return other.link === "works" || other.link === "lossy";
  if (own.gateway === "silent" && other.gateway === "answers") return true;
  if (other.link !== "works") return false;
  return own.link === "lossy" && (other.gateway !== "silent" || own.gateway === "silent");
}
