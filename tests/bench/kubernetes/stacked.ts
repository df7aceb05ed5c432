/** Moves the control plane onto the three nodes. Each node uses its own API server, as with K3s. */
import { join } from "node:path";
import { type Cluster, patienceMs } from "../../cluster/harness/cluster.ts";
import { commandOf } from "../../cluster/harness/control_plane.ts";
import { addressesOf, type Machine, type NodeName, nodes } from "../../cluster/harness/plan.ts";
import { condaProgram } from "../../packages/conda.ts";
import { eventually } from "../../support/eventually.ts";

const manager = "kube-controller-manager";
const peerOf = (node: NodeName): string => `http://${addressesOf(node).ipv4}:2380`;
const etcdctl = (cluster: Cluster, on: Machine, ...args: string[]) =>
  cluster.exec(on, condaProgram("etcdctl"), ...args);

/** With Kubernetes' own limit of requests, which the tests raise. */
export function startManager(cluster: Cluster, on: Machine): Promise<void> {
  const flags = ["--kube-api-qps=20", `--leader-elect=${on !== "control"}`];
  return cluster.startDaemon(`${manager}-${on}`, on, [...commandOf(manager, cluster.layout), ...flags]);
}

/** node1 then leads etcd, and node2 the controller manager. With one server, that node has both. */
export async function stackControlPlane(
  cluster: Cluster,
  servers: readonly NodeName[] = nodes,
): Promise<void> {
  const [first, leading = first, last = first] = servers;
  const snapshot = join(cluster.state, "snapshot");
  await cluster.stop("kube-apiserver");
  await etcdctl(cluster, "control", "snapshot", "save", snapshot);
  await cluster.stop("etcd");
  const members = `--initial-cluster=${servers.map((node) => `${node}=${peerOf(node)}`)}`;
  for (const node of servers) {
    const layout = { ...cluster.layout, address: addressesOf(node).ipv4 };
    const own = [
      `--name=${node}`,
      `--data-dir=${snapshot}-${node}`,
      `--initial-advertise-peer-urls=${peerOf(node)}`,
      members,
    ];
    await etcdctl(cluster, "control", "snapshot", "restore", snapshot, ...own);
    await cluster.startDaemon(`etcd-${node}`, node, [
      ...commandOf("etcd", layout),
      ...own,
      "--pre-vote",
      `--listen-peer-urls=${peerOf(node)}`,
    ]);
    await cluster.startDaemon(`api-${node}`, node, commandOf("kube-apiserver", layout));
  }
  for (const [from, to] of [
    ["client", last],
    ["control", last],
    ...nodes.map((node) => [node, servers.includes(node) ? node : last]),
  ]) {
    const rule = `ip daddr ${cluster.layout.address} tcp dport 6443 dnat to ${addressesOf(to).ipv4}`;
    await cluster.exec(
      from,
      "nft",
      `table ip api { chain out { type nat hook output priority -150; ${rule}; }; }`,
    );
  }
  const until = (what: string, probe: () => Promise<unknown>) => eventually(what, probe, patienceMs, 2_000);
  const listed = () => cluster.kubectl("get", "endpointslice", "kubernetes", "-o=jsonpath={..addresses[0]}");
  await until(
    "the API servers are listed",
    async () => (await listed()) === servers.map((node) => addressesOf(node).ipv4).join(" "),
  );
  await startManager(cluster, leading);
  await until("it leads", () => cluster.kubectl("-n", "kube-system", "get", "lease", manager));
  for (const node of servers.filter((each) => each !== leading)) await startManager(cluster, node);
  const statusOf = async (node: NodeName) => (await etcdctl(cluster, node, "endpoint", "status")).split(", ");
  const [, id] = await statusOf(first);
  for (const node of servers.slice(1))
    if ((await statusOf(node))[4] === "true") await etcdctl(cluster, node, "move-leader", id);
}
