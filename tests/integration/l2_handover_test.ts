// @lane quiet
import {
  afterAll,
  afterEach,
  beforeAll,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import { eventually } from "../support/eventually.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { L2Node } from "./harness/l2_node.ts";
import { L2Pinger } from "./harness/l2_pinger.ts";
import { cannotRun } from "./harness/netns_pair.ts";

/** Addresses move between real data planes, over the real ring between them. */
const skipReason = cannotRun("arping");
const vip = "10.77.0.240";
const limitMs = 20_000;
setDefaultTimeout(60_000);

describe.skipIf(skipReason !== undefined)(`Hand-over${skipReason ? `: ${skipReason}` : ""}`, () => {
  let lan: L2Lan;
  let nodes: L2Node[] = [];

  beforeAll(() => {
    lan = new L2Lan(["node1", "node2", "client"]);
  });
  afterEach(async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    nodes = [];
  });
  afterAll(() => lan?.remove());

  async function pair(options = {}): Promise<[L2Node, L2Node]> {
    const both: [L2Node, L2Node] = [new L2Node(lan, "node1", options), new L2Node(lan, "node2", options)];
    nodes.push(...both);
    await Promise.all(both.map((node) => node.until("interfaces", undefined, { timeoutMs: limitMs })));
    both[0].peers(lan, "node2");
    both[1].peers(lan, "node1");
    for (const node of both) {
      await node.until("member", ({ state }) => state === "alive", { timeoutMs: limitMs });
      await node.until("ring-ready", undefined, { timeoutMs: limitMs });
    }
    return both;
  }
  const own = (node: L2Node, addresses: string[], yieldingTo?: string) =>
    node.command({
      do: "answer",
      addresses: addresses.map((address) => ({
        address,
        interfaces: [],
        ...(yieldingTo === undefined ? {} : { yieldingTo }),
      })),
    });
  const owner = () => lan.answerers(vip);
  const macOf = (node: L2Node) => lan.mac(node.name);

  test("a planned move leaves no request unanswered", async () => {
    const [node1, node2] = await pair();
    own(node1, [vip]);
    await node1.until("announced");
    const pinger = await L2Pinger.start(lan, "client", vip);
    await Bun.sleep(500);
    own(node1, [vip], "node2");
    await Bun.sleep(500);
    // No node has taken it yet, so this one still answers.
    expect(owner()).toEqual([macOf(node1)]);
    own(node2, [vip]);
    const released = await node1.until("released", undefined, { timeoutMs: limitMs });
    expect(released).toMatchObject({ address: vip, to: "node2", why: "claimed" });
    own(node1, []);
    await Bun.sleep(500);
    expect(owner()).toEqual([macOf(node2)]);
    const { asked, unanswered, answeredBy } = await pinger.stop();
    expect(asked).toBeGreaterThan(50);
    expect(unanswered).toBe(0);
    expect(new Set(answeredBy)).toEqual(new Set([macOf(node1), macOf(node2)]));
    // Neither reports the other as a conflict meanwhile.
    for (const node of nodes) expect(node.reports.filter(({ type }) => type === "conflict")).toEqual([]);
  });

  test("a client learns the new node, although the old one hears of the move late and announces last", async () => {
    const [node1, node2] = await pair();
    const cached = () => lan.neighbour("client", vip);
    own(node1, [vip]);
    await node1.until("announced");
    lan.ip("client", "neigh", "replace", vip, "lladdr", macOf(node1), "dev", "eth0", "nud", "stale");
    own(node2, [vip]);
    await node2.until("announced");
    node1.command({ do: "announce-again", addresses: [vip] });
    await eventually("the old node is cached", () => cached() === macOf(node1), limitMs, 5);
    own(node1, [vip], "node2");
    await node1.until("released", undefined, { timeoutMs: limitMs });
    expect(cached()).toBe(macOf(node2));
  });

  test("a node that probes an address takes it as soon as the other speaker gives it up", async () => {
    const [node1, node2] = await pair();
    own(node1, [vip]);
    await node1.until("announced");
    // Both consider the address theirs: node2 keeps receiving node1's answer.
    node2.command({ do: "answer", addresses: [{ address: vip, interfaces: [], needsProbe: true }] });
    await node2.until("conflict", ({ phase }) => phase === "probe", { timeoutMs: limitMs });
    await Bun.sleep(1_500);
    own(node1, [vip], "node2");
    const released = await node1.until("released", undefined, { timeoutMs: limitMs });
    expect(released).toMatchObject({ address: vip, to: "node2", why: "claimed" });
    own(node1, []);
    await Bun.sleep(300);
    expect(owner()).toEqual([macOf(node2)]);
  });

  test("a cache's answer with the other node's MAC stops no announcement, but that node's own answer does", async () => {
    const [node1, node2] = await pair();
    const [cached, used] = ["10.77.0.241", "10.77.0.242"];
    // An access point answers from its neighbour table for the stations on such ports.
    const setProxy = (state: string) =>
      lan.ip("lan", "link", "set", "node1", "type", "bridge_slave", "proxy_arp_wifi", state);
    setProxy("on");
    lan.ip("lan", "neighbour", "replace", cached, "lladdr", macOf(node1), "dev", "br0");
    lan.ip("node1", "address", "add", `${used}/32`, "dev", "eth0");
    onTestFinished(() => {
      setProxy("off");
      lan.ip("node1", "address", "del", `${used}/32`, "dev", "eth0");
    });
    expect(lan.answerers(cached)).toEqual([macOf(node1)]);
    node2.command({
      do: "answer",
      addresses: [used, cached].map((address) => ({ address, interfaces: [], needsProbe: true })),
    });
    await node2.until("announced", ({ address }) => address === cached, { timeoutMs: limitMs });
    await Bun.sleep(1_500);
    expect(lan.answerers(used)).toEqual([macOf(node1)]);
  });

  test("an address that is yielded and taken back is kept, and announced again", async () => {
    const [node1] = await pair();
    own(node1, [vip]);
    await node1.until("announced");
    own(node1, [vip], "node2");
    await Bun.sleep(300);
    own(node1, [vip]);
    await Bun.sleep(300);
    expect(owner()).toEqual([macOf(node1)]);
    expect(node1.reports.filter(({ type }) => type === "released")).toEqual([]);
  });

  test("thousands of addresses move, each with an acknowledgement", async () => {
    // If a busy node2 counts as failed, node1 keeps the rest, and there is no main thread here to yield them again.
    const [node1, node2] = await pair({ heartbeatMs: 1_000 });
    const many = Array.from({ length: 3_000 }, (_, index) => `10.88.${index >> 8}.${index & 255}`);
    own(node1, [...many, vip]);
    await node1.until("announced", ({ address }) => address === vip, { timeoutMs: limitMs });
    const pinger = await L2Pinger.start(lan, "client", vip);
    own(node2, [...many, vip]);
    own(node1, [...many, vip], "node2");
    const released = () => node1.reports.filter(({ type }) => type === "released");
    await eventually("all of them are released", () => released().length === many.length + 1, limitMs, 50);
    expect(new Set(released().map((each) => each.type === "released" && each.why))).toEqual(
      new Set(["claimed"]),
    );
    // Zero is not required: a busy machine may lose one behind six thousand announcements.
    const { asked, unanswered } = await pinger.stop();
    expect(unanswered).toBeLessThan(asked / 20);
  });

  test("the first backup takes over the addresses of a killed node without a command", async () => {
    const [node1, node2] = await pair();
    own(node1, [vip]);
    await node1.until("announced");
    node2.command({ do: "back-up", addresses: [{ address: vip, interfaces: [], behind: "node1" }] });
    await Bun.sleep(200);
    await node1.kill();
    const taken = await node2.until("taken", undefined, { timeoutMs: limitMs });
    expect(taken).toMatchObject({ address: vip, from: "node1" });
    await node2.until("announced", ({ address }) => address === vip);
    expect(owner()).toEqual([macOf(node2)]);
    // The main thread's next command decides, and may drop the address.
    own(node2, ["10.77.0.241"]);
    await node2.until("announced", ({ address }) => address === "10.77.0.241");
    expect(owner()).toEqual([]);
  });

  test("a node that leaves answers until its address was taken over, and then ends", async () => {
    const [node1, node2] = await pair();
    own(node1, [vip]);
    await node1.until("announced");
    node2.command({ do: "back-up", addresses: [{ address: vip, interfaces: [], behind: "node1" }] });
    await Bun.sleep(200);
    const pinger = await L2Pinger.start(lan, "client", vip);
    // A node that waits for the end of this grace period outlasts the test.
    expect(await node1.stop(3_600_000)).toBe(0);
    expect(node1.reports.findLast(({ type }) => type === "released")).toMatchObject({
      address: vip,
      to: "node2",
      why: "claimed",
    });
    await Bun.sleep(200);
    const { unanswered } = await pinger.stop();
    expect(unanswered).toBe(0);
    expect(owner()).toEqual([macOf(node2)]);
  });

  test("the others learn that an interface can no longer announce", async () => {
    const [node1, node2] = await pair();
    const serving = (report: { node: string; facts: Uint8Array }) => {
      const facts = decodeSpeakerFacts(Uint8Array.from(Object.values(report.facts)));
      return report.node === "node1" && typeof facts !== "string" && facts.interfaces.map(({ name }) => name);
    };
    lan.ip("node1", "link", "add", "eth5", "type", "veth", "peer", "name", "eth6");
    try {
      lan.ip("node1", "link", "set", "eth6", "up");
      lan.ip("node1", "link", "set", "eth5", "up");
      await node2.until("facts", (each) => (serving(each) || []).includes("eth5"), { timeoutMs: limitMs });
      const after = node2.reports.length;
      // Its far end goes down: the carrier is lost, the interface stays up.
      lan.ip("node1", "link", "set", "eth6", "down");
      await node2.until(
        "facts",
        (each) => serving(each) !== false && !(serving(each) || []).includes("eth5"),
        {
          after,
          timeoutMs: limitMs,
        },
      );
    } finally {
      lan.ip("node1", "link", "del", "eth5");
    }
    expect(node1.reports.some(({ type }) => type === "facts")).toBeTrue();
  });
});
