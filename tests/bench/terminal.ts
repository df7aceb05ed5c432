/** How long each command that reads a cluster takes on real Kubernetes, as the released executable, beside kubectl. */
import { rmSync } from "node:fs";
import { Command } from "commander";
import { compileProgram } from "../../tools/image/build.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { Installed } from "./kubernetes/installed.ts";
import { ownPrograms } from "./kubernetes/programs.ts";
import { median, table } from "./measure.ts";

const { runs } = new Command("bun run bench terminal")
  .option("--runs <count>", "runs of each command", Number, 7)
  .parse()
  .opts();

const sizes = [10, 1_000];
/** `Installed` begins with these. */
const firstServices = 6;
const settleMs = 15_000;
const ours = [
  "get services",
  "get pools",
  "get nodes",
  "get peers",
  "history",
  "incidents",
  "status",
  "explain default/first-0",
  "strictarp",
];

const directory = temporaryDirectory("terminal");
const executable = await compileProgram(directory, { withSandbox: true });
const installed = await Installed.start((await ownPrograms()).recommended);
const commands = ["kubectl get services -A", ...ours.map((words) => `${executable} ${words}`)];

const columns = [];
for (const size of sizes) {
  await installed.deleteServices();
  await installed.createServices(size - firstServices, 50);
  await Bun.sleep(settleMs);
  const column = [];
  for (const command of commands) column.push(await medianMs(command));
  columns.push(column);
}
table(
  `The median of ${runs} runs, ms`,
  ["", ...sizes.map((size) => `${size} Services`)],
  commands.map((command, at) => [command.replace(`${directory}/`, ""), ...columns.map((all) => all[at])]),
);
await installed.cluster.remove();
rmSync(directory, { recursive: true });
process.exit(0);

/** The shell takes the time, so that entering the client's namespace does not count. Exit status 1 reports a finding. */
async function medianMs(command: string): Promise<number> {
  const { cluster } = installed;
  const timed = `time KUBECONFIG=${cluster.kubeconfig} ${command} >/dev/null; [ $? -le 1 ] || exit 1`;
  const script = `TIMEFORMAT=%R; for run in $(seq ${runs}); do ${timed}; done 2>&1`;
  const seconds = (await cluster.exec("client", "bash", "-c", script)).match(/^[\d.]+$/gm);
  return 1e3 * median(seconds.map(Number));
}
