import { Command, InvalidArgumentError, Option } from "commander";
import type { SandboxError, SandboxOptions } from "#sandbox/mod.ts";
import { leaseMs } from "../parts/controller.ts";
import { logLevels, port } from "../parts/flags.ts";
import { speakerFlags } from "../parts/speaker_flags.ts";
import { commandName } from "../translate.ts";
import type { AgentFlags } from "./agent.ts";
import { translate } from "./texts.ts";

type Flags = Record<string, unknown>;

/** `metallb sandbox` and its commands. The sandbox itself is loaded only when one of them runs. */
export function sandboxCommand(version: string): Command {
  const sandbox = new Command("sandbox")
    .description("Run a simulated Kubernetes cluster with the real controller and speakers on this machine")
    .enablePositionalOptions()
    .addOption(stateDirectory())
    .option("--nodes <count>", "Number of nodes", number, 3)
    .option("--controllers <count>", "Number of controller replicas", number, 1)
    .option(
      "--lease-duration <duration>",
      "How long standby controllers wait before they replace a leader that has crashed",
      (text) => `${leaseMs(text) / 1_000}s`,
    )
    .option(
      "--stand-in-time <duration>",
      "How long another speaker answers for a node whose speaker is down. With 0s, the addresses of a killed speaker move",
      (text) => `${speakerFlags.standInMs.parse(text)}ms`,
    )
    .option("--node-prefix <name>", "Name the nodes <name>1, <name>2, …", "node")
    .option("--lan <prefix>", "IPv4 subnet of the nodes, the router and the client", "192.168.1.0/24")
    .option("--lan6 <prefix>", "IPv6 subnet of the nodes, the router and the client", "fd00:1::/64")
    .option("--pod-cidr <prefix>", "Address range of the Pods. Each node gets a /24", "10.244.0.0/16")
    .addOption(
      port(
        "--api-port <port>",
        "Port of the Kubernetes API on 127.0.0.1. If it is in use, a free port is chosen",
        6443,
      ),
    )
    .addOption(
      port(
        "--console-port <port>",
        "Port of the console on 127.0.0.1. If it is in use, a free port is chosen",
        7472,
      ),
    )
    .option("--demo", "Apply the manifests in docs/examples at startup", false)
    .option("--mark-dead-pods", "Let the controller set the Pods of a disconnected node NotReady")
    .option(
      "--data <file>",
      "Store the cluster's objects in this file, so that they survive a restart of the sandbox",
    )
    .option("--audit-log <file>", "Log every API request to this file as one line of JSON")
    .option(
      "--record-only",
      "Run without network namespaces. Speakers only record what they would announce",
      false,
    )
    .addOption(
      new Option("--log-level <level>", "Log level of the controller and the speakers")
        .choices(logLevels)
        .default("info"),
    )
    .allowExcessArguments()
    .action((flags: Flags, { args: [unknown] }: Command) =>
      guarded(async () => {
        if (unknown !== undefined) {
          const names = sandbox
            .createHelp()
            .visibleCommands(sandbox)
            .map((each) => each.name());
          sandbox.error(`error: unknown command '${unknown}'. Allowed are: ${names.join(", ")}.`);
        }
        const { runSandbox } = await import("./run.ts");
        const { stateDir, ...others } = flags;
        const options = { ...others, stateDirectory: stateDir, version } as unknown as SandboxOptions;
        await runSandbox(options);
      }),
    );
  for (const command of verbs()) {
    sandbox.addCommand(command.addOption(stateDirectory()));
  }
  sandbox.addCommand(agentCommand(version), { hidden: true });
  return sandbox;
}

type Verbs = typeof import("./verbs.ts");

/** A command for the sandbox of `--state-dir`, which prints the answer. */
function verb(
  name: string,
  run: (verbs: Verbs, directory: string, command: Command) => Promise<string>,
): Command {
  const command = new Command(name);
  return command.action(() =>
    guarded(async () => console.log(await run(await import("./verbs.ts"), directoryOf(command), command))),
  );
}

function verbs(): Command[] {
  const ofProcess = (name: "kill" | "start") =>
    verb(name, ({ changeProcess }, directory, { processedArgs: [part, node] }) =>
      changeProcess(directory, { verb: name, part, ...(node && { node }) }),
    )
      .argument(
        "<part>",
        "Kind of process: speaker, controller or agent",
        oneOf("speaker", "controller", "agent"),
      )
      .argument(
        "[which]",
        "Node of the speaker or agent, or Pod of the controller (default for a controller: the leader)",
      );
  return [
    ofProcess("kill").description("Kill a process with SIGKILL"),
    ofProcess("start").description("Restart a process that was killed or has crashed"),
    verb("cut", async ({ ask }, directory, command) => {
      const [station] = command.processedArgs;
      const { carrier } = command.opts();
      await ask(directory, { verb: "cut", station, cut: carrier ? "carrier" : "bridge" });
      return translate(carrier ? "cutCarrier" : "cutBridge", { station });
    })
      .description("Disconnect a simulated machine (station) from the LAN. Its link stays up")
      .argument("<station>", "The simulated machine: a node's name, router, client or controller")
      .option("--carrier", "Also take the link down, as if the cable were unplugged", false),
    verb("heal", async ({ ask }, directory, { processedArgs: [station] }) => {
      await ask(directory, { verb: "heal", station });
      return translate("healed", { station });
    })
      .description("Reconnect a simulated machine to the LAN")
      .argument("<station>", "The simulated machine: a node's name, router, client or controller"),
    verb("exec", async ({ execAt }, directory, { processedArgs: [station, argv] }) =>
      // `--` only ends our own options and is not part of the program.
      process.exit(await execAt(directory, station, argv[0] === "--" ? argv.slice(1) : argv)),
    )
      .description(
        "Run a program on a simulated machine, for example: exec client -- curl http://192.168.1.240",
      )
      .argument("<station>", "The simulated machine: a node's name, router, client or controller")
      .argument("<command...>", "The program and its arguments")
      .passThroughOptions(),
    verb("status", ({ showStatus }, directory, command) => showStatus(directory, command.opts().json))
      .description("Show the simulated machines, their processes and the announced addresses")
      .option("--json", "Print the result as JSON", false),
    verb("login", async ({ ask }, directory) => String(await ask(directory, { verb: "login" }))).description(
      "Print a new one-time login URL for the console",
    ),
    verb("stop", ({ stopSandbox }, directory) => stopSandbox(directory)).description(
      "Stop the sandbox, or clean up after a sandbox that has crashed",
    ),
  ];
}

/** Started by the sandbox itself, inside a namespace. */
function agentCommand(version: string): Command {
  return new Command("agent")
    .description("Simulate the kubelet and kube-proxy of one node, and relay its API requests")
    .option("--node-name <name>", "Name of the node. Without it, only the API relay runs")
    .option("--kubeconfig <file>", "Path of the node's kubeconfig file")
    .requiredOption(
      "--relay-listen <address>",
      "Address on which the API relay listens in this network namespace",
    )
    .requiredOption("--relay-socket <path>", "Unix socket of the API server")
    .option(
      "--dial-socket <path>",
      "Unix socket through which connections into this network namespace are opened",
    )
    .option("--log-level <level>", "Lowest severity of the messages to log", "info")
    .action((flags: AgentFlags) =>
      guarded(async () => {
        const { runAgentProcess } = await import("./agent.ts");
        await runAgentProcess(flags, version);
      }),
    );
}

function stateDirectory(): Option {
  return new Option("--state-dir <directory>", "Directory for the sandbox's files").default(".sandbox");
}

/** The option may come after the command or before it. */
function directoryOf(command: Command): string {
  const owner = command.getOptionValueSource("stateDir") === "cli" ? command : (command.parent ?? command);
  return String(owner.opts().stateDir);
}

function number(text: string): number {
  if (/^\d{1,5}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(`A whole number is expected, not "${text}".`);
}

function oneOf(...allowed: string[]): (text: string) => string {
  return (text) => {
    if (allowed.includes(text)) return text;
    throw new InvalidArgumentError(`Allowed are: ${allowed.join(", ")}.`);
  };
}

/** The message of a {@link SandboxError} is written for users, so it is shown without a stack. */
async function guarded(action: () => Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    if (!(error instanceof Error && error.name === "SandboxError")) throw error;
    const { running } = error as SandboxError;
    console.error(running ? translate("alreadyRuns", { ...running, command: commandName() }) : error.message);
    process.exit(1);
  }
}
