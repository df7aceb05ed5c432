import { readFileSync } from "node:fs";
import type { Applet } from "./mod.ts";

interface Neighbour {
  readonly address: string;
  readonly mac: string;
  readonly device: string;
  /** Flag: the kernel knows the MAC. */
  readonly isComplete: boolean;
}

export function readNeighbours(): Neighbour[] {
  return parseNeighbours(readFileSync("/proc/net/arp", "utf8"));
}

/** The words of each line below the heading. */
function rowsOf(table: string): string[][] {
  const [, ...lines] = table.trim().split("\n");
  return lines.map((line) => line.trim().split(/\s+/));
}

const flagComplete = 0x2;

/** /proc/net/arp (proc(5)): address, hardware type, flags, MAC, mask, interface. IPv4 only. */
export function parseNeighbours(table: string): Neighbour[] {
  return rowsOf(table).map(([address = "", , flags, mac = "", , device = ""]) => {
    return { address, mac, device, isComplete: (Number(flags) & flagComplete) !== 0 };
  });
}

/** In the format of `ip neigh`; the kernel's table only shows whether a neighbour is known. */
export function neighboursText(neighbours: readonly Neighbour[], device?: string): string {
  return neighbours
    .filter((each) => device === undefined || each.device === device)
    .map(({ address, mac, device, isComplete }) =>
      isComplete ? `${address} dev ${device} lladdr ${mac}\n` : `${address} dev ${device} INCOMPLETE\n`,
    )
    .join("");
}

/** `arp -a`: the IPv4 neighbours that the kernel knows. */
export const arp: Applet = async (args, output) => {
  const unknown = args.find((word) => !/^-[an]+$/.test(word));
  if (unknown !== undefined) throw new Error(`"${unknown}" is not understood\nUsage: arp [-an]`);
  await output.stdout(readNeighbours().map(arpLine).join(""));
  return 0;
};

/** In the format of BusyBox and net-tools with -a; names are not looked up. */
function arpLine({ address, mac, device, isComplete }: Neighbour): string {
  return `? (${address}) at ${isComplete ? `${mac} [ether]` : "<incomplete>"} on ${device}\n`;
}

const flagUp = 0x1;
const flagGateway = 0x2;
const flagReject = 0x200;

/**
 * The lines of `ip route` from /proc/net/route (proc(5)): interface, destination, gateway, flags, …, metric, mask; 32-bit
 * words in host byte order, little-endian on every machine this runs on.
 */
export function routesText(table: string, device?: string): string {
  const lines = rowsOf(table).flatMap((row) => {
    const [name = "", destination = "", gateway = "", flags = "", , , metric = "0", mask = ""] = row;
    const bits = Number.parseInt(flags, 16);
    if (!(bits & flagUp) || bits & flagReject || (device !== undefined && name !== device)) return [];
    const length = bitsOf(mask);
    const target = length === 0 ? "default" : `${dotted(destination)}${length === 32 ? "" : `/${length}`}`;
    const via = bits & flagGateway ? ` via ${dotted(gateway)} dev ${name}` : ` dev ${name} scope link`;
    return [`${target}${via}${metric === "0" ? "" : ` metric ${metric}`}\n`];
  });
  return lines.join("");
}

function dotted(word: string): string {
  return [...Buffer.from(word, "hex")].reverse().join(".");
}

function bitsOf(mask: string): number {
  return Number.parseInt(mask, 16).toString(2).replaceAll("0", "").length;
}
