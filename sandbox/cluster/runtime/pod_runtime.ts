import { appletNames } from "#k8s/image/mod.ts";
import {
  type ContainerLog,
  type ContainerRef,
  type Execution,
  type LogLine,
  type PodConnection,
  type PodRuntime,
  RuntimeError,
} from "../../api_server/mod.ts";
import { exitCode, type RunningPod } from "../own_pods.ts";
import type { PodLogs } from "./container_logs.ts";
import { dialByAgent, dialHere } from "./dial.ts";

/** The network of a process. */
export interface PodPlace {
  /** Absent on the machine's own network, where the process has a loopback address. */
  readonly namespace?: string;
  readonly address: string;
  readonly port: number;
}

export interface SandboxRuntimeOptions {
  readonly logs: PodLogs;
  /** The process of one of MetalLB's own pods; undefined for any other pod. */
  find(uid: string): RunningPod | undefined;
  placeOf(pod: RunningPod["pod"]): PodPlace;
  /** Returns the socket of the agent in the Pod's network namespace. */
  dialSocketOfPod(pod: RunningPod["pod"]): string;
  /** Returns the socket of the node's agent, or undefined if the sandbox runs no agents. */
  dialSocketOfNode(node: string): string | undefined;
  /** The port that MetalLB's pods listen on. */
  readonly httpPort: number;
  /** How to run our program in a namespace, or on this machine. */
  command(namespace: string | undefined, args: readonly string[]): string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** The pod's localhost for `wget`, where the pod has no network of its own. */
export const localhostVariable = "METALLB_SANDBOX_LOCALHOST";

/**
 * Kubelets and container runtimes for the sandbox's pods. MetalLB's own pods are processes; the others are
 * simulated by their node's agent: they answer at their address, and have no logs and no programs.
 */
export class SandboxRuntime implements PodRuntime {
  readonly #given: SandboxRuntimeOptions;

  constructor(given: SandboxRuntimeOptions) {
    this.#given = given;
  }

  async log(of: ContainerRef, previous: boolean): Promise<ContainerLog | undefined> {
    const log = this.#given.logs.find(of.uid, previous);
    if (log || previous || !of.isRunning) return log?.read();
    return { lines: [], follow: silence };
  }

  async exec(of: ContainerRef, command: readonly string[]): Promise<Execution> {
    const own = this.#given.find(of.uid);
    // A simulated pod has no programs.
    if (!own) throw notStarted(command[0] ?? "");
    const args = programArguments(command);
    if (!own.child.isRunning) throw notFound(of);
    const { pod } = own;
    const { namespace, address } = this.#given.placeOf(pod);
    const { environment } = this.#given;
    const env = namespace === undefined ? { ...environment, [localhostVariable]: address } : environment;
    return spawnExecution(this.#given.command(namespace, args), env);
  }

  async attach(of: ContainerRef): Promise<Execution> {
    const running = this.#given.find(of.uid);
    const log = running ? this.#given.logs.find(of.uid, false)?.read() : { lines: [], follow: silence };
    if (!log) throw notFound(of);
    return attachedExecution(log, running?.child.ended.then(exitCode) ?? Promise.resolve(0));
  }

  async dial(of: ContainerRef, port: number): Promise<PodConnection> {
    try {
      return await this.#dial(of, port);
    } catch (error) {
      const why = (error as Error).message;
      throw new RuntimeError(
        `error forwarding port ${port} to pod ${of.pod}, uid ${of.uid}: failed to connect to localhost:${port} inside the pod: ${why}`,
      );
    }
  }

  #dial(of: ContainerRef, port: number): Promise<PodConnection> {
    const own = this.#given.find(of.uid);
    if (!own) {
      const socket = this.#given.dialSocketOfNode(of.node);
      if (socket && of.podIP !== "") return dialByAgent(socket, of.podIP, port);
      throw new RuntimeError("nothing answers for this pod where the sandbox has no network namespaces");
    }
    const place = this.#given.placeOf(own.pod);
    if (place.namespace !== undefined) {
      return dialByAgent(this.#given.dialSocketOfPod(own.pod), "127.0.0.1", port);
    }
    // Its loopback is the machine's, which other programs use too.
    if (port === this.#given.httpPort) return dialHere(place.address, place.port);
    throw new RuntimeError("connection refused");
  }
}

function notFound({ container }: ContainerRef): RuntimeError {
  return new RuntimeError(`container not found ("${container}")`);
}

async function* silence(signal: AbortSignal): AsyncGenerator<never> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
}

/** The commands of our own program that read no file of this machine and change nothing. */
const harmless: readonly string[] = [...appletNames, "--version", "--help"];
const ownPaths = ["metallb", "/usr/bin/metallb"];

/**
 * The arguments for our program when a command runs in one of its containers. The image has only our program,
 * under several names. A pod of the sandbox sees this machine's files, so no other program of the machine may
 * run.
 */
export function programArguments(command: readonly string[]): string[] {
  const [program = "", ...rest] = command;
  const applet = appletNames.find((name) => program === name || program === `/bin/${name}`);
  if (applet) return [applet, ...rest];
  if (!ownPaths.includes(program)) throw notStarted(program);
  const [verb = "--help"] = rest;
  if (harmless.includes(verb)) return rest.length === 0 ? ["--help"] : rest;
  throw new RuntimeError(
    `error executing command in container: the sandbox runs "metallb ${verb}" outside of containers only: ./run metallb ${verb}`,
  );
}

/** The message of containerd and runc. */
export function notStarted(program: string): RuntimeError {
  const quoted = JSON.stringify(program);
  const why = program.includes("/")
    ? `stat ${program}: no such file or directory`
    : "executable file not found in $PATH";
  return new RuntimeError(
    `error executing command in container: failed to exec in container: failed to start exec: OCI runtime exec failed: exec failed: unable to start container process: exec: ${quoted}: ${why}: unknown`,
  );
}

/** Runs a program to its end, or until the client disconnects. */
export function spawnExecution(argv: readonly string[], env: Readonly<Record<string, string>>): Execution {
  const child = Bun.spawn([...argv], { stdio: ["pipe", "pipe", "pipe"], env });
  return {
    stdout: child.stdout,
    stderr: child.stderr,
    stdin: {
      write(bytes) {
        child.stdin.write(bytes);
        void child.stdin.flush();
      },
      end: () => void child.stdin.end(),
    },
    ended: child.exited,
    abandon: () => child.kill("SIGKILL"),
  };
}

/** The output of the container's program from now on. It reads no input. */
export function attachedExecution(log: ContainerLog, exitCode: Promise<number>): Execution {
  const ended = new AbortController();
  const stdout = streamOf(log, "stdout", ended.signal);
  const stderr = streamOf(log, "stderr", ended.signal);
  return {
    stdout: stdout.stream,
    stderr: stderr.stream,
    stdin: { write() {}, end() {} },
    ended: Promise.all([stdout.ended, stderr.ended]).then(() => exitCode),
    abandon: () => ended.abort(),
  };
}

function streamOf(log: ContainerLog, name: LogLine["stream"], signal: AbortSignal) {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const lines = log.follow(signal)[Symbol.asyncIterator]();
  const stream = new ReadableStream<Uint8Array>({
    async pull(controller) {
      for (;;) {
        const { value, done } = await lines.next();
        if (done) {
          controller.close();
          return resolve();
        }
        if (value.stream !== name) continue;
        return controller.enqueue(Buffer.concat([value.text, Buffer.from(value.isPartial ? "" : "\n")]));
      }
    },
  });
  return { stream, ended };
}
