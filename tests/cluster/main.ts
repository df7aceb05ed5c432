/** `./run cluster`: real Kubernetes on this machine, which the tests of this folder use while it runs. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Argument, Command, Option } from "commander";
import { type ShapeName, shapes } from "../network/shapes.ts";
import { preparePackages } from "../packages.ts";
import { Cluster, type Part } from "./harness/cluster.ts";
import { proxyModes } from "./harness/configuration.ts";
import { freePorts } from "./harness/control_plane.ts";
import type { Machine } from "./harness/plan.ts";
import { Terminal } from "./harness/terminal.ts";

const program = new Command("./run cluster")
  .description("Real Kubernetes in network namespaces: nodes, a BGP router and a client. Needs root.")
  .enablePositionalOptions();
const part = new Argument("<part>", "a node, the router, or a program of the control plane");
const machine = new Argument("<machine>", "a node, router, control or client");
const kept = Cluster.kept();
if (kept) {
  part.choices(kept.parts);
  machine.choices(Object.keys(kept.shape.machines));
}

program
  .command("up")
  .description("Start the cluster. It runs until you call `down`")
  .addOption(
    new Option("--shape <name>", "the network of a new cluster; flat by default").choices(
      Object.keys(shapes),
    ),
  )
  .action(up);
program
  .command("down")
  .description("Stop the cluster and remove its files")
  .action(() => kept?.remove());
program
  .command("shell")
  .description(
    "Open a shell on the client, with kubectl, helm and metallb. In this shell, ctr runs on every node",
  )
  .argument("[command]")
  .action(async (command?: string) => {
    using terminal = new Terminal(running());
    await attach(terminal.command("bash", ...(command === undefined ? [] : ["-c", command])));
  });
program
  .command("exec")
  .description("Run a program on one of the cluster's machines")
  .addArgument(machine)
  .argument("<command...>")
  .passThroughOptions()
  .action((name: Machine, argv: string[]) => attach(running().command(name, ...argv)));
program
  .command("stop")
  .description("Kill a program, or power off a node")
  .addArgument(part)
  .action((name: Part) => running().stop(name));
program
  .command("start")
  .description("Start a stopped program or node again")
  .addArgument(part)
  .action((name: Part) => running().start(name));
program
  .command("proxy")
  .description("Change kube-proxy's mode")
  .addArgument(new Argument("<mode>").choices(proxyModes))
  .action((mode) => running().setProxyMode(mode));
await program.parseAsync();

function running(): Cluster {
  return kept ?? program.error("No cluster runs. Start one with ./run cluster up");
}

async function attach(command: string[]): Promise<void> {
  process.exitCode = await Bun.spawn(command, { stdio: ["inherit", "inherit", "inherit"] }).exited;
}

async function up({ shape }: { shape?: ShapeName }): Promise<void> {
  if (kept && shape && !Bun.deepEquals(kept.shape, shapes[shape]))
    program.error(`The running cluster does not have the shape "${shape}". Stop it with ./run cluster down`);
  const notes = preparePackages();
  const lacking = Cluster.missing();
  if (lacking) program.error([`The cluster needs ${lacking}.`, ...notes].join("\n  "));
  const cluster = kept ?? (await Cluster.create({ keep: true, shape: shapes[shape ?? "flat"] }));
  await cluster.startAll();
  const kubeconfig = join(cluster.state, "kubeconfig.loopback");
  if (!cluster.isRunning("relay")) writeFileSync(kubeconfig, await cluster.relayApi(freePorts().api));
  console.log(await cluster.kubectl("get", "nodes", "-o", "wide"));
  console.log(`For kubectl on this machine:  export KUBECONFIG=${kubeconfig}`);
  console.log("To follow the docs:           ./run cluster shell");
  console.log(`Logs:                         ${cluster.state}/logs`);
}
