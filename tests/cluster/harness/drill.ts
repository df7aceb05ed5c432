/** The faults of node1, for `bun run bench drill` and the tests. They need nothing that MetalLB lacks. */
import type { Cluster } from "./cluster.ts";
import * as inject from "./injections.ts";
import type { NodeName } from "./plan.ts";

export interface Fault {
  readonly name: string;
  /** With the recommended profile it cuts no connection. */
  readonly isHarmless: boolean;
  /** Before the clients connect. */
  prepare?(cluster: Cluster): Promise<unknown>;
  /** Resolves when the cause is gone. The cluster may still have to recover. */
  run(cluster: Cluster): Promise<unknown>;
}

export const victim = "node1";

function silence(seconds: number): Fault {
  return {
    name: `silent for ${seconds} s`,
    isHarmless: seconds <= 4,
    run: (cluster) => inject.dropFrames(cluster, victim, seconds),
  };
}

function silentSwitch(seconds: number): Fault {
  return {
    name: `the switch is silent for ${seconds} s`,
    isHarmless: true,
    run: (cluster) => inject.stopSwitch(cluster, seconds),
  };
}

function powerCut(name: string, seconds: number): Fault {
  return { name, isHarmless: false, run: (cluster) => inject.cutPower(cluster, victim, seconds) };
}

/** What kured and the upgrade tools do. It needs Pods that are `drainable`. */
export function plannedReboot(node: NodeName): Required<Fault> {
  return {
    name: "kubectl drain, then a reboot",
    isHarmless: true,
    prepare: (cluster) => cluster.kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data"),
    async run(cluster) {
      await inject.reboot(cluster, node, 10);
      await cluster.kubectl("uncordon", node);
    },
  };
}

export const faults = {
  "silent-1": silence(1),
  "silent-2": silence(2),
  "silent-4": silence(4),
  "silent-10": silence(10),
  // The third time begins flap damping, so the addresses stay on the next node.
  repeated: {
    name: "silent for 2 s, three times",
    isHarmless: true,
    async run(cluster) {
      for (const pauseMs of [0, 3_000, 3_000]) await Bun.sleep(pauseMs).then(() => silence(2).run(cluster));
    },
  },
  carrier: {
    name: "no carrier for 2 s",
    isHarmless: true,
    run: (cluster) => inject.dropCarrier(cluster, victim, 2),
  },
  paused: {
    name: "paused for 2 s",
    isHarmless: true,
    run: (cluster) => inject.freezeNode(cluster, victim, 2),
  },
  loss: {
    name: "20 % of its frames are lost for 10 s",
    isHarmless: true,
    run: (cluster) => inject.loseFrames(cluster, victim, 10),
  },
  apart: {
    name: "it and node2 cannot see each other for 10 s",
    isHarmless: true,
    run: (cluster) => inject.separate(cluster, [victim, "node2"], 10),
  },
  "switch-5": silentSwitch(5),
  "switch-20": silentSwitch(20),
  // Kubernetes has given its Pod up by then, so clients can connect with any load balancer.
  return: {
    name: "it returns after 65 s of silence",
    isHarmless: true,
    prepare: (cluster) => inject.dropMatching(cluster, inject.framesOf(victim)).then(() => Bun.sleep(65_000)),
    run: inject.healSwitch,
  },
  reboot: powerCut("a reboot, 10 s without power", 10),
  "power-cut": powerCut("a power cut of 65 s", 65),
  drain: {
    name: "a drain, and its end",
    isHarmless: true,
    run: (cluster) => inject.excludeNode(cluster, victim, 5),
  },
  "drain-reboot": plannedReboot(victim),
  update: {
    name: "an update of the speakers",
    isHarmless: true,
    run: inject.restartSpeakers,
  },
} satisfies Record<string, Fault>;

/** TCP's pauses double, so a connection may stall for twice the longest harmless fault. */
export const stallLimitMs = 40_000;

export { healSwitch } from "./injections.ts";
