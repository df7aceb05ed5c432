/**
 * Entry point of the data-plane worker, also in the compiled binary. It connects the parts to one loop, which blocks
 * this thread until the main thread stops it.
 */

import { receiveMessageOnPort, workerData } from "node:worker_threads";
import { systemClock } from "#clock/mod.ts";
import { decodeDelivery, deliveryTopic } from "#core/delivery/mod.ts";
import { defaultGratuitousTiming } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { EventFd, preferShortSlices } from "#io/mod.ts";
import { BfdSessions } from "./bfd/sessions.ts";
import { DeliveryDriver } from "./delivery/delivery_driver.ts";
import { StandInDriver } from "./delivery/stand_in_driver.ts";
import { Ending } from "./ending.ts";
import { Facts } from "./facts.ts";
import { GarbageTimer } from "./garbage.ts";
import { InterfaceWatch } from "./interface_watch.ts";
import { Layer2 } from "./layer2.ts";
import { Loop } from "./loop.ts";
import { Outbox } from "./outbox.ts";
import { Problems } from "./problems.ts";
import type { Command, WorkerData } from "./protocol.ts";
import { RingDriver } from "./ring/ring_driver.ts";
import { SelfCheck } from "./self_check.ts";

const { options, port, bell: bellFd }: WorkerData = workerData;
const clock = systemClock;
const outbox = new Outbox((reports) => port.postMessage(reports));
const report = (each: DataPlaneEvent) => outbox.add(each);
const problems = new Problems(report);
const bell = new EventFd(bellFd);
const boot = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).readUIntBE(0, 6) || 1;

const ring = new RingDriver(options, boot, clock, reportOfRing, problems);
const layer2 = new Layer2({
  clock,
  report,
  problems,
  timing: {
    ...defaultGratuitousTiming,
    refreshIntervalMs: options.gratuitousRefreshMs,
    refreshesBothFrames: options.refreshesBothFrames,
  },
  messenger: ring,
  mayCountAsFailed: (now) => ring.core.mayCountAsFailed(now),
  portsChanged: watch,
  random: Math.random,
});
// Addresses are taken over in the same turn as the ring's verdict.
ring.onVerdict = (node, why, now) => layer2.lost(node, why, now, { hasStandIn: standIns.hasStandIn(node) });
ring.onMessage = (node, topic, payload, now) => {
  if (topic !== deliveryTopic) return layer2.receive(node, topic, payload, now);
  const message = decodeDelivery(payload);
  if (message) for (const driver of [delivery, standIns]) driver.receive(node, message, now);
};
const facts = new Facts(Math.round(clock.now() / 1_000), (bytes, now) => ring.setFacts(bytes, now));
const { hasNetAdmin, drainsOnCordon } = options;
facts.set({ hasNetAdmin, knowsEgress: hasNetAdmin, knowsRounds: hasNetAdmin, drainsOnCordon }, 0);
ring.onFlaps = (count, now) => facts.setFlaps(count, Math.round(clock.now() / 1_000), now);
const delivery = new DeliveryDriver({
  messenger: ring,
  problems,
  report,
  socketsChanged: watch,
  now: () => clock.steady(),
});
const standIns = new StandInDriver(options, {
  messenger: ring,
  facts,
  sender: delivery.sender,
  ports: layer2.ports,
  takeoverDelayMs: () => ring.core.takeoverDelayMs,
  heardAt: (node) => ring.core.heardAt(node),
  problems,
});
const selfCheck = new SelfCheck(
  layer2.owned,
  layer2.ports,
  {
    changed(faults, now) {
      facts.set({ isAnswering: faults.length === 0 }, now);
      report({ type: "self-check", faults, at: clock.now() });
    },
    uncarried({ address, family, interfaces }, now) {
      const which = interfaces.size > 0 ? `none of ${[...interfaces].join(", ")}` : "no interface";
      const needs =
        family === "ipv6" ? "up, with carrier, and with a link-local address" : "up and with carrier";
      problems.report(`Cannot announce ${address}: ${which} is ${needs}`, now);
    },
  },
  clock.steady(),
);
const bfd = new BfdSessions(clock, report, problems, watch);
const interfaces = new InterfaceWatch(
  options.excludedInterfaces,
  clock.steady(),
  (each) => {
    if (each.type === "interfaces") ring.setInterfaces(each.interfaces, clock.steady());
    report(each);
  },
  (usable, all) => {
    // An empty list, without even loopback, means that it is being read again.
    if (all.length > 0) facts.setInterfaces(usable, all, clock.steady());
    layer2.setLinks(usable, all, clock.steady());
    delivery.sockets.setLinks(usable, all);
    delivery.questions.setLinks(usable);
    bfd.setLinks(all, clock.steady());
    watch();
  },
  options.rescanMs,
);
const commands = { fd: bell.fd, serve: readCommands };
const ending = new Ending(
  // BFD ends after BGP, because a router may take its end for a failure.
  () => layer2.isSilent && bfd.isSilent,
  () => loop.stop(),
);
// A BFD session may have a detection time of 30 ms.
const garbage = new GarbageTimer(clock.steady(), () => bfd.isSilent);
const loop = new Loop(
  clock,
  [ring, interfaces, layer2, selfCheck, bfd, standIns, delivery, delivery.questions, garbage, outbox, ending],
  (now) => {
    if (ring.core.isOverdue(now)) layer2.resume(now);
  },
);

const handlers: {
  readonly [Name in Command["do"]]: (command: Extract<Command, { do: Name }>, now: SteadyMs) => void;
} = {
  answer: (piece, now) => layer2.answer(piece, now),
  "back-up": ({ addresses, unwanted }) => layer2.backUp(addresses, unwanted),
  "announce-again": ({ addresses }, now) => layer2.announceAgain(addresses, now),
  "set-isolation": ({ isolation }, now) => layer2.setIsolation(isolation, now),
  "set-backups"({ nodes }, now) {
    layer2.handover.setBackups(nodes);
    ring.setBackups(nodes, now);
  },
  "set-ring"({ peers }, now) {
    ring.setPeers(peers, now);
    layer2.speakersChanged(now);
  },
  "set-gone": ({ nodes }, now) => ring.setGone(nodes, now),
  "set-takeover-delay": ({ delayMs }) => ring.core.setTakeoverDelay(delayMs),
  answered: ({ node }, now) => ring.core.answered(node, now),
  "set-bfd-sessions": ({ sessions }, now) => bfd.set(sessions, now),
  "send-tries": ({ requests }, now) => delivery.send(requests, now),
  "ask-in-advance": ({ standIn }, now) => standIns.askInAdvance(standIn, now),
  "end-stand-in": (_, now) => standIns.end(now),
  "set-facts": (command, now) => facts.set(command.facts, now),
  ping: () => report({ type: "ready" }),
  stop: ({ standIn, graceMs }, now) =>
    standIns.leave(standIn, now, (at) => {
      ring.leave(at);
      layer2.leave(at);
      ending.begin(at, graceMs);
    }),
};

preferShortSlices();
// The garbage of loading the code; nothing waits for this thread yet.
garbage.collectAll();
watch();
report({ type: "ready" });
loop.run();
ring.close();
interfaces.close();
layer2.ports.closeAll();
delivery.sockets.close();
delivery.questions.setLinks([]);
bfd.leave(clock.steady());
bfd.close();
port.close();

function watch(): void {
  // Requests first: those that arrived before another node's claim, or a command, are still answered.
  loop.watch([
    ...layer2.ports.all,
    commands,
    ring,
    interfaces,
    ...bfd.sources(),
    ...delivery.sockets.sources(),
    ...delivery.questions.listeners,
  ]);
}

function reportOfRing(event: DataPlaneEvent): void {
  standIns.observe(event, clock.steady());
  report(event);
}

/** One command per turn, so that requests are answered between the pieces of a large change. */
function readCommands(now: SteadyMs): void {
  bell.silence();
  const received: { message: Command } | undefined = receiveMessageOnPort(port);
  if (!received) return;
  bell.ring();
  handlers[received.message.do](received.message as never, now);
}
