/*
 * Tests a node's link to one subnet, by ARP or NDP requests to a few neighbours: two other nodes and the gateway. Their kernels
 * answer, so the result depends on no Pod and on no other speaker's CPU time, and each answer shows that both directions work.
 *
 * One neighbour that does not answer may be broken itself. The link is therefore judged by its best neighbour: it is unreachable
 * only if all are silent, and lossy only if all lose requests. For example, if node1 loses 30% of its packets, it sees loss with
 * node2 and with the gateway. node2 sees loss only with node1, and its link works.
 *
 * A full link loses requests too, and may lose nine of ten. The result therefore says whether the card was busy at the time.
 */
import type { NetworkResult } from "#core/cluster/mod.ts";
import type { CardLoad } from "#core/load/mod.ts";

/** A neighbour is silent after this many requests in a row without an answer. */
const silentAfter = 4;
/** The number of requests to each neighbour by which loss is judged, and the number that count as recent. */
const remembered = 32;
const recent = 12;
/**
 * A link is lossy if each neighbour has a number of gaps, and all have a number on average. A gap is a series of lost requests, so
 * that one short outage does not count as loss. A loss of 30% causes about seven gaps, and one of 2% fewer than one. A link that
 * TCP fills loses only about a tenth of the requests, so fewer gaps are enough on a busy card.
 */
const gapsOfLoss = { quiet: { each: 2, average: 3 }, busy: { each: 1, average: 2 } };

/** A result with the traffic of the card, which only the node itself knows. */
export interface LinkResult extends NetworkResult {
  /** Whether the card is busy, or was when it lost most of the requests. */
  readonly isUnderLoad?: true;
  /** Whether a quiet, lossy link has lost none of the recent requests. It may only have a lucky streak. */
  readonly hasStoppedLosing?: true;
  /** The card's traffic, if it is busy. It follows only large changes. */
  readonly load?: CardLoad;
}

/** A host that the check asks, with the outcomes of its last requests. */
export class Neighbour {
  /** Whether each request was answered, the oldest first. */
  readonly #outcomes: boolean[] = [];
  /** Whether the card was busy at each of those requests. */
  readonly #wasBusy: boolean[] = [];

  constructor(readonly isGateway: boolean) {}

  asked(isBusy = false): void {
    if (this.#outcomes.push(false) > remembered) this.#outcomes.shift();
    if (this.#wasBusy.push(isBusy) > remembered) this.#wasBusy.shift();
  }

  /** A late answer counts too, until the next request. */
  answered(): void {
    if (this.#outcomes.length > 0) this.#outcomes[this.#outcomes.length - 1] = true;
  }

  get answers(): boolean {
    return this.#outcomes.includes(true, -silentAfter);
  }

  get isSilent(): boolean {
    return !this.answers && this.#outcomes.length >= silentAfter;
  }

  get hasAnswered(): boolean {
    return this.#outcomes.includes(true);
  }

  /** Whether the card was busy, for each lost request. */
  get losses(): boolean[] {
    return this.#wasBusy.filter((_, at) => !this.#outcomes[at]);
  }

  get gaps(): number {
    return this.#outcomes.filter((isAnswered, at) => !isAnswered && this.#outcomes[at - 1] !== false).length;
  }

  hasLost(lastCount: number): boolean {
    return this.#outcomes.includes(false, -lastCount);
  }

  /** Whether the recent requests were all answered, or all lost. */
  get isSteady(): boolean {
    return this.answers ? !this.hasLost(recent) : this.isSilent && !this.#outcomes.includes(true, -recent);
  }

  get isFlawless(): boolean {
    return this.#outcomes.length === remembered && !this.hasLost(remembered);
  }
}

/** Judges a link when the last request has had time for its answer. */
export function judgeLink(neighbours: readonly Neighbour[], before: LinkResult, isBusy = false): LinkResult {
  const link = linkResult(neighbours, before, isBusy);
  const gateway = gatewayResult(neighbours.filter(({ isGateway }) => isGateway));
  // A link is still judged by its losses for some time after the load has ended.
  const losses =
    link === "lossy" || link === "doubtful"
      ? neighbours.filter(({ answers }) => answers).flatMap((each) => each.losses)
      : [];
  // New neighbours have no losses, but must answer for a while before a lossy link works again.
  const wasUnderLoad =
    link === "lossy" && losses.length === 0
      ? before.isUnderLoad
      : 2 * losses.filter(Boolean).length > losses.length;
  const isUnderLoad = isBusy || wasUnderLoad;
  const hasStoppedLosing =
    link === "lossy" && !isUnderLoad && !isLosing(neighbours.filter(({ hasAnswered }) => hasAnswered));
  return {
    link,
    gateway,
    ...(isUnderLoad && { isUnderLoad }),
    ...(hasStoppedLosing && { hasStoppedLosing }),
  };
}

/** Whether one of the link's recent requests was lost. The neighbours are asked in turn. */
function isLosing(neighbours: readonly Neighbour[]): boolean {
  return neighbours.some((each) => each.hasLost(Math.ceil(recent / neighbours.length)));
}

function linkResult(
  neighbours: readonly Neighbour[],
  before: NetworkResult,
  isBusy: boolean,
): NetworkResult["link"] {
  // A flooded link often loses four requests in a row, so an older answer counts too.
  const countsOlderAnswers = isBusy && before.link !== "unreachable";
  const answering = neighbours.filter(({ answers, hasAnswered }) =>
    countsOlderAnswers ? hasAnswered : answers,
  );
  if (answering.length === 0)
    return neighbours.length > 0 && neighbours.every(({ isSilent }) => isSilent) ? "unreachable" : "untested";
  // A lossy link has lucky streaks, so it needs more evidence than another.
  if (before.link === "lossy") return answering.some(({ isFlawless }) => isFlawless) ? "works" : "lossy";
  const gaps = answering.map((neighbour) => neighbour.gaps);
  const total = gaps.reduce((sum, each) => sum + each);
  const needed = isBusy ? gapsOfLoss.busy : gapsOfLoss.quiet;
  const hasManyGaps = Math.min(...gaps) >= needed.each && total >= needed.average * gaps.length;
  // With so little loss, one of the neighbours has usually answered all recent requests.
  if (isBusy && hasManyGaps) return "lossy";
  if (answering.some((neighbour) => !neighbour.hasLost(recent))) return "works";
  return hasManyGaps ? "lossy" : "doubtful";
}

function gatewayResult(gateways: readonly Neighbour[]): NetworkResult["gateway"] {
  if (gateways.length === 0) return "none";
  if (gateways.some(({ answers }) => answers)) return "answers";
  return gateways.every(({ isSilent }) => isSilent) ? "silent" : "untested";
}
