import type { NodeFacts } from "#core/cluster/mod.ts";
import type { ClientWatch, ClientWatches } from "#core/delivery/mod.ts";
import type { SpeakerAction } from "./events.ts";

/** Returns the action that replaces a part's watches of the Services' clients. None of the `nodes` counts as a client. */
export function watchClients(
  part: ClientWatches["part"],
  watches: readonly ClientWatch[],
  nodes: readonly NodeFacts[],
): SpeakerAction {
  return { do: "watch-clients", part, watches, nodeMacs: nodes.flatMap(({ facts }) => facts?.macs ?? []) };
}
