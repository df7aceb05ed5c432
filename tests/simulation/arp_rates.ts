/** Plays one situation, and prints the ARP frames that the nodes send in it as a switch counts them. `arp_rates_test.ts` judges them. */
import { electionOrder } from "../e2e/support/election_order.ts";
import { installLoader } from "./system/os/loader.ts";
import type { Scenario } from "./system/scenario.ts";
import type { World } from "./system/world/world.ts";

installLoader([]);
const { arpOperation, decodeArp } = await import("#core/l2/mod.ts");
const { play } = await import("./system/play.ts");
const { inject } = await import("./system/world/faults.ts");
const { poolAddresses } = await import("./system/world/changes.ts");
const { replaceGlobals } = await import("./system/os/globals.ts");

export interface ArpRates {
  /** The invariant that the run has broken. */
  readonly failure: string | undefined;
  /** The most frames that one node has sent in any second. */
  readonly peak: number;
  /** When the last address got its first gratuitous frame from the node that should have it. */
  readonly announcedMs: number;
  /** The fewest gratuitous requests, and replies, that an address has got from that node. */
  readonly requests: number;
  readonly replies: number;
  /** The requests for the addresses that are not gratuitous, as those of the delivery check, and how many more they are than the answers. */
  readonly checks: number;
  readonly unansweredChecks: number;
}

const [situation = "", count = "1", seed = "1"] = process.argv.slice(2);
const nodes = ["node1", "node2", "node3"];
const range = { first: 1, last: 250 };
/** Except at rest, node1 wins all of them, and node2 is their backup. */
const addresses = poolAddresses("lan", range)[0]
  .filter((address) => situation === "rest" || electionOrder(address, nodes).join() === nodes.join())
  .slice(0, Number(count));
const services = addresses.flatMap((address, index) => [
  { set: "endpoints", name: `web${index}`, to: { nodes } },
  { set: "service", name: `web${index}`, to: { families: ["IPv4"], port: 80, pool: "lan", address } },
]);
const fault = (name: string, forMs: number) => (world: World) =>
  void inject(world, { fault: name, node: "node1", forMs });

interface Situation {
  readonly isNew?: true;
  readonly isContested?: true;
  /** The node that should announce the addresses afterwards, if that is one node. */
  readonly announcer?: string;
  begin(world: World): unknown;
}
const situations: Record<string, Situation> = {
  new: { isNew: true, announcer: "node1", begin: create },
  rest: { isNew: true, begin: (world) => create(world).then(() => Bun.sleep(80_000)) },
  released: {
    isNew: true,
    isContested: true,
    announcer: "node1",
    async begin(world) {
      await create(world);
      await Bun.sleep(30_000);
      for (const address of addresses) world.stranger.giveUp(address);
    },
  },
  failover: { announcer: "node2", begin: fault("unplug", 15_000) },
  "short-outage": { announcer: "node2", begin: fault("unplug", 1_500) },
  "failover-with-gateway": { announcer: "node2", begin: fault("reboot-with-gateway", 20_000) },
  update: {
    announcer: "node1",
    begin: (world) =>
      void inject(world, { fault: "replace", component: "speaker", node: "node1", forMs: 3_000 }),
  },
  pause: { announcer: "node2", begin: fault("freeze", 2_000) },
  deaf: { announcer: "node2", begin: fault("deaf", 60_000) },
  isolated: { announcer: "node2", begin: fault("vpn-route", 30_000) },
};

async function create(world: World): Promise<void> {
  for (const change of services) await world.operator.apply(change);
}

const { isNew, isContested, announcer, begin } = situations[situation];
const scenario: Scenario = {
  ...{
    seed: Number(seed),
    nodes: nodes.length,
    controllers: 1,
    restMs: 0,
    episodes: [],
    hasNodeAddresses: true,
  },
  strangerHas: isContested ? addresses : [],
  setup: [
    { set: "pool", name: "lan", to: range },
    { set: "l2", name: "l2", to: { pools: ["lan"] } },
    ...(isNew ? [] : services),
  ],
};
const sent: { node: string; atMs: number; arp: Exclude<ReturnType<typeof decodeArp>, string> }[] = [];
let beganAtMs = 0;

replaceGlobals();
const { failure } = await play(scenario, undefined, async (world, _, startPods) => {
  const { lan, scheduler } = world;
  const invariants = await startPods();
  // The simulated client asks for every address four times a second, which alone would exceed the limit.
  invariants.announcers.isPaused = true;
  await Bun.sleep(20_000);
  lan.onSend = ({ host }, frame) => {
    const arp = decodeArp(frame);
    if (nodes.includes(host.name) && typeof arp !== "string")
      sent.push({ node: host.name, atMs: scheduler.nowMs, arp });
    return frame;
  };
  await begin(world);
  if (!announcer) sent.length = 0;
  beganAtMs = scheduler.nowMs;
  await Bun.sleep(announcer ? 80_000 : 140_000);
});

const secondOf = ({ node, atMs }: (typeof sent)[number]) =>
  sent.filter((each) => each.node === node && each.atMs >= atMs && each.atMs < atMs + 1_000);
const numbers = addresses.map((address) =>
  address.split(".").reduce((sum, octet) => 256 * sum + Number(octet), 0),
);
const gratuitous = numbers.map((number) =>
  sent.filter(
    ({ node, arp }) =>
      node === (announcer ?? node) && arp.senderAddress === number && arp.targetAddress === number,
  ),
);
const others = sent.map(({ arp }) => arp).filter((arp) => arp.senderAddress !== arp.targetAddress);
const checks = others.filter(({ targetAddress }) => numbers.includes(targetAddress));
const answers = others.filter(({ senderAddress }) => numbers.includes(senderAddress));
const fewest = (operation: number) =>
  Math.min(...gratuitous.map((frames) => frames.filter(({ arp }) => arp.operation === operation).length));
const rates: ArpRates = {
  failure: failure && `${failure.invariant}: ${failure.message}`,
  peak: Math.max(...sent.map((frame) => secondOf(frame).length)),
  announcedMs: Math.round(Math.max(...gratuitous.map(([first]) => (first?.atMs ?? Infinity) - beganAtMs))),
  requests: fewest(arpOperation.request),
  replies: fewest(arpOperation.reply),
  checks: checks.length,
  unansweredChecks: checks.length - answers.length,
};
process.stdout.write(`${JSON.stringify(rates)}\n`);
