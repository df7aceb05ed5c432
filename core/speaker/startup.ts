/*
 * The part "startup" of the speaker. It leads a new speaker through the phases below, so that it announces nothing
 * before it is ready. The previous announcing nodes keep answering until the phase "starting".
 *
 * - waiting: The caches are filling, and the live speakers are not known yet. If the speaker announced now, this node
 *   and its backup node would both answer.
 * - joining: The speaker waits for the other speakers' facts, which say who can run the delivery check for this node,
 *   and who accepts forwarded packets.
 * - checking: Other parts delay the start until the node's networks are tested, and its service proxy and nftables rules work.
 * - starting: The speaker makes its first decision, about addresses that were most likely announced before. This lasts
 *   until the next tick.
 * - running: The speaker works normally.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod. A stand-in is a speaker that answers
 * ARP and NDP on behalf of a node whose speaker restarts.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import { log } from "./events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "./part.ts";
import type { ProvidedValues, SpeakerPhase } from "./values.ts";

const inputs = {
  needs: ["phase", "isSynced", "isRingReady", "reported", "nodeFacts", "decision", "startDelayMs"],
  consults: ["announcements", "members", "nodes", "isStopped"],
} as const satisfies Inputs;
type StartupView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "startup". core/speaker/part.ts explains parts and their inputs. */
export const startupPart = essentialPart({
  inputs,
  provides: ["phase"],
  from: "waiting",
  create: () => new Startup(),
});

class Startup {
  #phase: SpeakerPhase = "waiting";
  #since: SteadyMs = 0;
  #endsAt: SteadyMs = Infinity;

  readonly handles: Handlers<StartupView> = {
    // The phase ends only in the next tick, because the first routes are reported in between.
    tick: (_, { isStopped }) => {
      if (this.#phase !== "starting" || isStopped) return [];
      this.#phase = "running";
      return [{ do: "delete-old-statuses" }];
    },
  };

  results(): Pick<ProvidedValues, "phase"> {
    return { phase: this.#phase };
  }

  get isIdle(): boolean {
    return this.#phase !== "joining";
  }

  nextDeadline(): SteadyMs {
    return this.#phase === "starting" ? -Infinity : this.#endsAt;
  }

  /**
   * Whether this speaker has yet to take its addresses. A rolling update must not stop the next speaker until then,
   * because that one may still be answering on this node's behalf.
   */
  isTakingOver({ members, reported, settings }: StartupView): boolean {
    if (this.#phase !== "starting" && this.#phase !== "running") return true;
    return members
      .list()
      .some(({ node, state }) => state === "alive" && reported.last(node)?.standsInFor === settings.nodeName);
  }

  *decide(view: StartupView): Yields {
    const { phase, now } = view;
    this.#endsAt = this.#endOf(view);
    if (now.steadyMs < this.#endsAt) return;
    this.#since = now.steadyMs;
    this.#phase = phase === "waiting" ? "joining" : phase === "joining" ? "checking" : "starting";
    if (this.#phase === "starting")
      yield log("info", "caches complete", {
        services: view.announcements.serviceCount,
        nodes: view.nodes.size,
      });
  }

  #endOf(view: StartupView): SteadyMs {
    const { phase, settings, now } = view;
    if (phase === "starting" || phase === "running") return Infinity;
    if (phase === "waiting")
      return view.isSynced && (view.isRingReady || !settings.hasDataPlane) ? -Infinity : Infinity;
    if (!settings.hasDataPlane) return -Infinity;
    if (phase === "checking") return this.#since + Math.max(0, ...view.startDelayMs.values());
    const factsDueAt = view.reported.nextDeadline(now.steadyMs);
    return view.announcements.serviceCount > 0 && factsDueAt < Infinity ? factsDueAt : -Infinity;
  }
}
