/* The main routing table as `ip -json -N route` lists it, and the commands of `ip -batch` that change our part of it. */
import * as v from "valibot";
import { type Family, formatPrefix, type Prefix, parsePrefix } from "#core/net/mod.ts";

/** Above those of DHCP clients and router advertisements, so that a route which another program adds wins at once. */
const metric = 4_096;

/** `via ADDRESS dev DEVICE` as `ip` takes it, by prefix. Each list is sorted. */
export type OwnRoutes = ReadonlyMap<string, readonly string[]>;

export interface ForeignRoute {
  readonly prefix: Prefix;
  /** Set if it has no gateway: the network is the node's own. */
  readonly device: string | undefined;
  /** The node's address there. */
  readonly source: string | undefined;
}

export interface KernelRoutes {
  readonly own: OwnRoutes;
  readonly foreign: readonly ForeignRoute[];
}

const hop = {
  gateway: v.optional(v.string()),
  via: v.optional(v.object({ host: v.string() })),
  dev: v.optional(v.string()),
};
const listingSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(
    v.object({
      ...hop,
      dst: v.string(),
      protocol: v.optional(v.string()),
      metric: v.optional(v.number()),
      prefsrc: v.optional(v.string()),
      nexthops: v.optional(v.array(v.object(hop))),
    }),
  ),
);

export function hopText(gateway: string, device: string): string {
  return `via ${gateway.includes(":") ? "inet6" : "inet"} ${gateway} dev ${device}`;
}

export function parseKernelRoutes(
  listings: Readonly<Record<Family, string>>,
  protocol: number,
): KernelRoutes {
  const own = new Map<string, string[]>();
  const foreign: ForeignRoute[] = [];
  for (const [family, all, length] of [
    ["ipv4", "0.0.0.0/0", 32],
    ["ipv6", "::/0", 128],
  ] as const)
    for (const route of v.parse(listingSchema, listings[family] || "[]")) {
      const { dst } = route;
      const prefix = parsePrefix(dst === "default" ? all : dst.includes("/") ? dst : `${dst}/${length}`);
      if (!prefix) continue;
      const hops = (route.nexthops ?? [route]).flatMap(({ gateway, via, dev = "" }) => {
        const address = gateway ?? via?.host;
        return address === undefined ? [] : hopText(address, dev);
      });
      if (route.protocol === String(protocol) && route.metric === metric)
        own.set(formatPrefix(prefix), hops.sort());
      else foreign.push({ prefix, device: hops.length === 0 ? route.dev : undefined, source: route.prefsrc });
    }
  return { own, foreign };
}

/** Empty if the table is as wanted. Each command names our protocol and metric, so it cannot hit another route. */
export function routeCommands(installed: OwnRoutes, wanted: OwnRoutes, protocol: number): string {
  const ours = `proto ${protocol} metric ${metric}`;
  const changed = [...wanted].filter(([prefix, hops]) => installed.get(prefix)?.join() !== hops.join());
  const lines = [
    ...changed.map(([prefix, hops]) => {
      const nextHops = hops.length === 1 ? hops : hops.map((each) => `nexthop ${each}`);
      return `route ${installed.has(prefix) ? "replace" : "add"} ${prefix} ${ours} ${nextHops.join(" ")}`;
    }),
    ...[...installed.keys()]
      .filter((prefix) => !wanted.has(prefix))
      .map((prefix) => `route del ${prefix} ${ours}`),
  ];
  return lines.map((line) => `${line}\n`).join("");
}
