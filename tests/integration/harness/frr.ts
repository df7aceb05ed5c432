import { chownSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lastLines, watchDaemon } from "../../support/helper_failure.ts";
import { isRunning } from "../../support/shared_process.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { BgpdVty } from "./bgpd_vty.ts";
import { run } from "./netns_pair.ts";

/**
 * A real FRR (zebra and bgpd, and bfdd if requested) inside a network namespace, configured and queried by
 * vtysh.
 */
export class Frr {
  readonly #directory = temporaryDirectory("frr");
  readonly #pids: number[] = [];
  readonly #watch = watchDaemon(() =>
    this.#pids.every(isRunning) ? undefined : `A daemon of FRR ended:\n${lastLines(this.log())}`,
  );

  private constructor() {}

  static start(namespace: string, configuration: string, { hasBfd = false } = {}): Frr {
    const frr = new Frr();
    const directory = frr.#directory;
    const [user, group] = ["-u", "-g"].map((flag) => Number(run("id", flag, "frr")));
    chownSync(directory, user ?? 0, group ?? 0);
    for (const [daemon, extra] of [
      ["zebra", ["-s", "90000000"]],
      ...(hasBfd ? ([["bfdd", ["--bfdctl", `${directory}/bfdd.sock`]]] as const) : []),
      ["bgpd", []],
    ] as const) {
      const common = [
        "-d",
        "-u",
        "frr",
        "-g",
        "frr",
        "--vty_socket",
        directory,
        "-z",
        `${directory}/zserv.api`,
      ];
      const files = ["-i", `${directory}/${daemon}.pid`, "-f", `${directory}/none.conf`, "-P", "0"];
      const log = ["--log", `file:${directory}/log`, "--log-level", "info"];
      const command = [`/usr/lib/frr/${daemon}`, ...common, ...files, ...log, ...extra];
      run("ip", "netns", "exec", namespace, ...command);
      frr.#pids.push(Number(readFileSync(`${directory}/${daemon}.pid`, "utf8")));
    }
    frr.configure(configuration);
    return frr;
  }

  /** Adds to the running configuration. */
  configure(configuration: string): void {
    const file = join(this.#directory, "frr.conf");
    writeFileSync(file, configuration);
    run("vtysh", "--vty_socket", this.#directory, "-f", file);
  }

  /** From bgpd alone, for frequent queries. */
  vty(): Promise<BgpdVty> {
    return BgpdVty.connect(join(this.#directory, "bgpd.vty"));
  }

  ask(command: string): string {
    return run("vtysh", "--vty_socket", this.#directory, "-c", command);
  }

  /** Freezes or continues its processes. */
  signal(name: "SIGSTOP" | "SIGCONT"): void {
    for (const pid of this.#pids) process.kill(pid, name);
  }

  log(): string {
    return readFileSync(join(this.#directory, "log"), "utf8");
  }

  async end(): Promise<void> {
    this.#watch[Symbol.dispose]();
    const pids = this.#pids.splice(0);
    for (const pid of pids.filter(isRunning)) process.kill(pid, "SIGKILL");
    for (const pid of pids) while (isRunning(pid)) await Bun.sleep(5);
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
