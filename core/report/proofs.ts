/** Whether a packet came back from a Service, on a way that its clients take. */

import {
  type AddressProof,
  type ClusterState,
  compareNames,
  computedTable,
  type SpeakerState,
} from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { endsByItself, whyUnannounced } from "./announcements.ts";
import { reachesDeadPods } from "./dead_pods.ts";
import { whyContested } from "./expected.ts";
import type { Proof, ServiceTry } from "./shapes/services.ts";
import { unreadCandidate, unreadSender } from "./unread_speakers.ts";

/** Over BGP every node tries. */
const triesShownMax = 12;

/** The addresses that a router drops, by one speaker's proofs. */
export function droppedBy(
  state: ClusterState,
  node: string,
): Record<"peer" | "service" | "address", string>[] {
  return [...(state.speakers.announcers.rowsOf(node)?.dropped ?? [])]
    .sort((a, b) => compareNames(a.address, b.address))
    .flatMap(({ service, address, routers = [] }) =>
      routers.flatMap(({ peer, result }) => (result === "drops" ? { peer, service, address } : [])),
    );
}

/** Why a node has no results at all. */
type Absence = "unreported" | "unpublished" | "safe-mode";

/** A node that announces an address, and what it has found. */
interface Way {
  readonly address: string;
  readonly node: string;
  readonly protocol: "layer2" | "bgp";
  readonly found: AddressProof | "waiting" | Absence;
  /** Another host uses the address. The check's SYNs go to the node's MAC, so they are answered while a client's may not be. */
  readonly conflict: Reason | undefined;
}

function* waysTo(state: ClusterState, service: string, address: string): Generator<Way> {
  const { announcers } = state.speakers;
  for (const protocol of ["layer2", "bgp"] as const)
    for (const node of protocol === "bgp" ? announcers.bgpOf(service) : announcers.answeringFor(address)) {
      const all = announcers.rowsOf(node)?.proofsOf(service);
      const found = all
        ? (all.find((proof) => proof.address === address) ?? "waiting")
        : absenceIn(announcers.stateOf(node));
      const conflict = protocol === "layer2" ? whyContested(state, address) : undefined;
      yield { address, node, protocol, found, conflict };
    }
}

function absenceIn(report: SpeakerState | undefined): Absence {
  if (report?.safeMode) return "safe-mode";
  // A report that was rebuilt from status objects has no build, and never has results.
  return report?.build === "" ? "unpublished" : "unreported";
}

/** What the announcers of a Service have found, whatever the result. `since` and `after` are on this process's clock. */
export function reportedProofs(state: ClusterState, service: string): AddressProof[] {
  const ways = state.groups.addressesOf(service).flatMap((address) => [...waysTo(state, service, address)]);
  return ways.flatMap(({ node, found }) => {
    if (typeof found === "string") return [];
    const { clockOffsetMs = 0 } = state.speakers.announcers.stateOf(node) ?? {};
    return {
      ...found,
      since: found.since + clockOffsetMs,
      after: found.after && found.after + clockOffsetMs,
    };
  });
}

function proofBy({ address, node, protocol, found, conflict }: Way): Proof | undefined {
  if (conflict || typeof found === "string" || found.result !== "answers") return undefined;
  const { port = 0, by = "", since, at, isOnLink, routers } = found;
  const peer = protocol === "bgp" ? routers?.find(({ result }) => result === "forwards")?.peer : undefined;
  if (protocol === "bgp" ? peer === undefined : !isOnLink) return undefined;
  return { address, port, from: by, node, peer, since, at };
}

/** One for each address of the Service; undefined unless all have one. A predicted state has none. */
export function proofsOf(state: ClusterState, service: string): Proof[] | undefined {
  // A router may send a share of the clients to a node of which nothing is known.
  if (unreadSender(state, service) !== undefined) return undefined;
  const proofs: Proof[] = [];
  for (const address of state.basis ? [] : state.groups.addressesOf(service)) {
    const proof = proofOfAddress(state, service, address);
    if (!proof || losingWay(state, service, address)) return undefined;
    proofs.push(proof);
  }
  return proofs.length > 0 ? proofs : undefined;
}

function losingWay(state: ClusterState, service: string, address: string): Way | undefined {
  if (!losingServices(state).has(service)) return undefined;
  return waysTo(state, service, address).find(
    ({ found }) => typeof found !== "string" && found.result === "partly",
  );
}

const losingServices = computedTable(({ speakers }) => {
  const all = speakers.announcers.states().flatMap(({ delivery }) => delivery?.partly ?? []);
  return new Map(all.map(({ service }) => [service, true]));
});

export function proofOfAddress(state: ClusterState, service: string, address: string): Proof | undefined {
  for (const way of waysTo(state, service, address)) {
    const proof = proofBy(way);
    if (proof) return proof;
  }
  return undefined;
}

/** Why the delivery check has not confirmed a Service that is reachable. */
export function whyUnchecked(state: ClusterState, service: string): Reason {
  const addresses = state.basis ? [] : state.groups.addressesOf(service);
  const address = addresses.find(
    (each) => !proofOfAddress(state, service, each) || losingWay(state, service, each),
  );
  const unread = unreadSender(state, service);
  if (address === undefined && unread !== undefined)
    return reason("announce.speaker-unread", { node: unread });
  // If every address has answered, only a problem that loses requests keeps the Service from counting as answering.
  if (address === undefined) return reason(addresses.length > 0 ? "proof.losing" : "proof.waiting");
  const ways = [...waysTo(state, service, address)];
  const node = ways.length === 0 ? unreadCandidate(state, service) : undefined;
  if (node !== undefined) return reason("announce.speaker-unread", { node });
  // At layer 2 an address for routers is only outside the subnets.
  const way =
    losingWay(state, service, address) ?? ways.find(({ protocol }) => protocol === "bgp") ?? ways[0];
  return (way && triesOn(way).find(({ verdict }) => verdict !== "passed")?.why) ?? reason("proof.elsewhere");
}

/** Each step of the last tries. If there are too many, those of the nodes without a proof. */
export function triesOf(state: ClusterState, service: string): ServiceTry[] {
  const ways = (state.basis ? [] : state.groups.addressesOf(service)).flatMap((address) => [
    ...waysTo(state, service, address),
  ]);
  const routing = new Set(
    ways.flatMap((way) => (way.protocol === "bgp" ? `${way.address} ${way.node}` : [])),
  );
  const proved = new Set(ways.flatMap((way) => proofBy(way)?.address ?? []));
  return ways
    .filter(({ address, found }) => found !== "waiting" || !proved.has(address))
    .filter(({ protocol, address, node }) => protocol === "bgp" || !routing.has(`${address} ${node}`))
    .sort((a, b) => Number(proofBy(a) !== undefined) - Number(proofBy(b) !== undefined))
    .flatMap(triesOn)
    .slice(0, triesShownMax)
    .map((step) =>
      step.why.code === failures.silent && reachesDeadPods(state, service)
        ? { ...step, why: reason("proof.dead-pods", step.why.params) }
        : step,
    );
}

/**
 * Whether each node that announces the Service, and reports proofs, has served this value of `metallb.io/probe`. The result is
 * false while a node is about to announce the Service.
 */
export function isProbed(state: ClusterState, service: string, request: string): boolean {
  return state.groups.addressesOf(service).every((address) => {
    const found = Array.from(waysTo(state, service, address), (way) => way.found);
    if (found.length === 0) return !endsByItself(whyUnannounced(state, service));
    const isServed = (one: Way["found"]): boolean =>
      typeof one !== "string" && one.probe?.request === request;
    if (found.every((one) => typeof one === "string" && one !== "waiting")) return true;
    // In a large cluster, the results of only some nodes are published.
    return found.some(isServed) && found.every((one) => typeof one === "string" || isServed(one));
  });
}

const failures = {
  silent: "delivery.unchecked",
  partly: "proof.partly",
  "no-arp": "delivery.no-arp",
  closed: "delivery.refused",
  rejected: "proof.rejected",
} as const;

function isFailure(result: string): result is keyof typeof failures {
  return result in failures;
}

function triesOn({ address, node, protocol, found, conflict }: Way): ServiceTry[] {
  const at = typeof found === "string" ? undefined : found.at;
  const step = (verdict: ServiceTry["verdict"], why: Reason): ServiceTry => ({ node, verdict, why, at });
  if (conflict) return [step("failed", conflict)];
  if (typeof found === "string") return [step("skipped", reason(`proof.${found}`, { node }))];
  const { result, port = 0, by = "", routers = [] } = found;
  if (isFailure(result)) return [step("failed", reason(failures[result], { address, port, nodes: node }))];
  const resolved = found.isResolved ? [step("passed", reason("proof.resolved", { address, node }))] : [];
  if (result !== "answers") return [step("skipped", reason(`proof.${result}`, { node })), ...resolved];
  const first = step("passed", reason("proof.answers", { by, address, port, node }));
  if (protocol === "layer2")
    return found.isOnLink
      ? [first, ...resolved]
      : [first, step("skipped", reason("proof.off-link", { address }))];
  const throughRouters = routers.map(({ peer, result }) => {
    const verdict = ({ forwards: "passed", drops: "failed", unknown: "skipped" } as const)[result];
    return step(verdict, reason(`proof.router-${result}`, { peer, address, node }));
  });
  return [
    first,
    ...(routers.length > 0 ? throughRouters : [step("skipped", reason("proof.no-router", { node }))]),
  ];
}
