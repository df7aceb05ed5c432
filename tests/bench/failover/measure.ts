import { ArpProber } from "../../e2e/support/arp_prober.ts";
import type { Probes } from "../../e2e/support/probe_ledger.ts";
import type { FailoverCluster } from "./cluster.ts";
import type { Scenario } from "./scenarios.ts";

export interface Run {
  /** From the failure to the new announcer's first gratuitous frame; Infinity if none came. */
  readonly tookMs: number;
  readonly from: string;
  readonly to?: string;
  readonly probed?: Probes;
}

const timeoutMs = 10_000;
const probeEveryMs = 10;

/** One failure of an address's announcer, and the return to a complete cluster. */
export async function runOnce(cluster: FailoverCluster, scenario: Scenario, address: string): Promise<Run> {
  const from = await cluster.announcer(address);
  let tookMs = Number.POSITIVE_INFINITY;
  let to: string | undefined;
  const act = async () => {
    const at = await scenario.act(cluster, from);
    const isTaken = (announcement: { address: string; by: string }) =>
      announcement.address === address && announcement.by !== from;
    const taken = await cluster.witness.first(at, isTaken, timeoutMs);
    if (!taken) return;
    tookMs = taken.atMs - at;
    to = taken.by;
  };
  try {
    await using prober = scenario.isProbed
      ? new ArpProber(cluster.lan.namespace("witness"), probeEveryMs)
      : undefined;
    const probed = prober
      ? await prober.during([address], () => act().then(() => Bun.sleep(1_000)))
      : await act();
    return { tookMs, from, ...(to !== undefined && { to }), ...(probed && { probed }) };
  } finally {
    await scenario.undo(cluster, from);
    await cluster.whole();
  }
}
