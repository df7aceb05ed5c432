import { isEqual } from "#core/cluster/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { mergeRanges } from "#core/net/mod.ts";
import { type ResetRules, type Round, resetTables, roundNodesMax } from "#core/traffic/mod.ts";
import type { NetAdminSettings, Part, View } from "../part.ts";
import type { Traffic } from "./traffic.ts";

/** Delays the resets of connections that this node does not know, and looks for these connections on the other nodes. */
export class Resets implements Part {
  #rules: ResetRules | undefined;
  #wanted: KernelState | undefined;

  constructor(
    private readonly node: string,
    private readonly settings: NetAdminSettings | undefined,
    private readonly traffic: Pick<Traffic, "state" | "paths" | "isPassing" | "knowsNodes">,
  ) {}

  kernel(): KernelState | undefined {
    return this.#wanted;
  }

  /** The other nodes' rounds lead through this one while its speaker restarts. */
  leftBehind(): KernelState | undefined {
    return this.#wanted;
  }

  decide(view: View): void {
    const { settings, traffic } = this;
    if (!settings || !traffic.knowsNodes) return;
    const isOn = settings.resetDelayMs > 0 && !traffic.state?.ebpfProxy;
    const rules: ResetRules = {
      ranges: isOn ? mergeRanges(view.config.pools.flatMap(({ ranges }) => ranges)) : [],
      settlingUntilMs: view.settlingUntilMs,
      rounds: isOn && settings.keepConnectionsMs > 0 ? this.#rounds(view) : [],
    };
    if (isEqual(rules, this.#rules)) return;
    this.#rules = rules;
    this.#wanted = resetTables(rules);
  }

  /** Nodes follow each other by name. */
  #rounds({ nodeFacts }: View): Round[] {
    const { node, traffic } = this;
    const others = nodeFacts
      .flatMap(({ name, facts }) => (facts?.knowsRounds && traffic.isPassing(name) ? name : []))
      .sort();
    const inOrder = [...others.filter((name) => name > node), ...others.filter((name) => name < node)];
    return traffic.paths.links().flatMap(({ subnet, address }) => {
      const gateways = inOrder.flatMap((name) => traffic.paths.gatewayTo(name, address) ?? []);
      const [gateway] = gateways;
      return gateway && gateways.length < roundNodesMax
        ? { subnet, gateway, nodes: gateways.length + 1 }
        : [];
    });
  }
}
