/** Draws a round with load: traffic that fills a link, alone or together with a fault, a drain or an update. */
import { type Card, cardsIn, cardsOf, type Shape, speakersOf } from "../network/shapes.ts";
import { diceFor } from "./draw.ts";
import { type Fault, faultKinds } from "./faults.ts";
import type { Load } from "./site.ts";
import { directServicesOf, targetsOf } from "./workload.ts";

/** TCP slows down when it loses packets, and a UDP stream offers this multiple of the link's rate. */
const traffics = {
  tcp: { protocol: "tcp" },
  stream: { protocol: "udp", timesLinkRate: 1.6 },
  flood: { protocol: "udp", timesLinkRate: 10 },
} as const;

/** The first is the slowest link on which the manual promises that a flood stays where it is. */
const slowLinkBitsPerSecond = [1_000_000, 3_000_000];

export const loadRoundNames = [
  "load",
  "load-and-fault",
  "load-and-drain",
  "load-and-update",
  "slow-links",
] as const;

export interface LoadRound {
  readonly name: (typeof loadRoundNames)[number];
  readonly load: Load;
  /** The fault that begins, or the node that is drained, when the load has lasted for a while. */
  readonly fault?: Fault;
  readonly node?: string;
}

/** Draws one of the named rounds. It depends only on the seed, the shape and its own number. */
export function drawLoadRound(shape: Shape, seed: number, number: number, names = loadRoundNames): LoadRound {
  const dice = diceFor("load", seed, number);
  const name = dice.pick(names);
  if (name === "slow-links") {
    const service = dice.pick(
      directServicesOf(shape).filter(({ policy, isServedFromAll }) => policy === "Local" && !isServedFromAll),
    );
    return {
      name,
      load: {
        service,
        ...dice.pick([traffics.stream, traffics.flood]),
        direction: "in",
        links: 1,
        linkBitsPerSecond: dice.pick(slowLinkBitsPerSecond),
      },
    };
  }
  const isPossible = (load: Load): boolean => name !== "load-and-update" || allowsRestart(load);
  const load = dice.pick(dice.pick(loadsByDestination(shape)).filter(isPossible));
  const node = dice.pick(targetsOf(shape));
  if (name === "load-and-drain") return { name, load, node };
  if (name !== "load-and-fault") return { name, load };
  const card = dice.pick(cardsOf(shape, node));
  const faults = Object.entries(faultKinds).flatMap(([name, kind]) => {
    const fault = kind(shape, card);
    return fault ? { name, ...fault } : [];
  });
  const isPromised = (fault: Fault): boolean =>
    (fault.name !== "main-thread" || allowsRestart(load)) && !floodsSwitch(load, fault);
  return { name, load, fault: dice.pick(faults.filter(isPromised)) };
}

/** A switch sends a stream to all its ports once the receiver's port is down, and so fills every link. */
function floodsSwitch({ card, protocol, direction }: Load, { nodes, damage }: Fault): boolean {
  const isPortDown = damage.off !== undefined || damage.unplugged !== undefined;
  return protocol === "udp" && direction === "in" && isPortDown && nodes.includes(card?.machine);
}

/** On a flooded link, a new speaker reaches neither the API server nor the ring reliably, as docs/overload.md says. */
function allowsRestart({ timesLinkRate }: Load): boolean {
  return timesLinkRate !== traffics.flood.timesLinkRate;
}

/** The possible loads on each Service, and on the first node's own address. */
function loadsByDestination(shape: Shape): Load[][] {
  const inPool = cardsIn(shape, shape.poolSubnet);
  const own: Card = inPool.find(({ machine }) => machine === targetsOf(shape)[0]);
  const all = (destination: Partial<Load>, directions: string[], kinds = Object.values(traffics)): Load[] =>
    directions.flatMap((direction) => kinds.map((kind) => ({ ...destination, ...kind, direction })));
  const ofServices = directServicesOf(shape).map((service) => {
    // Replies that start on several nodes would fill all their links.
    const hasOneSender = service.policy === "Local" && !service.isServedFromAll;
    if (service.protocol === "layer2")
      return all({ service, links: 1 }, hasOneSender ? ["in", "out"] : ["in"]);
    // The router divides the load among all speakers. TCP, and so BGP, does not work when nine of ten packets are lost.
    return all({ service, links: speakersOf(shape).length }, ["in"], [traffics.tcp, traffics.stream]);
  });
  // A node sends its own traffic to the client by its default route, which uses the first card.
  const [first] = cardsOf(shape, own.machine);
  return [
    ...ofServices,
    [...all({ card: own, links: 1 }, ["in"]), ...all({ card: first, links: 1 }, ["out"])],
  ];
}

/** Such as "udp 1.6× to local, and no-vlan node2 eth1". */
export function describeLoadRound({ name, load, fault, node }: LoadRound): string {
  const rate = load.timesLinkRate ? ` ${load.timesLinkRate}×` : "";
  const traffic = `${load.protocol}${rate} ${load.direction === "in" ? "to" : "from"} ${load.service?.name ?? load.card.machine}`;
  if (fault)
    return `${traffic}, and ${[fault.name, fault.nodes, fault.card?.name].filter(Boolean).join(" ")}`;
  if (name === "load-and-drain") return `${traffic}, and a drain of ${node}`;
  if (name === "slow-links") return `${traffic}, on slow links`;
  return name === "load-and-update" ? `${traffic}, and an update` : traffic;
}
