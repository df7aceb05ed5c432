import { Dice, randomFrom } from "../random.ts";
import { type Annotating, annotatings, withAnnotations } from "./world/annotations.ts";
import { apiFaultKinds } from "./world/api.ts";
import { type Change, invalidObjects, poolStems, routers, type Settings, tenants } from "./world/changes.ts";
import type { Fault } from "./world/faults.ts";

/** `atMs` counts from the start of the episode. Any action can be left out, and the others still make sense. */
export type Action = (Change | Fault) & { atMs: number };

/** Everything that decides a run. */
export interface Scenario {
  /** For delays, losses, and the product's own random numbers. */
  readonly seed: number;
  readonly nodes: number;
  readonly controllers: number;
  /** Addresses of the pool `lan` that another host of the LAN has from the start. */
  readonly strangerHas?: readonly string[];
  /** Whether nodes answer for the cluster IPs of the API server and the webhook; absent: these have no endpoints. */
  readonly clusterIps?: "served" | "dropped";
  /** Speakers have NET_ADMIN, and clients hold connections. */
  readonly hasFlows?: boolean;
  /** By default only with flows. */
  readonly hasNetAdmin?: boolean;
  /**
   * Nodes have an InternalIP, so they can check addresses outside the LAN's subnet. That is also the case with flows, with
   * previews, and with the faults that only such a check finds.
   */
  readonly hasNodeAddresses?: boolean;
  /** By default, speakers without NET_ADMIN fail over at once, as with `--takeover-delay=0s`. */
  readonly takeoverDelayMs?: number;
  /** The controllers mark the Pods of the Service `web`. */
  readonly marksPods?: boolean;
  /** With NET_ADMIN and `marksPods`, this completes the recommended settings. */
  readonly drainsOnCordon?: true;
  /** No episode may move an address. */
  readonly isSteady?: boolean;
  /** Applied before the product starts. */
  readonly setup: readonly Change[];
  /** After each episode the cluster has to recover, and rests. */
  readonly episodes: readonly (readonly Action[])[];
  /** 0: the run ends as soon as the cluster has recovered from the last episode. */
  readonly restMs: number;
  /** An episode of one change is previewed first, and problems are compared after each episode. */
  readonly isPreviewed?: boolean;
  /** The history is compared with the real events after each episode. */
  readonly checksHistory?: boolean;
  /** Written one after the other at the end, each with a preview. */
  readonly annotatings?: readonly Annotating[];
}

export interface Size {
  readonly nodes?: number;
  readonly episodes?: number;
}

export function scenarioOf(seed: number, size: Size = {}): Scenario {
  const scenario = faultScenarioOf(seed, size);
  if (seed % 6 !== 0) return scenario;
  const dice = new Dice(randomFrom(seed ^ 0x7777_7777));
  const author = new Author(dice, scenario.nodes, scenario.controllers);
  return {
    ...scenario,
    strangerHas: [],
    clusterIps: dice.chance(0.7) ? "served" : "dropped",
    setup: author.tenantSetup(),
    episodes: scenario.episodes.map(() =>
      seed % 12 === 0 ? author.verdictEpisode() : author.tenantEpisode(),
    ),
  };
}

function faultScenarioOf(seed: number, size: Size): Scenario {
  const dice = new Dice(randomFrom(seed));
  const usual = dice.pick([3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, dice.between(5, 8)]);
  const { nodes = usual, episodes = 1 } = size;
  const controllers = dice.between(1, 2);
  const restMs = dice.chance(0.25) ? dice.pick([5_000, 15_000, 15_000, 70_000]) : 0;
  const author = new Author(dice, nodes, controllers);
  const setup = author.setup();
  // With dice of its own, so that it does not change what else a seed does.
  const second = new Dice(randomFrom(~seed));
  const third = new Dice(randomFrom(seed ^ 0x5555_5555));
  const fourth = new Dice(randomFrom(seed ^ 0x0f0f_0f0f));
  const fifth = new Dice(randomFrom(seed ^ 0x00ff_00ff));
  const strangerHas = third.chance(0.25) ? poolStems.lan.map((stem) => `${stem}${third.between(2, 3)}`) : [];
  return {
    seed,
    nodes,
    controllers,
    restMs,
    strangerHas,
    ...(seed % 2 === 0 && { clusterIps: "served" }),
    setup,
    episodes: Array.from({ length: episodes }, () =>
      fourth.chance(0.1)
        ? [{ atMs: 0, ...new Author(fourth, nodes, controllers).membershipFault() }]
        : withExceptions(withOtherBalancer(withRivals(author.episode(), second), third), nodes, fifth),
    ),
  };
}

/** Drains, moving Pods, updates and reboots, some of them at once; then outages. With an odd seed every node serves; otherwise addresses move. */
export function flowScenarioOf(seed: number, size: Size = {}): Scenario {
  const dice = new Dice(randomFrom(seed ^ 0x1111_1111));
  const { nodes = dice.between(3, 5), episodes = 2 } = size;
  const author = new Author(dice, nodes, 1);
  return {
    ...{ seed, nodes, controllers: 1, restMs: 0, clusterIps: "served", hasFlows: true },
    setup: author.flowSetup(seed % 2 === 1),
    episodes: [
      ...Array.from({ length: episodes }, () => author.flowEpisode(seed % 2 === 1)),
      author.guardEpisode(seed % 2 === 1),
      ...Array.from({ length: episodes }, () => author.outageEpisode()),
      ...Array.from({ length: episodes }, () => author.lateEpisode()),
    ],
  };
}

/** Changes and single faults of nodes, while two controllers restart and their clocks are set. */
export function historyScenarioOf(seed: number, { nodes = 3, episodes = 1 }: Size = {}): Scenario {
  const author = new Author(new Dice(randomFrom(seed ^ 0x2222_2222)), nodes, 2);
  return {
    ...{ seed, nodes, controllers: 2, restMs: 0, checksHistory: true, setup: author.setup() },
    episodes: Array.from({ length: episodes }, () => author.historyEpisode()),
  };
}

const seedsForAllAnnotations = 12;

/** A random state, from an episode with faults, and then one change at a time. */
export function previewScenarioOf(seed: number, size: Size = {}): Scenario {
  const scenario = faultScenarioOf(seed, size);
  const author = new Author(new Dice(randomFrom(seed ^ 0x3333_3333)), scenario.nodes, scenario.controllers);
  const changes = Array.from({ length: 6 }, () => [{ atMs: 0, ...author.change() }]);
  const episodes = [...scenario.episodes, ...changes];
  const drawn = annotatings.filter(
    (_, index) => index % seedsForAllAnnotations === seed % seedsForAllAnnotations,
  );
  return { ...scenario, restMs: 0, isPreviewed: true, episodes, annotatings: drawn };
}

/** Other operators write pools that conflict, at the same moment or nearly so, and no webhook stops them. */
function withRivals(actions: Action[], dice: Dice): Action[] {
  if (actions.length === 1 || !dice.chance(0.3)) return actions;
  const writes = Array.from({ length: dice.between(1, 3) }, () => dice.pick(actions).atMs).flatMap((atMs) =>
    dice.some(["rival-c", "rival-b", "rival-a"], 0.8).map((name): Action => {
      const blocks = [...new Set([dice.between(1, 3), ...dice.some([1, 2, 3], 0.2)])];
      return { atMs: atMs + dice.between(0, dice.pick([0, 5, 700])), set: "rival", name, to: { blocks } };
    }),
  );
  return [...actions, ...writes].sort((a, b) => a.atMs - b.atMs);
}

function withOtherBalancer(actions: Action[], dice: Dice): Action[] {
  if (actions.length === 1 || !dice.chance(0.15)) return actions;
  const writes = Array.from({ length: dice.between(1, 4) }, (): Action => {
    const [atMs, service] = [dice.pick(actions).atMs + dice.between(0, 700), dice.pick(services)];
    return { atMs, fault: "other-balancer", service, isAppended: dice.chance(0.3), forMs: 0 };
  });
  return [...actions, ...writes].sort((a, b) => a.atMs - b.atMs);
}

/** Optional features throw on one node or on all: once, for a long time, or again and again. */
function withExceptions(actions: Action[], nodes: number, dice: Dice): Action[] {
  if (actions.length === 1 || !dice.chance(0.35)) return actions;
  const bug = {
    ...(dice.chance(0.4) && { nodes: [`node${dice.between(1, nodes)}`] }),
    share: { features: dice.pick([0.1, 0.3, 1]), entries: dice.pick([0.3, 1]) },
    choice: dice.between(0, 1_000),
  };
  const { times, forMs } = dice.pick([
    { times: 1, forMs: 1 },
    { times: 1, forMs: dice.between(3_000, 25_000) },
    { times: dice.between(2, 4), forMs: dice.between(1, 1_500) },
  ]);
  const firstAtMs = dice.pick(actions).atMs;
  const exceptions = Array.from({ length: times }, (_, turn): Action => {
    // The supervisor's pause doubles, from 2 s on.
    return { atMs: firstAtMs + 2_500 * (2 ** turn - 1), fault: "exceptions", ...bug, forMs };
  });
  return [...actions, ...exceptions].sort((a, b) => a.atMs - b.atMs);
}

const services = ["web", "dns", "mail", "git", "db", "vpn"];
const tenantServices = tenants.flatMap((tenant) => [`${tenant}-1`, `${tenant}-2`]);
const zones = ["a", "b"];
const pools = Object.keys(poolStems);

/** Draws actions. Pools are small and names are few, so that actions meet each other. */
class Author {
  readonly #nodes: string[];

  constructor(
    private readonly dice: Dice,
    nodes: number,
    private readonly controllers: number,
  ) {
    this.#nodes = Array.from({ length: nodes }, (_, index) => `node${index + 1}`);
  }

  setup(): Change[] {
    const { dice } = this;
    return [
      ...pools.map((name) => this.#pool(name)),
      this.#l2(),
      this.#bgp(),
      ...dice.some(Object.keys(routers)).map((name) => this.#peer(name)),
      ...services.map((name) => this.#endpoints(name)),
      ...dice.some(services, 0.7).map((name) => this.#service(name)),
    ];
  }

  tenantSetup(): Change[] {
    return [
      ...pools.map((name): Change => ({ set: "pool", name, to: { first: 1, last: 5 } })),
      ...this.setup().filter(({ set }) => set === "l2" || set === "bgp" || set === "peer"),
      ...tenantServices.flatMap((name) => [this.#endpoints(name), this.#tenantService(name)]),
    ];
  }

  /** Half of them can share an address with any other. */
  #tenantService(name: string): Change {
    const sharer = { sharingKey: "shared", isLocal: false, port: 8_000 + tenantServices.indexOf(name) };
    const to = { ...this.#service(name).to, ...(this.dice.chance(0.5) && sharer) };
    return { set: "service", name, to: withAnnotations(to, this.dice) };
  }

  flowSetup(servesFromAll: boolean): Change[] {
    return [
      ...pools.map((name): Change => ({ set: "pool", name, to: { first: 1, last: 5 } })),
      { set: "l2", name: "l2", to: { pools: ["lan"], servesFromAll } },
      { set: "bgp", name: "bgp", to: { pools: ["routed"], servesFromAll } },
      { set: "peer", name: "external", to: { holdSeconds: 3 } },
      ...services.slice(0, 4).flatMap((name, at): Change[] => [
        this.#endpoints(name),
        {
          set: "service",
          name,
          to: { families: ["IPv4"], port: 80, pool: servesFromAll ? pools[at % 2] : "lan", isLocal: at < 2 },
        },
      ]),
    ];
  }

  flowEpisode(servesFromAll: boolean): Action[] {
    const { dice } = this;
    const node = () => dice.pick(this.#nodes);
    const changes = Array.from(
      { length: dice.between(3, 8) },
      (): Change =>
        dice.chance(0.5)
          ? this.#endpoints(dice.pick(services.slice(0, 2)))
          : { set: "node", name: node(), to: { zone: "a", isDrained: dice.chance(0.6) } },
    );
    const forMs = dice.between(100, 8_000);
    const fault = dice.pick<Fault>(
      [
        // Until its hold time ends, the router would send to a node without rules.
        { fault: "reboot", node: node(), forMs: forMs + 3_000 },
        { fault: "replace", component: "speaker", node: node(), forMs },
        // A failover does not wait for the rules of a move.
      ].slice(servesFromAll ? 0 : 1),
    );
    return (
      [...changes, fault]
        .map((action) => ({ atMs: dice.between(0, dice.pick([100, 3_000, 10_000])), ...action }))
        // A node without its speaker cannot pass on what moves to it (docs/connections.md).
        .map((action) => ("fault" in action && !servesFromAll ? { ...action, atMs: 13_000 } : action))
        .sort((a, b) => a.atMs - b.atMs)
    );
  }

  /** Links drop passed packets. Where addresses move, a drain comes before or during that. */
  guardEpisode(servesFromAll: boolean): Action[] {
    const { dice } = this;
    const some = () => [dice.pick(this.#nodes), ...dice.some(this.#nodes, dice.pick([0, 0.5, 1]))];
    const guard: Action = { atMs: 2_000, fault: "source-guard", from: some(), to: some(), forMs: 14_000 };
    const name = dice.pick(this.#nodes);
    const drain: Action = {
      atMs: dice.between(0, 8_000),
      set: "node",
      name,
      to: { zone: "a", isDrained: true },
    };
    return servesFromAll ? [guard] : [guard, drain].sort((a, b) => a.atMs - b.atMs);
  }

  /** A node or the switch is cut off, up to three times, each for 0.1 s to 3 minutes. Short times are as likely as long ones. */
  outageEpisode(): Action[] {
    const { dice } = this;
    const node = dice.pick(this.#nodes);
    const silent = (name: string) => ({ fault: "partition", nodes: [name], keepsUplinks: false });
    const faults = dice.pick([
      [silent(node)],
      [{ fault: "unplug", node }],
      [silent(node), { fault: "freeze", node }],
      this.#nodes.map(silent),
    ]);
    let endMs = 0;
    return Array.from({ length: dice.between(1, 3) }).flatMap(() => {
      const atMs = endMs + dice.between(1_000, 8_000);
      const forMs = Math.round(100 * 1_800 ** (dice.between(0, 1_000) / 1_000));
      endMs = atMs + forMs;
      return faults.map((fault) => ({ atMs, forMs, ...fault }));
    });
  }

  /** A node is cut off for a short time, while each speaker's main thread and its `nft` may be late, independently of each other. */
  lateEpisode(): Action[] {
    const { dice } = this;
    const node = dice.pick(this.#nodes);
    const outage = dice.pick([
      { fault: "partition", nodes: [node], keepsUplinks: false },
      { fault: "unplug", node },
    ]);
    const delays = this.#nodes.flatMap((node) => [
      { fault: "late-thread", node },
      { fault: "slow-nft", node, byMs: dice.between(300, dice.pick([2_000, 8_000])) },
    ]);
    const timed = dice
      .some(delays, dice.pick([0.25, 0.5, 1]))
      .map((delay) => ({ atMs: dice.between(0, 6_000), forMs: dice.between(1_000, 12_000), ...delay }));
    return [{ atMs: 1_000, forMs: dice.between(700, 3_900), ...outage }, ...timed].sort(
      (a, b) => a.atMs - b.atMs,
    );
  }

  /** A fault that only packets show, for longer than a verdict may take. */
  verdictEpisode(): Action[] {
    const { dice } = this;
    const ofService = { fault: "answers-through", service: dice.pick(tenantServices) };
    const fault = dice.pick([
      { ...ofService, nodes: dice.some(this.#nodes) },
      { ...ofService, nodes: this.#nodes, refused: dice.pick([0.3, 0.5, 1]) },
      { fault: dice.pick(["deaf", "no-delivery"]), node: dice.pick(this.#nodes) },
    ]);
    return [{ atMs: dice.between(5_000, 35_000), forMs: 70_000, ...fault }];
  }

  /** Services answer through any subset of the nodes. Sometimes a node stops delivering meanwhile. */
  tenantEpisode(): Action[] {
    const { dice } = this;
    const when = () => ({ atMs: dice.between(0, dice.pick([1, 8_000])), forMs: dice.between(2_000, 22_000) });
    const actions = Array.from({ length: dice.between(2, 5) }, (): Action => {
      return {
        ...when(),
        fault: "answers-through",
        service: dice.pick(tenantServices),
        nodes: dice.some(this.#nodes),
      };
    });
    if (dice.chance(0.4)) actions.push({ ...when(), fault: "no-delivery", node: dice.pick(this.#nodes) });
    return actions.sort((a, b) => a.atMs - b.atMs);
  }

  /** One failure of a node, or a mix of some kinds of actions. Leaving kinds out keeps more invariants in force. */
  episode(): Action[] {
    const { dice } = this;
    if (dice.chance(0.15)) return [{ atMs: 0, ...this.#nodeFault() }];
    const faults = [this.#apiFault, this.#lanFault, this.#nodeFault, this.#otherFault];
    const changes = dice.chance(0.75)
      ? [this.#serviceChange, this.#serviceChange, ...dice.some([this.#configChange])]
      : [];
    const kinds: (() => Change | Fault)[] = [dice.pick(faults), ...dice.some(faults, 0.3), ...changes];
    let atMs = 0;
    return Array.from({ length: dice.between(4, 12 * kinds.length) }, () => {
      atMs += dice.between(0, dice.pick([2, 50, 300, 1_000, 3_000]));
      return { atMs, ...dice.pick(kinds).call(this) };
    });
  }

  historyEpisode(): Action[] {
    const { dice } = this;
    const ofController = (): Fault => {
      const common = { node: this.#controller(), forMs: dice.between(1_000, 20_000) };
      const byMs = dice.pick([-1, 1]) * dice.pick([20_000, 9 * 3_600_000, 396 * 86_400_000]);
      return dice.chance(0.4)
        ? { fault: "controller-clock", byMs, ...common }
        : { fault: dice.pick(["crash", "replace"]), component: "controller", ...common };
    };
    const changes = Array.from({ length: dice.between(2, 6) }, () => this.change());
    return [this.#nodeFault(), ofController(), ofController(), ...changes]
      .map((action) => ({ atMs: dice.between(0, 20_000), ...action }))
      .sort((a, b) => a.atMs - b.atMs);
  }

  /** The ring and memberlist see different things. These come alone, because memberlist needs longer for other faults. */
  membershipFault(): Fault {
    const { dice } = this;
    const [node, forMs] = [dice.pick(this.#nodes), dice.between(100, dice.pick([5_000, 20_000, 80_000]))];
    const nodes = [...new Set([node, ...dice.some(this.#nodes, dice.pick([0, 0.5, 1]))])];
    return dice.pick<Fault>([
      { fault: "firewall", nodes, direction: "in", forMs },
      { fault: "firewall", nodes, direction: dice.pick(["out", "both"] as const), forMs },
      { fault: "hang", component: "speaker", node, forMs },
      { fault: "reboot-with-gateway", node, forMs },
    ]);
  }

  change(): Change {
    return this.dice.chance(0.6) ? this.#configChange() : this.#serviceChange();
  }

  #serviceChange(): Change {
    const name = this.dice.pick(services);
    return this.#orDelete(this.dice.chance(0.7) ? this.#service(name) : this.#endpoints(name));
  }

  #configChange(): Change {
    const { dice } = this;
    if (dice.chance(0.25)) {
      const to = { zone: dice.pick(zones), ...this.#sometimes({ isDrained: true, isExcluded: true }) };
      return { set: "node", name: dice.pick(this.#nodes), to };
    }
    const invalid: Change = { set: "invalid", name: dice.pick(Object.keys(invalidObjects)), to: {} };
    const peer = this.#peer(dice.pick(Object.keys(routers)));
    return this.#orDelete(dice.pick([this.#pool(dice.pick(pools)), this.#l2(), this.#bgp(), peer, invalid]));
  }

  #service(name: string): Change {
    const { dice } = this;
    // The first family of a Service cannot change.
    const families: Settings["service"]["families"] =
      name === "vpn" ? ["IPv6"] : ["IPv4", ...dice.some(["IPv6"], 0.3)];
    const address = `${poolStems.lan[0]}${dice.between(1, 5)}`;
    const to = {
      ...{ families, port: dice.pick([53, 80, 443]) },
      ...this.#sometimes({ isLocal: true, sharingKey: "shared" }, 0.3),
      ...this.#sometimes({ address, pool: dice.pick([...pools, "missing"]) }, 0.15),
      ...this.#sometimes({ isClusterIP: true, address: "not an address" }, 0.04),
    };
    const several = to.sharingKey ? {} : this.#sometimes({ count: dice.between(2, 3) }, 0.15);
    return { set: "service", name, to: { ...to, ...several } };
  }

  #endpoints(name: string): Change {
    return { set: "endpoints", name, to: { nodes: this.dice.some(this.#nodes, 2 / this.#nodes.length) } };
  }

  #pool(name: string): Change {
    return { set: "pool", name, to: { first: this.dice.between(1, 2), last: this.dice.between(2, 5) } };
  }

  #l2(): Change {
    const { dice } = this;
    const more = this.#sometimes({
      zone: dice.pick(zones),
      failback: dice.pick(["never", "5s"]),
      isSpread: true,
    });
    return { set: "l2", name: "l2", to: { pools: dice.pick([pools, ["lan"]]), ...more } };
  }

  #bgp(): Change {
    const { dice } = this;
    const more = this.#sometimes({
      zone: dice.pick(zones),
      community: `64512:${dice.between(1, 3)}`,
      localPref: 200,
    });
    return { set: "bgp", name: "bgp", to: { pools: dice.pick([pools, ["routed"]]), ...more } };
  }

  #peer(name: string): Change {
    const { dice } = this;
    const more = this.#sometimes(
      { zone: dice.pick(zones), ...dice.pick([{ hasBfd: true }, { isGraceful: true }]) },
      0.4,
    );
    return { set: "peer", name, to: { holdSeconds: dice.pick([3, 9, 90]), ...more } };
  }

  #apiFault(): Fault {
    const { dice } = this;
    const pods = dice.pick([
      "",
      "controller",
      `controller-${this.#controller()}-`,
      `speaker-${dice.pick(this.#nodes)}-`,
    ]);
    return { fault: "api", kind: dice.pick(apiFaultKinds), pods, forMs: this.#durationMs() };
  }

  #lanFault(): Fault {
    const { dice } = this;
    const forMs = this.#durationMs();
    const group = () => [...new Set([dice.pick(this.#nodes), ...dice.some(this.#nodes, 0.25)])];
    return dice.pick<Fault>([
      { fault: "partition", nodes: group(), keepsUplinks: true, forMs },
      { fault: "partition", nodes: group(), keepsUplinks: false, forMs },
      { fault: "one-way", from: group(), to: group(), forMs },
      {
        fault: "noise",
        loss: dice.pick([0, 0.05, 0.3]),
        duplication: dice.pick([0, 0.2]),
        delayMs: dice.pick([1, 50, 400]),
        forMs,
      },
    ]);
  }

  #nodeFault(): Fault {
    const { dice } = this;
    const common = { node: dice.pick(this.#nodes), forMs: this.#durationMs() };
    if (dice.chance(0.4)) {
      const inspection = common.forMs % 4 === 3 && { isInspected: true };
      return { fault: dice.pick(["crash", "replace"]), component: "speaker", ...common, ...inspection };
    }
    const fault = dice.pick(["unplug", "freeze", "reboot"] as const);
    // In a quarter of the freezes only the packets of Services stop.
    return { fault: fault === "freeze" && common.forMs % 4 === 2 ? "no-delivery" : fault, ...common };
  }

  #otherFault(): Fault {
    const { dice } = this;
    const [node, forMs] = [dice.pick(this.#nodes), this.#durationMs()];
    if (dice.chance(0.5))
      return {
        fault: dice.pick(["crash", "replace", "stall"]),
        component: "controller",
        node: this.#controller(),
        forMs,
      };
    return dice.pick<Fault>([
      { fault: "stall", component: "speaker", node, forMs },
      { fault: "clock", node, byMs: dice.pick([-1, 1]) * dice.pick([700, 20_000, 3_600_000]), forMs },
      { fault: "renumber", node, forMs: 0 },
      { fault: "router-restart", router: dice.pick(Object.keys(routers)), forMs },
      { fault: "typo", pool: dice.pick(pools), forMs },
    ]);
  }

  #controller(): string {
    return `node${this.dice.between(1, this.controllers)}`;
  }

  /** Around the times at which the ring, memberlist and the Lease give up. */
  #durationMs(): number {
    return this.dice.between(
      100,
      this.dice.pick([1_000, 1_000, 4_000, 4_000, 4_000, 12_000, 12_000, 45_000]),
    );
  }

  #orDelete(change: Change): Change {
    return this.dice.chance(0.2) ? { set: change.set, name: change.name } : change;
  }

  #sometimes<Fields extends object>(fields: Fields, probability = 0.25): Partial<Fields> {
    return Object.fromEntries(this.dice.some(Object.entries(fields), probability)) as Partial<Fields>;
  }
}
