/*
 * Decides which targets the delivery check (core/delivery/check_table.ts) has on this node for a Service, and how each is
 * checked. A target is one address on one path: through this node to a Pod, by ARP or NDP to this node, or through a BGP
 * router.
 */

import type { NodeFacts } from "#core/cluster/mod.ts";
import {
  type CheckPlan,
  type CheckRow,
  clusterIpServices,
  leadingMax,
  type WantedRow,
} from "#core/delivery/mod.ts";
import type { Cell, Table } from "#core/table/mod.ts";
import type { View } from "../part.ts";
import { type CheckingNodes, checkOf, linkCheckOf, whyUncheckable } from "./check_paths.ts";
import { type Router, routerTarget } from "./router_paths.ts";
import type { DeliverySample } from "./sample.ts";

/** What the targets depend on besides the speaker's values. */
export interface RowSources {
  readonly sample: DeliverySample;
  readonly routers: Cell<readonly Router[]>;
  /** The nodes with a BGP session whose names come before this node's. */
  readonly routingBefore: Cell<readonly NodeFacts[] | undefined>;
  /** Each Service's addresses that fail the check on some node, once for each such node. */
  readonly failing: Table<readonly string[]>;
  nodes: CheckingNodes | undefined;
}

/** Returns the targets that the Service should have now. `present` are those that it has. */
export function wantedRows(
  service: string,
  present: readonly CheckRow[],
  sources: RowSources,
  view: View<"announcements" | "layer2" | "routes">,
): WantedRow[] {
  const { announcements, layer2, routes, settings, now } = view;
  const { sample, routers, failing, routingBefore } = sources;
  if (clusterIpServices(settings.namespace).includes(service))
    return (announcements.known(service).view?.clusterIPs ?? [])
      .filter((text) => sample.families.has(text.includes(":")))
      .map((address) => ({ address, path: "node", role: "cluster-ip", tenant: service }));
  const addresses = announcements.addressesOf(service);
  const isRouted = routes.isAnnounced(service);
  const routing = () =>
    routingBefore
      .get()
      ?.values()
      .filter((node) => announcements.isRoutedBy(service, node));
  const isLeading =
    isRouted &&
    routing()
      ?.drop(leadingMax - 1)
      .next().done;
  return addresses.flatMap((address): WantedRow[] => {
    const isIpv6 = address.includes(":");
    const isFirst = address === addresses.find((each) => each.includes(":") === isIpv6);
    const record = layer2.ofService(service).find((each) => each.address === address);
    const isAnswered = record?.state === "announced" && !record.standIn;
    const role = isAnswered || isLeading ? "leading" : isRouted ? "following" : "standby";
    const own = {
      address,
      path: "node",
      role,
      tenant: isFirst ? sample.tenants.get(service) : undefined,
    } as const;
    const hasFailed = (path: WantedRow["path"]): boolean =>
      present.some((row) => row.address === address && row.path === path && row.hold?.isRecent(now.steadyMs));
    // An address that leaves another node may come to this one.
    const mayCome =
      (failing.get(service)?.includes(address) || hasFailed("node")) && announcements.isCandidate(service);
    const link = {
      address,
      path: "link",
      role: isAnswered ? "leading" : "standby",
      tenant: undefined,
    } as const;
    const peers = (isRouted ? routers.get() : []).filter(
      ({ peer, mac }) => mac && routes.isSent(service, peer, isIpv6),
    );
    return [
      ...(role !== "standby" || own.tenant || mayCome ? [own] : []),
      ...(isAnswered || hasFailed("link") ? [link] : []),
      ...peers.map(({ peer }) => ({ address, path: "router", peer, role, tenant: undefined }) as const),
    ];
  });
}

/** Returns the plan for the target's next attempt, or the reason why it cannot be checked. */
export function planOf(
  row: CheckRow,
  { nodes, routers }: RowSources,
  speaker: View<"announcements" | "layer2">,
): CheckPlan {
  const { view, endpoints } = speaker.announcements.known(row.service);
  if (!view || !nodes || (nodes.isOnlyNode && row.role !== "leading")) return "no-sender";
  const why = whyUncheckable({ view, endpoints }, nodes.own.name);
  const isUsed = (name: string): boolean =>
    row.role !== "leading" || !!speaker.layer2.get(row.address)?.sentOn.some((on) => on.name === name);
  if (row.path === "link" && why !== "off") return linkCheckOf(row.address, nodes, isUsed) ?? "no-sender";
  const check = why ?? checkOf({ view, endpoints }, row.address, nodes) ?? "no-sender";
  if (row.path === "node" || typeof check === "string") return check;
  const router = routers.get().find(({ peer }) => peer === row.peer);
  const toNode = router && routerTarget(router, row.address, nodes, speaker.settings.memberlistPort);
  const [asker] = check.askers;
  return toNode && asker ? { toNode, asker } : "no-sender";
}
