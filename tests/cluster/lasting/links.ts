/**
 * Gives the nodes' links a rate and a queue. Both queues of a link are on the switch, so a node sees no drops in its own counters, as
 * when the narrow link is further away. Linux queues only what a device sends, so the frames from a node pass an `ifb` device.
 */
import { queuedPackets } from "../../lasting/site.ts";
import { cardsOf } from "../../network/shapes.ts";
import type { Cluster } from "../harness/cluster.ts";

/** What one queue has done since {@link narrowLinks}. */
export interface QueueCounters {
  /** Such as "to node1" or "from node1". */
  readonly name: string;
  readonly sentBytes: number;
  readonly sentPackets: number;
  readonly droppedPackets: number;
}

const ifbPrefix = "from-";

export function narrowLinks(cluster: Cluster, bitsPerSecond: number): Promise<unknown> {
  // A link may send for about a millisecond at once, but at least two frames.
  const burstBytes = Math.max(3_100, Math.round(bitsPerSecond / 8_000));
  const limit = (device: string): string => `
    tc qdisc add dev ${device} root handle 1: tbf rate ${bitsPerSecond}bit burst ${burstBytes} latency 20ms
    tc qdisc add dev ${device} parent 1:1 pfifo limit ${queuedPackets}`;
  const narrow = (port: string): string => `
    ip link add name ${ifbPrefix}${port} up type ifb
    ${limit(port)}
    ${limit(ifbPrefix + port)}
    tc qdisc add dev ${port} ingress
    tc filter add dev ${port} ingress u32 match u32 0 0 action mirred egress redirect dev ${ifbPrefix}${port}`;
  return cluster.onSwitch(portsOf(cluster).map(narrow).join(""));
}

/** A node without power has no port, and {@link narrowLinks} may have failed halfway, so a missing part is no error. */
export function widenLinks(cluster: Cluster): Promise<unknown> {
  const widen = (port: string): string => `
    tc qdisc delete dev ${port} ingress || true
    tc qdisc delete dev ${port} root || true
    ip link delete dev ${ifbPrefix}${port} || true`;
  return cluster.onSwitch(portsOf(cluster).map(widen).join(""));
}

export async function readQueues(cluster: Cluster): Promise<QueueCounters[]> {
  const qdiscs = JSON.parse(await cluster.onSwitch("tc -statistics -json qdisc show"));
  return qdiscs
    .filter(({ kind }) => kind === "pfifo")
    .map(({ dev, bytes, packets, drops }) => ({
      name: dev.startsWith(ifbPrefix) ? dev.replace(ifbPrefix, "from ") : `to ${dev}`,
      sentBytes: bytes,
      sentPackets: packets,
      droppedPackets: drops,
    }));
}

function portsOf({ nodes, shape }: Cluster): string[] {
  return nodes.flatMap((node) => cardsOf(shape, node)).map(({ port }) => port);
}
