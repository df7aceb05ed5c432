import type { NodeFacts } from "#core/cluster/mod.ts";
import type { Members } from "./members.ts";

/** A node whose speaker has stopped still forwards packets, unless it is shutting down. */
export const restartLimitMs = 30_000;

/** The nodes that packets can be passed to: those whose rules are in place, also while their speaker restarts. Times are steady ms. */
export class PassingNodes {
  /** Infinity while its speaker says so. */
  readonly #untilMs = new Map<string, number>();

  constructor(
    private readonly own: string,
    private readonly members: Pick<Members, "get">,
  ) {}

  nextDeadline(): number {
    return Math.min(...this.#untilMs.values());
  }

  /** With this node. */
  among(nodes: readonly NodeFacts[], now: number): NodeFacts[] {
    const before = new Map(this.#untilMs);
    this.#untilMs.clear();
    for (const { name, hasSpeaker, facts, isShuttingDown } of nodes) {
      const { state, by } = this.members.get(name) ?? {};
      const isGone = !hasSpeaker && (isShuttingDown || (state === "dead" && by !== "pod"));
      const lastMs = isGone ? now : Math.min(before.get(name) ?? now, now + restartLimitMs);
      const untilMs = hasSpeaker && facts?.passesOn ? Infinity : lastMs;
      if (untilMs > now) this.#untilMs.set(name, untilMs);
    }
    return nodes.filter(({ name }) => name === this.own || this.#untilMs.has(name));
  }
}
