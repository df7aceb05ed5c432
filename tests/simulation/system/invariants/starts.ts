import { incidentsFormat } from "#controller/mod.ts";
import type { Write } from "../world/api.ts";

/**
 * Follows the Services that the stored incidents show as starting. A Service that no node can check ends its start with time alone
 * (core/incidents/first_answers.ts), so that one write may come after the cluster has recovered.
 */
export class RecordedStarts {
  #open = new Set<string>();

  /** Takes every write, and returns whether it has ended a start. */
  endsOne({ path, body }: Write): boolean {
    if (!path.endsWith(`/${incidentsFormat.configMap}`)) return false;
    const { binaryData = {} } = JSON.parse(body ?? "{}");
    const spans = Object.values<string>(binaryData).flatMap(
      (text) => incidentsFormat.decode(text).planned ?? [],
    );
    const before = this.#open;
    this.#open = new Set(
      spans.flatMap(({ kind, name, isOpen }) => (kind === "starting" && isOpen ? name : [])),
    );
    return !before.isSubsetOf(this.#open);
  }
}
