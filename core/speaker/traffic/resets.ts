import { isEqual } from "#core/equal/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { mergeRanges } from "#core/net/mod.ts";
import { type ResetRules, resetTables, roundNodesMax, type StrayRound } from "#core/traffic/mod.ts";
import { isThrottled } from "../cpu_limit.ts";
import { hasNetAdmin, type Inputs, optionalPart, type ViewOf } from "../part.ts";
import { rulesLimitMs } from "./times.ts";

/** At 100m with 200 addresses, the rules came 2 s late, and 14 s after a return. */
const throttledLateMs = 15_000;
const backoffMaxMs = 30_000;

const inputs = {
  needs: [
    "passingNodes",
    "paths",
    "nodeFacts",
    "netAdmin",
    "applied",
    "config",
    "isSettled",
    "settlingUntilMs",
    "isCutOff",
    "deadNodes",
    "cpuLimitMillicores",
  ],
} as const satisfies Inputs;
type ResetsView = ViewOf<typeof inputs>;

export const delayedResetsPart = optionalPart({
  inputs,
  requests: ["kernel", "startDelayMs"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: { kernel: resetTables({ ranges: [], rounds: [], settlingUntilMs: -Infinity }) },
  create: () => new Resets(),
});

/** Delays the resets of connections that this node does not know, and looks for these connections on the other nodes. */
class Resets {
  /** It stays while the speaker restarts, because the other nodes' rounds lead through this one. */
  kernel: KernelState | undefined;
  /** After a boot this node may not know which one has had its addresses, and would reset that one's connections. */
  startDelayMs: number | undefined;
  #rules: ResetRules | undefined;
  /** From a cut until the cluster has settled. The return needs the same rounds at once, and a busy speaker is late with them. */
  #keepsRounds = false;
  #currentRounds: readonly StrayRound[] = [];
  /** TCP's pauses double, so the first retransmission after a cut may take as long again. It must make its round. */
  readonly #cut = { sinceMs: Infinity, retransmittedByMs: -Infinity };

  decide(view: ResetsView): void {
    const settings = view.settings.netAdmin;
    if (!settings || !view.passingNodes) return;
    const isOn = settings.resetDelayMs > 0 && !view.netAdmin?.ebpfProxy;
    this.startDelayMs = isOn && !view.applied ? rulesLimitMs : undefined;
    const isLate = isThrottled(view);
    this.#keepsRounds = !view.isSettled && (this.#keepsRounds || view.isCutOff);
    const kept = this.#keepsRounds && this.#rules?.rounds.length ? this.#rules.rounds : undefined;
    if (view.changed("nodeFacts", "passingNodes", "paths")) this.#currentRounds = this.#rounds(view);
    // Clients come back before this node knows that it is back, and on a busy node its rules take over a second.
    const isLongCut = view.isCutOff && view.deadNodes.size > 0;
    const afterCutMs = isLongCut ? Math.min(settings.resetDelayMs, throttledLateMs) : undefined;
    const [cut, now] = [this.#cut, view.now.steadyMs];
    if (!view.isCutOff && cut.sinceMs < now)
      cut.retransmittedByMs = now + Math.min(now - cut.sinceMs, backoffMaxMs);
    cut.sinceMs = view.isCutOff ? Math.min(cut.sinceMs, now) : Infinity;
    const rules: ResetRules = {
      ranges: isOn ? mergeRanges(view.config.pools.flatMap(({ ranges }) => ranges)) : [],
      settlingUntilMs: Math.max(view.settlingUntilMs + (isLate ? throttledLateMs : 0), cut.retransmittedByMs),
      firstDelayMs: isLate ? throttledLateMs : afterCutMs,
      rounds: isOn && settings.keepConnectionsMs > 0 ? (kept ?? this.#currentRounds) : [],
      sendsCopy: view.isCutOff && kept && !isEqual(kept, this.#currentRounds),
    };
    if (isEqual(rules, this.#rules)) return;
    this.#rules = rules;
    this.kernel = resetTables(rules);
  }

  /** Nodes follow each other by name. */
  #rounds({ nodeFacts, passingNodes, paths, settings: { nodeName: node } }: ResetsView): StrayRound[] {
    const others = nodeFacts
      .flatMap(({ name, facts }) => (facts?.knowsRounds && passingNodes?.has(name) ? name : []))
      .sort();
    const inOrder = [...others.filter((name) => name > node), ...others.filter((name) => name < node)];
    return paths.links().flatMap(({ subnet, address }) => {
      const gateways = inOrder.flatMap((name) => paths.gatewayTo(name, address) ?? []);
      const [gateway] = gateways;
      return gateway && gateways.length < roundNodesMax
        ? { subnet, gateway, nodes: gateways.length + 1 }
        : [];
    });
  }
}
