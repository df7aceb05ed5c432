import { readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import type { Interface } from "./interfaces.ts";
import { readInterfaces, scopeOf } from "./interfaces.ts";
import { neighboursText, readNeighbours, routesText } from "./kernel_tables.ts";
import type { Applet } from "./mod.ts";

const usage = "ip [-4|-6] address|link|route|neigh [show] [[dev] NAME]";

interface Query {
  readonly object: (typeof objects)[number];
  readonly family: 4 | 6 | undefined;
  readonly device: string | undefined;
}

/** The parts of `ip` that show something: addresses, links, IPv4 routes and neighbours. It changes nothing. */
export const ip: Applet = async (args, output) => {
  const { object, family, device } = parse(args);
  if (object === "route") {
    await output.stdout(routesText(readFileSync("/proc/net/route", "utf8"), device));
    return 0;
  }
  if (object === "neighbour") {
    await output.stdout(neighboursText(readNeighbours(), device));
    return 0;
  }
  const found = readInterfaces().filter(({ name }) => device === undefined || name === device);
  if (found.length === 0 && device !== undefined) {
    output.stderr(`Device "${device}" does not exist.\n`);
    return 1;
  }
  await output.stdout(found.map((each) => interfaceText(each, object === "address", family)).join(""));
  return 0;
};

/** In the format of iproute2. */
export function interfaceText(link: Interface, withAddresses: boolean, family?: 4 | 6): string {
  const { index, name, flags, mtu, state, type, mac, broadcast, master } = link;
  const mastered = master === undefined ? "" : ` master ${master}`;
  const lines = [
    `${index}: ${name}: <${flags.join(",")}>${mtu && ` mtu ${mtu}`}${mastered}${state && ` state ${state}`}`,
    `    ${type}${mac && ` ${mac}`}${broadcast && ` brd ${broadcast}`}`,
  ];
  for (const { address, prefixLength } of withAddresses ? link.addresses : []) {
    const isIpv6 = isIPv6(address);
    if (family !== undefined && isIpv6 !== (family === 6)) continue;
    lines.push(
      `    ${isIpv6 ? "inet6" : "inet"} ${address}/${prefixLength} scope ${scopeOf(address)}${isIpv6 ? "" : ` ${name}`}`,
    );
  }
  return `${lines.join("\n")}\n`;
}

const objects = ["address", "link", "route", "neighbour"] as const;

function parse(args: readonly string[]): Query {
  const words = [...args];
  let family: Query["family"];
  while (words[0]?.startsWith("-")) {
    const option = words.shift();
    if (option === "-4") family = 4;
    else if (option === "-6") family = 6;
    else throw wrong(`option "${option}" is unknown`);
  }
  const [name = "", verb = "show"] = words;
  if (name === "") throw wrong("nothing is asked for");
  // Any beginning of an object's name is accepted, as in iproute2.
  const object = name === "neighbor" ? "neighbour" : objects.find((each) => each.startsWith(name));
  if (!object) throw wrong(`object "${name}" is unknown`);
  if (!["show", "list", "ls", "lst"].includes(verb)) {
    if (["add", "del", "delete", "set", "replace", "change", "flush"].includes(verb))
      throw wrong(`this program changes nothing: "${verb}" is not for it`);
    throw wrong(`command "${verb}" is unknown`);
  }
  const rest = words.slice(2).filter((word) => word !== "dev");
  if (rest.length > 1) throw wrong(`"${rest.slice(1).join(" ")}" is not understood`);
  return { object, family, device: rest[0] };
}

function wrong(what: string): Error {
  return new Error(`${what}\nUsage: ${usage}`);
}
