/** @jsxImportSource hono/jsx */
import { expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import type { NodeTraffic } from "#core/report/mod.ts";
import { rendered } from "../../tests/console/rendered.ts";
import { TrafficSection } from "./node_traffic.tsx";

const networkFault = {
  why: reason("network.no-carrier", { node: "a", interface: "eth1", subnet: "192.0.2.0/24" }),
};

function row(node: string, received: number, more: Partial<NodeTraffic> = {}): NodeTraffic {
  return { node, receivedBitsPerSecond: received, sentBitsPerSecond: 0, addresses: [], ...more };
}

function htmlOf(nodes: NodeTraffic[], { uncountedNodes = 0, language = "en" } = {}): string {
  const traffic = { nodes, highestBitsPerSecond: nodes[0]?.receivedBitsPerSecond ?? 0, uncountedNodes };
  return rendered(<TrafficSection traffic={traffic} />, language, 60_000);
}

const textOf = (html: string): string => html.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ");
const nodesIn = (html: string): string[] => [...html.matchAll(/id="traffic:(\w+)"/g)].map(([, node]) => node);

test("all bars have one scale, and a little traffic differs from none", () => {
  const html = htmlOf([row("a", 8e8, { sentBitsPerSecond: 2e8 }), row("b", 1)]);
  const widths = [...html.matchAll(/class="use-held" width="([\d.]+)%"/g)].map(([, width]) => Number(width));
  expect(widths).toEqual([100, 25, 0.5, 0]);
});

test.each([
  ["en", "800 Mbit/s received shop/web and 1 more 192.0.2.1"],
  ["ko", "800 Mbit/s 수신 shop/web"],
])("an address is shown with its Service and the rate of its busier direction (%s)", (language, expected) => {
  const rates = { receivedBitsPerSecond: 8e8, sentBitsPerSecond: 5, direction: "received" };
  const addresses = [{ address: "192.0.2.1", services: ["shop/web", "shop/www"], ...rates }];
  expect(textOf(htmlOf([row("a", 8e8, { addresses })], { language }))).toContain(expected);
});

test("only an address that fills more than half of a bar is emphasized", () => {
  const addresses = [6e8, 2e8].map((rate) => ({
    ...{ address: "192.0.2.1", services: [], direction: "received" },
    ...{ receivedBitsPerSecond: rate, sentBitsPerSecond: 0 },
  }));
  const heavy = htmlOf([row("a", 8e8, { addresses })]).match(/<li data-heavy.*?<\/li>/g);
  expect(heavy.map(textOf)).toEqual([" 600 Mbit/s received 192.0.2.1 "]);
});

test("of 500 nodes, it shows the five busiest and three others that have a network fault", () => {
  const html = htmlOf(
    Array.from({ length: 500 }, (_, n) => row(`n${n}`, 500 - n, n >= 400 ? { networkFault } : {})),
  );
  expect(nodesIn(html)).toEqual(["n0", "n1", "n2", "n3", "n4", "n400", "n401", "n402"]);
  expect(html).toContain("492 quieter nodes are not shown.");
});

test("a fault and old rates are told in words", () => {
  const text = textOf(htmlOf([row("a", 8, { networkFault, staleSince: 20_000 })]));
  expect(text).toMatch(/Network fault .*eth1/);
  expect(text).toMatch(/Last report 40\ss ago/);
});

test("without traffic, one sentence replaces the rows", () => {
  const html = htmlOf([row("a", 0), row("b", 0)]);
  expect(nodesIn(html)).toEqual([]);
  expect(textOf(html)).toBe(
    " Traffic by node, and the busiest addresses No Service address has traffic at the moment. ",
  );
});

test("nodes without counters are counted, and the section is absent if no node has any", () => {
  expect(htmlOf([row("a", 8)], { uncountedNodes: 2 })).toContain("2 nodes report no traffic counters.");
  expect(htmlOf([], { uncountedNodes: 3 })).toBe("");
});
