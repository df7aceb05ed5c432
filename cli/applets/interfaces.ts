import { readFileSync } from "node:fs";
import { LinkMonitor } from "#io/mod.ts";

/** An interface of this network namespace, with the fields that `ip` shows. */
export interface Interface {
  readonly index: number;
  readonly name: string;
  readonly flags: readonly string[];
  readonly mtu: string;
  /** As in RFC 2863: UP, DOWN, UNKNOWN, … */
  readonly state: string;
  /** `link/ether`. */
  readonly type: string;
  readonly mac: string;
  readonly broadcast: string;
  readonly master: string | undefined;
  readonly addresses: readonly { readonly address: string; readonly prefixLength: number }[];
}

/** IFF_ flags of netdevice(7), in the order in which `ip` shows them; sysfs does not report the carrier among them. */
const flagNames: readonly [number, string][] = [
  [0x8, "LOOPBACK"],
  [0x2, "BROADCAST"],
  [0x10, "POINTOPOINT"],
  [0x1000, "MULTICAST"],
  [0x80, "NOARP"],
  [0x100, "PROMISC"],
  [0x1, "UP"],
];
/** ARPHRD_ of if_arp.h. */
const types: Readonly<Record<string, string>> = {
  "1": "ether",
  "772": "loopback",
  "768": "ipip",
  "65534": "none",
};

/** Reads by netlink. Fields that the data plane does not need come from sysfs, and are missing without it. */
export function readInterfaces(): Interface[] {
  const monitor = new LinkMonitor();
  const { events, failure } = monitor.list();
  monitor.close();
  // iproute2 also prints what it has got, with a warning.
  if (failure) console.error(`Warning: the list of interfaces may be incomplete: ${failure}`);
  const links = events.flatMap((event) => (event.type === "link" ? [event.link] : []));
  const addresses = events.filter((event) => event.type === "address");
  const nameOf = (index: number | undefined) => links.find((link) => link.index === index)?.name;
  return links.map((link) => {
    const { index, name } = link;
    const of = (file: string) => textOf(`/sys/class/net/${name}/${file}`);
    const bits = Number(of("flags")) || (link.isUp ? 1 : 0) + (link.canBroadcast ? 2 : 0);
    const known = flagNames.filter(([bit]) => (bits & bit) !== 0).map(([, flag]) => flag);
    const isDown = link.isUp && !link.hasCarrier ? ["NO-CARRIER"] : [];
    return {
      index,
      name,
      flags: [...isDown, ...known, ...(link.hasCarrier ? ["LOWER_UP"] : [])],
      mtu: of("mtu"),
      state: of("operstate").toUpperCase(),
      type: `link/${types[of("type")] ?? (link.mac ? "ether" : of("type"))}`,
      mac: of("address") || link.mac,
      broadcast: of("broadcast"),
      master: nameOf(link.masterIndex),
      addresses: addresses.filter((event) => event.index === index),
    };
  });
}

/** The scope that the kernel sets for an address without an explicit one. */
export function scopeOf(address: string): "host" | "link" | "global" {
  if (/^(127\.|::1$)/.test(address)) return "host";
  return /^(169\.254\.|fe[89ab])/i.test(address) ? "link" : "global";
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return "";
  }
}
