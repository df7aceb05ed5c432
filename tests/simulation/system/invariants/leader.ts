import { resources } from "#k8s/mod.ts";
import type { World } from "../world/world.ts";

/** A Lease is taken only when it has ended or its holder is gone, and only its holder writes to Services. */
export function watchLeader(world: World): void {
  const { scheduler, pods, api } = world;
  const isRunning = (name: string) => pods.some((pod) => pod.name === name && pod.process?.isAlive);
  let lease = { pod: "", endsAtMs: 0 };
  void world.follow(resources.leases, ({ spec }) => {
    const { holderIdentity = "", leaseDurationSeconds } = spec as {
      holderIdentity?: string;
      leaseDurationSeconds: number;
    };
    const [pod = ""] = holderIdentity.split("_");
    const earlyMs = Math.round(lease.endsAtMs - scheduler.nowMs);
    if (pod !== "" && pod !== lease.pod && earlyMs > 0 && isRunning(lease.pod))
      scheduler.fail("one-leader", `${pod} took the Lease from ${lease.pod} ${earlyMs} ms before its end`);
    lease = { pod, endsAtMs: scheduler.nowMs + leaseDurationSeconds * 1_000 };
  });
  api.writeListeners.push(({ pod, path, status }) => {
    if (path.includes("/services/") && status === 200 && pod !== lease.pod && isRunning(pod))
      scheduler.fail("one-leader", `${pod} wrote ${path} while the Lease names "${lease.pod}"`);
  });
}
