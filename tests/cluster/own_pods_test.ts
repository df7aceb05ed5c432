// @lane cluster
/** Our own Pods are refused, do not start, or are killed. `status` and the console give the cause until it is over. */
import { expect, test } from "bun:test";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until, untilAnswered, untilSaid } from "./harness/client.ts";
import { writeImages } from "./harness/images.ts";
import { apply, dualStackService, metallb, web } from "./harness/objects.ts";
import { consoleToken, provideImage, untilRolledOut, withConsole } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { cluster, system, terminal } from "./harness/shared.ts";

const qemu = process.arch === "x64" ? Bun.which("qemu-x86_64") : null;
const manifest = "k8s/manifests/rendered/metallb-native.yaml";
const enforce = "pod-security.kubernetes.io/enforce";
const image = "localhost/other-cpus:1";
/** The liveness probe has failed three times by then, if it fails. */
const probesMs = 45_000;
const objects = [
  metallb("IPAddressPool", "lan", { addresses: ["192.168.1.240/30", "fd00:1::240/126"] }),
  metallb("L2Advertisement", "all", {}),
  web("node1"),
  dualStackService("web", {}, "Cluster", { app: "web" }),
];

/** It has our runtime, QEMU, and a program for no known architecture. */
async function loadOtherCpus(): Promise<void> {
  if (cluster.note("other-cpus")) return;
  const archive = join(cluster.state, "other-cpus.tar");
  const foreign = readFileSync("/bin/sleep");
  const machineOffset = 18;
  foreign.writeUInt16LE(0xffff, machineOffset);
  mkdirSync(`${archive}.work/root`, { recursive: true });
  writeFileSync(`${archive}.work/root/foreign`, foreign, { mode: 0o755 });
  await writeImages(archive, { [image]: [] }, [qemu, "/bin/sh", process.execPath]);
  await terminal().run(`ctr -n k8s.io images import ${archive} && rm ${archive}`);
  cluster.setNote("other-cpus", "loaded");
}

function runAsController(...command: string[]): Promise<string> {
  const template = { spec: { containers: [{ name: "controller", image, command }] } };
  const spec = { strategy: { rollingUpdate: { maxUnavailable: 1 } }, template };
  return system("patch", "deployment/controller", "-p", JSON.stringify({ spec }));
}

function limitSpeakers(memory: string): Promise<string> {
  return system(
    "set",
    "resources",
    "daemonset/speaker",
    `--limits=memory=${memory}`,
    `--requests=memory=${memory}`,
  );
}

async function followRemedy(): Promise<void> {
  const [command] = /kubectl label.*/.exec(await untilSaid("status", `${enforce}=privileged`));
  await terminal().run(command);
}

async function untilHealthy(): Promise<void> {
  await untilRolledOut();
  await untilAnswered("192.168.1.240");
  await untilSaid("status", "Nothing needs attention");
}

onCluster("our own Pods", { lacking: qemu ? undefined : "qemu-user on amd64" }, () => {
  test("each cause is named, also without a controller, and speakers outlive the wait for their Secret", async () => {
    await provideImage();
    await loadOtherCpus();
    const admin = terminal();
    await admin.run(
      `sed 's|enforce: privileged|enforce: baseline|; 0,/image: localhost/s//image: localhost\\/Wrong/' ${manifest} | kubectl apply -f -`,
    );
    await untilSaid("status", /cannot get the image localhost\/Wrong\S+ for Pod controller/);
    await followRemedy();
    const probed = Bun.sleep(probesMs);
    // QEMU passes the signal on by sending it to itself, which a container's first process cannot do.
    await runAsController(
      "/bin/sh",
      "-c",
      `ulimit -c 0; ${qemu} -cpu kvm64 ${process.execPath} -e 1; exit $?`,
    );
    expect(await untilSaid("status", "lacks SSE4.2")).not.toContain(enforce);
    await runAsController("/foreign");
    expect(await untilSaid("status", "is not built for the architecture")).not.toContain("speaker.silent");
    await probed;
    await admin.run(`kubectl apply -f ${manifest}`);
    await until("the webhook answers", () => apply(...objects), 1_000);
    await untilHealthy();
    expect(await system("get", "pods", "-l=component=speaker", "-o=jsonpath={..restartCount}")).toBe("0 0 0");

    const curl = `curl -s -H 'Authorization: Bearer ${await consoleToken(admin)}' http://127.0.0.1:7472/api/v1/overview`;
    const untilShown = (...codes: string[]) =>
      until(
        `the console shows ${codes}`,
        async () => {
          const { problems } = JSON.parse(await withConsole(admin, "controller", curl));
          expect(problems.map(({ code }) => code)).toEqual(codes);
          return true;
        },
        1_000,
      );
    await limitSpeakers("16Mi");
    await untilSaid("status", "was killed for lack of memory (limit: 16Mi)");
    await untilShown("pod.out-of-memory");
    await cluster.kubectl("label", "--overwrite", "namespace", "metallb-system", `${enforce}=baseline`);
    await limitSpeakers("256Mi");
    await system("delete", "pods", "-l=component=speaker");
    await untilShown("pod.security");
    await followRemedy();
    await untilHealthy();
    await untilShown();
  });
});
