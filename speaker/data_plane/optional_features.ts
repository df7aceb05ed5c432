/*
 * The optional features of the data-plane worker: how each is connected to the essential code, and what happens while it is
 * stopped. An exception in an optional feature stops only that feature (features.ts).
 */

import type { TimeSource } from "#clock/mod.ts";
import { decodeSpeakerFacts, ipv4AddressNear, type NetworkState } from "#core/cluster/mod.ts";
import type { ArpBudgets, Messenger } from "#core/l2/mod.ts";
import type { DataPlaneEvent, SelfCheckFault } from "#core/speaker/mod.ts";
import type { Supervised } from "#core/supervisor/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { resetSignals } from "#core/traffic/mod.ts";
import { signalToRules } from "#io/mod.ts";
import type { BfdSessions } from "./bfd/sessions.ts";
import { DeadNodeSignals } from "./dead_node_signals.ts";
import { ArpTable } from "./delivery/arp_table.ts";
import { DeliveryDriver } from "./delivery/delivery_driver.ts";
import { StandInDriver } from "./delivery/stand_in_driver.ts";
import { TestAnswers } from "./delivery/test_answers.ts";
import type { Facts } from "./facts.ts";
import type { WorkerFeatureDefinition, WorkerFeatures, WorkerScope } from "./features.ts";
import { GarbageTimer } from "./garbage.ts";
import type { Layer2 } from "./layer2.ts";
import { NetworkDriver } from "./networks/network_driver.ts";
import type { Problems } from "./problems.ts";
import type { WorkerOptions } from "./protocol.ts";
import { ResetHold } from "./reset_hold.ts";
import type { RingDriver } from "./ring/ring_driver.ts";
import { SelfCheck } from "./self_check.ts";

/** The essential components of the worker, which the optional features use. */
export interface Essentials {
  readonly options: WorkerOptions;
  readonly clock: TimeSource;
  readonly ring: RingDriver;
  readonly layer2: Layer2;
  readonly budgets: ArpBudgets;
  readonly bfd: BfdSessions;
  readonly facts: Facts;
  readonly problems: Problems;
  report(event: DataPlaneEvent): void;
  socketsChanged(): void;
  /** Says goodbye to the other speakers, if the shutdown has been waiting for a stand-in. */
  goOnLeaving(now: SteadyMs): void;
}

/** The features that the main thread sends commands to. */
export interface CommandedFeatures {
  readonly delivery: Supervised<DeliveryDriver>;
  readonly standIns: Supervised<StandInDriver>;
  readonly networks: Supervised<NetworkDriver>;
  readonly deadNodes: Supervised<DeadNodeSignals>;
  readonly resetHold: Supervised<ResetHold>;
}

/** Starts all optional features under the supervisor. */
export function addOptionalFeatures(features: WorkerFeatures, essentials: Essentials): CommandedFeatures {
  features.add(selfCheck(essentials));
  const standIns = features.add(standingIn(essentials, () => delivery));
  const delivery = features.add(deliveryCheck(essentials));
  const networks = features.add(networkCheck(essentials));
  const deadNodes = features.add(deadNodeSignals(essentials));
  const resetHold = features.add(holdDown(essentials));
  features.add(garbageCollection(essentials));
  return { delivery, standIns, networks, deadNodes, resetHold };
}

/** While the self-check is stopped, nothing could end a fault that it has reported. The node therefore counts as answering. */
function selfCheck({
  clock,
  layer2,
  facts,
  problems,
  report,
}: Essentials): WorkerFeatureDefinition<SelfCheck> {
  const { owned, ports } = layer2;
  const changed = (faults: SelfCheckFault[], now: SteadyMs): void => {
    facts.set({ isAnswering: faults.length === 0 }, now);
    report({ type: "self-check", faults, at: clock.now() });
  };
  return {
    name: "self-check",
    create: ({ essential }) =>
      new SelfCheck(
        owned,
        ports,
        {
          changed: essential(changed),
          uncarried({ address, family, interfaces }, now) {
            const which = interfaces.size > 0 ? `none of ${[...interfaces].join(", ")}` : "no interface";
            const needs =
              family === "ipv6" ? "up, with carrier, and with a link-local address" : "up and with carrier";
            problems.report(`Cannot announce ${address}: ${which} is ${needs}`, now);
          },
          reopen: essential((port, now) => ports.reopen(port, now)),
          openMissing: essential((now) => ports.openMissing(now)),
          respond: essential((port, request, reply) =>
            port.protocol.respond(request, request.length, port, owned, reply),
          ),
        },
        clock.steady(),
      ),
    whenStopped: (now) => changed([], now),
  };
}

/**
 * While the delivery check is stopped, the other nodes ask somebody else to send their SYNs. A request that they send all
 * the same gets no result. That does no harm, because only SYNs that were reported as sent count against a node.
 */
function deliveryCheck(essentials: Essentials): WorkerFeatureDefinition<DeliveryDriver> {
  const { clock, ring, budgets, facts, problems, report, socketsChanged } = essentials;
  const arpTable = new ArpTable();
  return {
    name: "delivery-check",
    create: (scope) =>
      new DeliveryDriver({
        messenger: messengerOf(ring, scope),
        problems,
        budgets,
        report: scope.essential(report),
        socketsChanged: scope.essential(socketsChanged),
        now: () => clock.steady(),
        macOf: (node, address) =>
          arpTable.macOf(
            ipv4AddressNear(address, networksOf(node, ring)) ?? ring.addressOf(node) ?? "",
            clock.steady(),
          ),
      }),
    whenStopped: (now) =>
      facts.set({ isCheckStopped: true, failsCheck: undefined, failingAddresses: [] }, now),
    whenRestarted: (now) => facts.set({ isCheckStopped: undefined }, now),
  };
}

function networksOf(node: string, ring: RingDriver): readonly NetworkState[] {
  const bytes = ring.core.factsOf(node);
  const facts = bytes && decodeSpeakerFacts(bytes);
  return (typeof facts === "object" && facts.networks) || [];
}

/**
 * A stand-in answers ARP and NDP for a node whose speaker restarts. It checks that node with the sockets of the delivery
 * check, so without them it gets no reply, and gives up.
 */
function standingIn(
  { options, ring, layer2, facts, problems, goOnLeaving }: Essentials,
  delivery: () => Supervised<DeliveryDriver>,
): WorkerFeatureDefinition<StandInDriver> {
  return {
    name: "stand-ins",
    create: (scope) =>
      new StandInDriver(options, {
        messenger: messengerOf(ring, scope),
        answers: new TestAnswers(layer2.ports, problems, scope),
        setStandsInFor: scope.essential((node, now) => facts.set({ standsInFor: node }, now)),
        goOnLeaving: scope.essential(goOnLeaving),
        sendPackets: (packets, now, done) =>
          delivery().call(({ sender }) => sender.run(packets, now, scope.guard(done))),
        takeoverDelayMs: () => ring.core.takeoverDelayMs,
        heardAt: (node) => ring.core.heardAt(node),
        problems,
      }),
    whenStopped(now) {
      // The elections then give the absent node's addresses to other nodes.
      facts.set({ areStandInsStopped: true, standsInFor: undefined }, now);
      goOnLeaving(now);
    },
    whenRestarted: (now) => facts.set({ areStandInsStopped: undefined }, now),
  };
}

/** The main thread's part of the same name stops with this feature, withdraws its verdicts, and later sends its plans again. */
function networkCheck({ problems, budgets, report }: Essentials): WorkerFeatureDefinition<NetworkDriver> {
  return {
    name: "network-check",
    create: ({ essential }) => new NetworkDriver(problems, budgets, essential(report)),
  };
}

/** The main thread's part of the same name stops with this feature. The nodes that are left in the kernel's set time out. */
function deadNodeSignals({ options, facts, problems }: Essentials): WorkerFeatureDefinition<DeadNodeSignals> {
  return {
    name: "dead-pods",
    create: () =>
      new DeadNodeSignals({
        signal: (priority, now) =>
          problems.attempt(
            now,
            () => signalToRules(priority),
            "Cannot tell the nftables rules of a dead node",
          ),
        isOn: () => options.hasNetAdmin === true && !facts.isSafeMode,
      }),
  };
}

/** The main thread's part of the same name stops with this feature. A hold that is left in the kernel times out. */
function holdDown({ facts, problems, report }: Essentials): WorkerFeatureDefinition<ResetHold> {
  const setLate = (isLate: boolean, now: SteadyMs): void => facts.set({ isLate: isLate || undefined }, now);
  return {
    name: "hold-down",
    create: ({ essential }) =>
      new ResetHold({
        signal: (what, now) =>
          problems.attempt(now, () => signalToRules(resetSignals[what]), `Cannot ${what} TCP resets`),
        setLate: essential(setLate),
        report: essential(report),
      }),
    whenStopped: (now) => setLate(false, now),
  };
}

function garbageCollection({ clock, bfd }: Essentials): WorkerFeatureDefinition<GarbageTimer> {
  return {
    name: "garbage-collection",
    create() {
      // A BFD session may have a detection time of 30 ms, so it must not wait for a full collection.
      const garbage = new GarbageTimer(clock.steady(), () => bfd.isIdle);
      // At the first start, this frees the garbage of loading the code.
      if (bfd.isIdle) garbage.collectAll();
      return garbage;
    },
  };
}

function messengerOf(ring: RingDriver, { essential }: WorkerScope): Messenger {
  return { send: essential((node, kind, payload, now) => ring.send(node, kind, payload, now)) };
}
