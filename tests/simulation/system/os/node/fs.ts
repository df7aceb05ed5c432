import { parseAddress } from "#core/net/mod.ts";
import type { Card } from "../card.ts";
import { currentProcess } from "../process.ts";

export * from "node:fs";

export function readFileSync(path: string, encoding?: string): string | Buffer {
  const { files, host } = currentProcess();
  const addressLines = ({ ipv6, linkLocal, index, name }: Card): string[] =>
    [ipv6, linkLocal].map(
      (address) => `${parseAddress(address)?.value.toString(16)} 0${index} 40 00 80 ${name}\n`,
    );
  const routerLine = ({ host: { route }, plug, mac }: Card): string => {
    const own = route && host.cardIn(plug.subnet);
    return own ? `\n${plug.ipv4} 0x1 0x2 ${mac} * ${own.name}` : "";
  };
  const counterLine = ({ name, bytes }: Card): string =>
    `\n${name}: ${bytes.received} 0 0 0 0 0 0 0 ${bytes.sent}`;
  if (path === "/proc/net/dev") return `\n${host.cards.map(counterLine).join("")}`;
  if (path === "/proc/net/arp") return Array.from(host.lan.cards.values(), routerLine).join("");
  const text = path.endsWith("/net/if_inet6") ? host.cards.flatMap(addressLines).join("") : files.get(path);
  if (text === undefined) throw Object.assign(new Error(`There is no file ${path}`), { code: "ENOENT" });
  return encoding ? text : Buffer.from(text);
}
