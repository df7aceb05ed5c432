/*
 * The phases of a speaker. The previous announcers go on answering until the fourth.
 *
 * waiting    until the caches are complete and the live speakers are known; otherwise this node and its backup would both answer
 * joining    until their facts tell which speakers can check this node, and which take packets from it
 * checking   until no part delays the start, so that the node takes no address before its proxy and its rules work
 * starting   the first decision, about addresses that were most likely announced before; it lasts until the next tick
 */
import type { SteadyMs } from "#core/time/mod.ts";
import { log } from "./events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "./part.ts";
import type { ProvidedValues, SpeakerPhase } from "./values.ts";

const inputs = {
  needs: ["phase", "isSynced", "isRingSettled", "reported", "nodeFacts", "decision", "startDelayMs"],
  consults: ["announcements", "members", "nodes", "isStopped"],
} as const satisfies Inputs;
type StartupView = ViewOf<typeof inputs>;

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
    // Not earlier: the first routes are reported in between.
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

  /** Whether it has not taken its addresses yet. An update must not stop the next speaker, which may be its stand-in. */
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
      return view.isSynced && (view.isRingSettled || !settings.hasDataPlane) ? -Infinity : Infinity;
    if (!settings.hasDataPlane || !(settings.checksDelivery || settings.netAdmin)) return -Infinity;
    if (phase === "checking") return this.#since + Math.max(0, ...view.startDelayMs.values());
    const factsDueAt = view.reported.nextDeadline(now.steadyMs);
    return view.announcements.serviceCount > 0 && factsDueAt < Infinity ? factsDueAt : -Infinity;
  }
}
