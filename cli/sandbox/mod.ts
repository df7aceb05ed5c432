import { Command, InvalidArgumentError, Option } from "commander";
import type { Part, SandboxError, SandboxOptions } from "#sandbox/mod.ts";
import { leaseMs } from "../parts/election.ts";
import { port } from "../parts/flags.ts";
import { standInMs } from "../parts/speaker.ts";
import { translatorFor } from "./texts.ts";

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
      leaseDuration,
    )
    .option(
      "--stand-in-time <duration>",
      "the speakers' flag; with 0s the addresses of a killed speaker move",
      standInTime,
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
        .choices(["all", "debug", "info", "warn", "error", "none"])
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
        await runSandbox(options, caller(), translate);
      }),
    );
  for (const command of [...processVerbs(), ...linkVerbs(), ...otherVerbs(), agentCommand(version)]) {
    sandbox.addCommand(command, { hidden: command.name() === "agent" });
  }
  return sandbox;
}

const translate = translatorFor(process.env);
const verbs = () => import("./verbs.ts");

function caller() {
  return { command: process.env.METALLB_COMMAND ?? "metallb", directory: process.cwd() };
}

function processVerbs(): Command[] {
  const verb = (name: "kill" | "start", description: string) =>
    new Command(name)
      .description(description)
      .argument("<part>", "speaker, controller or agent", oneOf("speaker", "controller", "agent"))
      .argument("[which]", "the node of the speaker or agent; the controller's Pod, by default the leader's")
      .addOption(stateDirectory())
      .action((part: Part, node: string | undefined, _flags: Flags, command: Command) =>
        guarded(async () => {
          const { changeProcess } = await verbs();
          const request = { verb: name, part, ...(node && { node }) };
          console.log(await changeProcess(directoryOf(command), request, translate));
        }),
      );
  return [
    verb("kill", "kill a process (SIGKILL)"),
    verb("start", "start a process again that was killed or crashed"),
  ];
}

function linkVerbs(): Command[] {
  const link = (name: string, description: string) =>
    new Command(name)
      .description(description)
      .argument("<station>", "a node, router, client or controller")
      .addOption(stateDirectory());
  return [
    link("cut", "disconnect a station from the LAN; its link stays up")
      .option("--carrier", "pull the cable: its link goes down", false)
      .action((station: string, { carrier }: Flags, command: Command) =>
        guarded(async () => {
          const { changeLink } = await verbs();
          const cut = carrier ? "carrier" : "bridge";
          console.log(await changeLink(directoryOf(command), { verb: "cut", station, cut }, translate));
        }),
      ),
    link("heal", "connect a station to the LAN again").action(
      (station: string, _flags: Flags, command: Command) =>
        guarded(async () => {
          const { changeLink } = await verbs();
          console.log(await changeLink(directoryOf(command), { verb: "heal", station }, translate));
        }),
    ),
  ];
}

function otherVerbs(): Command[] {
  return [
    new Command("exec")
      .description("run a program on a station: exec client -- curl http://192.168.1.240")
      .argument("<station>", "a node, router, client or controller")
      .argument("<command...>", "the program and its arguments")
      .addOption(stateDirectory())
      .passThroughOptions()
      .action((station: string, argv: string[], _flags: Flags, command: Command) =>
        guarded(async () => {
          const { execAt } = await verbs();
          // `--` only ends our own options and is not part of the program.
          const program = argv[0] === "--" ? argv.slice(1) : argv;
          process.exit(await execAt(directoryOf(command), station, program, translate));
        }),
      ),
    new Command("status")
      .description("show stations, processes and announced addresses")
      .option("--json", "print JSON", false)
      .addOption(stateDirectory())
      .action(({ json }: Flags, command: Command) =>
        guarded(async () =>
          console.log(await (await verbs()).showStatus(directoryOf(command), json === true, translate)),
        ),
      ),
    new Command("login")
      .description("print a new one-time URL of the console")
      .addOption(stateDirectory())
      .action((_flags: Flags, command: Command) =>
        guarded(async () => console.log(await (await verbs()).newLogin(directoryOf(command), translate))),
      ),
    new Command("stop")
      .description("stop the sandbox, or clean up after a crashed one")
      .addOption(stateDirectory())
      .action((_flags: Flags, command: Command) =>
        guarded(async () => console.log(await (await verbs()).stopSandbox(directoryOf(command), translate))),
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
    .action((flags: Flags) =>
      guarded(async () => {
        const { runAgentProcess } = await import("./agent.ts");
        await runAgentProcess(flags as unknown as Parameters<typeof runAgentProcess>[0], version);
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

function standInTime(text: string): string {
  return `${standInMs(text)}ms`;
}

function leaseDuration(text: string): string {
  return `${leaseMs(text) / 1_000}s`;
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
    console.error(
      running ? translate("alreadyRuns", { ...running, command: caller().command }) : error.message,
    );
    process.exit(1);
  }
}
