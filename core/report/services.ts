import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  type ServiceRecord,
  type ServiceStatus,
} from "#core/cluster/mod.ts";
import { asksForEgress, serviceAnnotations } from "#core/config/mod.ts";
import { namespaceOf } from "#core/delivery/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { compareAddress, parseAddress } from "#core/net/mod.ts";
import { announcersOf, missingOf, whyUnannounced } from "./announcements.ts";
import { egressOf } from "./egress.ts";
import { explain } from "./explain.ts";
import { serviceForecast } from "./forecast/forecast.ts";
import { whyLost } from "./lost_addresses.ts";
import { selectorText, whyNoPods } from "./missing_pods.ts";
import { ownerOfService } from "./owner.ts";
import { pageOf } from "./pages.ts";
import { poolRefusals } from "./pool_refusals.ts";
import { problemsByService } from "./problems/explained.ts";
import { helmValuesFor } from "./problems/helm_values.ts";
import { isReachable, obstacleOf, unreachableServices } from "./problems/reach.ts";
import { proofsOf, triesOf, whyUnchecked } from "./proofs.ts";
import { searchedText } from "./searched_text.ts";
import { healthOf, requestLoss, shownPhase } from "./service_verdicts.ts";
import type {
  ServiceCounts,
  ServiceDetail,
  ServicePage,
  ServiceQuery,
  ServiceRow,
} from "./shapes/services.ts";
import { serviceStates } from "./shapes/services.ts";
import { sharedService, sharesOf } from "./shares.ts";

const firstAddresses = byService(({ groups }, { key }) => groups.addressesOf(key)[0] ?? "");
const byName = computed((state) => [...firstAddresses(state).keys()].sort(compareNames));

/** `upShares`: for the order by availability, of the Services that had an outage. */
export function servicePage(
  state: ClusterState,
  query: ServiceQuery,
  upShares?: ReadonlyMap<string, number>,
): ServicePage {
  const { namespaces, descending } = query;
  const matches = searchFor(state, searchedText(query.search));
  const found = byName(state)
    .filter((key) => (namespaces?.includes(namespaceOf(key)) ?? true) && matches(key))
    .map((key) => state.services.get(key) as ServiceRecord);
  const byStatus = Object.groupBy(found, ({ status = "pending" }) => status);
  const byHealth = Object.groupBy(
    found,
    ({ key }) => shownPhase(state, key) ?? healthOf(state, key) ?? "pending",
  );
  const assigned = found.filter(({ status }) => status !== "pending");
  const { losing } = Object.groupBy(byHealth.announced ?? [], ({ key }) =>
    requestLoss(state, key) ? "losing" : "other",
  );
  const lists = { ...byHealth, ...byStatus, all: found, assigned, unchecked: byHealth.announced, losing };
  const countOf = (filter: ServiceQuery["state"]): number | undefined =>
    lists[filter]?.length ??
    (filter === "starting" || filter === "paused" || filter === "losing" ? undefined : 0);
  const counts = Object.fromEntries(serviceStates.map((one) => [one, countOf(one)])) as ServiceCounts;
  const wanted = lists[query.state] ?? [];
  if (descending) wanted.reverse();
  // Equal entries stay in the order of their names.
  const order = orders[query.sort]?.(state, upShares);
  if (order) wanted.sort((a, b) => (descending ? -1 : 1) * order(a, b));
  const page = pageOf(wanted, query, ({ key }) =>
    state.skipped.attempt("list", key, () => serviceRow(state, key)),
  );
  return { ...page, rows: page.rows.filter((row) => row !== undefined), counts };
}

/** Names, addresses and pools are lower case already. */
function searchFor(state: ClusterState, text: string): (service: string) => boolean {
  const { allocations, groups, speakers } = state;
  if (text.startsWith("pool:"))
    return (service) =>
      groups.addressesOf(service).length > 0 && `pool:${allocations.announced(service)?.pool}` === text;
  const isAddress = parseAddress(text) !== undefined;
  const isNode = speakers.announcers.states().some(({ node }) => node.includes(text));
  return (service) => {
    if (service.includes(text)) return true;
    const addresses = groups.addressesOf(service);
    if (addresses.some((address) => address.includes(text))) return true;
    if (addresses.length > 0 && allocations.announced(service)?.pool?.includes(text)) return true;
    if (isAddress && otherAddressesOf(allocations.view(service) ?? {}).includes(text)) return true;
    if (!isNode) return false;
    const isFound = (node: string): boolean => node.includes(text);
    return (
      speakers.announcers.bgpOf(service).some(isFound) ||
      addresses.some((address) => speakers.announcers.answeringFor(address).some(isFound))
    );
  };
}

/** The cluster IPs, and the addresses that the Service asks for. */
function otherAddressesOf(view: Partial<ServiceView>): string[] {
  const asked = asksOf(view)?.addresses?.split(",") ?? [];
  return [...(view.clusterIPs ?? []), ...(view.externalIPs ?? []), ...asked.map((each) => each.trim())];
}

type Order = (a: ServiceRecord, b: ServiceRecord) => number;

/** The sort order of the statuses. Services that are down have rank 1. */
const statusRank: Record<ServiceStatus, number> = { pending: 0, partial: 2, unannounced: 3, announced: 4 };

const parsedAddresses = byService((state, { key }) => parseAddress(firstAddresses(state).get(key) ?? ""));

/** Services without an address come last. */
function byAddress(state: ClusterState): Order {
  const parsed = parsedAddresses(state);
  return (one, other) => {
    const a = parsed.get(one.key);
    const b = parsed.get(other.key);
    return a && b ? compareAddress(a, b) : a ? -1 : b ? 1 : 0;
  };
}

const orders: Record<
  ServiceQuery["sort"],
  ((state: ClusterState, upShares?: ReadonlyMap<string, number>) => Order) | undefined
> = {
  name: undefined,
  address: byAddress,
  availability: (_, upShares) => (a, b) => (upShares?.get(a.key) ?? 1) - (upShares?.get(b.key) ?? 1),
  pool: ({ allocations }) => {
    const poolOf = ({ key }: ServiceRecord): string => allocations.announced(key)?.pool ?? "\uffff";
    return (a, b) => compareNames(poolOf(a), poolOf(b));
  },
  // Newest first.
  age: ({ allocations }) => {
    const createdAt = ({ key }: ServiceRecord): number => allocations.view(key)?.creationTimestampMs ?? 0;
    return (a, b) => createdAt(b) - createdAt(a);
  },
  state: (state) => {
    const rank = (record: ServiceRecord): number =>
      healthOf(state, record.key) === "down" && !shownPhase(state, record.key)
        ? 1
        : statusRank[record.status ?? "pending"] + (healthOf(state, record.key) === "answers" ? 0.5 : 0);
    return (a, b) => rank(a) - rank(b);
  },
};

export function serviceRow(state: ClusterState, service: string): ServiceRow | undefined {
  const record = state.services.get(service);
  const view = state.allocations.view(service);
  const decision = state.allocations.announced(service);
  if (!record || !view || !decision) return undefined;
  const addresses = [...decision.addresses];
  const isWaiting = addresses.length === 0;
  const announcers = announcersOf(state, addresses, [service]);
  const missing = missingOf(state, service);
  const refusals = isWaiting ? poolRefusals(decision.trace) : [];
  const health = healthOf(state, service);
  const loss = requestLoss(state, service);
  return {
    namespace: view.namespace,
    name: view.name,
    addresses,
    pool: isWaiting ? undefined : decision.pool,
    ports: view.ports.map(({ port, protocol }) => `${port}/${protocol}`),
    externalTrafficPolicy: view.externalTrafficPolicy,
    endpointsReady: record.endpointsReady,
    announcers,
    asksForEgress: asksForEgress(view) || undefined,
    isServedFromAll: sharedService(state, service) && true,
    createdAt: view.creationTimestampMs,
    isReachable: isReachable(state, service),
    health,
    phase: shownPhase(state, service),
    isLosing: loss && true,
    mayLose: loss === "may-lose" || undefined,
    proofs: health === "answers" ? proofsOf(state, service) : undefined,
    unchecked: health === "announced" ? whyUnchecked(state, service) : undefined,
    problem: shownProblem(state, record),
    pending:
      whyLost(state, service) ??
      decision.pending ??
      (isWaiting || announcers.length > 0 ? undefined : whyUnannounced(state, service)),
    missing: missing.length > 0 ? missing : undefined,
    refusals: refusals.length > 0 ? refusals : undefined,
  };
}

/** The problem to show for the Service. If many Services have the same problem by themselves, each has its own reason. */
function shownProblem(state: ClusterState, record: ServiceRecord): ServiceRow["problem"] {
  const service = record.key;
  const problem = state.basis ? obstacleOf(state, service) : problemsByService(state).get(service);
  if (!problem) return undefined;
  const { code, subject, why } = problem;
  if (why?.code.startsWith("endpoints.")) return { code, why: whyNoPods(state, record) };
  const isOfOther = subject.kind === "Service" && subject.name !== service;
  const obstacle = state.basis ? undefined : unreachableServices(state).get(service);
  return {
    code,
    why: (isOfOther ? undefined : why) ?? obstacle?.why,
    helmValues: helmValuesFor(state, problem),
  };
}

/** The details of a Service, without its events, which are not part of the state. */
export function serviceDetail(state: ClusterState, service: string): ServiceDetail | undefined {
  const row = serviceRow(state, service);
  const view = state.allocations.view(service);
  const asks = asksOf(view ?? {});
  const shares = sharesOf(state, service);
  return (
    row && {
      ...row,
      asks,
      selector: selectorText(view?.selector ?? {}) || undefined,
      targetPorts: view?.ports.map(
        ({ port, targetName, targetPort }) => `${targetName ?? targetPort ?? port}`,
      ),
      owner: view && ownerOfService(view),
      shares: shares.length > 0 ? shares : undefined,
      egress: egressOf(state, service),
      forecast: serviceForecast(state, service),
      trace: explain(state, service),
      tries: triesOf(state, service),
      events: [],
    }
  );
}

function asksOf(view: Partial<ServiceView>): ServiceDetail["asks"] {
  const { addressPool, loadBalancerIps, reserve } = serviceAnnotations;
  const [pool, addresses] = [
    addressPool.text(view) || undefined,
    loadBalancerIps.text(view) || view.loadBalancerIP || undefined,
  ];
  const isReserved = reserve.read(view) || undefined;
  const node = serviceAnnotations.preferredNode.read(view);
  return pool || addresses || isReserved || node ? { pool, addresses, isReserved, node } : undefined;
}
