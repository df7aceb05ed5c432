/*
 * The part "followed-faults" of the speaker. It remembers from which node this one has taken addresses, and because of which check's
 * evidence. If the same evidence then appears here, the election lets the addresses stay (core/cluster/remedy_limits.ts).
 *
 * A takeover is published before the fault appears, because the addresses would otherwise leave in the moment between the two
 * messages. It is withdrawn if the old node does not recover, which shows that the fault was that node's own. It does not show that if
 * this node forwards the old connections, because their traffic then fills both links.
 *
 * The delivery check must move an address from node to node within seconds, to find the one through which it answers. Its takeovers
 * are therefore published only after the fault has come and gone with the addresses once.
 */
import {
  evidenceAgainst,
  type FaultEvidence,
  isSameEvidence,
  movesAddress,
  type NodeFacts,
  showsFault,
  subnetOf,
  type Takeover,
} from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { oldNodeRecoveryMs, type SteadyMs } from "#core/time/mod.ts";
import { type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";

/** How long it is remembered that a fault has come and gone with the addresses. */
const rememberedMs = 600_000;

interface KnownTakeover {
  readonly takeover: Takeover;
  readonly at: SteadyMs;
  /** Whether the same evidence has appeared on this node since, and whether the old node has recovered. */
  hasAppeared: boolean;
  hasRecovered: boolean;
  /** Whether the time for the old node's recovery has passed. */
  isOverdue: boolean;
  /** Whether this node's link worked at the takeover, and the node forwards the old connections. */
  readonly mayForwardLoad: boolean;
  readonly isPublished: boolean;
}

const inputs = { needs: ["nodeFacts", "decision"] } as const satisfies Inputs;
type FollowedView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "followed-faults". core/speaker/part.ts explains parts and their inputs. */
export const followedFaultsPart = optionalPart({
  inputs,
  whenStopped: { actions: () => [{ do: "set-facts", facts: { takeovers: [] } }] },
  create: () => new FollowedFaults(),
});

class FollowedFaults {
  #known: KnownTakeover[] = [];
  /** The evidence that has come and gone with the addresses, and until when that counts. */
  #proven: { evidence: FaultEvidence; untilMs: SteadyMs }[] = [];
  #published: readonly Takeover[] = [];
  /** The evidence against each live node that has any. */
  #evidence: ReadonlyMap<string, readonly FaultEvidence[]> = new Map();

  nextDeadline(): SteadyMs {
    return Math.min(
      ...this.#known.map(({ at, isOverdue }) => (isOverdue ? Infinity : at + oldNodeRecoveryMs)),
    );
  }

  *decide(view: FollowedView): Yields {
    const now = view.now.steadyMs;
    if (view.takeChanged("nodeFacts")) this.#evidence = evidenceByNode(view.nodeFacts);
    this.#proven = this.#proven.filter(({ untilMs }) => now < untilMs);
    if (view.takeChanged("decision") && this.#evidence.size > 0) this.#noteMoves(view);
    this.#known = this.#known.filter((known) => this.#follow(known, view));
    const takeovers = this.#known.filter(({ isPublished }) => isPublished).map(({ takeover }) => takeover);
    if (!isEqual(takeovers, this.#published)) yield { do: "set-facts", facts: { takeovers } };
    this.#published = takeovers;
  }

  #noteMoves({ decision, nodeFacts, settings, now }: FollowedView): void {
    const own = nodeFacts.find(({ name }) => name === settings.nodeName);
    for (const { address, before, after } of decision.layer2) {
      const from = after?.rank === "first" && before?.rank !== "first" ? before?.winner : undefined;
      if (from === undefined) continue;
      for (const evidence of this.#evidence.get(from) ?? []) {
        const isKnown = this.#known.some(({ takeover }) => isSameEvidence(takeover, evidence));
        if (isKnown || !movesAddress(evidence, address) || this.#has(settings.nodeName, evidence)) continue;
        this.#known.push({
          takeover: { ...evidence, from },
          at: now.steadyMs,
          hasAppeared: false,
          hasRecovered: false,
          isOverdue: false,
          mayForwardLoad: own?.facts?.keepsConnections === true && linkWorks(own, evidence),
          isPublished:
            evidence.kind === "network" ||
            this.#proven.some((each) => isSameEvidence(each.evidence, evidence)),
        });
      }
    }
  }

  /** Updates what has happened since a takeover. Returns false when the takeover no longer matters. */
  #follow(known: KnownTakeover, { nodeFacts, settings, now }: FollowedView): boolean {
    const { takeover, at } = known;
    const own = nodeFacts.find(({ name }) => name === settings.nodeName);
    const old = nodeFacts.find(({ name }) => name === takeover.from);
    const isHere = own !== undefined && showsFault(own, takeover);
    known.hasAppeared ||= isHere;
    known.hasRecovered ||= !this.#has(takeover.from, takeover);
    known.isOverdue = now.steadyMs >= at + oldNodeRecoveryMs;
    const mayFillBothLinks = known.mayForwardLoad && (isHere || !linkWorks(own, takeover));
    // After a relapse, damping keeps the old node's fault for minutes although its link works again.
    if (!known.hasRecovered) return !known.isOverdue || mayFillBothLinks || linkWorks(old, takeover);
    if (isHere) return true;
    if (known.hasAppeared) this.#proven.push({ evidence: takeover, untilMs: now.steadyMs + rememberedMs });
    return false;
  }

  #has(node: string, evidence: FaultEvidence): boolean {
    return this.#evidence.get(node)?.some((each) => isSameEvidence(each, evidence)) ?? false;
  }
}

function linkWorks(node: NodeFacts | undefined, evidence: FaultEvidence): boolean {
  const network = node?.facts?.networks?.find(({ subnet }) => subnet === subnetOf(evidence));
  return network?.link === "works" && network.gateway !== "silent";
}

function evidenceByNode(nodes: readonly NodeFacts[]): Map<string, FaultEvidence[]> {
  const all = nodes.map((node) => [node.name, evidenceAgainst(node)] as const);
  return new Map(all.filter(([, evidence]) => evidence.length > 0));
}
