/** Draws a round that is compared with safe mode. No promise has to cover it, so the draw is wider than that of draw.ts. */
import { cardsIn, cardsOf, type Shape, type ShapeName, shapes, speakersOf } from "../network/shapes.ts";
import type { Dice } from "../simulation/random.ts";
import { diceFor } from "./draw.ts";
import { type Fault, faultKinds } from "./faults.ts";
import { describeLoadRound, drawLoadRound } from "./load.ts";
import type { Load } from "./site.ts";
import { targetsOf } from "./workload.ts";

/** A part of the network that is not broken, but behaves differently from a plain switch. It is there before the cluster starts. */
export type Device =
  /** The way to one node adds this much to each round trip, as a VPN does. */
  | { readonly kind: "delay"; readonly node: string; readonly roundTripMs: number }
  /** Each node's switch port, or else the router, drops the frames of one protocol that exceed this rate. */
  | {
      readonly kind: "rate-limit";
      readonly protocol: "ARP" | "ICMPv6";
      readonly place: "ports" | "router";
      readonly perSecond: number;
    }
  /** The switches answer ARP requests from a cache, as with the ARP suppression of EVPN. */
  | { readonly kind: "arp-cache"; readonly answersUnicast: boolean }
  /** A bridge replaces the MAC address of one card with its own, as a Wi-Fi bridge does. */
  | { readonly kind: "mac-rewriting"; readonly port: string };

export interface TimedFault extends Fault {
  /** The fault begins this long after the round's first one. */
  readonly afterMs: number;
  /** A flapping fault is repaired, and returns, again and again. */
  readonly flapping?: { readonly brokenMs: number; readonly workingMs: number };
}

export interface ComparedRound {
  readonly faults: readonly TimedFault[];
  readonly load?: Load;
  readonly device?: Device;
  readonly hasFullNodes: boolean;
}

/** No machine returns from a power cut sooner than this. */
const bootMs = 15_000;

/** The round depends only on the shape and the seed. */
export function drawComparedRound(name: ShapeName, seed: number): ComparedRound {
  const shape = shapes[name];
  const dice = diceFor("compared", name, seed);
  const device = dice.chance(0.5) ? drawDevice(shape, dice) : undefined;
  const load = dice.chance(0.25) ? drawLoadRound(shape, dice.between(1, 1e9), 1, ["load"]).load : undefined;
  const first = drawFault(shape, dice, targetsOf(shape), 0);
  const second = drawFault(shape, dice, speakersOf(shape), dice.pick([0, dice.between(1, 30) * 1_000]));
  const count = dice.pick(device || load ? [0, 1, 1, 2] : [1, 2, 2]);
  const faults = (canCoincide(first, second) ? [first, second] : [first]).slice(0, count);
  return { faults, load, device, hasFullNodes: dice.chance(0.25) };
}

function drawDevice(shape: Shape, dice: Dice): Device {
  const node = dice.pick(speakersOf(shape));
  const card = cardsIn(shape, shape.poolSubnet).find(({ machine }) => machine === node);
  return dice.pick<Device>([
    { kind: "delay", node, roundTripMs: dice.between(30, 150) },
    {
      kind: "rate-limit",
      protocol: dice.pick(["ARP", "ICMPv6"]),
      place: dice.pick(["ports", "router"]),
      perSecond: dice.pick([5, 10, 15]),
    },
    { kind: "arp-cache", answersUnicast: dice.chance(0.5) },
    { kind: "mac-rewriting", port: card?.port ?? node },
  ]);
}

function drawFault(shape: Shape, dice: Dice, nodes: readonly string[], afterMs: number): TimedFault {
  const card = dice.pick(cardsOf(shape, dice.pick(nodes)));
  const possible = Object.entries(faultKinds).flatMap(([name, kind]) => {
    const fault = kind(shape, card);
    return fault ? { name, ...fault } : [];
  });
  const fault = dice.pick(possible);
  const brokenMs = dice.pick([500, 2_000, 4_000, 8_000, bootMs]);
  const flapping = {
    brokenMs: fault.damage.off ? bootMs : brokenMs,
    workingMs: dice.pick([1_000, 3_000, 8_000, 15_000]),
  };
  // Only the kubelet ends the stall of a main thread.
  return dice.chance(0.35) && !fault.damage.stalled ? { ...fault, afterMs, flapping } : { ...fault, afterMs };
}

/** One node can have two faults only if they are different faults of its cards. */
function canCoincide(first: Fault, second: Fault): boolean {
  if (first.card && second.card) return first.name !== second.name || first.card.port !== second.card.port;
  return !first.nodes.some((node) => second.nodes.includes(node));
}

/** Whether chance decides which packets are lost, so that two plays of the same round differ. */
export function hasRandomLoss({ faults, load }: ComparedRound): boolean {
  return load !== undefined || faults.some(({ damage }) => damage.drops?.some(({ share }) => share < 1));
}

/** Such as "no-vlan node1 eth0; node-off node2 after 12 s; 80 ms to node3". */
export function describeComparedRound({ faults, load, device, hasFullNodes }: ComparedRound): string {
  const parts = [
    ...faults.map(describeFault),
    load && describeLoadRound({ name: "load", load }),
    device && describeDevice(device),
    hasFullNodes && "full nodes",
  ];
  return parts.filter(Boolean).join("; ");
}

function describeFault({ name, nodes, card, afterMs, flapping }: TimedFault): string {
  const words = [
    `${name} ${nodes}`,
    card?.name,
    afterMs > 0 && `after ${afterMs / 1_000} s`,
    flapping && `for ${flapping.brokenMs / 1_000} s in ${(flapping.brokenMs + flapping.workingMs) / 1_000} s`,
  ];
  return words.filter(Boolean).join(" ");
}

function describeDevice(device: Device): string {
  switch (device.kind) {
    case "delay":
      return `${device.roundTripMs} ms to ${device.node}`;
    case "rate-limit":
      return `${device.perSecond} ${device.protocol} frames a second at the ${device.place}`;
    case "arp-cache":
      return `a cache answers ${device.answersUnicast ? "all" : "broadcast"} ARP requests`;
    case "mac-rewriting":
      return `a bridge rewrites the MAC of ${device.port}`;
  }
}
