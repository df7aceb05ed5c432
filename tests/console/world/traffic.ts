import type { BusyAddress, ClusterTraffic, NodeTraffic } from "#core/report/mod.ts";
import type { World } from "./types.ts";

const megabit = 1_000_000;

/** Uploads to one address fill the first node's link of 1 Gbit/s. The other addresses are quiet. */
export function madeUpTraffic({ speakers, layer2 }: World): ClusterTraffic {
  const nodes = speakers
    .filter(({ answers }) => answers)
    .map(({ node }, rank): NodeTraffic => {
      const own = layer2.filter(({ leaders }) => leaders.some((leader) => leader.node === node));
      const addresses = own.slice(0, 3).map(({ address, services }, index): BusyAddress => {
        const isLoaded = rank === 0 && index === 0;
        const sent = Math.round((90 * megabit) / (rank + 1) / (index + 1) ** 2);
        return {
          address,
          services: services.map(({ namespace, name }) => `${namespace}/${name}`),
          receivedBitsPerSecond: isLoaded ? 934 * megabit : Math.round(sent / 9),
          sentBitsPerSecond: isLoaded ? 21 * megabit : sent,
          direction: isLoaded ? "received" : "sent",
        };
      });
      return {
        node,
        receivedBitsPerSecond: addresses.reduce((sum, each) => sum + each.receivedBitsPerSecond, 0),
        sentBitsPerSecond: addresses.reduce((sum, each) => sum + each.sentBitsPerSecond, 0),
        addresses,
      };
    });
  return {
    nodes,
    highestBitsPerSecond: nodes[0]?.receivedBitsPerSecond ?? 0,
    uncountedNodes: speakers.length - nodes.length,
  };
}
