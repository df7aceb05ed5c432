/** What the client and the router see. */
import { expect } from "bun:test";
import { type Held, whileHolding } from "../../e2e/support/held_connections.ts";
import { whilePinging } from "../../e2e/support/http_pinger.ts";
import type { Pinged } from "../../e2e/support/http_pinger_child.ts";
import { eventually } from "../../support/eventually.ts";
import { patienceMs } from "./cluster.ts";
import type { Flows } from "./flows_child.ts";
import { addressesOf, hostOf, macOf, type NodeName, nodes } from "./plan.ts";
import { cluster, terminal } from "./shared.ts";

export interface Answer {
  readonly pod: string;
  /** The source address, as the Pod saw it. */
  readonly source: string;
}

/** A wait of this length is printed, to show where a file's time goes. */
const longWaitMs = 3_000;

export async function until<T>(
  what: string,
  probe: () => Promise<T | undefined | false>,
  everyMs = 250,
  limitMs = patienceMs / 2,
): Promise<T> {
  const checked = (): ReturnType<typeof probe> => {
    cluster.checkDaemons();
    return probe();
  };
  const startMs = performance.now();
  const answer = await eventually(what, checked, limitMs, everyMs);
  const tookMs = performance.now() - startMs;
  if (tookMs > longWaitMs) console.log(`waited ${Math.round(tookMs / 1_000)} s until ${what}`);
  return answer;
}

/** Waits until a command of `metallb` prints the text. It is tried seldom, because it costs CPU time. */
export async function untilSaid(command: string, text: string | RegExp): Promise<string> {
  const isSaid = async (): Promise<string> => {
    const { stdout, stderr } = await terminal().tryRun(`metallb ${command}`);
    if (typeof text === "string" ? stdout.includes(text) : text.test(stdout)) return stdout;
    throw new Error(stdout + stderr);
  };
  return await until(`${command} says ${text}`, isSaid, 1_000);
}

/** Requests that must all be answered, each on a connection of its own. */
export async function ask(address: string, count = 1): Promise<Answer[]> {
  const url = `http://${hostOf(address)}/?[1-${count}]`;
  const flags = ["--silent", "--show-error", "--fail", "--fail-early", "--max-time", "3", "--noproxy", "*"];
  const text = await cluster.exec("client", "curl", ...flags, "-H", "Connection: close", "-w", "\\n", url);
  return text
    .trim()
    .split("\n")
    .map((line) => {
      const [pod = "", source = ""] = line.split(" ");
      return { pod, source };
    });
}

/** Waits until twenty requests in a row are answered, so that every path of the router has been used. */
export function untilAnswered(address: string): Promise<Answer[]> {
  return until(`${address} answers`, () => ask(address, 20));
}

export function addressesOfService(name: string): Promise<string[]> {
  return until(`${name} has an address`, async () => {
    const text = await cluster.kubectl(
      "get",
      "service",
      name,
      "-o=jsonpath={.status.loadBalancer.ingress[*].ip}",
    );
    return text !== "" && text.split(" ");
  });
}

/** The node in the client's ARP or NDP cache. */
export async function neighbourFor(address: string): Promise<NodeName | undefined> {
  const entry = await cluster.exec("client", "ip", "neighbour", "show", address);
  return nodes.find((node) => entry.includes(macOf(node)));
}

/** The nodes in the route of the router's kernel. */
export async function nextHopsFor(address: string): Promise<NodeName[]> {
  const family = address.includes(":") ? "ipv6" : "ipv4";
  const route = await cluster.exec("router", "ip", family === "ipv6" ? "-6" : "-4", "route", "show", address);
  return nodes.filter((node) => route.includes(`via ${addressesOf(node)[family]} `));
}

export function untilRoutedTo(count: number, addresses: readonly string[]): Promise<true> {
  return until(`the router has ${count} next hops for ${addresses}`, async () =>
    (await Promise.all(addresses.map(nextHopsFor))).every(({ length }) => length === count),
  );
}

type PingOptions = Parameters<typeof whilePinging>[3];

/** New connections to each address during the work. The patience covers a busy machine and a repeated SYN. */
export async function during(
  addresses: string[],
  work: () => Promise<unknown>,
  options: PingOptions = { everyMs: 100, patienceMs: 10_000 },
): Promise<Record<string, Pinged>> {
  await forgetUnanswered();
  return await whilePingingAll(addresses, work, options);
}

async function whilePingingAll(
  [address, ...others]: string[],
  work: () => Promise<unknown>,
  options: PingOptions,
): Promise<Record<string, Pinged>> {
  if (address === undefined) return work().then(() => ({}));
  let results = {};
  const rest = async (): Promise<void> => {
    results = await whilePingingAll(others, work, options);
  };
  const pinged = await whilePinging(cluster, address, rest, options);
  return { [address]: pinged, ...results };
}

/**
 * A SYN that passed a node before its proxy had the rules leaves an entry without NAT for two minutes. A later connection
 * that happens to take the same port gets no answer.
 */
export function forgetUnanswered(): Promise<void> {
  return forgetConnections("--state SYN_SENT");
}

/**
 * Deletes these entries of conntrack on all nodes. A flush would also break the speakers' connections to the API server.
 * The Pods' closed sockets go too. Otherwise a node could masquerade a stray segment to one, and take its ACK for a connection.
 */
export async function forgetConnections(filter: string, protocol = "tcp"): Promise<void> {
  const script = `for family in ipv4 ipv6; do conntrack -D -f $family -p ${protocol} ${filter} >/dev/null || true; done
    ip -all netns exec ss --kill --tcp state time-wait >/dev/null`;
  // A node may be stopped.
  await Promise.allSettled(nodes.map((node) => cluster.exec(node, "sh", "-c", script)));
}

/** Keeps `count` busy connections open to each address during the work. */
export async function holding(
  addresses: readonly string[],
  count: number,
  work: () => Promise<unknown>,
): Promise<Record<string, Held>> {
  await forgetUnanswered();
  return await whileHolding(cluster, addresses, count, work);
}

/** A UDP flow that entered through a missing node may choose another Pod. */
export function expectFlowsKept(results: Record<string, Flows>): void {
  for (const [address, { udp, ...tcp }] of Object.entries(results)) {
    console.log(`${address}: UDP flows ${udp.join(", ")}`);
    expect(udp, address).not.toContain("hangs");
    for (const [kind, outcomes] of Object.entries(tcp))
      expect([...new Set(outcomes)], `${kind} to ${address}: ${outcomes}`).toEqual(["kept"]);
  }
}

export function expectNoCut(what: string, results: Record<string, Held>): void {
  const held = Object.entries(results);
  const [slowest] = held.toSorted(([, a], [, b]) => b.longestStallMs - a.longestStallMs);
  console.log(`${what}: longest stall ${slowest?.[1].longestStallMs} ms, to ${slowest?.[0]}`);
  expect(held).not.toBeEmpty();
  expect(
    held.flatMap(([address, { cut }]) => (cut > 0 ? `${address}: ${cut} cut` : [])),
    what,
  ).toEqual([]);
}
