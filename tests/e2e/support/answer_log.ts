import { type SharedProcess, spawnShared, timedOut } from "../../support/shared_process.ts";
import { untilListening } from "../../support/tcpdump.ts";
import type { ClusterLan } from "./lan.ts";

export interface Answer {
  /** Epoch ms, by the kernel's clock. */
  readonly atMs: number;
  /** The station that answered. */
  readonly by: string;
}

/** Sends an ARP request for an address 20 times a second, and records which station answers. */
export class AnswerLog {
  readonly #lan: ClusterLan;
  readonly #children: readonly SharedProcess<"ignore", "pipe", "ignore">[];
  readonly #output: Promise<string>;

  private constructor(lan: ClusterLan, children: readonly SharedProcess<"ignore", "pipe", "ignore">[]) {
    this.#lan = lan;
    this.#children = children;
    this.#output = new Response(children[0]?.stdout).text();
  }

  /** For at most `limitMs`. */
  static async start(lan: ClusterLan, address: string, limitMs: number): Promise<AnswerLog> {
    const filter = `arp[6:2] = 2 and src host ${address}`;
    // As another user it would outlive a test process that crashes.
    const capture = ["tcpdump", "-Z", "root", "-lnett", "--immediate-mode", "-i", "eth0", filter];
    const tcpdump = spawnShared(lan.command("client", ...capture), { stderr: "ignore" });
    await untilListening(tcpdump);
    const ask = ["timeout", `${limitMs / 1_000}`, "arping", "-q", "-W", "0.05", "-i", "eth0", address];
    const arping = spawnShared(
      lan.command("client", ...ask),
      { stderr: "ignore", mayEndWith: [timedOut] },
      "TERM",
    );
    return new AnswerLog(lan, [tcpdump, arping]);
  }

  async stop(): Promise<Answer[]> {
    for (const child of this.#children) {
      child.kill();
      await child.exited;
    }
    const names = new Map(this.#lan.stations.map(({ mac, name }) => [mac, name]));
    return [...(await this.#output).matchAll(/^([\d.]+) (\S+) >/gm)].map(([, at, mac = ""]) => ({
      atMs: Number(at) * 1_000,
      by: names.get(mac) ?? mac,
    }));
  }
}
