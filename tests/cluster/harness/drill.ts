/** The faults of node1, for `bun run bench drill` and the tests. They need nothing that MetalLB lacks. */
import { eventually } from "../../e2e/support/eventually.ts";
import { type Cluster, patienceMs } from "./cluster.ts";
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
const excludeLabel = "node.kubernetes.io/exclude-from-external-load-balancers";
const victimsFrames = [`iifname ${victim}`, `oifname ${victim}`];
/** In the node's PID namespace. What a test has started there has no parent, and its `nsenter` would stay stopped. */
const ownProcesses = "pgrep --inverse --parent 0";
const heal = "nft 'add table bridge drill; delete table bridge drill'";

function drop(frames: readonly string[]): string {
  const rules = frames.map((match) => `${match} drop;`).join(" ");
  return `nft 'table bridge drill { chain frames { type filter hook forward priority 0; ${rules} }; }'`;
}

/** One script, so that a busy machine does not make the fault much longer. */
function dropping(frames: readonly string[], seconds: number): Fault["run"] {
  return (cluster) => cluster.onSwitch(`${drop(frames)}; sleep ${seconds}; ${heal}`);
}

function silence(seconds: number): Fault {
  return { name: `silent for ${seconds} s`, isHarmless: seconds <= 4, run: dropping(victimsFrames, seconds) };
}

function silentSwitch(seconds: number): Fault {
  return { name: `the switch is silent for ${seconds} s`, isHarmless: true, run: dropping([""], seconds) };
}

function powerCut(name: string, seconds: number): Fault {
  return {
    name,
    isHarmless: false,
    async run(cluster) {
      await cluster.stop(victim);
      await Bun.sleep(seconds * 1_000);
      await cluster.start(victim);
    },
  };
}

/** What kured and the upgrade tools do. It needs Pods that are `drainable`. */
export function plannedReboot(node: NodeName): Required<Fault> {
  const speaker = ["-n=metallb-system", "-l=component=speaker", `--field-selector=spec.nodeName=${node}`];
  const healthChecks = [10248, 10256].map((port) => `http://127.0.0.1:${port}/healthz`);
  return {
    name: "kubectl drain, then a reboot",
    isHarmless: true,
    prepare: (cluster) => cluster.kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data"),
    async run(cluster) {
      const id = await cluster.kubectl(
        "get",
        "pods",
        ...speaker,
        "-o=jsonpath={..containerStatuses[0].containerID}",
      );
      // A shutdown sends SIGTERM to what is left.
      await cluster.exec(node, "ctr", "-n", "k8s.io", "tasks", "kill", id.replace("containerd://", ""));
      await Bun.sleep(1_000);
      await cluster.stop(node);
      await Bun.sleep(10_000);
      await cluster.start(node);
      // After so short a time the Node has never stopped being ready.
      const isUp = (): Promise<string> =>
        cluster.exec(node, "curl", "-fsS", "--fail-early", "--noproxy", "*", ...healthChecks);
      await eventually(`kubelet and kube-proxy run on ${node}`, isUp, patienceMs, 500);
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
    run: (cluster) => cluster.onSwitch(`ip link set ${victim} down; sleep 2; ip link set ${victim} up`),
  },
  paused: {
    name: "paused for 2 s",
    isHarmless: true,
    // Its kernel goes on, so its frames are dropped too.
    run: (cluster) =>
      Promise.all([
        cluster.exec(
          victim,
          "bash",
          "-c",
          `all=$(${ownProcesses}); kill -STOP $all; sleep 2; kill -CONT $all; true`,
        ),
        silence(2).run(cluster),
      ]),
  },
  loss: {
    name: "20 % of its frames are lost for 10 s",
    isHarmless: true,
    run: dropping(
      victimsFrames.map((match) => `${match} numgen random mod 100 < 20`),
      10,
    ),
  },
  apart: {
    name: "it and node2 cannot see each other for 10 s",
    isHarmless: true,
    run: dropping([`iifname { ${victim}, node2 } oifname { ${victim}, node2 }`], 10),
  },
  "switch-5": silentSwitch(5),
  "switch-20": silentSwitch(20),
  // Kubernetes has given its Pod up by then, so clients can connect with any load balancer.
  return: {
    name: "it returns after 65 s of silence",
    isHarmless: true,
    prepare: (cluster) => cluster.onSwitch(drop(victimsFrames)).then(() => Bun.sleep(65_000)),
    run: (cluster) => cluster.onSwitch(heal),
  },
  reboot: powerCut("a reboot, 10 s without power", 10),
  "power-cut": powerCut("a power cut of 65 s", 65),
  drain: {
    name: "a drain, and its end",
    isHarmless: true,
    async run(cluster) {
      await cluster.kubectl("label", "node", victim, `${excludeLabel}=true`);
      await Bun.sleep(5_000);
      await cluster.kubectl("label", "node", victim, `${excludeLabel}-`);
    },
  },
  "drain-reboot": plannedReboot(victim),
  update: {
    name: "an update of the speakers",
    isHarmless: true,
    async run(cluster) {
      for (const verb of ["restart", "status"])
        await cluster.kubectl("-n", "metallb-system", "rollout", verb, "daemonset/speaker");
    },
  },
} satisfies Record<string, Fault>;

/** TCP's pauses double, so a connection may stall for twice the longest harmless fault. */
export const stallLimitMs = 40_000;

/** For a test that has failed half way. */
export function healSwitch(cluster: Cluster): Promise<unknown> {
  return cluster.onSwitch(heal);
}
