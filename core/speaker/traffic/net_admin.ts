import type { NetAdminState } from "#core/cluster/mod.ts";
import type { Handlers, Part, Results, View, Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import { Bypass } from "./bypass.ts";

/** Whether the speaker's rules are in place and in effect, so that other nodes may pass packets to this one. */
export class NetAdmin implements Part {
  #state: NetAdminState | undefined;
  readonly #bypass = new Bypass();
  #hadBuckets = false;
  #passesOn = false;

  constructor({ netAdmin }: SpeakerSettings) {
    this.#state = netAdmin && {
      keepConnectionsMs: netAdmin.keepConnectionsMs,
      resetDelayMs: netAdmin.resetDelayMs,
      avoidsDeadNodes: netAdmin.avoidsDeadNodes || undefined,
    };
  }

  readonly handles: Handlers = {
    kernel: ({ parts, lacking }) => {
      const lacksDup = lacking.includes("passing") || undefined;
      this.#hadBuckets ||= parts.buckets !== undefined;
      const results = [lacksDup ? "done" : parts.buckets, parts.counters, parts.probes, parts.resets];
      return this.#change({ problem: results.find((each) => typeof each === "object")?.error, lacksDup });
    },
    "checks-counted": ({ count }, { now, answeredChecks }) => {
      if (this.#state?.problem === undefined) this.#bypass.counted(count, answeredChecks, now.steadyMs);
      return this.#change({ ebpfProxy: this.#bypass.isBypassed ? "a proxy" : undefined });
    },
  };

  decide({ deadPodsError }: View): Yields {
    return this.#change({ deadPodsError });
  }

  results(): Pick<Results, "netAdmin"> {
    return { netAdmin: this.#state };
  }

  readonly report = this.results;

  *#change(change: Partial<NetAdminState>): Yields {
    if (!this.#state) return;
    const state = { ...this.#state, ...change };
    const passesOn = this.#hadBuckets && !(state.problem ?? state.ebpfProxy ?? state.lacksDup);
    if (passesOn !== this.#passesOn) yield { do: "set-facts", facts: { passesOn: passesOn || undefined } };
    this.#passesOn = passesOn;
    this.#state = state;
  }
}
