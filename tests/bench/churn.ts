/**
 * Whether memory grows, with the flags of the recommended profile. In each round `--services` with new names are announced, a node is
 * silent, and the Services are deleted. A leak of objects shows in the live heap. One of native memory, or in the worker, shows in
 * the allocated memory. So does compiled code: `BUN_JSC_useBaselineJIT=0 BUN_JSC_useDFGJIT=0` leaves that out.
 */
import { Installation } from "./cost/installation.ts";
import { readOptions } from "./cost/options.ts";

const options = readOptions({ rounds: 30, services: 500, rate: 200, seconds: 5 });
const measured = ["controller", "node1", "node3"] as const;
const installation = new Installation({
  BUN_OPTIONS: `--preload ${import.meta.dir}/cost/heap_probe.js`,
  METALLB_NET_ADMIN: "true",
  METALLB_DRAIN_ON_CORDON: "true",
  METALLB_MARK_DEAD_PODS: "true",
});
try {
  await installation.start(options.program);
  console.log(
    `After each round and a full collection, for ${measured.join(", ")}: objects, their MiB, allocated MiB, private MiB`,
  );
  for (let round = 1; round <= options.rounds; round++) {
    await installation.createServices(options.services, options.rate);
    await installation.silence("node3", 2_000);
    await Bun.sleep(options.seconds * 1e3);
    await installation.deleteServices();
    const heaps = await Promise.all(measured.map((station) => installation.liveHeap(station)));
    const { usage } = await installation.read();
    const cells = heaps.flatMap(({ objects, bytes, allocated }, at) => [
      objects,
      ...[bytes, allocated].map((each) => (each / 2 ** 20).toFixed(1)),
      usage[measured[at]].privateMiB.toFixed(1),
    ]);
    console.log([round, ...cells].map((cell) => String(cell).padStart(9)).join(""));
  }
} finally {
  await installation.stop();
}
