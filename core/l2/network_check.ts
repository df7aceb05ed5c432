/*
 * Tests a node's link to one subnet, by ARP or NDP requests to a few neighbours: two other nodes and the gateway. Their kernels
 * answer, so the result depends on no Pod and on no other speaker's CPU time, and each answer shows that both directions work.
 *
 * One neighbour that does not answer may be broken itself. The link is therefore judged by its best neighbour: it is unreachable
 * only if all are silent, and lossy only if all lose requests. For example, if node1 loses 30% of its packets, it sees loss with
 * node2 and with the gateway. node2 sees loss only with node1, and its link works.
 *
 * A flooded link may lose nine of ten requests, so that a neighbour seems silent for seconds. A silent link or gateway moves every
 * address, and so needs more evidence where there is a sign of a flood. Traffic alone is no such sign, because every card has some.
 */
import type { NetworkResult } from "#core/cluster/mod.ts";
import type { CardLoad } from "#core/load/mod.ts";

/** A neighbour is silent after this many requests in a row without an answer. */
const silentAfter = 4;
/** The number of requests to each neighbour by which loss is judged, and the number that count as recent. */
const remembered = 32;
const recent = 12;
/**
 * A link is lossy if each neighbour has a gap, and all have this number on average. A gap is a series of lost requests, so that one
 * short outage does not count as loss. A loss of 30% causes about seven gaps, a link that TCP fills three, and a loss of 2% fewer than one.
 */
const gapsOfLoss = 2;
/** If the gateway loses the same share as another node, that node answers this often before it in one of 65,000 cases. */
const answersBeforeGateway = 16;
/** Other frames of the gateway excuse this many lost requests in a row. A loss of 90% reaches that in one of a million cases. */
const excusedLossesMax = 128;

/** A result with the state of the card, which only the node itself knows. */
export interface LinkResult extends NetworkResult {
  /** Whether a lossy link has lost none of the recent requests. It may only have a lucky streak. */
  readonly hasStoppedLosing?: true;
  /** The card's traffic, unless it is quiet. It follows only large changes. */
  readonly load?: CardLoad;
  /** What a lossy card reports about itself: its speed, and whether its error counters rise. */
  readonly speedBitsPerSecond?: number;
  readonly hasErrors?: true;
}

/** The card's traffic. It has "risen" if it is much higher than at the last answer, as it is when a flood begins. */
export type Traffic = "quiet" | "busy" | "risen";

/** A host that the check asks, with the outcomes of its last requests. */
export class Neighbour {
  /** Whether each request was answered, the oldest first. */
  readonly #outcomes: boolean[] = [];
  lostInARow = 0;
  /** The number of answers in a row before the last request. */
  #streak = 0;
  /** The value of `lostInARow` when another frame of this neighbour last arrived. */
  #heardAt = -Infinity;

  constructor(readonly isGateway: boolean) {}

  asked(): void {
    this.#streak = this.answeredInARow;
    if (this.#outcomes.push(false) > remembered) this.#outcomes.shift();
    this.lostInARow++;
  }

  /** A late answer counts too, until the next request. */
  answered(): void {
    if (this.#outcomes.length > 0) this.#outcomes[this.#outcomes.length - 1] = true;
    this.lostInARow = 0;
    this.#heardAt = -Infinity;
  }

  /** Notes a frame from this neighbour's MAC address that is no answer. */
  heard(): void {
    this.#heardAt = this.lostInARow;
  }

  get answeredInARow(): number {
    return this.#outcomes.at(-1) ? this.#streak + 1 : 0;
  }

  get isHeard(): boolean {
    return this.lostInARow < Math.min(this.#heardAt + silentAfter, excusedLossesMax);
  }

  get answers(): boolean {
    return this.#outcomes.includes(true, -silentAfter);
  }

  get isSilent(): boolean {
    return this.lostInARow >= silentAfter;
  }

  get hasAnswered(): boolean {
    return this.#outcomes.includes(true);
  }

  get gaps(): number {
    return this.#outcomes.filter((isAnswered, at) => !isAnswered && this.#outcomes[at - 1] !== false).length;
  }

  answersAmong(lastCount: number): number {
    return this.#outcomes.slice(-lastCount).filter(Boolean).length;
  }

  hasLost(lastCount: number): boolean {
    return this.#outcomes.includes(false, -lastCount);
  }

  /** Whether the recent requests were all answered, or all lost. */
  get isSteady(): boolean {
    return this.answers ? !this.hasLost(recent) : this.isSilent && !this.#outcomes.includes(true, -recent);
  }
}

/**
 * Judges a link when the last request has had time for its answer. `losesSyns` says that the card is busy, and that the delivery check has
 * lately lost SYNs through this node. A stream that overflows a queue in bursts costs single packets only a few percent, which the requests
 * alone would find too late.
 */
export function judgeLink(
  neighbours: readonly Neighbour[],
  before: LinkResult,
  traffic: Traffic,
  losesSyns = false,
): LinkResult {
  const link = linkResult(neighbours, before, traffic, losesSyns);
  const gateway = gatewayResult(neighbours, link);
  const hasStoppedLosing = link === "lossy" && !isLosing(neighbours.filter(({ hasAnswered }) => hasAnswered));
  return { link, gateway, ...(hasStoppedLosing && { hasStoppedLosing }) };
}

/** Whether one of the link's recent requests was lost. The neighbours are asked in turn. */
function isLosing(neighbours: readonly Neighbour[]): boolean {
  return neighbours.some((each) => each.hasLost(Math.ceil(recent / neighbours.length)));
}

function linkResult(
  neighbours: readonly Neighbour[],
  before: NetworkResult,
  traffic: Traffic,
  losesSyns: boolean,
): NetworkResult["link"] {
  const counted = before.link === "unreachable" ? silentAfter : countedRequests(neighbours, before, traffic);
  const answering = neighbours.filter((neighbour) => neighbour.answersAmong(counted) > 0);
  if (answering.length === 0)
    return neighbours.length > 0 && neighbours.every(({ isSilent }) => isSilent) ? "unreachable" : "untested";
  // A lossy link has lucky streaks, so it needs more evidence than another.
  const streak = losesSyns ? 2 * remembered : remembered;
  if (before.link === "lossy")
    return answering.some(({ answeredInARow }) => answeredInARow >= streak) ? "works" : "lossy";
  const gaps = answering.map((neighbour) => neighbour.gaps);
  const total = gaps.reduce((sum, each) => sum + each);
  // One short outage causes a gap with each neighbour, and loses SYNs too.
  const totalOfLoss = losesSyns ? gaps.length + 1 : gapsOfLoss * gaps.length;
  if (Math.min(...gaps) > 0 && total >= totalOfLoss) return "lossy";
  return answering.some((neighbour) => !neighbour.hasLost(recent)) ? "works" : "doubtful";
}

/**
 * Returns how many requests to each neighbour must be lost before the link is unreachable. A fault that cuts the link off lets no answer
 * through after the first loss, and raises the traffic only by chance.
 */
function countedRequests(
  neighbours: readonly Neighbour[],
  { link }: NetworkResult,
  traffic: Traffic,
): number {
  if (traffic === "quiet") return silentAfter;
  const isAnsweredBetweenLosses = neighbours.some(({ gaps, lostInARow }) => gaps > Math.sign(lostInARow));
  const mayBeFlooded = isAnsweredBetweenLosses && neighbours.every((each) => each.hasLost(recent));
  if (link === "lossy" || mayBeFlooded) return remembered;
  return traffic === "risen" ? recent : silentAfter;
}

function gatewayResult(
  neighbours: readonly Neighbour[],
  link: NetworkResult["link"],
): NetworkResult["gateway"] {
  const gateways = neighbours.filter(({ isGateway }) => isGateway);
  if (gateways.length === 0) return "none";
  if (gateways.some(({ answers }) => answers)) return "answers";
  if (link === "unreachable") return "silent";
  const nodes = neighbours.filter(({ isGateway, hasAnswered }) => !isGateway && hasAnswered);
  // The link's own loss must not explain the silence.
  const isOutdone = ({ lostInARow }: Neighbour): boolean =>
    nodes.some((node) => !node.hasLost(recent) || node.answersAmong(lostInARow) >= answersBeforeGateway);
  return gateways.every((each) => each.isSilent && !each.isHeard && isOutdone(each)) ? "silent" : "untested";
}
