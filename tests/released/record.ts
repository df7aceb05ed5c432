/** Runs the previous release, and writes its facts to recorded/interfaces. As root: `bun tests/released/record.ts`. */
import { rmSync } from "node:fs";
import { missing } from "../e2e/support/cluster.ts";
import { factsOfCluster, factsOfTree, sendTraffic, startExample } from "./facts/mod.ts";
import { writeFacts } from "./recordings.ts";
import { checkOutRelease, missingHistory, previousRelease } from "./release.ts";

/** Until sessions are up and every status is written. */
const settleMs = 20_000;
/** Until the speakers have read their counters twice, which a rate needs. */
const countedMs = 35_000;

const lacking = missing("bird") ?? missingHistory();
if (lacking) throw new Error(`Recording needs ${lacking}.`);

await using opened = new AsyncDisposableStack();
const tree = opened.adopt(await checkOutRelease(previousRelease), (path) =>
  rmSync(path, { recursive: true }),
);
for (const [subject, collect] of Object.entries(factsOfTree)) writeFacts(subject, await collect(tree));
const cluster = opened.adopt(await startExample(tree), (started) => started.stop());
await Bun.sleep(settleMs);
await sendTraffic(cluster);
await Bun.sleep(countedMs);
for (const [subject, collect] of Object.entries(factsOfCluster))
  writeFacts(subject, await collect(cluster, tree));
