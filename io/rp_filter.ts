import { readText } from "./gateways.ts";

/** Those of the interfaces whose `rp_filter` is strict. The higher value of `all` and the interface applies; 2 is loose. */
export function strictInterfaces(names: readonly string[]): string[] {
  const settingOf = (name: string): number => Number(readText(`/proc/sys/net/ipv4/conf/${name}/rp_filter`));
  const all = settingOf("all");
  return names.filter((name) => Math.max(all, settingOf(name)) === 1);
}

/** The interfaces of the IPv4 default routes with the lowest metric, by /proc/net/route (proc(5)). */
export function defaultInterfaces(): string[] {
  const routes = Array.from(
    readText("/proc/net/route").matchAll(/^(\S+)\s+0{8}\s+(?:\S+\s+){4}(\d+)\s+0{8}\s/gm),
    ([, name = "", metric]) => ({ name, metric: Number(metric) }),
  );
  const lowest = Math.min(...routes.map(({ metric }) => metric));
  return routes.filter(({ metric }) => metric === lowest).map(({ name }) => name);
}
