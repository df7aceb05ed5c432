/** The flooding station of a FloodLab. It answers each JSON command with how much the current flood has sent. */
import { bgpFloods } from "./bgp.ts";
import { connectionFloods } from "./connections.ts";
import type { Run, Target } from "./flood.ts";
import { packetFloods } from "./packets.ts";

export const floods = { ...packetFloods, ...connectionFloods, ...bgpFloods };
export type FloodName = keyof typeof floods;
export const floodNames = Object.keys(floods) as FloodName[];
export type StrangerCommand = { name: FloodName; target: Target } | "look";

/** Ends a flood that nobody stops. */
const limitMs = 180_000;

if (import.meta.main) {
  let run: Run | undefined;
  for await (const line of console) {
    if (line === "") break;
    const command: StrangerCommand = JSON.parse(line);
    if (command !== "look") {
      run = { ...command.target, signal: AbortSignal.timeout(limitMs), sent: 0 };
      void floods[command.name].send(run);
    }
    console.log(JSON.stringify(run?.sent ?? 0));
  }
  process.exit();
}
