import { starting, throwIfRefused } from "../../support/helper_failure.ts";
import { removeLeftoverNamespaces } from "./leftover_namespaces.ts";

/** Runs a program to its end; throws with its output if it fails. */
export function run(...command: string[]): string {
  const { exitCode, stdout, stderr } = starting(command, () => Bun.spawnSync(command));
  throwIfRefused(command, exitCode, stderr.toString());
  if (exitCode !== 0) throw new Error(`${command.join(" ")}: exit ${exitCode}: ${stderr.toString().trim()}`);
  return stdout.toString();
}

/** Why a test that needs root and these programs cannot run here; undefined if it can. */
export function cannotRun(...programs: string[]): string | undefined {
  if (process.getuid?.() !== 0) return "needs root";
  const missing = ["ip", ...programs].filter((program) => !Bun.which(program, { PATH: searchPath }));
  return missing.length > 0 ? `needs ${missing.join(", ")}` : undefined;
}

/** Debian installs routers outside a user's PATH. */
const searchPath = `${process.env.PATH}:/usr/sbin:/sbin:/usr/lib/frr`;

/**
 * Two network namespaces joined by a veth pair, `eth0` in each: one for a speaker, one for a router. Nothing
 * outside them is changed; IPv6 duplicate address detection is off, so that addresses work at once.
 */
export class NetnsPair {
  readonly speaker: string;
  readonly router: string;

  /**
   * `topic` distinguishes the tests of one process; leftovers of the same test's crashed runs are removed
   * first.
   */
  constructor(
    topic: string,
    readonly speakerAddresses: readonly string[],
    readonly routerAddresses: readonly string[],
  ) {
    removeLeftoverNamespaces((name) => name === `${topic}-s` || name === `${topic}-r`);
    this.speaker = `mlbt-${process.pid}-${topic}-s`;
    this.router = `mlbt-${process.pid}-${topic}-r`;
    for (const namespace of [this.speaker, this.router]) {
      run("ip", "netns", "add", namespace);
      run("ip", "netns", "exec", namespace, "sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0");
      run("ip", "-n", namespace, "link", "set", "lo", "up");
    }
    run(
      "ip",
      "-n",
      this.speaker,
      "link",
      "add",
      "eth0",
      "type",
      "veth",
      "peer",
      "eth0",
      "netns",
      this.router,
    );
    this.#bringUp(this.speaker, speakerAddresses);
    this.#bringUp(this.router, routerAddresses);
  }

  remove(): void {
    for (const namespace of [this.speaker, this.router]) Bun.spawnSync(["ip", "netns", "del", namespace]);
  }

  #bringUp(namespace: string, addresses: readonly string[]): void {
    run("ip", "-n", namespace, "link", "set", "eth0", "up");
    for (const address of addresses) {
      const quick = address.includes(":") ? ["nodad"] : [];
      run("ip", "-n", namespace, "addr", "add", address, "dev", "eth0", ...quick);
    }
  }
}
