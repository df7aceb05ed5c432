/**
 * Runs the latest of `releases` and writes its facts to recorded/. As root: `bun tests/released/record.ts`. Earlier
 * recordings stay as they are: today's inputs use features that those releases lack.
 */
import { rmSync } from "node:fs";
import { missing } from "../e2e/support/cluster.ts";
import { factsOfCluster, factsOfTree, startExample } from "./facts/mod.ts";
import { writeFacts } from "./recordings.ts";
import { checkOutRelease, missingHistory, type Release, releases } from "./release.ts";

/** Until sessions are up and every status is written. */
const settleMs = 20_000;

const lacking = missing("bird") ?? missingHistory();
if (lacking) throw new Error(`Recording needs ${lacking}.`);

const release = releases.at(-1) as Release;
await using opened = new AsyncDisposableStack();
const tree = opened.adopt(await checkOutRelease(release), (path) => rmSync(path, { recursive: true }));
for (const [subject, collect] of Object.entries(factsOfTree))
  writeFacts(release, subject, await collect(tree));
const cluster = opened.adopt(await startExample(tree), (started) => started.stop());
await Bun.sleep(settleMs);
for (const [subject, collect] of Object.entries(factsOfCluster))
  writeFacts(release, subject, await collect(cluster, tree));
