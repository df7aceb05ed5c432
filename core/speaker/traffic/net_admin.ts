/*
 * The part "net-admin" of the speaker. It finds out whether this node's nftables rules are installed and in effect. If
 * so, it publishes the fact `passesOn`, which tells the other nodes that they may forward packets to this one.
 */
import type { NetAdminState, SpeakerState } from "#core/cluster/mod.ts";
import { type Handlers, hasNetAdmin, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { Bypass } from "./bypass.ts";

/** The parts without whose rules this node cannot handle the packets that other nodes forward to it. */
const receivingParts = ["forwarding", "path-probes", "delayed-resets"];

const inputs = {
  needs: ["kernelResults", "stoppedFeatures"],
  consults: ["answeredChecks", "removedTrafficTables", "deadPodsError", "avoidsInsideCluster"],
} as const satisfies Inputs;
type NetAdminView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "net-admin". core/speaker/part.ts explains parts and their inputs. */
export const netAdminPart = optionalPart({
  inputs,
  provides: { netAdmin: undefined },
  from: "waiting",
  isEnabled: hasNetAdmin,
  whenStopped: {
    actions: () => [{ do: "set-facts", facts: { passesOn: undefined } }],
    // Without this field the controller would conclude that the speaker lacks NET_ADMIN.
    report: (settings) => ({ netAdmin: flagsOf(settings) }),
  },
  staysInSafeMode: true,
  create: ({ settings }) => new NetAdmin(settings),
});

class NetAdmin {
  #state: NetAdminState;
  readonly #bypass = new Bypass();
  #canForward = false;

  constructor(settings: SpeakerSettings) {
    this.#state = flagsOf(settings);
  }

  readonly handles: Handlers<NetAdminView> = {
    "checks-counted": ({ count }, view) => {
      if (this.#state.problem === undefined)
        this.#bypass.counted(
          { count, answers: view.answeredChecks, removedTables: view.removedTrafficTables },
          view.now.steadyMs,
        );
      return this.#change({ ebpfProxy: this.#bypass.isBypassed ? "a proxy" : undefined }, view);
    },
  };

  decide(view: NetAdminView): Yields {
    const { parts, lacking } = view.kernelResults;
    const lacksDup = lacking.includes("passing") || undefined;
    const results = [lacksDup ? "done" : parts["serve-from"], ...receivingParts.map((name) => parts[name])];
    return this.#change({ problem: results.find((each) => typeof each === "object")?.error, lacksDup }, view);
  }

  results(): Pick<ProvidedValues, "netAdmin"> {
    return { netAdmin: this.#state };
  }

  report({ deadPodsError, avoidsInsideCluster }: NetAdminView): Partial<SpeakerState> {
    return {
      netAdmin: { ...this.#state, deadPodsError, avoidsInsideCluster: avoidsInsideCluster || undefined },
    };
  }

  *#change(change: Partial<NetAdminState>, { kernelResults, stoppedFeatures }: NetAdminView): Yields {
    const state = { ...this.#state, ...change };
    const isWorking = !(state.problem ?? state.ebpfProxy ?? state.lacksDup);
    // A starting speaker requests the rules of "serve-from" last, when it has probed its paths.
    const hasRules = kernelResults.parts["serve-from"] !== undefined;
    const passesOn = hasRules && isWorking && !receivingParts.some((name) => stoppedFeatures.has(name));
    if (passesOn !== this.#canForward) yield { do: "set-facts", facts: { passesOn: passesOn || undefined } };
    this.#canForward = passesOn;
    this.#state = state;
  }
}

function flagsOf({ netAdmin }: SpeakerSettings): NetAdminState {
  const { keepConnectionsMs = 0, resetDelayMs, avoidsDeadNodes } = netAdmin ?? {};
  return { keepConnectionsMs, resetDelayMs, avoidsDeadNodes: avoidsDeadNodes || undefined };
}
