/** The kinds of faults that the chaos test draws from. A seed depends on this list, so a new kind changes every seed's rounds. */
import type { Cluster } from "../harness/cluster.ts";
import * as inject from "../harness/injections.ts";
import { type NodeName, nodes } from "../harness/plan.ts";
import { extraRange } from "./workload.ts";

export interface Target {
  readonly cluster: Cluster;
  readonly node: NodeName;
  readonly seconds: number;
  /** The arguments of `kubectl apply` for this build and for the last release. They are absent for another program. */
  readonly releases?: { readonly current: readonly string[]; readonly previous: readonly string[] };
}

export interface FaultKind {
  /** Which of the drawn values the fault uses. */
  readonly uses: readonly ("node" | "seconds")[];
  /** The nodes that do not work during the fault, so that their addresses may move for any reason. */
  readonly breaks: "nothing" | "node" | "pair" | "all";
  /** Whether the fault can end our containers by a signal. A frozen one may fail its liveness probe. */
  readonly kills?: true;
  run(target: Target): Promise<unknown>;
}

export function nextNode(node: NodeName): NodeName {
  return nodes[(nodes.indexOf(node) + 1) % nodes.length];
}

function ofNode(run: (cluster: Cluster, node: NodeName, seconds: number) => Promise<unknown>): FaultKind {
  return {
    uses: ["node", "seconds"],
    breaks: "node",
    run: ({ cluster, node, seconds }) => run(cluster, node, seconds),
  };
}

export const faultKinds = {
  unreachable: ofNode(inject.dropFrames),
  "packet-loss": ofNode(inject.loseFrames),
  "link-down": ofNode(inject.dropCarrier),
  "nodes-apart": {
    uses: ["node", "seconds"],
    breaks: "pair",
    run: ({ cluster, node, seconds }) => inject.separate(cluster, [node, nextNode(node)], seconds),
  },
  "switch-down": {
    uses: ["seconds"],
    breaks: "all",
    run: ({ cluster, seconds }) => inject.stopSwitch(cluster, seconds),
  },
  "node-frozen": { ...ofNode(inject.freezeNode), kills: true },
  "power-cut": { ...ofNode(inject.cutPower), kills: true },
  "drain-reboot": { ...ofNode(drainAndReboot), kills: true },
  // The node works, but the manual names the label as a reason to move.
  "exclude-label": { ...ofNode(inject.excludeNode), breaks: "nothing" },
  "speaker-frozen": { ...ofNode(inject.freezeSpeaker), kills: true },
  "speaker-killed": {
    ...ofNode((cluster, node) => inject.kill(cluster, node, "speaker")),
    uses: ["node"],
    kills: true,
  },
  "controllers-killed": {
    uses: [],
    breaks: "nothing",
    kills: true,
    run: ({ cluster }) => Promise.all(nodes.map((node) => inject.kill(cluster, node, "controller"))),
  },
  "proxy-restart": { ...ofNode(inject.restartProxy), uses: ["node"], breaks: "nothing" },
  "api-down": {
    uses: ["seconds"],
    breaks: "nothing",
    run: ({ cluster, seconds }) => inject.cutPower(cluster, "kube-apiserver", seconds),
  },
  "router-down": {
    uses: ["seconds"],
    breaks: "nothing",
    run: ({ cluster, seconds }) => inject.cutPower(cluster, "router", seconds),
  },
  "speakers-restart": { uses: [], breaks: "nothing", run: ({ cluster }) => inject.restartSpeakers(cluster) },
  "pods-replaced": { uses: [], breaks: "nothing", run: replacePods },
  "service-change": { uses: ["seconds"], breaks: "nothing", run: changeServices },
  "pool-change": { uses: ["seconds"], breaks: "nothing", run: changePool },
  "last-release": { uses: [], breaks: "nothing", run: visitLastRelease },
} as const satisfies Record<string, FaultKind>;

export type FaultName = keyof typeof faultKinds;

/** These faults end Pods of the Services, and with them connections, whatever the load balancer does. */
export const faultsThatEndPods: readonly FaultName[] = ["power-cut", "drain-reboot", "pods-replaced"];

async function drainAndReboot(cluster: Cluster, node: NodeName, seconds: number): Promise<void> {
  await inject.persistently(cluster, "drain", node, "--ignore-daemonsets", "--delete-emptydir-data");
  await inject.reboot(cluster, node, seconds);
  await inject.persistently(cluster, "uncordon", node);
}

async function replacePods({ cluster }: Target): Promise<void> {
  await inject.persistently(cluster, "rollout", "restart", "deployments");
  await inject.persistently(cluster, "rollout", "status", "deployments");
}

/** Every Service gets another port and loses it again. Meanwhile a further Service comes and goes. */
async function changeServices({ cluster, seconds }: Target): Promise<void> {
  const patchAll = (port: object): Promise<string> =>
    inject.persistently(
      cluster,
      "patch",
      "service",
      "cluster",
      "local",
      "ipv6",
      "routed",
      "-p",
      JSON.stringify({ spec: { ports: [port] } }),
    );
  await patchAll({ name: "extra", port: 8080, targetPort: 80 });
  await inject.persistently(
    cluster,
    "expose",
    "deployment/node1-web",
    "--name=extra",
    "--type=LoadBalancer",
    "--port=80",
  );
  await Bun.sleep(seconds * 1_000);
  await inject.persistently(cluster, "delete", "service", "extra", "--ignore-not-found");
  await patchAll({ port: 8080, $patch: "delete" });
}

/** The pool gets another range and loses it again. */
async function changePool({ cluster, seconds }: Target): Promise<void> {
  const pool = ["-n", "metallb-system", "ipaddresspool/lan"];
  const addresses = JSON.parse(
    await inject.persistently(cluster, "get", ...pool, "-o=jsonpath={.spec.addresses}"),
  );
  const set = (all: string[]): Promise<string> =>
    inject.persistently(
      cluster,
      "patch",
      ...pool,
      "--type=merge",
      "-p",
      JSON.stringify({ spec: { addresses: all } }),
    );
  await set([...addresses, extraRange[cluster.families[0]]]);
  await Bun.sleep(seconds * 1_000);
  await set(addresses);
}

/** A rollback to the last release, and the update from it. Another program restarts its speakers twice instead. */
async function visitLastRelease({ cluster, releases }: Target): Promise<void> {
  for (const manifest of [releases?.previous, releases?.current]) {
    if (!manifest) await inject.restartSpeakers(cluster);
    else await inject.persistently(cluster, "apply", ...manifest);
    await inject.persistently(cluster, "-n", "metallb-system", "rollout", "status", "deployments,daemonsets");
  }
}
