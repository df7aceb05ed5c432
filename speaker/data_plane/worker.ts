/*
 * The entry point of the data-plane worker, the speaker's thread for everything that must be on time: ARP and NDP, the
 * heartbeat ring, BFD and the packets of the delivery check. It connects these components to one loop, which blocks this
 * thread until the main thread stops it.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod. A stand-in is a speaker that answers
 * ARP and NDP on behalf of a node whose speaker restarts.
 */

import { receiveMessageOnPort, workerData } from "node:worker_threads";
import { momentOf, systemClock } from "#clock/mod.ts";
import { isInNetwork } from "#core/cluster/mod.ts";
import { decodeDelivery, deliveryTopic } from "#core/delivery/mod.ts";
import { ArpBudgets, defaultGratuitousTiming } from "#core/l2/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { type SteadyMs, WallOffset } from "#core/time/mod.ts";
import { EventFd, isLocalAddress, lowerOtherThreads, preferShortSlices } from "#io/mod.ts";
import { BgpKeepalives } from "../keepalives/mod.ts";
import { BfdSessions } from "./bfd/sessions.ts";
import { Ending } from "./ending.ts";
import { Facts } from "./facts.ts";
import { WorkerFeatures } from "./features.ts";
import { InterfaceWatch } from "./interface_watch.ts";
import { KnownStandIns } from "./known_stand_ins.ts";
import { Layer2 } from "./layer2.ts";
import { Loop } from "./loop.ts";
import { addOptionalFeatures } from "./optional_features.ts";
import { Outbox } from "./outbox.ts";
import { Problems } from "./problems.ts";
import type { Command, WorkerData, WorkerReport } from "./protocol.ts";
import { RingDriver } from "./ring/ring_driver.ts";

const { options, port, bell: bellFd }: WorkerData = workerData;
const clock = systemClock;
const outbox = new Outbox((reports) => port.postMessage(reports));
const report = (each: WorkerReport) => outbox.add(each);
const problems = new Problems(report);
const bell = new EventFd(bellFd);
const boot = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).readUIntBE(0, 6) || 1;

const features = new WorkerFeatures({ clock, report, socketsChanged: watch });
const knownStandIns = new KnownStandIns();
const budgets = new ArpBudgets();
const ring = new RingDriver(options, boot, clock, reportOfRing, problems, { budgets, socketsChanged: watch });
const layer2 = new Layer2({
  clock,
  report,
  problems,
  timing: {
    ...defaultGratuitousTiming,
    refreshIntervalMs: options.gratuitousRefreshMs,
    refreshesBothFrames: options.refreshesBothFrames,
  },
  budgets,
  messenger: ring,
  mayCountAsFailed: (now) => ring.core.mayCountAsFailed(now),
  hearsNothing: () => ring.hearsNothing,
  nodeWith: (mac) => ring.nodeWith(mac),
  // If the kernel cannot be asked, the other speaker must not conclude that the address is free.
  isLocal: (address) => problems.attempt(clock.steady(), () => isLocalAddress(address)) ?? true,
  portsChanged: watch,
  random: Math.random,
});
// Addresses are taken over in the same turn in which the ring declares their node dead.
ring.onVerdict = (node, why, now) =>
  layer2.lost(node, why, now, { hasStandIn: knownStandIns.hasStandIn(node) });
ring.onMessage = (node, topic, payload, now) => {
  if (topic !== deliveryTopic) return layer2.receive(node, topic, payload, now);
  const message = decodeDelivery(payload);
  if (message) features.receive(node, message, now);
};
const wallOffset = new WallOffset();
wallOffset.follow(momentOf(clock));
const facts = new Facts(momentOf(clock), (bytes, now, stableAt) => ring.setFacts(bytes, now, stableAt));
const { hasNetAdmin, drainsOnCordon } = options;
facts.set({ hasNetAdmin, drainsOnCordon }, 0);
ring.onFlaps = (count, now) => facts.setFlaps(count, { wallMs: clock.now(), steadyMs: now });
const bfd = new BfdSessions(clock, report, problems, watch);
const bgpKeepalives = new BgpKeepalives();
const interfaces: InterfaceWatch = new InterfaceWatch(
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
    features.setLinks(usable, all);
    bfd.setLinks(all, clock.steady());
    watch();
  },
  options.rescanMs,
  () => loop.keepUp(),
);
const commands = { fd: bell.fd, serve: readCommands };
const ending = new Ending(
  // BFD ends after BGP, because a router may take its end for a failure.
  () => layer2.isIdle && bfd.isIdle,
  () => loop.stop(),
);
/** This is set from the command to stop until the goodbye, while the speaker searches for a stand-in. */
let leaving: { graceMs: number } | undefined;
const { delivery, standIns, networks, deadNodes, resetHold } = addOptionalFeatures(features, {
  ...{ options, clock, ring, layer2, budgets, bfd, facts, problems },
  report,
  socketsChanged: watch,
  goOnLeaving,
});
const timed = [ring, interfaces, layer2, bfd, bgpKeepalives, ...features.timed(), outbox, ending];
const loop = new Loop(clock, timed, [bfd, ring], (now) => {
  if (ring.core.isOverdue(now)) layer2.resume(now);
  const moment = { wallMs: clock.now(), steadyMs: now };
  if (wallOffset.follow(moment) === 0) return;
  facts.clockWasSet(moment);
  ring.clockWasSet(now);
});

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
  "set-safe-mode"({ isOn }, now) {
    facts.setSafeMode(isOn, now);
    ring.core.setSafeMode(isOn);
  },
  "share-port"(command, now) {
    ring.sharePort(command.port, now);
    watch();
  },
  "set-bfd-sessions": ({ sessions }, now) => bfd.set(sessions, now),
  "keep-bgp-alive": ({ order }, now) => bgpKeepalives.add(order, now),
  "send-checks": ({ requests }, now) => delivery.call((driver) => driver.send(requests, now)),
  "watch-clients": (watches) => delivery.call((driver) => driver.watchClients(watches)),
  "ask-in-advance": ({ standIn }, now) => standIns.call((driver) => driver.askInAdvance(standIn, now)),
  "end-stand-in": (_, now) => standIns.call((driver) => driver.end(now)),
  "check-networks": ({ plans }) => networks.call((driver) => driver.setPlans(plans)),
  "note-lost-syns": (_, now) => networks.call((driver) => driver.noteLostSyns(now)),
  "avoid-node": ({ node, isAvoided }, now) => deadNodes.call((signals) => signals.set(node, isAvoided, now)),
  "hold-resets": (_, now) => resetHold.call((hold) => hold.renew(now)),
  "release-resets": ({ changes }, now) => resetHold.call((hold) => hold.release(changes, now)),
  "set-facts"({ facts: changes }, now) {
    facts.set(changes, now);
    const own = changes.networks?.filter((each) => isInNetwork(each, parseAddress(options.heartbeatAddress)));
    if (own) ring.core.setOwnLinkLossy(own.some(({ link }) => link === "lossy"));
  },
  ping: () => report({ type: "ready" }),
  stop({ standIn, graceMs }, now) {
    leaving = { graceMs };
    features.endRestarts();
    const isSearching = standIns.call((driver) => driver.leave(standIn, now));
    if (!isSearching) goOnLeaving(now);
  },
};

preferShortSlices();
// On a full node, the main thread and the compiler would otherwise leave this thread a third of the speaker's CPU time.
if (options.isInPod) lowerOtherThreads();
watch();
report({ type: "ready" });
loop.run();
ring.close();
interfaces.close();
layer2.ports.closeAll();
features.close();
bfd.leave(clock.steady());
bfd.close();
port.close();

function watch(): void {
  // ARP and NDP requests come first, so that those that arrived before another node's claim or a command are still answered.
  loop.watch(() => [
    ...layer2.ports.all,
    commands,
    ...ring.sources(),
    interfaces,
    ...bfd.sources(),
    ...features.sources(),
  ]);
}

function goOnLeaving(now: SteadyMs): void {
  if (!leaving) return;
  const { graceMs } = leaving;
  leaving = undefined;
  ring.leave(now);
  layer2.leave(now);
  ending.begin(now, graceMs);
}

function reportOfRing(event: DataPlaneEvent): void {
  knownStandIns.observe(event);
  features.observe(event, clock.steady());
  report(event);
}

/** Reads one command in each turn, so that requests are answered between the pieces of a large change. */
function readCommands(now: SteadyMs): void {
  bell.silence();
  const received: { message: Command } | undefined = receiveMessageOnPort(port);
  if (!received) return;
  bell.ring();
  handlers[received.message.do](received.message as never, now);
}
