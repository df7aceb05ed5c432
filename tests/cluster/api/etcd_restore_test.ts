import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { addressOf, createService, installDefinitions, namespace, pool } from "./support.ts";

const missing = missingPrograms("etcd", "etcdctl", "kube-apiserver");
setDefaultTimeout(300_000);

function etcdctl({ layout }: ControlPlane, ...args: string[]): Promise<string> {
  return must([condaProgram("etcdctl") ?? "", `--endpoints=127.0.0.1:${layout.ports.etcd}`, ...args]);
}

/** Makes the resourceVersions grow, as the rest of a cluster does. */
async function churn(plane: ControlPlane, writes: number): Promise<void> {
  const url = `http://127.0.0.1:${plane.layout.ports.etcd}/v3/kv/put`;
  const body = JSON.stringify({ key: btoa("/churn") });
  for (let count = 0; count < writes; count++) await (await fetch(url, { method: "POST", body })).text();
}

describe.skipIf(missing !== undefined)(`a restore of etcd${missing ? `: needs ${missing}` : ""}`, () => {
  test.each([
    ["sees the API server away", false],
    ["sleeps through it", true],
  ])("a controller that %s works on with the restored objects", async (_, isAsleep) => {
    await using plane = await ControlPlane.start();
    const [snapshot, data] = [join(plane.layout.directory, "snapshot"), join(plane.layout.directory, "etcd")];
    const gets = (service: string, address: string) =>
      eventually(
        `${service} gets ${address}`,
        async () => (await addressOf(plane, service)) === address,
        90_000,
        250,
      );
    await installDefinitions(plane);
    await createService(plane, "waiting");
    const flags = [`--kubeconfig=${plane.kubeconfig}`, `--namespace=${namespace}`, "--port=0"];
    const off = ["--webhook-mode=disabled", "--health-probe-port=0"];
    await using controller = Bun.spawn([...metallbCommand, "controller", ...flags, ...off], {
      stdout: process.env.MLBT_LOG ? "inherit" : "ignore",
      killSignal: "SIGKILL",
    });
    await eventually(
      "the controller leads",
      async () => (await plane.kubectl("get", "leases", "-n", namespace)) !== "",
    );
    await etcdctl(plane, "snapshot", "save", snapshot);

    await churn(plane, 2_000);
    await plane.apply(pool("lost", "192.0.2.1/32", "192.0.2.2/32"));
    await gets("waiting", "192.0.2.1");
    await createService(plane, "lost");
    await gets("lost", "192.0.2.2");

    if (isAsleep) controller.kill("SIGSTOP");
    try {
      await plane.stopPart("kube-apiserver");
      await plane.stopPart("etcd");
      rmSync(data, { recursive: true });
      await etcdctl(plane, "snapshot", "restore", snapshot, `--data-dir=${data}`);
      await plane.startPart("etcd");
      await plane.startPart("kube-apiserver");
    } finally {
      controller.kill("SIGCONT");
    }

    expect(await plane.kubectl("get", "ipaddresspools", "-A", "-o=name")).toBe("");
    await plane.apply(pool("new", "198.51.100.1/32", "198.51.100.2/32"));
    await gets("waiting", "198.51.100.1");
    await createService(plane, "new");
    await gets("new", "198.51.100.2");
  });
});
