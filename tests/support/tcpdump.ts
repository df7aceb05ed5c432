import { eventually } from "./eventually.ts";
import type { SharedProcess } from "./shared_process.ts";

export async function untilListening(tcpdump: SharedProcess): Promise<void> {
  await eventually("tcpdump listens", () => tcpdump.lastWords().includes("listening on"));
}
