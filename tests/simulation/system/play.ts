import { watchFlows } from "./invariants/flows.ts";
import { watchForecast } from "./invariants/forecast.ts";
import { TrueHistory } from "./invariants/history.ts";
import { watchMarks } from "./invariants/marks.ts";
import { Invariants } from "./invariants/mod.ts";
import { checkProblems, checkReach } from "./invariants/problems.ts";
import { watchProofs } from "./invariants/proofs.ts";
import { watchRequests } from "./invariants/requests.ts";
import { checkTables } from "./invariants/tables.ts";
import { watchTenants } from "./invariants/tenants.ts";
import type { Plug } from "./os/card.ts";
import { takeRejections } from "./os/globals.ts";
import { Lan } from "./os/lan.ts";
import { runningControllers } from "./os/loader.ts";
import { type Failure, Scheduler } from "./os/scheduler.ts";
import type { Action, Scenario } from "./scenario.ts";
import type { Annotating } from "./world/annotations.ts";
import { inject } from "./world/faults.ts";
import { World } from "./world/world.ts";

export interface Outcome {
  readonly failure: Failure | undefined;
  readonly steps: number;
  readonly virtualMs: number;
}

/** Says what happens in a run. `startPods` resolves when the product has started, and the cluster is correct. */
export type Director = (
  world: World,
  scenario: Scenario,
  startPods: () => Promise<Invariants>,
) => Promise<void>;

/** Pods start at random within this time. */
const startWithinMs = 2_000;
/** A new leader waits this long for a pool that went before it led (docs/addresses.md). */
const restoreMs = 60_000;

/** Until speakers, status objects and reports have followed a change; after an annotation also the grace for sharing. */
const settledMs = 20_000;
const annotatedMs = 40_000;
const tablesEveryMs = 4_700;

/** Plays a scenario up to its end or its first failure. `trace` gets the logs and all that happens. */
export function play(
  scenario: Scenario,
  trace?: (line: string) => void,
  direct: Director = playEpisodes,
): Promise<Outcome> {
  return simulate({ seed: scenario.seed, trace }, (lan) => start(lan, scenario, direct));
}

/** Runs the work on virtual time, up to its end or the first failure. */
export async function simulate(
  {
    seed,
    trace,
    controlPlane,
  }: { seed: number; trace?: (line: string) => void; controlPlane?: readonly Plug[] },
  work: (lan: Lan) => Promise<void>,
): Promise<Outcome> {
  // This turn also lets the last run be collected.
  await takeRejections();
  const scheduler = new Scheduler(seed, trace);
  const lan = new Lan(scheduler, controlPlane);
  let isOver = false;
  lan.kernel.after(0, async () => {
    await work(lan).catch((error) => scheduler.crash(error));
    isOver = true;
  });
  runningControllers.clear();
  while (!isOver && !scheduler.failure) {
    scheduler.pass(100);
    if (scheduler.nowMs % tablesEveryMs === 0) withoutBugs(() => checkTables(scheduler.fail));
  }
  const { failure, step, nowMs } = scheduler;
  // A rejection would have ended its process, so it comes before whatever has gone wrong since.
  const [rejected] = (await takeRejections()).map((error) => ({
    invariant: "no-crash",
    message: `a promise that nobody awaits threw ${error instanceof Error ? error.stack : error}`,
    ...{ step, atMs: nowMs },
  }));
  return { failure: rejected ?? failure, steps: step, virtualMs: nowMs };
}

function withoutBugs(work: () => void): void {
  const { bugs } = globalThis;
  if (bugs) bugs.isSuspended = true;
  work();
  if (bugs) bugs.isSuspended = false;
}

function start(lan: Lan, scenario: Scenario, direct: Director): Promise<void> {
  const world = new World(lan, scenario);
  // Following every call of every feature costs time.
  const mayThrow =
    direct !== playEpisodes || scenario.episodes.flat().some(({ fault }) => fault === "exceptions");
  globalThis.bugs = mayThrow ? world.injector : undefined;
  return direct(world, scenario, () => startCluster(world, scenario));
}

async function startCluster(world: World, scenario: Scenario): Promise<Invariants> {
  const { lan } = world;
  for (const node of world.nodes) node.hasNetAdmin = scenario.hasNetAdmin ?? scenario.hasFlows === true;
  for (const node of world.nodes)
    node.takeoverDelayMs = scenario.takeoverDelayMs ?? (node.hasNetAdmin ? "auto" : 0);
  // Without them, no node can try an address outside the LAN's subnet.
  const needsAddresses =
    scenario.isPreviewed ||
    scenario.episodes.flat().some(({ fault }) => fault === "answers-through" || fault === "no-delivery");
  await world.install(scenario.clusterIps, scenario.hasNodeAddresses ?? needsAddresses);
  for (const pod of world.pods) pod.marksDeadPods = scenario.marksPods;
  for (const pod of world.pods) pod.drainsOnCordon = scenario.drainsOnCordon;
  if (scenario.marksPods) await watchMarks(world);
  const invariants = new Invariants(world);
  if (scenario.checksHistory) invariants.history = new TrueHistory(world, invariants.announcers.client);
  for (const change of scenario.setup) await world.operator.apply(change);
  invariants.addresses.changed();
  world.disturbances.add(["objects", "members", "links"], 2 * startWithinMs);
  await Promise.all(
    world.pods.map((pod) =>
      Bun.sleep(lan.scheduler.randomFor(pod.url)() * startWithinMs).then(() => pod.start()),
    ),
  );
  await invariants.recover();
  invariants.forgetPast();
  return invariants;
}

async function playEpisodes(
  world: World,
  scenario: Scenario,
  startPods: () => Promise<Invariants>,
): Promise<void> {
  const invariants = await startPods();
  const endFlows = scenario.hasFlows && watchFlows(world, invariants.addresses, invariants.announcers.client);
  const endRequests =
    scenario.hasFlows && watchRequests(world, invariants.addresses, invariants.announcers.client);
  invariants.announcers.isSteady = scenario.isSteady === true;
  for (const actions of scenario.episodes) {
    const [first] = actions;
    if (actions.length === 1 && first && "node" in first && first.fault !== "deaf")
      invariants.announcers.failingNode = first.node;
    invariants.announcers.onlyFault = actions.length === 1 && first && "fault" in first ? first : undefined;
    const isPreviewed = scenario.isPreviewed && actions.length === 1 && first && "set" in first;
    const checkPreview = isPreviewed ? await invariants.previews.before(first) : undefined;
    const endWatch = watchTenants(world, invariants.addresses, invariants.announcers, actions);
    const endProofs = watchProofs(world, invariants.announcers.client, actions);
    const endForecast = watchForecast(world, invariants.addresses, invariants.announcers.client, actions);
    await invariants.history?.remember();
    await Promise.all(actions.map((action) => act(world, invariants, action)));
    await invariants.recover();
    endWatch();
    endProofs();
    endForecast();
    if (scenario.isPreviewed || scenario.restMs > 0 || actions !== scenario.episodes.at(-1))
      await invariants.rest(scenario.restMs);
    if (!invariants.isDamping) checkPreview?.();
    await invariants.history?.check();
    if (scenario.isPreviewed) await checkSurfaces(world, invariants);
  }
  for (const end of [endFlows, endRequests]) if (end) end();
  if (!scenario.isPreviewed) return;
  // The other invariants have a model of the configuration, which knows few annotations.
  world.scheduler.only = new Set([
    "no-crash",
    "true-tables",
    "one-owner",
    "protocol",
    "true-preview",
    "same-problems",
    "reachable",
    "same-election",
  ]);
  let delayMs = 0;
  for (const annotating of scenario.annotatings ?? []) {
    await annotate(world, invariants, annotating);
    // A young Pod would take its address later, which the next preview does not cause.
    if (annotating.annotation.endsWith("endpoint-delay"))
      delayMs = Number.parseInt(annotating.value, 10) * 1e3;
    await Bun.sleep(delayMs);
  }
  // The last node has no controller, and stays Ready.
  const node = world.nodes.at(-1)?.name;
  void act(world, invariants, { atMs: 0, fault: "unplug", node, forMs: 60_000 });
  await Bun.sleep(30_000);
  await checkProblems(world);
}

async function checkSurfaces(world: World, { addresses, announcers, isDamping }: Invariants): Promise<void> {
  await checkProblems(world);
  if (!isDamping) await checkReach(world, addresses, announcers.client);
}

/** Then every node gets a Pod of each Service, so that annotations about endpoints have something to act on. */
async function annotate(world: World, invariants: Invariants, annotating: Annotating): Promise<void> {
  const { operator, scheduler, nodes } = world;
  const change = operator.annotationChange(annotating, scheduler.randomFor(annotating.annotation)());
  if (!change) return;
  scheduler.trace("operator", JSON.stringify(change));
  const checkPreview = await invariants.previews.of(change, { isGuess: true });
  await operator.patch(change);
  await Bun.sleep(annotatedMs);
  if (!invariants.isDamping) checkPreview?.();
  for (const names of [nodes.slice(-1), nodes].map((some) => some.map(({ name }) => name))) {
    for (const name of operator.wanted.service.keys())
      await operator.apply({ set: "endpoints", name, to: { nodes: names } });
    await Bun.sleep(settledMs);
    await checkSurfaces(world, invariants);
  }
}

export async function act(
  world: World,
  { addresses, announcers }: Invariants,
  action: Action,
): Promise<void> {
  const { scheduler, operator, disturbances } = world;
  await Bun.sleep(action.atMs);
  scheduler.trace("operator", JSON.stringify(action));
  if ("fault" in action) {
    if (action.fault === "crash" || action.fault === "replace" || action.fault.startsWith("reboot"))
      announcers.restarted.add(action.node);
    // A speaker that misses the new Pod ignores its heartbeats.
    if (action.fault === "replace") announcers.areObjectsChanged = true;
    // A speaker that misses the overwritten status keeps announcing the Service's address.
    if (action.fault === "other-balancer") announcers.areObjectsChanged = true;
    // Otherwise the client would notice the fault at a chance moment.
    world.lan.answersChanged();
    await inject(world, action);
    return scheduler.trace("operator", `ends ${JSON.stringify(action)}`);
  }
  if (!(await operator.apply(action))) return scheduler.trace("operator", "changed nothing");
  if (action.set === "pool" && !action.to && !disturbances.isCalm(["leader"]))
    disturbances.add(["leader"], disturbances.calmAtMs(["leader"]) - scheduler.nowMs + restoreMs);
  addresses.changed();
  announcers.areObjectsChanged = true;
  disturbances.add(action.set === "peer" || action.set === "node" ? ["objects", "peers"] : ["objects"]);
  if (operator.wanted.node.values().some(({ isDrained }) => isDrained)) disturbances.add(["drain"]);
}
