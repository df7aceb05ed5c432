/*
 * Decides which targets the delivery check (core/delivery/check_table.ts) has on this node for a Service, and how each is
 * checked. A target is one address on one path: through this node to a Pod, by ARP or NDP to this node, or through a BGP
 * router.
 *
 * A stand-in is a speaker that answers ARP and NDP on behalf of a node whose speaker restarts.
 */

import type { NodeFacts } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import {
  type CheckPlan,
  type CheckTarget,
  clusterIpServices,
  leadingMax,
  type ServiceCheck,
  type WantedTarget,
  type WhyUnchecked,
} from "#core/delivery/mod.ts";
import type { Cell, Table } from "#core/table/mod.ts";
import type { View } from "../part.ts";
import {
  type CheckedService,
  type CheckingNodes,
  checkOf,
  linkCheckOf,
  whyUncheckable,
} from "./check_paths.ts";
import { destinationThroughRouter, type Router } from "./router_paths.ts";
import type { DeliverySample } from "./sample.ts";

/** What the targets depend on besides the speaker's values. */
export interface TargetSources {
  readonly sample: DeliverySample;
  readonly routers: Cell<readonly Router[]>;
  /** The nodes with a BGP session whose names come before this node's. */
  readonly routingBefore: Cell<readonly NodeFacts[] | undefined>;
  /** Each Service's addresses that fail the check on some node, once for each such node. */
  readonly failing: Table<readonly string[]>;
  nodes: CheckingNodes | undefined;
  /** The last check of each sampled target. At rest, planning it again would be much of the main thread's work. */
  readonly checks: WeakMap<CheckTarget, PlannedCheck>;
}

/** A check through this node, with the inputs for which it holds. */
interface PlannedCheck extends CheckedService {
  readonly nodes: CheckingNodes;
  readonly check: ServiceCheck | WhyUnchecked;
}

/** Returns the targets that the Service should have now. `present` are those that it has. */
export function wantedTargets(
  service: string,
  present: readonly CheckTarget[],
  sources: TargetSources,
  view: View<"announcements" | "layer2" | "routes">,
): WantedTarget[] {
  const { announcements, layer2, routes, settings, now } = view;
  const { sample, routers, failing, routingBefore } = sources;
  if (clusterIpServices(settings.namespace).includes(service))
    return (announcements.known(service).view?.clusterIPs ?? [])
      .filter((text) => sample.families.has(text.includes(":")))
      .map((address) => ({ address, path: "node", role: "cluster-ip", voter: service }));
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
  return addresses.flatMap((address): WantedTarget[] => {
    const isIpv6 = address.includes(":");
    const isFirst = address === addresses.find((each) => each.includes(":") === isIpv6);
    const record = layer2.ofService(service).find((each) => each.address === address);
    const isAnswered = record?.state === "announced" && !record.standIn;
    const role = isAnswered || isLeading ? "leading" : isRouted ? "following" : "standby";
    const own = {
      address,
      path: "node",
      role,
      voter: isFirst ? sample.voters.get(service) : undefined,
    } as const;
    const hasFailed = (path: WantedTarget["path"]): boolean =>
      present.some(
        (target) =>
          target.address === address && target.path === path && target.damping?.isRecent(now.steadyMs),
      );
    // An address that leaves another node may come to this one.
    const mayCome =
      (failing.get(service)?.includes(address) || hasFailed("node")) && announcements.isCandidate(service);
    const link = {
      address,
      path: "link",
      role: isAnswered ? "leading" : "standby",
      voter: undefined,
      hasConflict: isAnswered && record.conflicts.some(({ isProxy }) => !isProxy),
    } as const;
    const peers = (isRouted ? routers.get() : []).filter(
      ({ peer, mac }) => mac && routes.isSent(service, peer, isIpv6),
    );
    return [
      ...(role !== "standby" || own.voter || mayCome ? [own] : []),
      ...(isAnswered || hasFailed("link") ? [link] : []),
      ...peers.map(({ peer }) => ({ address, path: "router", peer, role, voter: undefined }) as const),
    ];
  });
}

/** Returns the plan for the target's next attempt, or the reason why it cannot be checked. */
export function planOf(
  target: CheckTarget,
  { nodes, routers, checks }: TargetSources,
  speaker: View<"announcements" | "layer2">,
): CheckPlan {
  const { view, endpoints } = speaker.announcements.known(target.service);
  if (!view || !nodes || (nodes.isOnlyNode && target.role !== "leading")) return "no-sender";
  const isUsed = (name: string): boolean =>
    target.role !== "leading" || !!speaker.layer2.get(target.address)?.sentOn.some((on) => on.name === name);
  if (target.path === "link" && serviceAnnotations.deliveryCheck.read(view))
    return linkCheckOf(target, nodes, isUsed) ?? "no-sender";
  const check = checkThroughNode(target, { view, endpoints }, nodes, checks);
  if (target.path === "node" || typeof check === "string") return check;
  const router = routers.get().find(({ peer }) => peer === target.peer);
  const toNode =
    router && destinationThroughRouter(router, target.address, nodes, speaker.settings.memberlistPort);
  const [checker] = check.checkers;
  return toNode && checker ? { toNode, checker } : "no-sender";
}

function checkThroughNode(
  target: CheckTarget,
  service: CheckedService,
  nodes: CheckingNodes,
  checks: TargetSources["checks"],
): PlannedCheck["check"] {
  const last = checks.get(target);
  if (last?.view === service.view && last.endpoints === service.endpoints && last.nodes === nodes)
    return last.check;
  const check =
    whyUncheckable(service, nodes.own.name) ?? checkOf(service, target.address, nodes) ?? "no-sender";
  // The other targets are checked seldom, and there may be thousands of them.
  if (target.voter) checks.set(target, { ...service, nodes, check });
  return check;
}
