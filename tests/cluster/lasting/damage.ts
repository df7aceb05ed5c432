/** Does the damage of a lasting fault to the real cluster. */
import type { Damage, Drop } from "../../lasting/site.ts";
import { cardsOf } from "../../network/shapes.ts";
import type { Cluster } from "../harness/cluster.ts";
import { dropMatching, healSwitch, stallMainThread } from "../harness/injections.ts";

/** Returns the function that repairs the damage. */
export async function inflict(
  cluster: Cluster,
  { off = [], unplugged = [], drops = [], stalled = [] }: Damage,
): Promise<() => Promise<void>> {
  const resumes = await Promise.all(stalled.map((node) => stallMainThread(cluster, node)));
  if (drops.length > 0) await dropMatching(cluster, drops.map(framesOf));
  const unpowered = off.flatMap((node) => cardsOf(cluster.shape, node)).map(({ port }) => port);
  await setPorts(cluster, [...unplugged, ...unpowered], "down");
  // The fault has begun for the client. Waiting until the nodes' processes have ended would hide its first seconds.
  const stopping = Promise.all(off.map((node) => cluster.stop(node)));
  return async () => {
    await stopping;
    for (const resume of resumes) await resume();
    await healSwitch(cluster);
    await setPorts(cluster, unplugged, "up");
    for (const node of off) await cluster.start(node);
  };
}

function framesOf({ from, to, share }: Drop): string {
  const frames = `iifname { ${from} } oifname { ${to} }`;
  return share < 1 ? `${frames} numgen random mod 100 < ${Math.round(share * 100)}` : frames;
}

async function setPorts(cluster: Cluster, ports: readonly string[], state: "up" | "down"): Promise<void> {
  if (ports.length > 0)
    await cluster.onSwitch(ports.map((port) => `ip link set ${port} ${state}`).join("\n"));
}
