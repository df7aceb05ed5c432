import type { DeliveryFailure, Path, ServiceCheck, Tally, Target, Tries } from "./types.ts";

/*
 * One check of one address, in rounds. Nearly always the first SYN is answered, and that is the end.
 *
 * Otherwise each round sends as many SYNs through this node as through a reference node, at the same time. A single
 * SYN-ACK through this node clears it. It fails once the references have had 20. If both reach the same Pods, each
 * SYN-ACK is as likely to come through either, whatever the loss and however many Pods are down or overloaded. So a
 * node that works fails one trial in a million at worst.
 *
 * If nodes reach different Pods, this node's Pod alone may be down or overloaded. Half of the tries are then bare ACKs.
 * The Pod's kernel resets those in any case, which shows that the node delivers.
 */

const roundSizes = [1, 4, 16, 16, 16, 16, 16, 16] as const;
const passesToFail = 20;
/** Two references have had a round of their own. */
const roundsWithoutPassMax = 3;

export type Outcome =
  | { readonly outcome: "passed" }
  /** It is the application, or a policy that all nodes have. */
  | { readonly outcome: "unanswered" }
  | { readonly outcome: "failed"; readonly failure: DeliveryFailure }
  /** Nothing new was learned. */
  | { readonly outcome: "unknown" };

/**
 * How far a trial goes when its first SYN gets no answer. "if-reference-passes" is for a Service that is known not to
 * answer, which should not get a burst each time.
 */
export type Depth = "one-try" | "if-reference-passes" | "full";

export class Trial {
  #round = 0;
  #passes = 0;
  #usesNodePort = false;
  #isElsewhere = false;
  #asker: Path | undefined;
  #reference: Path | undefined;
  /** Results of the current round; undefined if a message was lost. */
  own: Tally | undefined;
  ofReference: Tally | undefined;

  /** `turn` makes the trials of one Service begin with different nodes. */
  constructor(
    readonly check: ServiceCheck,
    private readonly depth: Depth,
    private readonly turn: number,
  ) {}

  /** The next round: what to ask of another node, and what to send from this one. */
  begin(): { by: string; own: Tries; reference: Tries | undefined } {
    const { askers, references, hasOwnPods } = this.check;
    const turn = this.turn + this.#round;
    const size = roundSizes[this.#round] ?? 1;
    const acks = hasOwnPods ? Math.floor(size / 2) : 0;
    const asker = askers[turn % askers.length] as Path;
    // A reference that passed is kept: the other one may have the same fault as this node.
    if (!this.ofReference?.answered) this.#reference = references[turn % references.length];
    const reference = this.#round > 0 || this.depth === "if-reference-passes" ? this.#reference : undefined;
    this.#asker = asker;
    this.own = this.ofReference = undefined;
    return {
      by: asker.node,
      own: { target: this.#targetOf(asker), syns: size - acks, acks },
      reference: reference && { target: this.#targetOf(reference), syns: size, acks: 0 },
    };
  }

  /** Evaluates the round; undefined if another one is needed. */
  end(): Outcome | undefined {
    const { own, check } = this;
    const isLast = ++this.#round === roundSizes.length;
    if (!own?.sent) return this.depth === "full" && this.#round < 3 ? undefined : { outcome: "unknown" };
    if (own.answered > 0) return { outcome: "passed" };
    if (own.refused > 0 && check.hasOwnPods) return { outcome: "unanswered" };
    // Under the policy Local no proxy lets another node reply.
    if (own.elsewhere > 0 && !check.isLocal) return this.#changeToNodePort();
    this.#isElsewhere ||= own.elsewhere > 0;
    this.#passes += this.ofReference?.answered ?? 0;
    if (this.#passes >= passesToFail) return this.#failed();
    if (this.depth === "one-try") return { outcome: "unknown" };
    const roundsMax = this.depth === "full" ? roundsWithoutPassMax : 1;
    if (!isLast && (this.#passes > 0 || this.#round < roundsMax)) return undefined;
    return { outcome: this.#isElsewhere ? "unknown" : "unanswered" };
  }

  /** A node without the proxy's rules refuses its node port; one with direct server return does not. */
  #changeToNodePort(): Outcome | undefined {
    if (this.#usesNodePort || !this.#asker?.nodePort) return { outcome: "unknown" };
    this.#usesNodePort = true;
    this.#round = this.#passes = 0;
    return undefined;
  }

  #failed(): Outcome {
    const [asker, reference] = [this.#asker as Path, this.#reference as Path];
    const { address, port } = this.#targetOf(asker);
    const failure = { service: this.check.service, address, port, by: asker.node, reference: reference.node };
    return { outcome: "failed", failure };
  }

  #targetOf({ target, nodePort }: Path): Target {
    return (this.#usesNodePort && nodePort) || target;
  }
}
