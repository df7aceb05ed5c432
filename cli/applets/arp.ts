import { type Neighbour, readNeighbours } from "./neighbours.ts";
import type { Applet } from "./output.ts";

/** `arp -a`: the IPv4 neighbours that the kernel knows. */
export const arp: Applet = async (args, output) => {
  const unknown = args.find((word) => !/^-[an]+$/.test(word));
  if (unknown !== undefined) throw new Error(`"${unknown}" is not understood\nUsage: arp [-an]`);
  await output.stdout(readNeighbours().map(line).join(""));
  return 0;
};

/** In the format of BusyBox and net-tools with -a; names are not looked up. */
function line({ address, mac, device, isComplete }: Neighbour): string {
  return `? (${address}) at ${isComplete ? `${mac} [ether]` : "<incomplete>"} on ${device}\n`;
}
