/** Traffic other than requests: streams, idle connections and UDP. It has its own Pods, because a UDP port delays a Pod's mark. */
import { join } from "node:path";
import { electionOrder } from "../../e2e/support/election_order.ts";
import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";
import { type Cluster, patienceMs } from "./cluster.ts";
import { stallLimitMs } from "./drill.ts";
import type { Flows, Plan } from "./flows_child.ts";
import { drainable, dualStackService, metallb } from "./objects.ts";
import { type NodeName, nodes } from "./plan.ts";

export const flowPort = 9000;

const free = Map.groupBy(
  Array.from({ length: 32 }, (_, at) => [`192.168.1.${64 + at}`, `fd00:1::${64 + at}`]),
  ([ipv4]) => electionOrder(ipv4, nodes)[0],
);
export const flowServices: { policy: string; announcer: NodeName; addresses: string[] }[] = [
  { policy: "Cluster", announcer: "node1", addresses: free.get("node1")[0] },
  { policy: "Local", announcer: "node1", addresses: free.get("node1")[1] },
  { policy: "Cluster", announcer: "node2", addresses: free.get("node2")[0] },
];
const flowAddresses = flowServices.flatMap(({ addresses }) => addresses);

const mounts = [
  { name: "bun", mountPath: "/bun", path: process.execPath },
  { name: "server", mountPath: "/server.ts", path: join(import.meta.dir, "flows_server.ts") },
];
/** The fields of a container that runs flows_server.ts. Its Pod needs `flowVolumes`. */
export const flowContainer = {
  command: ["/bun", "/server.ts", `${flowPort}`],
  volumeMounts: mounts.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
  startupProbe: { tcpSocket: { port: flowPort }, periodSeconds: 1, failureThreshold: 100 },
};
export const flowVolumes = mounts.map(({ name, path }) => ({ name, hostPath: { path } }));
export const flowPorts = ["TCP", "UDP"].map((protocol) => ({
  name: protocol.toLowerCase(),
  protocol,
  port: flowPort,
}));

export const flowObjects: object[] = [
  metallb("IPAddressPool", "flows", { addresses: ["192.168.1.64/27", "fd00:1::64-fd00:1::95"] }),
  metallb("L2Advertisement", "flows", { ipAddressPools: ["flows"] }),
  ...nodes.map((node) => drainable(node, "flows", flowContainer, { volumes: flowVolumes })),
  ...flowServices.map(({ policy, addresses }, at) =>
    dualStackService(
      `flows-${at}`,
      { "metallb.io/loadBalancerIPs": addresses.join() },
      policy,
      { app: "flows" },
      { ports: flowPorts },
    ),
  ),
];

export interface HeldFlows extends AsyncDisposable {
  /** By address. */
  end(): Promise<Record<string, Flows>>;
}

/** Opens `count` flows of each kind from the client to each address. */
export function holdFlows(cluster: Cluster, count: number, addresses = flowAddresses): Promise<HeldFlows> {
  const plan: Plan = { addresses, port: flowPort, count, patienceMs: stallLimitMs };
  const open = async (): Promise<HeldFlows | false> => {
    const child = new LineProcess(cluster.command("client"), join(import.meta.dir, "flows_child.ts"));
    // A signal would end only nsenter.
    const exit = (): Promise<unknown> => child.ask("exit").catch(() => {});
    if (!(await child.ask(plan))) return exit().then(() => false);
    return {
      async end() {
        const all = await child.ask({}).finally(exit);
        return Object.fromEntries(addresses.map((address, at) => [address, all[at]]));
      },
      [Symbol.asyncDispose]: exit,
    };
  };
  return eventually(`flows to ${addresses} are open`, open, patienceMs, 1_000);
}
