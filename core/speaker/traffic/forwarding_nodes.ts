/*
 * The part "forwarding-nodes" of the speaker. It keeps the list of nodes that accept forwarded packets. Those are the
 * nodes that report working rules (the fact `passesOn`), including nodes whose speaker is restarting.
 */
import { joinDelayMs, restartLimitMs, rulesLimitMs, type SteadyMs } from "#core/time/mod.ts";
import { forwardsOnRequest, hasNetAdmin, type Inputs, optionalPart, type ViewOf } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

const inputs = { needs: ["nodeFacts", "deadNodes", "probing", "phase"] } as const satisfies Inputs;
type NodesView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "forwarding-nodes". core/speaker/part.ts explains parts and their inputs. */
export const forwardingNodesPart = optionalPart({
  inputs,
  provides: { forwardingNodes: new Set(), joiningNodes: new Set() },
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  staysInSafeMode: forwardsOnRequest,
  create: () => new ForwardingNodes(),
});

class ForwardingNodes {
  /** Until when each node accepts forwarded packets. The time is Infinity while its speaker reports working rules. */
  readonly #untilMs = new Map<string, SteadyMs>();
  readonly #joiningUntilMs = new Map<string, SteadyMs>();
  #isKnown = false;
  #waitsUntil: SteadyMs | undefined;

  results(): Pick<ProvidedValues, "forwardingNodes" | "joiningNodes"> {
    return {
      forwardingNodes: this.#isKnown ? new Set(this.#untilMs.keys()) : undefined,
      joiningNodes: new Set(this.#joiningUntilMs.keys()),
    };
  }

  nextDeadline(): SteadyMs {
    if (!this.#isKnown) return this.#waitsUntil ?? Infinity;
    return Math.min(...this.#untilMs.values(), ...this.#joiningUntilMs.values());
  }

  decide(view: NodesView): void {
    if (!this.#isKnown && this.#awaitsProbes(view)) return;
    const now = view.now.steadyMs;
    const before = new Map(this.#untilMs);
    this.#untilMs.clear();
    for (const { name, hasSpeaker, facts, isShuttingDown } of view.nodeFacts) {
      const isGone = !hasSpeaker && (isShuttingDown || view.deadNodes.has(name));
      const lastMs = isGone ? now : Math.min(before.get(name) ?? now, now + restartLimitMs);
      const untilMs = hasSpeaker && facts?.passesOn ? Infinity : lastMs;
      if (untilMs <= now) continue;
      this.#untilMs.set(name, untilMs);
      if (!before.has(name) && this.#isKnown) this.#joiningUntilMs.set(name, now + joinDelayMs);
    }
    this.#isKnown = true;
    for (const [name, untilMs] of this.#joiningUntilMs) if (untilMs <= now) this.#joiningUntilMs.delete(name);
  }

  /** The previous speaker's forwarding rules stay until this one has probed its paths, or begins to announce. */
  #awaitsProbes({ probing, phase, now }: NodesView): boolean {
    this.#waitsUntil ??= now.steadyMs + rulesLimitMs;
    return probing.awaited.size > 0 && phase !== "starting" && now.steadyMs < this.#waitsUntil;
  }
}
