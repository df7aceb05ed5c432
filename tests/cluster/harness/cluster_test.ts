import { expect, onTestFinished, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { Cluster, patienceMs } from "./cluster.ts";

const lacking = Cluster.missing();

test.skipIf(lacking !== undefined)(
  `a daemon that ends unasked is reported once with its last words, and one that is stopped is not${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const cluster = await Cluster.withoutNodes("daemons");
    onTestFinished(() => cluster.remove());
    await cluster.stop("kube-apiserver");
    await cluster.startDaemon("server", "client", [
      "sh",
      "-c",
      "until [ -e /run/end ]; do sleep 0.1; done; echo no port; exit 3",
    ]);
    await cluster.exec("client", "touch", "/run/end");
    await expect(eventually("it ends", () => cluster.checkDaemons())).rejects.toThrow(
      /^server ended with exit code 3:\nno port$/,
    );
    expect(() => cluster.checkDaemons()).not.toThrow();
    expect(cluster.isRunning("server")).toBe(false);
  },
  patienceMs,
);
