import { spawnShared, timedOut } from "../../support/shared_process.ts";
import { untilListening } from "../../support/tcpdump.ts";
import type { L2Lan } from "./l2_lan.ts";

/** tcpdump at a station, as an independent witness: its output, line by line. */
export class L2Tcpdump {
  readonly #process;
  readonly #reading: Promise<void>;

  private constructor(lan: L2Lan, station: string, args: readonly string[], onLine: (line: string) => void) {
    const tcpdump = ["tcpdump", "-l", "-n", "-e", "-tt", "--immediate-mode", "-i", "eth0", ...args];
    this.#process = spawnShared(
      lan.command(station, "timeout", "--kill-after=2", "30", ...tcpdump),
      {
        stdout: "pipe",
        stderr: "ignore",
        mayEndWith: [timedOut],
      },
      "TERM",
    );
    this.#reading = this.#read(onLine);
  }

  static async start(
    lan: L2Lan,
    station: string,
    args: readonly string[],
    onLine: (line: string) => void,
  ): Promise<L2Tcpdump> {
    const tcpdump = new L2Tcpdump(lan, station, args, onLine);
    await untilListening(tcpdump.#process);
    return tcpdump;
  }

  async stop(): Promise<void> {
    this.#process.kill();
    await this.#reading;
  }

  async #read(onLine: (line: string) => void): Promise<void> {
    let text = "";
    const decoder = new TextDecoder();
    for await (const bytes of this.#process.stdout) {
      const lines = (text + decoder.decode(bytes, { stream: true })).split("\n");
      text = lines.pop() ?? "";
      for (const line of lines) onLine(line);
    }
  }
}
