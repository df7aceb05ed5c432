/**
 * See `LineProcess`. The first line starts requests to its addresses, each over a new connection. The second ends them, and
 * gets the number of lost ones for each address. The rate holds on a busy machine too: a late request is made up for.
 */
import { fetchFrom } from "../../e2e/support/http_pinger_child.ts";

let isEnding = false;
let lost: Promise<number[]> | undefined;

for await (const line of console) {
  if (!line) continue;
  const { addresses, everyMs, patienceMs } = JSON.parse(line);
  isEnding = lost !== undefined;
  lost ??= Promise.all(addresses.map((address: string) => countLost(address, everyMs, patienceMs)));
  console.log(JSON.stringify(isEnding ? await lost : "started"));
}
process.exit();

async function countLost(address: string, everyMs: number, patienceMs: number): Promise<number> {
  const outcomes: Promise<string>[] = [];
  for (let dueMs = performance.now(); !isEnding; dueMs += everyMs) {
    await Bun.sleep(Math.max(0, dueMs - performance.now()));
    outcomes.push(fetchFrom(address, patienceMs));
  }
  return (await Promise.all(outcomes)).filter((outcome) => outcome !== "answered").length;
}
