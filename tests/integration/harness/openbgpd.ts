import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../support/eventually.ts";
import { type SharedProcess, spawnShared } from "../../support/shared_process.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { run } from "./netns_pair.ts";

/** A path of `bgpctl -j show rib detail`, as far as tests need it. */
export interface OpenBgpdPath {
  prefix: string;
  aspath: string;
  exit_nexthop: string;
  stale?: boolean;
  localpref?: number;
  neighbor: { remote_addr: string };
  communities?: string[];
  large_communities?: string[];
}

export interface OpenBgpdNeighbor {
  remote_addr: string;
  state: string;
  stats: { prefixes: { received: number }; message: { received: { updates: number } } };
}

/**
 * A real OpenBGPD inside a network namespace, queried by bgpctl. Its children change their root to
 * /run/openbgpd, which systemd creates on Debian: here it is in a private /run, so the machine's is not
 * changed.
 */
export class OpenBgpd {
  readonly #directory = temporaryDirectory("openbgpd");
  readonly #child: SharedProcess;

  private constructor(namespace: string, configuration: string) {
    const file = join(this.#directory, "bgpd.conf");
    // Without fib-update it would set routes of the namespace; it refuses files that others can read.
    writeFileSync(file, `socket "${this.#socket}"\nfib-update no\n${configuration}`, { mode: 0o600 });
    const script = `mount -t tmpfs none /run && mkdir -m755 /run/openbgpd && exec /usr/sbin/bgpd -d -f ${file}`;
    this.#child = spawnShared(
      ["ip", "netns", "exec", namespace, "sh", "-c", script],
      {
        stdout: "ignore",
        stderr: "ignore",
      },
      "TERM",
    );
  }

  /** Resolves when it answers. */
  static async start(namespace: string, configuration: string): Promise<OpenBgpd> {
    const router = new OpenBgpd(namespace, configuration);
    await eventually("OpenBGPD answers", () => router.neighbors().length > 0);
    return router;
  }

  get #socket(): string {
    return join(this.#directory, "bgpd.sock");
  }

  ask(...command: string[]): string {
    return run("bgpctl", "-s", this.#socket, "-j", ...command);
  }

  neighbors(): OpenBgpdNeighbor[] {
    return (JSON.parse(this.ask("show", "neighbor")) as { neighbors: OpenBgpdNeighbor[] }).neighbors;
  }

  /** Every path that it received, with its attributes. */
  paths(): OpenBgpdPath[] {
    return (JSON.parse(this.ask("show", "rib", "detail", "in")) as { rib?: OpenBgpdPath[] }).rib ?? [];
  }

  /** Its parent ends the children. */
  async end(): Promise<void> {
    this.#child.kill("SIGTERM");
    const late = setTimeout(() => this.#child.kill("SIGKILL"), 2_000);
    await this.#child.exited;
    clearTimeout(late);
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
