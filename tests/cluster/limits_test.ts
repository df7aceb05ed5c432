// @lane cluster
/** Faults with 100 dual-stack Services, at 100m, with memory limits and a cold page cache. It prints each container's memory. */
import { expect, test } from "bun:test";
import { memoryMinimumMi, memoryRecommendedMi } from "#core/cluster/mod.ts";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { expectNoCut, forgetUnanswered, until } from "./harness/client.ts";
import { type Component, restartWithColdCache } from "./harness/cold_start.ts";
import { type Fault, faults, healSwitch, stallLimitMs } from "./harness/drill.ts";
import { apply, dualStackService, metallb, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { provideImage, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system, terminal } from "./harness/shared.ts";

const pairs = Array.from({ length: 100 }, (_, at) => [`192.168.1.${130 + at}`, `fd00:1::${200 + at}`]);
const ports = [
  { name: "http", port: 80 },
  { name: "tcp", port: 9000 },
  { name: "udp", port: 9000, protocol: "UDP" },
];
const configuration = [
  metallb("IPAddressPool", "many", { addresses: ["192.168.1.130-192.168.1.229", "fd00:1::200/120"] }),
  metallb("L2Advertisement", "all", {}),
];
const services = pairs.map((pair, at) =>
  dualStackService(
    `web-${at}`,
    { "metallb.io/loadBalancerIPs": `${pair}` },
    "Cluster",
    { app: "web" },
    { ports },
  ),
);
/** Flap damping begins with a node's third failure, so each round has new speakers. */
const rounds: (keyof typeof faults)[][] = [
  ["drain", "silent-4", "silent-10", "switch-20"],
  ["silent-1", "carrier", "paused", "switch-5"],
  ["apart", "loss", "return"],
  ["update", "repeated"],
  ["silent-2", "reboot"],
];
/** This is below the controller's smallest limit, which must also hold a full record of former addresses. */
const controllerDataMaxMi = 64;
const pageBytes = 4_096;
const settleMs = 8_000;
const limitMs = 25 * 60_000;

async function install(manifests: string): Promise<void> {
  await provideImage();
  await terminal().run(`kubectl apply -k ${manifests}`);
  const limits = {
    "deployment/controller": memoryRecommendedMi.controller,
    "daemonset/speaker": memoryRecommendedMi.speaker,
  };
  for (const [workload, mi] of Object.entries(limits))
    await system(
      "set",
      "resources",
      workload,
      `--limits=cpu=100m,memory=${mi}Mi`,
      `--requests=memory=${mi}Mi`,
    );
  await untilRolledOut();
  await until("the webhook answers", () => apply(...configuration, ...nodes.map((node) => web(node))));
  await apply(...services);
  afterTest(() => healSwitch(cluster));
}

function untilAllAnswer(): Promise<string> {
  const urls = pairs.flatMap(([ipv4, ipv6]) => [`http://${ipv4}/`, `http://[${ipv6}]/`]);
  const curl = ["curl", "-sSfm10", "--parallel", "--fail-early", "--noproxy", "*", ...urls];
  return until("every address answers", () => cluster.exec("client", ...curl), 1_000);
}

/** The largest figure of that part's cgroups, in version 1 or 2. */
async function largest(part: string, pattern: string, files: string): Promise<number> {
  const script = `for pid in $(pgrep -f '^/usr/bin/metallb ${part}'); do
    cd /proc/$pid/root/sys/fs/cgroup && grep -shoP '${pattern}' ${files}; done; true`;
  const texts = await Promise.all(nodes.map((node) => cluster.exec(node, "sh", "-c", script)));
  return Math.max(...(`${texts}`.match(/\d+/g) ?? []).map(Number));
}

function mebibytes(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}

/** A refault is a page that the kernel has evicted and then had to read again. */
async function memoryOf(part: string) {
  const stat = (names: string) => largest(part, `^(${names}) .+`, "memory/memory.stat memory.stat");
  return {
    peakMi: mebibytes(await largest(part, ".+", "memory/memory.max_usage_in_bytes memory.peak")),
    dataMi: mebibytes(await stat("rss|anon")),
    codeMi: mebibytes(await stat("mapped_file|file_mapped")),
    rereadMi: mebibytes(pageBytes * (await stat("workingset_refault_file"))),
  };
}

/** The kernel may also kill only a program that the speaker has started. */
async function expectNoKill({ name }: Fault): Promise<void> {
  for (const node of nodes) {
    const restarts = await system(
      "get",
      "pods",
      `--field-selector=spec.nodeName=${node}`,
      "-o=jsonpath={..restartCount}",
    );
    // A boot starts each container once more.
    expect(restarts, name).toMatch(name === faults.reboot.name && node === "node1" ? /^[01 ]+$/ : /^[0 ]+$/);
  }
  for (const part of ["speaker", "controller"]) {
    const { peakMi, dataMi, codeMi, rereadMi } = await memoryOf(part);
    console.log(
      `${name}: a ${part} has had ${peakMi} MiB; data ${dataMi}, code ${codeMi}, read again ${rereadMi}`,
    );
    expect(await largest(part, "^oom_kill .+", "memory/memory.oom_control memory.events"), name).toBe(0);
  }
}

/** The code must stay in memory. The data must also fit into the smallest accepted limits, which existing clusters may have. */
async function expectMemoryFits({ name }: Fault, speakerMinimumMi: number): Promise<void> {
  for (const [part, minimumMi] of Object.entries({
    speaker: speakerMinimumMi,
    controller: controllerDataMaxMi,
  })) {
    const { peakMi, dataMi, rereadMi } = await memoryOf(part);
    // A limit evicts nothing until it is reached. Refaults below it have their cause outside of the container.
    const hasReachedLimit = peakMi >= memoryRecommendedMi[part] - 1;
    // The kernel may drop pages that it had only read ahead, and a few of those are needed later.
    if (hasReachedLimit) expect(rereadMi, `${name}: the code of a ${part}`).toBeLessThan(5);
    expect(dataMi, `${name}: the data of a ${part}`).toBeLessThan(minimumMi);
  }
}

async function drill(fault: Fault, keepsConnections: boolean): Promise<void> {
  await fault.prepare?.(cluster);
  await cluster.exec("client", "ip", "neighbour", "flush", "all");
  await untilAllAnswer();
  await forgetUnanswered();
  await using held = await holdConnections(cluster, pairs.slice(0, 10).flat(), 3, stallLimitMs, 400);
  await fault.run(cluster);
  await Bun.sleep(settleMs);
  await untilAllAnswer();
  const ended = await held.end();
  await expectNoKill(fault);
  if (keepsConnections) expectNoCut(fault.name, ended);
}

async function restartCold(first: Component): Promise<void> {
  await restartWithColdCache(first);
  for (const part of new Set([first, "speaker"]))
    expect((await memoryOf(part)).codeMi, `a ${part} is charged for its code`).toBeGreaterThan(30);
}

onCluster("at the recommended limits", {}, () => {
  test(
    "with the profile no container runs short of memory, and no harmless fault cuts a connection",
    async () => {
      await install("k8s/manifests/recommended");
      for (const round of rounds) {
        await restartCold("speaker");
        await untilAllAnswer();
        await Bun.sleep(settleMs);
        for (const name of round) {
          await drill(faults[name], faults[name].isHarmless);
          await expectMemoryFits(faults[name], memoryMinimumMi.speakerWithNetAdmin);
        }
      }
    },
    limitMs,
  );

  test(
    "with the default rights no container runs short of memory",
    async () => {
      await install("k8s/manifests/native");
      // The speakers on the two nodes without the controller are still charged for their code.
      await restartCold("controller");
      for (const name of rounds[0]) {
        await drill(faults[name], false);
        await expectMemoryFits(faults[name], memoryMinimumMi.speaker);
      }
    },
    limitMs,
  );
});
