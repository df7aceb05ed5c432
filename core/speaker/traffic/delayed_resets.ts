/*
 * The part "delayed-resets" of the speaker. It requests the nftables rules that hold back TCP resets for connections
 * without a conntrack entry on this node, and that search the other nodes for those connections. It decides how long
 * resets are held back, and which node is next in the search. core/traffic/reset_rules.ts explains the method.
 */

import { isEqual } from "#core/equal/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { mergeRanges } from "#core/net/mod.ts";
import { rulesLimitMs, throttledLateMs } from "#core/time/mod.ts";
import { type ClusterSearch, type ResetRules, resetTables, searchNodesMax } from "#core/traffic/mod.ts";
import { isThrottled } from "../cpu_limit.ts";
import { hasNetAdmin, type Inputs, optionalPart, type ViewOf } from "../part.ts";

const backoffMaxMs = 30_000;

const inputs = {
  needs: [
    "forwardingNodes",
    "paths",
    "nodeFacts",
    "netAdmin",
    "applied",
    "config",
    "isHoldDownOver",
    "holdDownUntilMs",
    "isIsolated",
    "deadNodes",
    "cpuLimitMillicores",
  ],
} as const satisfies Inputs;
type ResetsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "delayed-resets". core/speaker/part.ts explains parts and their inputs. */
export const delayedResetsPart = optionalPart({
  inputs,
  requests: ["kernel", "startDelayMs"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: { kernel: resetTables({ ranges: [], searches: [], holdDownUntilMs: -Infinity }) },
  create: () => new DelayedResets(),
});

class DelayedResets {
  /** The rules stay while the speaker restarts, because the other nodes' searches lead through this node. */
  kernel: KernelState | undefined;
  /**
   * The speaker waits for these rules at its start. After a boot, it may not know which node has had its addresses, and
   * would reset that node's connections.
   */
  startDelayMs: number | undefined;
  #rules: ResetRules | undefined;
  /**
   * True from the start of an isolation until the hold-down ends. The previous searches are kept in that time, because
   * they are needed as soon as the node returns, and a busy speaker would install them too late.
   */
  #keepsSearches = false;
  #currentSearches: readonly ClusterSearch[] = [];
  /**
   * Clients back off exponentially, so the first retransmission after an isolation may take as long as the isolation
   * did. Resets are held back until then.
   */
  readonly #isolation = { sinceMs: Infinity, retransmittedByMs: -Infinity };

  decide(view: ResetsView): void {
    const settings = view.settings.netAdmin;
    if (!settings || !view.forwardingNodes) return;
    const isOn = settings.resetDelayMs > 0 && !view.netAdmin?.ebpfProxy;
    this.startDelayMs = isOn && !view.applied ? rulesLimitMs : undefined;
    const isLate = isThrottled(view);
    this.#keepsSearches = !view.isHoldDownOver && (this.#keepsSearches || view.isIsolated);
    const kept = this.#keepsSearches && this.#rules?.searches.length ? this.#rules.searches : undefined;
    if (view.takeChanged("nodeFacts", "forwardingNodes", "paths"))
      this.#currentSearches = this.#searches(view);
    // Clients return before this node knows that it is reachable again, and a busy node needs over a second for new
    // rules.
    const isLongIsolation = view.isIsolated && view.deadNodes.size > 0;
    const afterIsolationMs = isLongIsolation ? Math.min(settings.resetDelayMs, throttledLateMs) : undefined;
    const [isolation, now] = [this.#isolation, view.now.steadyMs];
    if (!view.isIsolated && isolation.sinceMs < now)
      isolation.retransmittedByMs = now + Math.min(now - isolation.sinceMs, backoffMaxMs);
    isolation.sinceMs = view.isIsolated ? Math.min(isolation.sinceMs, now) : Infinity;
    const rules: ResetRules = {
      ranges: isOn ? mergeRanges(view.config.pools.flatMap(({ ranges }) => ranges)) : [],
      holdDownUntilMs: Math.max(
        view.holdDownUntilMs + (isLate ? throttledLateMs : 0),
        isolation.retransmittedByMs,
      ),
      firstDelayMs: isLate ? throttledLateMs : afterIsolationMs,
      searches: isOn && settings.keepConnectionsMs > 0 ? (kept ?? this.#currentSearches) : [],
      sendsCopy: view.isIsolated && kept && !isEqual(kept, this.#currentSearches),
    };
    if (isEqual(rules, this.#rules)) return;
    this.#rules = rules;
    this.kernel = resetTables(rules);
  }

  /** Returns the search for each link. It visits the nodes in the order of their names. */
  #searches({
    nodeFacts,
    forwardingNodes,
    paths,
    settings: { nodeName: node },
  }: ResetsView): ClusterSearch[] {
    const others = nodeFacts.flatMap(({ name }) => (forwardingNodes?.has(name) ? name : [])).sort();
    const inOrder = [...others.filter((name) => name > node), ...others.filter((name) => name < node)];
    return paths.links().flatMap(({ subnet, address }) => {
      const gateways = inOrder.flatMap((name) => paths.gatewayTo(name, address) ?? []);
      const [gateway] = gateways;
      return gateway && gateways.length < searchNodesMax
        ? { subnet, gateway, nodes: gateways.length + 1 }
        : [];
    });
  }
}
