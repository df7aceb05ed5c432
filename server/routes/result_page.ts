import type { Change, ConsolePort, ObjectName } from "../ports.ts";
import { objectPath, peerPath } from "../views/paths.ts";

/** The pages that show what the objects of a kind do. */
const lists: Partial<Record<ObjectName["kind"], string>> = {
  Service: "/services",
  IPAddressPool: "/pools",
  L2Advertisement: "/layer2",
  BGPAdvertisement: "/bgp",
  BGPPeer: "/bgp",
};

/** The page on which the result of a write shows. "ineffective": the object was stored, but does not work as written. */
export function pathAfterWrite(
  target: ObjectName,
  what: Change["what"] | "ineffective",
  port: Pick<ConsolePort, "sessions">,
): string {
  const { kind, name } = target;
  const list = lists[kind] ?? "/configuration";
  if (what === "delete") return list;
  if (kind === "Service" || kind === "Node") return objectPath(target);
  // Only this page says why an object is rejected.
  if (what === "ineffective") return "/configuration";
  if (kind === "IPAddressPool") return objectPath(target);
  // A peer has a page only when a speaker has reported a session with it.
  return kind === "BGPPeer" && port.sessions().some(({ peer }) => peer === name) ? peerPath(name) : list;
}
