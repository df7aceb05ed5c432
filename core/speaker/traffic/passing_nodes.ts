import type { NodeFacts } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { restartLimitMs } from "./times.ts";

/** A node that joins gets new connections only after this time: by then every other node looks for them there. */
export const joinDelayMs = 2_000;

/** The nodes that packets can be passed to: those whose rules are in place, also while their speaker restarts. */
export class PassingNodes {
  /** Infinity while its speaker says so. */
  readonly #untilMs = new Map<string, SteadyMs>();
  readonly #joiningUntilMs = new Map<string, SteadyMs>();
  #isFirst = true;

  constructor(private readonly own: string) {}

  /** Undefined before the first {@link among}. */
  get names(): ReadonlySet<string> | undefined {
    return this.#isFirst ? undefined : new Set(this.#untilMs.keys());
  }

  nextDeadline(): SteadyMs {
    return Math.min(...this.#untilMs.values(), ...this.#joiningUntilMs.values());
  }

  /** With this node. One that has just joined is listed without `passesOn`, so that it has no weight yet. */
  among(nodes: readonly NodeFacts[], dead: ReadonlySet<string>, now: SteadyMs): NodeFacts[] {
    const before = new Map(this.#untilMs);
    this.#untilMs.clear();
    for (const { name, hasSpeaker, facts, isShuttingDown } of nodes) {
      const isGone = !hasSpeaker && (isShuttingDown || dead.has(name));
      const lastMs = isGone ? now : Math.min(before.get(name) ?? now, now + restartLimitMs);
      const untilMs = hasSpeaker && facts?.passesOn ? Infinity : lastMs;
      if (untilMs <= now) continue;
      this.#untilMs.set(name, untilMs);
      if (!before.has(name) && !this.#isFirst) this.#joiningUntilMs.set(name, now + joinDelayMs);
    }
    this.#isFirst = false;
    for (const [name, untilMs] of this.#joiningUntilMs) if (untilMs <= now) this.#joiningUntilMs.delete(name);
    return nodes
      .filter(({ name }) => name === this.own || this.#untilMs.has(name))
      .map((node) =>
        node.facts && this.#joiningUntilMs.has(node.name)
          ? { ...node, facts: { ...node.facts, passesOn: undefined } }
          : node,
      );
  }
}
