import type { InterfaceState } from "./data_plane.ts";
import type { View } from "./part.ts";

/** Returns the interface that carries this node's heartbeats. */
export function heartbeatCardOf({ interfaces, settings }: View<"interfaces">): InterfaceState | undefined {
  return interfaces?.find(({ addresses }) => addresses.includes(settings.memberlistAddress));
}
