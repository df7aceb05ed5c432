/* UDP has no reset, so a flow would stay with its dead Pod for as long as it sends. Its conntrack entry must be deleted, once. */
import type { FlowSelection } from "#core/kernel/mod.ts";
import type { SteeredService } from "#core/traffic/mod.ts";

export class DeadUdpFlows {
  /** The flows to dead Pods, by the address that their clients call. */
  readonly #byDestination = new Map<string, readonly FlowSelection[]>();
  readonly #undeleted = new Set<FlowSelection>();

  /** Takes the Services of an address after a change. */
  update(destination: string, services: readonly SteeredService[]): void {
    const before = this.#byDestination.get(destination) ?? [];
    const groups = services.flatMap(({ groups }) => groups).filter(({ protocol }) => protocol === "udp");
    const deadPods = new Set(groups.flatMap(({ dead }) => dead));
    const flows = before.filter(({ replySource = "" }) => deadPods.delete(replySource));
    for (const flow of before) if (!flows.includes(flow)) this.#undeleted.delete(flow);
    for (const replySource of deadPods) {
      const flow: FlowSelection = { protocol: "udp", destination, replySource };
      flows.push(flow);
      this.#undeleted.add(flow);
    }
    if (flows.length > 0) this.#byDestination.set(destination, flows);
    else this.#byDestination.delete(destination);
  }

  /** Returns the flows that have not been returned before. */
  takeUndeleted(): FlowSelection[] {
    const flows = [...this.#undeleted];
    this.#undeleted.clear();
    return flows;
  }
}
