/**
 * Runs one probe of the speaker in a namespace: `prober_child.ts REQUEST INDEX`, the request as JSON and the
 * index of eth0. Prints the answer as JSON.
 */
import { networkInterfaces } from "node:os";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { Prober } from "#speaker/layer2/probe.ts";

const [request = "", index = ""] = process.argv.slice(2);
const eth0 = networkInterfaces().eth0 ?? [];
const prober = new Prober({
  interfaces: () => [
    {
      ...{ name: "eth0", index: Number(index), mac: (eth0[0]?.mac ?? "") as never },
      ...{ isUp: true, hasCarrier: true, isUsable: true },
      addresses: eth0.map(({ address }) => address),
    },
  ],
  subnets: () => [{ name: "eth0", connected: ["10.77.0.0/24", "fd77::/64"].map(parsePrefix) }],
  pools: () =>
    ["10.77.0.0/24", "fd77::/64"].flatMap((text) => {
      const prefix = parsePrefix(text);
      return prefix ? prefixToRange(prefix) : [];
    }),
});
console.log(JSON.stringify(await prober.ask(JSON.parse(request), new AbortController().signal)));
