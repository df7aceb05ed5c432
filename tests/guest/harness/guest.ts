import { join } from "node:path";
import type { Cluster } from "../../cluster/harness/cluster.ts";
import { watchDaemon } from "../../support/helper_failure.ts";
import { guestRoot } from "./kernel.ts";

/** Runs a script in the guest. Until the result is disposed of, the end of the guest or of a daemon ends the running wait. */
export async function bootGuest(cluster: Cluster, script: string, ...taps: string[]): Promise<Disposable> {
  const boot = ["bash", join(import.meta.dir, "boot.sh"), guestRoot, cluster.state];
  await cluster.startDaemon("guest", "switch", [...boot, script, ...taps]);
  return watchDaemons(cluster);
}

/** Until the result is disposed of, the end of a daemon ends the running wait. */
export function watchDaemons(cluster: Cluster): Disposable {
  return watchDaemon(() => {
    try {
      cluster.checkDaemons();
    } catch (error) {
      return error.message;
    }
  });
}
