/**
 * The control plane of the shapes in which nodes are servers. Each server runs etcd, an API server, kube-controller-manager and the
 * scheduler, which lose power with it. A server's programs use its own API server, and the other nodes use the first server's. The
 * admin's kubeconfig still names the machine `control`, which forwards to a server that works.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Shape, serversOf } from "../../network/shapes.ts";
import { auditFlags } from "./audit.ts";
import type { Cluster } from "./cluster.ts";
import { type ControlPlaneLayout, commandOf, controlPlaneParts } from "./control_plane.ts";
import { addressesOf, hostOf, type NodeName } from "./plan.ts";

/** Kubernetes' own limit of requests, which the other tests raise. It decides how soon a dead node's Pods leave the endpoints. */
export const usualManagerRate = { "kube-api-qps": 20 };

function addressOf(server: string, shape: Shape, { families }: ControlPlaneLayout): string {
  return addressesOf(server, shape)[families[0]];
}

/** Writes the node's kubeconfig and, on a server, a script for each program of the control plane. node.sh uses both. */
export function configureControlPlane(layout: ControlPlaneLayout, shape: Shape, node: NodeName): void {
  const own = (...path: string[]): string => join(layout.directory, node, ...path);
  const servers = serversOf(shape);
  const address = addressOf(servers.includes(node) ? node : servers[0], shape, layout);
  const kubeconfig = readFileSync(join(layout.directory, "kubeconfig"), "utf8");
  writeFileSync(own("kubeconfig"), kubeconfig.replace(hostOf(layout.address), hostOf(address)));
  if (!servers.includes(node)) return;

  const peerOf = (server: string): string =>
    `http://${hostOf(addressOf(server, shape, layout))}:${layout.ports.etcdPeer}`;
  const leaderElection = { "leader-elect": servers.length > 1 };
  const flags = {
    etcd: {
      name: node,
      "data-dir": "/var/lib/etcd",
      "listen-peer-urls": peerOf(node),
      "initial-advertise-peer-urls": peerOf(node),
      "initial-cluster": servers.map((server) => `${server}=${peerOf(server)}`).join(),
      // A member that returns must not force an election. This is the default since etcd 3.5.
      "pre-vote": true,
    },
    "kube-controller-manager": { ...leaderElection, ...usualManagerRate },
    "kube-scheduler": leaderElection,
  };
  mkdirSync(own("control_plane"));
  for (const part of controlPlaneParts) {
    const words = commandOf(part, { ...layout, address }, flags[part]).map((word) => Bun.$.escape(word));
    writeFileSync(own("control_plane", part), `exec ${words.join(" ")}\n`);
  }
  // An API server that creates this file would write over the lines of the others.
  appendFileSync(auditFlags(layout.directory)["audit-log-path"], "");
}

/** The command that forwards the admin's connections from the machine `control` to a server. */
export function balancerCommand(layout: ControlPlaneLayout, shape: Shape): string[] {
  const servers = serversOf(shape).map((server) => addressOf(server, shape, layout));
  const program = [process.execPath, join(import.meta.dir, "api_balancer_child.ts")];
  return [...program, join(layout.directory, "ca.crt"), `${layout.ports.api}`, layout.address, ...servers];
}

/** The server whose kube-controller-manager is active. Its death delays Kubernetes' own reaction the most. */
export async function leadingServer(cluster: Cluster): Promise<NodeName> {
  const servers = serversOf(cluster.shape);
  if (servers.length === 1) return servers[0];
  const lease = ["-n=kube-system", "get", "lease", "kube-controller-manager"];
  return (await cluster.kubectl(...lease, "-o=jsonpath={.spec.holderIdentity}")).split("_")[0];
}
