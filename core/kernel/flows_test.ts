import { expect, test } from "bun:test";
import { parseFlow } from "#core/kernel/mod.ts";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { mustRestart } from "./flows.ts";

const [pod, address, node, server] = ["10.244.1.5", "192.0.2.1", "10.0.0.1", "198.51.100.1"];
const ranges = (text: string) => [prefixToRange(parsePrefix(text))];
const came = { inside: ranges("10.0.0.0/24") };
const flow = (head: string, to: string, seenAs: string, answeredBy = to) =>
  parseFlow(
    `${head} src=${pod} dst=${to} sport=40000 dport=25 ${head.includes("SYN") ? "[UNREPLIED] " : ""}src=${answeredBy} dst=${seenAs} sport=25 dport=2000 mark=0 use=1`,
  );
const [open, opening, udp] = ["tcp      6 431999 ESTABLISHED", "tcp      6 119 SYN_SENT", "udp      17 29"];

test.each([
  ["a masqueraded connection", came, flow(open, server, node), true],
  ["one that waits with the Pod's own address", came, flow(opening, server, pod), true],
  ["a UDP flow with the Pod's own address", came, flow(udp, server, pod), true],
  ["one that has the address, after a restart", came, flow(open, server, address), false],
  ["one to a Service", came, flow(open, "10.96.0.1", node, server), false],
  ["one to a node", came, flow(open, "10.0.0.2", node), false],
  ["one to a Pod in an unknown range", came, flow(open, "172.16.0.9", pod), false],
  [
    "one to another destination",
    { ...came, destinations: ranges("203.0.113.0/24") },
    flow(open, server, node),
    false,
  ],
])("whether %s must begin again", (_, change, found, expected) => {
  expect(mustRestart(found, { address, ...change })).toBe(expected);
});
