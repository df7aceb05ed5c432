import { once } from "node:events";
import { cpSync } from "node:fs";
import { dirname, join } from "node:path";
import { runtimeEnvironment } from "#k8s/image/mod.ts";
import { connectKubernetes } from "#k8s/mod.ts";
import { ArpProber } from "../e2e/support/arp_prober.ts";
import { TestCluster } from "../e2e/support/cluster.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { Churn, configuration } from "./churn.ts";
import { deployWeb, withClients } from "./clients.ts";
import { playFault } from "./faults.ts";
import type { Journal } from "./journal.ts";
import { takeSample } from "./sample.ts";

export const probeEveryMs = 100;
const churnPauseMs = 14_000;
const calmMs = 25_000;

/** Runs churn and faults in a sandbox for that long. The sandbox's logs are copied next to the journal. */
export async function soak(durationMs: number, journal: Journal, interrupted: AbortSignal): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const cluster = opened.adopt(await TestCluster.start({ env: runtimeEnvironment }), (started) =>
    started.stop(),
  );
  console.log(`The sandbox runs in ${cluster.stateDirectory}; the journal is ${journal.file}.`);
  const { client } = await connectKubernetes({ kubeconfig: cluster.kubeconfig, userAgent: "soak" });
  const prober = opened.use(new ArpProber(new ClusterLan(cluster).station("client").namespace, probeEveryMs));
  const churn = new Churn(client, prober, journal);
  await cluster.apply(configuration);
  await deployWeb(cluster);
  await churn.start();

  const endMs = performance.now() + durationMs;
  const isOver = (): boolean => interrupted.aborted || performance.now() > endMs;
  let hasFaults = true;
  const playFaults = async (): Promise<void> => {
    for (let turn = 0; ; turn++) {
      await journal.attempt("sample", () => takeSample(cluster, journal));
      if (isOver()) break;
      await journal.attempt("clients", () =>
        withClients(cluster, journal, () => playFault(turn, cluster, client, journal)),
      );
      await Bun.sleep(calmMs);
    }
    hasFaults = false;
  };
  const playChurn = async (): Promise<void> => {
    while (hasFaults) {
      await journal.attempt("churn", () => churn.step());
      await Bun.sleep(churnPauseMs);
    }
  };
  await Promise.race([Promise.all([playFaults(), playChurn()]), once(interrupted, "abort")]);
  cluster.freeze(false);
  const logs = join(cluster.stateDirectory, "logs");
  await journal.attempt("copy the logs", () =>
    cpSync(logs, join(dirname(journal.file), "logs"), { recursive: true }),
  );
}
