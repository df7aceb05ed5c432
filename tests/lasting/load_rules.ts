/** The rules of a round with load. Like those of rules.ts, they take their limits from the manual, and ask the product nothing. */
import { overloadSeconds } from "#tools/promises.ts";
import { cardsOf, speakersOf } from "../network/shapes.ts";
import type { LoadRound } from "./load.ts";
import { type Lost, type Network, promisedSeconds } from "./rules.ts";
import type { Load } from "./site.ts";
import { entriesFor, servicesOf, type WatchedService } from "./workload.ts";

/** The node that has received the requests for each layer 2 Service at one time. */
export interface Placement {
  readonly at: number;
  readonly nodes: Readonly<Record<string, string | undefined>>;
  /** The nodes that Kubernetes has set NotReady. They are looked up only if an address has just moved. */
  readonly notReady?: readonly string[];
}

/** What a round has seen from the start of the load. `changes` are the times of the fault, or of the planned steps. */
export interface Observed {
  readonly placements: readonly Placement[];
  readonly changes: readonly number[];
  readonly lost: Lost;
}

/** Placements are looked up once a second, and a request can fail for a second. */
const slackMs = 2_000;

/** Rule 5: the address that carries the load moves only if a fault, the admin or Kubernetes makes it. */
export function loadStays({ load }: LoadRound, { placements, changes }: Omit<Observed, "lost">): string[] {
  const visits = visitsOf(load, placements);
  const moves = load.service?.policy === "Local" ? withoutMovesByKubernetes(visits) : visits.slice(1);
  const isEarly = moves[0]?.at < (changes[0] ?? Infinity);
  // A restarted speaker hands its addresses over, and takes them back.
  if (!isEarly && moves.length <= 2 * changes.length) return [];
  return [`rule 5: the load has moved from ${visits.map(({ node }) => node).join(" to ")}`];
}

/** The arrival of the loaded address on a node. */
interface Visit extends Omit<Placement, "nodes"> {
  readonly node: string;
}

/** A `Local` address must leave a node whose Pods Kubernetes has set NotReady, and returns when they are ready again. */
function withoutMovesByKubernetes(visits: readonly Visit[]): Visit[] {
  const leftByForce = new Set<string>();
  return visits.slice(1).filter(({ node, notReady = [] }, index) => {
    const from = visits[index].node;
    const isReturn = leftByForce.delete(node);
    if (notReady.includes(from)) leftByForce.add(from);
    return !isReturn && !leftByForce.has(from);
  });
}

/** The nodes that have announced the loaded address, one after the other. */
function visitsOf(load: Load, placements: readonly Placement[]): Visit[] {
  return placements
    .map(({ at, nodes, notReady }) => ({ at, node: nodes[load.service?.name], notReady }))
    .filter(({ node }) => node !== undefined)
    .filter(({ node }, index, all) => node !== all[index - 1]?.node);
}

/** Rule 5: a Service whose requests do not cross a full link loses none, and a quiet one leaves such a link in time. */
export function othersAnswer(network: Network, round: LoadRound, observed: Observed): string[] {
  const startedAt = observed.placements[0].at;
  return servicesOf(network.shape).flatMap((service) => {
    const late = observed.lost[service.name].filter(
      (at) =>
        at >= startedAt &&
        !isExcusedByFault(network, round, observed, service, at) &&
        !isExcusedByLoad(network, round, observed, service, at),
    );
    if (late.length === 0) return [];
    const [first, last] = [late[0], late.at(-1)].map((at) => ((at - startedAt) / 1_000).toFixed(1));
    return `rule 5: ${service.name} lost ${late.length} requests that the manual does not allow, from ${first} to ${last} s after the load began`;
  });
}

function isExcusedByFault(
  network: Network,
  round: LoadRound,
  observed: Observed,
  service: WatchedService,
  at: number,
): boolean {
  const [changedAt = Infinity] = observed.changes;
  const { fault, node } = round;
  if (at < changedAt - slackMs) return false;
  if (!fault && !node) return false;
  // The promises assume another node that is healthy, and has room on its link.
  const loaded = loadedNodes(network, round, observed, changedAt);
  if (
    entriesFor(network.shape, service.protocol).every(
      (each) => loaded.has(each) || (fault?.nodes ?? [node]).includes(each),
    )
  )
    return true;
  if (!fault) return false;
  const isOverloaded = fault.nodes.some((each) => loaded.has(each));
  const seconds = promisedSeconds(network, fault, service) + (isOverloaded ? overloadSeconds.failover : 0);
  return at <= changedAt + seconds * 1_000;
}

function isExcusedByLoad(
  network: Network,
  round: LoadRound,
  observed: Observed,
  service: WatchedService,
  at: number,
): boolean {
  const { shape } = network;
  const { load } = round;
  const loaded = loadedNodes(network, round, observed, at + slackMs);
  const isRouted = load.service?.protocol === "bgp";
  const fullSubnets = new Set(
    loaded
      .values()
      .map((node) => (isRouted ? cardsOf(shape, node)[0] : load.card)?.subnet ?? shape.poolSubnet),
  );
  const fillsFirstCard = loaded.values().some((node) => fullSubnets.has(cardsOf(shape, node)[0].subnet));
  if (service.name === load.service?.name) return true;
  // These Services send a share of their requests to every node, or to every node's Pods.
  if (fillsFirstCard && (service.protocol === "bgp" || service.policy === "Cluster")) return true;
  if (service.protocol === "bgp" || !fullSubnets.has(shape.poolSubnet)) return false;

  const around = observed.placements.filter((each) => Math.abs(each.at - at) <= slackMs);
  if (!service.isServedFromAll && !around.some(({ nodes }) => loaded.has(nodes[service.name]))) return false;
  const unusable = new Set([...loaded, ...(round.fault?.nodes ?? []), round.node ?? []].flat());
  const changes = [observed.placements[0].at, ...observed.changes].filter((each) => each <= at + slackMs);
  const isChanged = changes.length > 1;
  const hasRoom = entriesFor(shape, "layer2").some((node) => !(isChanged ? unusable : loaded).has(node));
  const healedSeconds =
    round.fault && isChanged ? promisedSeconds(network, round.fault, load.service ?? service) : 0;
  return service.isBusy || !hasRoom || at <= changes.at(-1) + (healedSeconds + overloadSeconds.leave) * 1_000;
}

/** The nodes that have carried the load up to this time. After a move, existing connections still lead to the earlier node. */
function loadedNodes(
  { shape }: Network,
  { load }: LoadRound,
  { placements }: Observed,
  until: number,
): Set<string> {
  if (load.card) return new Set([load.card.machine]);
  if (load.service.protocol === "bgp") return new Set(speakersOf(shape));
  return new Set(placements.flatMap(({ at, nodes }) => (at <= until && nodes[load.service.name]) || []));
}

/** Rule 5: the load ends no BGP session, unless it is a flood, or the router has missed BFD packets before the speaker knew of the loss. */
export function routesStay({ router }: Network, { load }: LoadRound, writes: readonly string[]): string[] {
  if (load.timesLinkRate >= 10 || (router.hasBfd && load.direction === "out")) return [];
  const write = writes.find((each) => /bgpsessionstates|servicebgpstatuses/.test(each));
  return write ? [`rule 5: a BGP session or a route has changed: ${write}`] : [];
}

/** Rule 5: after the load, each address is back on its node. */
export function addressesReturn(before: Placement["nodes"], after: Placement["nodes"]): string[] {
  return Object.keys(before)
    .filter((service) => before[service] !== after[service])
    .map((service) => `rule 5: ${service} has not returned to ${before[service]}`);
}
