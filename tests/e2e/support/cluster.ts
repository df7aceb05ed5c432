import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  askControl,
  type ControlRequest,
  controlSocket,
  type SandboxStatus,
  socketDirectory,
} from "#sandbox/mod.ts";
import { compiledProgram, metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { type Finished, must, run } from "../../support/run.ts";
import { type SharedProcess, spawnShared } from "../../support/shared_process.ts";

/**
 * Requirements of an end-to-end test that the machine may lack; the first missing item is the reason to skip.
 */
export function missing(...programs: string[]): string | undefined {
  if (process.platform !== "linux") return "Linux";
  if (process.getuid?.() !== 0) return "root";
  return ["ip", "nft", "kubectl", ...programs].find((program) => !Bun.which(program));
}

/** Flags of a sandbox in which the addresses of a killed speaker move, as those of a dead node do. */
export const withoutStandIns = ["--stand-in-time", "0s"];

interface ClusterOptions {
  flags?: string[];
  stateDirectory?: string;
  env?: Readonly<Record<string, string>>;
  /** The `main.ts` of another checkout. */
  main?: string;
}

/** A sandbox started the way its user starts it: by the command line, in a state directory of its own. */
export class TestCluster {
  readonly stateDirectory: string;
  readonly #process: SharedProcess<"ignore", "pipe", "pipe">;
  readonly #program: readonly string[];
  #output = "";
  #cleanups: (() => unknown)[] = [];

  private constructor(stateDirectory: string, { flags = [], env, main }: ClusterOptions) {
    this.#program = main ? [process.execPath, main] : metallbCommand;
    this.stateDirectory = stateDirectory;
    this.#process = spawnShared(
      [
        process.execPath,
        main ?? join(import.meta.dir, "../../../main.ts"),
        "sandbox",
        "--state-dir",
        stateDirectory,
        "--console-port",
        "0",
        "--api-port",
        "0",
        ...flags,
      ],
      {
        // Otherwise Ctrl-C would be two signals, and at the second the sandbox stops at once.
        detached: true,
        stdin: "ignore",
        stdout: "pipe",
        stderr: "pipe",
        env: {
          ...process.env,
          LANG: "C.UTF-8",
          METALLB_SANDBOX_PROGRAM: main ? "" : compiledProgram,
          ...env,
        },
      },
      "TERM",
    );
    for (const stream of [this.#process.stdout, this.#process.stderr]) void this.#collect(stream);
  }

  static async start(options: ClusterOptions = {}): Promise<TestCluster> {
    const directory = options.stateDirectory ?? mkdtempSync(join(tmpdir(), "mlbt-e2e-"));
    const cluster = new TestCluster(directory, options);
    try {
      await eventually(
        "the sandbox prints its login URL",
        () => /\/login\?token=/.test(cluster.#output),
        60_000,
      );
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  /** Everything the sandbox printed. */
  get output(): string {
    return this.#output;
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** The console's one-time login URL, as printed. */
  get loginUrl(): string {
    return /http:\/\/\S+\/login\?token=[^\s]+/.exec(this.#output)?.[0] ?? "";
  }

  get kubeconfig(): string {
    return join(this.stateDirectory, "kubeconfig");
  }

  async kubectl(...args: string[]): Promise<string> {
    return must(["kubectl", ...args], { env: this.#kubectlEnv() });
  }

  /** For commands that are expected to fail. */
  async tryKubectl(args: string[], input?: string): Promise<Finished> {
    return run(["kubectl", ...args], { env: this.#kubectlEnv(), ...(input === undefined ? {} : { input }) });
  }

  async apply(manifest: string): Promise<string> {
    return must(["kubectl", "apply", "-f", "-"], { env: this.#kubectlEnv(), input: manifest });
  }

  async json(...args: string[]): Promise<Record<string, unknown>> {
    return JSON.parse(await this.kubectl(...args, "-o", "json"));
  }

  /** A sandbox verb: `sandbox("kill", "speaker", "node2")`. */
  async sandbox(...verb: string[]): Promise<string> {
    return must([...this.#program, "sandbox", ...verb, "--state-dir", this.stateDirectory]);
  }

  /** The same over the control socket, which saves starting a process. */
  control(request: ControlRequest): Promise<unknown> {
    return askControl(controlSocket(this.stateDirectory), request);
  }

  async status(): Promise<SandboxStatus> {
    return (await this.control({ verb: "status" })) as SandboxStatus;
  }

  /** Asks a process as the admin: `get("speaker-node1", "/metrics")`. */
  get(process: string, path: string): Promise<Response> {
    const [, token] = /token"?: "?([^\s"]+)/.exec(readFileSync(this.kubeconfig, "utf8")) ?? [];
    return fetch(`http://localhost${path}`, {
      unix: join(socketDirectory(this.stateDirectory), `${process}.sock`),
      headers: { Authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(10_000),
    });
  }

  /** Runs a command in the network of a station: client, router, controller or a node. */
  async exec(station: string, command: string[], timeoutMs?: number): Promise<Finished> {
    return run(
      [...this.#program, "sandbox", "exec", "--state-dir", this.stateDirectory, station, "--", ...command],
      timeoutMs === undefined ? {} : { timeoutMs },
    );
  }

  onStop(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  signal(name: "SIGINT" | "SIGTERM" | "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    this.#process.kill(name);
  }

  /** Freezes the API server in the middle of its work, with all connections open; nodes keep running. */
  freeze(isFrozen: boolean): void {
    this.signal(isFrozen ? "SIGSTOP" : "SIGCONT");
  }

  async ended(): Promise<number> {
    return this.#process.exited;
  }

  async stop(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0)) await cleanup();
    this.signal("SIGINT");
    const timer = setTimeout(() => this.signal("SIGKILL"), 15_000);
    await this.#process.exited;
    clearTimeout(timer);
    if (existsSync(this.stateDirectory)) rmSync(this.stateDirectory, { recursive: true, force: true });
  }

  #kubectlEnv(): Record<string, string> {
    return { KUBECONFIG: this.kubeconfig, HOME: this.stateDirectory };
  }

  async #collect(stream: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    for await (const chunk of stream) this.#output += decoder.decode(chunk, { stream: true });
  }
}
