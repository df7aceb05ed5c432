import { Command, InvalidArgumentError, Option } from "commander";
import type { SandboxError, SandboxOptions } from "#sandbox/mod.ts";
import { leaseMs } from "../parts/controller.ts";
import { logLevels, port } from "../parts/flags.ts";
import { standInMs } from "../parts/speaker.ts";
import { commandName } from "../translate.ts";
import type { AgentFlags } from "./agent.ts";
import { translate } from "./texts.ts";

type Flags = Record<string, unknown>;

/** `metallb sandbox` and its commands. The sandbox itself is loaded only when one of them runs. */
export function sandboxCommand(version: string): Command {
  const sandbox = new Command("sandbox")
    .description("run a Kubernetes cluster with MetalLB on this machine")
    .enablePositionalOptions()
    .addOption(stateDirectory())
    .option("--nodes <count>", "number of nodes", number, 3)
    .option("--controllers <count>", "replicas of the controller; one leads", number, 1)
    .option(
      "--lease-duration <duration>",
      "how long the others wait for a leader that crashed",
      (text) => `${leaseMs(text) / 1_000}s`,
    )
    .option(
      "--stand-in-time <duration>",
      "the speakers' flag; with 0s the addresses of a killed speaker move",
      (text) => `${standInMs(text)}ms`,
    )
    .option("--node-prefix <name>", "name the nodes <name>1, <name>2, …", "node")
    .option("--lan <prefix>", "addresses of nodes, router and client", "192.168.1.0/24")
    .option("--lan6 <prefix>", "their IPv6 addresses", "fd00:1::/64")
    .option("--pod-cidr <prefix>", "addresses of pods, a /24 for each node", "10.244.0.0/16")
    .addOption(port("--api-port <port>", "port of the API on 127.0.0.1; another where it is taken", 6443))
    .addOption(
      port("--console-port <port>", "port of the console on 127.0.0.1; another where it is taken", 7472),
    )
    .option("--demo", "apply the examples of docs/examples at the start", false)
    .option("--mark-dead-pods", "the controller marks the Pods of a node that is cut as not ready")
    .option("--data <file>", "keep the cluster's objects in this file, for the next sandbox that uses it")
    .option("--audit-log <file>", "log every API request, one JSON line each")
    .option(
      "--record-only",
      "run without network namespaces: speakers only record what they would announce",
      false,
    )
    .addOption(
      new Option("--log-level <level>", "log level of controller and speakers")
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
      .argument("<part>", "speaker, controller or agent", oneOf("speaker", "controller", "agent"))
      .argument("[which]", "the node of the speaker or agent; the controller's Pod, by default the leader's");
  return [
    ofProcess("kill").description("kill a process (SIGKILL)"),
    ofProcess("start").description("start a process again that was killed or crashed"),
    verb("cut", async ({ ask }, directory, command) => {
      const [station] = command.processedArgs;
      const { carrier } = command.opts();
      await ask(directory, { verb: "cut", station, cut: carrier ? "carrier" : "bridge" });
      return translate(carrier ? "cutCarrier" : "cutBridge", { station });
    })
      .description("disconnect a station from the LAN; its link stays up")
      .argument("<station>", "a node, router, client or controller")
      .option("--carrier", "pull the cable: its link goes down", false),
    verb("heal", async ({ ask }, directory, { processedArgs: [station] }) => {
      await ask(directory, { verb: "heal", station });
      return translate("healed", { station });
    })
      .description("connect a station to the LAN again")
      .argument("<station>", "a node, router, client or controller"),
    verb("exec", async ({ execAt }, directory, { processedArgs: [station, argv] }) =>
      // `--` only ends our own options and is not part of the program.
      process.exit(await execAt(directory, station, argv[0] === "--" ? argv.slice(1) : argv)),
    )
      .description("run a program on a station: exec client -- curl http://192.168.1.240")
      .argument("<station>", "a node, router, client or controller")
      .argument("<command...>", "the program and its arguments")
      .passThroughOptions(),
    verb("status", ({ showStatus }, directory, command) => showStatus(directory, command.opts().json))
      .description("show stations, processes and announced addresses")
      .option("--json", "print JSON", false),
    verb("login", async ({ ask }, directory) => String(await ask(directory, { verb: "login" }))).description(
      "print a new one-time URL of the console",
    ),
    verb("stop", ({ stopSandbox }, directory) => stopSandbox(directory)).description(
      "stop the sandbox, or clean up after a crashed one",
    ),
  ];
}

/** Started by the sandbox itself, inside a namespace. */
function agentCommand(version: string): Command {
  return new Command("agent")
    .description("kubelet, kube-proxy and API relay of one node")
    .option("--node-name <name>", "name of the node; only the API relay without it")
    .option("--kubeconfig <file>", "the node's credentials")
    .requiredOption("--relay-listen <address>", "address of the API in this namespace")
    .requiredOption("--relay-socket <path>", "the API's Unix socket")
    .option("--dial-socket <path>", "socket that opens connections into this namespace")
    .option("--log-level <level>", "what to log", "info")
    .action((flags: AgentFlags) =>
      guarded(async () => {
        const { runAgentProcess } = await import("./agent.ts");
        await runAgentProcess(flags, version);
      }),
    );
}

function stateDirectory(): Option {
  return new Option("--state-dir <directory>", "directory for the sandbox's files").default(".sandbox");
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
