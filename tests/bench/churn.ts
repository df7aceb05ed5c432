/**
 * Whether memory levels off, with the flags of the recommended settings, the recommended memory limits and a cold page cache. In each
 * round, `--services` with new names are announced, the next node is unreachable, and the Services are deleted.
 *
 * A leak of objects on a main thread shows in the live heap. A leak of native memory, or in the worker thread, shows in the allocated
 * memory. So does compiled code, which `BUN_JSC_useBaselineJIT=0 BUN_JSC_useDFGJIT=0` leaves out.
 *
 * JavaScriptCore compiles a function after a number of calls, so compiled code grows until even the rarely called functions have had
 * that many. `--eagerness N` divides those numbers by N. The run then compiles what one of N times its length would compile.
 *
 * With `HEAP_SNAPSHOTS=FOLDER`, each process writes a snapshot of its main thread's heap there after the last round.
 */
import type { ContainerMemory } from "./cost/container.ts";
import { Installation } from "./cost/installation.ts";
import { readOptions } from "./cost/options.ts";

const options = readOptions({ rounds: 60, services: 100, rate: 200, seconds: 1, eagerness: 1, nodes: 3 });
const nodes = Array.from({ length: options.nodes }, (_, index) => `node${index + 1}` as const);
const stations = ["controller", ...nodes] as const;
/** Measuring the live heap takes a full collection. One after every round would hide the garbage that a process really keeps. */
const roundsPerRow = 20;
const columns = [
  "round",
  "minute",
  "process",
  "anonymous",
  "highest",
  "compiled",
  "code",
  "peak",
  "reread",
  "allocated",
  "objects",
];

const installation = new Installation({
  nodes,
  hasLimits: true,
  environment: {
    BUN_OPTIONS: `--preload ${import.meta.dir}/cost/heap_probe.js`,
    BUN_JSC_jitPolicyScale: `${1 / options.eagerness}`,
    METALLB_NET_ADMIN: "true",
    METALLB_DRAIN_ON_CORDON: "true",
    METALLB_MARK_DEAD_PODS: "true",
  },
});
try {
  await installation.start(options.program);
  console.log(`In MiB. "anonymous" and "highest" are the median and the maximum of ${roundsPerRow} rounds.`);
  printRow(columns);
  const samples: ContainerMemory[][] = [];
  for (let round = 1; round <= options.rounds; round++) {
    samples.push(await playRound(round));
    if (round % roundsPerRow === 0 || round === options.rounds) await printRows(round, samples.splice(0));
  }
  if (process.env.HEAP_SNAPSHOTS)
    for (const station of stations) await installation.writeHeapSnapshot(station);
} finally {
  await installation.stop();
}

/** Returns each station's memory after the fault, while the Services exist. */
async function playRound(round: number): Promise<ContainerMemory[]> {
  await installation.createServices(options.services, options.rate);
  await installation.silence(nodes[round % nodes.length], 2_000);
  await Bun.sleep(options.seconds * 1e3);
  const sample = stations.map((station) => installation.memory(station));
  await installation.deleteServices();
  return sample;
}

async function printRows(round: number, samples: readonly ContainerMemory[][]): Promise<void> {
  const heaps = await Promise.all(stations.map((station) => installation.liveHeap(station)));
  for (const [at, station] of stations.entries()) {
    const anonymous = samples.map((sample) => sample[at].anonymousMiB).sort((a, b) => a - b);
    const median = anonymous[anonymous.length >> 1];
    const { codeMiB, peakMiB, rereadMiB } = installation.memory(station);
    const { allocated, objects } = heaps[at];
    const compiledMiB = installation.compiledMiB(station);
    const sizes = [median, anonymous.at(-1), compiledMiB, codeMiB, peakMiB, rereadMiB, allocated / 2 ** 20];
    const minute = Math.round(performance.now() / 60_000);
    printRow([round, minute, station, ...sizes.map((size) => size.toFixed(1)), objects]);
  }
}

function printRow(cells: readonly (string | number)[]): void {
  console.log(cells.map((cell) => String(cell).padStart(11)).join(""));
}
