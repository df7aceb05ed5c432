/*
 * The part "kernel" of the speaker. It collects the nftables tables and routes that the other parts want into one
 * "set-kernel" action for the driver, and tells the parts the result.
 *
 * It also renews the rule timeout. Rules that could do harm without a speaker act only while the nftables set `lease`
 * has an element, and that element expires unless a speaker renews it.
 */
import type { KeptInKernel, SpeakerState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  emptied,
  hasLease,
  isAbsent,
  isEmpty,
  type KernelState,
  noRouting,
  withLease,
} from "#core/kernel/mod.ts";
import { restartLimitMs, rulesRenewedEveryMs, type SteadyMs } from "#core/time/mod.ts";
import { type Clients, clientsOf, withClients } from "#core/traffic/mod.ts";
import { type EventOf, type FoundAreas, type KernelArea, log } from "./events.ts";
import { type Handlers, type Inputs, optionalPart, type ViewOf, type Yields } from "./part.ts";
import type { SpeakerSettings } from "./settings.ts";
import type { AppliedState, KernelRequest, ProvidedValues } from "./values.ts";

/** The desired kernel state of each part, by the part's name. */
type DesiredStates = ReadonlyMap<string, KernelState | undefined>;

const noResults: ProvidedValues["kernelResults"] = { parts: {}, lacking: [] };

const inputs = {
  needs: ["kernel", "kernelReads", "found", "config", "interfaces", "nodes"],
  consults: ["isSafeMode"],
} as const satisfies Inputs;
type KernelView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "kernel". core/speaker/part.ts explains parts and their inputs. */
export const kernelPart = optionalPart({
  inputs,
  provides: { found: {}, applied: new Map(), kernelResults: noResults, kernelAwaitedSince: Infinity },
  from: "waiting",
  // Nothing is removed. The rules that can do harm stop acting by themselves, because their timeout is no longer
  // renewed.
  whenStopped: { actions: () => [{ do: "set-kernel", wanted: {}, reads: [], revision: 0 }] },
  staysInSafeMode: true,
  create: ({ settings }) => new WantedKernel(settings),
});

class WantedKernel {
  /** The rules outlast the speaker by this time, in which other nodes may still forward packets to this one. */
  readonly #restartMs: number;
  #revision = 0;
  /** The states that were sent to the driver by revision, beginning with the last complete one. */
  readonly #sent = new Map<number, { states: DesiredStates; at: SteadyMs }>();
  /** The last revision for which each part has a result, and the last one for which all have. */
  readonly #triedRevisions = new Map<string, number>();
  #completeRevision = 0;
  #applied: ReadonlyMap<string, AppliedState> = new Map();
  #results = noResults;
  /**
   * Caches each state with its client interfaces and rule timeout filled in, because the driver skips the comparison of
   * a table that is the same object.
   */
  #filledIn = new WeakMap<KernelState, KernelState>();
  #areas: readonly KernelArea[] = [];
  #found: FoundAreas = {};
  #clients: Clients | undefined;
  #renewAt: SteadyMs = -Infinity;
  #hasRuleTimeout = false;
  #isUninstalled = false;

  constructor({ standInMs = 0 }: SpeakerSettings) {
    this.#restartMs = Math.max(restartLimitMs, standInMs);
  }

  readonly handles: Handlers<KernelView> = {
    "kernel-found": ({ found }) => {
      this.#found = { ...this.#found, ...found };
    },
    kernel: (event, view) => this.#noteResults(event, view),
    // These states stay in the kernel after shutdown, unless the product then turns out to be uninstalled.
    "bgp-stopped": (_, view) =>
      this.#isUninstalled ? [] : this.#want(view, leftBehind(view), [], view.now.steadyMs),
    uninstalled: (_, view) => {
      this.#isUninstalled = true;
      const states = desiredStatesOf(view, ({ state }) => state && emptied(state));
      return this.#want(view, states, [], this.#renewAt);
    },
  };

  results(): Pick<ProvidedValues, "found" | "applied" | "kernelResults" | "kernelAwaitedSince"> {
    return {
      found: this.#found,
      applied: this.#applied,
      kernelResults: this.#results,
      kernelAwaitedSince: this.#sent.get(this.#completeRevision + 1)?.at ?? Infinity,
    };
  }

  report({ isSafeMode }: KernelView): Partial<SpeakerState> {
    return { safeMode: isSafeMode ? [...this.#applied].flatMap(keptInKernel) : undefined };
  }

  nextDeadline(): SteadyMs {
    return this.#hasRuleTimeout ? this.#renewAt : Infinity;
  }

  decide(view: KernelView): Yields {
    const { config, interfaces = [], nodes, found, kernelReads, now } = view;
    let clients = this.#clients;
    if (found.links && view.takeChanged("config", "interfaces", "nodes", "found")) {
      const internalIPs = [...nodes.values()].flatMap((node) => node.internalIPs);
      clients = clientsOf({ links: found.links, interfaces, config, internalIPs });
    }
    const areas = [...new Set([...kernelReads.values()].flat())];
    const renewAt = now.steadyMs >= this.#renewAt ? now.steadyMs + rulesRenewedEveryMs : this.#renewAt;
    const states = desiredStatesOf(view, ({ state }) => state);
    return this.#want(view, states, areas, renewAt, clients);
  }

  /** Whether any rules or routes would stay in the kernel after shutdown. */
  leavesSomething(view: KernelView): boolean {
    return [...leftBehind(view).values()].some((state) => !isEmpty(state ?? {}));
  }

  *#noteResults(
    { revision, parts, pending = [], lacking }: EventOf<"kernel">,
    { kernel }: KernelView,
  ): Yields {
    // A starting speaker must not seem ready after the first of its tables.
    if (pending.every((name) => name in parts)) this.#results = { parts, lacking };
    for (const name of kernel.keys()) {
      if (pending.includes(name) || revision < (this.#triedRevisions.get(name) ?? 0)) continue;
      this.#triedRevisions.set(name, revision);
      const before = this.#applied.get(name);
      const state = this.#sent.get(revision)?.states.get(name);
      const error = typeof parts[name] === "object" ? parts[name].error : undefined;
      if (error !== undefined && error !== before?.error)
        yield log("warn", "cannot change the kernel", { part: name, error });
      if (state !== before?.state || error !== before?.error)
        this.#applied = new Map(this.#applied).set(name, { state, error });
    }
    this.#completeRevision = Math.min(...kernel.keys().map((name) => this.#triedRevisions.get(name) ?? 0));
    for (const earlier of this.#sent.keys()) if (earlier < this.#completeRevision) this.#sent.delete(earlier);
  }

  *#want(
    { now }: KernelView,
    states: DesiredStates,
    reads: readonly KernelArea[],
    renewAt: SteadyMs,
    clients = this.#clients,
  ): Yields {
    const before = this.#sent.get(this.#revision)?.states;
    const isSame = states.entries().every(([name, state]) => state === before?.get(name));
    const hasNewTimeoutOrClients = renewAt !== this.#renewAt || !isEqual(clients, this.#clients);
    if (hasNewTimeoutOrClients) this.#filledIn = new WeakMap();
    this.#clients = clients;
    if (isSame && !(hasNewTimeoutOrClients && this.#hasRuleTimeout) && isEqual(reads, this.#areas)) return;
    this.#sent.set(++this.#revision, { states, at: now.steadyMs });
    // An area that is no longer watched is dropped, because it would be out of date when it is needed again.
    this.#found = Object.fromEntries(reads.map((area) => [area, this.#found[area]])) as FoundAreas;
    this.#areas = reads;
    this.#renewAt = renewAt;
    const wanted: Record<string, KernelState> = {};
    for (const [name, state] of states)
      if (state)
        wanted[name] = this.#filledIn.getOrInsertComputed(state, () =>
          withLease(withClients(state, clients), renewAt + this.#restartMs),
        );
    this.#hasRuleTimeout = Object.values(wanted).some(hasLease);
    yield { do: "set-kernel", wanted, reads, revision: this.#revision };
  }
}

function desiredStatesOf(
  { kernel }: KernelView,
  stateOf: (request: KernelRequest) => KernelState | undefined,
): DesiredStates {
  return new Map(Array.from(kernel, ([name, request]) => [name, stateOf(request)]));
}

function leftBehind(view: KernelView): DesiredStates {
  return desiredStatesOf(view, (request) => request.leftBehind(view.now.steadyMs));
}

/** A state that the kernel has refused is listed even if it is empty, because the earlier one may still be there. */
function keptInKernel([feature, { state = {}, error }]: [string, AppliedState]): KeptInKernel[] {
  const { tables = new Map(), main = noRouting, policy = noRouting } = state;
  if (isEmpty(state) && error === undefined) return [];
  return [
    {
      feature,
      tables: [...tables].flatMap(([name, table]) => (isAbsent(table) ? [] : name)),
      routes: main.routes.length + policy.routes.length,
      routingRules: policy.rules.length,
      error,
    },
  ];
}
