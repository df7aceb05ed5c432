import { unlessHelperFails } from "../../support/helper_failure.ts";
import { spawnShared } from "../../support/shared_process.ts";
import type { L2Lan } from "./l2_lan.ts";

export interface Pings {
  asked: number;
  unanswered: number;
  /** The MACs that answered. */
  answeredBy: string[];
}

const child = new URL("./l2_pinger_child.ts", import.meta.url).pathname;

/** Sends a request for an address from a station every 10 ms, and counts those without an answer. */
export class L2Pinger {
  readonly #process;
  readonly #output: AsyncIterator<Uint8Array>;

  private constructor(lan: L2Lan, from: string, address: string) {
    const facts = [`${lan.index(from)}`, lan.mac(from), address];
    this.#process = spawnShared(lan.command(from, "bun", child, ...facts), {
      stdin: "pipe",
      stdout: "pipe",
      stderr: "inherit",
    });
    this.#output = this.#process.stdout[Symbol.asyncIterator]();
  }

  /** Resolves once its first request was answered. */
  static async start(lan: L2Lan, from: string, address: string): Promise<L2Pinger> {
    const pinger = new L2Pinger(lan, from, address);
    const { done } = await unlessHelperFails(() => pinger.#output.next());
    if (done) await unlessHelperFails(() => pinger.#process.exited);
    return pinger;
  }

  async stop(): Promise<Pings> {
    await this.#process.stdin.end();
    let text = "";
    for (let next = await this.#output.next(); !next.done; next = await this.#output.next())
      text += new TextDecoder().decode(next.value);
    return JSON.parse(text.trim());
  }
}
