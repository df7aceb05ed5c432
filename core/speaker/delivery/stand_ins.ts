/*
 * The speaker's part that arranges a stand-in: another speaker that answers ARP and NDP on behalf of this node while this
 * speaker restarts, so that no address moves (core/delivery/stand_in.ts).
 */
import { areElectionExtensionsInForce, type NodeFacts } from "#core/cluster/mod.ts";
import { type Destination, roundRobin, type StandInRequest } from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { isThrottled } from "../cpu_limit.ts";
import { log } from "../events.ts";
import { type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
import { checkingNodes, checkOf } from "./check_paths.ts";
import { chooseStandIn } from "./stand_in_choice.ts";

/**
 * The minimum time between two choices. It grows with the number of Services, because a choice reads every announced
 * address.
 */
const choiceGapMs = { least: 1_000, perService: 0.5 };

const inputs = {
  needs: [
    "nodeFacts",
    "monitoringNodes",
    "standInChecks",
    "cpuLimitMillicores",
    "layer2",
    "decision",
    "deadNodes",
  ],
  consults: ["announcements", "interfaces"],
} as const satisfies Inputs;
type StandInsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "stand-ins". core/speaker/part.ts explains parts and their inputs. */
export const standInsPart = optionalPart({
  inputs,
  whenStopped: { actions: () => [{ do: "ask-in-advance", standIn: undefined }] },
  create: () => new StandIns(),
});

/**
 * Asks for a stand-in in advance, in case this speaker is killed. Only the nodes that receive its heartbeats would notice
 * that in time.
 */
class StandIns {
  #asked: StandInRequest | undefined;
  #chosenAt: SteadyMs = -Infinity;
  #chooseAt: SteadyMs = Infinity;

  nextDeadline(): SteadyMs {
    return this.#chooseAt;
  }

  *decide(view: StandInsView): Yields {
    const { nodeFacts, monitoringNodes, settings, now } = view;
    const areNodesNew = view.takeChanged("nodeFacts");
    if (view.takeChanged("deadNodes") || areNodesNew) {
      // A node that is cut off from the other nodes may still reply on a second card, but it reaches only its own Pods.
      const absent = nodeFacts.find(({ standIn }) => standIn === settings.nodeName);
      if (absent && (absent.isShuttingDown || view.deadNodes.has(absent.name))) yield { do: "end-stand-in" };
    }
    const isUrgent =
      view.takeChanged("monitoringNodes", "standInChecks", "cpuLimitMillicores") || areNodesNew;
    const hasChanged = view.takeChanged("layer2", "decision") || isUrgent;
    const gapMs = Math.max(
      choiceGapMs.least,
      isUrgent ? 0 : view.announcements.serviceCount * choiceGapMs.perService,
    );
    if (hasChanged && (monitoringNodes.length > 0 || this.#asked))
      this.#chooseAt = Math.min(this.#chooseAt, this.#chosenAt + gapMs);
    if (this.#chooseAt > now.steadyMs) return;
    const standIn = this.choose(view, monitoringNodes);
    if (!isEqual(standIn, this.#asked)) yield { do: "ask-in-advance", standIn };
    const message = standIn ? "a stand-in is asked in advance" : "no stand-in is asked in advance";
    if (standIn?.node !== this.#asked?.node) yield log("info", message, { standIn: standIn?.node });
    this.#asked = standIn;
    this.#chosenAt = now.steadyMs;
    this.#chooseAt = Infinity;
  }

  /**
   * Chooses the speaker to ask when this one stops. Given the monitoring nodes, it chooses the one of them to ask in
   * advance.
   */
  choose(speaker: StandInsView, monitoringNodes?: readonly string[]): StandInRequest | undefined {
    const { nodeFacts, standInChecks, announcements, layer2, settings } = speaker;
    const { standInMs: limitMs, hasDataPlane } = settings;
    const nodes = checkingNodes(speaker);
    if (!nodes || !limitMs || !hasDataPlane || !areElectionExtensionsInForce(nodeFacts)) return undefined;
    // Both kinds are mixed, because cluster IPs may never answer, and a tenant may delete its Services.
    const mixed = roundRobin(standInChecks, ({ isClusterIp }) => String(isClusterIp));
    const destinationsFrom = (other: NodeFacts): IteratorObject<Destination> =>
      mixed.values().flatMap(({ service, address }) => {
        const { view, endpoints } = announcements.known(service);
        const check = view && checkOf({ view, endpoints }, address, { ...nodes, others: [other] });
        return check?.checkers[0] ? [check.checkers[0].destination] : [];
      });
    const { own } = nodes;
    const others = nodes.others.filter(runsStandIns);
    const candidates = monitoringNodes
      ? nodes.all.filter((node) => monitoringNodes.includes(node.name) && runsStandIns(node))
      : others;
    // A speaker that was killed cannot say whether the test answers arrive.
    const observers = monitoringNodes ? others : [own];
    const chosen = chooseStandIn({ own, candidates, observers, destinationsFrom }, layer2.values());
    return chosen && { ...chosen, limitMs, isThrottled: isThrottled(speaker) || undefined };
  }
}

function runsStandIns({ facts }: NodeFacts): boolean {
  return !facts?.areStandInsStopped;
}
