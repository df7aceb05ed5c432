/**
 * The rules of a round. Each returns a sentence for each violation. They know the network from its description, and the limits
 * from the manual's table, and never ask the product what it could have done.
 */
import { faultPromises, fullNodeSeconds, type StepName, stepPromises } from "#tools/promises.ts";
import { type RouterTraits, racksOf, type Shape, serversOf } from "../network/shapes.ts";
import type { Round } from "./draw.ts";
import type { Fault } from "./faults.ts";
import { requestEveryMs, type Settings, type Status } from "./site.ts";
import { callerOf, entriesFor, innerServicesOf, servicesOf, type WatchedService } from "./workload.ts";

export interface Network {
  readonly shape: Shape;
  readonly router: RouterTraits;
}

/** When each failed request began, by the name of the Service. */
export type Lost = Readonly<Record<string, readonly number[]>>;

/** Every node has a Pod, so a healthy speaker in the right subnet could serve. */
function couldBeServed(shape: Shape, { protocol }: WatchedService, without: readonly string[]): boolean {
  return entriesFor(shape, protocol).some((node) => !without.includes(node));
}

/** Whether a majority of the servers still works, without which there is no API. */
export function leavesApi(shape: Shape, { name, nodes }: Fault): boolean {
  const servers = serversOf(shape);
  const sparesServers = ["no-gateway", "packet-loss", "main-thread"].includes(name);
  return sparesServers || 2 * servers.filter((server) => nodes.includes(server)).length < servers.length;
}

function untilDone({ hasFullNodes }: Round, work: keyof typeof fullNodeSeconds, seconds: number): number {
  return hasFullNodes && seconds > 0 ? seconds + fullNodeSeconds[work] : seconds;
}

function hitsFirstCard({ card }: Fault): boolean {
  return !card || card.name === "eth0";
}

/** For how long the manual allows the healthy nodes to send requests to the faulty node's Pods. */
function secondsUntilPodsAvoided(shape: Shape, fault: Fault & Round): number {
  // Within one subnet, the nodes reach each other's Pods without the gateway.
  const hitsPods = hitsFirstCard(fault) && (fault.name !== "no-gateway" || racksOf(shape).length > 1);
  return hitsPods ? untilDone(fault, "failover", faultPromises[fault.name].pods) : 0;
}

/** For how long the manual allows the Service's requests to fail. */
export function promisedSeconds(
  { shape, router }: Network,
  fault: Fault & Round,
  service: WatchedService,
): number {
  if (!couldBeServed(shape, service, fault.nodes)) return Infinity;
  const row = fault.name === "cannot-receive" && !hitsFirstCard(fault) ? "no-vlan" : fault.name;
  const { layer2, bgp, handsOver } = faultPromises[row];
  const untilPodsAvoided = service.policy === "Cluster" ? secondsUntilPodsAvoided(shape, fault) : 0;
  if (service.isBusy && fault.name === "packet-loss") return Infinity;
  if (service.protocol === "layer2")
    return Math.max(untilDone(fault, handsOver ? "handover" : "failover", layer2), untilPodsAvoided);
  if (!hitsFirstCard(fault)) return 0;
  const detection = router.hasBfd ? 1 : router.holdSeconds;
  return Math.max(untilDone(fault, "failover", bgp * detection), untilPodsAvoided);
}

/** Rule 1: while a fault lasts, a Service that a healthy node could serve answers within the promised time. */
export function servicesAnswer(
  network: Network,
  fault: Fault & Round,
  faultAt: number,
  lost: Lost,
): string[] {
  const { shape } = network;
  // The manual promises nothing to a Pod on a faulty node.
  const inner = fault.nodes.includes(callerOf(shape)) ? [] : innerServicesOf(shape);
  const promises = [
    ...servicesOf(shape).map((service) => ({
      ...service,
      promised: promisedSeconds(network, fault, service),
    })),
    ...inner.map(({ name }) => ({ name, promised: secondsUntilPodsAvoided(shape, fault) })),
  ];
  return promises.flatMap(({ name, promised }) => {
    const seconds = (Math.max(...lost[name]) - faultAt) / 1_000;
    if (seconds <= promised) return [];
    return `rule 1: ${name} lost a request ${seconds.toFixed(1)} s after the fault, and the manual promises ${promised} s`;
  });
}

/** Rule 2: `status` agrees with what the client has seen from `since` to `until`. It counts only LoadBalancer Services. */
export function statusAgrees(
  shape: Shape,
  status: Status,
  lost: Lost,
  since: number,
  until: number,
): string[] {
  const shares = servicesOf(shape).map(
    ({ name }) =>
      (lost[name].filter((at) => at >= since && at < until).length * requestEveryMs) / (until - since),
  );
  const answered = shares.filter((share) => share === 0).length;
  const alive = shares.filter((share) => share < 0.9).length;
  const { reachable } = status.services;
  if (reachable < answered || reachable > alive)
    return [
      `rule 2: status counts ${reachable} reachable Services, but ${answered} answer every request, and ${alive} at least some (${codesOf(status)})`,
    ];
  return answered < shares.length && status.exitCode === 0
    ? ["rule 2: requests fail, and status ends with 0"]
    : [];
}

/** Rule 2: a problem of `status` names each faulty node. */
export function statusNames(status: Status, { nodes }: Fault): string[] {
  const text = JSON.stringify(status.problems);
  const unnamed = nodes.filter((node) => !text.includes(node));
  return unnamed.length > 0 ? [`rule 2: status does not name ${unnamed} (${codesOf(status)})`] : [];
}

/** Rule 3: a planned step fails no request, and breaks only the connections that the manual names. */
export function stepIsHarmless(
  shape: Shape,
  { step, node, isDrained }: { step: StepName; node: string; isDrained: boolean },
  failed: Readonly<Record<string, number>>,
  broken: Readonly<Record<string, number>>,
): string[] {
  const { breaks } = stepPromises[step];
  const served = servicesOf(shape).filter((service) => !isDrained || couldBeServed(shape, service, [node]));
  return [...served, ...innerServicesOf(shape)].flatMap(({ name, protocol }) => {
    const crossesSubnets = protocol === "bgp" && racksOf(shape).length > 1;
    const mayBreak = breaks === "evicted" || (breaks === "between-subnets" && crossesSubnets);
    return [
      failed[name] > 0 && `rule 3: the step ${step} failed ${failed[name]} requests to ${name}`,
      broken[name] > 0 &&
        !mayBreak &&
        `rule 3: the step ${step} broke ${broken[name]} connections to ${name}`,
    ].filter(Boolean);
  });
}

/** Rule 4: addresses have stopped moving, and the product writes nothing. */
export function isQuiet(
  announcers: readonly Record<string, string | undefined>[],
  writes: readonly string[],
): string[] {
  const moves = Object.keys(announcers[0]).flatMap((service) => {
    const nodes = new Set(announcers.flatMap((each) => each[service] ?? []));
    return nodes.size > 1 ? `rule 4: ${service} still moves between ${[...nodes].join(" and ")}` : [];
  });
  return writes.length > 0
    ? [...moves, `rule 4: the product made ${writes.length} more writes, such as ${writes[0]}`]
    : moves;
}

/** The problems that need attention. With the default settings, the workload's `serve-from` and `return-via` always have a warning. */
export function warningsOf({ problems }: Status, settings: Settings): Status["problems"] {
  const isExpected = (code: string): boolean =>
    settings === "default" && ["connections.no-passing", "lint.return-no-right"].includes(code);
  return problems.filter(({ severity, code }) => severity !== "info" && !isExpected(code));
}

export function codesOf({ problems }: Status): string {
  return [...new Set(problems.map(({ code }) => code))].join(", ") || "no problem";
}
